AC_PREREQ([2.69])
AC_INIT([redoubt], [2.1.0])
AC_CONFIG_SRCDIR([src/main.c])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_HEADERS([config.h])

AC_ARG_ENABLE([quick-build],
	[AS_HELP_STRING([--enable-quick-build], [precompile headers, and track dependencies with -MMD; needs GNU make])])
AS_IF([test "x$enable_quick_build" = xyes], [enable_dependency_tracking=no])

AM_INIT_AUTOMAKE([1.16 foreign subdir-objects dist-xz no-dist-gzip])
AM_SILENT_RULES([yes])

AC_REQUIRE_AUX_FILE([tap-driver.sh])
AC_PROG_AWK
AC_PROG_CC
AC_USE_SYSTEM_EXTENSIONS
AM_PROG_AR
AC_PROG_RANLIB
AC_SYS_LARGEFILE

AM_CONDITIONAL([QUICK_BUILD], [test "x$enable_quick_build" = xyes])
# clang refuses a header that was precompiled with other flags.
AC_CHECK_DECL([__clang__], [can_precompile=no], [can_precompile=$enable_quick_build])
AM_CONDITIONAL([PRECOMPILE], [test "x$can_precompile" = xyes])

# Warnings that the project keeps at zero, on gcc and clang.
WARN_CFLAGS="-std=c11 -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wvla -Wpointer-arith -Wwrite-strings"
AC_ARG_ENABLE([werror], [AS_HELP_STRING([--enable-werror], [treat warnings as errors])],
	[AS_IF([test "x$enableval" = xyes], [WARN_CFLAGS="$WARN_CFLAGS -Werror"])])
AC_SUBST([WARN_CFLAGS])

AC_ARG_ENABLE([sanitizers],
	[AS_HELP_STRING([--enable-sanitizers], [build with AddressSanitizer and UndefinedBehaviorSanitizer])],
	[], [enable_sanitizers=no])
AS_IF([test "x$enable_sanitizers" = xyes], [
	SAN_FLAGS="-fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer -g"
	AC_DEFINE([WITH_SANITIZERS], [1], [Built with sanitizers])
])
AC_SUBST([SAN_FLAGS])

AC_ARG_ENABLE([demo],
	[AS_HELP_STRING([--disable-demo], [leave out --demo, which only Linux can have])],
	[], [AC_CHECK_HEADER([sys/prctl.h], [enable_demo=yes], [enable_demo=no])])
AM_CONDITIONAL([DEMO], [test "x$enable_demo" = xyes])

PKG_PROG_PKG_CONFIG
PKG_CHECK_MODULES([CURSES], [ncursesw])
# There the name of a standard hides all that is not in it.
AC_CHECK_DECL([__FreeBSD__], [CURSES_CFLAGS=`AS_ECHO(["$CURSES_CFLAGS"]) |
	sed 's/-D_XOPEN_SOURCE=[[0-9]]*/-DNCURSES_WIDECHAR=1/; s/-D_POSIX_C_SOURCE=[[0-9L]]*//'`])
PKG_CHECK_MODULES([HIREDIS], [hiredis >= 0.14])
PKG_CHECK_MODULES([JANSSON], [jansson])
PKG_CHECK_MODULES([INIH], [inih])
PKG_CHECK_MODULES([OPENSSL], [openssl >= 1.1.1])
PKG_CHECK_MODULES([ZSTD], [libzstd >= 1.4.0])
PKG_CHECK_MODULES([ZLIB], [zlib])
# For --serve alone.
PKG_CHECK_MODULES([MICROHTTPD], [libmicrohttpd >= 0.9.71],
	[AC_DEFINE([HAVE_MICROHTTPD], [1], [Define to 1 for --serve.])],
	[AC_MSG_WARN([libmicrohttpd is missing: --serve will not work])])
PKG_CHECK_MODULES([CMOCKA], [cmocka], [have_cmocka=yes], [have_cmocka=no])
# cmocka 2 deprecates assert_in_range, and 1.1 lacks its replacement. Some releases misspell the switch.
PKG_CHECK_EXISTS([cmocka >= 2],
	[CMOCKA_CFLAGS="$CMOCKA_CFLAGS -DCMOCKA_DISABLE_DEPRECATION_WARNINGS -DCMOCKA_DISABLE_DEPRECTATION_WARNINGS"])
AM_CONDITIONAL([HAVE_CMOCKA], [test "x$have_cmocka" = xyes])

# libev ships no pkg-config file in most distributions.
AC_CHECK_HEADER([ev.h], [], [AC_MSG_ERROR([libev's header ev.h is missing (Debian: libev-dev)])])
AC_CHECK_LIB([ev], [ev_run], [EV_LIBS=-lev], [AC_MSG_ERROR([libev is missing (Debian: libev-dev)])], [-lm])
AC_SUBST([EV_LIBS])
AC_CHECK_HEADER([uthash.h], [], [AC_MSG_ERROR([uthash.h is missing (Debian: uthash-dev)])])

# Apple's linker always searches all libraries again, and lacks these options.
saved_LDFLAGS=$LDFLAGS
LDFLAGS="$LDFLAGS -Wl,--start-group -Wl,--end-group"
AC_LINK_IFELSE([AC_LANG_PROGRAM([], [])], [GROUP_START=-Wl,--start-group GROUP_END=-Wl,--end-group])
LDFLAGS=$saved_LDFLAGS
AC_SUBST([GROUP_START])
AC_SUBST([GROUP_END])

AC_SEARCH_LIBS([pthread_create], [pthread])
AC_SEARCH_LIBS([iconv_open], [iconv])
AC_CHECK_FUNCS([close_range explicit_bzero memfd_create memrchr strerrordesc_np])

AC_CONFIG_FILES([Makefile])
AC_OUTPUT
