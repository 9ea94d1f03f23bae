# Decides which command an action sends next, and verifies the result. Pure.

libactions_a_SOURCES = \
	src/actions/action/acl_probe.c src/actions/action/acl_probe.h \
	src/actions/action/action.c src/actions/action/action.h \
	src/actions/action/action_commands.c \
	src/actions/action/action_permission.c \
	src/actions/action/action_private.h \
	src/actions/action/action_recheck.c \
	src/actions/action/action_reply.c src/actions/action/action_reply.h \
	src/actions/action/action_run.c \
	src/actions/action/action_summary.c \
	src/actions/action/config_files.c src/actions/action/config_files.h \
	src/actions/action/dry_run.c src/actions/action/dry_run.h \
	src/actions/action/fitting.c src/actions/action/fitting.h \
	src/actions/action/manager_warning.c src/actions/action/manager_warning.h \
	src/actions/action/query.h \
	src/actions/action/support.c src/actions/action/support.h

libactions_a_SOURCES += \
	src/actions/commands/action_kinds.c src/actions/commands/action_kinds.h \
	src/actions/commands/assign_slots.c \
	src/actions/commands/bgsave.c \
	src/actions/commands/ckquorum.c \
	src/actions/commands/close_slot.c \
	src/actions/commands/cluster_common.c src/actions/commands/cluster_common.h \
	src/actions/commands/cover_slots.c \
	src/actions/commands/demote.c \
	src/actions/commands/disconnect.c \
	src/actions/commands/fix.c \
	src/actions/commands/flushconfig.c \
	src/actions/commands/forget.c \
	src/actions/commands/hot_keys.c \
	src/actions/commands/inspect_key.c \
	src/actions/commands/keep_writes.c \
	src/actions/commands/meet.c \
	src/actions/commands/nodes.c src/actions/commands/nodes.h \
	src/actions/commands/ping.c \
	src/actions/commands/replica_wait.c \
	src/actions/commands/replicate.c \
	src/actions/commands/repoint.c \
	src/actions/commands/reset.c \
	src/actions/commands/rewrite.c \
	src/actions/commands/sentinels.c src/actions/commands/sentinels.h \
	src/actions/commands/set.c \
	src/actions/commands/stop_script.c \
	src/actions/commands/suggest_commands.c \
	src/actions/commands/targeted.c src/actions/commands/targeted.h \
	src/actions/commands/unmonitor.c

libactions_a_SOURCES += \
	src/actions/membership/accept_replicas.c src/actions/membership/accept_replicas.h \
	src/actions/membership/newcomer.c src/actions/membership/newcomer.h \
	src/actions/membership/newcomer_inspect.c \
	src/actions/membership/newcomer_private.h \
	src/actions/membership/newcomer_steps.c

libactions_a_SOURCES += \
	src/actions/consent/action_consent.c src/actions/consent/action_consent.h \
	src/actions/consent/consent.c src/actions/consent/consent.h \
	src/actions/consent/consent_model.c src/actions/consent/consent_model.h \
	src/actions/consent/shown.c src/actions/consent/shown.h \
	src/actions/consent/withdrawal.c src/actions/consent/withdrawal.h \
	src/actions/copies/action_keeping.c src/actions/copies/action_keeping.h \
	src/actions/copies/action_loss.c src/actions/copies/action_loss.h \
	src/actions/endpoint/dialog.c src/actions/endpoint/dialog.h

libactions_a_SOURCES += \
	src/actions/failover/failover.c src/actions/failover/failover.h \
	src/actions/failover/failover_action.h \
	src/actions/failover/failover_brief.c \
	src/actions/failover/failover_brief_cluster.c \
	src/actions/failover/failover_candidate.c \
	src/actions/failover/failover_coordinated.c \
	src/actions/failover/failover_election.c \
	src/actions/failover/failover_follow.c \
	src/actions/failover/failover_modes.c \
	src/actions/failover/mode_table.c src/actions/failover/mode_table.h \
	src/actions/failover/failover_rescue.c \
	src/actions/failover/failover_retry.c \
	src/actions/failover/failover_prepare.c \
	src/actions/failover/failover_summary.c

libactions_a_SOURCES += \
	src/actions/failover/pending_demotion.c src/actions/failover/pending_demotion.h \
	src/actions/failover/rejoin_login.c src/actions/failover/rejoin_login.h \
	src/actions/inventory/operator_warning.c src/actions/inventory/operator_warning.h

libactions_a_SOURCES += \
	src/actions/switchover/client_impact.c src/actions/switchover/client_impact.h \
	src/actions/switchover/cluster_switchover.c src/actions/switchover/cluster_switchover.h \
	src/actions/switchover/direct_switchover.c src/actions/switchover/direct_switchover.h \
	src/actions/switchover/journal.c src/actions/switchover/journal.h \
	src/actions/switchover/loss_proof.c src/actions/switchover/loss_proof.h \
	src/actions/switchover/reconnects.c src/actions/switchover/reconnects.h \
	src/actions/switchover/recovery.c src/actions/switchover/recovery.h \
	src/actions/switchover/recovery_consent.c \
	src/actions/switchover/recovery_format.c \
	src/actions/switchover/recovery_private.h \
	src/actions/switchover/recovery_roles.c \
	src/actions/switchover/recovery_settings.c \
	src/actions/switchover/repair.c \
	src/actions/switchover/rollback.c src/actions/switchover/rollback.h \
	src/actions/switchover/sentinel_dialog.c \
	src/actions/switchover/sentinel_fence.c \
	src/actions/switchover/sentinel_leader.c \
	src/actions/switchover/sentinel_priority.c \
	src/actions/switchover/sentinel_promotion.c \
	src/actions/switchover/sentinel_switchover.c src/actions/switchover/sentinel_switchover.h \
	src/actions/switchover/sentinel_switchover_private.h \
	src/actions/switchover/sentinel_timeout.c \
	src/actions/switchover/standalone_dialog.c \
	src/actions/switchover/standalone_switchover.c src/actions/switchover/standalone_switchover.h \
	src/actions/switchover/standalone_switchover_private.h \
	src/actions/switchover/step_down.c src/actions/switchover/step_down.h \
	src/actions/switchover/switchover.c src/actions/switchover/switchover.h \
	src/actions/switchover/steps.c src/actions/switchover/steps.h

libactions_a_SOURCES += \
	src/actions/preflight/operator_lock.c src/actions/preflight/operator_lock.h \
	src/actions/preflight/preflight.c src/actions/preflight/preflight.h

libactions_a_SOURCES += \
	src/actions/plan/step_commands.c src/actions/plan/step_commands.h

libactions_a_SOURCES += \
	src/actions/setting/data_setting.c src/actions/setting/data_setting.h \
	src/actions/setting/set_setting.c src/actions/setting/set_setting.h \
	src/actions/setting/set_setting_private.h \
	src/actions/setting/setting_dialog.c \
	src/actions/setting/setting_effects.c \
	src/actions/setting/setting_request.h
