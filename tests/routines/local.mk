# Every frame of the recorded routines, against the truth; see docs/dev/testing.md.
ROUTINES_TESTS = tests/routines/replay tests/routines/test_judge
check_PROGRAMS += tests/routines/replay tests/routines/test_judge
TESTS += $(ROUTINES_TESTS)
ROUTINES_JUDGE = tests/routines/judge.c tests/routines/judge.h tests/routines/rules.c tests/routines/rules.h \
	tests/routines/transcript.c tests/routines/transcript.h tests/routines/truth.c tests/routines/truth.h \
	tests/routines/truth_derive.c
tests_routines_replay_SOURCES = tests/routines/replay.c tests/routines/playback.c tests/routines/playback.h \
	tests/routines/snapshot.c tests/routines/snapshot.h tests/golden/frame.c tests/unit/helpers/four_answers.c $(ROUTINES_JUDGE)
tests_routines_replay_CFLAGS = $(AM_CFLAGS) $(INIH_CFLAGS) $(CURSES_CFLAGS) \
	-DROUTINES_RECORDINGS='"$(abs_srcdir)/tests/routines/recordings"'
tests_routines_replay_LDADD = $(redoubt_LDADD)
tests_routines_test_judge_SOURCES = tests/routines/test_judge.c $(ROUTINES_JUDGE)
tests_routines_test_judge_LDADD = $(redoubt_LDADD)
