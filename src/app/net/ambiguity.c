#include "app/net/ambiguity.h"

#include <string.h>

#include "analysis/host/host.h"
#include "base/text.h"

static bool has_unknown_members(const struct model *m, const struct deployment *d)
{
	const struct node *n;
	size_t cursor = 0;

	/* Beside data nodes that answer, a silent target may be their Sentinel. */
	while (d->kind == KIND_REPLICATION && (n = model_next_member(m, d->id, &cursor))) {
		const struct group *g = model_group(m, n->group_id);

		if (n->is_target && !n->mode_known && (!g || g->member_count == 1))
			return true;
	}
	return d->complete_ms == 0;
}

static bool is_direct(const struct network *n, const struct deployment *d)
{
	const struct settings *s = n->settings[d->profile];

	return !endpoint_is_set(&s->proxy.addr) && s->map.count == 0;
}

static bool is_direct_address(const struct network *n, const struct model *m, const char *name)
{
	struct endpoint addr;

	if (!endpoint_parse(&addr, name, 0))
		return false;
	FOR_EACH_DEPLOYMENT(d, m)
		if (is_direct(n, d) && model_find_node(m, d->id, &addr))
			return true;
	return false;
}

static bool is_known_host(const struct model *m, const char *name)
{
	struct host h;
	bool is_known = host_by_name(m, name, &h);

	host_free(&h);
	return is_known;
}

/* True if d's master answers and no Sentinel monitors it. A silent target then hides no running
 * server, although it may be a dead Sentinel that had a name for the master. */
static bool lists_all_hosts(const struct model *m, const struct deployment *d)
{
	bool has_master = false;

	FOR_EACH_NODE(n, m, d->id) {
		if (n->watchers > 0)
			return false;
		has_master |= node_says_master(n);
	}
	return has_master && d->kind == KIND_REPLICATION;
}

static const struct deployment *possible_holder(const struct network *n, const struct model *m,
						const char *name)
{
	bool is_address = is_direct_address(n, m, name), is_host = is_known_host(m, name);

	FOR_EACH_DEPLOYMENT(d, m)
		if (has_unknown_members(m, d) && !(is_address && is_direct(n, d)) &&
		    !(is_host && lists_all_hosts(m, d)))
			return d;
	return NULL;
}

bool name_is_ambiguous(const struct network *n, const struct model *m, const char *names,
		       char why[SENTENCE_BYTES])
{
	while (n->count > 1 && *names) {
		char name[ENDPOINT_TEXT_BYTES];
		size_t len = strcspn(names, ",");

		text_clean(name, sizeof(name), names, len);
		const struct deployment *d = possible_holder(n, m, name);

		if (d) {
			text_format(why, SENTENCE_BYTES,
				    "%s could also be in %s, which cannot be queried; select one "
				    "with --deployment",
				    name, d->name);
			return true;
		}
		names += len + (names[len] == ',');
	}
	return false;
}
