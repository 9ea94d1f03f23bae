#include "model/replication/full_resync.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/text.h"
#include "base/units.h"
#include "model/logins.h"
#include "model/store.h"
#include "model/replication/rdb_version.h"
#include "model/replication/stale_replica.h"
#include "model/phase.h"
#include "model/server_timing.h"
#include "model/known_server.h"

/* This many consecutive failed full resyncs are reported as a loop. */
#define RESYNC_LOOP_FAILURES 3
/* Advice is shown only after the link has been down for this long. */
#define ADVICE_MS        5000
#define ROUNDING_MS      2000
#define STILL_REFUSED_MS 15000
/* A replica without a link retries once a second. */
#define NEXT_ATTEMPT_MS 1500
/* The time to connect, and the default repl-diskless-sync-delay. */
#define FIRST_SNAPSHOT_S 7

/* replication.c:syncWithMaster enters REPL_STATE_TRANSFER before the master has agreed: only a size
 * or data prove that it did. */
bool full_resync_is_transferring(const struct info_facts *f)
{
	return f->sync_in_progress == 1 &&
	       (f->sync_total_bytes >= 0 || f->sync_read_bytes > 0 || f->loading == 1);
}

static bool is_resyncing(const struct model *m, const struct node *n)
{
	const struct info_facts *f = &n->info;
	if (n->info_at_ms == 0 || f->role != ROLE_REPLICA || f->master_link_up == 1 ||
	    info_loads_files(f))
		return false;
	const struct node *master = model_node(m, n->upstream_id);
	bool listed = master != NULL && node_answers(master) && n->lag_at_ms == master->info_at_ms;
	if (listed && n->sync.listed_busy)
		return true;
	/*
	 * The master hears from the replica, which still reports the link as down: the replica is
	 * loading the snapshot.
	 */
	if (listed && n->lag_now_s >= 0 && n->lag_now_s < 2 &&
	    n->info_at_ms - n->outdated_ms >= ROUNDING_MS &&
	    (f->master_link_down_s < 0 || f->master_link_down_s > 3))
		return true;
	/* The pause between two attempts counts as part of the resync. */
	if (master != NULL && node_answers(master) && n->sync.tries > 0 &&
	    n->info_at_ms - n->sync.told_ms < LINK_STABLE_MS)
		return true;
	return full_resync_is_transferring(f);
}

/*
 * Mirrors replication.c:masterTryPartialResynchronization. A replica that is loading its own data
 * file has no valid replication id yet.
 */
static bool needs_full_resync(const struct info_facts *f, const struct info_facts *master)
{
	bool same = strcmp(f->replid, master->replid) == 0;
	if (f->loading == 1)
		return false;
	return (f->keys == 0 && master->keys > 0) ||
	       (!same && strcmp(f->replid, master->replid2) != 0) ||
	       (f->slave_repl_offset >= 0 &&
		f->slave_repl_offset < fact_add(master->backlog_first_byte_offset, -1));
}

const struct node *full_resync_incompatible_master(const struct model *m, const struct node *n)
{
	if (n->info_at_ms == 0 || n->info.role != ROLE_REPLICA || n->info.master_link_up == 1)
		return NULL;
	const struct node *master = model_node(m, n->upstream_id);
	if (master == NULL || !node_answers(master) || rdb_can_load(n, master))
		return NULL;
	return n->sync.tries > 0 || n->sync.listed_busy || full_resync_is_transferring(&n->info) ||
		       needs_full_resync(&n->info, &master->info)
		   ? master
		   : NULL;
}

bool full_resync_is_running(const struct model *m, const struct node *n)
{
	return is_resyncing(m, n) && full_resync_incompatible_master(m, n) == NULL;
}

/* True if n has never had any data to flush or load. */
static bool has_no_data_yet(const struct node *n)
{
	return n->info.master_link_down_s == -1 && n->info.keys == 0 && n->info.loading != 1;
}

/* True if n has no data yet, and fell silent around its latest attempt. */
static bool blocks_while_empty(const struct node *n)
{
	int64_t resumed_ms = n->link.resumed_ms;

	return has_no_data_yet(n) &&
	       (node_hangs(n) || (resumed_ms > node_started_ms(n) + PEERS_CONNECT_MS &&
				  resumed_ms > n->sync.began_ms - ADVICE_MS));
}

int64_t full_resync_failures(const struct node *n)
{
	const struct sync_state *s = &n->sync;
	bool is_explained = s->has_overflowed || s->has_timed_out || blocks_while_empty(n);

	return s->tries > (is_explained || s->has_failed_unseen ? 1 : RESYNC_LOOP_FAILURES)
		   ? s->tries - 1
		   : 0;
}

bool full_resync_seems_to_fail(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (!master || !node_answers(master) || n->info_at_ms == 0 || !has_no_data_yet(n) ||
	    n->info.sync_read_bytes > 0 || full_resync_failures(n) > 0)
		return false;
	if (blocks_while_empty(n))
		return true;
	bool is_listed = n->lag_at_ms == master->info_at_ms;

	/* A master lists a replica as online once it has sent the whole snapshot. */
	if (is_listed && !n->sync.listed_busy)
		return true;
	if (!node_answers(n) || master->info.sync_full <= MAX(master->info.connected_slaves, 0))
		return false;
	/* The surplus of resyncs may be n's, if n has had the time for an earlier attempt. */
	if (is_listed)
		return n->info.uptime_s > fact_add(MAX(master->info.save_s, 0), FIRST_SNAPSHOT_S);
	/* Its master has dropped it, or it may be between two attempts. */
	return n->sync.tries > 0 || n->info_at_ms - n->role_ms < NEXT_ATTEMPT_MS;
}

bool full_resync_retries_silently(const struct model *m, const struct node *n)
{
	return n->sync.tries > 1 && node_hangs(n) && m->now_ms - n->sync.began_ms < LINK_STABLE_MS;
}

bool full_resync_repeats(const struct node *n)
{
	return full_resync_failures(n) > 0 && n->sync.completed_try >= n->sync.tries - 1;
}

/* True if the process started after redoubt discovered the node. */
static bool has_restarted(const struct node *n)
{
	return n->info.uptime_s != FACT_UNKNOWN &&
	       n->info_at_ms - n->info.uptime_s * 1000 > n->joined_ms + ROUNDING_MS / 2;
}

bool node_refuses_logins(const struct node *n)
{
	const struct node_denials *d = &n->denials;

	if (n->link.open || !node_answers(n))
		return false;
	if (d->no_login_ms != 0)
		return n->info_at_ms - d->no_login_ms <= STILL_REFUSED_MS;
	return d->per_s < 0 && (n->info.errors_noauth > 0 || n->info.errors_wrongpass > 0);
}

/* A replica retries once a second. Each successful handshake also causes one NOAUTH. */
bool replica_login_fails(const struct node *n, const struct node *master)
{
	const struct info_facts *f = &master->info;
	int64_t errors =
	    MAX(f->errors_noauth, 0) - MAX(f->sync_full, 0) - MAX(f->sync_partial_ok, 0);
	int64_t down_s =
	    n->info.master_link_down_s < 0 ? n->info.uptime_s : n->info.master_link_down_s;

	errors = MAX(errors, 0) + MAX(f->errors_wrongpass, 0);
	/* A master that loads refuses each PSYNC, so no resync accounts for the handshakes' NOAUTH. */
	if (!node_refuses_logins(master) || errors == 0 || f->loading == 1)
		return false;
	if (n->info.sync_read_bytes > 0 ||
	    (n->sync.tries != 0 && n->info_at_ms - n->sync.told_ms <= STILL_REFUSED_MS))
		return false;
	return master->denials.no_login_ms != 0 || errors >= MIN(down_s, f->uptime_s);
}

/* Adds the cause and the advice for a link that is down although the master responds. */
static void explain_link(const struct node *n, const struct node *master, int64_t now_ms,
			 struct replication_fault *out)
{
	bool has_retried = n->repointed_ms == 0 || now_ms - n->repointed_ms >= ADVICE_MS;

	if (!has_retried)
		return;
	enum replica_login login = logins_of_replica(n, master);

	if (login == REPLICA_LOGIN_DENIED) {
		text_format(out->text, sizeof(out->text), "has a user that may not replicate");
		out->advice = "grant its user +psync +replconf on its master";
		return;
	}
	if (login == REPLICA_LOGIN_PLAUSIBLE && !replica_login_fails(n, master))
		return;
	/* The master counts refused logins, but does not tell whose they are. */
	text_format(out->text, sizeof(out->text), "%scannot log in to its master",
		    login == REPLICA_LOGIN_PLAUSIBLE ? "likely " : "");
	out->advice = master->link.open ? "clear its masterauth: its master has no password"
					: "set masterauth to its master's password";
	out->cause = LINK_FAULT_LOGIN;
}

/*
 * INFO has only whole seconds. If the master was lost at about the same time, returns that time, so
 * that both rows show the same age.
 */
static int64_t link_down_since(const struct node *n, const struct node *master)
{
	int64_t since_ms = n->info_at_ms - n->info.master_link_down_s * 1000;
	if (master != NULL && !node_answers(master) &&
	    llabs(since_ms - node_lost_since(master)) < ROUNDING_MS)
		return node_lost_since(master);
	return since_ms;
}

void full_resync_format_incompatible(const struct node *n, const struct node *master, char *text)
{
	char own[SERVER_TEXT_BYTES], other[SERVER_TEXT_BYTES];
	text_format(text, REPLICATION_FAULT_BYTES, "%s cannot load the data of %s",
		    server_version_text(n, own), server_version_text(master, other));
}

/*
 * Valkey 9 sends older replicas an older RDB format. That fails if a key needs the new format, and
 * only the master's log shows the reason.
 */
static bool may_lack_a_type(const struct node *n, const struct node *master)
{
	if (master == NULL)
		return false;
	const struct version own = version_of(n), other = version_of(master);
	return !rdb_can_read_files(&own, &other);
}

static void explain_failures(const struct node *n, const struct node *master,
			     struct replication_fault *out)
{
	const char *cause = "cause not known";
	long long count = full_resync_failures(n);
	bool is_limit_known = false;

	if (master)
		server_config_of(master, CONFIG_BUFFER_HARD, &is_limit_known);
	if (may_lack_a_type(n, master)) {
		cause = "its master may have keys that need a newer version: upgrade it";
		out->cause = LINK_FAULT_VERSION;
	} else if (n->sync.has_overflowed && is_limit_known) {
		cause = "the writes exceed the master's output buffer";
		out->cause = LINK_FAULT_BUFFER;
		out->advice = "raise the master's client-output-buffer-limit for replicas";
	} else if (n->sync.has_timed_out) {
		cause = "the transfer stalled";
		out->cause = LINK_FAULT_TIMEOUT;
		out->advice = "raise repl-timeout";
	} else if (master && status_failed(master->info.rdb_last_bgsave_status)) {
		cause = "its master cannot save the snapshot";
		out->cause = LINK_FAULT_MASTER_DISK;
		out->advice = "free the master's disk, or set repl-diskless-sync yes";
	}
	if (full_resync_repeats(n))
		text_format(out->text, sizeof(out->text), "needed %lld full resyncs in a row; %s",
			    (long long)n->sync.tries, cause);
	else if (count == 1)
		text_format(out->text, sizeof(out->text), "full resync failed; %s", cause);
	else
		text_format(out->text, sizeof(out->text),
			    "full resync failed %lld times in a row; %s", count, cause);
}

/* True if n has stepped down in a FAILOVER, and a server other than its target is master now. */
static bool hands_over_in_vain(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	return strcmp(n->info.failover_state, "failover-in-progress") == 0 && master &&
	       node_says_master(master) && master != model_node(m, n->upstream_id);
}

bool replication_fault_of(const struct model *m, const struct node *n, int64_t now_ms,
			  struct replication_fault *out)
{
	const struct info_facts *f = &n->info;
	const struct node *master = model_node(m, n->upstream_id);
	bool master_responds = master != NULL && node_answers(master);
	char age[UNITS_BYTES];
	*out = (struct replication_fault){.advice = ""};
	if (n->info_at_ms == 0 || (f->role != ROLE_REPLICA && !f->is_active_replica))
		return false;
	if (full_resync_incompatible_master(m, n) != NULL) {
		full_resync_format_incompatible(n, master, out->text);
		out->advice = "run its master's version there";
		out->cause = LINK_FAULT_VERSION;
		return true;
	}
	if (full_resync_failures(n) > 0) {
		explain_failures(n, master, out);
		return true;
	}
	/* The link to a lost host reads "up" until repl-timeout. */
	if (f->master_link_up == 1 && node_is_stale_replica(n)) {
		out->since_ms = n->info_at_ms - MIN(f->master_last_io_s, INT32_MAX) * 1000;
		text_format(out->text, sizeof(out->text), "gets no data from its master for %s",
			    units_age(now_ms - out->since_ms, age));
		return true;
	}
	if (f->master_link_up != 0 || f->loading == 1 || full_resync_is_running(m, n))
		return false;
	if (hands_over_in_vain(m, n)) {
		text_format(out->text, sizeof(out->text),
			    "has not finished its FAILOVER, and refuses REPLICAOF");
		/* FAILOVER ABORT alone would create a second master. */
		out->advice = "run FAILOVER ABORT and REPLICAOF <new master> in one MULTI";
		return true;
	}
	if (master_responds && master->info.loading == 1) {
		text_format(out->text, sizeof(out->text),
			    "waits for its master, which loads its data");
		return true;
	}
	/*
	 * The down time is -1 after a restart, but also after REPLICAOF
	 * (replication.c:replicationSetMaster), as on a demoted master that cannot log in.
	 */
	if (f->master_link_down_s < 0) {
		text_format(out->text, sizeof(out->text), "no contact with its master %s",
			    has_restarted(n) ? "since its restart" : "yet");
		if (master_responds)
			explain_link(n, master, now_ms, out);
		else if (answer_of(master) == ANSWER_GONE && node_is_unproven_master(m, master))
			out->advice = "correct the master's address in its replicaof";
		return f->master_link_down_s != FACT_UNKNOWN;
	}
	out->since_ms = link_down_since(n, master);
	units_age(now_ms - out->since_ms, age);
	text_format(out->text, sizeof(out->text),
		    master_responds ? "can't reach its master for %s" : "link down %s", age);
	if (master_responds && now_ms - out->since_ms >= ADVICE_MS)
		explain_link(n, master, now_ms, out);
	return true;
}

bool replication_fault_text(const struct model *m, const struct node *n, int64_t now_ms,
			    char out[static REPLICATION_FAULT_BYTES], int64_t *since_ms)
{
	struct replication_fault t;
	bool found = replication_fault_of(m, n, now_ms, &t);
	*since_ms = t.since_ms;
	if (found)
		text_format(out, REPLICATION_FAULT_BYTES, "%s%s%s", t.text,
			    t.advice[0] != '\0' ? ": " : "", t.advice);
	return found;
}
