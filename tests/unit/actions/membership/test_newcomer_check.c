/* Tests which servers `:replicate ADDRESS` refuses because other Sentinels monitor them. */
#include "config.h"

#include "tests/unit/helpers/actions.h"

#include "actions/membership/newcomer.h"
#include "base/text.h"
#include "io/redis/credentials.h"
#include "io/redis/reply.h"

enum { MASTER = 21001, LISTED_REPLICA = 21003, STRANGER = 21009 };

static struct reply text_reply(const char *text)
{
	return (struct reply){.type = REPLY_STRING, .str = text, .len = strlen(text)};
}

/* Inspects an empty master, at which that many Sentinels listen. Its run id is its port. */
static struct action *inspect(struct world *w, int port, int sentinels)
{
	static const struct newcomer_access access = {.master_login = CREDENTIALS_NO_LOGIN};
	const struct node *master = node_at(w, MASTER);
	const struct action_context on = {.deployment_id = master->deployment_id,
					  .group_id = master->group_id,
					  .node_id = master->id,
					  .newcomer.addr = at_host(HOST, port)};
	struct action *a = action_open(&action_add_replica, &on, w->m, NULL, w->now);
	struct reply channel = text_reply(SENTINEL_HELLO_CHANNEL);
	struct reply count = {.type = REPLY_INTEGER, .integer = sentinels};
	struct reply *pair[] = {&channel, &count};
	const struct reply listeners = {.type = REPLY_ARRAY, .elements = pair, .element_count = 2};
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text),
		    INFO_HEAD "# Replication\r\nrole:master\r\nconnected_slaves:0\r\n"
			      "master_replid:2%039d\r\nmaster_repl_offset:0\r\n# Keyspace\r\n",
		    "standalone", port, 0);
	const struct reply info = text_reply(text);

	newcomer_begin_round(a, &access, w->now);
	newcomer_handle_reply(a, w->m, QUERY_PEERS, &listeners, w->now);
	newcomer_handle_reply(a, w->m, QUERY_INFO, &info, w->now);
	return a;
}

static void accepted(struct world *w, int port, int sentinels)
{
	struct action *a = inspect(w, port, sentinels);

	assert_string_equal(a->blocked, "");
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	action_free(a);
}

static void refused(struct world *w, int port, int sentinels)
{
	struct action *a = inspect(w, port, sentinels);

	assert_has(a->blocked, "is monitored by other Sentinels");
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	action_free(a);
}

static void unlisted_server_must_have_no_sentinel(void **state)
{
	struct world w = known_world();

	(void)state;
	accepted(&w, STRANGER, 0);
	refused(&w, STRANGER, 1);
	refused(&w, STRANGER, 3);
	world_end(&w);
}

static void listed_server_may_have_only_the_groups_sentinels(void **state)
{
	struct world w = known_world();

	(void)state;
	accepted(&w, LISTED_REPLICA, 3);
	refused(&w, LISTED_REPLICA, 4);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(unlisted_server_must_have_no_sentinel),
	    cmocka_unit_test(listed_server_may_have_only_the_groups_sentinels),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
