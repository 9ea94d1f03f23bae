/* Counts full resyncs, attributes them to replicas, and logs their events. */
#include <string.h>

#include "base/text.h"
#include "model/store.h"
#include "model/replication/full_resync.h"
#include "model/replication/rdb_version.h"

/* So many in a row, and it will not succeed by itself. */
#define FAILS_AGAIN 3
/* A link that holds for so long after a synchronisation is no part of a loop any more. */
#define HOLDS_MS 10000
/* A failover or a restart cuts a replica off for some seconds: that is no news of its own. */
#define CUT_OFF_MS 10000
/* Master and replica are asked at nearly the same time: both have said their part by then. */
#define BOTH_SAID_MS 3000
#define ROUNDED_MS   2000

/* Begun since its last INFO. CONFIG RESETSTAT and a restart begin at 0. */
static int64_t counted_since(const struct node *n, const struct info_facts *f, int64_t now_ms)
{
	const struct info_facts *before = &n->info;
	if (n->info_at_ms == 0 || f->sync_full == FACT_UNKNOWN)
		return 0;
	if (strcmp(before->run_id, f->run_id) != 0)
		return f->uptime_s != FACT_UNKNOWN &&
			       f->uptime_s * 1000 <= now_ms - n->info_at_ms + ROUNDED_MS
			   ? f->sync_full
			   : 0;
	if (before->sync_full == FACT_UNKNOWN)
		return 0;
	return f->sync_full >= before->sync_full ? f->sync_full - before->sync_full : f->sync_full;
}

static void say_stuck(struct model *m, struct node *n, const char *why)
{
	n->sync.stuck_ms = m->now_ms;
	model_node_event_what(m, EVENT_REPLICA_STUCK,
			      full_resync_failures(n) > 0 ? WHAT_FAILED_SYNCS : WHAT_ELSE, n, why);
	m->changed |= TOPIC_HEALTH;
}

static void tell(struct model *m, const struct node *master, struct node *n, int64_t count)
{
	struct sync_state *s = &n->sync;
	char addr[ENDPOINT_TEXT_BYTES], text[REPLICATION_FAULT_BYTES];
	int64_t since_ms;
	s->told = true;
	s->told_ms = m->now_ms;
	s->took_ms = 0;
	s->tries += count;
	s->skipped = s->skipped_ms = 0;
	if (s->stuck_ms != 0)
		return;
	if (master != NULL && node_answers(n) && !rdb_can_load(n, master)) {
		full_resync_format_incompatible(n, master, text);
		say_stuck(m, n, text);
		return;
	}
	if (full_resync_failures(n) > 0 &&
	    replication_fault_text(m, n, m->now_ms, text, &since_ms)) {
		say_stuck(m, n, text);
		return;
	}
	text_format(text, sizeof(text), "full resync from %s%s",
		    master != NULL ? endpoint_format(&master->addr, addr) : "its master",
		    count > 1 ? ", more than once" : "");
	model_node_event(m, EVENT_RESYNC, n, text);
}

/* How likely it is that one which the master counted was this replica's; 0: not. */
enum claim { CLAIM_NONE, CLAIM_CUT_OFF, CLAIM_AGAIN, CLAIM_TOOK, CLAIM_SERVED };

static enum claim claim_of(const struct model *m, const struct node *n)
{
	const struct sync_state *s = &n->sync;
	bool served = s->listed_busy && n->lag_at_ms == m->now_ms;
	if (served && !s->told)
		return CLAIM_SERVED;
	if (s->took_ms != 0)
		return CLAIM_TOOK;
	if (n->info_at_ms == 0 || n->info.role != ROLE_REPLICA || n->info.master_link_up != 0)
		return served ? CLAIM_AGAIN : CLAIM_NONE;
	return served || s->tries > 0 ? CLAIM_AGAIN : CLAIM_CUT_OFF;
}

/* Those who follow it and have such a claim; *last is one of them. */
static int64_t claimants(const struct model *m, const struct node *master, enum claim least,
			 struct node **last)
{
	const struct group *g = model_group(m, master->group_id);
	int64_t count = 0;
	for (size_t i = 0; g != NULL && i < g->member_count; i++) {
		struct node *n = node_get(m, g->member_ids[i]);
		if (n == NULL || model_node_resolve(m, n->upstream_id) != master->id ||
		    claim_of(m, n) < least)
			continue;
		*last = n;
		count++;
	}
	return count;
}

static void tell_claimants(struct model *m, struct node *master, enum claim least, int64_t each)
{
	const struct group *g = model_group(m, master->group_id);
	int64_t *due = &master->sync.due;
	for (size_t i = 0; g != NULL && *due > 0 && i < g->member_count; i++) {
		struct node *n = node_get(m, g->member_ids[i]);
		if (n == NULL || model_node_resolve(m, n->upstream_id) != master->id ||
		    claim_of(m, n) < least)
			continue;
		int64_t count = each < *due ? each : *due;
		tell(m, master, n, count);
		*due -= count;
	}
}

/* listed: replicas in the master's own list, which may have one that nobody knows to follow it yet. */
static void tell_due(struct model *m, struct node *master, size_t listed)
{
	struct sync_state *s = &master->sync;
	struct node *one = NULL;
	if (listed <= 1 && claimants(m, master, CLAIM_NONE, &one) == 1) {
		tell(m, master, one, s->due);
		s->due = 0;
	}
	tell_claimants(m, master, CLAIM_SERVED, 1);
	tell_claimants(m, master, CLAIM_TOOK, 1);
	/* What is left over is of those that try again within a round: nobody says who how often.
	 */
	if (s->due > 0 && m->now_ms - s->due_ms >= BOTH_SAID_MS) {
		enum claim least =
		    claimants(m, master, CLAIM_AGAIN, &one) > 0 ? CLAIM_AGAIN : CLAIM_CUT_OFF;
		int64_t count = claimants(m, master, least, &one);
		if (count > 0)
			tell_claimants(m, master, least, (s->due + count - 1) / count);
		else /* gone again, or no replica at all: redis-cli --rdb takes one as well */
			model_node_event_what(m, EVENT_RESYNC, WHAT_SERVED, master,
					      "served a full resync to an unknown replica");
		s->due = 0;
	}
	if (s->due == 0)
		s->due_ms = 0;
}

static void note_served(struct model *m, struct node *n, const struct info_facts *f)
{
	struct sync_state *s = &n->sync;
	int64_t count = counted_since(n, f, m->now_ms);
	if (count > 0 && s->due == 0)
		s->due_ms = m->now_ms;
	s->due += count;
	if (s->due > 0)
		tell_due(m, n, f->replica_count);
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

/* A full one gives a replica the history of its master with nothing before it, and a new backlog
 * (replication.c:readSyncBulkPayload); a partial one keeps what was there as the second id. */
static bool shows_full_one(const struct info_facts *before, const struct info_facts *f)
{
	/* One that was master until then as well. */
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

static void note_taken(struct model *m, struct node *n, const struct info_facts *f)
{
	struct sync_state *s = &n->sync;
	struct node *up = node_by_addr(m, &f->master); /* known from this INFO on */
	if (up == NULL)
		up = node_get(m, n->upstream_id);
	if (s->took_ms != 0 && m->now_ms - s->took_ms > BOTH_SAID_MS)
		s->took_ms = 0;
	if (n->info_at_ms == 0 || s->told || m->now_ms - s->told_ms < BOTH_SAID_MS ||
	    !shows_full_one(&n->info, f))
		return;
	if (up == NULL || up->info_at_ms == 0) {
		tell(m, up, n, 1); /* nobody else will count it */
	} else if (up->sync.due > 0) {
		tell(m, up, n, 1);
		up->sync.due--;
	} else {
		s->took_ms = m->now_ms;
	}
}

/* replication.c:readSyncBulkPayload empties the replica before it reads what may turn out useless.
 */
static void note_emptied(struct model *m, struct node *n, const struct info_facts *f)
{
	struct sync_state *s = &n->sync;
	char text[SENTENCE_BYTES];
	if (s->emptied != 0 && (f->role != ROLE_REPLICA || f->master_link_up == 1)) {
		s->emptied = 0;
		model_node_event(m, EVENT_DATA_BACK, n, "in sync with its master");
	}
	if (s->emptied != 0 || n->info_at_ms == 0 || n->info.keys <= 0 || f->keys != 0 ||
	    f->loading == 1 || f->role != ROLE_REPLICA || f->master_link_up != 0 ||
	    strcmp(n->info.run_id, f->run_id) != 0)
		return;
	s->emptied = n->info.keys;
	text_format(text, sizeof(text),
		    "a full resync failed and emptied this replica: %lld keys before, 0 now",
		    (long long)s->emptied);
	model_event_of(m, n,
		       (struct event_args){.kind = EVENT_DATA_LOST,
					   .use_severity = true,
					   .severity = SEVERITY_WARNING,
					   .detail = text});
}

static void note_link(struct model *m, struct node *n, const struct info_facts *f)
{
	struct sync_state *s = &n->sync;
	const struct node *up = node_get(m, n->upstream_id);
	char text[REPLICATION_FAULT_BYTES];
	int64_t since_ms;
	bool follows = f->role != ROLE_REPLICA || f->master_link_up == 1;
	if (follows && m->now_ms - s->told_ms >= HOLDS_MS)
		s->tries = 0;
	if (follows && s->tries <= FAILS_AGAIN && s->stuck_ms != 0) {
		s->stuck_ms = 0;
		if (f->role == ROLE_REPLICA)
			model_node_event(m, EVENT_REPLICA_STUCK_OVER, n, "linked to its master");
		else
			model_node_event_what(m, EVENT_REPLICA_STUCK_OVER, WHAT_NO_REPLICA, n,
					      "no longer a replica");
		m->changed |= TOPIC_HEALTH;
	}
	if (follows) {
		s->down_ms = 0;
		return;
	}
	if (s->down_ms == 0)
		s->down_ms = m->now_ms;
	int64_t down_ms =
	    f->master_link_down_s > 0 ? f->master_link_down_s * 1000 : m->now_ms - s->down_ms;
	/* One look before: the words are made of what is known already. */
	if (s->stuck_ms == 0 && down_ms >= CUT_OFF_MS && up != NULL && node_answers(up) &&
	    replication_fault_text(m, n, m->now_ms, text, &since_ms))
		say_stuck(m, n, text);
}

/* networking.c:afterErrorReply counts the commands of its master that failed. A partial resync after a restart does not
 * bring them back, so only a full one ends the count. */
static void note_skipped(struct model *m, struct node *n, const struct info_facts *f)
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

void sync_note(struct model *m, struct node *n, const struct info_facts *f)
{
	if (n->is_sentinel)
		return;
	if (n->sync.tries > 0 && strcmp(n->info.version, f->version) != 0)
		n->sync.tries = 0; /* those were another program's */
	note_served(m, n, f);
	if (f->role == ROLE_REPLICA)
		note_taken(m, n, f);
	note_skipped(m, n, f);
	note_emptied(m, n, f);
	note_link(m, n, f);
}
