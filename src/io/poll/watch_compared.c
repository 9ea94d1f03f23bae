/* Requests the settings and ACL rules that are compared within a group: see
 * model/drift/compared.h. */
#include "config.h"
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "model/drift/compared.h"
#include "model/load/load.h"
#include "model/server_kind.h"
#include "io/redis/acl_rules.h"
#include "io/redis/parse.h"

#define POLL_INTERVAL_MS       30000
#define LARGE_POLL_INTERVAL_MS 600000

/* The members of a group are read together, so a change on all of them does not look like a
 * difference. */
static int64_t round_of(const struct model *m, const struct node *n)
{
	if (model_node_count(m) <= LOAD_MANY_NODES)
		return 1 + clock_mono_ms() / POLL_INTERVAL_MS;
	return 1 + (clock_mono_ms() + (int64_t)n->group_id * 1000) / LARGE_POLL_INTERVAL_MS;
}

/* Predicts whether ACL LIST is allowed. Trying it, or querying the user's permissions, could add a
 * denial to the server's ACL LOG. */
static bool may_list_acl(const struct entry *e, const struct node *n, const struct deployment *d)
{
	const struct watch_config *c = &e->watch->config;

	if (e->acl_list_refused || !node_version_from(n, 6, 0))
		return false;
	return (d->profile < c->profile_count && c->profiles[d->profile].compares_acls) ||
	       (n->config_refused != ERROR_NOPERM && strcmp(link_user(e->link), "default") == 0);
}

static void request_settings(struct entry *e, const struct node *n)
{
	if (server_config_gets_multiple(n)) {
		watch_ask_once(e, ASK_COMPARED_SETTINGS);
		return;
	}
	for (size_t i = 0; compared_setting_name(i); i++)
		link_ask(e->link, ASK_COMPARED_SETTINGS, compared_setting_name(i), 0);
}

/* Waits for the first CONFIG GET, which shows whether that command is allowed. */
void watch_ask_compared(struct entry *e)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	const struct deployment *d;

	if (!n || !e->link || !(e->done & QUESTION_BIT(ASK_CONFIG)) ||
	    e->compared_round == round_of(m, n) || !node_answers(n) ||
	    (n->info.role != ROLE_REPLICA && n->info.connected_slaves <= 0 &&
	     !n->compared.settings))
		return;
	e->compared_round = round_of(m, n);
	d = model_deployment(m, n->deployment_id);
	if (!d || deployment_provider(m, d) || program_counts_records(n->info.program))
		return;
	if (n->config_refused == ERROR_NONE || n->compared.settings)
		request_settings(e, n);
	if (may_list_acl(e, n, d))
		watch_ask_once(e, ASK_ACL_RULES);
}

bool watch_compared_is_pending(const struct entry *e)
{
	return link_has_pending(e->link, ASK_COMPARED_SETTINGS) ||
	       link_has_pending(e->link, ASK_ACL_RULES);
}

const struct reply *watch_strip_acl_rules(struct entry *e, const struct reply *reply,
					  struct reply *out)
{
	struct watch *w = e->watch;

	if (reply->type == REPLY_ERROR) {
		enum server_error error = error_classify(reply->str, reply->len);

		e->acl_list_refused = error != ERROR_BUSY && error != ERROR_LOADING;
		return reply;
	}
	if (!w->password_numbers)
		w->password_numbers = mem_alloc(sizeof(*w->password_numbers));
	acl_rules_strip(&w->picked, reply, w->password_numbers);
	*out =
	    (struct reply){.type = REPLY_STRING, .str = buf_str(&w->picked), .len = w->picked.len};
	return out;
}
