#include "model/replication/catch_up.h"

#include <string.h>

#include "model/replication/lag_meter.h"
#include "model/store.h"

/* The longest normal transit time of a write, even between continents. */
#define IN_FLIGHT_MS 250

/* Behind NAT a cluster's master lists a replica by an address that no member has. */
static bool lists_unknown_replica(const struct model *m, const struct node *master)
{
	bool online = false;
	for (size_t i = 0; i < master->info.replica_count; i++) {
		const struct info_replica *r = &master->info.replicas[i];
		if (model_find_node(m, master->deployment_id, &r->addr))
			continue;
		if (strcmp(r->state, "online") != 0)
			return false;
		online = true;
	}
	return online;
}

bool catch_up_is_listed_online(const struct model *m, const struct node *n,
			       const struct node *master)
{
	if (n->lag_at_ms != 0 && n->lag_at_ms == master->info_at_ms)
		return lag_meter_was_online(n);
	return lists_unknown_replica(m, master);
}

static bool has_reached(const struct info_facts *f, const struct node *master, int64_t offset)
{
	return offset != FACT_UNKNOWN && f->slave_repl_offset >= offset &&
	       strcmp(f->replid, master->info.replid) == 0;
}

bool catch_up_is_proved(const struct node *n, const struct node *master)
{
	if (n->in_step.kept)
		return strcmp(n->info.replid, master->info.replid) == 0;
	return has_reached(&n->info, master, master->info.master_repl_offset);
}

static void record_errors(struct node *n, const struct info_facts *f, bool same_process,
			  int64_t now_ms)
{
	struct in_step *s = &n->in_step;
	if (f->unexpected_errors <= 0) {
		s->errors_ms = 0;
	} else if (!same_process || f->unexpected_errors != n->info.unexpected_errors) {
		s->errors_ms = now_ms;
		s->errors_grew = same_process;
	}
}

/*
 * Master and replica are never polled at the same instant, so the master's offset is saved until
 * the replica has had time to reach it.
 */
void catch_up_update(struct model *m, struct node *n, const struct info_facts *f)
{
	struct in_step *s = &n->in_step;
	const struct node *master = f->master_link_up == 1 ? node_get(m, n->upstream_id) : NULL;
	bool same_process = n->info_at_ms != 0 && strcmp(n->info.run_id, f->run_id) == 0;
	record_errors(n, f, same_process, m->now_ms);
	/* A master drops a slow replica after repl-timeout, which keeps reading what was sent before. */
	bool is_listed = master && catch_up_is_listed_online(m, n, master);
	if (!master || !same_process ||
	    !(is_listed || (node_answers(master) && strcmp(f->replid, master->info.replid) == 0))) {
		s->kept = s->behind = false;
		s->mark_ms = 0;
		return;
	}
	/* Offsets of another replication history mean nothing in this one. */
	if (strcmp(n->info.replid, f->replid) != 0)
		s->mark_ms = 0;
	bool marked = s->mark_ms != 0;
	bool reached = has_reached(f, master, master->info.master_repl_offset) ||
		       (marked && has_reached(f, master, s->mark));
	if (!reached && marked && m->now_ms - s->mark_ms <= IN_FLIGHT_MS)
		return;
	s->kept = reached && is_listed;
	s->behind = !reached && marked;
	s->mark = master->info.master_repl_offset;
	s->mark_ms = master->info_at_ms;
}
