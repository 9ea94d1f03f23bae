/* Applies the plan lines of a rolling restart (roll_goal.h) to the model, and logs the changes. */
#include <string.h>

#include "analysis/restart/planned_stop.h"
#include "base/text.h"
#include "base/units.h"
#include "model/restart/roll_goal.h"
#include "model/hooks.h"
#include "model/store.h"

#define DETAIL_BYTES SENTENCE_BYTES

char *roll_goal_text(const struct roll_goal *g, char out[static ROLL_SHORT_TEXT_BYTES])
{
	text_format(out, ROLL_SHORT_TEXT_BYTES, "%s%s%s%s", g->to[0] ? "to " : "", g->to,
		    g->to[0] && g->by_hosts ? ", " : "", g->by_hosts ? "host by host" : "");
	return out;
}

char *roll_restart_result_text(const struct roll_mark *mark, const struct node *n,
			       char out[static ROLL_SHORT_TEXT_BYTES])
{
	char time[UNITS_BYTES];
	bool synced;

	out[0] = '\0';
	if (!mark || strcmp(mark->run_done, n->run_id) != 0 || mark->ready_after_ms < 0)
		return out;
	synced = mark->resync != ROLL_RESYNC_UNKNOWN;
	text_format(out, ROLL_SHORT_TEXT_BYTES, "back after %s%s%s%s",
		    units_age(mark->ready_after_ms + 999, time), synced ? ", " : "",
		    roll_resync_name(mark->resync), synced ? " resync" : "");
	return out;
}

static void log_event(struct model *m, const struct deployment *d, enum event_kind kind,
		      const char *subject, const char *detail)
{
	model_event(
	    m, &(struct event_args){
		   .kind = kind, .deployment_id = d->id, .subject = subject, .detail = detail});
}

static const struct node *node_of(const struct model *m, const struct deployment *d,
				  const struct roll_mark *mark)
{
	char key[ROLL_KEY_BYTES];

	for (size_t i = 0; i < d->member_count; i++)
		if (strcmp(roll_key(member_at(m, d, i), key), mark->key) == 0)
			return member_at(m, d, i);
	return NULL;
}

static void log_started(struct model *m, const struct deployment *d)
{
	char detail[DETAIL_BYTES], goal[ROLL_SHORT_TEXT_BYTES];

	roll_goal_text(d->roll, goal);
	text_format(detail, sizeof(detail), "rolling restart%s%s: begun by %s", goal[0] ? " " : "",
		    goal, d->roll->by);
	log_event(m, d, EVENT_ROLL, d->name, detail);
}

static void log_step(struct model *m, const struct deployment *d, const struct roll_mark *mark,
		     enum roll_change change)
{
	const struct node *n = node_of(m, d, mark);
	char detail[DETAIL_BYTES], result[ROLL_SHORT_TEXT_BYTES] = "";

	if (n)
		roll_restart_result_text(mark, n, result);
	if (change == ROLL_LINE_SKIPPED)
		text_format(detail, sizeof(detail), "is %sskipped",
			    mark->skipped ? "" : "no longer ");
	else
		text_format(detail, sizeof(detail), "is done%s%s", result[0] ? ": " : "", result);
	if (n)
		model_node_event(m, EVENT_ROLL_STEP, n, detail);
	else
		log_event(m, d, EVENT_ROLL_STEP, mark->key, detail);
}

static void log_finished(struct model *m, const struct deployment *d)
{
	char detail[DETAIL_BYTES], time[UNITS_BYTES];
	size_t skipped = 0;

	for (size_t i = 0; i < d->roll->mark_count; i++)
		skipped += d->roll->marks[i]->skipped;
	text_format(detail, sizeof(detail), "rolling restart done after %s%s",
		    units_age(d->roll->over_wall_ms - d->roll->began_wall_ms, time),
		    skipped > 0 ? ", except for skipped nodes" : "");
	log_event(m, d, EVENT_ROLL_OVER, d->name, detail);
}

static void apply_line(struct model *m, struct deployment *d, const union local_facts *f)
{
	bool was_running = d->roll && d->roll->over_wall_ms == 0;
	const struct roll_mark *mark;
	enum roll_change change = roll_line_apply(&d->roll, f->roll.line, &mark);

	m->changed |= TOPIC_TOPOLOGY;
	if (f->roll.is_restored)
		return;
	if (was_running && (change == ROLL_LINE_ENDED || change == ROLL_LINE_BEGAN))
		log_event(m, d, EVENT_ROLL_OVER, d->name,
			  "rolling restart ended before all was done");
	if (change == ROLL_LINE_BEGAN)
		log_started(m, d);
	else if (change == ROLL_LINE_HELD)
		log_event(m, d, EVENT_ROLL_STEP, d->name,
			  d->roll->holds_masters ? "holds its masters"
						 : "no longer holds its masters");
	else if (change == ROLL_LINE_SKIPPED || change == ROLL_LINE_DONE)
		log_step(m, d, mark, change);
	else if (change == ROLL_LINE_OVER)
		log_finished(m, d);
}

static void record_rewrite(const struct roll_goal *g, const struct node *n)
{
	const struct roll_mark *found = roll_mark_of(g, n);

	for (size_t i = 0; i < g->mark_count; i++)
		g->marks[i]->rewritten |= g->marks[i] == found;
}

static bool saves_role(const struct observation *obs)
{
	if (obs->question == ASK_ANSWER)
		return obs->u.local->answer.kind == ANSWER_CONFIGURED;
	return obs->question == ASK_ACTION && obs->u.action->stage == ACTION_VERIFIED &&
	       strcmp(obs->u.action->name, "rewrite") == 0;
}

void roll_observe(struct model *m, const struct observation *obs)
{
	bool is_line = obs->question == ASK_ROLL_LINE;
	const struct node *n = is_line || saves_role(obs) ? model_node(m, obs->node_id) : NULL;
	struct deployment *d = n ? deployment_get(m, n->deployment_id) : NULL;

	if (d && is_line && planned_stop_apply(m, n->id, obs->u.local->roll.line))
		return;
	if (d && is_line)
		apply_line(m, d, obs->u.local);
	else if (d && d->roll)
		record_rewrite(d->roll, n);
}
