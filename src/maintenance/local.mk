# Planned restarts: --ok-to-stop, --wait-ready, --drain, and rolling restarts.

libstore_a_SOURCES += \
	src/maintenance/node_settings.c src/maintenance/node_settings.h \
	src/maintenance/roll_goal.c src/maintenance/roll_goal.h

libforecast_a_SOURCES += \
	src/maintenance/node_settings_compare.c \
	src/maintenance/restart_cost.c src/maintenance/restart_cost.h \
	src/maintenance/upgrade_path.c src/maintenance/upgrade_path.h

libsafety_a_SOURCES += \
	src/maintenance/fault_domains.c src/maintenance/fault_domains.h \
	src/maintenance/host.c src/maintenance/host.h \
	src/maintenance/host_private.h \
	src/maintenance/host_switchovers.c \
	src/maintenance/nearby.c src/maintenance/nearby.h \
	src/maintenance/rejoin.c src/maintenance/rejoin.h \
	src/maintenance/rejoin_format.c \
	src/maintenance/rejoin_private.h \
	src/maintenance/rejoin_sentinel.c \
	src/maintenance/spare_replicas.c src/maintenance/spare_replicas.h \
	src/maintenance/staleness.c src/maintenance/staleness.h \
	src/maintenance/stop_check.c src/maintenance/stop_check.h \
	src/maintenance/stop_copies.c \
	src/maintenance/stop_private.h \
	src/maintenance/stop_server.c \
	src/maintenance/stop_votes.c

libplanning_a_SOURCES += \
	src/maintenance/roll.c src/maintenance/roll.h \
	src/maintenance/roll_advice.c \
	src/maintenance/roll_command.c \
	src/maintenance/roll_events.c \
	src/maintenance/roll_format.c \
	src/maintenance/roll_next.c \
	src/maintenance/roll_order.c \
	src/maintenance/roll_peers.c src/maintenance/roll_peers.h \
	src/maintenance/roll_private.h \
	src/maintenance/roll_settings.c

libruntime_a_SOURCES += \
	src/maintenance/drain.c src/maintenance/drain.h \
	src/maintenance/drain_dialog.c \
	src/maintenance/drain_plan.c \
	src/maintenance/drain_private.h \
	src/maintenance/gate_nodes.c src/maintenance/gate_nodes.h \
	src/maintenance/roll_file.c src/maintenance/roll_file.h \
	src/maintenance/roll_record.c src/maintenance/roll_record.h \
	src/maintenance/roll_session.c src/maintenance/roll_session.h
