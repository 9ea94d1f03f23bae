#!/bin/bash
# What the program writes into the documents is what it writes today; man page and completions do what they are for;
# what the pages name is there, and their examples have a test.
set -u

src=${REDOUBT_SRCDIR:-$(cd "$(dirname "$0")/.." && pwd)}
build=${REDOUBT_BUILDDIR:-$PWD}
work=$(mktemp -d "${TMPDIR:-/tmp}/redoubt-docs-XXXXXX") || exit 1
trap 'rm -rf "$work"' EXIT
status=0

fail() {
	echo "not ok - $*"
	status=1
}

# --- fresh -----------------------------------------------------------------------------------------

REDOUBT_SRCDIR=$src "$src/scripts/make-docs" "$build/redoubt-docs" "$build/redoubt" "$work/new" >/dev/null ||
	fail "the documents could not be made"
made=$(cd "$work/new" && find . -type f | sed 's,^\./,,' | sort)
[ "$(wc -l <<<"$made")" -gt 5 ] || fail "only these documents were made: $made"
for file in $made; do
	if diff -u "$src/$file" "$work/new/$file"; then
		echo "ok - $file is fresh"
	else
		fail "$file is not what the program says: run 'make docs' and commit"
	fi
done

# keys_in FILE: what the first cells of its tables have: "Up `k`, Down `j`" are four.
keys_in() {
	sed -n 's/^| \([^|]*\) | .*/\1/p' "$1" | sed 's/, / /g' | tr ' ' '\n' | tr -d '`' | grep .
}

# Each option in docs/options.md, each key of the configuration in docs/config.md, each key in the tables of
# docs/screens.md or docs/history.md, each command of the `:` line on some page.
names=$("$build/redoubt-docs" names) || fail "redoubt-docs names"
# The demo's commands and the synonyms have tables of their own, which the help and the man page omit.
names+=$'\n'$(sed -n '/ demo_commands\[\] = {$/,/^};/s/^[[:space:]]*{ *"\([a-z-]*\)".*/command \1/p' "$src/src/ui/ui_line_commands.c")
names+=$'\n'$(grep ' synonyms\[\] = ' "$src/src/ui/ui_line_commands.c" | grep -o '{ "[a-z-]*"' | sed 's/{ "\(.*\)"/command \1/')
while read -r kind name; do
	case $kind in
	bound) continue ;;
	key) file=docs/screens.md ;;
	replay-key) file=docs/history.md ;;
	command)
		grep -Eq "\`:${name}[ \`]" "$src"/README.md "$src"/docs/*.md || fail "no page has the command :$name"
		continue
		;;
	option) file=docs/options.md pattern="\`$name[] =[\`]" ;;
	config) file=docs/config.md pattern="\`$name\`" ;;
	*) fail "unknown kind $kind" && continue ;;
	esac
	case $kind in
	key | replay-key)
		keys_in "$src/$file" | grep -Fqx -e "$name" || fail "$file has no key $name"
		continue
		;;
	esac
	grep -Eq -e "$pattern" "$src/$file" || fail "$file does not name $name"
done <<<"$names"

help=$("$build/redoubt" --help)
[ "$(grep -c '^[A-Z].*:$' <<<"$help")" = "$(grep -c '^## ' "$src/docs/options.md")" ] || fail "--help lacks a heading of docs/options.md"
! grep '.\{81\}' <<<"$help" || fail "--help has lines of more than 80 columns"

# And what the pages have is there.
while read -r name; do
	grep -Eqx "(command|bound) $name" <<<"$names" || fail "a page has :$name, which is no command"
done < <(cat "$src"/README.md "$src"/docs/*.md | grep -o '`:[a-z][a-z-]*' | tr -d '`:' | sort -u)
while read -r name; do
	grep -Fqx -e "key $name" <<<"$names" || fail "docs/screens.md has $name, which is no key"
done < <(sed -n '/^## Keys/,/^## Commands/p' "$src/docs/screens.md" | sed '1,/^| ---/d' >"$work/keys" &&
	keys_in "$work/keys")

# The runbook has every status word.
while read -r state; do
	grep -Fq "\`$state\`" "$src/docs/runbook.md" || fail "docs/runbook.md has no state $state"
done < <(grep -ohE '"[A-Z][A-Z ]+"' "$src"/src/analysis/status_line/*.[ch] "$src"/src/analysis/health/problem_kinds.h | tr -d '"' | sort -u)

# --- links -----------------------------------------------------------------------------------------

# anchors FILE: those of its headings.
anchors() {
	grep '^#' "$1" | sed 's/^#* //' | tr '[:upper:]' '[:lower:]' | tr -cd 'a-z0-9 _\n-' | tr ' ' '-'
}

# Each link to a file leads to one that is there, and to a heading of it where it names one.
cd "$src" || exit 1
for file in README.md docs/*.md docs/dev/*.md; do
	while read -r link; do
		case $link in http*:*) continue ;; esac
		target=${link%%#*}
		target=$src/${target:+$(dirname "$file")/}${target:-$file}
		if [ ! -e "$target" ]; then
			fail "$file: $link leads nowhere"
		elif [ "$link" != "${link#*#}" ] && ! anchors "$target" | grep -Fqx -e "${link#*#}"; then
			fail "$file: $link: no such heading"
		fi
	done < <(cd "$src" && grep -o '](\([^)]*\))' "$file" | sed 's/^](//; s/)$//')
done
# The index lists every page but itself.
for file in docs/*.md docs/dev/*.md; do
	[ "$file" != docs/README.md ] || continue
	grep -Fq "](${file#docs/})" docs/README.md || fail "docs/README.md does not list $file"
done
# Each page and heading that the program, an example or NEWS names is there.
while IFS='#' read -r page anchor; do
	if [ ! -f "$page" ]; then
		fail "a program or an example refers to $page, which is missing"
	elif [ -n "$anchor" ] && ! anchors "$page" | grep -Fqx -e "$anchor"; then
		fail "a program or an example refers to $page#$anchor, which is missing"
	fi
done < <(grep -rIohE 'docs/[a-z/-]+\.md(#[a-z0-9-]+)?' src views tui contrib NEWS docs/redoubt.1 docs/redoubt.schema.json | sort -u)

# --- size and screenshots --------------------------------------------------------------------------

! grep -E ' REPLAY |>REPLAY|Space play' docs/*.md docs/*.svg || fail "a screenshot shows the replay controls"
for text in 'Clients can write' 'NO MASTER' 'replace it in about' +promoted-slave RECOVERING; do
	grep -Fq -e "$text" docs/failover.svg || fail "the animation never shows $text"
done
first_frame=$(sed '/^<\/g>$/q' docs/dashboard.svg)
for text in ops/s Topology ■ Slots Trends +node-fail +role-changed; do
	grep -Fq -e "$text" <<<"$first_frame" || fail "the README's first frame lacks $text"
done
! grep -Fq 'still down' docs/dashboard.svg || fail "the README reports slots as down after their failover"

# --- paths -----------------------------------------------------------------------------------------

# Each file and folder of the sources that a page names is there: `src/io/net/link.c`, `health_*.c`, `tests/unit/analysis/replication/test_lag`.
exists() {
	case $1 in
	*/*) compgen -G "$1" || compgen -G "$1.c" ;;
	*) compgen -G "*/$1" || compgen -G "*/*/$1" || compgen -G "*/*/*/$1" || compgen -G "tests/unit/*/*/$1" ;;
	esac
}
for file in README.md docs/*.md docs/dev/*.md; do
	while read -r path; do
		case $path in *NAME*) continue ;; esac
		exists "$path" >/dev/null || fail "$file: there is no $path"
	done < <({
		grep -oE '(^|[^[:alnum:]_./$)-])(src|tui|views|tools|tests|scripts|bench|contrib|themes)/[[:alnum:]_./*-]+' "$file" |
			sed 's/^[^a-z]//; s/[.]*$//'
		grep -oE '`[a-z0-9_*]+\.[ch]`' "$file" | tr -d '`'
	} | sort -u)
done

# A script that a page gives as a command, with variables or arguments, can be run as it stands.
while read -r path; do
	[ ! -f "$path" ] || [ -x "$path" ] || fail "a page runs $path, which is not executable"
done < <(cat README.md docs/*.md docs/dev/*.md | grep -oE '=[^ `]* tests/[a-z_/]+\.sh|`tests/[a-z_/]+\.sh ' | grep -oE 'tests/[a-z_/]+\.sh' | sort -u)

# Each name of the code, as `model_apply` or `UI_KEYS`, that the pages on how it works have is there too.
find src tui views tools tests/unit tests/live Makefile.am -type f \( -name '*.[ch]' -o -name '*.sh' -o -name '*.py' -o \
	-name '*.mk' -o -name '*.am' \) -exec cat {} + | tr -cs 'A-Za-z0-9_' '\n' | sort -u >"$work/words"
for file in docs/dev/architecture.md docs/dev/contributing.md; do
	while read -r name; do
		grep -Fqx -e "$name" "$work/words" || fail "$file: nothing is called $name"
	done < <(grep -oE '`[A-Za-z0-9]+_[A-Za-z0-9_]+`' "$file" | tr -d '`' | sort -u)
done
for file in tests/unit/helpers/*.h; do
	grep -q "\<${file##*/}" tests/unit/README || fail "tests/unit/README does not name ${file##*/}"
done

# --- examples --------------------------------------------------------------------------------------

# A live test runs the marked examples of each page.
while read -r file; do
	grep -Fqx "run_scenes $file" tests/live/examples_*.sh || fail "no live test runs the examples of $file"
done < <(grep -l '^ *<!-- example ' README.md docs/*.md)

# --- what the program has of them ------------------------------------------------------------------

# prints FILE ARGUMENT...: for who has one file only.
prints() {
	local file=$1
	shift
	if "$build/redoubt" "$@" | cmp - "$src/$file"; then
		echo "ok - redoubt $* prints $file"
	else
		fail "redoubt $* does not print $file"
	fi
}
prints docs/redoubt.1 --man
prints completions/redoubt.bash --completion bash
prints completions/_redoubt --completion zsh
prints completions/redoubt.fish --completion=fish
said=$("$build/redoubt" --completion tcsh 2>&1)
[ "$?: $said" = "64: redoubt: --completion: must be bash, zsh or fish" ] || fail "--completion tcsh: $said"

# Scripts read its lines by their places.
version=$("$build/redoubt" --version)
names=$(cut -d' ' -f 1 <<<"$version" | paste -s -d ' ')
if [ "$names" != "redoubt hiredis libev ncurses jansson zstd TLS build" ]; then
	fail "--version has other lines: $names"
elif ! grep -Eqx 'build (static|dynamic), (glibc [0-9.]+|musl)(, commit [0-9a-f]{12}(\+changes)?)?' <<<"$version"; then
	fail "--version does not say how it was built: $version"
else
	echo "ok - --version: $(tail -n 1 <<<"$version")"
fi

# --- the man page ----------------------------------------------------------------------------------

if command -v man >/dev/null 2>&1; then
	warnings=$(LC_ALL=C.UTF-8 MANROFFSEQ='' MANWIDTH=80 man --warnings -E UTF-8 -l "$src/docs/redoubt.1" \
		2>&1 >"$work/page")
	if [ -n "$warnings" ]; then
		fail "man warns: $warnings"
	elif ! grep -q -- '--sentinel-pass-file FILE' "$work/page"; then
		fail "man did not show the page"
	else
		echo "ok - man shows the page without a warning"
	fi
else
	echo "# skip man is not here"
fi
if command -v mandoc >/dev/null 2>&1; then
	if warnings=$(mandoc -T lint "$src/docs/redoubt.1" 2>&1); then
		echo "ok - mandoc finds nothing"
	else
		fail "mandoc: $warnings"
	fi
else
	echo "# skip mandoc is not here"
fi

# --- bash ------------------------------------------------------------------------------------------

# shellcheck source=/dev/null
source "$src/completions/redoubt.bash" || fail "bash cannot read its completion"

# completes EXPECTED WORD...: what is offered for the last word, sorted, with blanks between.
completes() {
	local expected=$1 got
	shift
	COMP_WORDS=(redoubt "$@")
	COMP_CWORD=$#
	COMPREPLY=()
	_redoubt
	got=$(printf '%s\n' ${COMPREPLY[@]+"${COMPREPLY[@]}"} | sort | tr '\n' ' ')
	got=${got% }
	if [ "$got" = "$expected" ]; then
		echo "ok - bash: $* gives '$expected'"
	else
		fail "bash: $* gives '$got', not '$expected'"
	fi
}

mkdir -p "$work/files/folder" && : >"$work/files/a file" && cd "$work/files" || exit 1
completes "json prometheus svg text" --format ""
completes "json" --format = j
completes "json prometheus svg text" --format =
completes "all cluster sentinel" --demo =
completes "cluster" --demo = c
completes "" --demo "" # the value of --demo is never a word of its own
completes "--read-only" --rea
completes "--sentinel-pass-file --sentinel-user" --once --sent
completes "a file" --pass-file "a"
completes "folder" --cacertdir ""
completes "" --interval ""
completes "" 127.0.0.1
completes "" -- --rea
completes "default" --theme def
case $(complete -p redoubt 2>&1) in
*"-F _redoubt redoubt") echo "ok - bash: complete is told" ;;
*) fail "bash: complete is not told" ;;
esac

# --- zsh and fish ----------------------------------------------------------------------------------

if command -v zsh >/dev/null 2>&1; then
	if error=$(zsh -n "$src/completions/_redoubt" 2>&1) && [ -z "$error" ]; then
		echo "ok - zsh reads its completion"
	else
		fail "zsh: $error"
	fi
else
	echo "# skip zsh is not here"
fi
if command -v fish >/dev/null 2>&1; then
	export HOME=$work XDG_CONFIG_HOME=$work XDG_DATA_HOME=$work
	got=$(fish --no-config -c "source '$src/completions/redoubt.fish'; complete -C 'redoubt --format '" 2>&1 |
		cut -f 1 | sort | tr '\n' ' ')
	if [ "$got" = "json prometheus svg text " ]; then
		echo "ok - fish: --format gives json and text"
	else
		fail "fish: --format gives '$got'"
	fi
else
	echo "# skip fish is not here"
fi

exit $status
