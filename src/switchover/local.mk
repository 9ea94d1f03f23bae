# Planned switchovers: their steps, the journal, the guard process, and the recovery.

libstore_a_SOURCES += \
	src/switchover/unfinished_switchover.c src/switchover/unfinished_switchover.h

libprocedures_a_SOURCES += \
	src/switchover/cluster_move.c src/switchover/cluster_move.h \
	src/switchover/cluster_move_private.h \
	src/switchover/cluster_move_say.c \
	src/switchover/felt.c src/switchover/felt.h \
	src/switchover/journal.c src/switchover/journal.h \
	src/switchover/proof.c src/switchover/proof.h \
	src/switchover/recovery.c src/switchover/recovery.h \
	src/switchover/recovery_private.h \
	src/switchover/recovery_roles.c \
	src/switchover/recovery_say.c \
	src/switchover/recovery_sentinel.c \
	src/switchover/recovery_settings.c \
	src/switchover/repair.c \
	src/switchover/returned.c src/switchover/returned.h \
	src/switchover/returned_say.c \
	src/switchover/step_down.c src/switchover/step_down.h \
	src/switchover/steps.c src/switchover/steps.h \
	src/switchover/steps_say.c \
	src/switchover/switchover.c src/switchover/switchover.h \
	src/switchover/switchover_answers.c \
	src/switchover/switchover_fence.c \
	src/switchover/switchover_journal.c \
	src/switchover/switchover_leader.c \
	src/switchover/switchover_moment.c \
	src/switchover/switchover_others.c \
	src/switchover/switchover_private.h \
	src/switchover/switchover_promotion.c \
	src/switchover/switchover_recall.c \
	src/switchover/switchover_say.c \
	src/switchover/switchover_target.c \
	src/switchover/switchover_wait.c \
	src/switchover/takeover.c src/switchover/takeover.h \
	src/switchover/takeover_answers.c \
	src/switchover/takeover_plan.c \
	src/switchover/takeover_private.h \
	src/switchover/takeover_say.c

libruntime_a_SOURCES += \
	src/switchover/guard.c src/switchover/guard.h \
	src/switchover/guard_main.c \
	src/switchover/guard_protocol.c src/switchover/guard_protocol.h \
	src/switchover/journal_file.c src/switchover/journal_file.h \
	src/switchover/journal_scan.c src/switchover/journal_scan.h \
	src/switchover/placeholders.c src/switchover/placeholders.h \
	src/switchover/recovery_run.c src/switchover/recovery_run.h \
	src/switchover/standing_order.c src/switchover/standing_order.h \
	src/switchover/supervisor.c src/switchover/supervisor.h \
	src/switchover/unfinished.c src/switchover/unfinished.h
