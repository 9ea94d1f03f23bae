#!/bin/bash
# Runs scripts/test-progress on a small automake project, whose tests print at the same time.
set -eu

src=${REDOUBT_SRCDIR:-$(cd "$(dirname "$0")/.." && pwd)}
command -v autoreconf >/dev/null || exit 77
work=$(mktemp -d "${TMPDIR:-/tmp}/redoubt-progress-XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
unset MAKEFLAGS MAKELEVEL TESTS TEST_LOGS TEST_SUITE_LOG

fail() {
	echo "$1; the output was:"
	cat output
	exit 1
}

# Succeeds if make does. The progress lines depend on the machine's speed.
run_tests() {
	"$src/scripts/test-progress" 4 check | sed '/test programs finished$/d' >output
	return "${PIPESTATUS[0]}"
}

cat >configure.ac <<'END'
AC_INIT([redoubt], [1])
AC_CONFIG_AUX_DIR([build-aux])
AM_INIT_AUTOMAKE([foreign])
AC_REQUIRE_AUX_FILE([tap-driver.sh])
AC_CONFIG_FILES([Makefile])
AC_OUTPUT
END
cat >Makefile.am <<'END'
TESTS = a.sh b.sh c.sh d.sh
TEST_EXTENSIONS = .sh
SH_LOG_DRIVER = env AM_TAP_AWK='$(AWK)' $(SHELL) build-aux/tap-driver.sh
AM_SH_LOG_DRIVER_FLAGS = --comments
SH_LOG_COMPILER = bash
END
cat >a.sh <<'END'
echo 1..1000
for i in {1..1000}; do
	echo "ok - one of many results, which fill several blocks"
	((i % 200)) || sleep 0.1
done
END
for name in b c d; do cp a.sh $name.sh; done
{ autoreconf -i && ./configure; } >output 2>&1 || fail "the project cannot be configured"

run_tests || fail "the tests must pass"
[ ! -s output ] || fail "tests that pass must print nothing"

printf '%s\n' 'echo 1..1' 'echo "not ok - planted"' 'echo "# its reason"' >b.sh
! run_tests || fail "a failed test must fail the run"
grep -qx 'FAIL: b.sh 1 - planted' output || fail "the failure is missing"
grep -qx '# b.sh: its reason' output || fail "its reason is missing"

printf 'check-am: broken\nbroken:\n\t@echo "main.c:1: error: planted" >&2; false\n' >>Makefile
! run_tests || fail "a failed command must fail the run"
grep -qx 'main.c:1: error: planted' output || fail "the compiler's message is missing"
grep -q '^make.*broken' output || fail "the message of make is missing"
