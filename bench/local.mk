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
	bench/changes.sh bench/replies.sh bench/watchers.py bench/watchers.sh

.PHONY: bench bench-thin
bench: redoubt $(BENCH_TOOLS) tests/sim/sim tests/tools/longrec
	@REDOUBT=./redoubt BENCH_TOOLS=./bench $(srcdir)/bench/run
bench-thin: redoubt bench/pty bench/thinlink
	@REDOUBT=./redoubt BENCH_TOOLS=./bench $(srcdir)/bench/thin
