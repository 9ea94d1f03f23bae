#include "model/cluster/nodes_digest.h"

#include "model/cluster/cluster_store.h"
#include "model/cluster/bus_reports.h"

/* Ping times are updated only by a full parse, so a digest is reused for at most this long. */
#define DIGEST_MAX_AGE_MS 500
#define STABLE_MAX_AGE_MS 10000

static uint64_t digest_since(const struct model *m, const struct node *n, int64_t since_ms)
{
	const struct deployment *d = deployment_get(m, n->deployment_id);
	const struct cluster *c = d ? d->cluster : NULL;

	if (!c || c->said_ms < since_ms || d->member_count != c->said_members ||
	    m->failovers_live > 0)
		return 0;
	return c->said;
}

uint64_t nodes_digest_reusable(const struct model *m, const struct node *n, int64_t now_ms)
{
	return digest_since(m, n, now_ms - DIGEST_MAX_AGE_MS);
}

uint64_t nodes_digest_stable(const struct model *m, const struct node *n, int64_t now_ms)
{
	return digest_since(m, n, now_ms - STABLE_MAX_AGE_MS);
}

/* True if n is a known member with no failure reports and no recent claim to new slots. */
static bool is_settled(const struct node *n)
{
	const struct cluster_member *cm = n->member;

	return cm && n->cluster_id[0] != '\0' && cm->claim_count == 0 && cm->claim_ms == 0;
}

static bool is_healthy_line(const struct cluster_node_line *line)
{
	return !(line->flags & (CFLAG_PFAIL | CFLAG_FAIL | CFLAG_HANDSHAKE | CFLAG_NOADDR)) &&
	       line->link_connected;
}

static bool matches_model(const struct model *m, const struct deployment *d,
			  const struct cluster_nodes_facts *f)
{
	if (f->malformed > 0 || f->count != d->member_count || d->cluster->bus_wait.node_id != 0 ||
	    bus_reports_are_wanted(m, d))
		return false;
	for (size_t i = 0; i < f->count; i++)
		if (!is_healthy_line(&f->lines[i]))
			return false;
	for (size_t i = 0; i < d->member_count; i++)
		if (!is_settled(member_at(m, d, i)))
			return false;
	return slot_map_confirms(m, d->cluster, f);
}

void nodes_digest_record(const struct model *m, struct deployment *d, const struct node *by,
			 const struct observation *obs)
{
	struct cluster *c = d->cluster;

	c->said = obs->digest != 0 && matches_model(m, d, obs->u.cluster_nodes) ? obs->digest : 0;
	c->said_ms = m->now_ms;
	c->said_by = by->id;
	c->said_members = d->member_count;
}

/* An identical reply from a second node confirms what the first sender reported about itself. */
uint32_t nodes_digest_empty_masters(const struct model *m, const struct deployment *d)
{
	const struct node *first = model_node(m, d->cluster->said_by);

	return first && first->member ? first->member->empty_masters : UINT32_MAX;
}

void nodes_digest_confirm(struct model *m, struct deployment *d, const struct node *by)
{
	struct node *first = node_get(m, d->cluster->said_by);

	if (!first || first == by || !first->member)
		return;
	first->claimed_ms = m->now_ms;
	if (first->member->flags & CFLAG_MASTER && first->member->slot_count > 0) {
		first->member->seconded_by = by->id;
		first->member->seconded_ms = m->now_ms;
	}
}
