/* Checks whether the Sentinels agree on which of two masters should be demoted. */
#include "model/replication/second_master.h"

/* True if this Sentinel is promoting another replica than `master`. */
static bool promotes_another(const struct model *m, const struct sentinel_view *v,
			     const struct node *master)
{
	for (size_t i = 0; i < v->replica_count; i++)
		if ((v->replicas[i].facts.flags & SFLAG_PROMOTED) &&
		    model_node_resolve(m, v->replicas[i].node_id) != master->id)
			return true;
	return false;
}

/*
 * Classifies one Sentinel's view. The higher epoch wins (sentinel.c:sentinelProcessHelloMessage).
 * The leader of a failover has the new epoch immediately, but reports the old master until the end.
 */
static enum stray_word classify_view(const struct model *m, const struct sentinel_view *v,
				     int64_t newest_epoch, const struct node *stray,
				     const struct node *master)
{
	const struct node *named = model_find_node(m, master->deployment_id, &v->facts.addr);
	/* The flags are out of date if the Sentinel has announced a switch since. */
	bool leads_failover =
	    v->switched_ms == 0 && (v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS) != 0;

	if (leads_failover && (named == master || promotes_another(m, v, master)))
		return STRAY_MOVING;
	if (named != stray || leads_failover)
		return STRAY_AGREED;
	return v->facts.config_epoch < newest_epoch ? STRAY_UNHEARD : STRAY_DISPUTED;
}

enum stray_word stray_word_of(const struct model *m, const struct group *g,
			      const struct node *stray, const struct node *master,
			      const struct sentinel_view **by)
{
	const struct sentinel_view *best = group_best_answering(m, g);
	enum stray_word worst = STRAY_AGREED;

	*by = NULL;
	for (size_t i = 0; best && i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		enum stray_word agreement =
		    group_view_answers(m, v)
			? classify_view(m, v, best->facts.config_epoch, stray, master)
			: STRAY_AGREED;

		if (agreement > worst) {
			worst = agreement;
			*by = v;
		}
	}
	return worst;
}
