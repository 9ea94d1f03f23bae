/* How the tables of keyframe_fields*.c are written: a line for each member of a struct. */
#ifndef RECORDING_KEYFRAME_FIELDS_H
#define RECORDING_KEYFRAME_FIELDS_H

#include "io/recording/keyframe_private.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* The macros that end in _AS are for renamed members: `stored` is the name in key frames. */
#define MEMBER_AS(stored, s, m)                                                                    \
	.name = (stored), .members = #m, .offset = offsetof(struct s, m),                          \
	.size = sizeof(((struct s *)0)->m)
#define MEMBER(s, m)  MEMBER_AS(#m, s, m)
#define SIZE_OF(s, m) .count_offset = offsetof(struct s, m), .count_size = sizeof(((struct s *)0)->m)

#define INT(s, m, least, most) INT_AS(#m, s, m, least, most)
#define INT_AS(stored, s, m, least, most) { MEMBER_AS(stored, s, m), .type = STATE_INT, .low = (least), .high = (most) }
#define BOOL(s, m)             INT(s, m, 0, 1)
#define BOOL_AS(stored, s, m)  INT_AS(stored, s, m, 0, 1)
/* Added and multiplied by others: within bounds, or unknown. */
#define FACT(s, m)                                                                                 \
	{ MEMBER(s, m), .type = STATE_INT, .low = -STATE_LIMIT, .high = STATE_LIMIT,               \
	  .fallback = FACT_UNKNOWN }
/* Only compared and shown. */
#define WIDE(s, m)                                                                                 \
	{ MEMBER(s, m), .type = STATE_INT, .low = INT64_MIN, .high = INT64_MAX,                    \
	  .fallback = FACT_UNKNOWN }
#define TIME(s, m)      TIME_AS(#m, s, m)
#define TIME_AS(stored, s, m) { MEMBER_AS(stored, s, m), .type = STATE_TIME }
#define NODE(s, m)      { MEMBER(s, m), .type = STATE_NODE_ID, .high = STATE_NODE_IDS_MAX }
#define ENUM(s, m, e)   ENUM_AS(#m, s, m, e)
#define ENUM_AS(stored, s, m, e) { MEMBER_AS(stored, s, m), .type = STATE_ENUM, .values = &state_enum_##e }
#define DOUBLE(s, m)    { MEMBER(s, m), .type = STATE_DOUBLE }
#define TEXT(s, m)      { MEMBER(s, m), .type = STATE_TEXT }
#define STRING(s, m)    { MEMBER(s, m), .type = STATE_STRING }
#define RECORD(s, m, r) RECORD_AS(#m, s, m, r)
#define RECORD_AS(stored, s, m, r) { MEMBER_AS(stored, s, m), .type = STATE_RECORD, .record = &state_record_##r }
#define OPTIONAL(s, m, r) { MEMBER(s, m), .type = STATE_OPTIONAL, .record = &state_record_##r }
#define LIST(s, m, n, c, r)                                                                        \
	{ .name = #m, .members = #m " " #n " " #c, .type = STATE_LIST,                             \
	  .offset = offsetof(struct s, m), .size = sizeof(void *), SIZE_OF(s, n),                  \
	  .cap_offset = offsetof(struct s, c), .record = &state_record_##r }
/* Never longer than it is. */
#define TIGHT_LIST(s, m, n, r)                                                                     \
	{ .name = #m, .members = #m " " #n, .type = STATE_LIST, .offset = offsetof(struct s, m),   \
	  .size = sizeof(void *), SIZE_OF(s, n), .cap_offset = SIZE_MAX, .record = &state_record_##r }
/* A longer one is refused. */
#define SHORT_LIST(s, m, n, r, most) SHORT_LIST_AS(#m, s, m, n, r, most)
#define SHORT_LIST_AS(stored, s, m, n, r, most)                                                    \
	{ .name = (stored), .members = #m " " #n, .type = STATE_LIST, .offset = offsetof(struct s, m),   \
	  .size = sizeof(void *), SIZE_OF(s, n), .cap_offset = SIZE_MAX, .high = (most),           \
	  .record = &state_record_##r }
#define ARRAY(s, m, n, r)                                                                          \
	{ .name = #m, .members = #m " " #n, .type = STATE_ARRAY, .offset = offsetof(struct s, m),  \
	  .size = sizeof(((struct s *)0)->m), SIZE_OF(s, n), .record = &state_record_##r }
#define POINTERS(s, m, n, c, r)                                                                    \
	{ .name = #m, .members = #m " " #n " " #c, .type = STATE_POINTERS,                         \
	  .offset = offsetof(struct s, m), .size = sizeof(void *), SIZE_OF(s, n),                  \
	  .cap_offset = offsetof(struct s, c), .record = &state_record_##r }
#define NODES(s, m, n, c)                                                                          \
	{ .name = #m, .members = #m " " #n " " #c, .type = STATE_NODE_IDS,                         \
	  .offset = offsetof(struct s, m), .size = sizeof(void *), SIZE_OF(s, n),                  \
	  .cap_offset = offsetof(struct s, c) }
#define BYTES(n, covered, h)                                                                       \
	{ .name = n, .members = covered, .type = STATE_BYTES, .hook = &state_hook_##h }
#define ITEMS(n, covered, r, h)                                                                    \
	{ .name = n, .members = covered, .type = STATE_ITEMS, .record = &state_record_##r,         \
	  .hook = &state_hook_##h }
#define NOT_SAVED(covered, reason) { .name = "", .members = covered, .why = reason }

#define RECORD_OF(id, s, checked)                                                                  \
	const struct state_record state_record_##id = { #s, sizeof(struct s), fields_##id,         \
							 COUNT(fields_##id), checked }

extern const struct state_enum state_enum_question, state_enum_link_state, state_enum_link_cause, state_enum_server_error,
    state_enum_server_mode, state_enum_role, state_enum_deployment_kind, state_enum_failover_phase,
    state_enum_failover_cause, state_enum_starter_state, state_enum_loss_cause, state_enum_severity, state_enum_event_what,
    state_enum_kept_state;
extern const struct state_record state_record_sync, state_record_phase, state_record_relayed, state_record_in_step, state_record_link_age,
    state_record_stream_position, state_record_data_set, state_record_copy_record, state_record_loss_record,
    state_record_offset_mark, state_record_lag_meter, state_record_loss, state_record_redundancy, state_record_acked_fault, state_record_deployment,
    state_record_cluster, state_record_group, state_record_probe, state_record_probe_outage,
    state_record_kept_writes, state_record_kept_facts, state_record_certificate, state_record_certificate_dates,
    state_record_load, state_record_load_span, state_record_load_stop, state_record_fsync_waits,
    state_record_command_stat, state_record_compared, state_record_bus_wait,
    state_record_load_detail, state_record_load_log, state_record_slow_call, state_record_command_use, state_record_command_uses,
    state_record_failover, state_record_view, state_record_member_view, state_record_duplicate_entry, state_record_node,
    state_record_series, state_record_refusal, state_record_link, state_record_member,
    state_record_fail_claim, state_record_claim_echo, state_record_slot_move, state_record_slot_migration, state_record_slot_heat,
    state_record_knocks, state_record_node_pressure, state_record_node_rates, state_record_counter_growth,
    state_record_node_denials, state_record_node_surges, state_record_surge, state_record_streak, state_record_error_run, state_record_culprit,
    state_record_clients, state_record_application, state_record_connection,
    state_record_load_past, state_record_load_point, state_record_past_stop,
    state_record_client_name, state_record_monitors, state_record_unread_answers, state_record_client_growth,
    state_record_command_traits, state_record_described_command,
    state_record_leak, state_record_script, state_record_setting, state_record_role_commands, state_record_node_settings, state_record_node_labels,
    state_record_capture, state_record_group_writes, state_record_comeback, state_record_open_slot,
    state_record_slot_range, state_record_cluster_info, state_record_role, state_record_ckquorum,
    state_record_instance, state_record_info, state_record_info_replica, state_record_endpoint,
    state_record_failover_record, state_record_failover_replica, state_record_failover_observer,
    state_record_failover_starter, state_record_starter, state_record_alerts, state_record_zone, state_record_named_manager, state_record_ack, state_record_event,
    state_record_event_source;
extern const struct state_record state_record_node_answer, state_record_retired_target, state_record_saved_role;
extern const struct state_record state_record_stale_replica, state_record_relation, state_record_relation_side,
    state_record_past_obstacle;
extern const struct state_record state_record_peaks, state_record_earlier_peaks;
extern const struct state_record state_record_bus_ping, state_record_bus_report, state_record_logged_cause;
extern const struct state_record state_record_listed, state_record_logged_problem, state_record_problem_log;
extern const struct state_record state_record_client_endpoint, state_record_endpoint_spec, state_record_destination;
extern const struct state_record state_record_roll_goal, state_record_roll_mark, state_record_contact, state_record_gap, state_record_former_member;

#endif
