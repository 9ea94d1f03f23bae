/* Who started a failover by hand: the clients of the server that was told are asked for at once, and where
 * we are the ones, our connection says who sits here. */
#include "config.h"
#include "io/poll/watch_private.h"

#include <string.h>
#include <strings.h>

#include "base/buf.h"
#include "base/clock.h"
#include "model/failover/failovers.h"
#include "io/redis/parse.h"

#define NAMED_MS 30000 /* others may look only now and then */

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

/* --- our own -------------------------------------------------------------------------------------
 */

static bool is_one_of(const char *word, const char *const *words)
{
	while (*words && strcasecmp(word, *words) != 0)
		words++;
	return *words;
}

static bool watches(const struct entry *e, const char *master)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	const struct deployment *d = n ? model_deployment(m, n->deployment_id) : NULL;

	for (size_t i = 0; d && i < d->group_count; i++)
		if (strcmp(d->groups[i]->name, master) == 0)
			return true;
	return false;
}

/* Not the forms in which a sheet asks whether our user may: those are carried out by nobody. */
static bool fails_over(const struct entry *e, int argc, const char *const *argv)
{
	static const char *const cluster[] = {"FORCE", "TAKEOVER", NULL};
	static const char *const plain[] = {"TO", "TIMEOUT", NULL};

	if (strcasecmp(argv[0], "FAILOVER") == 0)
		return argc == 1 || is_one_of(argv[1], plain);
	if (argc < 2 || strcasecmp(argv[1], "FAILOVER") != 0)
		return false;
	if (strcasecmp(argv[0], "CLUSTER") == 0)
		return argc == 2 || is_one_of(argv[2], cluster);
	return strcasecmp(argv[0], "SENTINEL") == 0 && argc > 2 && watches(e, argv[2]);
}

/* Any user may send HELLO, unlike CLIENT SETNAME. Whether it works does not matter, so nobody waits for
 * the answer: servers before 6.0 do not know it. */
static void set_name(struct entry *e, const char *name)
{
	const char *const argv[] = {"HELLO", "2", "SETNAME", name};

	if (e->link)
		link_ask_argv(e->link, 4, argv, 0);
}

void watch_name_link(struct entry *e, int argc, const char *const *argv)
{
	char name[STARTER_NAME_BYTES];

	if (!e->watch->config.operator_name || !fails_over(e, argc, argv))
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
	if (w->named_ms == 0 || clock_mono_ms() - w->named_ms < NAMED_MS)
		return;
	w->named_ms = 0;
	for (size_t i = 0; i < w->entry_count; i++) {
		if (w->entries[i]->is_named)
			set_name(w->entries[i], "");
		w->entries[i]->is_named = false;
	}
}
