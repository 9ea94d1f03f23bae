#include "analysis/cluster/dissent.h"

#include <stdio.h>

#include "base/text.h"
#include "model/cluster/cluster_state.h"
#include "model/majority.h"

/*
 * Time for gossip to spread that a node has joined or left. Slot owners get no such grace period.
 */
#define GOSSIP_GRACE_MS 10000

static size_t count_missing_reports(const struct cluster_member *cm)
{
	size_t count = 0;

	for (size_t i = 0; i < cm->claim_count; i++)
		count += cm->claims[i].how >= CLAIM_HANDSHAKE;
	return count;
}

static bool owns_slots(const struct node *n)
{
	return n->member->flags & CFLAG_MASTER && n->member->slot_count > 0;
}

/* True if report c is a minority view. A majority view means that n is really down or leaving. */
static bool is_dissent(const struct node *n, const struct fail_claim *c, size_t forgotten,
		       size_t answering, int64_t now_ms)
{
	if (c->how == CLAIM_DOWN)
		return node_is_connected(n) && !(n->member->flags & (CFLAG_FAIL | CFLAG_PFAIL));
	if (c->how >= CLAIM_HANDSHAKE && is_majority(forgotten, answering))
		return false;
	return owns_slots(n) || now_ms - c->since_ms >= GOSSIP_GRACE_MS;
}

size_t cluster_find_dissents(const struct model *m, const struct deployment *d, int64_t now_ms,
			     struct cluster_dissent *out, size_t max)
{
	size_t count = 0, answering = 0;

	FOR_EACH_NODE(n, m, d->id)
		answering += node_is_connected(n);
	FOR_EACH_NODE(n, m, d->id) {
		size_t claims = n->member ? n->member->claim_count : 0;
		size_t forgotten = claims > 0 ? count_missing_reports(n->member) : 0;

		for (size_t i = 0; i < claims; i++) {
			const struct fail_claim *c = &n->member->claims[i];
			const struct node *by = model_node(m, c->by);

			if (!by || !node_is_connected(by) ||
			    !is_dissent(n, c, forgotten, answering, now_ms))
				continue;
			if (count < max)
				out[count] = (struct cluster_dissent){by, n, c};
			count++;
		}
	}
	return count;
}

const char *claim_flag_name(const struct fail_claim *c)
{
	static const char *const names[] = {[CLAIM_NOADDR] = "noaddr",
					    [CLAIM_HANDSHAKE] = "handshake",
					    [CLAIM_MISSING] = "missing"};

	if (c->how == CLAIM_DOWN)
		return c->fail ? "fail" : "fail?";
	return names[c->how];
}

const char *cluster_dissent_impact(const struct cluster_dissent *dissent)
{
	if (dissent->claim->how == CLAIM_DOWN && !node_refuses_clients(dissent->by))
		return "no harm to clients while most masters reach it";
	if (dissent->claim->how != CLAIM_DOWN && !owns_slots(dissent->about))
		return "its clients do not find this one";
	if (node_refuses_clients(dissent->by))
		return "its clients are refused (CLUSTERDOWN)";
	if (dissent->claim->how == CLAIM_NOADDR)
		return "its clients are sent to an empty address";
	return "its clients are not redirected";
}

char *cluster_dissent_text(const struct cluster_dissent *dissent, char *out, size_t size)
{
	static const char *const verbs[] = {[CLAIM_DOWN] = "calls",
					    [CLAIM_NOADDR] = "has lost the address of",
					    [CLAIM_HANDSHAKE] = "is still in handshake with",
					    [CLAIM_MISSING] = "does not know"};
	char by[ENDPOINT_TEXT_BYTES], about[ENDPOINT_TEXT_BYTES], down[40] = "";

	if (dissent->claim->how == CLAIM_DOWN)
		snprintf(down, sizeof(down), " down (%s), which answers",
			 claim_flag_name(dissent->claim));
	text_format(out, size, "%s %s %s%s", endpoint_format(&dissent->by->addr, by),
		    verbs[dissent->claim->how], endpoint_format(&dissent->about->addr, about),
		    down);
	return out;
}
