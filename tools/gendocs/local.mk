# Options, keys, keys of the configuration, events: `make docs` writes the man page, the page of
# options and the completions from the program's tables. They are committed; a test compares.
check_PROGRAMS += redoubt-docs
redoubt_docs_SOURCES = \
	tools/gendocs/docs.c tools/gendocs/docs.h \
	tools/gendocs/docs_doctor.c \
	tools/gendocs/docs_lists.c \
	tools/gendocs/docs_markdown.c \
	tools/gendocs/docs_problems.c \
	tools/gendocs/docs_screen.c \
	tools/gendocs/docs_shells.c
redoubt_docs_LDADD = $(redoubt_LDADD)
TESTS += tests/docs.sh tests/metrics.sh tests/schema.sh tests/clocks.sh tests/releases.sh
AM_TESTS_ENVIRONMENT += REDOUBT_BUILDDIR='$(abs_builddir)'; export REDOUBT_BUILDDIR;

.PHONY: docs
docs: redoubt-docs$(EXEEXT) redoubt$(EXEEXT)
	@REDOUBT_SRCDIR='$(abs_srcdir)' $(SHELL) $(srcdir)/scripts/make-docs ./redoubt-docs$(EXEEXT) \
		./redoubt$(EXEEXT) $(srcdir)
