# What is wrong now: the table of problems, the health checks, and their text.

libtracking_a_SOURCES += \
	src/health/repeats.c \
	src/health/surges.c

libanalysis_a_SOURCES += \
	src/health/down_since.c src/health/down_since.h \
	src/health/hearsay.c src/health/hearsay.h \
	src/health/outages.c src/health/outages.h \
	src/health/past.c src/health/past.h \
	src/health/problem.c src/health/problem.h \
	src/health/problem_kinds.h \
	src/health/problem_kinds_clients.h \
	src/health/problem_kinds_errors.h \
	src/health/problem_kinds_slow.h \
	src/health/restart.c src/health/restart.h \
	src/health/script_race.c src/health/script_race.h \
	src/health/writes.c src/health/writes.h \
	src/health/writes_events.c

libdiagnosis_a_SOURCES += \
	src/health/health.c src/health/health.h \
	src/health/health_astray.c \
	src/health/health_checks.h \
	src/health/health_cluster.c \
	src/health/health_link.c \
	src/health/health_repeats.c \
	src/health/health_replica.c \
	src/health/health_sentinel.c \
	src/health/health_shard.c \
	src/health/health_storage.c \
	src/health/health_writes.c \
	src/health/problem_details.c \
	src/health/problem_log.c \
	src/health/problem_words.c src/health/problem_words.h \
	src/health/start.c src/health/start.h
