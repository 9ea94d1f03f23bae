# Planned switchovers: their steps, the journal, the guard process, and the recovery.

libstore_a_SOURCES += \
	src/switchover/unfinished_switchover.c src/switchover/unfinished_switchover.h

libprocedures_a_SOURCES += \
	src/switchover/client_impact.c src/switchover/client_impact.h \
	src/switchover/cluster_switchover.c src/switchover/cluster_switchover.h \
	src/switchover/journal.c src/switchover/journal.h \
	src/switchover/loss_proof.c src/switchover/loss_proof.h \
	src/switchover/reconnects.c src/switchover/reconnects.h \
	src/switchover/recovery.c src/switchover/recovery.h \
	src/switchover/recovery_format.c \
	src/switchover/recovery_private.h \
	src/switchover/recovery_roles.c \
	src/switchover/recovery_sentinel.c \
	src/switchover/recovery_settings.c \
	src/switchover/repair.c \
	src/switchover/sentinel_dialog.c \
	src/switchover/sentinel_fence.c \
	src/switchover/sentinel_journal.c \
	src/switchover/sentinel_leader.c \
	src/switchover/sentinel_priority.c \
	src/switchover/sentinel_promotion.c \
	src/switchover/sentinel_replicas.c \
	src/switchover/sentinel_replies.c \
	src/switchover/sentinel_stages.c \
	src/switchover/sentinel_switchover.c src/switchover/sentinel_switchover.h \
	src/switchover/sentinel_switchover_private.h \
	src/switchover/sentinel_timeout.c \
	src/switchover/sentinel_timing.c \
	src/switchover/standalone_dialog.c \
	src/switchover/standalone_plan.c \
	src/switchover/standalone_switchover.c src/switchover/standalone_switchover.h \
	src/switchover/standalone_switchover_private.h \
	src/switchover/step_down.c src/switchover/step_down.h \
	src/switchover/steps.c src/switchover/steps.h \
	src/switchover/steps_format.c

libruntime_a_SOURCES += \
	src/switchover/guard.c src/switchover/guard.h \
	src/switchover/guard_main.c \
	src/switchover/guard_protocol.c src/switchover/guard_protocol.h \
	src/switchover/journal_file.c src/switchover/journal_file.h \
	src/switchover/journal_scan.c src/switchover/journal_scan.h \
	src/switchover/placeholder_replicas.c src/switchover/placeholder_replicas.h \
	src/switchover/queued_demotion.c src/switchover/queued_demotion.h \
	src/switchover/recovery_run.c src/switchover/recovery_run.h \
	src/switchover/supervisor.c src/switchover/supervisor.h \
	src/switchover/unfinished_report.c src/switchover/unfinished_report.h
