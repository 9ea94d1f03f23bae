/*
 * Verifies a new master: every reachable member must replicate from it with its link up. Cluster
 * nodes save their roles themselves; all other data nodes get CONFIG REWRITE if the policy allows.
 */
#include <stdarg.h>
#include <string.h>

#include "actions/switchover/recovery_private.h"
#include "base/text.h"
#include "model/server_timing.h"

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

void recovery_role_file_replied(struct recovery *r, size_t node, const struct action_reply *reply)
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

bool recovery_verify(struct recovery *r)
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
