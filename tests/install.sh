#!/bin/sh
# `make install` puts each file where it belongs, and `make uninstall` leaves none of them.
set -eu

src=${REDOUBT_SRCDIR:-$(cd "$(dirname "$0")/.." && pwd)}
build=${REDOUBT_BUILDDIR:-$PWD}
work=$(mktemp -d "${TMPDIR:-/tmp}/redoubt-install-XXXXXX")
trap 'rm -rf "$work"' EXIT
unset MAKEFLAGS MAKELEVEL MFLAGS DESTDIR
LC_ALL=C
export LC_ALL

run_make() {
	# With a folder for everything: what configure was told must not change the list below.
	make -C "$build" "$@" DESTDIR="$work/root" prefix=/usr exec_prefix=/usr bindir=/usr/bin \
		datarootdir=/usr/share datadir=/usr/share mandir=/usr/share/man \
		docdir=/usr/share/doc/redoubt >"$work/log" 2>&1 || {
		cat "$work/log"
		echo "not ok - make $*"
		exit 1
	}
}

installed() {
	find "$work/root" ! -type d | sed "s|^$work/root||" | sort
}

expected() {
	cat <<-END
		/usr/bin/kubectl-redoubt
		/usr/bin/redoubt
		/usr/share/bash-completion/completions/redoubt
		/usr/share/doc/redoubt/LICENSE
		/usr/share/doc/redoubt/NEWS
		/usr/share/doc/redoubt/README.md
		/usr/share/doc/redoubt/contrib/Containerfile
		/usr/share/doc/redoubt/scripts/demo-break
		/usr/share/fish/vendor_completions.d/redoubt.fish
		/usr/share/man/man1/redoubt.1
		/usr/share/redoubt/demo-break
		/usr/share/zsh/site-functions/_redoubt
	END
	for file in "$src"/docs/*.md "$src"/docs/dev/*.md "$src"/docs/*.svg "$src"/docs/*.json; do
		echo "/usr/share/doc/redoubt/${file#"$src"/}"
	done
	# All of contrib but the recipes of the packages.
	(cd "$src" && printf '/usr/share/doc/redoubt/%s\n' contrib/*/*) | grep -Ev '/contrib/(alpine|arch|debian|fedora)/|/kubectl-redoubt$'
	for file in "$src"/themes/*.theme; do
		echo "/usr/share/redoubt/themes/${file##*/}"
	done
}

run_make install
expected | sort >"$work/expected"
installed >"$work/installed"
if ! diff -u "$work/expected" "$work/installed"; then
	echo "not ok - other files are installed than those expected (Makefile.am names each)"
	exit 1
fi
echo "ok - make install: $(wc -l <"$work/installed") files"

for file in /usr/bin/kubectl-redoubt /usr/bin/redoubt /usr/share/redoubt/demo-break; do
	[ -x "$work/root$file" ] || {
		echo "not ok - $file cannot be run"
		exit 1
	}
done
"$work/root/usr/bin/redoubt" --version | grep -q '^redoubt ' || {
	echo "not ok - the installed program does not run"
	exit 1
}
echo "ok - the installed program runs"

# pages_hold ROOT WHAT
pages_hold() {
	"$src/tests/pages.sh" "$1/usr/share/doc/redoubt" "$1" || {
		echo "not ok - $2: the pages name what is not there"
		exit 1
	}
	echo "ok - $2: links and paths in the pages lead somewhere"
}
pages_hold "$work/root" "make install"

# The program was built for another prefix than the one that it lies in.
if [ -e /proc/self/exe ]; then
	echo 'ok = 34' >"$work/root/usr/share/redoubt/themes/team.theme"
	"$work/root/usr/bin/redoubt" -c /dev/null --theme team --replay "$src/tests/golden/sentinel-crash.rec" --dump 80x24 \
		>/dev/null || {
		echo "not ok - a theme below the program's prefix is not found"
		exit 1
	}
	rm "$work/root/usr/share/redoubt/themes/team.theme"
	echo "ok - a theme below the program's prefix is found"
fi

# The Debian package compresses some of what is installed, and changes modes.
if command -v dh_compress >/dev/null; then
	mkdir "$work/package"
	cp -R "$src/contrib/debian" "$work/package/debian"
	chmod -R u+w "$work/package"
	cp -R "$work/root" "$work/package/debian/redoubt"
	make -C "$work/package" -f debian/rules override_dh_compress override_dh_fixperms >"$work/log" 2>&1 || {
		cat "$work/log"
		echo "not ok - dh_compress"
		exit 1
	}
	pages_hold "$work/package/debian/redoubt" "the Debian package"
	rm -rf "$work/package"
fi

# After ../configure with another --prefix the program must look for themes there.
make -C "$build" -n -o config.h -W Makefile redoubt | grep -q theme_files || {
	echo "not ok - a new Makefile leaves the program with the old folder of themes"
	exit 1
}
echo "ok - the folder of the themes changes with the Makefile"

# Another's file in a shared folder stays, and so does its folder.
: >"$work/root/usr/share/zsh/site-functions/_other"
run_make uninstall
left=$(installed)
folders=$(find "$work/root" -type d -name redoubt)
if [ "$left" != /usr/share/zsh/site-functions/_other ] || [ -n "$folders" ]; then
	echo "not ok - make uninstall leaves: $left $folders"
	exit 1
fi
echo "ok - make uninstall leaves nothing"
