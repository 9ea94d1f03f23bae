/* Formats the final message of a recovery, and the dialog of a repair. */
#include "base/clock.h"
#include "base/text.h"
#include "base/units.h"
#include "actions/switchover/recovery_private.h"

/*
 * A repair succeeds once roles and settings are correct. It runs too late to require proof that no
 * write was lost.
 */
static enum action_stage repair_outcome(const struct recovery *r, char *out, size_t size)
{
	const struct recovery_result *result = &r->result;
	char loss[PROOF_TEXT_BYTES];

	if (!result->is_complete) {
		text_format(out, size, "not repaired: %s", result->left);
		return ACTION_UNKNOWN;
	}
	text_format(out, size, "%s: ", result->has_repaired ? "repaired" : "nothing was left");
	if (result->master != JOURNAL_NONE)
		text_append(out, size, "%s is master, ", RECOVERY_ADDR(r, result->master));
	text_append(out, size, "%s; %s",
		    r->journal->setting_count > 0 ? "all settings are as before"
						  : "the roles are consistent",
		    loss_proof_text(result->loss, loss));
	return ACTION_VERIFIED;
}

static enum action_stage format_refusal(const struct recovery *r, char *out, size_t size)
{
	text_format(out, size, "%s: %s", r->purpose == RECOVERY_REPAIR ? "not repaired" : "stopped",
		    r->result.left);
	if (r->unrestored != 0)
		text_append(out, size, ". Afterwards, :repair restores the temporary settings");
	return ACTION_UNKNOWN;
}

static enum action_stage format_roles(const struct recovery *r, char *out, size_t size)
{
	const struct recovery_result *result = &r->result;
	bool has_moved = result->master != JOURNAL_NONE && result->master != JOURNAL_OLD_MASTER;
	bool is_other = has_moved && r->journal->candidate != JOURNAL_NONE &&
			result->master != r->journal->candidate;
	char loss[PROOF_TEXT_BYTES];

	if (result->is_refused)
		return format_refusal(r, out, size);
	if (r->purpose == RECOVERY_REPAIR)
		return repair_outcome(r, out, size);
	out[0] = '\0';
	if (!result->is_complete)
		text_format(out, size, "not finished%s: %s; ",
			    r->purpose == RECOVERY_GUARD ? ", :repair is needed" : "",
			    result->left);
	if (result->master == JOURNAL_NONE)
		text_append(out, size, "the master is not known");
	else
		text_append(out, size, "%s%s is %smaster%s",
			    !has_moved && result->is_complete ? "rolled back: " : "",
			    RECOVERY_ADDR(r, result->master), has_moved ? "" : "still ",
			    is_other ? ", not the replica that was chosen" : "");
	text_append(out, size, "; %s", loss_proof_text(result->loss, loss));
	if (has_moved || result->full_resyncs > 0)
		loss_proof_append_resyncs(result->full_resyncs, out, size);
	if (has_moved && r->journal->kind == KIND_REPLICATION)
		text_append(out, size, ". Point your applications at it");
	if (result->loss.kind != PROOF_NO_LOSS || (!has_moved && !result->is_complete))
		return ACTION_UNKNOWN;
	return has_moved && result->is_complete && !is_other && r->journal->progress.roles
		   ? ACTION_VERIFIED
		   : ACTION_FAILED;
}

/* True if the recovery's result agrees with the action's own final message. */
static bool is_confirmed(const struct recovery *r, const struct action *a, enum action_stage stage)
{
	const struct recovery_result *result = &r->result;
	bool has_moved = result->master != JOURNAL_NONE && result->master != JOURNAL_OLD_MASTER;
	bool is_proved = result->loss.kind == PROOF_NO_LOSS;

	if (stage == ACTION_NONE || !result->is_complete)
		return false;
	if (a->new_master_id == 0) /* the switchover failed, or another failover came first */
		return (!has_moved || !r->journal->progress.roles) &&
		       (a->switchover->claim != CLAIM_NO_LOSS || is_proved);
	if (!has_moved || r->journal->nodes[result->master].node_id != a->new_master_id ||
	    (result->full_resyncs > 0 && a->switchover->claim != CLAIM_NOTHING &&
	     !a->switchover->reported_resyncs))
		return false;
	if (a->switchover->reported_unlinked && result->has_repaired && is_proved)
		return false;
	if (a->switchover->claim == CLAIM_NOTHING)
		return is_proved || stage != ACTION_VERIFIED;
	return is_proved == (a->switchover->claim == CLAIM_NO_LOSS);
}

static void append_waited(const struct action *a, char *line, size_t size)
{
	int64_t ms = a->switchover->ops->waited_ms(a);
	char took[UNITS_BYTES];

	if (ms != FACT_UNKNOWN)
		text_append(line, size, "; writes waited %s", units_duration(ms, took));
}

static enum action_stage merge_results(const struct recovery *r, const struct action *a,
				       enum action_stage stage, char *line, size_t size)
{
	const struct recovery_result *result = &r->result;
	char own[sizeof(a->outcome)], loss[PROOF_TEXT_BYTES];
	enum action_stage concluded;

	if (is_confirmed(r, a, stage)) {
		if (stage == ACTION_VERIFIED && a->switchover->claim == CLAIM_NOTHING) {
			text_append(line, size, "; %s", loss_proof_text(result->loss, loss));
			loss_proof_append_resyncs(result->full_resyncs > 0 ? result->full_resyncs
									   : FACT_UNKNOWN,
						  line, size);
		}
		if (!r->old_was_writable || result->master != JOURNAL_OLD_MASTER)
			return stage;
		concluded = format_roles(r, own, sizeof(own));
		text_append(line, size, "; %s", own);
		return concluded;
	}
	text_format(own, sizeof(own), "%s", line);
	concluded = format_roles(r, line, size);
	if (result->is_refused)
		return concluded;
	if (stage == ACTION_NONE && r->purpose == RECOVERY_RESUME)
		text_append(line, size, " (redoubt had lost contact)");
	else if (stage != ACTION_NONE && a->new_master_id != 0)
		append_waited(a, line, size);
	else if (stage != ACTION_NONE && a->switchover->claim == CLAIM_NOTHING &&
		 result->master == JOURNAL_NONE)
		text_append(line, size, ". Before: %s", own);
	return concluded;
}

/* Files decide the result only if the policy requires them, and a server that has none never does. */
static enum action_stage add_verification(const struct recovery *r, enum action_stage stage,
					  bool accepts_stale_files, char *line, size_t size)
{
	enum verification accepted = accepts_stale_files || r->journal->rewrite != REWRITE_REQUIRE
					 ? VERIFY_STALE_FILE
					 : VERIFY_NO_FILE;

	if (r->result.verification != VERIFY_PASSED)
		text_append(line, size, "; but %s", r->result.unverified);
	if (r->result.temporary[0] != '\0')
		text_append(line, size, "; %s", r->result.temporary);
	if (stage != ACTION_VERIFIED || r->result.verification <= accepted)
		return stage;
	return r->purpose == RECOVERY_REPAIR ? ACTION_UNKNOWN : ACTION_FAILED;
}

enum action_stage recovery_outcome(const struct recovery *r, char *out, size_t size)
{
	return add_verification(r, format_roles(r, out, size), false, out, size);
}

/* The action's proof about the data holds only for the previous process. */
static enum action_stage format_restart(const struct recovery *r, char *out, size_t size)
{
	char loss[PROOF_TEXT_BYTES];

	text_format(out, size, "%s was master, but has restarted during the verification; %s",
		    RECOVERY_ADDR(r, r->result.master), loss_proof_text(r->result.loss, loss));
	return ACTION_UNKNOWN;
}

enum action_stage recovery_conclude(const struct recovery *r, const struct action *a,
				    enum action_stage stage, char *line, size_t size)
{
	if (r->purpose != RECOVERY_VERIFY)
		stage = merge_results(r, a, stage, line, size);
	else if (r->result.has_master_restarted)
		stage = format_restart(r, line, size);
	return add_verification(r, stage, a->failover.anyway, line, size);
}

void recovery_describe(const struct journal *j, struct sheet *sheet)
{
	char time[CLOCK_ISO_BYTES], addr[ENDPOINT_TEXT_BYTES];

	sheet_line_add(sheet, HEALTH_WARNING, "switchover", "started at %s, when %s was master",
		       clock_format_iso(j->started_wall_ms, time),
		       endpoint_format(&j->nodes[JOURNAL_OLD_MASTER].addr, addr));
	for (size_t i = 0; i < j->setting_count; i++) {
		const struct journal_setting *s = &j->settings[i];

		sheet_line_add(sheet, HEALTH_OK, i == 0 ? "restores" : "", "%s  %s back to %lld",
			       endpoint_format(&j->nodes[s->node].addr, addr),
			       setting_key_name(s->key), (long long)s->before);
	}
	if (j->setting_count > 0)
		sheet_line_add(sheet, HEALTH_OK, "",
			       "each only if it still has the temporary value");
}
