/* Runs the rounds of a recovery, verifies the new master, and determines whether writes were
 * lost. */
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "actions/switchover/recovery_private.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/server_timing.h"

#define ATTEMPTS_MAX 4      /* a node gets no more commands after refusing this many */
#define LIMIT_MS     600000 /* time limit for the recovery, apart from resyncs */
#define REFUSAL_MS   1000   /* the replies of one round can contradict each other */
#define RESYNC_MS    3000   /* longest wait for replicas to connect to the new master */

/*
 * How long recovery waits for any server to answer, for consistent roles, and for restored
 * settings. A minute covers an automatic Sentinel failover. If redoubt times out, the guard
 * continues.
 */
static const struct {
	int64_t silent_ms, roles_ms, settings_ms;
} timeouts[] = {
    [RECOVERY_CHECK] = {300000, 3000, 3000},
    [RECOVERY_RESUME] = {300000, 60000, 10000},
    [RECOVERY_GUARD] = {300000, 60000, 60000},
    [RECOVERY_REPAIR] = {10000, 60000, 10000},
};

struct recovery *recovery_new(const struct journal *j, enum recovery_purpose purpose,
			      int64_t now_ms)
{
	struct recovery *r = mem_alloc(sizeof(*r));

	r->journal = j;
	r->purpose = purpose;
	r->started_ms = r->silent_ms = now_ms;
	r->result.master = JOURNAL_NONE;
	r->result.full_resyncs = FACT_UNKNOWN;
	recovery_begin_consent(r);
	return r;
}

/* --- helpers for the other recovery files ----------------------------------------------------- */

struct recovery_command *recovery_send(struct recovery *r, size_t node, enum recovery_target target,
				       const char *const *words)
{
	struct recovery_command *c;

	if (r->command_count == RECOVERY_COMMANDS_MAX || r->attempts[node] >= ATTEMPTS_MAX)
		return NULL;
	c = &r->commands[r->command_count++];
	*c = (struct recovery_command){.node = node, .target = target};
	action_command(&c->command, 0, words);
	r->result.has_repaired |= target == RECOVERY_ROLE || target == RECOVERY_SETTING;
	return c;
}

bool recovery_mark_incomplete(struct recovery *r, const char *fmt, ...)
{
	va_list ap;

	if (r->result.left[0] != '\0')
		return false;
	va_start(ap, fmt);
	text_vformat(r->result.left, sizeof(r->result.left), fmt, ap);
	va_end(ap);
	return false;
}

void recovery_add_remark(struct recovery *r, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	text_vformat(r->result.note, sizeof(r->result.note), fmt, ap);
	va_end(ap);
}

bool recovery_has_role(const struct recovery *r, size_t node, enum role role)
{
	return node != JOURNAL_NONE && !r->journal->nodes[node].is_sentinel &&
	       r->nodes[node].reach == REACH_ANSWERED && r->nodes[node].info.role == role;
}

bool recovery_points_at(const struct recovery *r, size_t node, size_t master)
{
	return recovery_has_role(r, node, ROLE_REPLICA) &&
	       (journal_find_addr(r->journal, &r->nodes[node].info.master) == master ||
		(node == master && info_is_parked(&r->nodes[node].info)));
}

bool recovery_is_same_process(const struct recovery *r, size_t node)
{
	return r->nodes[node].reach == REACH_ANSWERED &&
	       strcmp(r->nodes[node].info.run_id, r->journal->nodes[node].run_id) == 0;
}

/* --- verifying a new master ------------------------------------------------------------------- */

/* Every reachable member must replicate from it with its link up. Cluster nodes save their roles
 * themselves; all other data nodes get CONFIG REWRITE if the policy allows. */

/* Covers the default repl-diskless-sync-delay of 5 s, and Sentinels that reconfigure replicas. */
#define ALL_LINKED_MS (REPL_RELINK_MS + SENTINEL_HELLO_MS)

__attribute__((format(printf, 3, 4))) static void
report(struct recovery *r, enum verification level, const char *fmt, ...)
{
	struct recovery_result *result = &r->result;
	char text[SENTENCE_BYTES], others[SENTENCE_BYTES];
	bool leads = level > result->verification;
	va_list ap;

	result->awaits_links |= level == VERIFY_NO_LINK || level == VERIFY_WAS_BROKEN;
	if (result->findings >> level & 1)
		return;
	result->findings |= 1u << level;
	result->verification = leads ? level : result->verification;
	va_start(ap, fmt);
	text_vformat(text, sizeof(text), fmt, ap);
	va_end(ap);
	if (level > VERIFY_WAS_BROKEN && level < VERIFY_SKIPPED)
		text_append(result->files, sizeof(result->files), "%s%s",
			    result->files[0] ? "; " : "", text);
	memcpy(others, result->unverified, sizeof(others));
	text_format(result->unverified, sizeof(result->unverified), "%s%s%s", leads ? text : others,
		    others[0] ? "; " : "", leads ? others : text);
}

/* The replication id proves the source through chains of replicas and behind NAT too. */
static bool replicates(const struct recovery *r, size_t node)
{
	const struct info_facts *f = &r->nodes[node].info;

	return f->role == ROLE_REPLICA && f->master_link_up == 1 &&
	       strcmp(f->replid, r->nodes[r->result.master].info.replid) == 0;
}

static bool is_chained(const struct recovery *r, size_t node)
{
	size_t upstream = journal_find_addr(r->journal, &r->nodes[node].info.master);

	return upstream != JOURNAL_NONE && upstream != r->result.master;
}

/* False once the resyncs stall, or start over again and again. Before 6.2 a save has no counter. */
static bool resyncs_advance(struct recovery *r, const struct info_facts *master)
{
	uint64_t progress = 0;

	for (size_t i = 0; i < r->journal->node_count; i++) {
		const struct info_facts *f = &r->nodes[i].info;

		if (f->loading == 1)
			progress += f->loading_percent > 0 && f->loading_percent <= 100
					? (uint64_t)(f->loading_percent * 100)
					: (uint64_t)f->keys;
		else if (f->sync_in_progress == 1)
			progress += (uint64_t)(f->sync_read_bytes > 0 ? f->sync_read_bytes
					       : master->save_keys_processed >= 0
						   ? master->save_keys_processed
						   : master->save_s);
	}
	if (r->advanced_ms == 0)
		r->full_syncs = master->sync_full;
	if (r->advanced_ms == 0 || progress != r->progress)
		r->advanced_ms = r->now_ms;
	r->progress = progress;
	return r->now_ms - r->advanced_ms < REPL_TIMEOUT_MS &&
	       master->sync_full <= fact_add(r->full_syncs, (int64_t)r->journal->node_count);
}

/* Reports a member that must not be pointed at the new master. Returns false for any other. */
static bool report_skipped(struct recovery *r, size_t node)
{
	struct consent_answer answer = {r->consent.servers[node].skipped, node};
	char obstacle[CONSENT_TEXT_BYTES];

	if (r->journal->kind == KIND_CLUSTER || recovery_points_at(r, node, r->result.master))
		return false;
	if (!consent_is_refusal(answer))
		answer = recovery_identify(r, node);
	if (!consent_is_refusal(answer))
		return false;
	report(r, VERIFY_SKIPPED, "%s, and was skipped: see the recovery plan",
	       consent_text(&r->consent, answer, obstacle));
	/* The Sentinels may still reconfigure it. */
	r->result.awaits_links |= r->journal->kind == KIND_SENTINEL;
	return true;
}

static void report_link(struct recovery *r, size_t node)
{
	const struct info_facts *f = &r->nodes[node].info,
				*master = &r->nodes[r->result.master].info;
	const struct endpoint *to = &r->journal->nodes[r->result.master].addr;
	enum verification level =
	    r->journal->nodes[node].was_broken ? VERIFY_WAS_BROKEN : VERIFY_NO_LINK;

	if (f->loading == 1 || (f->sync_in_progress == 1 &&
				(f->sync_read_bytes > 0 || master->rdb_bgsave_in_progress == 1))) {
		if (!r->is_impatient && resyncs_advance(r, master))
			r->resyncing_ms = r->now_ms;
		report(r, level,
		       "%s is still in a full resync: check its log if that restarts, or stalls "
		       "for %d s",
		       RECOVERY_ADDR(r, node), (int)(REPL_TIMEOUT_MS / 1000));
	} else if (r->login_fails[node]) {
		report(r, level,
		       "%s has no link to the new master, which refuses logins: set its masterauth",
		       RECOVERY_ADDR(r, node));
	} else if (r->journal->kind == KIND_CLUSTER ||
		   recovery_points_at(r, node, r->result.master)) {
		report(r, level,
		       "%s has no link to the new master: check its masterauth, its log and the "
		       "network",
		       RECOVERY_ADDR(r, node));
	} else {
		report(r, level,
		       "%s does not replicate from the new master: run REPLICAOF %s %u there, "
		       "and save that in its configuration",
		       RECOVERY_ADDR(r, node), to->host, to->port);
	}
}

/* True if a Sentinel has sent CONFIG REWRITE, with its own permissions and command names. */
static bool sentinel_has_rewritten(const struct recovery *r, size_t node)
{
	const struct journal *j = r->journal;

	if (j->kind != KIND_SENTINEL)
		return false;
	if (node == r->result.master)
		return true;
	if (r->purpose == RECOVERY_VERIFY)
		return j->progress.asked != 0;
	for (size_t i = 0; i < j->setting_count; i++)
		if (j->settings[i].key == SETTING_TIMEOUT && recovery_wants_value(r, i))
			return false;
	return node != JOURNAL_OLD_MASTER;
}

/* Handles a node's reply to the CONFIG REWRITE that saves its role. */
static void recovery_role_file_replied(struct recovery *r, size_t node,
				       const struct action_reply *reply)
{
	r->role_files |= NODE_BIT(node);
	if (reply->answer == ANSWER_OK ||
	    (action_reply_denies_command(reply) && sentinel_has_rewritten(r, node)))
		return;
	r->failed_files |= NODE_BIT(node);
	text_format(r->file_error, sizeof(r->file_error), "CONFIG REWRITE: %s", reply->text);
}

static void report_files(struct recovery *r, uint64_t nodes, enum verification level,
			 const char *why)
{
	size_t master = r->result.master;
	const struct endpoint *to = &r->journal->nodes[master].addr;
	char names[SENTENCE_BYTES / 2] = "", fix[SENTENCE_BYTES] = "";

	if (nodes == 0 || (r->journal->has_manager && r->journal->rewrite == REWRITE_NEVER))
		return;
	/* A fixed replicaof would be wrong after the Sentinels' next failover. */
	if (r->journal->kind == KIND_SENTINEL &&
	    (level == VERIFY_NO_FILE || r->journal->rewrite == REWRITE_TRY)) {
		for (size_t i = 0; i < r->journal->node_count; i++)
			if (nodes & NODE_BIT(i))
				text_append(names, sizeof(names), "%s%s", names[0] ? ", " : "",
					    RECOVERY_ADDR(r, i));
		report(r, level,
		       "a restart may restore the old role (%s) of %s, unless a start script or an "
		       "operator sets it",
		       why, names);
		return;
	}
	for (size_t i = 0; i < r->journal->node_count; i++)
		if (i != master && (nodes & NODE_BIT(i)))
			text_append(names, sizeof(names), "%s%s", names[0] ? ", " : "",
				    RECOVERY_ADDR(r, i));
	if (nodes & NODE_BIT(master))
		text_format(fix, sizeof(fix), "remove replicaof for %s%s", RECOVERY_ADDR(r, master),
			    names[0] ? ", and " : "");
	if (names[0])
		text_append(fix, sizeof(fix), "set \"replicaof %s %u\" for %s", to->host, to->port,
			    names);
	report(r, level, "a restart may restore the old role (%s): %s, %s", why,
	       level == VERIFY_NO_FILE ? "on the command line" : "in the configuration file", fix);
}

static uint64_t files_to_rewrite(const struct recovery *r)
{
	size_t master = r->result.master;

	if (r->journal->rewrite != REWRITE_NEVER)
		return UINT64_MAX;
	return r->journal->nodes[master].saves_promotion ? NODE_BIT(master) : 0;
}

/* Checks links and files once r->result.master is settled. Returns true when the result is final. */
static bool recovery_verify(struct recovery *r)
{
	const struct journal *j = r->journal;
	size_t master = r->result.master;
	bool has_master = recovery_has_role(r, master, ROLE_MASTER);
	uint64_t without_file = 0, unwritten = 0;

	r->verifying_ms = r->verifying_ms != 0 ? r->verifying_ms : r->now_ms;
	if (!has_master)
		report(r, VERIFY_NO_LINK, "%s no longer answers as master: check the roles",
		       RECOVERY_ADDR(r, master));
	for (size_t i = 0; has_master && i < j->node_count; i++) {
		if (!j->nodes[i].is_sentinel &&
		    (r->nodes[i].refuses_login || r->nodes[i].refuses_info))
			report(r, VERIFY_NO_ACCESS,
			       "%s rejects redoubt's requests: check its link, and replicaof in "
			       "its configuration",
			       RECOVERY_ADDR(r, i));
		if (j->nodes[i].is_sentinel || r->nodes[i].reach != REACH_ANSWERED)
			continue;
		bool has_role = i == master || replicates(r, i);

		if (!has_role && report_skipped(r, i))
			continue;
		if (!has_role)
			report_link(r, i);
		if (recovery_identify(r, i).verdict != CONSENT_GIVEN ||
		    recovery_identify(r, master).verdict != CONSENT_GIVEN)
			continue;
		if (j->kind == KIND_CLUSTER || j->nodes[i].keeps_file ||
		    (r->role_files & NODE_BIT(i)) ||
		    (i == JOURNAL_OLD_MASTER && j->progress.has_saved_demotion))
			continue;
		/* A chained replica keeps its master, so its configuration is still right. */
		if (i != master && has_role && is_chained(r, i))
			continue;
		if (r->nodes[i].info.has_config_file == 0)
			without_file |= NODE_BIT(i);
		else if (has_role || recovery_points_at(r, i, master))
			unwritten |= NODE_BIT(i);
	}
	uint64_t left_out = unwritten & ~files_to_rewrite(r);

	unwritten &= ~left_out;
	report_files(r, r->failed_files | unwritten, VERIFY_STALE_FILE,
		     r->file_error[0] ? r->file_error : "no reply to CONFIG REWRITE");
	report_files(r, left_out, VERIFY_STALE_FILE,
		     files_to_rewrite(r) ? "not rewritten" : "redoubt has rewritten no file");
	report_files(r, without_file, VERIFY_NO_FILE, "no configuration file");
	if (r->now_ms - r->verifying_ms > ALL_LINKED_MS &&
	    r->now_ms - r->resyncing_ms > ALL_LINKED_MS)
		return true;
	for (size_t i = 0; i < j->node_count; i++)
		if (unwritten & ~r->unrestored & NODE_BIT(i))
			RECOVERY_SEND(r, i, RECOVERY_ROLE_FILE, "CONFIG", "REWRITE");
	if (r->result.awaits_links)
		return recovery_mark_incomplete(r, "waiting for the replicas to connect");
	return unwritten == 0;
}

/* --- lost writes ------------------------------------------------------------------------------ */

static bool has_restarted(const struct recovery *r, size_t node)
{
	return node != JOURNAL_NONE && r->nodes[node].reach == REACH_ANSWERED &&
	       !recovery_is_same_process(r, node);
}

static void record_evidence(struct recovery *r)
{
	const struct journal *j = r->journal;

	for (size_t i = JOURNAL_OLD_MASTER + 1; i < j->node_count; i++)
		if (recovery_has_role(r, i, ROLE_MASTER) &&
		    loss_proof_continues(&r->nodes[i].info, j->replid))
			r->other_masters |= NODE_BIT(i);
	/*
	 * A restart ends the pause, and the configuration file may make the server a master again.
	 */
	r->old_was_writable |= has_restarted(r, JOURNAL_OLD_MASTER);
	/* A promotion gives it a new replication id. */
	r->old_was_writable |= recovery_has_role(r, JOURNAL_OLD_MASTER, ROLE_MASTER) &&
			       strcmp(r->nodes[JOURNAL_OLD_MASTER].info.replid, j->replid) != 0;
	/*
	 * If the old master is a replica of itself, its queued demotion ran when the pause ended.
	 */
	r->saw_queued_demotion_run |= j->progress.demotion_queued &&
				      recovery_is_same_process(r, JOURNAL_OLD_MASTER) &&
				      recovery_points_at(r, JOURNAL_OLD_MASTER, JOURNAL_OLD_MASTER);
}

bool recovery_has_expected_epoch(const struct recovery *r, size_t master)
{
	const struct journal *j = r->journal;

	for (size_t i = 0; i < j->node_count; i++)
		if (r->nodes[i].reach == REACH_ANSWERED && r->nodes[i].monitors &&
		    r->nodes[i].master.config_epoch > j->epoch + (master != JOURNAL_OLD_MASTER))
			return false;
	return true;
}

/*
 * True if every replica in the journal answers, and continues the old master's replication history.
 */
static bool all_replicas_continue(const struct recovery *r)
{
	const struct journal *j = r->journal;

	for (size_t i = JOURNAL_OLD_MASTER + 1; i < j->node_count; i++)
		if (!j->nodes[i].is_sentinel &&
		    (r->nodes[i].reach != REACH_ANSWERED ||
		     !loss_proof_continues(&r->nodes[i].info, j->replid)))
			return false;
	return true;
}

/*
 * True if clients may have written to a node other than the old master and `master`. Sentinels send
 * clients to a node only with a new epoch. Without them, a candidate that is gone may have been
 * promoted before.
 */
static bool may_have_had_third_master(const struct recovery *r, size_t master)
{
	const struct journal *j = r->journal;
	bool saw_third_master = (r->other_masters & ~NODE_BIT(master)) != 0;
	bool rolled_back =
	    master == JOURNAL_OLD_MASTER && j->progress.roles && !recovery_never_stepped_down(r);

	if (j->kind != KIND_SENTINEL)
		return saw_third_master || (rolled_back && j->candidate != JOURNAL_NONE &&
					    !j->progress.spared_candidate &&
					    !recovery_is_same_process(r, j->candidate));
	if (j->progress.saw_two_promoted)
		return true;
	/*
	 * An earlier aborted failover also raises the epoch. The final check has missed no poll, so
	 * it also requires that a third master was seen.
	 */
	if (r->purpose == RECOVERY_CHECK && !rolled_back)
		return saw_third_master && !recovery_has_expected_epoch(r, master);
	return !recovery_has_expected_epoch(r, master) &&
	       (saw_third_master || rolled_back || r->purpose == RECOVERY_REPAIR ||
		!all_replicas_continue(r));
}

static struct loss_proof evaluate_loss(const struct recovery *r, size_t master)
{
	const struct journal *j = r->journal;
	const struct info_facts *old = recovery_is_same_process(r, JOURNAL_OLD_MASTER)
					   ? &r->nodes[JOURNAL_OLD_MASTER].info
					   : NULL;
	const struct loss_proof_facts facts = {
	    .replid = j->replid,
	    .offset = j->progress.offset,
	    .held = (j->progress.held || r->saw_queued_demotion_run) && !r->old_was_writable,
	    .redirects = j->kind == KIND_CLUSTER,
	    .old = old,
	    .new = recovery_is_same_process(r, master) ? &r->nodes[master].info : NULL,
	};

	if (master != JOURNAL_OLD_MASTER)
		return loss_proof_of_switchover(&facts);
	return (struct loss_proof){
	    .kind = old && loss_proof_continues(old, j->replid) ? PROOF_NO_LOSS : PROOF_UNKNOWN};
}

/* A full resync erases the old master's offsets, so the evidence of an earlier round is kept. */
static void record_loss(struct recovery *r, size_t previous_master)
{
	size_t master = r->result.master;
	struct loss_proof loss = {.kind = PROOF_UNKNOWN};

	if (master != JOURNAL_NONE)
		loss = evaluate_loss(r, master);
	if (loss.kind != PROOF_UNKNOWN || master != previous_master ||
	    master == JOURNAL_OLD_MASTER || r->old_was_writable || has_restarted(r, master))
		r->loss = loss;
	r->result.loss = r->loss;
	if (master != JOURNAL_NONE && may_have_had_third_master(r, master))
		r->result.loss.kind = PROOF_UNKNOWN;
}

/* Counts the full resyncs. Returns false while a replica has not yet connected to the master. */
static bool count_resyncs(struct recovery *r)
{
	const struct journal *j = r->journal;
	size_t master = r->result.master;
	int64_t replicas = 0;

	if (!recovery_has_role(r, master, ROLE_MASTER) || !recovery_is_same_process(r, master) ||
	    j->nodes[master].full_syncs == FACT_UNKNOWN ||
	    r->nodes[master].info.sync_full == FACT_UNKNOWN)
		return true;
	for (size_t i = 0; i < j->node_count; i++)
		replicas += recovery_points_at(r, i, master);
	if (r->nodes[master].info.connected_slaves < replicas)
		return false;
	r->result.full_resyncs = r->nodes[master].info.sync_full - j->nodes[master].full_syncs;
	return true;
}

/* --- a round ---------------------------------------------------------------------------------- */

static bool has_contact(const struct recovery *r)
{
	bool all_dead = true;

	for (size_t i = 0; i < r->journal->node_count; i++) {
		if (r->nodes[i].reach == REACH_ANSWERED)
			return true;
		all_dead &= r->nodes[i].reach == REACH_DEAD;
	}
	return all_dead;
}

static void report_refused_login(struct recovery *r)
{
	for (size_t i = 0; i < r->journal->node_count; i++) {
		if (!r->nodes[i].refuses_login)
			continue;
		text_append(r->result.left, sizeof(r->result.left),
			    " (redoubt cannot log in to %s)", RECOVERY_ADDR(r, i));
		return;
	}
}

static bool wait_for_contact(struct recovery *r)
{
	if (r->contact_ms != 0)
		r->silent_ms = r->now_ms;
	r->contact_ms = r->pending_ms = r->idle_ms = r->settled_ms = r->verifying_ms = 0;
	r->purpose = r->purpose == RECOVERY_CHECK ? RECOVERY_RESUME : r->purpose;
	recovery_mark_incomplete(r, "no server answers");
	report_refused_login(r);
	return r->now_ms - r->silent_ms > timeouts[r->purpose].silent_ms;
}

static bool has_promoted(const struct recovery *r)
{
	return r->journal->progress.roles && r->result.master != JOURNAL_NONE &&
	       r->result.master != JOURNAL_OLD_MASTER;
}

/* The operator must act soon, and a running recovery would block that. The fence stays. */
static bool may_hand_over(struct recovery *r)
{
	if (!r->result.is_refused) {
		r->refused_ms = 0;
		return false;
	}
	r->refused_ms = r->refused_ms != 0 ? r->refused_ms : r->now_ms;
	return r->command_count == 0 && r->now_ms - r->refused_ms >= REFUSAL_MS &&
	       (r->unrestored & ~NODE_BIT(JOURNAL_OLD_MASTER)) == 0;
}

bool recovery_needs_journal(const struct recovery *r)
{
	return !r->result.is_complete && (!r->result.is_handed_over || r->unrestored != 0);
}

bool recovery_decide(struct recovery *r, int64_t now_ms)
{
	size_t previous_master = r->result.master;
	bool roles_are_right, all_right;

	r->now_ms = now_ms;
	r->command_count = 0;
	r->awaits_load = false;
	r->result.left[0] = '\0';
	r->result.is_complete = r->result.is_refused = false;
	r->result.verification = VERIFY_PASSED;
	r->result.findings = 0;
	r->result.awaits_links = false;
	r->result.unverified[0] = '\0';
	r->result.files[0] = '\0';
	recovery_update_consent(r);
	if (r->purpose == RECOVERY_VERIFY) {
		r->result.master = 0;
		r->result.is_complete = true;
		r->result.has_master_restarted |= has_restarted(r, r->result.master);
		r->result.loss.kind = PROOF_UNKNOWN;
		return recovery_verify(r);
	}
	if (now_ms - r->started_ms > LIMIT_MS && now_ms - r->resyncing_ms > LIMIT_MS)
		return !recovery_mark_incomplete(
		    r, "contact with the servers is lost again and again");
	if (!has_contact(r))
		return wait_for_contact(r);
	r->contact_ms = r->contact_ms != 0 ? r->contact_ms : now_ms;
	r->result.master = JOURNAL_NONE;
	record_evidence(r);
	roles_are_right = recovery_fix_roles(r);
	all_right = recovery_restore_settings(r, roles_are_right) && roles_are_right;
	record_loss(r, previous_master);
	r->result.is_handed_over = may_hand_over(r);
	if (r->result.is_handed_over)
		return true;
	if (all_right && r->command_count == 0) {
		r->settled_ms = r->settled_ms != 0 ? r->settled_ms : now_ms;
		r->result.is_complete = true;
		if (has_promoted(r) && !recovery_verify(r))
			return false;
		return count_resyncs(r) || now_ms - r->settled_ms > RESYNC_MS;
	}
	r->settled_ms = 0;
	/* A setting that is stuck on one server must not leave stale files on the others. */
	if (roles_are_right && has_promoted(r) && r->command_count == 0)
		recovery_verify(r);
	report_refused_login(r);
	if (r->refusal[0] != '\0')
		text_append(r->result.left, sizeof(r->result.left), " (%s)", r->refusal);
	/*
	 * The guard keeps waiting until the Sentinel's failover ends, because min-replicas-to-write
	 * must be restored then.
	 */
	if (r->purpose == RECOVERY_GUARD && recovery_sentinel_is_busy(r))
		r->contact_ms = now_ms;
	if (r->command_count > 0 || (r->awaits_load && !r->is_impatient))
		return false;
	return now_ms - r->contact_ms >
	       (roles_are_right ? timeouts[r->purpose].settings_ms : timeouts[r->purpose].roles_ms);
}

/* --- replies ---------------------------------------------------------------------------------- */

static bool has_fence(const struct journal *j, size_t node)
{
	for (size_t i = 0; i < j->setting_count; i++)
		if (j->settings[i].node == node && j->settings[i].key == SETTING_FENCE)
			return true;
	return false;
}

/*
 * True if this CONFIG REWRITE error does not fail the action. A missing or unwritable file cannot
 * hold a temporary value. After a denial it can: a priority is then a warning, but a fence would
 * stop writes.
 */
static bool accept_rewrite_error(struct recovery *r, size_t node, const struct action_reply *reply)
{
	bool is_denied = action_reply_denies_command(reply);

	if (is_denied && (r->journal->rewrite == REWRITE_REQUIRE || has_fence(r->journal, node)))
		return false;
	if (is_denied)
		r->denied_files |= NODE_BIT(node);
	if (reply->detail != DETAIL_NO_CONFIG_FILE)
		recovery_add_remark(r, "%s cannot write its configuration file: %s",
				    RECOVERY_ADDR(r, node), reply->text);
	return true;
}

void recovery_replied(struct recovery *r, size_t index, enum answer answer, const char *text)
{
	const struct recovery_command *c = &r->commands[index];
	const struct action_reply reply = action_reply_of(answer, text);

	if (c->target == RECOVERY_OPTIONAL || (answer != ANSWER_OK && answer != ANSWER_REFUSED) ||
	    action_reply_is_busy(&reply))
		return;
	if (c->target == RECOVERY_ROLE_FILE) {
		recovery_role_file_replied(r, c->node, &reply);
	} else if (c->target == RECOVERY_FILE &&
		   (answer == ANSWER_OK || accept_rewrite_error(r, c->node, &reply))) {
		r->stale_files &= ~NODE_BIT(c->node);
		r->fresh_files |= NODE_BIT(c->node);
	} else if (answer == ANSWER_REFUSED) {
		r->attempts[c->node]++;
		text_format(r->refusal, sizeof(r->refusal), "%s", text);
		if (c->target == RECOVERY_SETTING)
			recovery_add_remark(
			    r, "%s answered a change of %s with: %s", RECOVERY_ADDR(r, c->node),
			    setting_key_name(r->journal->settings[c->setting].key), text);
	} else if (c->target == RECOVERY_RELEASE) {
		r->is_cancelled = true;
	} else if (c->target == RECOVERY_SETTING && c->restores) {
		r->confirmed |= UINT32_C(1) << c->setting;
	}
}

/* --- a repair's decisions on the model's replies, without sending anything -------------------- */

/* Longer than any wait of the recovery for commands that are still in transit. */
#define SETTLED_MS 60000

static void take_replies(struct recovery_node *out, const struct model *m, const struct group *g,
			 const struct node *n)
{
	if (node_presence(n) == PRESENCE_REFUSED)
		out->reach = REACH_DEAD;
	if (!n || !node_answers(n))
		return;
	const struct sentinel_view *v = group_view_of(m, g, n->id);

	out->reach = REACH_ANSWERED;
	out->info = n->info;
	out->monitors = v != NULL;
	if (v)
		out->master = v->facts;
}

bool recovery_would_hand_over(const struct journal *j, const struct model *m, const struct group *g,
			      char reason[static SENTENCE_BYTES])
{
	struct recovery *r = recovery_new(j, RECOVERY_REPAIR, SETTLED_MS);

	for (size_t i = 0; i < j->node_count; i++)
		take_replies(&r->nodes[i], m, g, model_node(m, j->nodes[i].node_id));
	r->idle_ms = 1;
	r->now_ms = SETTLED_MS;
	recovery_update_consent(r);
	recovery_fix_roles(r);
	bool is_refused = r->result.is_refused;

	text_format(reason, SENTENCE_BYTES, "the switchover cannot be repaired yet: %s",
		    r->result.left);
	free(r);
	return is_refused;
}
