# Tools of the live tests.
check_PROGRAMS += tests/tools/client tests/tools/gate tests/tools/hostile tests/tools/judge tests/tools/ptytool tests/tools/relay tests/tools/tail
check_PROGRAMS += tests/tools/unpack
tests_tools_unpack_SOURCES = tests/tools/unpack.c
tests_tools_unpack_LDADD = $(ZSTD_LIBS)
tests_tools_client_SOURCES = tests/tools/client.c
tests_tools_client_LDADD =
tests_tools_hostile_SOURCES = tests/tools/hostile.c
tests_tools_hostile_LDADD =
tests_tools_judge_SOURCES = tests/tools/judge.c
tests_tools_judge_CFLAGS = $(AM_CFLAGS) $(HIREDIS_CFLAGS)
tests_tools_judge_LDADD = $(HIREDIS_LIBS)
tests_tools_ptytool_SOURCES = tests/tools/ptytool.c
tests_tools_ptytool_LDADD =
tests_tools_tail_SOURCES = tests/tools/tail.c
tests_tools_tail_LDADD = $(TIERS) $(HIREDIS_LIBS) $(OPENSSL_LIBS) $(EV_LIBS) -lm
EXTRA_PROGRAMS += tests/tools/longrec
tests_tools_longrec_SOURCES = tests/tools/longrec.c
tests_tools_longrec_LDADD = $(redoubt_LDADD)
check_PROGRAMS += tests/tools/keyboard
tests_tools_keyboard_SOURCES = tests/tools/keyboard.c $(redoubt_SOURCES)
nodist_tests_tools_keyboard_SOURCES = $(nodist_redoubt_SOURCES)
tests_tools_keyboard_LDADD = $(redoubt_LDADD)
tests_tools_keyboard_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=app_run -Wl,--wrap=config_load
check_PROGRAMS += tests/tools/remedies
tests_tools_remedies_SOURCES = tests/tools/remedies.c $(redoubt_SOURCES)
nodist_tests_tools_remedies_SOURCES = $(nodist_redoubt_SOURCES)
tests_tools_remedies_LDADD = $(redoubt_LDADD)
tests_tools_remedies_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=app_run
