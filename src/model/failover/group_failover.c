/* Whether a failover of a group runs, and how many of its Sentinels call its master down. */
#include "model/failover/group_failover.h"

#include <stdio.h>
#include <string.h>

#include "base/units.h"

#define FAILOVER_MAX_MS 600000

/* What a Sentinel that no longer answers said last may long be over. */
static bool still_says(const struct model *m, const struct sentinel_view *v, uint32_t flag)
{
	const struct node *n = model_node(m, v->sentinel_id);
	return (v->facts.flags & flag) && n != NULL && n->link.state == LINK_UP;
}

/* Its Sentinel may have died: a phase does not outlast any failover-timeout. */
bool failover_phase_is_running(const struct failover *f, int64_t now_ms)
{
	return f->phase > PHASE_NONE && f->phase < PHASE_ENDED &&
	       now_ms - f->phase_ms < FAILOVER_MAX_MS;
}

bool group_failover_running(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct failover *f = &g->failover;
	if (failover_phase_is_running(f, now_ms))
		return true;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		/* Its message that it is over came after its last list. */
		bool outdated =
		    f->ended_ms != 0 && f->leader_id == v->sentinel_id && v->at_ms < f->ended_ms;
		if (!outdated && still_says(m, v, SFLAG_FAILOVER_IN_PROGRESS))
			return true;
	}
	const struct node *master = model_node(m, g->master_id);
	return master != NULL && master->link.state == LINK_UP &&
	       (strcmp(master->info.failover_state, "waiting-for-sync") == 0 ||
		strcmp(master->info.failover_state, "failover-in-progress") == 0);
}

const char *group_failover_phase(const struct group *g, int64_t now_ms)
{
	static const char *const phases[] = {
	    [PHASE_TRY] = "electing a leader",           [PHASE_ELECTED] = "leader elected",
	    [PHASE_SELECT] = "choosing a replica",       [PHASE_SELECTED] = "replica chosen",
	    [PHASE_PROMOTION] = "waiting for promotion", [PHASE_RECONF] = "reconfiguring replicas",
	};
	return failover_phase_is_running(&g->failover, now_ms) ? phases[g->failover.phase] : "";
}

void group_failover_text(const struct group *g, int64_t now_ms, char *out, size_t size)
{
	const char *phase = group_failover_phase(g, now_ms);
	char text[UNITS_BYTES];
	if (phase[0] == '\0' || g->failover.phase_found)
		snprintf(out, size, "%s", phase);
	else
		snprintf(out, size, "%s %s", phase,
			 units_duration(now_ms - g->failover.phase_ms, text));
}

/* Views that flag the master of the day: one that has not switched yet speaks of the old one. */
static size_t flagged_views(const struct model *m, const struct group *g, uint32_t flag)
{
	const struct sentinel_view *best = group_best_view(g);
	size_t count = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		count += model_same_node(m, g->deployment_id, &v->facts.addr, &best->facts.addr) &&
			 still_says(m, v, flag);
	}
	return count;
}

size_t group_sdown_count(const struct model *m, const struct group *g)
{
	return flagged_views(m, g, SFLAG_S_DOWN);
}

size_t group_odown_count(const struct model *m, const struct group *g)
{
	return flagged_views(m, g, SFLAG_O_DOWN);
}

bool group_master_is_named(const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	if (best == NULL)
		return false;
	const struct node *named = group_named(m, g, best);
	/* Promoted by its own word already: the flags are still about the old one. */
	return named != NULL && named->id == model_node_resolve(m, g->master_id);
}
