#include "model/history/import_peaks.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/history/history_import_private.h"
#include "model/peaks.h"
#include "model/store.h"

static struct earlier_peaks *earlier_named(struct deployment *d, const char *name)
{
	for (size_t i = 0; i < d->earlier_peak_count; i++)
		if (strcmp(d->earlier_peaks[i].name, name) == 0)
			return &d->earlier_peaks[i];
	struct earlier_peaks *e =
	    MEM_APPEND(d->earlier_peaks, d->earlier_peak_count, d->earlier_peak_cap);

	*e = (struct earlier_peaks){0};
	text_format(e->name, sizeof(e->name), "%s", name);
	return e;
}

static void keep_earlier(struct deployment *d, const char *name, struct peaks **peaks)
{
	if (*peaks)
		peaks_merge(&earlier_named(d, name)->peaks, peaks);
}

/* Removes the entries without peaks. */
static void compact_earlier(struct deployment *d)
{
	size_t kept = 0;

	for (size_t i = 0; i < d->earlier_peak_count; i++)
		if (d->earlier_peaks[i].peaks)
			d->earlier_peaks[kept++] = d->earlier_peaks[i];
	d->earlier_peak_count = kept;
	if (kept > 0)
		return;
	free(d->earlier_peaks);
	d->earlier_peaks = NULL;
	d->earlier_peak_cap = 0;
}

void deployment_take_peaks(struct deployment *keep, struct deployment *drop)
{
	peaks_merge(&keep->peaks, &drop->peaks);
	for (size_t i = 0; i < drop->earlier_peak_count; i++)
		keep_earlier(keep, drop->earlier_peaks[i].name, &drop->earlier_peaks[i].peaks);
	compact_earlier(drop);
}

static void drop_peaks(struct peaks **peaks)
{
	free(*peaks);
	*peaks = NULL;
}

void deployment_drop_peaks(struct deployment *d)
{
	drop_peaks(&d->peaks);
	for (size_t i = 0; i < d->earlier_peak_count; i++)
		drop_peaks(&d->earlier_peaks[i].peaks);
	compact_earlier(d);
}

static void import_deployment(struct deployment *d, struct deployment *old, int64_t wall_ms)
{
	deployment_take_peaks(d, old);
	for (size_t i = 0; i < old->group_count; i++)
		keep_earlier(d, old->groups[i]->name, &old->groups[i]->peaks);
	for (size_t i = 0; i < d->earlier_peak_count; i++)
		if (peaks_are_outdated(d->earlier_peaks[i].peaks, wall_ms))
			drop_peaks(&d->earlier_peaks[i].peaks);
	compact_earlier(d);
}

void import_peaks(struct model *m, struct model *old, const uint32_t *deployment_map,
		  int64_t wall_ms)
{
	FOR_EACH_DEPLOYMENT(from, old) {
		struct deployment *d = deployment_get(m, deployment_map[from->id]);

		if (d)
			import_deployment(d, deployment_get(old, from->id), wall_ms);
	}
}

/* Without Sentinels, the name is the master's address. That server may be a replica by now. */
static struct group *group_named_so(const struct model *m, const struct deployment *d,
				    const char *name)
{
	for (size_t i = 0; i < d->group_count; i++)
		if (strcmp(d->groups[i]->name, name) == 0)
			return d->groups[i];
	const struct node *n = model_node(m, import_member_id(m, d, name));

	return n ? group_get(m, n->group_id) : NULL;
}

void import_peaks_link(struct model *m, struct deployment *d)
{
	for (size_t i = 0; i < d->earlier_peak_count; i++) {
		struct group *g = group_named_so(m, d, d->earlier_peaks[i].name);

		if (g)
			peaks_merge(&g->peaks, &d->earlier_peaks[i].peaks);
	}
	compact_earlier(d);
}
