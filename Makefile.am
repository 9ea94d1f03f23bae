# One make builds everything. Each tier is a directory and a library, and lists its files in its local.mk.
# scripts/check-layers and scripts/check-calls define what a tier may include and call.

AM_CPPFLAGS = $(QUICK_FLAGS) -include config.h -I$(srcdir)/src -I$(srcdir) -DTHEME_DIR='"$(pkgdatadir)/themes"' \
	$(CURSES_CFLAGS) $(HIREDIS_CFLAGS) \
	$(INIH_CFLAGS) $(JANSSON_CFLAGS) $(OPENSSL_CFLAGS) $(ZSTD_CFLAGS) $(ZLIB_CFLAGS) $(MICROHTTPD_CFLAGS) $(CMOCKA_CFLAGS)
AM_CFLAGS = $(WARN_CFLAGS) $(SAN_FLAGS)
AM_LDFLAGS = $(SAN_FLAGS)
ARFLAGS = cr

# The highest tier comes first. The wiring files call the features above them, so the linker searches all as a group.
noinst_LIBRARIES = libfeatures.a libui.a libapp.a liboutput.a libconfig.a libviews.a libtui.a libactions.a \
	libio.a libintake.a libanalysis.a libmodel.a libbase.a
TIERS = $(GROUP_START) $(noinst_LIBRARIES) $(GROUP_END)
libtui_a_SOURCES =
CLEANFILES =

include src/base/local.mk
include src/model/local.mk
include src/analysis/local.mk
include src/intake/local.mk
include src/io/local.mk
include src/actions/local.mk
include src/config/local.mk
include src/output/local.mk
include src/app/local.mk
include src/ui/local.mk
include src/features/local.mk
include tui/local.mk
include views/local.mk

bin_PROGRAMS = redoubt
redoubt_SOURCES = src/about.c src/about.h src/main.c
nodist_redoubt_SOURCES = about_texts.c
redoubt_LDADD = $(TIERS) \
	$(CURSES_LIBS) $(INIH_LIBS) $(JANSSON_LIBS) $(HIREDIS_LIBS) $(OPENSSL_LIBS) $(ZSTD_LIBS) $(ZLIB_LIBS) $(MICROHTTPD_LIBS) $(EV_LIBS)

themesdir = $(pkgdatadir)/themes
dist_themes_DATA = themes/default.theme themes/light.theme themes/mono.theme themes/colourblind.theme \
	themes/nord.theme themes/solarized-dark.theme themes/gruvbox.theme

# So are the man page and the completions, for who has the program only.
COMPLETIONS = completions/redoubt.bash completions/_redoubt completions/redoubt.fish
about_texts.c: docs/redoubt.1 $(COMPLETIONS) scripts/embed
	$(AM_V_GEN)(cd $(srcdir) && $(SHELL) scripts/embed manual docs/redoubt.1 && \
		$(SHELL) scripts/embed completion $(COMPLETIONS)) > $@.tmp && mv $@.tmp $@

# Looked at each time, written when it changed. Where git does not answer (root in another's checkout), the last word holds.
commit.h: FORCE
	@commit=`$(srcdir)/scripts/commit 2>/dev/null` || test ! -f $@ || exit 0; \
	line="#define COMMIT \"$$commit\""; \
	echo "$$line" | cmp -s - $@ || echo "$$line" > $@
FORCE:
src/about.$(OBJEXT): commit.h
CLEANFILES += about_texts.c commit.h

EXTRA_DIST = LICENSE NEWS README.md run scripts tests .clang-format .clang-format-ignore .clang-tidy
EXTRA_DIST += .flake8 .lint-ignore compile_flags.txt

# --- tests -------------------------------------------------------------------------------------
check_PROGRAMS =
EXTRA_PROGRAMS =
SOURCE_CHECKS = scripts/check-calls scripts/check-dist scripts/check-layers scripts/check-port \
	scripts/check-words
TESTS = $(SOURCE_CHECKS)
AM_TESTS_ENVIRONMENT = REDOUBT_SRCDIR='$(abs_srcdir)'; export REDOUBT_SRCDIR;
AM_TESTS_ENVIRONMENT += REDOUBT=$${REDOUBT:-'$(abs_builddir)/redoubt'}; export REDOUBT;
TEST_EXTENSIONS = .sh
SH_LOG_DRIVER = env AM_TAP_AWK='$(AWK)' $(SHELL) $(top_srcdir)/build-aux/tap-driver.sh
AM_SH_LOG_DRIVER_FLAGS = --comments
SH_LOG_COMPILER = $(top_srcdir)/tests/run-script

# Tests start in this order. The recorded routines take longest, and must not run alone at the end.
include tests/routines/local.mk
include tests/golden/local.mk
include tools/gendocs/local.mk
include tests/fuzz/local.mk
include tests/unit/local.mk
include tests/live/local.mk
include tests/tools/local.mk
include tests/sim/local.mk
include bench/local.mk
include scripts/quick/local.mk

# Runs the live test ONE_TEST, with only the programs that live tests use. `make check` would first link every unit test.
.PHONY: check-one
check-one:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS="$(ONE_TEST)" check_LIBRARIES= check_PROGRAMS="`printf '%s\n' $(check_PROGRAMS) | \
		$(AWK) '/^tests\/(tools\/|sim\/|routines\/replay)/ { printf "%s ", $$0 }'`"

# --- style -------------------------------------------------------------------------------------
.PHONY: style
style:
	@printf '%s\n' -std=c11 $(DEFS) $(DEFAULT_INCLUDES) $(AM_CPPFLAGS) $(CPPFLAGS) >compile_flags.txt
	@$(srcdir)/scripts/check-style
CLEANFILES += compile_flags.txt

# --- valgrind ----------------------------------------------------------------------------------
# A build of its own, in the folder valgrind: memcheck cannot look into what has sanitizers.
.PHONY: check-valgrind
check-valgrind:
	@$(srcdir)/tests/valgrind.sh || test $$? -eq 77

# --- installation ------------------------------------------------------------------------------
dist_bin_SCRIPTS = contrib/kubernetes/kubectl-redoubt
dist_man1_MANS = docs/redoubt.1
dist_pkgdata_SCRIPTS = scripts/demo-break
# With their folder: README.md's links to them hold.
nobase_dist_doc_DATA = LICENSE NEWS README.md \
	docs/README.md docs/administration.md docs/config.md docs/connecting.md docs/data-loss.md docs/doctor.md \
	docs/failover.md docs/getting-started.md docs/history.md docs/kubernetes.md docs/latency.md docs/memory.md docs/monitoring.md docs/scripting.md \
	docs/options.md docs/problems.md docs/rare-cases.md docs/recovery.md docs/runbook.md docs/screens.md docs/security.md \
	docs/troubleshooting.md docs/annotated.svg docs/dashboard.svg docs/dialog.svg docs/failover.svg \
	docs/lag.svg docs/partition.svg docs/plan.svg docs/slots.svg docs/redoubt.schema.json docs/dev/architecture.md \
	docs/dev/benchmarks.md docs/dev/contributing.md docs/dev/formats.md docs/dev/heuristics.md docs/dev/packaging.md \
	docs/dev/procedures.md docs/dev/testing.md docs/dev/validation.md
# The examples lie beside the pages as they do in the source, so the paths in the pages hold there too.
examplesdir = $(docdir)
nobase_examples_DATA = contrib/Containerfile contrib/ansible/reboot.yml contrib/ansible/roll.yml \
	contrib/compose/cluster.yaml contrib/compose/sentinel.yaml contrib/grafana/redoubt.json \
	contrib/kubernetes/pre-stop.yaml contrib/kubernetes/redoubt.yaml contrib/kubernetes/roll-hook.yaml \
	contrib/prometheus/redoubt.rules.yml contrib/prometheus/redoubt.test.yml \
	contrib/prometheus/absent.test.yml contrib/prometheus/hit-rate.test.yml \
	contrib/systemd/redoubt.service contrib/systemd/shared-history.conf
nobase_examples_SCRIPTS = contrib/alerts/chat contrib/alerts/mail \
	contrib/kubernetes/pre-stop contrib/kubernetes/roll-hook scripts/demo-break
EXTRA_DIST += completions contrib docs/dashboard.rec docs/failover.rec docs/partition.rec docs/plan.rec docs/slots.rec docs/options.md.in docs/problems.md.in docs/redoubt.1.in
TESTS += tests/build.sh tests/install.sh tests/progress.sh tests/sources.sh

# Each shell looks for a name and in a folder of its own; `make install zshcompdir=...` for another.
bashcompdir = $(datadir)/bash-completion/completions
zshcompdir = $(datadir)/zsh/site-functions
fishcompdir = $(datadir)/fish/vendor_completions.d

install-data-local:
	$(MKDIR_P) '$(DESTDIR)$(bashcompdir)' '$(DESTDIR)$(zshcompdir)' '$(DESTDIR)$(fishcompdir)'
	$(INSTALL_DATA) $(srcdir)/completions/redoubt.bash '$(DESTDIR)$(bashcompdir)/redoubt'
	$(INSTALL_DATA) $(srcdir)/completions/_redoubt '$(DESTDIR)$(zshcompdir)/_redoubt'
	$(INSTALL_DATA) $(srcdir)/completions/redoubt.fish '$(DESTDIR)$(fishcompdir)/redoubt.fish'

install-data-hook:
	$(SHELL) $(srcdir)/scripts/put-paths '$(pkgdatadir)' '$(docdir)' '$(DESTDIR)$(mandir)/man1/redoubt.1' \
		'$(DESTDIR)$(docdir)/README.md' '$(DESTDIR)$(docdir)'/docs/*.md

# Folders of ours go too when nothing is left in them; those of others stay.
uninstall-hook:
	rm -f '$(DESTDIR)$(bashcompdir)/redoubt' '$(DESTDIR)$(zshcompdir)/_redoubt' \
		'$(DESTDIR)$(fishcompdir)/redoubt.fish'
	rmdir '$(DESTDIR)$(docdir)'/contrib/*/ 2>/dev/null || true
	for dir in '$(docdir)/contrib' '$(docdir)/scripts' '$(docdir)/docs/dev' '$(docdir)/docs' \
		'$(docdir)' '$(themesdir)' '$(pkgdatadir)'; do \
		rmdir "$(DESTDIR)$$dir" 2>/dev/null || true; \
	done

# check is a file and a target: in EXTRA_DIST it would run the tests. A build leaves its products in folders of
# these names.
dist-hook:
	cp -p $(srcdir)/check '$(distdir)/check'
	$(srcdir)/scripts/commit > '$(distdir)/COMMIT'
	find '$(distdir)' \( -name '*.o' -o -name '*.log' -o -name '*.trs' -o -name .dirstamp \) -type f -exec rm -f {} +
	rm -f '$(distdir)/contrib/compose/.env' # passwords of who tried it
	find '$(distdir)' -name .deps -type d -prune -exec rm -rf {} +
	cd '$(distdir)' && rm -f $(check_PROGRAMS) $(EXTRA_PROGRAMS)

# --- a release ---------------------------------------------------------------------------------
.PHONY: release
release: redoubt$(EXEEXT)
	@REDOUBT_SRCDIR='$(abs_srcdir)' $(srcdir)/scripts/make-release
