/* Nodes of a cluster that have lost or forgotten another one, or call it down while it answers. */
#include "config.h"

#include "analysis/cluster/dissent.h"
#include "views/agreement/agreement_private.h"

#define DOUBT_LINES 8

void agree_doubts_add(struct agree_view *t, const struct view_context *c,
		      const struct deployment *d)
{
	struct cluster_dissent doubts[DOUBT_LINES];
	size_t count = cluster_find_dissents(c->model, d, c->now_ms, doubts, DOUBT_LINES);
	char who[CLUSTER_DISSENT_BYTES];

	for (size_t i = 0; i < count && i < DOUBT_LINES; i++)
		agree_text_add(t, ABOUT_DISSENT, 0, doubts[i].by->id, STYLE_WARNING, GLYPH_DIFFERS,
			       0, "%s: %s", cluster_dissent_text(&doubts[i], who, sizeof(who)),
			       cluster_dissent_impact(&doubts[i]));
	if (count > DOUBT_LINES)
		agree_text_add(t, ABOUT_DISSENT, 0, 0, STYLE_WARNING, -1, 2,
			       "and %zu more like these", count - DOUBT_LINES);
}
