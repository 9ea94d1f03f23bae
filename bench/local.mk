# Ratios against other programs, never a verdict of the tests.
BENCH_TOOLS = bench/poll bench/pty bench/thinlink bench/timed
EXTRA_PROGRAMS += $(BENCH_TOOLS)
bench_poll_SOURCES = bench/poll.c
bench_poll_CFLAGS = $(AM_CFLAGS) $(HIREDIS_CFLAGS)
bench_poll_LDADD = $(HIREDIS_LIBS)
bench_pty_SOURCES = bench/pty.c bench/vt.c bench/vt.h
bench_pty_CFLAGS = $(AM_CFLAGS) $(HIREDIS_CFLAGS)
bench_pty_LDADD = $(HIREDIS_LIBS)
bench_thinlink_SOURCES = bench/thinlink.c
bench_thinlink_LDADD =
bench_timed_SOURCES = bench/timed.c
bench_timed_LDADD =
CLEANFILES += $(EXTRA_PROGRAMS)
EXTRA_DIST += bench/distance bench/large.sh bench/load bench/logs.sh bench/network.sh bench/replay bench/run bench/scrape.sh bench/servers.sh bench/thin \
	bench/changes.sh bench/memkeys.py bench/memkeys.sh bench/once.sh bench/replies.sh bench/waits.sh bench/watchers.py bench/watchers.sh

# Benchmarks measure what packages contain. ./run and ./check optimise less, so their directory gets a second build.
BENCH_BUILD = case ' $(CFLAGS) ' in *' -O2 '*) ;; *) mkdir -p optimised && cd optimised && \
	{ test -f Makefile || '$(abs_srcdir)/configure' -q CFLAGS=-O2; } ;; esac

.PHONY: bench bench-thin
bench:
	@$(BENCH_BUILD) && $(MAKE) -s redoubt $(BENCH_TOOLS) tests/sim/sim tests/tools/longrec && \
		REDOUBT=./redoubt BENCH_TOOLS=./bench '$(abs_srcdir)/bench/run'
bench-thin:
	@$(BENCH_BUILD) && $(MAKE) -s redoubt bench/pty bench/thinlink && \
		REDOUBT=./redoubt BENCH_TOOLS=./bench '$(abs_srcdir)/bench/thin'
EXTRA_DIST += bench/README
