#include "model/inventory/apply_labels.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "model/retired_targets.h"
#include "model/store.h"

static void set_label(struct model *m, const union local_facts *f, struct node *n)
{
	enum node_label label = node_label_by_key(f->label.key);

	if (label == NODE_LABEL_COUNT || strlen(f->label.value) > NODE_LABEL_MAX)
		return;
	if (!n->labels)
		n->labels = mem_alloc(sizeof(*n->labels));
	char **value = node_labels_member(n->labels, label);

	free(*value);
	*value = f->label.value[0] ? mem_strdup(f->label.value) : NULL;
	m->has_labels = true;
}

static void add_target(struct model *m, const union local_facts *f, struct node *n)
{
	struct endpoint addr = {.port = (uint16_t)f->target.port};

	text_format(addr.host, sizeof(addr.host), "%s", f->target.host);
	if (!endpoint_is_set(&addr) || node_by_addr(m, &addr))
		return;
	struct node *target = node_new(m, n->deployment_id, &addr);

	if (target)
		target->is_target = true;
	deployment_get(m, n->deployment_id)->regroup = true;
}

/* Afterwards the node is reached only at the address that it announces. */
static void drop_target(struct model *m, struct node *n)
{
	char text[ENDPOINT_TEXT_BYTES];

	if (endpoint_is_set(&n->dial) && !endpoint_equal(&n->dial, &n->addr))
		node_drop_key(m, n, "", endpoint_format(&n->dial, text));
	n->dial = (struct endpoint){0};
	n->is_target = false;
}

void apply_inventory_change(struct model *m, const struct observation *obs, struct node *n)
{
	m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY;
	if (obs->question == ASK_DROP_TARGET)
		retired_target_drop(m, obs->node_id);
	if (!n)
		return;
	if (obs->question == ASK_LABEL)
		set_label(m, obs->u.local, n);
	else if (obs->question == ASK_ADD_TARGET)
		add_target(m, obs->u.local, n);
	else
		drop_target(m, n);
}
