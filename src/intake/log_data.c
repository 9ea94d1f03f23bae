/* Finds what restarts and resyncs did to the data. Only a count of keys proves a loss: any amount
 * of replication stream can consist of pings and Sentinel messages. */
#include "intake/apply_logs_private.h"

#include "base/units.h"

/* True after a crash, or if the snapshot is older than the shutdown, as after SHUTDOWN NOSAVE. */
static bool missed_final_save(const struct logged_node *n)
{
	const struct log_entry *age = n->data.age, *end = n->stopped;

	if (n->outage.restart || (end && end->kind != LOG_SHUTDOWN && end->kind != LOG_EXITED))
		return true;
	return end && age && n->shutdown &&
	       age->number > (age->at_ms - n->shutdown->at_ms) / 1000 + 2;
}

static void note_ready(struct log_replay *r, struct logged_node *n)
{
	struct logged_data *d = &n->data;
	char age[UNITS_BYTES];

	if (!n->is_loading)
		return;
	d->ready = r->e;
	d->is_empty =
	    !d->loaded || (d->loaded->kind == LOG_LOADED_RDB && d->keys && d->keys->number == 0);
	if (!n->has_restarted || !n->is_master || r->e->role == ROLE_REPLICA)
		return;
	if (d->is_empty)
		log_fact(r, IF_MAYBE_LOSS, n, r->e,
			 d->loaded ? "master %s restarted without data"
				   : "master %s likely restarted without data: it logged no load",
			 n->name);
	else if (d->loaded->kind == LOG_LOADED_RDB && missed_final_save(n))
		log_fact(r, IF_MAYBE_LOSS, n, d->loaded,
			 "master %s restarted from a snapshot%s%s, without any later writes",
			 n->name, d->age ? " of age " : "",
			 d->age ? units_age(d->age->number * 1000, age) : "");
	else
		log_fact(r, IF_NOT_KNOWN, n, d->loaded,
			 "master %s reloaded its %s; not known whether that had all writes",
			 n->name, d->loaded->kind == LOG_LOADED_RDB ? "snapshot" : "AOF");
	d->restart_fact = d->is_empty ? r->logs->facts.count : 0;
}

/* `master` has refused a partial resync, because `replica` has more of their common stream. */
static void note_divergence(struct log_replay *r, struct logged_node *replica,
			    const struct logged_node *master)
{
	int64_t bytes = r->e->number - r->e->quorum;
	char size[UNITS_BYTES];

	if (bytes <= 0 || replica->data.is_reported)
		return;
	replica->data.is_reported = true;
	log_fact(
	    r, IF_MAYBE_LOSS, replica, r->e,
	    "%s had about %s of writes or heartbeats that %s lacked, which a full resync discards",
	    replica->name, units_bytes(bytes, size), master->name)
	    ->extent = bytes;
}

/* A replica that asks for another replication id had data from before the master's start. */
static void note_served(struct log_replay *r, struct logged_node *replica,
			struct logged_node *master)
{
	const struct log_entry *ready = master->data.ready;

	if (r->e->quorum > 0)
		note_divergence(r, replica, master);
	else if (r->e->id && ready && master->data.is_empty && !master->is_new && !replica->last &&
		 r->default_kind != KIND_CLUSTER && r->e->at_ms - ready->at_ms < INCIDENT_GAP_MS) {
		master->data.has_overwritten = true;
		log_fact_withdraw(r, &master->data.restart_fact);
		log_fact(r, IF_MAYBE_LOSS, replica, r->e,
			 "%s started without data, and a full resync replaces any data on %s",
			 master->name, replica->name);
	}
}

/* Called when the replica has loaded its master's snapshot. */
static void note_overwrite(struct log_replay *r, struct logged_node *n, struct logged_node *master)
{
	const struct logged_data *d = &n->data;
	const struct log_entry *before = d->keys_before,
			       *ready = master ? master->data.ready : NULL;
	bool had_keys = before && before->number > 0,
	     had_stream = d->request && d->request->number > 1;
	bool is_other = !d->request || d->request->id != d->full->id;
	bool is_reset =
	    ready && master->data.is_empty &&
	    (master->has_restarted || (had_stream && r->default_kind != KIND_CLUSTER)) &&
	    (!d->synced || d->synced < ready);
	const char *source = master ? master->name : "its master";

	if (!had_keys &&
	    (d->is_reported || (n->is_unnamed && master && master->data.has_overwritten)))
		return;
	if (is_other && (had_keys || had_stream) &&
	    (is_reset || (d->keys && d->keys->number == 0 &&
			  (had_keys || (d->full->id && d->full->number < d->request->number))))) {
		if (master)
			log_fact_withdraw(r, &master->data.restart_fact);
		log_fact(r, had_keys ? IF_LOSS : IF_MAYBE_LOSS, n, d->keys ? d->keys : d->full,
			 "%s %s, and its full resync erased %s on %s", source,
			 is_reset ? "started empty" : "was empty",
			 had_keys ? "the keys" : "any earlier keys", n->name)
		    ->extent = had_keys ? before->number : 0;
	} else if (d->is_reported || !is_other) {
		return;
	} else if ((d->was_master &&
		    (had_stream || (n->has_restarted && r->default_kind != KIND_CLUSTER))) ||
		   (n->replacement && (!n->synced || n->synced < n->replacement))) {
		log_fact(r, IF_MAYBE_LOSS, n, d->full,
			 "a full resync discarded any writes that only the former master %s had",
			 n->name);
	} else if (had_keys && d->keys && d->keys->number < before->number) {
		log_fact(r, IF_MAYBE_LOSS, n, d->keys,
			 "a full resync from %s left %s with %lld keys; it had loaded %lld before",
			 source, n->name, (long long)d->keys->number, (long long)before->number);
	} else if (had_stream && d->full->id && d->full->number < d->request->number &&
		   !(ready && master->has_restarted && d->synced && d->synced < ready)) {
		log_fact(r, IF_MAYBE_LOSS, n, d->full,
			 "%s replaced its data from %s, which had another replication id and a "
			 "lower offset",
			 n->name, source);
	}
}

static void note_full_sync(struct log_replay *r, struct logged_node *n)
{
	struct logged_data *d = &n->data;

	/* A master that never had a replica has no offset to show that it had data. */
	if (d->is_diverted && !d->full && !d->synced && (!d->request || d->request->number <= 1))
		log_fact(r, IF_MAYBE_LOSS, n, r->e, "a full resync replaces any data on %s",
			 n->name);
	d->keys_before = d->full ? d->keys_before : d->keys;
	d->keys = NULL;
	d->full = r->e;
}

static void note_synced(struct log_replay *r, struct logged_node *n)
{
	struct logged_data *d = &n->data;
	struct failover_record *f;

	if (d->full) {
		note_overwrite(r, n, r->master ? &r->nodes[r->master->id] : NULL);
	} else if (r->e->number == 1 && d->was_master && d->request && n->replacement &&
		   (!n->start || n->start < n->replacement) && !n->has_restarted) {
		log_fact(r, IF_KEPT, n, r->e,
			 "the new master had all writes of %s, which needed only a partial resync",
			 n->name);
		if (r->master)
			r->nodes[r->master->id].kept_fact = r->logs->facts.count;
		for (size_t age = 0; (f = failover_recent(r->m, age)); age++)
			if (f->kind == KIND_SENTINEL && f->old_master_id == n->id &&
			    f->demoted_ms >= n->replacement->at_ms)
				f->stray_bytes = 0;
	}
	*d = (struct logged_data){.keys = d->keys, .synced = r->e};
	n->has_restarted = false;
	n->synced = r->e;
}

static void note_promotion(struct log_replay *r, const struct logged_node *n)
{
	const struct logged_data *d = &n->data;
	char length[UNITS_BYTES];

	if (n->has_restarted && d->ready)
		log_fact(r, IF_MAYBE_LOSS, n, r->e, "%s was promoted after a restart %s", n->name,
			 d->is_empty ? "without data"
				     : "and before any resync, so it may lack recent writes");
	else if (d->lost && d->rejected)
		log_fact(r, IF_MAYBE_LOSS, n, d->lost,
			 "%s lacks any writes of the %s before its promotion, when it could not "
			 "replicate",
			 n->name, units_duration(r->e->at_ms - d->lost->at_ms, length))
		    ->to_ms = r->e->at_ms;
}

/* A replaced master that restarts accepts writes once it is ready, except in a cluster. */
void log_data_demotion(struct log_replay *r, struct logged_node *n)
{
	const struct log_entry *ready = n->data.ready;
	char length[UNITS_BYTES];

	n->data.was_master = true;
	if (ready && n->replacement && ready > n->replacement && ready->role == ROLE_MASTER &&
	    r->default_kind != KIND_CLUSTER)
		log_fact(r, IF_TWO_MASTERS, n, r->e, "%s returned as a second master for %s",
			 n->name, units_duration(r->e->at_ms - ready->at_ms, length));
}

void log_data_apply(struct log_replay *r)
{
	struct logged_node *n = &r->nodes[r->self->id];
	struct logged_data *d = &n->data;

	switch (r->e->kind) {
	case LOG_STARTED:
		*d = (struct logged_data){0};
		break;
	case LOG_MASTER_LOST:
		d->lost = r->e->number == 0 ? r->e : d->lost;
		break;
	case LOG_WARNING:
		if (r->e->warning == WARN_AUTH)
			d->rejected = r->e;
		if (r->e->warning == WARN_SYNC_LOAD)
			log_fact(r, IF_MAYBE_LOSS, n, r->e,
				 "a failed full resync may have left %s empty", n->name);
		break;
	case LOG_SHUTDOWN:
		n->shutdown = r->e;
		break;
	case LOG_RDB_AGE:
		d->age = r->e;
		break;
	case LOG_KEYS:
		d->keys = r->e;
		break;
	case LOG_LOADED_RDB:
	case LOG_LOADED_AOF:
		d->loaded = r->e;
		break;
	case LOG_READY:
		note_ready(r, n);
		break;
	case LOG_SYNC_REQUEST:
		d->request = d->full && d->request ? d->request : r->e;
		break;
	case LOG_FULL_SYNC:
		note_full_sync(r, n);
		break;
	case LOG_SYNCED:
		note_synced(r, n);
		break;
	case LOG_SERVES_FULL:
		if (r->about)
			note_served(r, &r->nodes[r->about->id], n);
		break;
	case LOG_PROMOTED:
	case LOG_ELECTED:
	case LOG_TAKEOVER:
		note_promotion(r, n);
		break;
	default:
		break;
	}
}
