# Slow masters: load figures, the slow log, stalls, and their causes.

libfacts_a_SOURCES += \
	src/load/load_facts.h

libstore_a_SOURCES += \
	src/load/load.c src/load/load.h \
	src/load/load_commands.c src/load/load_commands.h \
	src/load/load_fsyncs.c src/load/load_fsyncs.h \
	src/load/load_log.c src/load/load_log.h \
	src/load/load_past.c src/load/load_past.h \
	src/load/load_uses.c

libdiagnosis_a_SOURCES += \
	src/load/hot_shard.c src/load/hot_shard.h \
	src/load/slow.c src/load/slow.h \
	src/load/slow_causes.c src/load/slow_causes.h \
	src/load/slow_clients.c src/load/slow_clients.h \
	src/load/slow_events.c \
	src/load/slow_rules.c src/load/slow_rules.h \
	src/load/slow_words.c \
	src/load/stops.c src/load/stops.h
