/* What is in a key frame: every member of every struct of the model, with how it is written or why it
 * is not. The names are the format: a member that is renamed is another one. */
#include "io/recording/keyframe_fields.h"

#include "model/endpoint/client_endpoint.h"
#include "model/failover/failovers.h"
#include "model/lost_writes/lost_writes.h"
#include "model/plan/relation.h"
#include "model/probe/probe.h"
#include "model/retired_targets.h"
#include "model/sentinel/agreement.h"
#include "model/short_names.h"

/* --- failovers' records ----------------------------------------------------------------------- */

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

/* --- groups and deployments ------------------------------------------------------------------- */

static const struct state_field fields_listed[] = {
	INT(listed_facts, addr_digest, 0, INT64_MAX),
	TEXT(listed_facts, run_id),
	INT(listed_facts, flags, 0, UINT32_MAX),
#define X(kind, member, name) FACT(listed_facts, member),
	LISTED_NUMBERS(X)
#undef X
	ENUM(listed_facts, role_reported, role),
	WIDE(listed_facts, master_link_ok),
	TEXT(listed_facts, voted_leader),
};
RECORD_OF(listed, listed_facts, NULL);

static void take_instance(void *owner, const void *older)
{
	((struct member_view *)owner)->facts = listed_facts_of(older);
}

static const struct state_hook older_instance = { .take_older = take_instance };

static const struct state_field fields_member_view[] = {
	NODE(member_view, node_id),
	NODE(member_view, sentinel_id),
	TIME(member_view, at_ms),
	{ .name = "facts", .members = "", .type = STATE_RECORD, .record = &state_record_instance,
	  .hook = &older_instance },
	{ .name = "listed", .members = "facts", .type = STATE_RECORD, .record = &state_record_listed,
	  .offset = offsetof(struct member_view, facts), .size = sizeof(struct listed_facts) },
};
RECORD_OF(member_view, member_view, NULL);

static const struct state_field fields_duplicate_entry[] = {
	RECORD(duplicate_entry, first, endpoint),
	RECORD(duplicate_entry, second, endpoint),
};
RECORD_OF(duplicate_entry, duplicate_entry, NULL);

static const struct state_field fields_view[] = {
	NODE(sentinel_view, sentinel_id),
	TIME(sentinel_view, at_ms),
	TIME(sentinel_view, switched_ms),
	TIME(sentinel_view, freed_ms),
	BOOL(sentinel_view, is_outvoted),
	BOOL(sentinel_view, is_foreign),
	RECORD(sentinel_view, facts, instance),
	LIST(sentinel_view, replicas, replica_count, replica_cap, member_view),
	LIST(sentinel_view, peers, peer_count, peer_cap, member_view),
	TIGHT_LIST(sentinel_view, duplicates, duplicate_count, duplicate_entry),
	TIME(sentinel_view, replicas_at_ms),
	TIME(sentinel_view, peers_at_ms),
	RECORD(sentinel_view, ckquorum, ckquorum),
	TIME(sentinel_view, ckquorum_at_ms),
#define X(field, json, title, binding, grave)                                                      \
	{ .name = "dissents: " title, .members = "dissent_ms", .type = STATE_TIME,                 \
	  .offset = offsetof(struct sentinel_view, dissent_ms) + (field) * sizeof(int64_t),        \
	  .size = sizeof(int64_t) },
	AGREEMENT_FIELDS(X)
#undef X
};
RECORD_OF(view, sentinel_view, NULL);

static const struct state_field fields_failover[] = {
	ENUM(failover, phase, failover_phase),
	TIME(failover, started_ms),
	TIME(failover, phase_ms),
	BOOL(failover, phase_found),
	TIME(failover, ended_ms),
	NODE(failover, leader_id),
	NODE(failover, selected_id),
	TIME(failover, role_master_ms),
	TEXT(failover, abort_reason),
};
RECORD_OF(failover, failover, NULL);

static const struct state_field fields_probe_outage[] = {
	TIME(probe_outage, first_failed_ms),
	TIME(probe_outage, first_good_ms),
	INT(probe_outage, wall_ms, -STATE_LIMIT, STATE_LIMIT),
	INT(probe_outage, failed, 0, STATE_LIMIT),
	FACT(probe_outage, lost),
	TEXT(probe_outage, reason),
};
RECORD_OF(probe_outage, probe_outage, NULL);

static const struct state_field fields_probe[] = {
	BOOL(probe, on),
	TIME(probe, since_ms),
	TIME(probe, at_ms),
	NODE(probe, node_id),
	INT(probe, acknowledged, 0, STATE_LIMIT),
	INT(probe, failed, 0, STATE_LIMIT),
	INT(probe, lost, 0, STATE_LIMIT),
	FACT(probe, latency_us),
	TEXT(probe, barred),
	ARRAY(probe, outages, outage_count, probe_outage),
};
RECORD_OF(probe, probe, NULL);

/* What is kept is in the memory of the process that keeps it: a recording has the numbers alone. */
static const struct state_field fields_kept_facts[] = {
	ENUM(kept_facts, state, kept_state),
	INT_AS("parting", kept_facts, divergence_id, 0, STATE_LIMIT),
	NOT_SAVED("group_id", "the one that it is in"),
	NODE(kept_facts, old_master_id),
	NODE(kept_facts, new_master_id),
	INT(kept_facts, writes, 0, STATE_LIMIT),
	INT(kept_facts, bytes, 0, STATE_LIMIT),
	FACT(kept_facts, lost_bytes),
	BOOL(kept_facts, lost_at_least),
	INT(kept_facts, left, 0, STATE_LIMIT),
	TIME(kept_facts, since_ms),
	TIME(kept_facts, until_ms),
	INT(kept_facts, deadline_wall_ms, 0, STATE_LIMIT),
	TEXT(kept_facts, why),
};
RECORD_OF(kept_facts, kept_facts, NULL);

static const struct state_field fields_kept_writes[] = {
	RECORD(kept_writes, facts, kept_facts),
	TEXT(kept_writes, old_master),
	TEXT(kept_writes, new_master),
	RECORD(kept_writes, branch, stream_position),
	ENUM_AS("told", kept_writes, logged_state, kept_state),
	TIME_AS("told_ms", kept_writes, logged_ms),
	INT_AS("told_writes", kept_writes, logged_writes, 0, STATE_LIMIT),
	INT_AS("told_lost", kept_writes, logged_lost_bytes, 0, STATE_LIMIT),
};
RECORD_OF(kept_writes, kept_writes, NULL);

static const struct state_field fields_group_writes[] = {
	BOOL(group_writes, looked),
	BOOL(group_writes, refused),
	BOOL(group_writes, said),
	INT(group_writes, said_causes, 0, INT32_MAX),
	TIME(group_writes, since_ms),
	TIME(group_writes, said_ms),
};
RECORD_OF(group_writes, group_writes, NULL);

static const struct state_field fields_past_obstacle[] = {
	NODE(past_obstacle, barred_id),
	INT(past_obstacle, quorum, 0, INT32_MAX),
};
RECORD_OF(past_obstacle, past_obstacle, NULL);

static const struct state_field fields_comeback[] = {
	NODE(comeback, master_id),
	NODE(comeback, left_id),
	TEXT(comeback, run_id),
	TIME(comeback, counted_ms),
	INT(comeback, last_count, COMEBACK_UNCOUNTED, COMEBACK_CLIENTS_MAX),
	INT(comeback, first_count, 0, COMEBACK_CLIENTS_MAX),
	INT(comeback, write_polls, 0, COMEBACK_CLIENTS_MAX),
	INT(comeback, clients, 0, COMEBACK_CLIENTS_MAX),
	INT(comeback, earlier_clients, 0, COMEBACK_CLIENTS_MAX),
	INT(comeback, established, 0, COMEBACK_CLIENTS_MAX),
	TIME(comeback, established_ms),
	INT(comeback, redoubts, 0, COMEBACK_CLIENTS_MAX),
	TIME(comeback, listed_ms),
	INT(comeback, listed_total, 0, COMEBACK_CLIENTS_MAX),
	FACT(comeback, changes),
	TIME(comeback, written_ms),
	INT(comeback, writing_looks, 0, STATE_LIMIT),
	TIME(comeback, began_ms),
	TIME(comeback, ended_ms),
	INT(comeback, before, COMEBACK_UNCOUNTED, COMEBACK_CLIENTS_MAX),
	INT(comeback, looks_before, 0, STATE_LIMIT),
	TIME(comeback, held_ms),
	INT(comeback, writers, 0, COMEBACK_CLIENTS_MAX),
	BOOL(comeback, has_password),
	BOOL(comeback, had_password),
	BOOL(comeback, has_events),
	BOOL(comeback, had_events),
	BOOL(comeback, lacks_user),
	INT(comeback, lacked_database, 0, STATE_LIMIT),
	BOOL(comeback, is_out),
	BOOL(comeback, is_held),
	BOOL(comeback, has_failed),
	BOOL(comeback, awaits_write),
};
RECORD_OF(comeback, comeback, NULL);

static const struct state_field fields_loss_record[] = {
	INT(loss_record, verdict, 0, VERDICT_LOST),
	TIME(loss_record, at_ms),
	TIME(loss_record, from_ms),
	INT(loss_record, bytes, 0, STATE_LIMIT),
	INT(loss_record, keys_after, 0, STATE_LIMIT),
	INT(loss_record, more_keys, 0, STATE_LIMIT),
	INT(loss_record, more_bytes, 0, STATE_LIMIT),
	TIME(loss_record, acked_until_ms),
	RECORD(loss_record, lost, data_set),
	RECORD(loss_record, fork, stream_position),
	TEXT(loss_record, backup),
	BOOL(loss_record, is_restart),
	BOOL(loss_record, is_after_return),
	BOOL(loss_record, is_announced),
	BOOL(loss_record, is_acknowledged),
	BOOL(loss_record, is_remainder),
	BOOL(loss_record, is_span_open),
	BOOL(loss_record, is_unseen),
	BOOL(loss_record, is_final),
	BOOL(loss_record, has_backup_loaded),
};
RECORD_OF(loss_record, loss_record, NULL);

static const struct state_field fields_loss[] = {
	NODE(loss, master_id),
	TEXT(loss, run_id),
	TIME(loss, first_ms),
	TIME(loss, at_ms),
	FACT(loss, keys),
	FACT(loss, expiring),
	FACT(loss, ttl_ms),
	FACT(loss, gone),
	RECORD(loss, served, data_set),
	FACT(loss, unsaved),
	TIME(loss, saved_ms),
	FACT(loss, saved_keys),
	TIME(loss, shrunk_ms),
	TIME(loss, doubt_ms),
	NODE(loss, old_master_id),
	INT(loss, cutover_stream, 0, MARGIN_ALL),
	RECORD(loss, acknowledged, stream_position),
	RECORD(loss, earlier, loss_record),
	RECORD(loss, record, loss_record),
	ENUM(loss, cause, loss_cause),
	TIME(loss, since_ms),
	FACT(loss, before),
	TIME(loss, drop_ms),
	TIME(loss, full_ms),
	INT(loss, drop_slots, 0, SLOT_COUNT),
	TEXT(loss, old_run_id),
	INT(loss, old_stream, 0, MARGIN_ALL),
	BOOL(loss, is_out_of_sight),
	BOOL(loss, old_master_hung),
	BOOL(loss, dumps_only),
	BOOL(loss, dump_unread),
	FACT(loss, dump_saved_s),
};
RECORD_OF(loss, loss, NULL);

static const struct state_field fields_redundancy[] = {
	BOOL(redundancy, is_known),
	BOOL(redundancy, is_configured),
	BOOL(redundancy, has_no_slots),
	INT(redundancy, wanted, 0, INT32_MAX),
	TIME(redundancy, known_ms),
	TIME(redundancy, accepted_ms),
	INT(redundancy, seen, 0, INT32_MAX),
	TIME(redundancy, seen_ms),
};
RECORD_OF(redundancy, redundancy, NULL);

static const struct state_field fields_logged_problem[] = {
	TEXT(logged_problem, name),
	TEXT(logged_problem, summary),
	NODE(logged_problem, node_id),
	BOOL(logged_problem, is_told),
	BOOL(logged_problem, has_subject),
	TIME(logged_problem, first_ms),
	TIME(logged_problem, last_ms),
};
RECORD_OF(logged_problem, logged_problem, NULL);

static const struct state_field fields_problem_log[] = {
	SHORT_LIST(problem_log, items, count, logged_problem, PROBLEM_LOG_MAX),
};
RECORD_OF(problem_log, problem_log, NULL);

static const struct state_field fields_contact[] = {
	BOOL(contact, is_lost),
	BOOL(contact, is_logged),
	TIME(contact, since_ms),
	TIME(contact, heard_ms),
	TIME(contact, back_ms),
};
RECORD_OF(contact, contact, NULL);

static const struct state_field fields_gap[] = {
	TIME(gap, from_ms),
	TIME(gap, to_ms),
	BOOL(gap, is_unexamined),
};
RECORD_OF(gap, gap, NULL);

static const struct state_field fields_group[] = {
	INT(group, id, 1, UINT32_MAX),
	NOT_SAVED("deployment_id", "the one that it is in"),
	TEXT(group, name),
	NODE(group, master_id),
	INT(group, first_slot, 0, SLOT_COUNT),
	INT(group, letter, 0, UINT16_MAX),
	NODES(group, member_ids, member_count, member_cap),
	LIST(group, views, view_count, view_cap, view),
	LIST(group, replicas, replica_count, replica_cap, member_view),
	LIST(group, peers, peer_count, peer_cap, member_view),
	RECORD(group, ckquorum, ckquorum),
	NODE(group, ckquorum_from),
	TIME(group, ckquorum_at_ms),
	RECORD(group, failover, failover),
	RECORD(group, loss, loss),
	RECORD(group, redundancy, redundancy),
	NODE(group, led_by),
	OPTIONAL(group, probe, probe),
	SHORT_LIST(group, kept, kept_count, kept_writes, LOST_WRITES_ENTRIES_MAX),
	TIME(group, disagreement_ms),
	TIME(group, split_ms),
	TIME(group, epoch_ms),
	NODE(group, stray_id),
	TIME(group, gone_since_ms),
	TEXT(group, rival_name),
	TEXT(group, rival_addr),
	TIME(group, rival_ms),
	RECORD(group, writes, group_writes),
	RECORD(group, comeback, comeback),
	RECORD(group, past_obstacle, past_obstacle),
	NODE(group, blocked_lookup_id),
	TIME(group, usual_errors_ms),
	RECORD(group, problem_log, problem_log),
	OPTIONAL(group, peaks, peaks),
	NOT_SAVED("judged judged_bytes judged_change judged_ms member_change", "worked out again"),
	NOT_SAVED("next_in_bucket", "an index"),
};
RECORD_OF(group, group, NULL);

static const char *check_cluster(void *object)
{
	struct cluster *c = object;
	c->assigned = 0;
	for (size_t slot = 0; slot < SLOT_COUNT; slot++) {
		if (c->owner[slot] == UINT16_MAX)
			continue;
		if (c->owner[slot] >= c->owner_count)
			return "a slot's owner is not among the cluster's owners";
		c->assigned++;
	}
	return NULL;
}

static const struct state_field fields_slot_move[] = {
	NODE(slot_move, from),
	NODE(slot_move, to),
	INT(slot_move, untold, 0, UINT32_MAX),
	ARRAY(slot_move, ranges, range_count, slot_range),
	INT(slot_move, total, 0, UINT32_MAX),
	TIME(slot_move, since_ms),
	TIME(slot_move, last_ms),
};
RECORD_OF(slot_move, slot_move, NULL);

static const struct state_field fields_slot_migration[] = {
	TEXT(slot_migration, name),
	NODE(slot_migration, from),
	NODE(slot_migration, to),
	ARRAY(slot_migration, ranges, range_count, slot_range),
	INT(slot_migration, slots, 0, SLOT_COUNT),
	TEXT(slot_migration, state),
	TEXT(slot_migration, message),
	FACT(slot_migration, remaining_bytes),
	TIME(slot_migration, since_ms),
	TIME(slot_migration, heard_ms),
	TIME(slot_migration, over_ms),
	FACT(slot_migration, first_keys),
	TIME(slot_migration, first_keys_ms),
	FACT(slot_migration, last_keys),
	TIME(slot_migration, last_keys_ms),
	TIME(slot_migration, progress_ms),
	FACT(slot_migration, target_bytes),
};
RECORD_OF(slot_migration, slot_migration, NULL);

static const struct state_field fields_slot_heat[] = {
	TIME(slot_heat, at_ms),
	ENUM(slot_heat, refused, server_error),
#define LINE(n, i) { .name = n, .members = "by_slot", .type = STATE_BYTES, .hook = &state_hook_slot_figures, .index = (i) }
	LINE("keys", HEAT_KEYS),
	LINE("load", HEAT_LOAD),
	LINE("cpu", HEAT_CPU),
	LINE("told", HEAT_TOLD_MS),
#undef LINE
};
RECORD_OF(slot_heat, slot_heat, NULL);

static const struct state_field fields_bus_wait[] = {
	NODE(bus_wait, node_id),
	RECORD(bus_wait, peer, endpoint),
	INT(bus_wait, bus_port, 0, UINT16_MAX),
	BOOL(bus_wait, is_handshake),
	TIME(bus_wait, first_ms),
	TIME(bus_wait, last_ms),
};
RECORD_OF(bus_wait, bus_wait, NULL);

static const struct state_field fields_bus_ping[] = {
	NODE(bus_ping, node_id),
	INT(bus_ping, port, 0, UINT16_MAX),
	BOOL(bus_ping, is_flagged),
	TIME(bus_ping, sent_ms),
};
RECORD_OF(bus_ping, bus_ping, NULL);

static const struct state_field fields_bus_report[] = {
	NODE(bus_report, by),
	TIME(bus_report, at_ms),
	TIME(bus_report, oldest_pong_ms),
	LIST(bus_report, pings, ping_count, ping_cap, bus_ping),
};
RECORD_OF(bus_report, bus_report, NULL);

static const struct state_field fields_logged_cause[] = {
	INT(logged_cause, kind, 0, UINT8_MAX),
	INT(logged_cause, size, 0, UINT32_MAX),
	TIME(logged_cause, first_ms),
	TIME(logged_cause, last_ms),
	TEXT(logged_cause, text),
};
RECORD_OF(logged_cause, logged_cause, NULL);

static const struct state_field fields_cluster[] = {
	NODES(cluster, owners, owner_count, owner_cap),
	BYTES("owner", "owner", slot_owners),
	NOT_SAVED("assigned spares spare_count spare_cap spares_change votes votes_change shares", "counted from owner"),
	TIME(cluster, nodes_at_ms),
	BOOL(cluster, mapped),
	TIME(cluster, given_ms),
	TIGHT_LIST(cluster, moves, move_count, slot_move),
	INT(cluster, resharded, 0, STATE_LIMIT),
	TIGHT_LIST(cluster, migrations, migration_count, slot_migration),
	OPTIONAL(cluster, heat, slot_heat),
	BOOL(cluster, down),
	TIME(cluster, down_since_ms),
	TIME(cluster, outage_ms),
	TIME(cluster, uncreated_ms),
	BOOL(cluster, state_due),
	NOT_SAVED("said said_ms said_by said_members", "a replay reads each answer whole"),
	INT(cluster, epoch, 0, STATE_LIMIT),
	TEXT(cluster, dead_id),
	TIME(cluster, dead_id_ms),
	BOOL(cluster, hides_members),
	NODE(cluster, dead_id_master),
	TEXT(cluster, lost_owner),
	INT(cluster, lost_owner_slots, 0, SLOT_COUNT),
	TIME(cluster, owner_failed_ms),
	RECORD(cluster, bus_wait, bus_wait),
	SHORT_LIST(cluster, reports, report_count, bus_report, BUS_REPORTS_MAX),
	TIME(cluster, reports_wanted_ms),
};
RECORD_OF(cluster, cluster, check_cluster);

static const struct state_field fields_former_member[] = {
	RECORD(former_member, addr, endpoint),
	BOOL(former_member, is_sentinel),
	TIME(former_member, joined_ms),
	TEXT(former_member, host_name),
};
RECORD_OF(former_member, former_member, NULL);

static const struct state_field fields_deployment[] = {
	NOT_SAVED("id", "its place"),
	ENUM(deployment, kind, deployment_kind),
	TEXT(deployment, name),
	INT(deployment, profile, 0, UINT32_MAX),
	BOOL(deployment, named),
	BOOL(deployment, name_settled),
	INT(deployment, named_after_id, 0, UINT32_MAX),
	BOOL(deployment, gone),
	BOOL(deployment, regroup),
	BOOL(deployment, judge),
	TIME(deployment, listed_ms),
	TIME(deployment, complete_ms),
	TIME(deployment, settling_ms),
	NOT_SAVED("plan", "derived again"),
	NOT_SAVED("causes", "found again"),
	TIME(deployment, cause_ended_ms),
	SHORT_LIST(deployment, logged_causes, logged_cause_count, logged_cause, LOGGED_CAUSES_MAX),
	RECORD(deployment, contact, contact),
	ARRAY(deployment, gaps, gap_count, gap),
	BOOL(deployment, has_pacemaker),
	RECORD(deployment, virtual_ip, endpoint),
	BOOL(deployment, past_told),
	RECORD(deployment, problem_log, problem_log),
	POINTERS(deployment, groups, group_count, group_cap, group),
	NOT_SAVED("member_ids member_count member_cap", "the nodes say whose they are"),
	SHORT_LIST(deployment, former, former_count, former_member, FORMER_MEMBERS_MAX),
	INT(deployment, sentinels_wanted, 0, MEMBERS_MAX),
	NOT_SAVED("names has_plain_names", "caches"),
	BOOL(deployment, full),
	OPTIONAL(deployment, cluster, cluster),
	OPTIONAL(deployment, roll, roll_goal),
	OPTIONAL(deployment, peaks, peaks),
	LIST(deployment, earlier_peaks, earlier_peak_count, earlier_peak_cap, earlier_peaks),
	NOT_SAVED("outage_checkpoint", "worked out again"),
	NOT_SAVED("seed_ids seeds_change found_answers", "found again"),
};
RECORD_OF(deployment, deployment, NULL);

/* --- the model -------------------------------------------------------------------------------- */

#define ENUM_NAMES(id, size, ...)                                                                  \
	static const char *const names_##id[] = { __VA_ARGS__ };                                   \
	_Static_assert(COUNT(names_##id) == (size), "a value of the enum has no name here");       \
	const struct state_enum state_enum_##id = { #id, names_##id, COUNT(names_##id) }

#define X(id, name) name,
ENUM_NAMES(question, ASK_COUNT, QUESTIONS(X));
#undef X
ENUM_NAMES(link_state, LINK_PROTOCOL + 1, "none", "resolving", "connecting", "up", "failed", "lost",
	   "silent", "auth-error", "protocol");
ENUM_NAMES(link_cause, LINK_CAUSE_COUNT, "none", "other", "refused", "wants-tls", "no-tls", "authority", "name",
	   "authority-and-name", "own-certificate", "proxy", "lookup", "hung", "descriptors");
ENUM_NAMES(server_error, ERROR_PAUSED + 1, "none", "other", "noauth", "wrongpass", "no-password-set",
	   "noperm", "loading", "busy", "masterdown", "readonly", "clusterdown", "inprog",
	   "nogoodslave", "noquorum", "unknown-command", "denied", "maxclients", "tls", "misconf",
	   "paused");
ENUM_NAMES(server_mode, MODE_SENTINEL + 1, "unknown", "standalone", "cluster", "sentinel");
ENUM_NAMES(role, ROLE_SENTINEL + 1, "unknown", "master", "replica", "sentinel");
ENUM_NAMES(deployment_kind, KIND_REPLICATION + 1, "unknown", "sentinel", "cluster", "replication");
ENUM_NAMES(failover_phase, PHASE_ABORTED + 1, "none", "try", "elected", "select", "selected",
	   "promotion", "reconf", "ended", "aborted");
ENUM_NAMES(failover_cause, CAUSE_REDOUBT + 1, "unknown", "crash", "manual", "redoubt");
ENUM_NAMES(starter_state, STARTER_SILENT + 1, "none", "sought", "found", "gone", "refused", "crowded",
	   "silent");
ENUM_NAMES(loss_cause, LOSS_DOUBT + 1, "none", "restart", "failover", "deleted", "hint", "doubt");
ENUM_NAMES(kept_state, LOST_WRITES_ELSEWHERE + 1, "nothing", "growing", "complete", "partly", "lost", "given-back",
	   "saved", "dismissed", "elsewhere");
#define X(id, name) name,
ENUM_NAMES(event_what, EVENT_WHAT_COUNT, EVENT_WHATS(X));
#undef X
ENUM_NAMES(severity, SEVERITY_CRITICAL + 1, "info", "notice", "warning", "critical");

/* --- the whole --------------------------------------------------------------------------------- */

static const struct state_field fields_alerts[] = {
#define X(key, member, standard, least, most, help)                                                \
	{ MEMBER(alerts, member), .type = STATE_INT, .low = 0, .high = (most), .fallback = (standard) },
	ALERTS(X)
#undef X
	TEXT(alerts, muted),
};
RECORD_OF(alerts, alerts, NULL);

static const struct state_field fields_zone[] = {
	INT(zone, profile, 0, UINT32_MAX),
	TEXT(zone, name),
	TEXT(zone, pattern),
};
RECORD_OF(zone, zone, NULL);

static const struct state_field fields_named_manager[] = {
	INT(named_manager, profile, 0, UINT32_MAX),
	TEXT(named_manager, name),
};
RECORD_OF(named_manager, named_manager, NULL);

static const struct state_field fields_acked_fault[] = {
	TEXT(acked_fault, name),
	NODE(acked_fault, node_id),
};
RECORD_OF(acked_fault, acked_fault, NULL);

static const struct state_field fields_ack[] = {
	INT(ack, deployment_id, 0, UINT32_MAX),
	INT(ack, group_id, 0, UINT32_MAX),
	NODE(ack, node_id),
	TEXT(ack, kind),
	ARRAY(ack, faults, fault_count, acked_fault),
	INT(ack, health, HEALTH_OK, HEALTH_CRITICAL),
	INT(ack, noted_wall_ms, -STATE_LIMIT, STATE_LIMIT),
	TIME(ack, until_ms),
	INT(ack, until_wall_ms, -STATE_LIMIT, STATE_LIMIT),
	TIME(ack, seen_ms),
	TEXT(ack, by),
};
RECORD_OF(ack, ack, NULL);

static const struct state_field fields_retired_target[] = {
	RECORD(retired_target, addr, endpoint),
	NODE(retired_target, node_id),
	INT(retired_target, deployment_id, 0, INT32_MAX),
	BOOL(retired_target, is_sentinel),
};
RECORD_OF(retired_target, retired_target, NULL);

static const struct state_field fields_relation_side[] = {
	RECORD(relation_side, master, endpoint),
	RECORD(relation_side, target, endpoint),
};
RECORD_OF(relation_side, relation_side, NULL);

static const struct state_field fields_relation[] = {
	INT(relation, kind, 0, ANSWER_SEPARATE),
	INT(relation, profile, 0, UINT32_MAX),
	RECORD(relation, one, relation_side),
	RECORD(relation, other, relation_side),
};
RECORD_OF(relation, relation, NULL);

static const struct state_field fields_model[] = {
	/* First: ids are checked against them. */
	BYTES("node ids", "node_count node_cap", node_ids),
	BYTES("forwards", "forwards forward_cap", forwards),
	ITEMS("nodes", "nodes", node, nodes),
	NOT_SAVED("dead dead_count dead_cap", "empty between two observations"),
	POINTERS(model, deployments, deployment_count, deployment_cap, deployment),
	INT(model, next_group_id, 0, INT32_MAX),
	NOT_SAVED("listener", "the same in every model"),
	NOT_SAVED("groups", "an index"),
	NOT_SAVED("keys", "an index; the keys are their nodes'"),
	NOT_SAVED("addresses keys_moved", "a cache"),
	NOT_SAVED("lost_addrs", "an index; the nodes' addresses and keys say it"),
	INT(model, scope, 0, UINT32_MAX),
	BYTES("event capacity", "events", event_capacity),
	NOT_SAVED("changed merged heard_id", "of one observation"),
	NOT_SAVED("change state_change", "for what is worked out again"),
	TIME(model, now_ms),
	INT(model, wall_ms, -STATE_LIMIT, STATE_LIMIT),
	RECORD(model, alerts, alerts),
	LIST(model, zones, zone_count, zone_cap, zone),
	LIST(model, managers, manager_count, manager_cap, named_manager),
	NOT_SAVED("rewrite_policies", "a setting of this process"),
	NOT_SAVED("rewrite_policy_count", "a setting of this process"),
	BOOL(model, has_labels),
	LIST(model, acks, ack_count, ack_cap, ack),
	SHORT_LIST(model, endpoints, endpoint_count, client_endpoint, CLIENT_ENDPOINTS_MAX),
	{ MEMBER(model, late_after_ms), .type = STATE_INT, .high = STATE_LIMIT },
	{ MEMBER(model, poll_lag_ms), .type = STATE_INT, .high = INT32_MAX },
	{ MEMBER(model, leave_after_ms), .type = STATE_INT, .high = STATE_LIMIT, .fallback = 30000 },
	{ MEMBER(model, keep_policy), .type = STATE_INT, .high = KEEP_NEVER, .fallback = KEEP_ALWAYS },
	INT_AS("keeps_nodes_in_gaps", model, rules, RULES_1_4, RULES_CURRENT),
	LIST(model, retired, retired_count, retired_cap, retired_target),
	LIST(model, relations, relation_count, relation_cap, relation),
	TIME(model, swept_ms),
	NOT_SAVED("imported_copies", "the nodes' records are"),
	NOT_SAVED("adopted", "its events and failovers are"),
	ITEMS("failovers", "failovers failover_first failover_count failover_cap", failover_record,
	      failovers),
	INT(model, last_failover_id, 0, INT32_MAX),
	NOT_SAVED("log_imports", "it only requests a key frame"),
	NOT_SAVED("history_doubts", "it only requests a key frame"),
	INT(model, failovers_live, 0, FAILOVERS_MAX),
	NODE(model, role_changed_id),
	TIME(model, last_as_master_ms),
};
const struct state_record state_model = { "model", sizeof(struct model), fields_model,
					  COUNT(fields_model), NULL };

/* --- events ------------------------------------------------------------------------------------ */

static const struct state_field fields_event_source[] = {
	STRING(event_source, addr),
	TIME(event_source, mono_ms),
};
RECORD_OF(event_source, event_source, NULL);

#define NUMBER(i)                                                                                  \
	{ .name = "number " #i, .members = "n", .type = STATE_INT, .low = -STATE_LIMIT,            \
	  .high = STATE_LIMIT, .offset = offsetof(struct event, n) + (i) * sizeof(int64_t),        \
	  .size = sizeof(int64_t) }
static const struct state_field fields_event[] = {
	INT(event, seq, 1, INT64_MAX),
	INT(event, generation, 0, INT64_MAX),
	NOT_SAVED("kind", "its name says it"),
	NOT_SAVED("brief", "found again from the event that ended it"),
	ENUM(event, severity, severity),
	INT(event, deployment_id, 0, UINT32_MAX),
	INT(event, node_id, 0, UINT32_MAX),
	INT(event, group_id, 0, UINT32_MAX),
	TIME(event, mono_ms),
	INT(event, wall_ms, -STATE_LIMIT, STATE_LIMIT),
	TIME(event, last_ms),
	STRING(event, name),
	STRING(event, deployment),
	STRING(event, subject),
	STRING(event, addr),
	STRING(event, detail),
	ENUM(event, what, event_what),
	NUMBER(0), NUMBER(1), NUMBER(2),
	STRING(event, about),
	INT(event, servers, 0, UINT32_MAX),
	STRING(event, others),
	STRING(event, evidence),
	INT(event, inserted_at, 0, INT64_MAX),
	SHORT_LIST(event, sources, source_count, event_source, EVENT_SOURCES_MAX),
	INT(event, source_total, 0, UINT32_MAX),
};
RECORD_OF(event, event, NULL);

static const struct state_field fields_event_changes[] = {
	INT(event_changes, generation, 0, INT64_MAX),
	INT(event_changes, last_seq, 0, INT64_MAX),
	BOOL(event_changes, has_what),
	ITEMS("events", "events count since log", event, event_changes),
};
const struct state_record state_event_changes = { "event_changes", sizeof(struct event_changes),
						  fields_event_changes,
						  COUNT(fields_event_changes), NULL };

const struct state_record *const state_records[] = {
	&state_record_sync, &state_record_phase, &state_record_relayed, &state_record_in_step, &state_record_link_age,
	&state_record_offset_mark,
	&state_record_lag_meter, &state_record_loss, &state_record_redundancy, &state_record_acked_fault,
	&state_record_stream_position, &state_record_data_set, &state_record_copy_record, &state_record_loss_record,
	&state_model, &state_record_deployment, &state_record_cluster, &state_record_group, &state_record_probe, &state_record_probe_outage, &state_record_kept_writes, &state_record_kept_facts, &state_record_failover,
	&state_record_view, &state_record_member_view, &state_record_listed, &state_record_duplicate_entry,
	&state_record_node, &state_record_series, &state_record_refusal,
	&state_record_link, &state_record_member, &state_record_fail_claim, &state_record_claim_echo, &state_record_slot_move,
	&state_record_bus_ping, &state_record_bus_report, &state_record_logged_cause,
	&state_record_slot_migration, &state_record_slot_heat, &state_record_certificate, &state_record_certificate_dates,
	&state_record_load, &state_record_load_span, &state_record_load_detail, &state_record_load_log, &state_record_slow_call,
	&state_record_command_use, &state_record_command_uses, &state_record_load_stop, &state_record_fsync_waits,
	&state_record_command_stat, &state_record_node_rates,
	&state_record_knocks, &state_record_node_denials, &state_record_node_surges, &state_record_surge, &state_record_node_pressure,
	&state_record_counter_growth, &state_record_streak,
	&state_record_client_endpoint, &state_record_endpoint_spec, &state_record_destination,
	&state_record_error_run, &state_record_culprit, &state_record_capture, &state_record_group_writes,
	&state_record_comeback, &state_record_node_answer, &state_record_retired_target, &state_record_saved_role,
	&state_record_past_obstacle, &state_record_peaks, &state_record_earlier_peaks,
	&state_record_stale_replica, &state_record_relation, &state_record_relation_side,
	&state_record_clients, &state_record_application, &state_record_connection,
	&state_record_load_past, &state_record_load_point, &state_record_past_stop,
	&state_record_open_slot, &state_record_slot_range, &state_record_logged_problem, &state_record_problem_log, &state_record_contact, &state_record_gap,
	&state_record_client_name, &state_record_monitors, &state_record_unread_answers, &state_record_client_growth,
	&state_record_command_traits, &state_record_described_command,
	&state_record_leak, &state_record_script, &state_record_setting, &state_record_role_commands, &state_record_node_settings, &state_record_compared, &state_record_bus_wait,
	&state_record_node_labels,
	&state_record_cluster_info, &state_record_role, &state_record_ckquorum, &state_record_instance, &state_record_info,
	&state_record_info_replica, &state_record_endpoint, &state_record_failover_record, &state_record_failover_replica,
	&state_record_failover_observer, &state_record_failover_starter, &state_record_starter, &state_record_alerts, &state_record_zone, &state_record_named_manager, &state_record_ack, &state_event_changes, &state_record_event,
	&state_record_roll_goal, &state_record_roll_mark, &state_record_former_member,
	&state_record_event_source,
};
const size_t state_record_count = COUNT(state_records);
