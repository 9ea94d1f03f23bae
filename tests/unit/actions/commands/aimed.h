/* Opens an action on a client, script or key, and answers its queries. */
#ifndef TESTS_AIMED_H
#define TESTS_AIMED_H

#include "tests/unit/helpers/actions.h"

#include "actions/commands/targeted.h"
#include "base/text.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static inline struct action *open_aimed(const struct world *w, const struct action_kind *kind,
					int port, struct action_target aim)
{
	const struct action_context on = {.deployment_id = only_deployment(w)->id,
					  .group_id = node_at(w, port)->group_id,
					  .node_id = id_at(w, port),
					  .aim = aim};

	return action_open(kind, &on, w->m, NULL, w->now);
}

static inline bool applies(const struct world *w, const struct action *a)
{
	return action_applies(a->kind, &a->on, w->m, w->now);
}

static inline void follow_after(struct world *w, struct action *a, int64_t ms)
{
	w->now += ms;
	action_follow(a, w->m, w->now);
}

/* Returns "PORT COMMAND" of the query that is due, or "". */
static inline const char *due_query(const struct world *w, struct action *a)
{
	static char text[SENTENCE_BYTES];
	struct action_query q;

	if (!a->kind->inquire(a, w->m, w->now, &q))
		return "";
	text_format(text, sizeof(text), "%u", model_node(w->m, q.node_id)->addr.port);
	for (size_t i = 0; i < QUERY_ARGS_MAX && q.argv[i]; i++)
		text_append(text, sizeof(text), " %s", q.argv[i]);
	if (q.key)
		text_append(text, sizeof(text), " %.*s", (int)q.key_len, q.key);
	return text;
}

static inline void answer(const struct world *w, struct action *a, const char *query,
			  struct query_reply r)
{
	assert_string_equal(due_query(w, a), query);
	a->kind->informed(a, w->m, &r, w->now);
}

static inline struct query_reply bytes(const char *text)
{
	return (struct query_reply){.bytes = text, .len = strlen(text)};
}

static const struct query_reply denied = {
    .answer = ANSWER_REFUSED, .error = ERROR_NOPERM, .why = "NOPERM no"};
static const struct query_reply lost = {.answer = ANSWER_LOST, .why = "closed"};

static inline void assert_result(struct action *a, enum action_stage stage, const char *outcome)
{
	assert_string_equal(a->outcome, outcome);
	assert_int_equal(a->stage, stage);
}

#endif
