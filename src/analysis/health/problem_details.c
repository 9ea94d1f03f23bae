/* Expands the placeholders of problem texts whose values come from the model. */
#include "analysis/health/details_private.h"

#include <string.h>

static const struct placeholder *const tables[] = {
    link_placeholders,
    server_placeholders,
    group_placeholders,
};

static const struct placeholder *find_placeholder(const char *word)
{
	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++)
		for (const struct placeholder *row = tables[i]; row->word; row++)
			if (row->word[0] == word[0] && strcmp(row->word, word) == 0)
				return row;
	return NULL;
}

static bool has_objects(const struct detail *d, unsigned needs)
{
	if ((needs & NODE) && !d->n)
		return false;
	if ((needs & OTHER) && !d->other)
		return false;
	if ((needs & GROUP) && !d->g)
		return false;
	return d->d != NULL;
}

enum placeholder_result problem_detail_placeholder(const struct format_ctx *s,
						   const struct problem *p, const char *word,
						   char *out, size_t size)
{
	const struct placeholder *placeholder = find_placeholder(word);
	struct detail d = {
	    .s = s, .p = p, .m = s->m, .now_ms = s->now_ms, .out = out, .size = size};

	if (!placeholder)
		return PLACEHOLDER_UNKNOWN;
	if (!s->m)
		return PLACEHOLDER_MISSING;
	d.d = model_deployment(s->m, p->deployment_id);
	d.g = model_group(s->m, p->group_id);
	d.n = model_node(s->m, p->node_id);
	d.other = model_node(s->m, p->other_id);
	if (has_objects(&d, placeholder->needs))
		placeholder->write(&d);
	return out[0] ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
}
