#include "features/serve/metrics_private.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"

struct deployment_label {
	const struct deployment *d;
	size_t nth; /* 1-based position among deployments with the same name */
};

/* --- deployments by name ---------------------------------------------------------------------- */

static int by_id(const void *a, const void *b)
{
	uint32_t x = ((const struct deployment_label *)a)->d->id,
		 y = ((const struct deployment_label *)b)->d->id;

	return (x > y) - (x < y);
}

static int by_name(const void *a, const void *b)
{
	int order = strcmp(((const struct deployment_label *)a)->d->name,
			   ((const struct deployment_label *)b)->d->name);

	return order ? order : by_id(a, b);
}

void metrics_disambiguate(struct metrics *w)
{
	size_t cap = 0;

	FOR_EACH_DEPLOYMENT(d, w->m)
		*MEM_APPEND(w->labels, w->count, cap) = (struct deployment_label){.d = d, .nth = 1};
	if (w->count == 0)
		return;
	qsort(w->labels, w->count, sizeof(*w->labels), by_name);
	for (size_t i = 1; i < w->count; i++)
		if (strcmp(w->labels[i].d->name, w->labels[i - 1].d->name) == 0)
			w->labels[i].nth = w->labels[i - 1].nth + 1;
	qsort(w->labels, w->count, sizeof(*w->labels), by_id);
}

static const char *unique_name(const struct metrics *w, const struct deployment *d, char *out,
			       size_t size)
{
	const struct deployment_label key = {.d = d}, *found = NULL;

	if (w->labels)
		found = bsearch(&key, w->labels, w->count, sizeof(key), by_id);
	if (!found || found->nth == 1)
		return d->name;
	text_format(out, size, "%s #%zu", d->name, found->nth);
	return out;
}

void metrics_end(struct metrics *w)
{
	free(w->labels);
}

/* --- lines ------------------------------------------------------------------------------------ */

void metric_begin(struct metrics *w, const char *name, const char *type, const char *help)
{
	w->name = name;
	buf_addf(w->out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

static void put_label(struct metrics *w, const char *name, const char *value)
{
	buf_addf(w->out, "%s=\"", name);
	for (; *value; value++) {
		if (*value == '\n')
			buf_addstr(w->out, "\\n");
		else if (*value == '"' || *value == '\\')
			buf_addf(w->out, "\\%c", *value);
		else
			buf_addch(w->out, *value);
	}
	buf_addch(w->out, '"');
}

void metric_of_deployment(struct metrics *w, const struct deployment *d)
{
	char name[NAME_BYTES + 12];

	buf_addf(w->out, "%s{", w->name);
	put_label(w, "deployment", unique_name(w, d, name, sizeof(name)));
}

void metric_label(struct metrics *w, const char *name, const char *value)
{
	buf_addch(w->out, ',');
	put_label(w, name, value);
}

void metric_of_node(struct metrics *w, const struct deployment *d, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES];

	metric_of_deployment(w, d);
	metric_label(w, "instance", endpoint_format(&n->addr, addr));
}

void metric_of_group(struct metrics *w, const struct deployment *d, const struct group *g)
{
	metric_of_deployment(w, d);
	metric_label(w, "master", g->name);
}

void metric_value(struct metrics *w, int64_t number)
{
	buf_addf(w->out, "} %" PRId64 "\n", number);
}

void metric_real(struct metrics *w, double number)
{
	buf_addf(w->out, "} %.6g\n", number);
}

void metric_seconds(struct metrics *w, double seconds)
{
	buf_addf(w->out, "} %.3f\n", seconds);
}
