#!/bin/sh
# pages.sh FOLDER [ROOT]: the installed pages in FOLDER name only files that are there, and the scripts among those can
# be run. With ROOT, the same goes for whole paths in the pages and the man page, below that folder.
set -eu

root=${2:+$(cd "$2" && pwd)}
cd "$1"

# Prints a line for each fault.
needs() { # PAGE PATH
	if [ ! -e "$2" ]; then
		echo "$1 names $2, which is not there"
	elif [ -f "$2" ] && [ ! -x "$2" ] && [ "$(head -c 2 "$2")" = '#!' ]; then
		echo "$1 names $2, which cannot be run"
	fi
}

links() {
	grep -o ']([^)#]*' "$1" | sed 's/^](//' | grep -v '^https*:' | grep . | sort -u
}

# Leaves out the tools that build a package: they need the source.
examples() {
	grep -Eo '(contrib|docs|scripts)/[A-Za-z0-9/._-]*[A-Za-z0-9]' "$1" |
		grep -E '^(contrib|scripts)/|\.md$' | grep -Ev '^contrib/build-|^scripts/(check-|install-deps)' | sort -u
}

whole_paths() {
	grep -Eo '(PREFIX|/usr|/usr/local)/share/(doc/)?redoubt[a-z0-9/._-]*[a-z0-9]' | sort -u
}

# As it is printed: .IR joins its words.
man_page() {
	gzip -cdf "$root"/usr/share/man/man1/redoubt.1* "$root"/usr/local/share/man/man1/redoubt.1* 2>/dev/null |
		sed -e '/^\.IR /s/[ "]//g' -e 's/\\-/-/g'
}

faults() {
	for page in README.md NEWS docs/*.md docs/dev/*.md; do
		for link in $(links "$page"); do
			needs "$page" "$(dirname "$page")/$link"
		done
		# These are about the source.
		case $page in docs/dev/*) continue ;; esac
		for path in $(examples "$page"); do
			needs "$page" "$path"
		done
		for path in ${root:+$(whole_paths <"$page")}; do
			needs "$page" "$root$path"
		done
	done
	[ -n "$root" ] || return 0
	paths=$(man_page | whole_paths)
	[ -n "$paths" ] || echo "the man page is not there, or names no file"
	for path in $paths; do
		needs "the man page" "$root$path"
	done
}

! faults 2>&1 | grep .
