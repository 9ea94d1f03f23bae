libfeatures_a_SOURCES += \
	src/features/maintenance/drain.c src/features/maintenance/drain.h \
	src/features/maintenance/drain_dialog.c \
	src/features/maintenance/drain_plan.c \
	src/features/maintenance/drain_private.h \
	src/features/maintenance/fault_domains.c src/features/maintenance/fault_domains.h \
	src/features/maintenance/gate_nodes.c src/features/maintenance/gate_nodes.h \
	src/features/maintenance/maintenance.c src/features/maintenance/maintenance.h \
	src/features/maintenance/maintenance_private.h \
	src/features/maintenance/output_domains.c \
	src/features/maintenance/output_gate.c src/features/maintenance/output_gate.h \
	src/features/maintenance/output_roll.c src/features/maintenance/output_roll.h \
	src/features/maintenance/planned_stops.c src/features/maintenance/planned_stops.h \
	src/features/maintenance/reboot.c src/features/maintenance/reboot.h \
	src/features/maintenance/reboot_lines.c \
	src/features/maintenance/rejoin.c src/features/maintenance/rejoin.h \
	src/features/maintenance/rejoin_format.c \
	src/features/maintenance/restart_cost.c src/features/maintenance/restart_cost.h \
	src/features/maintenance/roll.c src/features/maintenance/roll.h \
	src/features/maintenance/roll_advice.c \
	src/features/maintenance/roll_command.c \
	src/features/maintenance/roll_file.c src/features/maintenance/roll_file.h \
	src/features/maintenance/roll_format.c \
	src/features/maintenance/roll_peers.c src/features/maintenance/roll_peers.h \
	src/features/maintenance/roll_record.c src/features/maintenance/roll_record.h \
	src/features/maintenance/roll_session.c src/features/maintenance/roll_session.h \
	src/features/maintenance/roll_view.c src/features/maintenance/roll_view.h \
	src/features/maintenance/run_drain.c \
	src/features/maintenance/run_gate.c src/features/maintenance/run_gate.h \
	src/features/maintenance/run_ok_to_stop.c \
	src/features/maintenance/run_roll.c \
	src/features/maintenance/run_wait_ready.c \
	src/features/maintenance/staleness.c src/features/maintenance/staleness.h \
	src/features/maintenance/stop_check.c src/features/maintenance/stop_check.h \
	src/features/maintenance/stop_private.h \
	src/features/maintenance/ui_drain.c \
	src/features/maintenance/ui_roll.c \
	src/features/maintenance/upgrade_path.c src/features/maintenance/upgrade_path.h
