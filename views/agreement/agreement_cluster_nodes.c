/* Lists cluster nodes that have lost or forgotten a peer, or report a responding peer as down. */
#include "analysis/cluster/dissent.h"
#include "views/agreement/agreement_private.h"

#define DISSENT_LINES 8

void agree_doubts_add(struct agree_view *t, const struct view_context *c,
		      const struct deployment *d)
{
	struct cluster_dissent dissents[DISSENT_LINES];
	size_t count = cluster_find_dissents(c->model, d, c->now_ms, dissents, DISSENT_LINES);
	char text[CLUSTER_DISSENT_BYTES];

	for (size_t i = 0; i < count && i < DISSENT_LINES; i++)
		agree_text_add(t, ABOUT_DISSENT, 0, dissents[i].by->id, STYLE_WARNING,
			       GLYPH_DIFFERS, 0, "%s: %s",
			       cluster_dissent_text(&dissents[i], text, sizeof(text)),
			       cluster_dissent_impact(&dissents[i]));
	if (count > DISSENT_LINES)
		agree_text_add(t, ABOUT_DISSENT, 0, 0, STYLE_WARNING, -1, 2,
			       "and %zu more like these", count - DISSENT_LINES);
}
