/* What a key frame has of failovers' records. */
#include "model/failover/failovers.h"
#include "io/recording/keyframe_fields.h"

static const struct state_field fields_failover_replica[] = {
	NODE(failover_replica, node_id),
	TEXT(failover_replica, addr),
	FACT(failover_replica, offset),
	FACT(failover_replica, lag_bytes),
	{ MEMBER(failover_replica, link_up), .type = STATE_INT, .low = -1, .high = 1, .fallback = -1 },
	BOOL(failover_replica, reachable),
	TIME(failover_replica, sent_ms),
	TIME(failover_replica, done_ms),
};
RECORD_OF(failover_replica, failover_replica, NULL);

static const struct state_field fields_failover_observer[] = {
	NODE(failover_observer, node_id),
	TIME(failover_observer, sdown_ms),
	TIME(failover_observer, odown_ms),
	TIME(failover_observer, voted_ms),
	TIME(failover_observer, switched_ms),
};
RECORD_OF(failover_observer, failover_observer, NULL);

static const struct state_field fields_starter[] = {
	TEXT(starter_facts, addr),
	TEXT(starter_facts, name),
	TEXT(starter_facts, user),
	TEXT(starter_facts, library),
	TEXT(starter_facts, operator_name),
	TEXT(starter_facts, command),
	INT(starter_facts, idle_s, 0, INT32_MAX),
};
RECORD_OF(starter, starter_facts, NULL);

static const struct state_field fields_failover_starter[] = {
	ENUM(failover_starter, state, starter_state),
	ENUM(failover_starter, why, starter_state),
	TIME(failover_starter, sought_ms),
	INT(failover_starter, answered, 0, 3),
	TEXT(failover_starter, at),
	RECORD(failover_starter, client, starter),
	INT(failover_starter, others, 0, STARTERS_MAX),
};
RECORD_OF(failover_starter, failover_starter, NULL);

#define AT_STEP(m, step)                                                                           \
	(offsetof(struct failover_record, m) + (step) * sizeof(((struct failover_record *)0)->m[0]))
static const struct state_field fields_failover_record[] = {
	INT(failover_record, id, 1, UINT32_MAX),
	INT(failover_record, deployment_id, 0, UINT32_MAX),
	INT(failover_record, group_id, 0, UINT32_MAX),
	ENUM(failover_record, kind, deployment_kind),
	TEXT(failover_record, name),
	ENUM(failover_record, cause, failover_cause),
	INT(failover_record, origin, 0, FAILOVER_INFERRED_AFTER),
	INT(failover_record, logged_fate, 0, FATE_COUNT - 1),
	TEXT(failover_record, operator_name),
	TEXT(failover_record, manager),
	RECORD(failover_record, starter, failover_starter),
	WIDE(failover_record, epoch),
	WIDE(failover_record, asked_digest),
	NODE(failover_record, leader_id),
	NODE(failover_record, old_master_id),
	NODE(failover_record, new_master_id),
	TEXT(failover_record, leader),
	TEXT(failover_record, old_master),
	TEXT(failover_record, new_master),
	FACT(failover_record, old_offset),
	ENUM(failover_record, phase, failover_phase),
	TIME(failover_record, phase_ms),
#define X(step, title, help)                                                                       \
	{ .name = title, .members = "step_ms", .type = STATE_TIME, .offset = AT_STEP(step_ms, step), \
	  .size = sizeof(int64_t) },                                                               \
	{ .name = title " last", .members = "step_last_ms", .type = STATE_TIME,                    \
	  .offset = AT_STEP(step_last_ms, step), .size = sizeof(int64_t) },                        \
	{ .name = title " sources", .members = "step_sources", .type = STATE_INT,                  \
	  .offset = AT_STEP(step_sources, step), .size = sizeof(uint16_t), .high = UINT16_MAX },
	FAILOVER_STEPS(X)
#undef X
	INT(failover_record, wall_ms, -STATE_LIMIT, STATE_LIMIT),
	SHORT_LIST(failover_record, replicas, replica_count, failover_replica, FAILOVER_REPLICAS_MAX),
	INT(failover_record, replica_total, 0, STATE_NODE_IDS_MAX),
	FACT(failover_record, waited_ms),
	TIME(failover_record, served_ms),
	TIME(failover_record, gap_ms),
	TIME(failover_record, demoted_ms),
	BOOL(failover_record, old_lived),
	/* Older key frames call each loss of a master a crash. */
	{ MEMBER(failover_record, old_died), .type = STATE_INT, .high = 1, .fallback = 1 },
	BOOL(failover_record, old_locked),
	BOOL(failover_record, old_refused),
	BOOL(failover_record, old_was_replica),
	BOOL(failover_record, old_heard),
	BOOL(failover_record, old_unreachable),
	TIME(failover_record, old_silent_ms),
	FACT(failover_record, old_changes),
	TIME(failover_record, old_changes_ms),
	FACT(failover_record, stray_changes),
	BOOL(failover_record, old_wrote),
	TIME(failover_record, discarded_ms),
	BOOL(failover_record, loss_told),
	INT(failover_record, missed_bytes, 0, STATE_LIMIT),
	BOOL(failover_record, missed_told),
	INT(failover_record, verdict, 0, VERDICT_LOST),
	BOOL(failover_record, client_probed),
	TIME(failover_record, client_failed_ms),
	TIME(failover_record, client_good_ms),
	INT(failover_record, client_failed, 0, STATE_LIMIT),
	FACT(failover_record, client_lost),
	INT(failover_record, endpoints, 0, FOLLOW_DONE),
	TEXT(failover_record, busy_with),
	INT(failover_record, busy_ms, 0, STATE_LIMIT),
	FACT(failover_record, stray_bytes),
	FACT(failover_record, crash_bytes),
	FACT(failover_record, final_bytes),
	TIME(failover_record, replicated_ms),
	BOOL(failover_record, old_closed),
	SHORT_LIST(failover_record, observers, observer_count, failover_observer,
		   FAILOVER_OBSERVERS_MAX),
	NOT_SAVED("abort_cause", "its name says it"),
	TEXT(failover_record, abort_reason),
	INT(failover_record, first_seq, 0, INT64_MAX),
	INT(failover_record, last_seq, 0, INT64_MAX),
	BOOL(failover_record, over),
	TIME(failover_record, over_ms),
};

static const char *check_failover_record(void *object)
{
	struct failover_record *f = object;
	f->abort_cause = abort_cause_find(f->abort_reason);
	for (size_t i = 0; i < STEP_COUNT; i++)
		if (f->step_ms[i] != 0 && f->step_last_ms[i] < f->step_ms[i])
			return "a failover's step ends before it starts";
	return NULL;
}
RECORD_OF(failover_record, failover_record, check_failover_record);
