/* Counts full resyncs, attributes them to replicas, and logs their events. */
#include <string.h>
#include <sys/param.h>

#include "base/text.h"
#include "model/store.h"
#include "model/replication/full_resync.h"
#include "model/replication/rdb_version.h"
#include "model/phase.h"

/* A shorter link outage is not logged: failovers and restarts routinely cause one. */
#define LINK_DOWN_GRACE_MS 10000
/* Within this time, both the master and the replica have been polled. */
#define BOTH_POLLED_MS  3000
#define ROUNDING_MS     2000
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
