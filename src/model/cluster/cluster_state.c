#include "model/cluster/cluster_state.h"

#include <stdio.h>

#include "model/cluster/cluster_store.h"
#include "model/cluster/slots.h"
#include "model/majority.h"
#include "model/change.h"
#include "model/phase.h"

#define FORMING_MS       10000
#define OTHER_TARGETS_MS 3000

/* True if n is connected and has replied to CLUSTER INFO on the current connection. */
/* A node that loads its files has not joined the bus yet, and always reports cluster_state:fail. */
static bool has_current_state(const struct node *n)
{
	return n->link.state == LINK_UP && n->cluster_info_at_ms != 0 &&
	       n->cluster_info_at_ms >= n->link.since_ms && !info_loads_files(&n->info) &&
	       !(n->info_at_ms == 0 && n->denials.ping == ERROR_LOADING);
}

bool node_refuses_clients(const struct node *n)
{
	return has_current_state(n) && !n->cluster_info.state_ok &&
	       report_is_current(n, n->cluster_info_at_ms);
}

/* A removal makes the other nodes forget a replica within this time of its CLUSTER RESET. */
#define FORGOTTEN_WITHIN_MS 10000

static bool is_still_listed_replica(const struct deployment *d, const struct node *n)
{
	for (size_t i = 0; i < d->group_count; i++)
		if (d->groups[i]->master_id == n->id)
			return false;
	return n->claimed_ms > n->role_ms + FORGOTTEN_WITHIN_MS;
}

static bool is_only_owner(const struct deployment *d, const struct node *n)
{
	return d->cluster && d->cluster->owner_count == 1 && d->cluster->owners[0] == n->id;
}

bool cluster_node_is_alone(const struct deployment *d, const struct node *n)
{
	/* The last master of a cluster has forgotten the others on purpose. */
	if (is_only_owner(d, n) && n->cluster_info.state_ok)
		return false;
	return has_current_state(n) && n->cluster_info.known_nodes == 1 && d->member_count > 1 &&
	       (!n->was_reset || is_still_listed_replica(d, n));
}

void cluster_state_count(const struct model *m, const struct deployment *d,
			 struct cluster_state_counts *out)
{
	const struct cluster *c = d->cluster;
	const struct node *n;
	size_t cursor = 0;

	*out = (struct cluster_state_counts){.owners = c ? c->owner_count : 0};
	for (size_t i = 0; i < out->owners; i++) {
		n = model_node(m, c->owners[i]);
		if (!n || !has_current_state(n))
			continue;
		out->owners_answering++;
		out->owners_refusing += !n->cluster_info.state_ok;
		if (!out->witness && !n->cluster_info.state_ok)
			out->witness = n;
	}
	while ((n = model_next_member(m, d->id, &cursor))) {
		if (!has_current_state(n)) {
			out->waiting += n->link.lost_ms == 0;
			continue;
		}
		/* A node that knows only itself does not report this cluster's state. */
		if (cluster_node_is_alone(d, n) ||
		    (n->was_reset && out->owners_answering > out->owners_refusing))
			continue;
		out->nodes++;
		out->refusing += !n->cluster_info.state_ok;
		if (!out->witness && !n->cluster_info.state_ok)
			out->witness = n;
	}
}

/* True if most slot-owning masters report cluster_state:fail, or all reachable ones do. */
static bool counts_show_down(const struct cluster_state_counts *counts)
{
	if (is_majority(counts->owners_refusing, counts->owners))
		return true;
	/* The unreachable masters are dead, or on the other side of a partition. */
	return counts->refusing > 0 && counts->waiting == 0 &&
	       (counts->owners_answering > 0 ? counts->owners_refusing == counts->owners_answering
					     : counts->refusing == counts->nodes);
}

static void down_text(const struct cluster_state_counts *counts, char *out, size_t size)
{
	size_t silent = counts->owners - counts->owners_answering, len;

	if (counts->owners_answering == 0) {
		snprintf(out, size, "no master answers, %zu replica%s cluster_state:fail",
			 counts->refusing, counts->refusing == 1 ? " reports" : "s report");
		return;
	}
	len = (size_t)snprintf(out, size, "%zu of %zu masters %s cluster_state:fail",
			       counts->owners_refusing, counts->owners,
			       counts->owners_refusing == 1 ? "reports" : "report");
	if (silent > 0 && len < size)
		snprintf(out + len, size - len, ", %zu %s not answer", silent,
			 silent == 1 ? "does" : "do");
}

/* A node can report the end of the outage before any reply shows the promotion that ended it. */
static bool may_be_replaced(const struct model *m, const struct node *owner)
{
	const struct group *g = model_group(m, owner->group_id);

	FOR_EACH_MEMBER(n, m, g)
		if (n != owner && (node_answers(n) || (n->is_hidden && !n->said_down)))
			return true;
	return false;
}

/* Writes which slots or nodes are still unavailable; nothing if all keys are served. */
static void up_text(const struct model *m, const struct deployment *d,
		    const struct cluster_state_counts *counts, char *out, size_t size)
{
	size_t lost = SLOT_COUNT - d->cluster->assigned;

	for (size_t i = 0; i < d->cluster->owner_count; i++) {
		const struct node *n = model_node(m, d->cluster->owners[i]);

		if (n && n->member && n->member->flags & CFLAG_FAIL && !has_current_state(n) &&
		    !may_be_replaced(m, n))
			lost += slot_count_of(d, n->id);
	}
	if (lost > 0)
		snprintf(out, size, "but %zu slots are still down", lost);
	else if (counts->refusing > 0)
		snprintf(out, size, "first reported by %zu of %zu nodes",
			 counts->nodes - counts->refusing, counts->nodes);
}

static bool has_other_cluster(const struct model *m, const struct deployment *d)
{
	FOR_EACH_DEPLOYMENT(other, m)
		if (other->profile == d->profile && other->cluster && other->cluster->assigned > 0)
			return true;
	return false;
}

/* A spare node reports cluster_state:fail until it has joined, but no client depends on it. */
static bool has_yet_to_join(const struct model *m, const struct deployment *d)
{
	return cluster_is_spare_node(m, d) ||
	       (d->cluster->assigned == 0 && cluster_is_forming(d, m->now_ms) &&
		has_other_cluster(m, d));
}

/* At the start, a spare node can reply before the cluster does. */
static bool awaits_other_target(const struct model *m, const struct deployment *d)
{
	if (m->now_ms - d->complete_ms >= OTHER_TARGETS_MS || !cluster_was_never_created(m, d))
		return false;
	FOR_EACH_DEPLOYMENT(other, m)
		if (other->profile == d->profile && other->complete_ms == 0)
			return true;
	return false;
}

void cluster_judge_state(struct model *m, struct deployment *d)
{
	struct cluster_state_counts counts;
	char addr[ENDPOINT_TEXT_BYTES] = "", detail[SENTENCE_BYTES] = "";
	bool down;

	if (d->kind != KIND_CLUSTER)
		return;
	d->cluster->state_due = false;
	/* The slot owners are unknown until the first CLUSTER NODES reply. */
	if (!d->cluster->mapped)
		return;
	if (has_yet_to_join(m, d) || awaits_other_target(m, d)) {
		d->cluster->state_due = true;
		return;
	}
	cluster_state_count(m, d, &counts);
	down = counts_show_down(&counts);
	/*
	 * The cluster counts as up again only when a reachable node reports ok, not merely when the
	 * last node that reported fail dies.
	 */
	if (down == d->cluster->down || (!down && counts.refusing == counts.nodes))
		return;
	d->cluster->down = down;
	d->cluster->down_since_ms = down ? m->now_ms : 0;
	m->changed |= TOPIC_HEALTH;
	if (down) {
		endpoint_format(&counts.witness->addr, addr);
		down_text(&counts, detail, sizeof(detail));
	} else {
		up_text(m, d, &counts, detail, sizeof(detail));
	}
	model_event(m, &(struct event_args){.kind = down ? EVENT_CLUSTER_DOWN : EVENT_CLUSTER_UP,
					    .deployment_id = d->id,
					    .node_id = down ? counts.witness->id : 0,
					    .subject = d->name,
					    .addr = addr,
					    .detail = detail});
}

void cluster_state_received(struct model *m, struct deployment *d)
{
	if (d->kind == KIND_CLUSTER && d->member_count > JUDGED_AT_ONCE)
		d->cluster->state_due = true;
	else
		cluster_judge_state(m, d);
}

bool cluster_is_forming(const struct deployment *d, int64_t now_ms)
{
	return d->cluster && d->cluster->uncreated_ms != 0 &&
	       now_ms - d->cluster->uncreated_ms < FORMING_MS;
}

bool cluster_was_never_created(const struct model *m, const struct deployment *d)
{
	if (!d->cluster || d->cluster->nodes_at_ms == 0 || d->cluster->assigned > 0)
		return false;
	FOR_EACH_NODE(n, m, d->id)
		if (!node_answers(n) || n->info.keys > 0 || n->cluster_info.known_nodes != 1)
			return false;
	return true;
}

bool cluster_is_spare_node(const struct model *m, const struct deployment *d)
{
	return d->member_count > 0 && cluster_was_never_created(m, d) && has_other_cluster(m, d);
}

bool cluster_reports_fail(const struct model *m, const struct deployment *d)
{
	struct cluster_state_counts counts;

	if (d->cluster->down || d->cluster->assigned > 0)
		return d->cluster->down;
	cluster_state_count(m, d, &counts);
	return counts.refusing > 0;
}

static bool is_incomplete(const struct deployment *d)
{
	return d->cluster && d->cluster->assigned > 0 && d->cluster->assigned < SLOT_COUNT;
}

const struct node *cluster_other_part(const struct model *m, const struct deployment *d,
				      bool *overlaps)
{
	const struct node *first = NULL;
	const struct deployment *other;

	*overlaps = false;
	for (size_t cursor = 0; is_incomplete(d) && (other = model_next_deployment(m, &cursor));) {
		if (other == d || other->profile != d->profile || !is_incomplete(other))
			continue;
		for (unsigned slot = 0; slot < SLOT_COUNT; slot++)
			if (slot_owner(d, slot) != 0 && slot_owner(other, slot) != 0) {
				const struct node *rival = model_node(m, slot_owner(other, slot));

				*overlaps = rival && node_answers(rival);
				if (*overlaps)
					return rival;
			}
		const struct node *n = model_node(m, other->cluster->owners[0]);

		if (!first && n && node_answers(n))
			first = n;
	}
	return first;
}
