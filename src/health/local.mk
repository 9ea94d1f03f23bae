# What is wrong now: the table of problems, the health checks, and their text.

libtracking_a_SOURCES += \
	src/health/repeat_counts.c \
	src/health/surges.c

libanalysis_a_SOURCES += \
	src/health/advice_check.c src/health/advice_check.h \
	src/health/availability.c src/health/availability.h \
	src/health/availability_events.c \
	src/health/down_since.c src/health/down_since.h \
	src/health/outages.c src/health/outages.h \
	src/health/peer_report.c src/health/peer_report.h \
	src/health/prior_events.c src/health/prior_events.h \
	src/health/problem.c src/health/problem.h \
	src/health/problem_kinds.h \
	src/health/problem_kinds_clients.h \
	src/health/problem_kinds_endpoints.h \
	src/health/problem_kinds_errors.h \
	src/health/problem_kinds_slow.h \
	src/health/restart_advice.c src/health/restart_advice.h \
	src/health/script_race.c src/health/script_race.h

libdiagnosis_a_SOURCES += \
	src/health/check_cluster.c \
	src/health/check_link.c \
	src/health/check_misdirected.c \
	src/health/check_refusals.c \
	src/health/check_repeats.c \
	src/health/check_replica.c \
	src/health/check_sentinel.c \
	src/health/check_server.c src/health/check_server.h \
	src/health/check_shard.c \
	src/health/check_storage.c \
	src/health/health.c src/health/health.h \
	src/health/health_checks.h \
	src/health/problem_details.c \
	src/health/problem_format.c src/health/problem_format.h \
	src/health/problem_log.c \
	src/health/start_advice.c src/health/start_advice.h \
	src/health/suspicion.c src/health/suspicion.h
