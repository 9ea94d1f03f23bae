# Decides which command an action sends next, and verifies the result. Pure.

libactions_a_SOURCES = \
	src/actions/action/action.c src/actions/action/action.h \
	src/actions/action/action_commands.c \
	src/actions/action/action_run.c \
	src/actions/action/action_summary.c \
	src/actions/action/assign_slots.c \
	src/actions/action/cover_slots.c \
	src/actions/action/unowned_keys.c \
	src/actions/action/unowned_keys.h \
	src/actions/action/bgsave.c \
	src/actions/action/ckquorum.c \
	src/actions/action/close_slot.c \
	src/actions/action/cluster_common.c src/actions/action/cluster_common.h \
	src/actions/action/config_files.c src/actions/action/config_files.h \
	src/actions/action/manager_warning.c src/actions/action/manager_warning.h \
	src/actions/action/demote.c \
	src/actions/action/disconnect.c \
	src/actions/action/dry_run.c src/actions/action/dry_run.h \
	src/actions/action/flushconfig.c \
	src/actions/action/fitting.c src/actions/action/fitting.h \
	src/actions/action/fix.c \
	src/actions/action/unmonitor.c \
	src/actions/action/forget.c \
	src/actions/action/hot_keys.c \
	src/actions/action/inspect_key.c \
	src/actions/action/meet.c \
	src/actions/action/nodes.c src/actions/action/nodes.h \
	src/actions/action/ping.c \
	src/actions/action/query.h \
	src/actions/action/replica_wait.c \
	src/actions/action/replicate.c \
	src/actions/membership/accept_replicas.c src/actions/membership/accept_replicas.h \
	src/actions/membership/newcomer.c src/actions/membership/newcomer.h \
	src/actions/membership/newcomer_check.c \
	src/actions/membership/newcomer_dialog.c \
	src/actions/membership/newcomer_inspect.c \
	src/actions/membership/newcomer_private.h \
	src/actions/membership/newcomer_steps.c \
	src/actions/membership/newcomer_verify.c \
	src/actions/action/repoint.c \
	src/actions/action/repoint_dialog.c src/actions/action/repoint_step.c \
	src/actions/action/repoint_private.h \
	src/actions/action/reset.c \
	src/actions/action/rewrite.c \
	src/actions/action/sentinels.c src/actions/action/sentinels.h \
	src/actions/action/set.c \
	src/actions/action/stop_script.c \
	src/actions/action/suggest_commands.c \
	src/actions/action/support.c src/actions/action/support.h \
	src/actions/action/targeted.c src/actions/action/targeted.h

libactions_a_SOURCES += \
	src/actions/consent/action_consent.c src/actions/consent/action_consent.h \
	src/actions/consent/consent.c src/actions/consent/consent.h \
	src/actions/consent/consent_model.c src/actions/consent/consent_model.h \
	src/actions/consent/consent_report.c \
	src/actions/consent/consent_text.c \
	src/actions/consent/shown.c src/actions/consent/shown.h \
	src/actions/consent/withdrawal.c src/actions/consent/withdrawal.h \
	src/actions/copies/action_loss.c src/actions/copies/action_loss.h \
	src/actions/endpoint/dialog.c src/actions/endpoint/dialog.h

libactions_a_SOURCES += \
	src/actions/failover/failover.c src/actions/failover/failover.h \
	src/actions/failover/failover_advice.c \
	src/actions/failover/failover_ask.c \
	src/actions/failover/failover_brief.c \
	src/actions/failover/failover_brief_cluster.c \
	src/actions/failover/failover_brief_load.c \
	src/actions/failover/failover_brief_whom.c \
	src/actions/failover/failover_candidate.c \
	src/actions/failover/failover_choice.c \
	src/actions/failover/failover_cluster.c \
	src/actions/failover/failover_coordinated.c \
	src/actions/failover/failover_deadline.c \
	src/actions/failover/failover_election.c \
	src/actions/failover/failover_follow.c \
	src/actions/failover/failover_follow_members.c \
	src/actions/failover/failover_follow_sentinel.c \
	src/actions/failover/failover_modes.c \
	src/actions/failover/mode_table.c src/actions/failover/mode_table.h \
	src/actions/failover/failover_plain.c \
	src/actions/failover/failover_rescue.c \
	src/actions/failover/failover_sentinel.c \
	src/actions/failover/failover_result.c \
	src/actions/failover/failover_summary.c \
	src/actions/failover/failover_summary_private.h

libactions_a_SOURCES += \
	src/actions/failover/pending_demotion.c src/actions/failover/pending_demotion.h \
	src/actions/failover/rejoin_login.c src/actions/failover/rejoin_login.h \
	src/actions/inventory/operator_warning.c src/actions/inventory/operator_warning.h

libactions_a_SOURCES += \
	src/actions/lost_writes/command_words.h \
	src/actions/lost_writes/db_proof.c src/actions/lost_writes/db_proof.h \
	src/actions/lost_writes/dump_payload.c src/actions/lost_writes/dump_payload.h \
	src/actions/lost_writes/effects.c src/actions/lost_writes/effects.h \
	src/actions/lost_writes/export.c src/actions/lost_writes/export.h \
	src/actions/lost_writes/field_expiry.c src/actions/lost_writes/field_expiry.h \
	src/actions/lost_writes/footprint.c src/actions/lost_writes/footprint.h \
	src/actions/lost_writes/key_changes.c src/actions/lost_writes/key_changes.h \
	src/actions/lost_writes/key_rules.c src/actions/lost_writes/key_rules.h \
	src/actions/lost_writes/key_table.c src/actions/lost_writes/key_table.h \
	src/actions/lost_writes/plan.c src/actions/lost_writes/plan.h \
	src/actions/lost_writes/rewrite.c src/actions/lost_writes/rewrite.h \
	src/actions/lost_writes/secure_pages.c src/actions/lost_writes/secure_pages.h \
	src/actions/lost_writes/ttl.c src/actions/lost_writes/ttl.h \
	src/actions/lost_writes/write_buffer.c src/actions/lost_writes/write_buffer.h

libactions_a_SOURCES += \
	src/actions/switchover/client_impact.c src/actions/switchover/client_impact.h \
	src/actions/switchover/cluster_switchover.c src/actions/switchover/cluster_switchover.h \
	src/actions/switchover/direct_dialog.c \
	src/actions/switchover/direct_plan.c \
	src/actions/switchover/direct_switchover.c src/actions/switchover/direct_switchover.h \
	src/actions/switchover/direct_switchover_private.h \
	src/actions/switchover/journal.c src/actions/switchover/journal.h \
	src/actions/switchover/loss_proof.c src/actions/switchover/loss_proof.h \
	src/actions/switchover/reconnects.c src/actions/switchover/reconnects.h \
	src/actions/switchover/recovery.c src/actions/switchover/recovery.h \
	src/actions/switchover/recovery_consent.c \
	src/actions/switchover/recovery_forecast.c \
	src/actions/switchover/recovery_format.c \
	src/actions/switchover/recovery_private.h \
	src/actions/switchover/recovery_roles.c \
	src/actions/switchover/recovery_sentinel.c \
	src/actions/switchover/recovery_settings.c \
	src/actions/switchover/recovery_verify.c \
	src/actions/switchover/repair.c \
	src/actions/switchover/rollback.c src/actions/switchover/rollback.h \
	src/actions/switchover/sentinel_dialog.c \
	src/actions/switchover/sentinel_fence.c \
	src/actions/switchover/sentinel_journal.c \
	src/actions/switchover/sentinel_leader.c \
	src/actions/switchover/sentinel_priority.c \
	src/actions/switchover/sentinel_promotion.c \
	src/actions/switchover/sentinel_replicas.c \
	src/actions/switchover/sentinel_replies.c \
	src/actions/switchover/sentinel_stages.c \
	src/actions/switchover/sentinel_step_down.c \
	src/actions/switchover/sentinel_switchover.c src/actions/switchover/sentinel_switchover.h \
	src/actions/switchover/sentinel_switchover_private.h \
	src/actions/switchover/sentinel_timeout.c \
	src/actions/switchover/sentinel_timing.c \
	src/actions/switchover/standalone_dialog.c \
	src/actions/switchover/standalone_plan.c \
	src/actions/switchover/standalone_switchover.c src/actions/switchover/standalone_switchover.h \
	src/actions/switchover/standalone_switchover_private.h \
	src/actions/switchover/step_down.c src/actions/switchover/step_down.h \
	src/actions/switchover/switchover.c src/actions/switchover/switchover.h \
	src/actions/switchover/steps.c src/actions/switchover/steps.h \
	src/actions/switchover/steps_format.c

libactions_a_SOURCES += \
	src/actions/preflight/operator_lock.c src/actions/preflight/operator_lock.h \
	src/actions/preflight/preflight.c src/actions/preflight/preflight.h

libactions_a_SOURCES += \
	src/actions/plan/step_commands.c src/actions/plan/step_commands.h

libactions_a_SOURCES += \
	src/actions/setting/data_setting.c src/actions/setting/data_setting.h \
	src/actions/setting/set_setting.c src/actions/setting/set_setting.h \
	src/actions/setting/set_setting_private.h \
	src/actions/setting/setting_buffers.c \
	src/actions/setting/setting_dialog.c \
	src/actions/setting/setting_memory.c \
	src/actions/setting/setting_request.h \
	src/actions/setting/setting_run.c
