# Simulated servers, for tests and measurements of large deployments.
check_PROGRAMS += tests/sim/sim
tests_sim_sim_SOURCES = tests/sim/sim.c tests/sim/answers.h tests/sim/clients.c tests/sim/cluster.c \
	tests/sim/cluster_life.c tests/sim/commands.c tests/sim/figures.c tests/sim/figures.h \
	tests/sim/info.c tests/sim/info_text.h tests/sim/script.c tests/sim/sentinel.c \
	tests/sim/sentinel_life.c tests/sim/world.c tests/sim/world.h
tests_sim_sim_CFLAGS = $(AM_CFLAGS) $(HIREDIS_CFLAGS)
tests_sim_sim_LDADD = libbase.a $(HIREDIS_LIBS) $(EV_LIBS) -lm
