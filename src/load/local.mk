# Slow masters: load figures, the slow log, stalls, and their causes.

libfacts_a_SOURCES += \
	src/load/slow_log_facts.h

libstore_a_SOURCES += \
	src/load/commandstats.c src/load/commandstats.h \
	src/load/fsync_waits.c src/load/fsync_waits.h \
	src/load/load.c src/load/load.h \
	src/load/load_history.c src/load/load_history.h \
	src/load/slow_calls.c src/load/slow_calls.h

libdiagnosis_a_SOURCES += \
	src/load/hot_shard.c src/load/hot_shard.h \
	src/load/slow.c src/load/slow.h \
	src/load/slow_causes.c src/load/slow_causes.h \
	src/load/slow_clients.c src/load/slow_clients.h \
	src/load/slow_events.c \
	src/load/slow_format.c \
	src/load/slow_rules.c src/load/slow_rules.h \
	src/load/stalls.c src/load/stalls.h
