#include "features/maintenance/roll_record.h"

#include <string.h>

#include "analysis/restart/node_settings_compare.h"
#include "analysis/state/server_state.h"

#define FRESH_MS            2000 /* settings read longer ago do not replace saved settings */
#define START_PRECISION_MS  1000 /* a process's start time is accurate to a second */
#define EVENTS_SEARCHED_MAX 2000

_Static_assert(SETTINGS_LINE_BYTES <= ROLL_SETTINGS_BYTES, "a mark has room for the settings");

static void record_settings(const struct model *m, const struct roll_member *member,
			    struct buf *lines)
{
	const struct node *n = member->node;
	char settings[SETTINGS_LINE_BYTES];

	if (!n->settings || strcmp(member->mark->run_before, n->run_id) != 0 ||
	    (member->mark->settings[0] && model_now_ms(m) - n->settings->at_ms > FRESH_MS))
		return;
	if (settings_serialize(n, settings) && strcmp(settings, member->mark->settings) != 0)
		roll_line_settings(n, settings, lines);
}

/* Returns when redoubt lost the node's previous process. If the event log lacks that, returns the
 * start of the current process. */
static int64_t down_since(const struct model *m, const struct node *n)
{
	const struct event_log *log = model_events(m);
	int64_t started_ms = rejoin_started_ms(n);
	size_t count = event_log_count(log);

	for (size_t back = 1; back <= count && back <= EVENTS_SEARCHED_MAX; back++) {
		const struct event *e = event_log_at(log, count - back);

		if (e->node_id != n->id || e->mono_ms > started_ms)
			continue;
		if (e->kind == EVENT_LINK_LOST)
			return e->mono_ms;
		if (e->kind == EVENT_LINK_BACK && e->mono_ms < started_ms - 2 * START_PRECISION_MS)
			break;
	}
	return started_ms == FACT_UNKNOWN ? started_ms : started_ms - START_PRECISION_MS;
}

static enum roll_resync resync_of(const struct model *m, const struct node *n, int64_t down_ms)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (server_last_role(n) != ROLE_REPLICA || !master)
		return ROLL_RESYNC_UNKNOWN;
	if (n->sync.told_ms >= down_ms)
		return ROLL_RESYNC_FULL;
	return master->sync.due == 0 && n->sync.took_ms == 0 ? ROLL_RESYNC_PARTIAL
							     : ROLL_RESYNC_UNKNOWN;
}

static void record_done(const struct model *m, const struct node *n, int64_t watched_ms,
			struct buf *lines)
{
	int64_t down_ms = rejoin_started_ms(n) < watched_ms ? FACT_UNKNOWN : down_since(m, n);

	if (down_ms < watched_ms)
		roll_line_done(n, FACT_UNKNOWN, ROLL_RESYNC_UNKNOWN, lines);
	else
		roll_line_done(n, model_now_ms(m) - down_ms, resync_of(m, n, down_ms), lines);
}

static void record_member(const struct roll_plan *p, const struct roll_member *member,
			  int64_t watched_ms, bool is_start, struct buf *lines)
{
	const struct model *m = p->model;
	const struct roll_mark *mark = member->mark;
	const struct node *n = member->node;
	char role[ROLL_KEY_BYTES];

	roll_role_text(m, n, role);
	if (is_start || !roll_goal_is_met(m, p->goal, n)) {
		if (!mark || mark->run_before[0] == '\0')
			roll_line_was(n, role, lines);
		else
			record_settings(m, member, lines);
	} else if (member->state == ROLL_DONE &&
		   (!mark || strcmp(mark->run_done, n->run_id) != 0)) {
		record_done(m, n, watched_ms, lines);
		if (p->deployment->kind == KIND_REPLICATION)
			roll_line_file(n, role, lines);
	}
	if (mark && mark->rewritten)
		roll_line_file(n, role, lines);
}

void roll_record_facts(const struct roll_plan *p, int64_t watched_ms, bool is_start,
		       struct buf *lines)
{
	for (size_t i = 0; i < p->member_count; i++) {
		const struct node *n = p->members[i].node;

		if (n && node_answers(n) && n->run_id[0])
			record_member(p, &p->members[i], watched_ms, is_start, lines);
	}
	if (p->status == ROLL_ALL_DONE && p->goal->over_wall_ms == 0 && !is_start)
		roll_line_over(model_wall_ms(p->model, model_now_ms(p->model)), lines);
	else if (p->next.step && p->goal->over_wall_ms != 0)
		roll_line_over(0, lines);
}
