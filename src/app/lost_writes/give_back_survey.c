/* Asks the new master which keys and members of the lost writes it lacks. A deletion that found
 * nothing can only have been meant for one of those.
 *
 * The answers stay valid, because a key that changes is skipped anyway. An error counts as "it
 * lacks it". The survey runs once, and only after a deletion has come into doubt. */
#include "actions/lost_writes/additions.h"
#include "actions/lost_writes/command_words.h"
#include "app/lost_writes/give_back_private.h"

#define SLICE_STEPS 4000 /* keys, writes and members to handle before waiting for replies */

static const struct {
	enum item_kind kind;
	const char *command;
} queries[] = {
    {ITEM_KEY, "EXISTS"},
    {ITEM_HASH_FIELD, "HEXISTS"},
    {ITEM_SET_MEMBER, "SISMEMBER"},
    {ITEM_SORTED_MEMBER, "ZSCORE"},
};

#define QUERY_COUNT (sizeof(queries) / sizeof(queries[0]))

/* True if the key may be given back, and would exist afterwards. */
static bool remains(const struct give_back *g, uint32_t key)
{
	const struct plan *p = g->work->draft;
	const struct plan_group *group = &p->groups[p->keys[key].group];

	return group->action != PLAN_GIVEN && group->reason == REASON_NONE &&
	       p->keys[key].gone_ms >= give_server_now_ms(g);
}

/* `member` is NULL to ask for the key itself. */
static void ask(struct give_back *g, uint32_t key, unsigned kind, const struct command_arg *member)
{
	const struct table_key *k = &g->work->draft->table.keys[key];
	struct command_arg argv[3] = {{0}, {k->data, k->len}};
	size_t query = 0;

	while (query + 1 < QUERY_COUNT && queries[query].kind != kind)
		query++;
	argv[0] = arg_of(queries[query].command);
	if (member)
		argv[2] = *member;
	/* If this fails, so does the batch's SELECT, which excludes the key. */
	if (k->db != g->work->db)
		give_select(g, GIVE_REQ_IGNORED, 0, k->db);
	give_send(g, GIVE_REQ_PRESENCE, key * QUERY_COUNT + query, member ? 3 : 2, argv);
}

/* Asks for the next member of the current write. Returns false if there is none. */
static bool ask_member(struct give_back *g, uint32_t key, const struct buffered_write *w,
		       const struct additions *a)
{
	struct give_survey *s = &g->work->survey;

	if (s->next_member == a->count || (g->work->draft->keys[key].creates & a->kinds))
		return false;
	ask(g, key, a->kinds, &w->argv[a->first + s->next_member++ * a->step]);
	return true;
}

/* Returns the number of steps taken, which is at most `steps`. */
static size_t survey_write(struct give_back *g, struct footprint *f, size_t steps)
{
	struct plan *p = g->work->draft;
	struct give_survey *s = &g->work->survey;
	struct additions a = {0};
	struct buffered_write w;
	size_t taken = 1;

	if (write_buffer_at(p->buffer, s->next_write, &w))
		a = additions_of(p->rules, &w);
	if (a.kinds != 0)
		footprint_find(f, p->rules, &w);
	for (size_t i = 0; a.kinds != 0 && i < f->count; i++) {
		uint32_t key = key_table_find(&p->table, f->keys[i].db, &f->keys[i].name);

		if (key == NO_KEY || !remains(g, key))
			continue;
		if (a.count == 0)
			p->keys[key].creates |= (uint8_t)a.kinds;
		while (ask_member(g, key, &w, &a))
			if (++taken >= steps)
				return steps;
	}
	s->next_write++;
	s->next_member = 0;
	return taken;
}

static bool is_complete(const struct give_back_work *w)
{
	return w->survey.next_key == w->draft->table.count &&
	       w->survey.next_write == write_buffer_count(w->draft->buffer);
}

static void send_slice(struct give_back *g)
{
	struct give_back_work *w = g->work;
	struct give_survey *s = &w->survey;
	struct footprint footprint = {0};
	size_t steps = SLICE_STEPS;

	for (; steps > 0 && s->next_key < w->draft->table.count; steps--, s->next_key++)
		if (remains(g, s->next_key))
			ask(g, s->next_key, ITEM_KEY, NULL);
	while (steps > 0 && !is_complete(w))
		steps -= survey_write(g, &footprint, steps);
	footprint_done(&footprint);
	give_send(g, GIVE_REQ_SLICE_END, 0, 1, (struct command_arg[]){arg_of("PING")});
}

void give_survey_begin(struct give_back *g, void (*done)(struct give_back *g))
{
	g->work->survey = (struct give_survey){.done = done};
	g->work->db = STREAM_DB_UNKNOWN;
	send_slice(g);
}

void give_survey_reply(struct give_back *g, enum give_request request, size_t entry,
		       const struct reply *reply)
{
	struct give_back_work *w = g->work;

	if (request == GIVE_REQ_PRESENCE) {
		if (reply->type != REPLY_STRING &&
		    (reply->type != REPLY_INTEGER || reply->integer == 0))
			w->draft->keys[entry / QUERY_COUNT].creates |=
			    (uint8_t)queries[entry % QUERY_COUNT].kind;
	} else if (!is_complete(w)) {
		send_slice(g);
	} else {
		w->survey.is_done = true;
		w->survey.done(g);
	}
}
