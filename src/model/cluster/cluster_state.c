#include "model/cluster/cluster_state.h"

#include <stdio.h>

#include "model/cluster/cluster_store.h"
#include "model/cluster/slots.h"

/* Nodes are asked for their lists in turn. */
#define MISPLACED_MS 15000

/* What it said before its link broke is no word on today. */
static bool is_heard(const struct node *n)
{
	return n->link.state == LINK_UP && n->cluster_info_at_ms != 0 &&
	       n->cluster_info_at_ms >= n->link.since_ms;
}

bool node_refuses_clients(const struct node *n)
{
	return is_heard(n) && !n->cluster_info.state_ok;
}

bool cluster_node_is_alone(const struct deployment *d, const struct node *n)
{
	return is_heard(n) && n->cluster_info.known_nodes == 1 && d->member_count > 1 &&
	       !n->was_reset;
}

bool cluster_node_has_moved(const struct node *n, int64_t now_ms)
{
	return is_heard(n) && n->member && n->member->misplaced_ms != 0 &&
	       now_ms - n->member->misplaced_ms <= MISPLACED_MS;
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
		if (!n || !is_heard(n))
			continue;
		out->owners_answering++;
		out->owners_refusing += !n->cluster_info.state_ok;
		if (!out->witness && !n->cluster_info.state_ok)
			out->witness = n;
	}
	while ((n = model_next_member(m, d->id, &cursor))) {
		if (!is_heard(n)) {
			out->waiting += n->link.lost_ms == 0;
			continue;
		}
		/* Its state is that of another cluster. */
		if (cluster_node_is_alone(d, n))
			continue;
		out->nodes++;
		out->refusing += !n->cluster_info.state_ok;
		if (!out->witness && !n->cluster_info.state_ok)
			out->witness = n;
	}
}

/* Most of the masters with slots refuse their clients, or all that can be asked from here. */
static bool cluster_words_down(const struct cluster_state_counts *w)
{
	if (w->owners_refusing * 2 > w->owners)
		return true;
	/* The rest does not answer: it is dead, or on the other side of a partition. */
	return w->refusing > 0 && w->waiting == 0 &&
	       (w->owners_answering > 0 ? w->owners_refusing == w->owners_answering
					: w->refusing == w->nodes);
}

static void down_text(const struct cluster_state_counts *w, char *out, size_t size)
{
	size_t silent = w->owners - w->owners_answering, len;

	if (w->owners_answering == 0) {
		snprintf(out, size, "no master answers, %zu replica%s cluster_state:fail",
			 w->refusing, w->refusing == 1 ? " reports" : "s report");
		return;
	}
	len = (size_t)snprintf(out, size, "%zu of %zu masters %s cluster_state:fail",
			       w->owners_refusing, w->owners,
			       w->owners_refusing == 1 ? "reports" : "report");
	if (silent > 0 && len < size)
		snprintf(out + len, size - len, ", %zu %s not answer", silent,
			 silent == 1 ? "does" : "do");
}

/* Writes what is still refused; nothing if all keys are served. */
static void up_text(const struct model *m, const struct deployment *d,
		    const struct cluster_state_counts *w, char *out, size_t size)
{
	size_t lost = SLOT_COUNT - d->cluster->assigned;

	for (size_t i = 0; i < d->cluster->owner_count; i++) {
		const struct node *n = model_node(m, d->cluster->owners[i]);

		if (n && n->member && n->member->flags & CFLAG_FAIL && !is_heard(n))
			lost += slot_count_of(d, n->id);
	}
	if (lost > 0)
		snprintf(out, size, "but not those of %zu slots", lost);
	else if (w->refusing > 0)
		snprintf(out, size, "but not at %zu of %zu nodes yet", w->refusing, w->nodes);
}

void cluster_judge_state(struct model *m, struct deployment *d)
{
	struct cluster_state_counts w;
	char addr[ENDPOINT_TEXT_BYTES] = "", detail[SENTENCE_BYTES] = "";
	bool down;

	if (d->kind != KIND_CLUSTER)
		return;
	d->cluster->state_due = false;
	/* Who the masters are shows with the first list of nodes. */
	if (!d->cluster->mapped)
		return;
	cluster_state_count(m, d, &w);
	down = cluster_words_down(&w);
	/* When the last one that says fail dies, the cluster is not well for that: somebody who
	 * answers must say so. */
	if (down == d->cluster->down || (!down && w.refusing == w.nodes))
		return;
	d->cluster->down = down;
	d->cluster->down_since_ms = down ? m->now_ms : 0;
	m->changed |= TOPIC_HEALTH;
	if (down) {
		endpoint_format(&w.witness->addr, addr);
		down_text(&w, detail, sizeof(detail));
	} else {
		up_text(m, d, &w, detail, sizeof(detail));
	}
	model_event(m, &(struct event_args){.kind = down ? EVENT_CLUSTER_DOWN : EVENT_CLUSTER_UP,
					    .deployment_id = d->id,
					    .node_id = down ? w.witness->id : 0,
					    .subject = d->name,
					    .addr = addr,
					    .detail = detail});
}

void cluster_state_heard(struct model *m, struct deployment *d)
{
	if (d->kind == KIND_CLUSTER && d->member_count > JUDGED_AT_ONCE)
		d->cluster->state_due = true;
	else
		cluster_judge_state(m, d);
}
