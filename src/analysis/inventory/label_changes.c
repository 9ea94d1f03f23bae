#include "analysis/inventory/label_changes.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/address.h"

struct node_label_plan {
	uint32_t node_id;
	bool is_sentinel;
	bool is_retained; /* the node is down, and no line lists it */
	char name[NODE_NAME_MAX + 1];
	const char *labels[NODE_LABEL_COUNT];
};

struct receiver {
	const struct model *m;
	label_change_fn *change;
	void *owner;
};

const struct node *profile_next_node(const struct model *m, uint32_t profile, size_t *cursor)
{
	const struct node *n;

	while ((n = model_next_node(m, cursor))) {
		const struct deployment *d = model_deployment(m, n->deployment_id);

		if (d && d->profile == profile)
			break;
	}
	return n;
}

static const struct inventory_entry *find_announced(const struct inventory *inv,
						    const struct node *n, uint16_t port)
{
	const struct inventory_entry *e = inventory_find(inv, n->addr.host, port);
	const char *at = address_of_announced_name(n);
	struct endpoint resolved;

	if (!e && n->member)
		e = inventory_find(inv, n->member->hostname, port);
	for (size_t len; !e && *at; at += len + (at[len] == ' ')) {
		len = strcspn(at, " ");
		if (endpoint_set(&resolved, at, len, 1))
			e = inventory_find(inv, resolved.host, port);
	}
	return e;
}

const struct inventory_entry *inventory_entry_of(const struct inventory *inv, const struct node *n)
{
	const struct inventory_entry *e = find_announced(inv, n, n->addr.port);

	return e ? e : inventory_find(inv, n->dial.host, n->dial.port);
}

static struct node_label_plan plan_labels(const struct label_sources *s, const struct node *n)
{
	const struct inventory_entry *const lines[] = {
	    inventory_entry_of(s->file, n), find_announced(s->file, n, 0),
	    inventory_entry_of(s->config, n), find_announced(s->config, n, 0)};
	struct node_label_plan w = {
	    .node_id = n->id, .is_sentinel = n->is_sentinel, .is_retained = !node_is_connected(n)};

	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		w.is_retained &= !lines[i];
		for (size_t k = 0; lines[i] && k < NODE_LABEL_COUNT; k++)
			w.labels[k] = w.labels[k] ? w.labels[k] : lines[i]->labels[k];
	}
	const char *name = w.is_retained ? node_label(n, NODE_NAME) : w.labels[NODE_NAME];

	if (name)
		text_format(w.name, sizeof(w.name), "%.*s", (int)node_name_stem(name), name);
	return w;
}

static void report(const struct receiver *r, const struct node_label_plan *w, const char *name)
{
	for (enum node_label label = NODE_NAME; label < NODE_LABEL_COUNT; label++) {
		const struct node *n = model_node(r->m, w->node_id);
		const char *current = n ? node_label(n, label) : NULL;
		const char *value = label == NODE_NAME ? name : w->labels[label];

		if (strcmp(current ? current : "", value ? value : "") != 0)
			r->change(r->owner, w->node_id, label, value ? value : "");
	}
}

/* All `count` nodes have the same name, or none. */
static void report_same_name(const struct receiver *r, const struct node_label_plan *all,
			     size_t count)
{
	size_t listed = 0, data_nodes = 0;
	char name[NODE_LABEL_MAX + 1], before[ENDPOINT_TEXT_BYTES];

	for (const struct node_label_plan *w = all; w < all + count; w++) {
		listed += !w->is_retained;
		data_nodes += !w->is_retained && !w->is_sentinel;
	}
	for (const struct node_label_plan *w = all; w < all + count; w++) {
		const struct node *n = model_node(r->m, w->node_id);

		if (!n || (w->is_retained && (listed == 0 || !w->name[0] || node_was_replaced(n))))
			continue;
		if (w->is_retained)
			text_format(name, sizeof(name), "%s" NODE_REPLACED_SUFFIX,
				    node_display_name(n, before));
		else if (w->name[0] && listed > 1 && (w->is_sentinel || data_nodes > 1))
			text_format(name, sizeof(name), "%s:%u", w->name, n->addr.port);
		else
			text_format(name, sizeof(name), "%s", w->name);
		report(r, w, name);
	}
}

static int by_name(const void *a, const void *b)
{
	return strcmp(((const struct node_label_plan *)a)->name,
		      ((const struct node_label_plan *)b)->name);
}

void label_changes_find(const struct model *m, const struct label_sources *sources,
			label_change_fn *change, void *owner)
{
	const struct receiver r = {m, change, owner};
	struct node_label_plan *all = NULL;
	const struct node *n;
	size_t count = 0, cap = 0;

	for (size_t cursor = 0; (n = profile_next_node(m, sources->profile, &cursor));)
		*MEM_APPEND(all, count, cap) = plan_labels(sources, n);
	mem_sort(all, count, sizeof(*all), by_name);
	for (size_t first = 0, end = 0; first < count; first = end) {
		while (end < count && by_name(&all[first], &all[end]) == 0)
			end++;
		report_same_name(&r, all + first, end - first);
	}
	free(all);
}
