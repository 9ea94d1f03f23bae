# Planned restarts: --ok-to-stop, --wait-ready, --drain, and rolling restarts.

libstore_a_SOURCES += \
	src/maintenance/node_settings.c src/maintenance/node_settings.h \
	src/maintenance/roll_goal.c src/maintenance/roll_goal.h

libforecast_a_SOURCES += \
	src/maintenance/node_settings_compare.c \
	src/maintenance/restart_cost.c src/maintenance/restart_cost.h \
	src/maintenance/version_path.c src/maintenance/version_path.h \
	src/maintenance/version_path_words.c

libsafety_a_SOURCES += \
	src/maintenance/domains.c src/maintenance/domains.h \
	src/maintenance/host.c src/maintenance/host.h \
	src/maintenance/host_judge.c \
	src/maintenance/host_moves.c \
	src/maintenance/host_private.h \
	src/maintenance/nearby.c src/maintenance/nearby.h \
	src/maintenance/rejoin.c src/maintenance/rejoin.h \
	src/maintenance/rejoin_private.h \
	src/maintenance/rejoin_sentinel.c \
	src/maintenance/rejoin_words.c \
	src/maintenance/spares.c src/maintenance/spares.h \
	src/maintenance/staleness.c src/maintenance/staleness.h \
	src/maintenance/stop_copies.c \
	src/maintenance/stop_gate.c src/maintenance/stop_gate.h \
	src/maintenance/stop_private.h \
	src/maintenance/stop_server.c \
	src/maintenance/stop_votes.c

libplanning_a_SOURCES += \
	src/maintenance/roll.c src/maintenance/roll.h \
	src/maintenance/roll_advice.c \
	src/maintenance/roll_events.c \
	src/maintenance/roll_next.c \
	src/maintenance/roll_order.c \
	src/maintenance/roll_others.c src/maintenance/roll_others.h \
	src/maintenance/roll_private.h \
	src/maintenance/roll_settings.c \
	src/maintenance/roll_typed.c \
	src/maintenance/roll_words.c

libruntime_a_SOURCES += \
	src/maintenance/drain.c src/maintenance/drain.h \
	src/maintenance/drain_plan.c \
	src/maintenance/drain_private.h \
	src/maintenance/drain_sheet.c \
	src/maintenance/gate_nodes.c src/maintenance/gate_nodes.h \
	src/maintenance/roll_file.c src/maintenance/roll_file.h \
	src/maintenance/roll_keeper.c src/maintenance/roll_keeper.h \
	src/maintenance/roll_notes.c src/maintenance/roll_notes.h
