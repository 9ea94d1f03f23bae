# Judges the model. Pure.

libanalysis_a_SOURCES = \
	src/analysis/action/action_target.c src/analysis/action/action_target.h

libanalysis_a_SOURCES += \
	src/analysis/alert/ack.c src/analysis/alert/ack.h \
	src/analysis/alert/active_alert.c src/analysis/alert/active_alert.h \
	src/analysis/alert/fault.c src/analysis/alert/fault.h \
	src/analysis/alert/saved_acks.c src/analysis/alert/saved_acks.h

libanalysis_a_SOURCES += \
	src/analysis/clients/client_checks.c src/analysis/clients/client_checks.h \
	src/analysis/clients/client_format.c \
	src/analysis/clients/client_recovery.c src/analysis/clients/client_recovery.h \
	src/analysis/clients/private_names.c src/analysis/clients/private_names.h

libanalysis_a_SOURCES += \
	src/analysis/cluster/bus.c src/analysis/cluster/bus.h \
	src/analysis/cluster/dissent.c src/analysis/cluster/dissent.h \
	src/analysis/cluster/node_listing.c src/analysis/cluster/node_listing.h \
	src/analysis/cluster/open_slots.c src/analysis/cluster/open_slots.h \
	src/analysis/cluster/slot_heat.c src/analysis/cluster/slot_heat.h

libanalysis_a_SOURCES += \
	src/analysis/copies/best_copies.c src/analysis/copies/best_copies.h \
	src/analysis/copies/copies.c src/analysis/copies/copies.h \
	src/analysis/copies/copy_text.c src/analysis/copies/copy_text.h \
	src/analysis/copies/overwrite.c src/analysis/copies/overwrite.h

libanalysis_a_SOURCES += \
	src/analysis/drift/differences.c src/analysis/drift/differences.h \
	src/analysis/drift/modules.c src/analysis/drift/modules.h \
	src/analysis/drift/resync_check.c src/analysis/drift/resync_check.h

libanalysis_a_SOURCES += \
	src/analysis/endpoint/checks.c src/analysis/endpoint/checks.h \
	src/analysis/endpoint/describe.c src/analysis/endpoint/describe.h \
	src/analysis/endpoint/samples.c \
	src/analysis/endpoint/timeline.c \
	src/analysis/endpoint/tracking.c src/analysis/endpoint/tracking.h

libanalysis_a_SOURCES += \
	src/analysis/events/digest.c src/analysis/events/digest.h \
	src/analysis/events/event_format.c src/analysis/events/event_format.h

libanalysis_a_SOURCES += \
	src/analysis/facts/server_facts.c src/analysis/facts/server_facts.h \
	src/analysis/facts/write_stop.c src/analysis/facts/write_stop.h

libanalysis_a_SOURCES += \
	src/analysis/failover/cluster_votes.c src/analysis/failover/cluster_votes.h \
	src/analysis/failover/distance.c src/analysis/failover/distance.h \
	src/analysis/failover/forecast.c src/analysis/failover/forecast.h \
	src/analysis/failover/forecast_cost.c \
	src/analysis/failover/forecast_members.c \
	src/analysis/failover/forecast_private.h \
	src/analysis/failover/latest_failover.c src/analysis/failover/latest_failover.h \
	src/analysis/failover/manual_failover.c src/analysis/failover/manual_failover.h \
	src/analysis/failover/mode_id.h \
	src/analysis/failover/master_contact.c src/analysis/failover/master_contact.h \
	src/analysis/failover/promotion_plan.c src/analysis/failover/promotion_plan.h \
	src/analysis/failover/ranking.c src/analysis/failover/ranking.h \
	src/analysis/failover/readiness.c src/analysis/failover/readiness.h \
	src/analysis/failover/readiness_candidate.c \
	src/analysis/failover/readiness_list.c \
	src/analysis/failover/past_obstacle.c src/analysis/failover/past_obstacle.h \
	src/analysis/failover/readiness_private.h \
	src/analysis/failover/readiness_votes.c src/analysis/failover/readiness_votes.h \
	src/analysis/failover/successor.c src/analysis/failover/successor.h

libanalysis_a_SOURCES += \
	src/analysis/health/advice_check.c src/analysis/health/advice_check.h \
	src/analysis/health/availability.c src/analysis/health/availability.h \
	src/analysis/health/availability_events.c \
	src/analysis/health/check_addresses.c \
	src/analysis/health/check_cluster.c \
	src/analysis/health/check_link.c \
	src/analysis/health/check_misdirected.c \
	src/analysis/health/check_refusals.c \
	src/analysis/health/check_repeats.c \
	src/analysis/health/check_replica.c \
	src/analysis/health/check_sentinel.c \
	src/analysis/health/check_server.c \
	src/analysis/health/check_storage.c \
	src/analysis/health/connect_advice.c src/analysis/health/connect_advice.h \
	src/analysis/health/details_server.c \
	src/analysis/health/details_group.c \
	src/analysis/health/details_link.c \
	src/analysis/health/details_private.h \
	src/analysis/health/down_since.c src/analysis/health/down_since.h \
	src/analysis/health/health.c src/analysis/health/health.h \
	src/analysis/health/health_checks.h \
	src/analysis/health/outages.c src/analysis/health/outages.h \
	src/analysis/health/peak_log.c src/analysis/health/peak_log.h \
	src/analysis/health/liveness.c src/analysis/health/liveness.h \
	src/analysis/health/peer_report.c src/analysis/health/peer_report.h \
	src/analysis/health/prior_events.c src/analysis/health/prior_events.h \
	src/analysis/health/prior_failover.c src/analysis/health/prior_failover.h \
	src/analysis/health/problem.c src/analysis/health/problem.h \
	src/analysis/health/problem_details.c \
	src/analysis/health/problem_format.c src/analysis/health/problem_format.h \
	src/analysis/health/problem_classes.h \
	src/analysis/health/problem_kinds.h \
	src/analysis/health/problem_kinds_clients.h \
	src/analysis/health/problem_kinds_endpoints.h \
	src/analysis/health/problem_kinds_errors.h \
	src/analysis/health/problem_kinds_slow.h \
	src/analysis/health/problem_log.c \
	src/analysis/health/restart_advice.c src/analysis/health/restart_advice.h \
	src/analysis/health/suspicion.c src/analysis/health/suspicion.h

libanalysis_a_SOURCES += \
	src/analysis/inventory/label_changes.c src/analysis/inventory/label_changes.h

libanalysis_a_SOURCES += \
	src/analysis/load/hot_shard.c src/analysis/load/hot_shard.h \
	src/analysis/load/slow.c src/analysis/load/slow.h \
	src/analysis/load/slow_causes.c src/analysis/load/slow_causes.h \
	src/analysis/load/slow_clients.c src/analysis/load/slow_clients.h \
	src/analysis/load/slow_events.c \
	src/analysis/load/slow_format.c \
	src/analysis/load/slow_rules.c src/analysis/load/slow_rules.h \
	src/analysis/load/stalls.c src/analysis/load/stalls.h

libanalysis_a_SOURCES += \
	src/analysis/lost_writes/advice.c src/analysis/lost_writes/advice.h \
	src/analysis/lost_writes/divergence.c src/analysis/lost_writes/divergence.h \
	src/analysis/lost_writes/keepable.c src/analysis/lost_writes/keepable.h

libanalysis_a_SOURCES += \
	src/analysis/plan/plan.c \
	src/analysis/plan/plan.h \
	src/analysis/plan/plan_backup.c \
	src/analysis/plan/plan_chain.c \
	src/analysis/plan/plan_choice.c \
	src/analysis/plan/plan_follow_ups.c \
	src/analysis/plan/plan_forms.h \
	src/analysis/plan/plan_relatives.c \
	src/analysis/copies/kept_files.c src/analysis/copies/kept_files.h \
	src/analysis/plan/plan_master.c \
	src/analysis/plan/plan_members.c \
	src/analysis/plan/plan_private.h \
	src/analysis/plan/plan_problems.c \
	src/analysis/plan/plan_promotion.c \
	src/analysis/plan/plan_reasons.c \
	src/analysis/plan/plan_text.c \
	src/analysis/plan/plan_text.h \
	src/analysis/plan/plan_waits.c \
	src/analysis/plan/precondition.c \
	src/analysis/plan/precondition.h

libanalysis_a_SOURCES += \
	src/analysis/reach/cause.c src/analysis/reach/cause.h \
	src/analysis/reach/cause_log.c \
	src/analysis/reach/cause_network.c \
	src/analysis/reach/cause_private.h \
	src/analysis/reach/cause_silent.c \
	src/analysis/reach/cause_text.c src/analysis/reach/cause_text.h \
	src/analysis/reach/edges.c src/analysis/reach/edges.h \
	src/analysis/reach/hosts.c src/analysis/reach/hosts.h \
	src/analysis/reach/access.c src/analysis/reach/access.h \
	src/analysis/reach/misdirected.c src/analysis/reach/misdirected.h \
	src/analysis/reach/own_link.c src/analysis/reach/own_link.h \
	src/analysis/reach/partial_view.c src/analysis/reach/partial_view.h

libanalysis_a_SOURCES += \
	src/analysis/remedy/lead_tables.h \
	src/analysis/remedy/cli_name.c src/analysis/remedy/cli_name.h \
	src/analysis/remedy/setting_names.c src/analysis/remedy/setting_names.h \
	src/analysis/remedy/leads.c src/analysis/remedy/leads.h \
	src/analysis/remedy/remedy.c src/analysis/remedy/remedy.h src/analysis/remedy/remedy_id.h \
	src/analysis/remedy/remedy_table.h

libanalysis_a_SOURCES += \
	src/analysis/replication/agreement_set.c src/analysis/replication/agreement_set.h \
	src/analysis/replication/data_loss.c src/analysis/replication/data_loss.h \
	src/analysis/replication/loss_settled.c src/analysis/replication/loss_settled.h \
	src/analysis/replication/stranger.c src/analysis/replication/stranger.h \
	src/analysis/replication/loss_detection.c \
	src/analysis/replication/loss_flush.c src/analysis/replication/loss_flush.h \
	src/analysis/replication/loss_record.c src/analysis/replication/loss_record.h \
	src/analysis/replication/lag.c src/analysis/replication/lag.h \
	src/analysis/replication/lag_forecast.c src/analysis/replication/lag_forecast.h \
	src/analysis/replication/redundancy.c src/analysis/replication/redundancy.h \
	src/analysis/replication/obsolete.c src/analysis/replication/obsolete.h \
	src/analysis/membership/lookalike.c src/analysis/membership/lookalike.h \
	src/analysis/membership/relatives.c src/analysis/membership/relatives.h \
	src/analysis/membership/membership.c src/analysis/membership/membership.h \
	src/analysis/membership/retention.c src/analysis/membership/retention.h \
	src/analysis/membership/voters.c src/analysis/membership/voters.h \
	src/analysis/replication/second_master_agreement.c \
	src/analysis/replication/self_replication.c src/analysis/replication/self_replication.h

libanalysis_a_SOURCES += \
	src/analysis/sentinel/agreement_verdict.c src/analysis/sentinel/agreement_verdict.h \
	src/analysis/sentinel/faults.c src/analysis/sentinel/faults.h \
	src/analysis/sentinel/reset_check.c src/analysis/sentinel/reset_check.h \
	src/analysis/sentinel/promotion_acl.c src/analysis/sentinel/promotion_acl.h \
	src/analysis/sentinel/tilt.c src/analysis/sentinel/tilt.h \
	src/analysis/sentinel/repoint_plan.c src/analysis/sentinel/repoint_plan.h

libanalysis_a_SOURCES += \
	src/analysis/state/group_state.h \
	src/analysis/state/data_state.c \
	src/analysis/state/deployment_state.c \
	src/analysis/state/expectation.c src/analysis/state/expectation.h \
	src/analysis/state/failover_state.c \
	src/analysis/state/master_state.c \
	src/analysis/state/state_private.h \
	src/analysis/state/writes_state.c \
	src/analysis/state/server_state.c src/analysis/state/server_state.h \
	src/analysis/state/transition.c src/analysis/state/transition.h

libanalysis_a_SOURCES += \
	src/analysis/status_line/discovery.c src/analysis/status_line/discovery.h \
	src/analysis/status_line/headline.c src/analysis/status_line/headline.h \
	src/analysis/status_line/headline_wording.c \
	src/analysis/status_line/headline_facts.c \
	src/analysis/status_line/headline_news.c \
	src/analysis/status_line/headline_outage.c \
	src/analysis/status_line/headline_private.h \
	src/analysis/status_line/headline_sentences.h \
	src/analysis/status_line/headline_advice.c

libanalysis_a_SOURCES += \
	src/analysis/host/fault_domain.c src/analysis/host/fault_domain.h \
	src/analysis/host/host.c src/analysis/host/host.h \
	src/analysis/host/host_switchovers.c src/analysis/host/host_switchovers.h \
	src/analysis/host/nearby.c src/analysis/host/nearby.h \
	src/analysis/host/spare_replicas.c src/analysis/host/spare_replicas.h \
	src/analysis/host/zone.c src/analysis/host/zone.h

libanalysis_a_SOURCES += \
	src/analysis/restart/node_settings_compare.c src/analysis/restart/node_settings_compare.h \
	src/analysis/restart/planned_stop.c src/analysis/restart/planned_stop.h \
	src/analysis/restart/restart_command.c src/analysis/restart/restart_command.h \
	src/analysis/restart/restart_config.c src/analysis/restart/restart_config.h \
	src/analysis/restart/roll_events.c
