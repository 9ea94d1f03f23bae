/*
 * Demotes the old master of a Sentinel switchover.
 *
 * The promotion closes redoubt's connection to the new master, and nothing may copy that server
 * until it has identified itself on a new one. That takes up to five round trips. Clients need not
 * wait for them: the old master is parked, which overwrites nothing, and rejoins after the pause.
 */
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"

#define RETRY_MS      200
#define OLD_MASTER_MS 1500

/*
 * Continues without the old master, which hangs or is dead. Its clients find the new master by
 * themselves. The queued demotion or the Sentinels demote it when it returns.
 */
static void skip_old_master(struct action *a, int64_t now_ms)
{
	if (a->switchover->steps->step == SWITCH_STEP_DOWN)
		client_impact_disconnected(a, now_ms);
	steps_enter(a->switchover->steps, SWITCH_CLEANUP, now_ms);
}

/* Waits for a missing reply. After that, or after a refusal, skips the old master or withdraws. */
static void handle_obstacle(struct action *a, const struct model *m, struct consent_answer answer,
			    int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;
	bool is_about_old = action_obstacle_is(a, m, answer, r->old_id);
	int64_t limit_ms =
	    is_about_old ? OLD_MASTER_MS + a->failover.stall_allowance_ms : CONSENT_REPLY_MS;

	if (!consent_is_refusal(answer) && now_ms - r->since_ms <= limit_ms)
		return;
	if (is_about_old)
		skip_old_master(a, now_ms);
	else
		withdrawal_begin(a, answer, now_ms);
}

/* With min-replicas-to-write, clients would get NOREPLICAS until the new master has its replicas. */
static bool should_park(const struct action *a, const struct model *m, struct consent_answer answer)
{
	const struct steps *r = a->switchover->steps;
	const struct node *master = model_node(m, r->new_id);

	return answer.verdict == CONSENT_AWAITS_REPLY && master != NULL &&
	       master->info.good_replicas == FACT_UNKNOWN &&
	       action_may_change(a, m, CHANGE_STEP_DOWN, r->old_id, 0).verdict == CONSENT_GIVEN;
}

bool sentinel_step_down_next(struct action *a, const struct model *m, int64_t now_ms,
			     struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (!steps_is_due(&s->run, now_ms))
		return false;
	struct consent_answer answer =
	    action_may_change(a, m, CHANGE_FOLLOW, s->run.old_id, s->run.new_id);
	struct endpoint to;

	if (answer.verdict == CONSENT_GIVEN) {
		to = model_node(m, s->run.new_id)->addr;
	} else if (should_park(a, m, answer)) {
		to = step_down_parking_address(&model_node(m, s->run.old_id)->addr);
	} else {
		handle_obstacle(a, m, answer, now_ms);
		return false;
	}
	s->was_parked = answer.verdict != CONSENT_GIVEN;
	return steps_step_down(a, SWITCH_STEP_DOWN, &to, now_ms, out);
}

/* A missing reply causes a retry, which is safe because REPLICAOF is idempotent. */
void sentinel_step_down_replied(struct action *a, const struct model *m, size_t part,
				const struct action_reply *reply, int64_t now_ms)
{
	struct steps *r = a->switchover->steps;
	enum step_down_result result = step_down_replied(&r->down, part, reply);

	if (r->step != SWITCH_STEP_DOWN || result == STEP_DOWN_PENDING)
		return;
	if (result == STEP_DOWN_DONE) {
		steps_record_read_only(r, now_ms);
		action_note_demotion(a, m, r->old_id, now_ms);
		client_impact_disconnected(a, now_ms);
		steps_done(r, SWITCH_UNPAUSE, now_ms);
	} else if (result == STEP_DOWN_REFUSED && r->down.how == STEP_DOWN_BARE) {
		steps_enter(r, SWITCH_DISCONNECT, now_ms);
	} else if (result == STEP_DOWN_UNCONFIRMED && now_ms - r->since_ms > OLD_MASTER_MS) {
		skip_old_master(a, now_ms);
	} else {
		r->down.how = result == STEP_DOWN_REFUSED ? STEP_DOWN_BARE : r->down.how;
		steps_resend_at(r, result == STEP_DOWN_UNCONFIRMED ? now_ms + RETRY_MS : 0);
	}
}

static enum sentinel_stage stage_after_rejoin(const struct action *a, const struct model *m)
{
	return action_rewrite_policy(a, m) == REWRITE_NEVER ? SWITCH_CLEANUP : SWITCH_REWRITE;
}

enum sentinel_stage sentinel_stage_after_unpause(const struct action *a, const struct model *m)
{
	return a->switchover->sentinel->was_parked ? SWITCH_REJOIN : stage_after_rejoin(a, m);
}

bool sentinel_rejoin_next(struct action *a, const struct model *m, int64_t now_ms,
			  struct action_command *out)
{
	const struct steps *r = a->switchover->steps;

	if (!steps_is_due(r, now_ms))
		return false;
	struct consent_answer answer = action_may_change(a, m, CHANGE_FOLLOW, r->old_id, r->new_id);

	if (answer.verdict != CONSENT_GIVEN) {
		handle_obstacle(a, m, answer, now_ms);
		return false;
	}
	steps_replicaof_command(out, r->old_id, &model_node(m, r->new_id)->addr);
	return steps_send(a, SWITCH_REJOIN, false, now_ms);
}

/* After a failure, the verification finds the old master parked, and repeats the command. */
void sentinel_rejoin_replied(struct action *a, const struct model *m, enum answer answer,
			     int64_t now_ms)
{
	if (answer == ANSWER_OK)
		steps_done(a->switchover->steps, stage_after_rejoin(a, m), now_ms);
	else
		skip_old_master(a, now_ms);
}
