#include "analysis/health/start_advice.h"

#include "base/text.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/failover/readiness.h"
#include "analysis/health/peer_report.h"
#include "analysis/health/restart_advice.h"
#include "analysis/replication/obsolete.h"
#include "model/sentinel/reconcile.h"

/* A server that only closed its connections is back at once, and one that hangs is not started. */
#define DOWN_LEAST_MS 2000
#define NAMED_MOST    3

/* Once their master or their majority is back, the Sentinels demote a manually promoted master. */
static bool would_undo_promotion(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	for (size_t i = 0; n->is_sentinel && d && i < d->group_count; i++)
		if (reconcile_promoted(m, d->groups[i]))
			return true;
	return reconcile_promoted(m, model_group(m, n->group_id)) != NULL;
}

bool start_is_needed(const struct model *m, const struct node *n, int64_t now_ms)
{
	struct peer_report h;

	if (n->link.state == LINK_UP || n->link.state == LINK_SILENT ||
	    n->link.error > ERROR_OTHER || !endpoint_is_set(&n->addr))
		return false;
	/* It runs where nobody can start it from here: behind a gateway, or out of our reach alone. */
	peer_report_of(m, n, &h);
	if (h.is_fed || peer_report_is_up(m, n) || obsolete_of(m, n) != OBSOLETE_NO ||
	    would_undo_promotion(m, n))
		return false;
	return n->said_down || (n->member && n->member->fail_since_ms != 0) ||
	       (n->link.lost_ms != 0 && now_ms - n->link.lost_ms >= DOWN_LEAST_MS);
}

/* True for a replica that has had no master since its own start, and loaded nothing. */
static bool has_started_empty(const struct node *n)
{
	return node_answers(n) && n->info.keys == 0 && n->info.loading != 1 &&
	       n->info.master_link_up == 0 && n->info.master_link_down_s == -1;
}

size_t start_replicas_up(const struct model *m, const struct group *g)
{
	size_t count = 0;

	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		count += n && !node_is_master_of(m, n, g) &&
			 (node_answers(n) || peer_report_is_up(m, n)) &&
			 !manual_failover_replica_is_empty(m, g, n) && !has_started_empty(n);
	}
	return count;
}

/* A replica that hangs keeps its data, and copies its master's when it wakes up. One that has never answered may have some. */
static bool a_replica_hangs_with_data(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n && !node_is_master_of(m, n, g) && n->link.state == LINK_SILENT &&
		    (n->info_at_ms == 0 || n->info.keys > 0))
			return true;
	}
	return false;
}

/* A master that has not saved everything comes back without it, and its replicas copy that: false while one of them has the
 * data. A save from before the last writes is none. */
static bool is_safe(const struct model *m, const struct group *g, const struct node *master)
{
	const struct info_facts *f = &master->info;

	return f->aof_enabled == 1 || (f->rdb_saves > 0 && f->rdb_changes_since_last_save == 0) ||
	       (start_replicas_up(m, g) == 0 && !a_replica_hangs_with_data(m, g));
}

static bool is_gone(const struct node *n)
{
	return n && n->link.state != LINK_UP && n->link.state != LINK_SILENT &&
	       n->link.lost_ms != 0;
}

/* A master and a replica that are started together become two masters: the Sentinels promote the replica meanwhile. So the
 * master is started alone, unless only a replica has an append-only file. While a replica runs with data that the master
 * would wipe, nobody is started. */
static bool is_first_to_start(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	bool replica_has_more = false;

	if (!is_gone(master))
		return true;
	if (!is_safe(m, g, master))
		return n->link.state == LINK_SILENT;
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *other = model_node(m, g->member_ids[i]);

		replica_has_more |=
		    is_gone(other) && other->info.aof_enabled == 1 && master->info.aof_enabled == 0;
	}
	return replica_has_more ? n->info.aof_enabled == 1 : n == master;
}

/* Starting the master of a shard that fails over by itself does not help the shard that cannot. */
static bool is_being_replaced(const struct model *m, const struct group *g)
{
	struct readiness r;

	readiness_of(m, g, model_now_ms(m), &r);
	return r.verdict != READY_NO && !r.by_hand && r.has_next;
}

static bool is_wanted(const struct model *m, const struct node *n, struct start_selection who)
{
	const struct group *g = model_group(m, n->group_id);
	bool is_master = node_is_master_of(m, n, g);

	switch (who.which) {
	case START_ALL:
		return !is_master || is_safe(m, g, n);
	case START_NODE:
		return n->id == who.id;
	case START_SENTINELS:
		return n->is_sentinel;
	case START_MEMBERS:
		return n->group_id == who.id && is_first_to_start(m, g, n);
	case START_MASTER:
		return is_master && g->id == who.id && is_safe(m, g, n);
	case START_MASTERS:
		return is_master && n->link.state != LINK_UP && is_safe(m, g, n) &&
		       !is_being_replaced(m, g);
	case START_FAILED:
		/* A replica brings no slots back: after a restart it has no data of an age that it could be elected
		 * with (cluster_legacy.c:clusterHandleSlaveFailover). */
		return is_master && node_has_slots(n) &&
		       (n->member->fail_since_ms != 0 || n->member->pfail_since_ms != 0) &&
		       is_safe(m, g, n) && !is_being_replaced(m, g);
	}
	return false;
}

struct found {
	size_t count;
	char names[NAMED_MOST][PROBLEM_NAME_BYTES];
	const struct node *first,
	    *below; /* below: whose replicas some of them must be started as */
	size_t below_count;
	const struct node *old;       /* the last of those */
	const struct node *only_copy; /* its file has writes that a start would drop */
	size_t only_copies;
	bool differs; /* they belong to several masters */
	int64_t since_ms;
};

static void add_found(const struct format_ctx *s, const struct node *n, struct found *out)
{
	out->first = out->first ? out->first : n;
	if (node_lost_since(n) > out->since_ms)
		out->since_ms = node_lost_since(n);
	if (out->count < NAMED_MOST)
		problem_node_name(s, n, out->names[out->count]);
	out->count++;
}

/* hung: those that no start helps */
static void find(const struct format_ctx *s, const struct deployment *d, struct start_selection who,
		 struct found *out, struct found *hung)
{
	const struct node *n, *below;
	size_t cursor = 0;

	*out = *hung = (struct found){0};
	while ((n = model_next_member(s->m, d->id, &cursor))) {
		if (!is_wanted(s->m, n, who))
			continue;
		if (n->link.state == LINK_SILENT)
			add_found(s, n, hung);
		if (!start_is_needed(s->m, n, s->now_ms))
			continue;
		below = restart_needs_replicaof(s->m, n);
		out->differs |= below && out->below && out->below != below;
		out->below = below ? below : out->below;
		out->old = below ? n : out->old;
		out->below_count += below != NULL;
		if (restart_drops_writes(s->m, n)) {
			out->only_copy = n;
			out->only_copies++;
		}
		add_found(s, n, out);
	}
}

/* Adds "6380 or 6381", "6380, 6381, ..." */
static void add_two_names(const struct found *f, const char *last_gap, char *out, size_t size)
{
	text_append(out, size, "%s", f->names[0]);
	if (f->count > 1)
		text_append(out, size, f->count > 2 ? "%s%s, ..." : "%s%s",
			    f->count > 2 ? ", " : last_gap, f->names[1]);
}

/* Adds " as a replica of 6380", for those that would come back as masters. */
static void add_role(const struct format_ctx *s, const struct found *f, bool many, char *out,
		     size_t size)
{
	char name[PROBLEM_NAME_BYTES], way[RESTART_REPLICAOF_BYTES] = "";
	bool of_some = f->below_count < f->count; /* only the old masters among them are meant */

	if (!f->below)
		return;
	/* The screen has no room for it. */
	if (!s->names)
		restart_replicaof_text(f->below, way);
	if (of_some) {
		many = f->below_count > 1;
		text_append(out, size, " (%s",
			    many ? "old masters" : problem_node_name(s, f->old, name));
	}
	if (f->differs)
		text_append(out, size, " as replicas");
	else
		text_append(out, size, " as %s of %s%s%s", many ? "replicas" : "a replica",
			    problem_node_name(s, f->below, name), way[0] ? ": " : "", way);
	if (of_some)
		text_append(out, size, ")");
}

/* Writes "start ", behind what must be done before. */
static void write_start(const struct format_ctx *s, const struct found *f, char *out, size_t size)
{
	char name[PROBLEM_NAME_BYTES];

	out[0] = '\0';
	if (f->only_copies > 1)
		text_format(out, size, "back up their AOFs, then ");
	else if (f->only_copy)
		text_format(out, size, "back up the AOF of %s, then ",
			    problem_node_name(s, f->only_copy, name));
	text_append(out, size, "start ");
}

/* A client without a time-out waits at a master that hangs, also after its failover. */
static bool is_replaced_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return g && !n->is_sentinel && n->info.role == ROLE_MASTER && !node_is_master_of(m, n, g);
}

bool start_advice_text(const struct format_ctx *s, const struct deployment *d,
		       struct start_selection who, char *out, size_t size)
{
	/* One Sentinel more is enough, and one master of several that hold the same slots. */
	bool all = who.which == START_MEMBERS;
	struct found f, hung;

	out[0] = '\0';
	find(s, d, who, &f, &hung);
	if (f.count > 0) {
		write_start(s, &f, out, size);
		text_append(out, size, "%s", f.first->is_sentinel ? "Sentinel " : "");
		add_two_names(&f, all ? " and " : " or ", out, size);
		add_role(s, &f, all && f.count > 1, out, size);
	} else if (hung.count == 1 && is_replaced_master(s->m, hung.first)) {
		text_format(out, size, "check %s: clients may hang on it", hung.names[0]);
	} else if (hung.count > 0) {
		text_format(out, size, "check the host%s of ", hung.count > 1 ? "s" : "");
		add_two_names(&hung, " and ", out, size);
	}
	return out[0] != '\0';
}

size_t start_advice_all_text(const struct format_ctx *s, const struct deployment *d,
			     int64_t *since_ms, char *out, size_t size)
{
	struct found f, hung;

	find(s, d, (struct start_selection){START_ALL, 0}, &f, &hung);
	*since_ms = f.since_ms;
	write_start(s, &f, out, size);
	text_append(out, size, "%s", f.names[0]);
	for (size_t i = 1; i < f.count && i < NAMED_MOST; i++)
		text_append(out, size, "%s%s", i + 1 == f.count ? " and " : ", ", f.names[i]);
	if (f.count > NAMED_MOST)
		text_append(out, size, " and %zu more", f.count - NAMED_MOST);
	add_role(s, &f, true, out, size);
	return f.count;
}
