#include "model/inventory/apply_labels.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "model/inventory/node_labels.h"
#include "model/store.h"

static void set_label(struct model *m, const struct action_facts *a, struct node *n)
{
	enum node_label label = node_label_by_key(a->subject);

	if (label == NODE_LABEL_COUNT || strlen(a->command) > NODE_LABEL_MAX)
		return;
	if (!n->labels)
		n->labels = mem_alloc(sizeof(*n->labels));
	char **value = node_labels_member(n->labels, label);

	free(*value);
	*value = a->command[0] ? mem_strdup(a->command) : NULL;
	m->has_labels = true;
}

static void add_target(struct model *m, const struct action_facts *a, struct node *n)
{
	struct endpoint addr;

	if (!endpoint_parse(&addr, a->command, 0) || node_by_addr(m, &addr))
		return;
	struct node *target = node_new(m, n->deployment_id, &addr);

	if (target)
		target->is_target = true;
	deployment_get(m, n->deployment_id)->regroup = true;
}

static void drop_target(struct model *m, const struct action_facts *a, struct node *n)
{
	char text[ENDPOINT_TEXT_BYTES];

	(void)a;
	if (endpoint_is_set(&n->dial) && !endpoint_equal(&n->dial, &n->addr))
		node_drop_key(m, n, "", endpoint_format(&n->dial, text));
	n->dial = (struct endpoint){0};
	n->is_target = false;
}

bool apply_inventory_change(struct model *m, const struct action_facts *a, struct node *n)
{
	static const struct {
		const char *name;
		void (*apply)(struct model *m, const struct action_facts *a, struct node *n);
	} changes[] = {
	    {ACTION_LABEL, set_label},
	    {ACTION_ADD_TARGET, add_target},
	    {ACTION_DROP_TARGET, drop_target},
	};

	for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
		if (strcmp(a->name, changes[i].name) != 0)
			continue;
		if (n)
			changes[i].apply(m, a, n);
		m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY;
		return true;
	}
	return false;
}
