#include "config.h"

#include "app/cli/run_find.h"

#include <string.h>

#include "base/text.h"
#include "config/target.h"
#include "model/inventory/node_labels.h"

#define LISTED 20 /* of what there is */

/* A name matches once, or nothing is done. */
struct search {
	const struct group *group;
	const struct node *node; /* at the address; NULL: found by the set's name */
	size_t count;
};

static void add_group(const struct model *m, const struct group *g, struct buf *out)
{
	const struct node *master = model_node(m, g->master_id);
	const struct deployment *d = model_deployment(m, g->deployment_id);
	char addr[ENDPOINT_TEXT_BYTES] = "no master";

	if (master)
		endpoint_format(&master->addr, addr);
	buf_addstr(out, strcmp(g->name, addr) != 0 ? g->name : addr);
	if (strcmp(g->name, addr) != 0)
		buf_addf(out, " (%s)", addr);
	if (d && model_deployment_count(m) > 1 && strcmp(d->name, g->name) != 0)
		buf_addf(out, " of %s", d->name);
}

/* only: groups of that name; NULL: all. */
static void add_groups(const struct model *m, const char *only, struct buf *out)
{
	const struct deployment *d;
	size_t cursor = 0, count = 0;

	while ((d = model_next_deployment(m, &cursor))) {
		for (size_t i = 0; i < d->group_count; i++) {
			if (only && strcmp(d->groups[i]->name, only) != 0)
				continue;
			if (++count > LISTED)
				continue;
			buf_addstr(out, count > 1 ? ", " : "");
			add_group(m, d->groups[i], out);
		}
	}
	if (count > LISTED)
		buf_addf(out, " and %zu more", count - LISTED);
	else if (count == 0)
		buf_addstr(out, "no master");
}

static void search_names(const struct model *m, const char *name, struct search *s)
{
	const struct deployment *d;
	size_t cursor = 0;

	while ((d = model_next_deployment(m, &cursor))) {
		for (size_t i = 0; d->kind == KIND_SENTINEL && i < d->group_count; i++) {
			if (strcmp(d->groups[i]->name, name) != 0)
				continue;
			s->group = d->groups[i];
			s->count++;
		}
	}
}

static void search_addresses(const struct model *m, const char *name, struct search *s)
{
	const struct deployment *d;
	size_t cursor = 0;

	while ((d = model_next_deployment(m, &cursor))) {
		const struct node *n = node_by_name_or_address(m, d->id, name, DEFAULT_PORT);
		const struct group *g = n ? model_group(m, n->group_id) : NULL;

		/* Deployments of one network share its addresses. */
		if (!g || n->deployment_id != d->id)
			continue;
		s->group = g;
		s->node = n;
		s->count++;
	}
}

static void list_replicas(const struct model *m, const struct group *g, struct buf *words)
{
	char text[ENDPOINT_TEXT_BYTES];
	size_t listed = 0;

	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (!n || node_is_master_of(m, n, g) || ++listed > LISTED)
			continue;
		buf_addf(words, "%s%s", listed > 1 ? ", " : "", node_display_name(n, text));
	}
	if (listed > LISTED)
		buf_addf(words, " and %zu more", listed - LISTED);
	else if (listed == 0)
		buf_addstr(words, "none");
}

static bool find_replica(const struct model *m, const struct group *g, const char *to,
			 struct run_found *out, struct buf *words)
{
	const struct node *n = node_by_name_or_address(m, g->deployment_id, to, DEFAULT_PORT);
	char clean[ENDPOINT_TEXT_BYTES];

	text_clean(clean, sizeof(clean), to, strlen(to));
	if (!n || n->group_id != g->id) {
		buf_addf(words, "--to %s: no replica of %s; there are: ", clean, g->name);
		list_replicas(m, g, words);
		return false;
	}
	out->on.node_id = n->id;
	out->already = node_is_master_of(m, n, g);
	if (out->already)
		buf_addf(words, "%s is already master", clean);
	return true;
}

/* An address is that of the master that is to hand over. A hook or a job that runs twice finds a
 * replica there. */
static void say_no_master(const struct model *m, const struct search *s, const char *name,
			  struct buf *words)
{
	const struct node *master = model_node(m, s->group->master_id);
	char text[ENDPOINT_TEXT_BYTES] = "not known";

	if (master)
		endpoint_format(&master->addr, text);
	buf_addf(words, "%s is no master%s, the master is %s", name,
		 node_says_master(s->node) ? " to the others, but runs as one" : "", text);
}

static bool search_group(const struct model *m, const char *name, struct search *s,
			 struct action_context *on, struct buf *words)
{
	char clean[ENDPOINT_TEXT_BYTES];

	text_clean(clean, sizeof(clean), name, strlen(name));
	search_names(m, name, s);
	if (s->count == 0)
		search_addresses(m, name, s);
	if (s->count != 1) {
		buf_addf(words,
			 s->count == 0 ? "there is no master %s; there are: "
				       : "%s could be more than one: ",
			 clean);
		add_groups(m, s->count > 1 && !s->node ? name : NULL, words);
		buf_addstr(words, s->count > 1
				      ? "; give the master's address, or the targets of one only"
				      : "");
		return false;
	}
	*on = (struct action_context){.deployment_id = s->group->deployment_id,
				      .group_id = s->group->id};
	return true;
}

bool run_find_group(const struct model *m, const char *name, struct action_context *on,
		    struct buf *words)
{
	struct search s = {NULL, NULL, 0};

	return search_group(m, name, &s, on, words);
}

bool run_find(const struct model *m, const char *name, const char *to, struct run_found *out,
	      struct buf *words)
{
	struct search s = {NULL, NULL, 0};
	char clean[ENDPOINT_TEXT_BYTES];

	*out = (struct run_found){.already = false};
	text_clean(clean, sizeof(clean), name, strlen(name));
	if (!search_group(m, name, &s, &out->on, words))
		return false;
	if (to && !find_replica(m, s.group, to, out, words))
		return false;
	if (out->already || !s.node || node_is_master_of(m, s.node, s.group))
		return true;
	say_no_master(m, &s, clean, words);
	out->already = !to && !node_says_master(s.node);
	return out->already;
}
