/* Tracks full resyncs (full_resync.h): whether they run or fail, why, and how many there were. */
#include "model/replication/full_resync.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/text.h"
#include "base/units.h"
#include "model/known_server.h"
#include "model/logins.h"
#include "model/phase.h"
#include "model/replication/rdb_version.h"
#include "model/replication/stale_replica.h"
#include "model/server_timing.h"
#include "model/store.h"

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

/* Writes a message that replica n cannot load the RDB format of its master. */
static void full_resync_format_incompatible(const struct node *n, const struct node *master,
					    char *text)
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

/* --- counting resyncs, attributing them to replicas, and logging their events ----------------- */

/* A shorter link outage is not logged: failovers and restarts routinely cause one. */
#define LINK_DOWN_GRACE_MS 10000
/* Within this time, both the master and the replica have been polled. */
#define BOTH_POLLED_MS  3000
#define HANDSHAKE_BYTES 16384 /* replies and keep-alive newlines before a snapshot */

/*
 * Returns the full resyncs started since n's last INFO. A restart or CONFIG RESETSTAT resets
 * sync_full.
 */
static int64_t count_new_resyncs(const struct node *n, const struct info_facts *f, int64_t now_ms)
{
	const struct info_facts *before = &n->info;
	if (n->info_at_ms == 0 || f->sync_full == FACT_UNKNOWN)
		return 0;
	if (strcmp(before->run_id, f->run_id) != 0)
		return f->uptime_s != FACT_UNKNOWN &&
			       f->uptime_s * 1000 <= now_ms - n->info_at_ms + ROUNDING_MS
			   ? f->sync_full
			   : 0;
	if (before->sync_full == FACT_UNKNOWN)
		return 0;
	return f->sync_full >= before->sync_full ? f->sync_full - before->sync_full : f->sync_full;
}

/* is_diagnosis: the reason starts with the text of replication_fault_of. */
static void log_stuck(struct model *m, struct node *n, const char *reason, bool is_diagnosis)
{
	enum event_what what = full_resync_failures(n) > 0 ? WHAT_FAILED_SYNCS : WHAT_ELSE;
	struct event_args args = {.kind = EVENT_REPLICA_STUCK,
				  .what = full_resync_repeats(n) ? WHAT_RESYNC : what,
				  .detail = reason};
	struct replication_fault fault;

	if (is_diagnosis && replication_fault_of(m, n, m->now_ms, &fault) && fault.advice[0])
		args.n[STUCK_DIAGNOSIS_BYTES] = (int64_t)strlen(fault.text);
	n->sync.stuck_ms = m->now_ms;
	model_event_of(m, n, args);
	m->changed |= TOPIC_HEALTH;
}

/* Follows networking.c:checkClientOutputBufferLimits. */
static bool exceeds_output_buffer(const struct node *master, int64_t bytes, int64_t span_ms)
{
	int64_t hard =
	    server_replica_hard_limit(master, server_config_of(master, CONFIG_BUFFER_HARD, NULL),
				      master->info.backlog_size_bytes);
	int64_t soft = server_config_of(master, CONFIG_BUFFER_SOFT, NULL);

	bytes += bytes / 8; /* the buffer's overhead, and the writes since the last poll */
	return (hard > 0 && bytes >= hard) ||
	       (soft > 0 && bytes >= soft &&
		span_ms / 1000 >= server_config_of(master, CONFIG_BUFFER_SOFT_S, NULL));
}

const struct node *full_resync_overflowed_at(const struct model *m, const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);

	FOR_EACH_MEMBER(n, m, g)
		if (n->upstream_id == master->id && n->sync.has_overflowed && n->sync.tries > 1)
			return n;
	return NULL;
}

void full_resync_note_higher_limit(struct model *m, const struct node *master)
{
	for (const struct node *n; (n = full_resync_overflowed_at(m, master));)
		node_get(m, n->id)->sync.tries = 1;
}

/* Finds out what ended the previous attempt, if there was one. */
static void begin_attempt(const struct model *m, const struct node *master, struct node *n)
{
	struct sync_state *s = &n->sync;
	int64_t offset = master ? MAX(master->info.master_repl_offset, 0) : 0;
	bool is_retry = master && s->began_ms != 0 && s->began_ms > master->changed_ms &&
			s->began_ms + ROUNDING_MS > node_started_ms(n);

	s->has_overflowed = is_retry && exceeds_output_buffer(master, offset - s->began_offset,
							      m->now_ms - s->began_ms);
	s->has_timed_out &= is_retry;
	s->began_ms = m->now_ms;
	s->began_offset = offset;
}

/* A replica that was never linked has received nothing but snapshots. */
static bool has_lost_snapshot(const struct info_facts *f, const struct info_facts *master)
{
	bool is_empty = f->keys == 0 && f->master_repl_offset <= 1;
	bool was_never_linked =
	    f->master_link_down_s == -1 && (is_empty || f->backlog_histlen_bytes == 0);
	bool is_master_older =
	    f->uptime_s > 0 && f->uptime_s < INT32_MAX && master->uptime_s >= f->uptime_s;

	return was_never_linked && is_master_older && f->loading != 1 &&
	       f->replicated_bytes > MAX(f->sync_read_bytes, 0) + HANDSHAKE_BYTES;
}

bool full_resync_awaits_count(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	return master && node_answers(master) && node_answers(n) && n->sync.told_ms == 0 &&
	       master->info.sync_full > 1 && has_lost_snapshot(&n->info, &master->info);
}

/*
 * Counts an attempt that was under way when redoubt started. Since 7.0 the master's backlog keeps
 * all writes since its start.
 */
static void adopt_attempt(const struct model *m, const struct node *master, struct node *n)
{
	const struct info_facts *f = &n->info, *from = &master->info;
	struct sync_state *s = &n->sync;
	bool has_failed = has_lost_snapshot(f, from);
	double rate = MAX(master->repl_rate_bytes_s,
			  (double)from->master_repl_offset / (double)MAX(from->uptime_s, 1));

	s->tries = 1 + has_failed;
	/* The master's counter includes the first resync of each other replica, and this attempt. */
	s->has_failed_unseen =
	    has_failed && from->sync_full - MAX(from->connected_slaves, 1) >= LOOP_LEAST;
	s->told_ms = s->began_ms = m->now_ms;
	s->began_offset = MAX(from->backlog_first_byte_offset, 0);
	s->has_overflowed =
	    has_failed && from->closed_for_output != 0 &&
	    exceeds_output_buffer(master, (int64_t)MIN(rate * (double)f->uptime_s, 1e15),
				  f->uptime_s * 1000);
}

static void record_resync(struct model *m, const struct node *master, struct node *n, int64_t count)
{
	struct sync_state *s = &n->sync;
	char addr[ENDPOINT_TEXT_BYTES], text[REPLICATION_FAULT_BYTES];
	int64_t since_ms;
	/* The first attempt that redoubt sees begin may follow failed ones from before its start. */
	if (master != NULL && full_resync_awaits_count(m, n)) {
		adopt_attempt(m, master, n);
		s->tries = 1;
	}
	s->told = true;
	s->told_ms = m->now_ms;
	s->took_ms = 0;
	s->tries += count;
	begin_attempt(m, master, n);
	s->skipped = s->skipped_ms = 0;
	if (s->stuck_ms != 0)
		return;
	if (master != NULL && node_answers(n) && !rdb_can_load(n, master)) {
		full_resync_format_incompatible(n, master, text);
		log_stuck(m, n, text, full_resync_incompatible_master(m, n) == master);
		return;
	}
	if (full_resync_failures(n) > 0 &&
	    replication_fault_text(m, n, m->now_ms, text, &since_ms)) {
		log_stuck(m, n, text, true);
		return;
	}
	text_format(text, sizeof(text), "full resync from %s%s",
		    master != NULL ? endpoint_format(&master->addr, addr) : "its master",
		    count > 1 ? ", more than once" : "");
	model_node_event(m, EVENT_RESYNC, n, text);
}

/* Evidence that a full resync counted by the master went to a given replica, weakest first. */
enum evidence {
	EVIDENCE_NONE,
	EVIDENCE_LINK_DOWN,
	EVIDENCE_RETRYING,
	EVIDENCE_RECEIVED,
	EVIDENCE_LISTED
};

static enum evidence evidence_of(const struct model *m, const struct node *n)
{
	const struct sync_state *s = &n->sync;
	bool served = s->listed_busy && n->lag_at_ms == m->now_ms;
	if (served && !s->told)
		return EVIDENCE_LISTED;
	if (s->took_ms != 0)
		return EVIDENCE_RECEIVED;
	if (n->info_at_ms == 0 || n->info.role != ROLE_REPLICA || n->info.master_link_up != 0)
		return served ? EVIDENCE_RETRYING : EVIDENCE_NONE;
	return served || s->tries > 0 ? EVIDENCE_RETRYING : EVIDENCE_LINK_DOWN;
}

/*
 * Counts the master's replicas with at least the `minimum` evidence. Sets *last to the last match.
 */
static int64_t count_candidates(const struct model *m, const struct node *master,
				enum evidence minimum, struct node **last)
{
	const struct group *g = model_group(m, master->group_id);
	int64_t count = 0;
	for (size_t i = 0; g != NULL && i < g->member_count; i++) {
		struct node *n = node_get(m, g->member_ids[i]);
		if (n == NULL || model_node_resolve(m, n->upstream_id) != master->id ||
		    evidence_of(m, n) < minimum)
			continue;
		*last = n;
		count++;
	}
	return count;
}

static void attribute_to_candidates(struct model *m, struct node *master, enum evidence minimum,
				    int64_t each)
{
	const struct group *g = model_group(m, master->group_id);
	int64_t *due = &master->sync.due;
	for (size_t i = 0; g != NULL && *due > 0 && i < g->member_count; i++) {
		struct node *n = node_get(m, g->member_ids[i]);
		if (n == NULL || model_node_resolve(m, n->upstream_id) != master->id ||
		    evidence_of(m, n) < minimum)
			continue;
		int64_t count = each < *due ? each : *due;
		record_resync(m, master, n, count);
		*due -= count;
	}
}

/* True if n has kept its link and its process: the snapshot may have gone to a backup tool. */
static bool seems_undisturbed(const struct model *m, const struct node *n)
{
	return evidence_of(m, n) == EVIDENCE_NONE && node_answers(n) &&
	       m->now_ms - n->link.since_ms > BOTH_POLLED_MS &&
	       m->now_ms - n->sync.told_ms > BOTH_POLLED_MS;
}

/* True if n does not respond, and the replicas that its master lists are others. */
static bool is_absent(const struct model *m, const struct node *n, size_t listed)
{
	return listed > 0 && n->lag_at_ms != m->now_ms && node_connect_fails(n) && !n->is_hidden;
}

/*
 * Attributes the master's counted resyncs to replicas. `listed` is the number of replicas in the
 * master's INFO, which may include one that the model does not know yet.
 */
static void attribute_pending(struct model *m, struct node *master, size_t listed)
{
	struct sync_state *s = &master->sync;
	struct node *replica = NULL;
	if (listed <= 1 && count_candidates(m, master, EVIDENCE_NONE, &replica) == 1 &&
	    !seems_undisturbed(m, replica) && !is_absent(m, replica, listed)) {
		record_resync(m, master, replica, s->due);
		s->due = 0;
	}
	attribute_to_candidates(m, master, EVIDENCE_LISTED, 1);
	attribute_to_candidates(m, master, EVIDENCE_RECEIVED, 1);
	/*
	 * Divide the remaining resyncs evenly among retrying replicas; INFO has no count per
	 * replica.
	 */
	if (s->due > 0 && m->now_ms - s->due_ms >= BOTH_POLLED_MS) {
		enum evidence minimum = count_candidates(m, master, EVIDENCE_RETRYING, &replica) > 0
					    ? EVIDENCE_RETRYING
					    : EVIDENCE_LINK_DOWN;
		int64_t count = count_candidates(m, master, minimum, &replica);
		if (count > 0)
			attribute_to_candidates(m, master, minimum, (s->due + count - 1) / count);
		else /* the replica has left, or it was a tool such as redis-cli --rdb */
			model_event_of(m, master,
				       (struct event_args){.kind = EVENT_RESYNC,
							   .what = WHAT_SERVED,
							   .use_severity = true,
							   .severity = SEVERITY_INFO,
							   .detail = "served a full resync"});
		s->due = 0;
	}
	if (s->due == 0)
		s->due_ms = 0;
}

static void track_served_resyncs(struct model *m, struct node *n, const struct info_facts *f)
{
	struct sync_state *s = &n->sync;
	int64_t count = count_new_resyncs(n, f, m->now_ms);
	if (count > 0 && s->due == 0)
		s->due_ms = m->now_ms;
	s->due += count;
	if (s->due > 0)
		attribute_pending(m, n, f->replica_count);
}

void sync_listed(struct node *n, bool online, int64_t now_ms)
{
	struct sync_state *s = &n->sync;
	s->listed_busy = !online;
	if (online && s->told) {
		s->told = false;
		s->told_ms = now_ms;
	}
}

/*
 * A full resync clears the replica's replid2 and starts a new backlog
 * (replication.c:readSyncBulkPayload). A partial resync keeps the old id as replid2.
 */
static bool shows_full_resync(const struct info_facts *before, const struct info_facts *f)
{
	/* The previous role may be master: a demoted master resyncs too. */
	if (before->role == ROLE_UNKNOWN || f->master_link_up != 1 || before->replid[0] == '\0' ||
	    strcmp(before->run_id, f->run_id) != 0)
		return false;
	if (strcmp(before->replid, f->replid) != 0)
		return f->second_repl_offset == -1;
	return f->backlog_first_byte_offset > before->backlog_first_byte_offset &&
	       f->backlog_histlen_bytes < before->backlog_histlen_bytes &&
	       f->backlog_histlen_bytes < f->backlog_size_bytes &&
	       before->backlog_first_byte_offset != FACT_UNKNOWN;
}

static void track_received_resync(struct model *m, struct node *n, const struct info_facts *f)
{
	struct sync_state *s = &n->sync;
	/* Upstream_id may not be updated yet. */
	struct node *upstream = node_by_addr(m, &f->master);
	if (upstream == NULL)
		upstream = node_get(m, n->upstream_id);
	if (s->took_ms != 0 && m->now_ms - s->took_ms > BOTH_POLLED_MS)
		s->took_ms = 0;
	if (n->info_at_ms == 0 || s->told || m->now_ms - s->told_ms < BOTH_POLLED_MS ||
	    !shows_full_resync(&n->info, f))
		return;
	if (upstream == NULL || upstream->info_at_ms == 0) {
		record_resync(m, upstream, n, 1); /* the master's sync_full is not available */
	} else if (upstream->sync.due > 0) {
		record_resync(m, upstream, n, 1);
		upstream->sync.due--;
	} else {
		s->took_ms = m->now_ms;
	}
}

static bool was_emptied_by_resync(const struct node *n, const struct info_facts *f)
{
	bool has_lost_keys =
	    n->info_at_ms != 0 && n->info.keys > 0 && f->keys == 0 && f->loading != 1;

	return has_lost_keys && f->role == ROLE_REPLICA && f->master_link_up == 0 &&
	       strcmp(n->info.run_id, f->run_id) == 0 &&
	       endpoint_equal(&n->info.master, &f->master);
}

/*
 * A failed full resync can leave the replica empty, because it flushes its data before loading the
 * snapshot (replication.c:readSyncBulkPayload).
 */
static void track_emptied_replica(struct model *m, struct node *n, const struct info_facts *f)
{
	struct sync_state *s = &n->sync;
	char text[SENTENCE_BYTES];
	if (s->emptied != 0 && (f->role != ROLE_REPLICA || f->master_link_up == 1)) {
		s->emptied = 0;
		model_node_event(m, EVENT_DATA_BACK, n, "in sync with its master");
	}
	if (s->emptied != 0 || !was_emptied_by_resync(n, f))
		return;
	s->emptied = n->info.keys;
	text_format(text, sizeof(text),
		    "a full resync failed and emptied this replica: %lld key%s before, 0 now",
		    (long long)s->emptied, s->emptied == 1 ? "" : "s");
	model_event_of(m, n,
		       (struct event_args){.kind = EVENT_DATA_LOST,
					   .use_severity = true,
					   .severity = SEVERITY_WARNING,
					   .detail = text});
}

/* True if the master has listed replica n as online, in a reply after that time. */
static bool is_online_since(const struct node *master, const struct node *n, int64_t since_ms)
{
	return master && n->lag_at_ms == master->info_at_ms && !n->sync.listed_busy &&
	       n->lag_at_ms > since_ms;
}

static void track_link(struct model *m, struct node *n, const struct info_facts *f)
{
	struct sync_state *s = &n->sync;
	const struct node *upstream = node_get(m, n->upstream_id);
	char text[REPLICATION_FAULT_BYTES];
	int64_t since_ms;
	bool link_ok = f->role != ROLE_REPLICA || f->master_link_up == 1;
	if (link_ok && m->now_ms - s->told_ms >= LINK_STABLE_MS)
		s->tries = s->began_ms = s->has_failed_unseen = 0;
	if (s->completed_try > s->tries)
		s->completed_try = 0;
	if (link_ok && s->began_ms != 0 && is_online_since(upstream, n, s->began_ms))
		s->completed_try = s->tries;
	if (node_phase(m, n) == SERVER_RECEIVING && node_phase_progress(m, n).stalled_ms != 0)
		s->has_timed_out = true;
	/* Failed attempts say nothing about the next master. */
	if (n->info_at_ms != 0 && !endpoint_equal(&n->info.master, &f->master)) {
		s->tries = s->began_ms = 0;
		s->has_timed_out = s->has_overflowed = s->has_failed_unseen = false;
	}
	if (link_ok && full_resync_failures(n) == 0 && s->stuck_ms != 0) {
		s->stuck_ms = 0;
		if (f->role == ROLE_REPLICA)
			model_node_event(m, EVENT_REPLICA_STUCK_OVER, n, "linked to its master");
		else
			model_node_event_what(m, EVENT_REPLICA_STUCK_OVER, WHAT_NO_REPLICA, n,
					      "no longer a replica");
		m->changed |= TOPIC_HEALTH;
	}
	if (link_ok) {
		s->down_ms = 0;
		return;
	}
	if (s->down_ms == 0)
		s->down_ms = m->now_ms;
	int64_t down_ms =
	    f->master_link_down_s > 0 ? f->master_link_down_s * 1000 : m->now_ms - s->down_ms;
	down_ms =
	    m->now_ms - node_free_since(m, upstream, node_free_since(m, n, m->now_ms - down_ms));
	/* The text is based on the previous poll, because f has not replaced n->info yet. */
	if (s->stuck_ms == 0 && down_ms >= LINK_DOWN_GRACE_MS && upstream != NULL &&
	    node_answers(upstream) && replication_fault_text(m, n, m->now_ms, text, &since_ms))
		log_stuck(m, n, text, true);
}

/*
 * Counts replicated commands that failed on the replica (networking.c:afterErrorReply). The count
 * survives a restart, because only a full resync repairs the data.
 */
static void track_skipped_commands(struct model *m, struct node *n, const struct info_facts *f)
{
	bool same = n->info_at_ms != 0 && strcmp(n->info.run_id, f->run_id) == 0;
	int64_t before = same && n->info.unexpected_errors > 0 ? n->info.unexpected_errors : 0;
	if (f->role != ROLE_REPLICA) {
		n->sync.skipped = n->sync.skipped_ms = 0;
	} else if (f->unexpected_errors > before) {
		int64_t more = f->unexpected_errors - before;
		bound_number(&more);
		n->sync.skipped += more;
		bound_number(&n->sync.skipped);
		if (same)
			n->sync.skipped_ms = m->now_ms;
		m->changed |= TOPIC_HEALTH;
	}
}

/* True if n is in a full resync that began before the first poll. */
static bool is_uncounted(const struct model *m, const struct node *master, const struct node *n)
{
	if (n->sync.told_ms != 0 || master->sync.due != 0 || !node_answers(master))
		return false;
	if (node_phase(m, n) != SERVER_RECEIVING)
		return false;
	/* A replica still reads buffered data after its master has dropped it. */
	return n->sync.listed_busy || full_resync_awaits_count(m, n);
}

void sync_note(struct model *m, struct node *n, const struct info_facts *f)
{
	if (n->is_sentinel)
		return;
	if (n->sync.tries > 0 && strcmp(n->info.version, f->version) != 0)
		n->sync.tries = 0; /* the failed attempts were made by another version */
	const struct node *master = model_node(m, n->upstream_id);
	if (master && is_uncounted(m, master, n))
		adopt_attempt(m, master, n);
	track_served_resyncs(m, n, f);
	if (f->role == ROLE_REPLICA)
		track_received_resync(m, n, f);
	track_skipped_commands(m, n, f);
	track_emptied_replica(m, n, f);
	track_link(m, n, f);
}
