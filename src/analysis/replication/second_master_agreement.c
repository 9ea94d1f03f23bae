/* Finds out whether the Sentinels agree which of two masters is the second one. */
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

/* Judges what one Sentinel says. The higher epoch wins: sentinel.c:sentinelProcessHelloMessage. A Sentinel that leads a
 * failover has the new epoch at once, but names the old master until the end. */
static enum stray_word word_of(const struct model *m, const struct sentinel_view *v,
			       int64_t newest_epoch, const struct node *stray,
			       const struct node *master)
{
	const struct node *named = model_find_node(m, master->deployment_id, &v->facts.addr);
	/* The flags are out of date if the Sentinel has announced a switch since. */
	bool leads = v->switched_ms == 0 && (v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS) != 0;

	if (leads && (named == master || promotes_another(m, v, master)))
		return STRAY_MOVING;
	if (named != stray || leads)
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
		enum stray_word word = group_view_answers(m, v)
					   ? word_of(m, v, best->facts.config_epoch, stray, master)
					   : STRAY_AGREED;

		if (word > worst) {
			worst = word;
			*by = v;
		}
	}
	return worst;
}
