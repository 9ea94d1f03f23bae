#include "analysis/health/start_advice.h"

#include "base/text.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/failover/readiness.h"
#include "analysis/health/peer_report.h"
#include "analysis/health/restart_advice.h"
#include "analysis/replication/obsolete.h"
#include "model/sentinel/reconcile.h"

/* Advise a start only after this time, because the server may only have closed its connections. */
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
	struct peer_report report;

	if (n->link.state == LINK_UP || n->link.state == LINK_SILENT ||
	    n->link.error > ERROR_OTHER || !endpoint_is_set(&n->addr))
		return false;
	/* The server may be running although redoubt cannot reach it, for example behind NAT. */
	peer_report_of(m, n, &report);
	if (report.is_replicating || peer_report_is_up(m, n) || obsolete_of(m, n) != OBSOLETE_NO ||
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

/*
 * A hung replica keeps its data until it resyncs. A replica that never replied may have data too.
 */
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

/*
 * True if starting the master cannot wipe data on its replicas: the master has persisted all
 * writes, or no running replica has data.
 */
static bool is_safe_to_start(const struct model *m, const struct group *g,
			     const struct node *master)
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

/*
 * A master and a replica that are started together become two masters: the Sentinels promote the
 * replica meanwhile. So the master is started alone, unless only a replica has an append-only file.
 * While a replica runs with data that the master would wipe, nobody is started.
 */
static bool is_first_to_start(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	bool replica_has_more = false;

	if (!is_gone(master))
		return true;
	if (!is_safe_to_start(m, g, master))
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

static bool is_selected(const struct model *m, const struct node *n,
			struct start_selection selection)
{
	const struct group *g = model_group(m, n->group_id);
	bool is_master = node_is_master_of(m, n, g);

	switch (selection.which) {
	case START_ALL:
		return !is_master || is_safe_to_start(m, g, n);
	case START_NODE:
		return n->id == selection.id;
	case START_SENTINELS:
		return n->is_sentinel;
	case START_MEMBERS:
		return n->group_id == selection.id && is_first_to_start(m, g, n);
	case START_MASTER:
		return is_master && g->id == selection.id && is_safe_to_start(m, g, n);
	case START_MASTERS:
		return is_master && n->link.state != LINK_UP && is_safe_to_start(m, g, n) &&
		       !is_being_replaced(m, g);
	case START_FAILED:
		/*
		 * Only masters help: a restarted replica's data counts as too old for an election
		 * (cluster_legacy.c:clusterHandleSlaveFailover).
		 */
		return is_master && node_has_slots(n) &&
		       (n->member->fail_since_ms != 0 || n->member->pfail_since_ms != 0) &&
		       is_safe_to_start(m, g, n) && !is_being_replaced(m, g);
	}
	return false;
}

struct server_list {
	size_t count;
	char names[NAMED_MOST][PROBLEM_NAME_BYTES];
	const struct node *first, *new_master; /* old masters must replicate from new_master */
	size_t old_count;
	const struct node *old;       /* the last old master found */
	const struct node *only_copy; /* its AOF has writes that a start would discard */
	size_t only_copies;
	bool differs; /* the old masters have different new masters */
	int64_t since_ms;
};

static void add_server(const struct format_ctx *s, const struct node *n, struct server_list *out)
{
	out->first = out->first ? out->first : n;
	if (node_lost_since(n) > out->since_ms)
		out->since_ms = node_lost_since(n);
	if (out->count < NAMED_MOST)
		problem_node_name(s, n, out->names[out->count]);
	out->count++;
}

/* Collects the selected servers that are down in `out`, and those that hang in `hung`. */
static void find_servers(const struct format_ctx *s, const struct deployment *d,
			 struct start_selection selection, struct server_list *out,
			 struct server_list *hung)
{
	const struct node *n, *new_master;
	size_t cursor = 0;

	*out = *hung = (struct server_list){0};
	while ((n = model_next_member(s->m, d->id, &cursor))) {
		if (!is_selected(s->m, n, selection))
			continue;
		if (n->link.state == LINK_SILENT)
			add_server(s, n, hung);
		if (!start_is_needed(s->m, n, s->now_ms))
			continue;
		new_master = restart_needs_replicaof(s->m, n);
		out->differs |= new_master && out->new_master && out->new_master != new_master;
		out->new_master = new_master ? new_master : out->new_master;
		out->old = new_master ? n : out->old;
		out->old_count += new_master != NULL;
		if (restart_drops_writes(s->m, n)) {
			out->only_copy = n;
			out->only_copies++;
		}
		add_server(s, n, out);
	}
}

/* Appends up to two names: "6380 or 6381", or "6380, 6381, ...". */
static void add_two_names(const struct server_list *f, const char *conjunction, char *out,
			  size_t size)
{
	text_append(out, size, "%s", f->names[0]);
	if (f->count > 1)
		text_append(out, size, f->count > 2 ? "%s%s, ..." : "%s%s",
			    f->count > 2 ? ", " : conjunction, f->names[1]);
}

/* Appends " as a replica of 6380" if any of the servers would restart as a master. */
static void add_role(const struct format_ctx *s, const struct server_list *f, bool many, char *out,
		     size_t size)
{
	char name[PROBLEM_NAME_BYTES], replicaof[RESTART_REPLICAOF_BYTES] = "";
	bool of_some = f->old_count < f->count; /* not all are old masters */

	if (!f->new_master)
		return;
	/* The screen (short names) has no room for the replicaof instructions. */
	if (!s->names)
		restart_replicaof_text(f->new_master, replicaof);
	if (of_some) {
		many = f->old_count > 1;
		text_append(out, size, " (%s",
			    many ? "old masters" : problem_node_name(s, f->old, name));
	}
	if (f->differs)
		text_append(out, size, " as replicas");
	else
		text_append(out, size, " as %s of %s%s%s", many ? "replicas" : "a replica",
			    problem_node_name(s, f->new_master, name), replicaof[0] ? ": " : "",
			    replicaof);
	if (of_some)
		text_append(out, size, ")");
}

/* Writes "start ", preceded by the advice to back up AOFs if that is needed. */
static void write_start(const struct format_ctx *s, const struct server_list *f, char *out,
			size_t size)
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

/* Clients without a timeout keep waiting on a hung master, even after it was replaced. */
static bool is_replaced_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return g && !n->is_sentinel && n->info.role == ROLE_MASTER && !node_is_master_of(m, n, g);
}

bool start_advice_text(const struct format_ctx *s, const struct deployment *d,
		       struct start_selection selection, char *out, size_t size)
{
	/* All members of a group are to be started ("and"); otherwise one server helps ("or"). */
	bool all = selection.which == START_MEMBERS;
	struct server_list f, hung;

	out[0] = '\0';
	find_servers(s, d, selection, &f, &hung);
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
	struct server_list f, hung;

	find_servers(s, d, (struct start_selection){START_ALL, 0}, &f, &hung);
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
