/* What a key frame has of groups and deployments. */
#include "model/sentinel/agreement.h"
#include "model/lost_writes/lost_writes.h"
#include "model/probe/probe.h"
#include "model/short_names.h"
#include "io/recording/keyframe_fields.h"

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
