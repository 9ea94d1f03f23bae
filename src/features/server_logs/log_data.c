/* Finds what restarts and resyncs did to the data. Only a count of keys proves a loss: any amount
 * of replication stream can consist of pings and Sentinel messages. */
#include "features/server_logs/apply_logs_private.h"

#include "base/units.h"

/* --- restarts --------------------------------------------------------------------------------- */

static bool has_crashed(const struct logged_node *n)
{
	const struct log_entry *end = n->stopped;

	return n->outage.restart || (end && end->kind != LOG_SHUTDOWN && end->kind != LOG_EXITED);
}

/* This happens after SHUTDOWN NOSAVE. */
static bool snapshot_predates_shutdown(const struct logged_node *n)
{
	const struct log_entry *age = n->data.age;

	if (!n->stopped || !n->shutdown || !age)
		return false;
	return age->number > (age->at_ms - n->shutdown->at_ms) / 1000 + 2;
}

static bool missed_final_save(const struct logged_node *n)
{
	return has_crashed(n) || snapshot_predates_shutdown(n);
}

/* False if the log has no count of keys. */
static bool loaded_no_keys(const struct logged_data *d)
{
	return d->keys && d->keys->number == 0;
}

static void note_ready(struct log_replay *r, struct logged_node *n)
{
	struct logged_data *d = &n->data;
	char age[UNITS_BYTES];

	if (!n->is_loading)
		return;
	d->ready = r->e;
	d->is_empty = !d->loaded || (d->loaded->kind == LOG_LOADED_RDB && loaded_no_keys(d));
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

/* --- a full resync in the master's log -------------------------------------------------------- */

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
	    "%s had %s %s of writes or heartbeats that %s lacked, which a full resync discards",
	    replica->name, replica->has_restarted ? "at least" : "about", units_bytes(bytes, size),
	    master->name)
	    ->extent = bytes;
}

/* A first start is empty too, and so is a node that is about to join a cluster. */
static bool has_just_returned_empty(const struct log_replay *r, const struct logged_node *master)
{
	const struct log_entry *ready = master->data.ready;

	if (master->is_new || r->default_kind == KIND_CLUSTER)
		return false;
	return ready && master->data.is_empty && r->e->at_ms - ready->at_ms < INCIDENT_GAP_MS;
}

static void note_served(struct log_replay *r, struct logged_node *replica,
			struct logged_node *master)
{
	/* A replica that asks for another replication id had data before the master's start. */
	bool had_data = r->e->id != NULL;
	bool has_own_log = replica->last != NULL;

	if (r->e->quorum > 0) {
		note_divergence(r, replica, master);
	} else if (had_data && !has_own_log && has_just_returned_empty(r, master)) {
		master->data.has_overwritten = true;
		log_fact_withdraw(r, &master->data.restart_fact);
		log_fact(r, IF_MAYBE_LOSS, replica, r->e,
			 "%s started without data, and a full resync replaces any data on %s",
			 master->name, replica->name);
	}
}

/* --- what a replica had before its full resync ------------------------------------------------ */

static bool had_keys(const struct logged_data *d)
{
	return d->keys_before && d->keys_before->number > 0;
}

static bool had_stream(const struct logged_data *d)
{
	return d->request && d->request->number > 1;
}

/* Not every server logs the id and offset of a full resync. */
static bool kept_replication_id(const struct logged_data *d)
{
	return d->request && d->full->id && d->request->id == d->full->id;
}

static bool got_lower_offset(const struct logged_data *d)
{
	return had_stream(d) && d->full->id && d->full->number < d->request->number;
}

static bool got_fewer_keys(const struct logged_data *d)
{
	return had_keys(d) && d->keys && d->keys->number < d->keys_before->number;
}

/* True if the log shows a role as master that may have brought writes, and no resync since. */
static bool may_have_own_writes(const struct log_replay *r, const struct logged_node *n)
{
	bool restarted_as_master = n->has_restarted && r->default_kind != KIND_CLUSTER;

	if (n->data.was_master && (had_stream(&n->data) || restarted_as_master))
		return true;
	return n->replacement && (!n->synced || n->synced < n->replacement);
}

/* --- what its master had ---------------------------------------------------------------------- */

/* True if the master started empty after the replica's last resync, and not as a new server.
 * `master` is NULL if it is unknown, here and below. */
static bool master_lost_its_data(const struct log_replay *r, const struct logged_data *d,
				 const struct logged_node *master)
{
	if (!master || !master->data.ready || !master->data.is_empty)
		return false;
	if (d->synced && d->synced >= master->data.ready)
		return false;
	return master->has_restarted || (had_stream(d) && r->default_kind != KIND_CLUSTER);
}

static bool master_restarted_since_sync(const struct logged_data *d,
					const struct logged_node *master)
{
	if (!master || !master->data.ready || !master->has_restarted)
		return false;
	return d->synced && d->synced < master->data.ready;
}

/* --- a full resync in the replica's log ------------------------------------------------------- */

enum resync_effect {
	RESYNC_NO_NEWS, /* the logs show no loss, or another fact reports it */
	RESYNC_MASTER_STARTED_EMPTY,
	RESYNC_MASTER_WAS_EMPTY,
	RESYNC_OF_FORMER_MASTER,
	RESYNC_FEWER_KEYS,
	RESYNC_LOWER_OFFSET,
};

static bool is_reported_by_master(const struct logged_node *n, const struct logged_node *master)
{
	return n->data.is_reported || (n->is_unnamed && master && master->data.has_overwritten);
}

/* The strongest evidence comes first. Only erased keys add to what the master's log has shown. */
static enum resync_effect judge_resync(const struct log_replay *r, const struct logged_node *n,
				       const struct logged_node *master)
{
	const struct logged_data *d = &n->data;

	if (kept_replication_id(d) || (is_reported_by_master(n, master) && !had_keys(d)))
		return RESYNC_NO_NEWS;
	if (master_lost_its_data(r, d, master) && (had_keys(d) || had_stream(d)))
		return RESYNC_MASTER_STARTED_EMPTY;
	if (loaded_no_keys(d) && (had_keys(d) || got_lower_offset(d)))
		return RESYNC_MASTER_WAS_EMPTY;
	if (d->is_reported)
		return RESYNC_NO_NEWS;
	if (may_have_own_writes(r, n))
		return RESYNC_OF_FORMER_MASTER;
	if (got_fewer_keys(d))
		return RESYNC_FEWER_KEYS;
	/* The master's restart explains the lower offset, and has its own fact. */
	if (got_lower_offset(d) && !master_restarted_since_sync(d, master))
		return RESYNC_LOWER_OFFSET;
	return RESYNC_NO_NEWS;
}

static const char *master_name(const struct logged_node *master)
{
	return master ? master->name : "its master";
}

static void note_erasure(struct log_replay *r, const struct logged_node *n,
			 struct logged_node *master, const char *cause)
{
	const struct logged_data *d = &n->data;
	struct incident_fact *fact;

	if (master)
		log_fact_withdraw(r, &master->data.restart_fact);
	fact = log_fact(r, had_keys(d) ? IF_LOSS : IF_MAYBE_LOSS, n, d->keys ? d->keys : d->full,
			"%s %s, and its full resync erased %s on %s", master_name(master), cause,
			had_keys(d) ? "the keys" : "any earlier keys", n->name);
	fact->extent = had_keys(d) ? d->keys_before->number : 0;
}

/* Called when the replica has loaded its master's snapshot. */
static void note_overwrite(struct log_replay *r, struct logged_node *n, struct logged_node *master)
{
	const struct logged_data *d = &n->data;

	switch (judge_resync(r, n, master)) {
	case RESYNC_NO_NEWS:
		break;
	case RESYNC_MASTER_STARTED_EMPTY:
		note_erasure(r, n, master, "started empty");
		break;
	case RESYNC_MASTER_WAS_EMPTY:
		note_erasure(r, n, master, "was empty");
		break;
	case RESYNC_OF_FORMER_MASTER:
		log_fact(r, IF_MAYBE_LOSS, n, d->full,
			 "if the former master %s had unreplicated writes, they are lost", n->name);
		break;
	case RESYNC_FEWER_KEYS:
		log_fact(r, IF_MAYBE_LOSS, n, d->keys,
			 "a full resync from %s left %s with %lld key%s; it had loaded %lld before",
			 master_name(master), n->name, (long long)d->keys->number,
			 d->keys->number == 1 ? "" : "s", (long long)d->keys_before->number);
		break;
	case RESYNC_LOWER_OFFSET:
		log_fact(r, IF_MAYBE_LOSS, n, d->full,
			 "%s replaced its data from %s, which had another replication id and a "
			 "lower offset",
			 n->name, master_name(master));
		break;
	}
}

static void note_full_sync(struct log_replay *r, struct logged_node *n)
{
	struct logged_data *d = &n->data;
	bool is_first_sync = !d->full && !d->synced;

	/* A master that never had a replica has no offset to show that it had data. */
	if (d->is_diverted && is_first_sync && !had_stream(d))
		log_fact(r, IF_MAYBE_LOSS, n, r->e, "a full resync replaces any data on %s",
			 n->name);
	d->keys_before = d->full ? d->keys_before : d->keys;
	d->keys = NULL;
	d->full = r->e;
}

/* --- the end of a resync ---------------------------------------------------------------------- */

/* True if the process that was replaced as master has asked to continue its stream. */
static bool rejoins_without_restart(const struct logged_node *n)
{
	if (!n->data.was_master || !n->data.request || !n->replacement)
		return false;
	return !n->has_restarted && (!n->start || n->start < n->replacement);
}

static void note_nothing_lost(struct log_replay *r, const struct logged_node *n)
{
	struct failover_record *f;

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

static void note_synced(struct log_replay *r, struct logged_node *n)
{
	struct logged_data *d = &n->data;
	bool is_partial = r->e->number == 1;

	if (d->full)
		note_overwrite(r, n, r->master ? &r->nodes[r->master->id] : NULL);
	else if (is_partial && rejoins_without_restart(n))
		note_nothing_lost(r, n);
	*d = (struct logged_data){.keys = d->keys, .synced = r->e};
	n->has_restarted = false;
	n->synced = r->e;
}

/* --- changes of role -------------------------------------------------------------------------- */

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
	bool restarted_after_replacement = ready && n->replacement && ready > n->replacement;
	char length[UNITS_BYTES];

	n->data.was_master = true;
	if (restarted_after_replacement && ready->role == ROLE_MASTER &&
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
