#!/bin/bash
# Runs scripts/build on a small autotools project, and checks its progress, its errors and its reuse of objects.
set -eu

src=${REDOUBT_SRCDIR:-$(cd "$(dirname "$0")/.." && pwd)}
for tool in autoreconf script; do
	command -v $tool >/dev/null || exit 77
done
work=$(mktemp -d "${TMPDIR:-/tmp}/redoubt-build-XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
unset CFLAGS MAKEFLAGS MAKELEVEL

fail() {
	echo "$1; the output was:"
	cat output
	exit 1
}

mkdir scripts packages
cp "$src"/scripts/{build,build-progress} scripts
export PKG_CONFIG_LIBDIR=$work/packages PKG_CONFIG_PATH=
cat >configure.ac <<'END'
AC_INIT([redoubt], [1])
AC_CONFIG_AUX_DIR([build-aux])
AM_INIT_AUTOMAKE([foreign])
AC_REQUIRE_AUX_FILE([tap-driver.sh])
AC_PROG_CC
AM_CONDITIONAL([HAVE_CMOCKA], [pkg-config --exists cmocka])
AC_CONFIG_FILES([Makefile])
AC_OUTPUT
END
echo 'int main(void) { return 0; }' >main.c
for i in {1..20}; do
	echo "int part$i;" >"part$i.c"
done
printf '%s\n' 'bin_PROGRAMS = redoubt' "redoubt_SOURCES = $(echo ./*.c | sed 's|\./||g')" \
	'if HAVE_CMOCKA' 'UNIT_TESTS = yes' endif >Makefile.am

scripts/build >stdout 2>output || fail "the build failed"
build/redoubt
[ ! -s stdout ] || fail "progress must not mix with the program's output"
grep -q 'compiling file 1 of' output || fail "there is no progress"
[ "$(wc -l <output)" -le 7 ] || fail "there are too many lines"
! grep -q $'\r' output || fail "a bar needs a terminal"

scripts/build 2>output
[ ! -s output ] || fail "an up-to-date build must be silent"

! grep -q '^UNIT_TESTS' build/Makefile || fail "the unit tests need cmocka"
printf '%s\n' 'Name: cmocka' 'Description: test' 'Version: 1' >packages/cmocka.pc
scripts/build 2>output
grep -q '^UNIT_TESTS' build/Makefile || fail "a later installation of cmocka must enable the unit tests"
! grep -q compiling output || fail "the objects were not reused"

touch -d '1 minute ago' build/Makefile
scripts/build 2>output
grep -q 'configuring again' output || fail "an update of the build rules is silent"
scripts/build 2>output
[ ! -s output ] || fail "the update was not completed"

rm build/*.o
script -qec scripts/build /dev/null >output </dev/null
grep -qE '\[#{30}\] 21 of 21 files' output || fail "the bar does not end full"

echo '#error planted' >part3.c
rm build/part3.o
! scripts/build 2>output || fail "a compiler error must fail the build"
grep -q planted output || fail "the compiler's message is missing"
