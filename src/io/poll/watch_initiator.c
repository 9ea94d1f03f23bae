/* Finds the client that started a manual failover, from CLIENT LIST of the server that got the
 * command. When redoubt starts a failover, it names its connection after the operator. */
#include "io/poll/watch_private.h"

#include <string.h>
#include <strings.h>

#include "base/buf.h"
#include "base/clock.h"
#include "model/clients/client_list.h"
#include "model/failover/failovers.h"
#include "io/redis/parse.h"

#define KEEP_NAME_MS 30000 /* other redoubt processes may poll infrequently */

void watch_ask_starters(struct watch *w)
{
	const struct model *m = w->config.model;
	uint32_t ids[STARTER_PLACES];

	for (size_t i = 0; i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);
		size_t count = failover_starter_places(m, f, ids);

		for (size_t k = 0; k < count; k++) {
			struct entry *e = watch_find_up(w, ids[k]);

			if (e && e->starter_of != f->id && watch_ask(e, ASK_STARTERS, NULL))
				e->starter_of = f->id;
		}
	}
}

const struct reply *watch_pick_starters(struct watch *w, const struct reply *reply,
					struct reply *out)
{
	buf_reset(&w->picked);
	if (reply->type != REPLY_STRING || !starters_pick(&w->picked, reply->str, reply->len))
		return reply;
	*out =
	    (struct reply){.type = REPLY_STRING, .str = buf_str(&w->picked), .len = w->picked.len};
	return out;
}

/* --- naming redoubt's own connection ---------------------------------------------------------- */

static bool is_one_of(const char *word, const char *const *words)
{
	while (*words && strcasecmp(word, *words) != 0)
		words++;
	return *words;
}

static bool has_master_named(const struct entry *e, const char *master)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);

	return n && model_monitored_group(m, n->deployment_id, master);
}

/* False for the deliberately invalid commands with which a dialog tests ACL permissions. */
static bool is_failover_command(const struct entry *e, int argc, const char *const *argv)
{
	static const char *const cluster[] = {"FORCE", "TAKEOVER", NULL};
	static const char *const standalone[] = {"TO", "TIMEOUT", NULL};

	if (strcasecmp(argv[0], "FAILOVER") == 0)
		return argc == 1 || is_one_of(argv[1], standalone);
	if (argc < 2 || strcasecmp(argv[1], "FAILOVER") != 0)
		return false;
	if (strcasecmp(argv[0], "CLUSTER") == 0)
		return argc == 2 || is_one_of(argv[2], cluster);
	return strcasecmp(argv[0], "SENTINEL") == 0 && argc > 2 && has_master_named(e, argv[2]);
}

/* Uses HELLO, which unlike CLIENT SETNAME needs no permission. The reply is ignored: the name is
 * optional, and servers before 6.0 lack HELLO. */
static void set_name(struct entry *e, const char *name)
{
	const char *const argv[] = {"HELLO", "2", "SETNAME", name[0] ? name : POLL_CLIENT_NAME};

	e->has_name = true;
	if (e->link)
		link_ask_argv(e->link, 4, argv, 0);
}

void watch_introduce(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	if (e->has_name || !n || !node_answers(n) || n->is_sentinel ||
	    n->info.program != PROGRAM_REDIS || !node_version_from(n, 6, 2))
		return;
	set_name(e, "");
}

void watch_name_link(struct entry *e, int argc, const char *const *argv)
{
	char name[STARTER_NAME_BYTES];

	if (!e->watch->config.operator_name || !is_failover_command(e, argc, argv))
		return;
	starter_name(name, e->watch->config.operator_name);
	set_name(e, name);
	e->is_named = true;
	e->watch->named_ms = clock_mono_ms();
}

void watch_call_link(struct watch *w, uint32_t node_id, const char *name)
{
	struct entry *e = watch_find_up(w, node_id);

	if (e && !e->is_named)
		set_name(e, name);
}

void watch_drop_names(struct watch *w)
{
	if (w->named_ms == 0 || clock_mono_ms() - w->named_ms < KEEP_NAME_MS)
		return;
	w->named_ms = 0;
	for (size_t i = 0; i < w->entry_count; i++) {
		if (w->entries[i]->is_named)
			set_name(w->entries[i], "");
		w->entries[i]->is_named = false;
	}
}
