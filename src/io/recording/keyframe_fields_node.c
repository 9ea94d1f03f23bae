/* What a key frame has of nodes, and of what they say. */
#include <stdlib.h>

#include "base/mem.h"
#include "model/inventory/node_labels.h"
#include "model/node_settings.h"
#include "model/cluster/agreement_cluster.h"
#include "model/failover/failovers.h"
#include "model/series.h"
#include "io/recording/keyframe_fields.h"
#include "io/recording/legacy_fields.h"

/* --- facts ------------------------------------------------------------------------------------- */

static const struct state_field fields_endpoint[] = {
	INT(endpoint, port, 0, UINT16_MAX),
	TEXT(endpoint, host),
};
RECORD_OF(endpoint, endpoint, NULL);

static const struct state_field fields_info_replica[] = {
	RECORD(info_replica, addr, endpoint),
	TEXT(info_replica, state),
	FACT(info_replica, offset),
	FACT(info_replica, lag_s),
	FACT(info_replica, lag_records),
};
RECORD_OF(info_replica, info_replica, NULL);

static const struct state_field fields_info[] = {
	TEXT(info_facts, version),
	BOOL(info_facts, valkey),
	BOOL(info_facts, lists_modules),
	BOOL(info_facts, is_active_replica),
	INT(info_facts, program, 0, PROGRAM_COUNT - 1),
	INT(info_facts, provider, 0, PROVIDER_COUNT - 1),
	TEXT(info_facts, program_version),
	TEXT(info_facts, first_reader),
	TEXT(info_facts, second_reader),
	TEXT(info_facts, modules),
	ENUM(info_facts, mode, server_mode),
	ENUM(info_facts, role, role),
	RECORD(info_facts, master, endpoint),
#define X(kind, member, bytes, name) TEXT(info_facts, member),
	INFO_TEXTS(X)
#undef X
#define X(kind, member, name) FACT(info_facts, member),
	INFO_ALL_NUMBERS(X)
#undef X
#define X(member, name) DOUBLE(info_facts, member),
	INFO_RATIOS(X)
#undef X
	LIST(info_facts, replicas, replica_count, replica_cap, info_replica),
};
RECORD_OF(info, info_facts, NULL);

static const struct state_field fields_instance[] = {
	TEXT(sentinel_instance, name),
	BOOL(sentinel_instance, name_cleaned),
	RECORD(sentinel_instance, addr, endpoint),
	TEXT(sentinel_instance, run_id),
	INT(sentinel_instance, flags, 0, UINT32_MAX),
#define X(kind, member, name) FACT(sentinel_instance, member),
	INSTANCE_NUMBERS(X)
#undef X
	ENUM(sentinel_instance, role_reported, role),
	TEXT(sentinel_instance, failover_state),
	WIDE(sentinel_instance, master_link_ok),
	TEXT(sentinel_instance, voted_leader),
};
RECORD_OF(instance, sentinel_instance, NULL);

static const struct state_field fields_ckquorum[] = {
	BOOL(ckquorum_facts, ok),
	WIDE(ckquorum_facts, usable),
	TEXT(ckquorum_facts, message),
};
RECORD_OF(ckquorum, ckquorum_facts, NULL);

static const struct state_field fields_role[] = {
	ENUM(role_facts, role, role),
	WIDE(role_facts, offset),
	RECORD(role_facts, master, endpoint),
	TEXT(role_facts, state),
};
RECORD_OF(role, role_facts, NULL);

static const struct state_field fields_certificate_dates[] = {
	INT(certificate_dates, from_s, 0, CERTIFICATE_S_MAX),
	INT(certificate_dates, until_s, 0, CERTIFICATE_S_MAX),
};
RECORD_OF(certificate_dates, certificate_dates, NULL);

static const struct state_field fields_certificate[] = {
	RECORD(certificate_facts, server, certificate_dates),
	RECORD(certificate_facts, own, certificate_dates),
	BOOL(certificate_facts, of_issuer),
	BOOL(certificate_facts, verified),
	BOOL(certificate_facts, refused),
	BOOL(certificate_facts, lacks_host),
	BOOL(certificate_facts, has_no_address),
};
RECORD_OF(certificate, certificate_facts, NULL);

static const struct state_field fields_cluster_info[] = {
	BOOL(cluster_info_facts, state_ok),
	FACT(cluster_info_facts, slots_assigned),
	FACT(cluster_info_facts, slots_ok),
	FACT(cluster_info_facts, slots_pfail),
	FACT(cluster_info_facts, slots_fail),
	FACT(cluster_info_facts, known_nodes),
	FACT(cluster_info_facts, size),
	FACT(cluster_info_facts, current_epoch),
	FACT(cluster_info_facts, my_epoch),
	FACT(cluster_info_facts, migrations_running),
	WIDE(cluster_info_facts, meets_sent),
	WIDE(cluster_info_facts, meets_received),
	WIDE(cluster_info_facts, votes_received),
	WIDE(cluster_info_facts, votes_requested),
	WIDE(cluster_info_facts, switchovers_received),
	WIDE(cluster_info_facts, fails_sent),
	WIDE(cluster_info_facts, fails_received),
};
RECORD_OF(cluster_info, cluster_info_facts, NULL);

/* --- nodes ------------------------------------------------------------------------------------- */

static const char *check_slot_range(void *object)
{
	const struct slot_range *range = object;
	return range->first <= range->last ? NULL : "a range of slots ends before it begins";
}

static const struct state_field fields_slot_range[] = {
	INT(slot_range, first, 0, SLOT_COUNT - 1),
	INT(slot_range, last, 0, SLOT_COUNT - 1),
};
RECORD_OF(slot_range, slot_range, check_slot_range);

static const struct state_field fields_open_slot[] = {
	INT(open_slot, slot, 0, SLOT_COUNT - 1),
	BOOL(open_slot, importing),
	TEXT(open_slot, peer),
	NODE(open_slot, peer_id),
	BOOL(open_slot, half),
	TIME(open_slot, since_ms),
	FACT(open_slot, keys),
	FACT(open_slot, from_keys),
	FACT(open_slot, next_keys),
	TIME(open_slot, keys_ms),
	TIME(open_slot, from_ms),
	TIME(open_slot, next_ms),
	TIME(open_slot, fell_ms),
};
RECORD_OF(open_slot, open_slot, NULL);

static const struct state_field fields_fail_claim[] = {
	NODE(fail_claim, by),
	BOOL(fail_claim, fail),
	INT(fail_claim, how, CLAIM_DOWN, CLAIM_MISSING),
	TIME(fail_claim, since_ms),
	TIME(fail_claim, at_ms),
};
RECORD_OF(fail_claim, fail_claim, NULL);

static const struct state_field fields_claim_echo[] = {
	NODE(claim_echo, by),
	TIME(claim_echo, at_ms),
};
RECORD_OF(claim_echo, claim_echo, NULL);

static const struct state_field fields_member[] = {
	INT(cluster_member, flags, 0, UINT32_MAX),
	TEXT(cluster_member, master_id),
	TEXT(cluster_member, hostname),
	INT(cluster_member, bus_port, 0, UINT16_MAX),
	INT(cluster_member, config_epoch, INT64_MIN, INT64_MAX),
	BOOL(cluster_member, link_connected),
	NODE(cluster_member, claimed_by),
	TIME(cluster_member, at_ms),
	TIME(cluster_member, pong_ms),
	TIME(cluster_member, ping_ms),
	BOOL(cluster_member, self_claimed),
	TIME(cluster_member, self_ms),
	TIGHT_LIST(cluster_member, slots, slot_count, slot_range),
	TIGHT_LIST(cluster_member, open, open_count, open_slot),
	TIME(cluster_member, wanted_ms),
	LIST(cluster_member, claims, claim_count, claim_cap, fail_claim),
	NODE(cluster_member, seconded_by),
	TIME(cluster_member, seconded_ms),
	TIME(cluster_member, claim_ms),
	SHORT_LIST(cluster_member, echoes, echo_count, claim_echo, FAILOVER_OBSERVERS_MAX),
	TIME(cluster_member, fail_since_ms),
	TIME(cluster_member, pfail_since_ms),
	INT(cluster_member, unlinked, 0, UINT32_MAX),
	INT(cluster_member, empty_masters, 0, UINT32_MAX),
	TIME(cluster_member, misplaced_ms),
	RECORD(cluster_member, own_addr, endpoint),
	RECORD(cluster_member, peer_addr, endpoint),
	BOOL(cluster_member, own_addr_fails),
	BOOL(cluster_member, own_addr_works),
	RECORD(cluster_member, sought_addr, endpoint),
	NODE(cluster_member, sought_by),
	TIME(cluster_member, reached_ms),
};
RECORD_OF(member, cluster_member, NULL);

static const struct state_field fields_link[] = {
	ENUM(node_link, state, link_state),
	TIME(node_link, since_ms),
	TIME(node_link, last_reply_ms),
	TIME(node_link, lost_ms),
	ENUM(node_link, error, server_error),
	ENUM(node_link, cause, link_cause),
	TEXT(node_link, reason),
	BOOL(node_link, open),
	BOOL(node_link, was_off),
	BOOL(node_link, fell_silent),
	BOOL(node_link, was_reset),
	BOOL(node_link, woke),
	BOOL(node_link, lost_with_all),
	TIME(node_link, resumed_ms),
	BOOL(node_link, is_unlogged),
	{ MEMBER(node_link, rtt_us), .type = STATE_INT, .low = -1, .high = INT32_MAX, .fallback = -1 },
	{ MEMBER(node_link, least_rtt_us), .type = STATE_INT, .low = 0, .high = INT32_MAX },
	{ MEMBER(node_link, round_trips), .type = STATE_INT, .low = 0, .high = INT32_MAX },
};

static const char *complete_link(void *object)
{
	struct node_link *l = object;

	if (l->cause == LINK_CAUSE_NONE)
		l->cause = legacy_link_cause(l->state, l->reason);
	return NULL;
}
RECORD_OF(link, node_link, complete_link);

static const struct state_field fields_refusal[] = {
	ENUM(refusal, question, question),
	ENUM(refusal, error, server_error),
	TIME(refusal, at_ms),
	TEXT(refusal, arg),
	TEXT(refusal, text),
};
RECORD_OF(refusal, refusal, NULL);

static const struct state_field fields_series[] = {
	INT(series, newest, 0, STATE_LIMIT),
#define X(id, title, unit)                                                                         \
	{ .name = title, .members = "cells now constant column width known",                       \
	  .type = STATE_BYTES, .hook = &state_hook_series_line, .index = (id) },                   \
	{ .name = title " averaged", .members = "counts", .type = STATE_INT,                       \
	  .offset = offsetof(struct series, counts) + (id) * sizeof(uint16_t),                     \
	  .size = sizeof(uint16_t), .high = UINT16_MAX },
	SERIES(X)
#undef X
};
RECORD_OF(series, series, NULL);

static const struct state_field fields_sync[] = {
	INT(sync_state, due, 0, STATE_LIMIT),
	TIME(sync_state, due_ms),
	INT(sync_state, completed_try, 0, STATE_LIMIT),
	BOOL(sync_state, listed_busy),
	BOOL(sync_state, told),
	TIME(sync_state, told_ms),
	TIME(sync_state, took_ms),
	TIME(sync_state, began_ms),
	INT(sync_state, began_offset, 0, STATE_LIMIT),
	BOOL(sync_state, has_overflowed),
	BOOL(sync_state, has_timed_out),
	BOOL(sync_state, has_failed_unseen),
	INT(sync_state, tries, 0, STATE_LIMIT),
	TIME(sync_state, down_ms),
	TIME(sync_state, stuck_ms),
	INT(sync_state, emptied, 0, STATE_LIMIT),
	INT(sync_state, skipped, 0, STATE_LIMIT),
	TIME(sync_state, skipped_ms),
};
RECORD_OF(sync, sync_state, NULL);

static const struct state_field fields_phase[] = {
	TIME(phase_record, advanced_ms),
	TIME(phase_record, ended_ms),
	TIME(phase_record, first_ms),
	INT(phase_record, first_bytes, 0, STATE_LIMIT),
	INT(phase_record, keys_saved, 0, STATE_LIMIT),
	BOOL(phase_record, was_shut_down),
};
RECORD_OF(phase, phase_record, NULL);

static const struct state_field fields_relayed[] = {
	NOT_SAVED("id age_ms", "only needed to apply the reply"),
	FACT(relayed_facts, offset),
	FACT(relayed_facts, lag_bytes),
	BOOL(relayed_facts, is_loading),
	BOOL(relayed_facts, is_receiving),
	BOOL(relayed_facts, lacks_replicas),
};
RECORD_OF(relayed, relayed_facts, NULL);

static const struct state_field fields_in_step[] = {
	BOOL(in_step, kept),
	BOOL(in_step, behind),
	BOOL(in_step, errors_grew),
	FACT(in_step, mark),
	TIME(in_step, mark_ms),
	TIME(in_step, errors_ms),
};
RECORD_OF(in_step, in_step, NULL);

static const struct state_field fields_offset_mark[] = {
	TIME(offset_mark, at_ms),
	INT(offset_mark, offset, 0, STATE_LIMIT),
};
RECORD_OF(offset_mark, offset_mark, NULL);

static const struct state_field fields_lag_meter[] = {
	NODE(lag_meter, master_id),
	BOOL(lag_meter, known),
	ARRAY(lag_meter, marks, mark_count, offset_mark),
	INT(lag_meter, period_ms, -STATE_LIMIT, STATE_LIMIT),
	TIME(lag_meter, sampled_ms),
	INT(lag_meter, bytes, 0, STATE_LIMIT),
	FACT(lag_meter, delay_ms),
};
RECORD_OF(lag_meter, lag_meter, NULL);

static const struct state_field fields_streak[] = {
	INT(streak, count, 0, STATE_LIMIT),
	TIME(streak, first_ms),
	TIME(streak, last_ms),
};
RECORD_OF(streak, streak, NULL);

static const struct state_field fields_node_denials[] = {
	DOUBLE(node_denials, per_s),
	TIME(node_denials, oom_ms),
	TIME(node_denials, misconf_ms),
	TIME(node_denials, noreplicas_ms),
	TIME(node_denials, turned_away_ms),
	TIME(node_denials, no_login_ms),
	TIME(node_denials, aborted_ms),
	TIME(node_denials, paused_ms),
	TIME(node_denials, paused_seen_ms),
	TIME(node_denials, clients_ms),
	INT(node_denials, waiting, 0, STATE_LIMIT),
	INT(node_denials, most_blocked, 0, STATE_LIMIT),
	TIME(node_denials, most_blocked_ms),
	BOOL(node_denials, moved),
	BOOL(node_denials, still),
	INT(node_denials, own, 0, STATE_LIMIT),
	INT(node_denials, own_forbidden, 0, STATE_LIMIT),
	INT(node_denials, own_forbidden_ever, 0, STATE_LIMIT),
	ENUM(node_denials, ping, server_error),
	TIME(node_denials, ping_ms),
};
RECORD_OF(node_denials, node_denials, NULL);

static const struct state_field fields_knocks[] = {
	TIME(knocks, connected_ms),
	INT(knocks, failed, 0, STATE_LIMIT),
	TIME(knocks, failed_ms),
	BOOL(knocks, is_shut),
};
RECORD_OF(knocks, knocks, NULL);

static const struct state_field fields_surge[] = {
	INT(surge, count, 0, STATE_LIMIT),
	TIME(surge, since_ms),
	INT(surge, from, 0, STATE_LIMIT),
	TIME(surge, last_ms),
};
RECORD_OF(surge, surge, NULL);

static const struct state_field fields_node_surges[] = {
	TIME(node_surges, looked_ms),
	RECORD(node_surges, evicted, surge),
	RECORD(node_surges, refused, surge),
	DOUBLE(node_surges, evicts_usual),
	INT(node_surges, clients, 0, STATE_LIMIT),
	TIME(node_surges, clients_ms),
};
RECORD_OF(node_surges, node_surges, NULL);

static const struct state_field fields_counter_growth[] = {
	RECORD(counter_growth, polls, streak),
	INT(counter_growth, count, 0, INT32_MAX),
	INT(counter_growth, per_minute, 0, INT32_MAX),
	TIME(counter_growth, window_ms),
	INT(counter_growth, window_count, 0, INT32_MAX),
};
RECORD_OF(counter_growth, counter_growth, NULL);

static const struct state_field fields_node_pressure[] = {
	TIME(node_pressure, first_ms),
	RECORD(node_pressure, evicted, counter_growth),
	RECORD(node_pressure, refused, counter_growth),
	RECORD(node_pressure, errors, counter_growth),
	INT(node_pressure, own_errors, 0, STATE_LIMIT),
	TIME(node_pressure, crowded_ms),
	INT(node_pressure, errors_before, 0, STATE_LIMIT),
	INT(node_pressure, full_resyncs_before, 0, STATE_LIMIT),
	INT(node_pressure, partial_resyncs_before, 0, STATE_LIMIT),
};
RECORD_OF(node_pressure, node_pressure, NULL);

static const struct state_field fields_error_run[] = {
	INT(error_run, fault, 0, FAULT_COUNT - 1),
	TIME(error_run, begin_ms),
	TIME(error_run, first_ms),
	TIME(error_run, last_ms),
	INT(error_run, looks, 0, STATE_LIMIT),
	INT(error_run, count, 0, STATE_LIMIT),
	BOOL(error_run, said),
};
RECORD_OF(error_run, error_run, NULL);

static const struct state_field fields_culprit[] = {
	INT(culprit, fault, 0, FAULT_COUNT - 1),
	TEXT(culprit, addr),
	TEXT(culprit, name),
	TEXT(culprit, user),
	TEXT(culprit, command),
	INT(culprit, idle_s, 0, STATE_LIMIT),
};
RECORD_OF(culprit, culprit, NULL);

static const struct state_field fields_capture[] = {
	TIME(capture, since_ms),
	BOOL(capture, said),
	FACT(capture, keys),
	INT(capture, expiring, 0, STATE_LIMIT),
	INT(capture, verdict, 0, VERDICT_LOST),
	TEXT(capture, replid),
	TEXT(capture, replid2),
};
RECORD_OF(capture, capture, NULL);

static const struct state_field fields_stale_replica[] = {
	NODE(stale_replica, master_id),
	BOOL(stale_replica, may_have_own_data),
};
RECORD_OF(stale_replica, stale_replica, NULL);

static const struct state_field fields_node_answer[] = {
	INT(node_answer, kind, 0, ANSWER_ONLY),
	INT(node_answer, wall_ms, 0, STATE_LIMIT),
	BOOL(node_answer, was_refusing),
	BOOL(node_answer, was_replicating),
	TEXT(node_answer, run_id),
	TEXT(node_answer, replid),
};
RECORD_OF(node_answer, node_answer, NULL);

static const struct state_field fields_stream_position[] = {
	INT(stream_position, stream, 0, MARGIN_ALL),
	INT(stream_position, offset, -1, STATE_LIMIT),
	INT(stream_position, margin, 0, MARGIN_ALL),
};
RECORD_OF(stream_position, stream_position, NULL);

static const struct state_field fields_data_set[] = {
	INT(data_set, kind, 0, DATA_KEYS),
	INT(data_set, keys, 0, STATE_LIMIT),
	TIME(data_set, at_ms),
	TIME(data_set, written_ms),
	INT(data_set, rate, 0, MARGIN_ALL),
	ARRAY(data_set, lineage, depth, stream_position),
	RECORD(data_set, last_write, stream_position),
	RECORD(data_set, changed_after, stream_position),
	INT(data_set, expiring, 0, STATE_LIMIT),
	BOOL(data_set, is_original),
	BOOL(data_set, is_open),
	BOOL(data_set, is_outdated),
	NOT_SAVED("is_live", "copy_of derives it"),
	BOOL(data_set, began_empty),
	BOOL(data_set, is_untraced),
};
RECORD_OF(data_set, data_set, NULL);

static const struct state_field fields_saved_role[] = {
	BOOL(saved_role, is_noted),
	RECORD(saved_role, master, endpoint),
	TEXT(saved_role, run_id),
	FACT(saved_role, rewrites),
};
RECORD_OF(saved_role, saved_role, NULL);

static const struct state_field fields_copy_record[] = {
	RECORD(copy_record, held, data_set),
	RECORD(copy_record, snapshot, data_set),
	RECORD(copy_record, replaced, data_set),
	TIME(copy_record, backup_ms),
	TIME(copy_record, paused_ms),
	TIME(copy_record, pause_from_ms),
	TIME(copy_record, pause_to_ms),
	TIME(copy_record, changed_ms),
	TIME(copy_record, current_until_ms),
	INT(copy_record, change_bytes, 0, STATE_LIMIT),
	INT(copy_record, rewrites_needed, 0, STATE_LIMIT),
	RECORD(copy_record, saved_role, saved_role),
	INT(copy_record, loads, 0, LOADS_AOF),
	TEXT(copy_record, run_id),
	TEXT(copy_record, replid),
	INT(copy_record, family, 0, MARGIN_ALL),
	INT(copy_record, busy_polls, 0, STATE_LIMIT),
	INT(copy_record, aof_bytes, 0, STATE_LIMIT),
	INT(copy_record, aof_offset, 0, STATE_LIMIT),
	BOOL(copy_record, is_linked),
	BOOL(copy_record, never_saves),
	BOOL(copy_record, preloads),
};
RECORD_OF(copy_record, copy_record, NULL);

/* Format 4 stores the compared settings separately. */
struct compared {
	char *settings, *acl_rules;
};

static void import_compared(void *node, const void *older)
{
	const struct compared *c = older;
	struct node_settings *s = node_settings_edit(node);
	struct setting items[SETTINGS_MAX];
	const char *list = c->settings, *name;
	char known[SETTING_VALUE_BYTES];
	size_t count = 0;

	for (size_t i = 0; (name = compared_setting_name(i)) != NULL; i++)
		if (settings_next_value(&list, items[count].value) && !settings_value(node, name, known))
			text_format(items[count++].name, SETTING_NAME_BYTES, "%s", name);
	node_settings_merge(s, items, count);
	free(c->settings);
	free(s->acl_rules);
	s->acl_rules = c->acl_rules;
}

static const struct state_hook older_compared = { .take_older = import_compared };

static const struct state_field fields_compared[] = { STRING(compared, settings), STRING(compared, acl_rules) };
RECORD_OF(compared, compared, NULL);

static const struct state_field fields_setting[] = { TEXT(setting, name), TEXT(setting, value) };
RECORD_OF(setting, setting, NULL);

static const struct state_field fields_node_labels[] = {
	STRING(node_labels, name),
	STRING(node_labels, host),
	STRING(node_labels, zone),
	STRING(node_labels, failover_warning),
	STRING(node_labels, settings_warning),
	STRING(node_labels, fixed_master),
};
RECORD_OF(node_labels, node_labels, NULL);

static const char *import_items(void *object)
{
	struct node_settings *s = object;

	if (!s->users)
		s->users = mem_strdup("");
	node_settings_merge(s, s->items, s->count);
	free(s->items);
	s->items = NULL;
	s->count = 0;
	return NULL;
}

static const struct state_field fields_role_commands[] = {
	INT(role_commands, changes, 0, STATE_LIMIT),
	INT(role_commands, rewrites, 0, STATE_LIMIT),
	INT(role_commands, failed_rewrites, 0, STATE_LIMIT),
};
RECORD_OF(role_commands, role_commands, NULL);

static const struct state_field fields_node_settings[] = {
	SHORT_LIST(node_settings, items, count, setting, SETTINGS_MAX),
	STRING(node_settings, values),
	STRING(node_settings, acl_rules),
	STRING(node_settings, replication_login),
	STRING(node_settings, required_password),
	STRING(node_settings, missing_commands),
	TIME(node_settings, rules_ms),
	TIME(node_settings, login_ms),
	TIME(node_settings, logins_changed_ms),
	STRING(node_settings, users),
	INT(node_settings, sets, 0, STATE_LIMIT),
	INT(node_settings, user_sets, 0, STATE_LIMIT),
	RECORD(node_settings, role_commands, role_commands),
	TEXT(node_settings, run_id),
	TIME(node_settings, at_ms),
	BOOL_AS("round_runs", node_settings, read_in_progress),
};
RECORD_OF(node_settings, node_settings, import_items);

static const struct state_field fields_link_age[] = {
	ENUM(link_age, role, role),
	TIME(link_age, since_ms),
};
RECORD_OF(link_age, link_age, NULL);

static const struct state_field fields_node[] = {
	NOT_SAVED("id", "its place"),
	INT(node, deployment_id, 1, UINT32_MAX),
	INT(node, group_id, 0, UINT32_MAX),
	NODE(node, upstream_id),
	NODE(node, successor_id),
	NODE(node, replaced_by),
	INT(node, family, 0, MARGIN_ALL),
	NODE(node, history_peer_id),
	TIME(node, replaced_ms),
	NODE(node, leads_to),
	NODE(node, listed_by),
	BOOL(node, is_target),
	BOOL(node, is_sentinel),
	BOOL(node, mode_known),
	BOOL(node, was_reset),
	TIME(node, repointed_ms),
	TIME(node, changed_ms),
	TIME(node, outdated_ms),
	TIME(node, returned_ms),
	TIME(node, tilt_seen_ms),
	TIME(node, exited_ms),
	BOOL(node, has_served),
	BOOL(node, is_known_server),
	TIME(node, rejoined_ms),
	BOOL(node, is_stranger),
	BOOL(node, joined_by_answer),
	BOOL(node, has_reported_watchers),
	FACT(node, publish_calls),
	TIME(node, publish_calls_ms),
	BOOL(node, publish_was_unlinked),
	BOOL(node, publish_has_paused),
	BOOL(node, publish_is_direct),
	RECORD(node, stale, stale_replica),
	NOT_SAVED("gone", "gone ones are freed before anybody saves"),
	BYTES("keys", "keys", keys),
	RECORD(node, addr, endpoint),
	RECORD(node, dial, endpoint),
	TEXT(node, host_addrs),
	TEXT(node, announced_addrs),
	OPTIONAL(node, labels, node_labels),
	STRING(node, host_name),
	TEXT(node, named_address),
	TEXT(node, run_id),
	TEXT(node, sentinel_id),
	TEXT(node, cluster_id),
	TIME(node, claimed_ms),
	TIME(node, monitored_ms),
	BOOL(node, said_down),
	TIME(node, said_down_ms),
	NODE(node, said_down_by),
	TIME(node, joined_ms),
	RECORD(node, link, link),
	RECORD(node, event_link, link),
	LIST(node, refusals, refusal_count, refusal_cap, refusal),
	ENUM(node, refused, question),
	ENUM(node, refused_error, server_error),
	STRING(node, refused_text),
	INT(node, watchers, INT64_MIN, INT64_MAX),
	INT(node, also_listed_in, 0, UINT32_MAX),
	TIME(node, masters_at_ms),
	INT(node, masters_listed, 0, STATE_LIMIT),
#define X(id, title, part, standard)                                                                   \
	{ .name = "setting " title part, .members = "config", .type = STATE_INT,                        \
	  .offset = offsetof(struct node, config) + (id) * sizeof(int64_t),                        \
	  .size = sizeof(int64_t), .low = -STATE_LIMIT, .high = STATE_LIMIT, .fallback = FACT_UNKNOWN },
	SERVER_CONFIG(X)
#undef X
	ENUM(node, config_refused, server_error),
	BOOL(node, rewrites_fail),
	INT(node, unfinished_wall_ms, 0, STATE_LIMIT),
	NODE(node, unfinished_id),
	RECORD(node, certificate, certificate),
	INT(node, certificate_s, 0, STATE_LIMIT),
	RECORD(node, info, info),
	TIME(node, info_at_ms),
	TIME(node, role_ms),
	RECORD(node, role_fast, role),
	TIME(node, role_fast_at_ms),
	RECORD(node, cluster_info, cluster_info),
	TIME(node, cluster_info_at_ms),
#define X(field, title, compared, member, help)                                                    \
	{ .name = "dissents: " title, .members = "cluster_dissent_ms", .type = STATE_TIME,         \
	  .offset = offsetof(struct node, cluster_dissent_ms) + (field) * sizeof(int64_t),         \
	  .size = sizeof(int64_t) },
	CLUSTER_AGREEMENT_FIELDS(X)
#undef X
	OPTIONAL(node, member, member),
	DOUBLE(node, hit_rate),
	DOUBLE(node, reads_per_s),
	DOUBLE(node, repl_rate_bytes_s),
	{ MEMBER(node, lag_bytes), .type = STATE_BYTES, .hook = &state_hook_history },
	RECORD(node, lag_meter, lag_meter),
	FACT(node, lag_now_bytes),
	FACT(node, lag_now_s),
	TIME(node, lag_at_ms),
	RECORD(node, sync, sync),
	RECORD(node, link_age, link_age),
	RECORD(node, phase, phase),
	BOOL(node, is_hidden),
	TIME(node, hidden_lost_ms),
	RECORD(node, relayed, relayed),
	TIME(node, relayed_ms),
	FACT(node, relayed_delay_ms),
	RECORD(node, in_step, in_step),
	RECORD(node, restarts, streak),
	RECORD(node, relinks, streak),
	INT(node, restart_cause, 0, RESTART_DISK),
	RECORD(node, failed_saves, streak),
	RECORD(node, silences, streak),
	INT(node, save_relapses, 0, STATE_LIMIT),
	RECORD(node, capture, capture),
	RECORD(node, copy, copy_record),
	RECORD(node, answer, node_answer),
	SHORT_LIST(node, error_runs, error_run_count, error_run, FAULT_COUNT),
	SHORT_LIST(node, culprits, culprit_count, culprit, FAULT_COUNT),
	TIME(node, culprits_ms),
	OPTIONAL(node, clients, clients),
	RECORD(node, knocks, knocks),
	BOOL(node, announced_fails),
	BOOL(node, announced_works),
	RECORD(node, denials, node_denials),
	RECORD(node, surges, node_surges),
	RECORD(node, pressure, node_pressure),
	RECORD(node, rates, node_rates),
	INT(node, planned_stop.wall_ms, 0, STATE_LIMIT),
	INT(node, planned_stop.reason, 0, PLANNED_ROLL),
	TEXT(node, planned_stop.by),
	OPTIONAL(node, load, load),
	OPTIONAL(node, load_past, load_past),
	OPTIONAL(node, settings, node_settings),
	{ .name = "compared", .members = "", .type = STATE_RECORD, .record = &state_record_compared,
	  .hook = &older_compared },
	OPTIONAL(node, series, series),
};
RECORD_OF(node, node, NULL);
