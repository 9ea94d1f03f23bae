# Runs the features on the event loop.

libapp_a_SOURCES = \
	src/app/app.c src/app/app.h \
	src/app/app_run.c \
	src/app/hangup.c src/app/hangup.h \
	src/app/suspend.c src/app/suspend.h

libapp_a_SOURCES += \
	src/app/action/app_action_dialog.c \
	src/app/action/app_action_log.c \
	src/app/action/app_action_send.c \
	src/app/action/app_actions.c src/app/action/app_actions.h \
	src/app/action/app_actions_private.h \
	src/app/action/app_actions_quit.c \
	src/app/action/app_backup_pause.c \
	src/app/action/role_store.c src/app/action/role_store.h \
	src/app/action/app_advice.c src/app/action/app_advice.h \
	src/app/action/app_demotion.c src/app/action/app_demotion.h \
	src/app/action/app_keeping.c src/app/action/app_keeping.h \
	src/app/action/app_query.c src/app/action/app_query.h \
	src/app/action/detached_demotions.c src/app/action/detached_demotions.h

libapp_a_SOURCES += \
	src/app/alert/ack_store.c src/app/alert/ack_store.h \
	src/app/membership/newcomer_link.c src/app/membership/newcomer_link.h \
	src/app/alert/wanted_replicas.c src/app/alert/wanted_replicas.h

libapp_a_SOURCES += \
	src/app/cli/run.c src/app/cli/run.h \
	src/app/cli/run_basic.c \
	src/app/cli/run_commands.h \
	src/app/cli/run_confirm.c src/app/cli/run_confirm.h \
	src/app/cli/run_find.c src/app/cli/run_find.h \
	src/app/cli/run_output.c src/app/cli/run_output.h \
	src/app/cli/run_repair.c \
	src/app/cli/run_switchover.c \
	src/app/cli/snapshot_wait.c src/app/cli/snapshot_wait.h

libapp_a_SOURCES += \
	src/app/history/app_recordings.c src/app/history/app_recordings.h \
	src/app/history/family_store.c src/app/history/family_store.h \
	src/app/history/history_files.c src/app/history/history_files.h \
	src/app/history/history_load.c src/app/history/history_load.h \
	src/app/history/history_sampling.c src/app/history/history_sampling.h \
	src/app/history/history_shared.c src/app/history/history_shared.h \
	src/app/history/history_store.c src/app/history/history_store.h \
	src/app/history/member_check.c src/app/history/member_check.h \
	src/app/history/members_file.c src/app/history/members_file.h \
	src/app/history/target_fallback.c src/app/history/target_fallback.h

libapp_a_SOURCES += \
	src/app/inventory/inventory_watch.c src/app/inventory/inventory_watch.h

libapp_a_SOURCES += \
	src/app/net/ambiguity.c src/app/net/ambiguity.h \
	src/app/net/cli_call.c src/app/net/cli_call.h \
	src/app/net/name_lookups.c src/app/net/name_lookups.h \
	src/app/net/network.c src/app/net/network.h \
	src/app/net/default_target.c src/app/net/default_target.h \
	src/app/net/password_request.c src/app/net/password_request.h \
	src/app/net/password_source.c src/app/net/password_source.h \
	src/app/net/secret_reload.c src/app/net/secret_reload.h

libapp_a_SOURCES += \
	src/app/output/service_errors.c src/app/output/service_errors.h \
	src/app/output/wait_notice.c src/app/output/wait_notice.h \
	src/app/output/logfile.c src/app/output/logfile.h

libapp_a_SOURCES += \
	src/app/client/child_env.c src/app/client/child_env.h \
	src/app/client/client_access.c src/app/client/client_access.h \
	src/app/client/client_process.c src/app/client/client_process.h

libapp_a_SOURCES += \
	src/app/remedy/remedy_line.c src/app/remedy/remedy_line.h

libapp_a_SOURCES += \
	src/app/recording/replay.c src/app/recording/replay.h

libapp_a_SOURCES += \
	src/app/switchover/guard.c src/app/switchover/guard.h \
	src/app/switchover/guard_main.c \
	src/app/switchover/guard_protocol.c src/app/switchover/guard_protocol.h \
	src/app/switchover/journal_file.c src/app/switchover/journal_file.h \
	src/app/switchover/journal_scan.c src/app/switchover/journal_scan.h \
	src/app/switchover/placeholder_replicas.c src/app/switchover/placeholder_replicas.h \
	src/app/switchover/queued_demotion.c src/app/switchover/queued_demotion.h \
	src/app/switchover/recovery_run.c src/app/switchover/recovery_run.h \
	src/app/switchover/supervisor.c src/app/switchover/supervisor.h

libapp_a_SOURCES += \
	src/app/preflight/preflight_run.c src/app/preflight/preflight_run.h
