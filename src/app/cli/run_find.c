#include "app/cli/run_find.h"

#include <string.h>

#include "base/text.h"
#include "config/target.h"
#include "model/inventory/node_labels.h"
#include "model/short_names.h"

#define LISTED_MAX 20 /* names listed in an error message */

/* The matches for a name. A command runs only if there is exactly one. */
struct search {
	const struct group *group;
	const struct node *node; /* the node that matched; NULL: the group's name matched */
	size_t count;
	bool shares_host; /* the name is that of a host with several matches */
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

/* Lists the groups named `only`, or all groups if that is NULL. */
static void add_groups(const struct model *m, const char *only, struct buf *out)
{
	size_t count = 0;

	FOR_EACH_DEPLOYMENT(d, m) {
		for (size_t i = 0; i < d->group_count; i++) {
			if (only && strcmp(d->groups[i]->name, only) != 0)
				continue;
			if (++count > LISTED_MAX)
				continue;
			buf_addstr(out, count > 1 ? ", " : "");
			add_group(m, d->groups[i], out);
		}
	}
	if (count > LISTED_MAX)
		buf_addf(out, " and %zu more", count - LISTED_MAX);
	else if (count == 0)
		buf_addstr(out, "no master");
}

static void search_names(const struct model *m, const char *name, struct search *s)
{
	FOR_EACH_DEPLOYMENT(d, m) {
		for (size_t i = 0; d->kind == KIND_SENTINEL && i < d->group_count; i++) {
			if (strcmp(d->groups[i]->name, name) != 0)
				continue;
			s->group = d->groups[i];
			s->count++;
		}
	}
}

/* Returns the address if `typed` is only the looked-up name of a host, without a port; else NULL. */
static const char *bare_host(const struct model *m, uint32_t deployment_id, const char *typed,
			     char out[static ENDPOINT_TEXT_BYTES])
{
	struct endpoint addr;

	if (strchr(typed, ':') || node_by_name_or_address(m, deployment_id, typed, 0) ||
	    (endpoint_parse(&addr, typed, DEFAULT_PORT) &&
	     model_find_node(m, deployment_id, &addr)))
		return NULL;
	return host_name_to_address(m, deployment_id, typed, out) == out ? out : NULL;
}

/* Adds the members of groups that `typed` may mean; only those of `within`, unless that is NULL. */
static void search_servers(const struct model *m, uint32_t deployment_id,
			   const struct group *within, const char *typed, struct search *s)
{
	char text[ENDPOINT_TEXT_BYTES];
	const char *host = bare_host(m, deployment_id, typed, text);
	const struct node *named = node_by_name_or_address(m, deployment_id, typed, DEFAULT_PORT);

	FOR_EACH_NODE(n, m, deployment_id) {
		const struct group *g = model_group(m, n->group_id);

		if (!g || (within && g != within) ||
		    (host ? strcmp(n->addr.host, host) != 0 : n != named))
			continue;
		s->group = g;
		s->node = n;
		s->count++;
		s->shares_host |= host && s->count > 1;
	}
}

static void search_all(const struct model *m, const char *name, struct search *s)
{
	search_names(m, name, s);
	if (s->count > 0)
		return;
	FOR_EACH_DEPLOYMENT(d, m)
		search_servers(m, d->id, NULL, name, s);
}

bool run_find_knows(const struct model *m, const char *name)
{
	struct search s = {0};

	search_all(m, name, &s);
	return s.count > 0;
}

static void list_replicas(const struct model *m, const struct group *g, struct buf *message)
{
	char text[ENDPOINT_TEXT_BYTES];
	size_t listed = 0;

	FOR_EACH_MEMBER(n, m, g) {
		if (node_is_master_of(m, n, g) || ++listed > LISTED_MAX)
			continue;
		buf_addf(message, "%s%s", listed > 1 ? ", " : "", node_display_name(n, text));
	}
	if (listed > LISTED_MAX)
		buf_addf(message, " and %zu more", listed - LISTED_MAX);
	else if (listed == 0)
		buf_addstr(message, "none");
}

static bool find_replica(const struct model *m, const struct group *g, const char *to,
			 struct run_found *out, struct buf *message)
{
	struct search s = {0};
	char clean[ENDPOINT_TEXT_BYTES];

	text_clean(clean, sizeof(clean), to, strlen(to));
	search_servers(m, g->deployment_id, g, to, &s);
	if (s.count != 1) {
		buf_addf(message,
			 s.count == 0
			     ? "--to %s: no replica of %s; there are: "
			     : "--to %s is ambiguous: add the port; the replicas of %s are: ",
			 clean, g->name);
		list_replicas(m, g, message);
		return false;
	}
	out->on.node_id = s.node->id;
	out->already = node_is_master_of(m, s.node, g);
	if (out->already)
		buf_addf(message, "%s is already master", clean);
	return true;
}

/* Explains that the named node is not the master, as happens when a hook or job runs twice. */
static void format_not_master(const struct model *m, const struct search *s, const char *name,
			      struct buf *message)
{
	const struct node *master = model_node(m, s->group->master_id);
	char text[ENDPOINT_TEXT_BYTES] = "not known";

	if (master)
		endpoint_format(&master->addr, text);
	buf_addf(message, "%s is no master%s, the master is %s", name,
		 node_says_master(s->node) ? " to the others, but runs as one" : "", text);
}

static bool search_group(const struct model *m, const char *name, struct search *s,
			 struct action_context *on, struct buf *message)
{
	char clean[ENDPOINT_TEXT_BYTES];

	text_clean(clean, sizeof(clean), name, strlen(name));
	search_all(m, name, s);
	if (s->shares_host) {
		buf_addf(message, "%s is ambiguous: add the port; the masters are: ", clean);
		add_groups(m, NULL, message);
		return false;
	}
	if (s->count != 1) {
		buf_addf(message,
			 s->count == 0 ? "there is no master %s; there are: "
				       : "%s could be more than one: ",
			 clean);
		add_groups(m, s->count > 1 && !s->node ? name : NULL, message);
		if (s->count > 1)
			buf_addstr(message,
				   model_deployment(m, s->group->deployment_id)->named
				       ? "; select one with --deployment"
				       : "; give the master's address, or the targets of one only");
		return false;
	}
	*on = (struct action_context){.deployment_id = s->group->deployment_id,
				      .group_id = s->group->id};
	return true;
}

bool run_find_group(const struct model *m, const char *name, struct action_context *on,
		    struct buf *message)
{
	struct search s = {0};

	return search_group(m, name, &s, on, message);
}

/* "Nothing to do" is a success only if the master itself reports that role. */
static bool master_confirms_role(const struct model *m, const struct group *g, struct buf *message)
{
	const struct node *master = model_node(m, g->master_id);

	if (master && node_says_master(master))
		return true;
	buf_addstr(message, ", but no server answers as that master");
	return false;
}

bool run_find(const struct model *m, const char *name, const char *to, struct run_found *out,
	      struct buf *message)
{
	struct search s = {0};
	char clean[ENDPOINT_TEXT_BYTES];

	*out = (struct run_found){.already = false};
	text_clean(clean, sizeof(clean), name, strlen(name));
	if (!search_group(m, name, &s, &out->on, message))
		return false;
	if (to && !find_replica(m, s.group, to, out, message))
		return false;
	if (out->already)
		return master_confirms_role(m, s.group, message);
	if (!s.node || node_is_master_of(m, s.node, s.group))
		return true;
	format_not_master(m, &s, clean, message);
	out->already =
	    !to && !node_says_master(s.node) && master_confirms_role(m, s.group, message);
	return out->already;
}
