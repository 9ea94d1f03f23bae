/*
 * Stores the reports (claims) of cluster nodes that another node is down, has no address, or is
 * unknown to them. Each report is stored with the node that made it.
 */
#include "model/cluster/cluster_store.h"

#include "base/mem.h"
#include "base/text.h"
#include "model/cluster/cluster_state.h"
#include "model/majority.h"
#include "model/phase.h"

/*
 * In a large cluster each node is polled rarely, so a report that a node is down expires unless it
 * is repeated within this time.
 */
#define CLAIM_STALE_MS 10000

/* --- storing reports -------------------------------------------------------------------------- */

static struct fail_claim *claim_find(const struct cluster_member *cm, uint32_t by)
{
	for (size_t i = 0; i < cm->claim_count; i++)
		if (cm->claims[i].by == by)
			return &cm->claims[i];
	return NULL;
}

static void claim_set(struct model *m, struct cluster_member *cm, uint32_t by, enum claim_how how,
		      bool fail)
{
	struct fail_claim *c = claim_find(cm, by);

	if (!c) {
		c = MEM_APPEND(cm->claims, cm->claim_count, cm->claim_cap);
		*c = (struct fail_claim){.by = by, .how = how, .since_ms = m->now_ms};
	}
	if (c->how != how)
		c->since_ms = m->now_ms;
	c->how = how;
	c->fail = fail;
	c->at_ms = m->now_ms;
}

/* The first peer that sees n up replaces all reports from before n's return, once n has loaded. */
static void withdraw_reports(const struct node *n, uint32_t by)
{
	struct cluster_member *cm = n->member;

	for (size_t i = cm->claim_count; i-- > 0;)
		if (cm->claims[i].by == by ||
		    (cm->claims[i].how == CLAIM_DOWN && cm->claims[i].at_ms < n->returned_ms &&
		     !info_loads_files(&n->info)))
			cm->claims[i] = cm->claims[--cm->claim_count];
}

void failure_reports_record(struct model *m, const struct node *n, uint32_t by, uint32_t flags)
{
	struct cluster_member *cm = n->member;
	const struct node *reporter = node_get(m, by);

	/* A report that contradicts redoubt's own connection is requested again in the next round. */
	if (flags & (CFLAG_PFAIL | CFLAG_FAIL) && node_is_connected(n) && reporter &&
	    reporter->member)
		reporter->member->wanted_ms = m->now_ms + 1;
	if (flags & CFLAG_NOADDR)
		claim_set(m, cm, by, CLAIM_NOADDR, flags & CFLAG_FAIL);
	else if (flags & (CFLAG_PFAIL | CFLAG_FAIL))
		claim_set(m, cm, by, CLAIM_DOWN, flags & CFLAG_FAIL);
	else
		withdraw_reports(n, by);
}

void failure_reports_record_missing(struct model *m, struct deployment *d, const struct node *by,
				    const struct cluster_nodes_facts *f)
{
	for (size_t i = 0; f->malformed == 0 && i < d->member_count; i++) {
		const struct node *n = member_at(m, d, i);
		struct cluster_member *cm = n->member;

		if (n == by || !cm || n->cluster_id[0] == '\0' ||
		    (cm->at_ms == m->now_ms && cm->claimed_by == by->id))
			continue;
		claim_set(m, cm, by->id, CLAIM_MISSING, false);
	}
	for (size_t i = 0; i < f->count; i++) {
		const struct node *n =
		    f->lines[i].flags & CFLAG_HANDSHAKE ? node_by_addr(m, &f->lines[i].addr) : NULL;
		const struct fail_claim *c =
		    n && n->member && n != by ? claim_find(n->member, by->id) : NULL;

		if (c && c->how == CLAIM_MISSING)
			claim_set(m, n->member, by->id, CLAIM_HANDSHAKE, false);
	}
}

void failure_reports_expire(struct model *m, struct cluster_member *cm, const struct node *observer,
			    size_t nodes)
{
	for (size_t i = cm->claim_count; i-- > 0;) {
		const struct node *by = node_get(m, cm->claims[i].by);
		/* After a merge, the reporter has another id, and cannot update this report. */
		bool silent = !by || by->id != cm->claims[i].by || by->link.state != LINK_UP;
		bool stale = nodes > CLAIMS_KEPT_NODES && by != observer &&
			     cm->claims[i].how == CLAIM_DOWN &&
			     m->now_ms - cm->claims[i].at_ms > CLAIM_STALE_MS;

		if (silent || stale)
			cm->claims[i] = cm->claims[--cm->claim_count];
	}
}

static bool has_current_list(const struct node *n)
{
	return node_is_connected(n) && n->member && n->member->self_ms >= n->link.since_ms;
}

bool cluster_node_is_forgotten(const struct model *m, const struct node *n)
{
	size_t missing = 0, lists = 0;

	for (size_t i = 0; n->member && i < n->member->claim_count; i++) {
		const struct fail_claim *c = &n->member->claims[i];

		missing += c->how >= CLAIM_HANDSHAKE && has_current_list(model_node(m, c->by));
	}
	if (missing == 0)
		return false;
	FOR_EACH_NODE(by, m, n->deployment_id) {
		lists += by != n && has_current_list(by);
		if (lists > missing)
			return false;
	}
	return true;
}

/* --- deciding whether a node is down ---------------------------------------------------------- */

static bool reports_down(const struct fail_claim *c)
{
	return c->how == CLAIM_DOWN || c->fail;
}

/*
 * One report suffices if redoubt cannot reach n either. Otherwise most slot-owning masters must
 * agree, because a partitioned or outdated node reports all others as down. A loading node only
 * repeats the flags in its nodes.conf.
 */
static bool reports_are_sufficient(const struct model *m, const struct deployment *d,
				   const struct node *n)
{
	size_t masters = 0;

	if (!node_replies(n))
		return true;
	for (size_t i = 0; i < n->member->claim_count; i++) {
		const struct node *by = node_get(m, n->member->claims[i].by);

		masters += reports_down(&n->member->claims[i]) && by && by->member &&
			   by->member->flags & CFLAG_MASTER && by->member->slot_count > 0 &&
			   !info_loads_files(&by->info);
	}
	return is_majority(masters, d->cluster->owner_count);
}

static void format_reporters(const struct model *m, const struct cluster_member *cm, char *out,
			     size_t size)
{
	const struct node *by = NULL;
	size_t count = 0;
	char text[ENDPOINT_TEXT_BYTES];

	for (size_t i = 0; i < cm->claim_count; i++) {
		if (!reports_down(&cm->claims[i]))
			continue;
		if (count++ == 0)
			by = node_get(m, cm->claims[i].by);
	}
	text_format(out, size, "reported by %s%s",
		    by ? endpoint_format(&by->addr, text) : "(unknown)",
		    count > 1 ? " and others" : "");
}

static bool reports_gone(const struct fail_claim *c)
{
	return c->how != CLAIM_DOWN;
}

/* Logs an event about n, with every node whose report matches as a source. */
static void log_with_reporters(struct model *m, enum event_kind kind, const struct node *n,
			       const char *detail, bool (*matches)(const struct fail_claim *))
{
	const struct cluster_member *cm = n->member;
	uint64_t seq = 0;

	for (size_t i = 0; cm && i < cm->claim_count; i++) {
		const struct node *by =
		    matches(&cm->claims[i]) ? node_get(m, cm->claims[i].by) : NULL;

		if (by && seq != 0)
			model_event_second(m, seq, by);
		else if (by)
			seq = model_node_event_by(m, kind, n, detail, by);
	}
	if (seq == 0)
		model_node_event(m, kind, n, detail);
}

void log_node_left(struct model *m, const struct node *n)
{
	log_with_reporters(m, EVENT_NODE_LEFT, n, "no longer listed", reports_gone);
}

/*
 * Returns the source for n's recovery event: the node whose reply is being applied, or n itself if
 * that node still reports n as down.
 */
static const struct node *recovery_source(const struct model *m, const struct node *n)
{
	const struct fail_claim *c = claim_find(n->member, m->heard_id);

	return c && reports_down(c) ? n : model_heard(m);
}

static void log_flag_changes(struct model *m, const struct node *n, uint32_t was, uint32_t now)
{
	char detail[ENDPOINT_TEXT_BYTES + 32];

	format_reporters(m, n->member, detail, sizeof(detail));
	if (now == CFLAG_PFAIL && was == 0)
		log_with_reporters(m, EVENT_NODE_PFAIL, n, detail, reports_down);
	if (now == CFLAG_FAIL)
		log_with_reporters(m, EVENT_NODE_FAIL, n, detail, reports_down);
	if (was == CFLAG_FAIL)
		model_node_event_by(m, EVENT_NODE_FAIL_OVER, n, NULL, recovery_source(m, n));
	if (was == CFLAG_PFAIL && now == 0)
		model_node_event_by(m, EVENT_NODE_PFAIL_OVER, n, NULL, recovery_source(m, n));
}

void failure_reports_evaluate(struct model *m, const struct deployment *d, struct node *n)
{
	struct cluster_member *cm = n->member;
	uint32_t was = cm->flags & CFLAG_FAIL ? CFLAG_FAIL : cm->flags & CFLAG_PFAIL, now = 0;
	bool fail = false, any = false;

	for (size_t i = 0; i < cm->claim_count; i++) {
		fail |= cm->claims[i].fail;
		any |= reports_down(&cm->claims[i]);
	}
	if (any && reports_are_sufficient(m, d, n))
		now = fail ? CFLAG_FAIL : CFLAG_PFAIL;
	cm->flags &= ~(uint32_t)(CFLAG_FAIL | CFLAG_PFAIL);
	cm->flags |= now;
	if (now == was)
		return;
	log_flag_changes(m, n, was, now);
	cm->fail_since_ms = now == CFLAG_FAIL ? m->now_ms : 0;
	cm->pfail_since_ms = now == CFLAG_PFAIL ? m->now_ms : 0;
	node_set_said_down(m, n, now != 0, 0);
	m->changed |= TOPIC_HEALTH;
}

void cluster_member_free(struct cluster_member *cm)
{
	if (cm == NULL)
		return;
	free(cm->slots);
	free(cm->open);
	free(cm->claims);
	free(cm->echoes);
	free(cm);
}
