/*
 * Detects a master with data that is made a replica of a server outside its deployment, by mistake
 * or by an attacker.
 */
#include <string.h>

#include "base/text.h"
#include "model/store.h"
#include "model/failover/manager.h"

/* Time for replication ids to reveal that the new master is a former replica at another address. */
#define CONFIRM_MS 2000

static bool becomes_foreign_replica(const struct model *m, const struct node *n,
				    const struct info_facts *f)
{
	const struct deployment *d = deployment_get(m, n->deployment_id);
	const struct node *upstream;

	if (n->info.role != ROLE_MASTER || n->info.keys <= 0 || !d || d->kind != KIND_REPLICATION)
		return false;
	if (info_awaits_manager(m, f))
		return false;
	/* A replaced master is due to be demoted, perhaps with a name that only the servers resolve. */
	if (!node_is_master_of(m, n, model_group(m, n->group_id)) &&
	    !endpoint_is_numeric(&f->master))
		return false;
	upstream = node_by_addr(m, &f->master);
	return n->watchers <= 0 && strcmp(f->run_id, n->info.run_id) == 0 &&
	       endpoint_is_set(&f->master) && !(upstream && upstream->deployment_id == d->id);
}

/* A promotion or a partial resync keeps the previous replication id as replid2. */
static bool shares_history(const struct model *m, const struct node *n, const struct info_facts *f)
{
	const char *own_replid = n->capture.replid;
	const struct node *upstream = own_replid[0] ? node_by_addr(m, &f->master) : NULL;

	return own_replid[0] && (strcmp(f->replid2, own_replid) == 0 ||
				 (upstream && strcmp(upstream->info.replid2, own_replid) == 0));
}

/* An old master that restarted from its RDB file has the same replid2 as its promoted replica. */
static bool shares_ancestor(const struct model *m, const struct node *n, const struct info_facts *f)
{
	if (n->capture.since_ms == 0)
		return false;
	const struct node *upstream = node_by_addr(m, &f->master);
	const struct data_set *own =
	    n->copy.replaced.at_ms != 0 ? &n->copy.replaced : &n->copy.held;

	return upstream && own->lineage[0].stream == data_stream_of(n->capture.replid) &&
	       data_set_reach(own, data_stream_of(upstream->info.replid2));
}

/*
 * A replica that was promoted, or restarted without replicaof, has its master's history as replid2.
 * `f` has that history again after the resync.
 */
static bool returns_to_master(const struct model *m, const char *replid2,
			      const struct info_facts *f)
{
	if (data_stream_of(replid2) == 0)
		return false;
	const struct node *upstream = node_by_addr(m, &f->master);

	return strcmp(f->replid, replid2) == 0 ||
	       (upstream && (strcmp(upstream->info.replid, replid2) == 0 ||
			     strcmp(upstream->info.replid2, replid2) == 0));
}

/* The foreign master may have a copy of the keys, so only a lower count proves a loss. */
static void judge_resync(struct model *m, struct capture *c, const struct info_facts *f)
{
	bool is_replaced =
	    f->master_link_up == 1 || f->keys == 0 || strcmp(f->replid, c->replid) != 0;

	if (c->verdict != VERDICT_UNJUDGED || !is_replaced || f->loading == 1 ||
	    f->keys == FACT_UNKNOWN)
		return;
	bool lacks_keys = f->keys == 0 || f->keys < c->keys - c->expiring;

	c->verdict = lacks_keys ? VERDICT_LOST : VERDICT_NOT_KNOWN;
	m->changed |= TOPIC_HEALTH;
}

void capture_note(struct model *m, struct node *n, const struct info_facts *f)
{
	struct capture *c = &n->capture;
	struct node *foreign;
	char addr[ENDPOINT_TEXT_BYTES], detail[SENTENCE_BYTES];

	if (f->role != ROLE_REPLICA || !endpoint_equal(&f->master, &n->info.master) ||
	    shares_history(m, n, f) || shares_ancestor(m, n, f) ||
	    returns_to_master(m, c->replid2, f))
		*c = (struct capture){0};
	if (f->role == ROLE_REPLICA && becomes_foreign_replica(m, n, f) &&
	    !returns_to_master(m, n->info.replid2, f)) {
		*c = (struct capture){
		    .since_ms = m->now_ms, .keys = n->info.keys, .expiring = n->copy.held.expiring};
		memcpy(c->replid, n->info.replid, sizeof(c->replid));
		memcpy(c->replid2, n->info.replid2, sizeof(c->replid2));
	}
	if (c->since_ms == 0)
		return;
	judge_resync(m, c, f);
	if (c->said || m->now_ms - c->since_ms < CONFIRM_MS)
		return;
	c->said = true;
	foreign = node_by_addr(m, &f->master);
	if (foreign)
		foreign->is_stranger = true;
	m->changed |= TOPIC_HEALTH;
	text_format(detail, sizeof(detail),
		    "was master with %lld key%s, and now replicates from the foreign master %s",
		    (long long)c->keys, c->keys == 1 ? "" : "s", endpoint_format(&f->master, addr));
	model_node_event(m, EVENT_CAPTURED, n, detail);
}
