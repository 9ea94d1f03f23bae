# From recordings of real incidents; `tests/golden/golden --update` writes them anew.
check_PROGRAMS += tests/golden/golden
TESTS += tests/golden/golden
tests_golden_golden_SOURCES = tests/golden/golden.c tests/golden/cases.h tests/golden/frame.c \
	tests/golden/frame.h tests/golden/staged_scan.c tests/golden/staged_scan.h
tests_golden_golden_CFLAGS = $(AM_CFLAGS) $(INIH_CFLAGS) $(CURSES_CFLAGS) -I$(srcdir)/tests/golden \
	-DGOLDEN_SRCDIR='"$(abs_srcdir)"'
tests_golden_golden_LDADD = $(redoubt_LDADD)

check_PROGRAMS += tests/golden/cut_words
TESTS += tests/golden/cut_words
tests_golden_cut_words_LDADD = $(redoubt_LDADD)
