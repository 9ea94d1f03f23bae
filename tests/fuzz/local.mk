# The corpora run in `make check` with any compiler; `make fuzz` and `make fuzz-smoke` need clang.
FUZZ_SOURCES = tests/fuzz/fuzz.c tests/fuzz/fuzz.h tests/fuzz/fuzz_base.c tests/fuzz/fuzz_config.c \
	tests/fuzz/fuzz_facts.c tests/fuzz/fuzz_facts.h tests/fuzz/fuzz_kept.c tests/fuzz/fuzz_model.c \
	tests/fuzz/fuzz_model.h tests/fuzz/fuzz_model_check.c tests/fuzz/fuzz_model_cluster.c \
	tests/fuzz/fuzz_model_sentinel.c tests/fuzz/fuzz_model_steps.c \
	tests/fuzz/fuzz_inventory.c tests/fuzz/fuzz_journal.c tests/fuzz/fuzz_logs.c tests/fuzz/fuzz_replies.c \
	tests/fuzz/fuzz_parsers.c tests/fuzz/fuzz_recording.c tests/fuzz/fuzz_reply.c tests/fuzz/fuzz_socks.c \
	tests/fuzz/fuzz_roll.c tests/fuzz/fuzz_state.c tests/fuzz/fuzz_tui.c tests/fuzz/fuzz_typed.c \
	tests/fuzz/fuzz_dialog_state.c tests/fuzz/fuzz_verdicts.c tui/keys.c
# This copy of keys.c reads from the terminal of fuzz_tui.c. The views link the real one.
FUZZ_TERMINAL = -Dscreen_has_mouse=fuzz_has_mouse -Dscreen_input=fuzz_pending_input \
	-Dscreen_key_times=fuzz_key_times -Dscreen_read_input=fuzz_read_input
FUZZ_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS) -DNCURSES_WIDECHAR=1 $(FUZZ_TERMINAL) -I$(srcdir)/tests/fuzz
FUZZ_LIBS = $(TIERS) $(CURSES_LIBS) $(INIH_LIBS) \
	$(JANSSON_LIBS) $(HIREDIS_LIBS) $(OPENSSL_LIBS) $(ZSTD_LIBS) $(ZLIB_LIBS) -lm
check_PROGRAMS += tests/fuzz/run_corpus
TESTS += tests/fuzz/run_corpus
tests_fuzz_run_corpus_SOURCES = tests/fuzz/run_corpus.c $(FUZZ_SOURCES)
tests_fuzz_run_corpus_CFLAGS = $(FUZZ_CFLAGS)
tests_fuzz_run_corpus_LDADD = $(FUZZ_LIBS)
EXTRA_PROGRAMS += tests/fuzz/fuzzer
tests_fuzz_fuzzer_SOURCES = tests/fuzz/fuzzer.c $(FUZZ_SOURCES)
tests_fuzz_fuzzer_CFLAGS = $(FUZZ_CFLAGS)
tests_fuzz_fuzzer_LDFLAGS = $(AM_LDFLAGS) -fsanitize=fuzzer
tests_fuzz_fuzzer_LDADD = $(FUZZ_LIBS)

.PHONY: fuzz fuzz-smoke
fuzz:
	@$(srcdir)/tests/fuzz/run.sh build || test $$? -eq 77
fuzz-smoke:
	@$(srcdir)/tests/fuzz/run.sh smoke || test $$? -eq 77
