/* What is in a key frame: every member of every struct of the model, with how it is written or why it
 * is not. The names are the format: a member that is renamed is another one. */
#include "model/endpoint/client_endpoint.h"
#include "model/plan/relation.h"
#include "model/retired_targets.h"
#include "model/failover/failovers.h"
#include "io/recording/keyframe_fields.h"

/* --- enums ------------------------------------------------------------------------------------- */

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
