# Stores what servers reported. Pure.

libmodel_a_SOURCES = \
	src/model/acl_rights.c src/model/acl_rights.h \
	src/model/acl_users.c src/model/acl_users.h \
	src/model/logins.c src/model/logins.h \
	src/model/announced.c src/model/announced.h \
	src/model/apply_link.c \
	src/model/apply_refusals.c \
	src/model/brief_info.c src/model/brief_info.h \
	src/model/certificate.c src/model/certificate.h \
	src/model/address.c src/model/address.h \
	src/model/connect_probe.c src/model/connect_probe.h \
	src/model/change.c src/model/change.h \
	src/model/contact.c src/model/contact.h \
	src/model/deployment.c \
	src/model/facts.h \
	src/model/group.c \
	src/model/hooks.h \
	src/model/hot_key_facts.h \
	src/model/identity.c \
	src/model/info_fields.h \
	src/model/local_facts.h \
	src/model/majority.h \
	src/model/model.c src/model/model.h \
	src/model/node.c \
	src/model/node_settings.c src/model/node_settings.h \
	src/model/observation.c src/model/observation.h \
	src/model/permission.c src/model/permission.h \
	src/model/phase.c src/model/phase.h \
	src/model/server_timing.h \
	src/model/known_server.c src/model/known_server.h \
	src/model/presence.c src/model/presence.h \
	src/model/rewrite_policy.h \
	src/model/retired_targets.c src/model/retired_targets.h \
	src/model/alias.c src/model/alias.h \
	src/model/route.c src/model/route.h \
	src/model/peaks.c src/model/peaks.h \
	src/model/series.c src/model/series.h \
	src/model/server_config.c src/model/server_config.h \
	src/model/server_kind.c src/model/server_kind.h \
	src/model/failover/manager.c src/model/failover/manager.h \
	src/model/host_names.c src/model/host_names.h \
	src/model/short_names.c src/model/short_names.h \
	src/model/store.h \
	src/model/streak.h \
	src/model/version.c src/model/version.h \
	src/model/warm.c src/model/warm.h \
	src/model/zone.h

libmodel_a_SOURCES += \
	src/model/action/menu_items.h \
	src/model/action/sheet.c src/model/action/sheet.h \
	src/model/action/sheet_names.c \
	src/model/action/sheet_summary.c src/model/action/sheet_summary.h

libmodel_a_SOURCES += \
	src/model/alert/alert_kinds.h \
	src/model/alert/alerts.h

libmodel_a_SOURCES += \
	src/model/clients/client_errors.c src/model/clients/client_errors.h \
	src/model/clients/client_list.c src/model/clients/client_list.h \
	src/model/clients/clients.c src/model/clients/clients.h \
	src/model/clients/command_traits.c src/model/clients/command_traits.h

libmodel_a_SOURCES += \
	src/model/cluster/agreement_cluster.c src/model/cluster/agreement_cluster.h \
	src/model/cluster/apply_slot_stats.c \
	src/model/cluster/cluster_store.h \
	src/model/cluster/bus_reports.c src/model/cluster/bus_reports.h \
	src/model/cluster/cluster_state.c src/model/cluster/cluster_state.h \
	src/model/cluster/event_sources.c \
	src/model/cluster/failure_reports.c \
	src/model/cluster/functions.c src/model/cluster/functions.h \
	src/model/cluster/masterless.c src/model/cluster/masterless.h \
	src/model/cluster/migrations.c src/model/cluster/migrations.h \
	src/model/cluster/nodes_digest.c src/model/cluster/nodes_digest.h \
	src/model/cluster/reset.c src/model/cluster/reset.h \
	src/model/cluster/slot_map.c \
	src/model/cluster/slot_text.c src/model/cluster/slot_text.h \
	src/model/cluster/slots.c src/model/cluster/slots.h

libmodel_a_SOURCES += \
	src/model/copies/change_counter.c src/model/copies/change_counter.h \
	src/model/copies/copy_record.c src/model/copies/copy_record.h \
	src/model/copies/data_set.c src/model/copies/data_set.h \
	src/model/endpoint/client_endpoint.c src/model/endpoint/client_endpoint.h \
	src/model/endpoint/virtual_ip.c src/model/endpoint/virtual_ip.h \
	src/model/endpoint/endpoint_facts.h

libmodel_a_SOURCES += \
	src/model/events/aggregate.c \
	src/model/events/event.c src/model/events/event.h \
	src/model/events/event_ring.h \
	src/model/events/model_event.c \
	src/model/events/notable.c

libmodel_a_SOURCES += \
	src/model/failover/failovers.c src/model/failover/failovers.h \
	src/model/failover/failovers_cause.c \
	src/model/failover/failovers_members.c \
	src/model/failover/failovers_result.c \
	src/model/failover/failovers_sentinel.c \
	src/model/failover/failovers_store.h \
	src/model/failover/group_failover.c src/model/failover/group_failover.h

libmodel_a_SOURCES += \
	src/model/health/repeat_counts.c \
	src/model/health/pressure.c src/model/health/pressure.h \
	src/model/health/peer_limits.c \
	src/model/health/peer_limits.h \
	src/model/health/surges.c

libmodel_a_SOURCES += \
	src/model/history/history_import.c src/model/history/history_import.h \
	src/model/history/history_import_private.h \
	src/model/history/import_changes.c \
	src/model/history/import_copies.c src/model/history/import_copies.h \
	src/model/history/import_deployments.c \
	src/model/history/import_peaks.c src/model/history/import_peaks.h \
	src/model/history/import_lost_writes.c \
	src/model/history/past.c src/model/history/past.h

libmodel_a_SOURCES += \
	src/model/inventory/apply_labels.c src/model/inventory/apply_labels.h \
	src/model/inventory/inventory.c src/model/inventory/inventory.h \
	src/model/inventory/node_labels.c src/model/inventory/node_labels.h

libmodel_a_SOURCES += \
	src/model/load/commandstats.c src/model/load/commandstats.h \
	src/model/load/fsync_waits.c src/model/load/fsync_waits.h \
	src/model/load/load.c src/model/load/load.h \
	src/model/load/load_history.c src/model/load/load_history.h \
	src/model/load/rates.c src/model/load/rates.h \
	src/model/load/slow_calls.c src/model/load/slow_calls.h \
	src/model/load/slow_log_facts.h

libmodel_a_SOURCES += \
	src/model/lost_writes/apply_lost_writes.c \
	src/model/lost_writes/keep_policy.c src/model/lost_writes/keep_policy.h \
	src/model/lost_writes/psync_rules.c src/model/lost_writes/psync_rules.h \
	src/model/lost_writes/lost_writes.c src/model/lost_writes/lost_writes.h \
	src/model/lost_writes/stream_readers.c src/model/lost_writes/stream_readers.h \
	src/model/lost_writes/lost_writes_facts.h

libmodel_a_SOURCES += \
	src/model/plan/answer.c src/model/plan/answer.h \
	src/model/plan/relation.c src/model/plan/relation.h \
	src/model/poll/poll_lag.c src/model/poll/poll_lag.h

libmodel_a_SOURCES += \
	src/model/probe/probe.c src/model/probe/probe.h

libmodel_a_SOURCES += \
	src/model/replication/catch_up.c src/model/replication/catch_up.h \
	src/model/replication/foreign_master.c \
	src/model/replication/full_resync.c src/model/replication/full_resync.h \
	src/model/replication/lag_meter.c src/model/replication/lag_meter.h \
	src/model/replication/lineage.c \
	src/model/replication/shared_history.c src/model/replication/shared_history.h \
	src/model/replication/saved_role.c src/model/replication/saved_role.h \
	src/model/replication/stale_replica.c src/model/replication/stale_replica.h \
	src/model/replication/link_age.c src/model/replication/link_age.h \
	src/model/replication/rdb_version.c src/model/replication/rdb_version.h \
	src/model/replication/second_master.c src/model/replication/second_master.h

libmodel_a_SOURCES += \
	src/model/sentinel/agreement.c src/model/sentinel/agreement.h \
	src/model/sentinel/agreement_fields.h \
	src/model/sentinel/agreement_cells.h \
	src/model/sentinel/group_views.c \
	src/model/sentinel/placement.c \
	src/model/sentinel/reconcile.c src/model/sentinel/reconcile.h \
	src/model/sentinel/sides.c src/model/sentinel/sides.h \
	src/model/sentinel/repeated_list.c src/model/sentinel/repeated_list.h \
	src/model/sentinel/unlisted.c src/model/sentinel/unlisted.h

libmodel_a_SOURCES += \
	src/model/switchover/unfinished_switchover.c src/model/switchover/unfinished_switchover.h

libmodel_a_SOURCES += \
	src/model/restart/roll_goal.c src/model/restart/roll_goal.h
