# The modes without a screen: --once, --serve, --switchover, --drain, --ok-to-stop and others.

libruntime_a_SOURCES += \
	src/cli/run.c src/cli/run.h \
	src/cli/run_basic.c \
	src/cli/run_commands.h \
	src/cli/run_confirm.c src/cli/run_confirm.h \
	src/cli/run_drain.c \
	src/cli/run_find.c src/cli/run_find.h \
	src/cli/run_gate.c src/cli/run_gate.h \
	src/cli/run_lost_writes.c src/cli/run_lost_writes.h \
	src/cli/run_ok_to_stop.c \
	src/cli/run_output.c src/cli/run_output.h \
	src/cli/run_repair.c \
	src/cli/run_roll.c src/cli/run_roll.h \
	src/cli/run_switchover.c \
	src/cli/run_wait_ready.c \
	src/cli/serve.c src/cli/serve.h \
	src/cli/snapshot_wait.c src/cli/snapshot_wait.h
