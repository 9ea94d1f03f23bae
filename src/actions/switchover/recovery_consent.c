/* Checks the recovery's commands against what the operator confirmed, and handles the refusals. */
#include <stdio.h>
#include <string.h>

#include "actions/switchover/recovery_private.h"
#include "actions/switchover/step_down.h"
#include "base/text.h"

#define OLD JOURNAL_OLD_MASTER

_Static_assert(JOURNAL_NODES_MAX <= CONSENT_SERVERS_MAX, "both use the same indexes");

void recovery_begin_consent(struct recovery *r)
{
	const struct journal *j = r->journal;
	struct consent *c = &r->consent;

	c->count = j->node_count;
	c->old_master = OLD;
	c->new_master = CONSENT_NONE;
	for (size_t i = 0; i < j->node_count; i++) {
		struct consent_server *s = &c->servers[i];
		int64_t own_stream = j->nodes[i].master_stream;

		s->addr = j->nodes[i].addr;
		s->is_sentinel = j->nodes[i].is_sentinel;
		s->skipped = j->nodes[i].skipped;
		s->confirmed.role = i == OLD || own_stream != 0 ? ROLE_MASTER : ROLE_REPLICA;
		memcpy(s->confirmed.run_id, j->nodes[i].run_id, sizeof(s->confirmed.run_id));
		data_set_advance(&s->confirmed.data,
				 own_stream != 0 ? own_stream : data_stream_of(j->replid), 0);
		s->confirmed.data.last_write = s->confirmed.data.lineage[0];
	}
}

/* --- the terms of a round --------------------------------------------------------------------- */

/* A master that starts from an RDB file has the same replid2, but has received no replication. */
static bool was_promoted_while_running(const struct recovery *r, size_t node)
{
	const struct info_facts *f = &r->nodes[node].info;

	return recovery_has_role(r, node, ROLE_MASTER) && recovery_is_same_process(r, node) &&
	       strcmp(f->replid2, r->journal->replid) == 0 && f->replicated_bytes != 0;
}

/*
 * After the pause, the old master's stream grows by heartbeats. Under Sentinel it can also get
 * writes if the safeguards fail, as the dialog has warned; the Sentinels overwrite those anyway.
 * A repair does not know the pause, and its dialog gives up what a promoted replica lacks.
 */
static bool gives_up_rest(const struct recovery *r)
{
	const struct journal *j = r->journal;

	if (r->purpose != RECOVERY_REPAIR)
		return j->progress.offset != FACT_UNKNOWN &&
		       (j->progress.held || j->kind == KIND_SENTINEL);
	for (size_t i = OLD + 1; i < j->node_count; i++)
		if (was_promoted_while_running(r, i))
			return true;
	return false;
}

/* True if the stream is that of a second master, whose own writes a repair's dialog has given up. */
static bool is_given_up_stream(const struct journal *j, int64_t stream)
{
	for (size_t i = 0; stream != 0 && i < j->node_count; i++)
		if (j->nodes[i].master_stream == stream)
			return true;
	return false;
}

static void update_server(struct recovery *r, size_t node)
{
	const struct journal *j = r->journal;
	const struct info_facts *f = &r->nodes[node].info;
	struct consent_server *s = &r->consent.servers[node];

	s->is_current = false;
	if (s->is_sentinel || r->nodes[node].reach != REACH_ANSWERED)
		return;
	struct server_report report = consent_report_of(f);
	size_t upstream = journal_find_addr(j, &f->master);

	report.names_member |= upstream != JOURNAL_NONE && !j->nodes[upstream].is_sentinel;
	consent_update(&r->consent, node, &report);
	s->may_be_promoted =
	    j->kind == KIND_REPLICATION && node == j->candidate && !j->progress.spared_candidate;
	/* No client has written to a candidate that no Sentinel has announced. */
	if ((j->progress.repointed & NODE_BIT(node)) && report.role == ROLE_REPLICA &&
	    recovery_has_expected_epoch(r, OLD))
		s->confirmed.data = s->latest.data;
	if (report.role == ROLE_REPLICA && is_given_up_stream(j, data_stream_of(f->replid)))
		s->confirmed.data = s->latest.data;
}

void recovery_update_consent(struct recovery *r)
{
	const struct journal_progress *p = &r->journal->progress;

	for (size_t i = 0; i < r->journal->node_count; i++)
		update_server(r, i);
	r->consent.needed_offset = p->offset != FACT_UNKNOWN ? p->offset : 0;
	r->consent.gives_up_rest = gives_up_rest(r);
}

/* --- commands --------------------------------------------------------------------------------- */

static void send_replicaof(struct recovery *r, size_t node, const struct endpoint *to)
{
	char port[8];

	snprintf(port, sizeof(port), "%u", to->port);
	RECOVERY_SEND(r, node, RECOVERY_ROLE, "REPLICAOF", to->host, port);
}

struct consent_answer recovery_point(struct recovery *r, size_t node, size_t master)
{
	struct consent_answer answer = consent_check(&r->consent, CHANGE_FOLLOW, node, master);

	if (answer.verdict == CONSENT_GIVEN)
		send_replicaof(r, node, &r->journal->nodes[master].addr);
	return answer;
}

struct consent_answer recovery_check_promotion(const struct recovery *r, size_t node)
{
	return consent_check(&r->consent, CHANGE_PROMOTE, node, node);
}

bool recovery_promote(struct recovery *r, size_t node)
{
	if (recovery_check_promotion(r, node).verdict != CONSENT_GIVEN)
		return false;
	RECOVERY_SEND(r, node, RECOVERY_ROLE, "REPLICAOF", "NO", "ONE");
	return true;
}

struct consent_answer recovery_identify(const struct recovery *r, size_t node)
{
	size_t master = r->result.master;
	struct consent_answer answer =
	    consent_check(&r->consent, CHANGE_NO_ROLE, node, CONSENT_NONE);

	/* After a full resync, a restarted replica has only the new master's history. */
	if (answer.verdict == CONSENT_STRANGER && master != JOURNAL_NONE &&
	    consent_check(&r->consent, CHANGE_NO_ROLE, node, master).verdict == CONSENT_GIVEN)
		answer.verdict = CONSENT_GIVEN;
	return answer;
}

/* --- refusals --------------------------------------------------------------------------------- */

/* True if the node is about to copy a server that is not fit to be the new master. */
static bool awaits_unfit_master(const struct recovery *r, size_t node)
{
	const struct info_facts *f = &r->nodes[node].info;

	if (!recovery_has_role(r, node, ROLE_REPLICA) || f->master_link_up == 1 ||
	    !consent_has_old_history(&r->consent, node))
		return false;
	size_t master = journal_find_addr(r->journal, &f->master);

	if (master == JOURNAL_NONE || master == OLD || master == node)
		return false;
	struct consent_answer answer = consent_check(&r->consent, CHANGE_FOLLOW, node, master);

	return consent_is_refusal(answer) &&
	       (answer.server == master || !recovery_is_same_process(r, master));
}

bool recovery_detach_copies(struct recovery *r)
{
	size_t before = r->command_count;

	for (size_t i = 0; r->journal->progress.roles && i < r->journal->node_count; i++) {
		const struct endpoint parking =
		    step_down_parking_address(&r->journal->nodes[i].addr);

		if (awaits_unfit_master(r, i) &&
		    consent_check(&r->consent, CHANGE_STEP_DOWN, i, CONSENT_NONE).verdict ==
			CONSENT_GIVEN)
			send_replicaof(r, i, &parking);
	}
	return r->command_count > before;
}

bool recovery_hand_over(struct recovery *r, struct consent_answer answer, size_t unfit)
{
	char obstacle[CONSENT_TEXT_BYTES], handover[CONSENT_TEXT_BYTES];

	consent_text(&r->consent, answer, obstacle);
	if (!consent_is_refusal(answer))
		return recovery_mark_incomplete(r, "%s", obstacle);
	r->result.is_refused = true;
	r->result.master = JOURNAL_NONE;
	text_format(r->result.left, sizeof(r->result.left), "%s; %s", obstacle,
		    consent_handover_text(&r->consent, unfit, handover));
	return false;
}
