#!/bin/bash
# The file that contrib/build-static makes does on a host that has nothing what the ordinary build does here. `make
# release` runs it, or you by hand:
#
#   REDOUBT=build/redoubt tests/static.sh redoubt-VERSION-linux-ARCH.tar.xz
#
# Both must be of one commit. What is for another processor runs in qemu-user.
# shellcheck disable=SC2016,SC2317 # single quotes: for the shell in there
# shellcheck source-path=SCRIPTDIR source=live/lib.sh
archive=$(realpath -- "${1:?usage: static.sh ARCHIVE}") || exit 64
. "$(dirname "$0")/live/lib.sh"
# shellcheck source=live/host/authorities.sh
. "$(dirname "$0")/live/host/authorities.sh"
need_redoubt
PATH=$PATH:/usr/sbin:/sbin # chroot
command -v openssl >/dev/null || skip_all "no openssl command"
REDOUBT=$(realpath "$REDOUBT")

cd "$WORK" || exit 1
tar -xf "$archive" || exit 1
NAME=$(basename "$archive" .tar.xz)
ARCH=${NAME##*-}
ROOT=$WORK/root
mkdir -p "$ROOT/dev" "$ROOT/etc"

# --- what is in the archive ------------------------------------------------------------------------

FILES="LICENSE NEWS README.md THIRD-PARTY completions contrib docs kubectl-redoubt redoubt redoubt.1 scripts themes"
equal "the files of $NAME" "$FILES" "$(cd "$NAME" && printf '%s\n' * | LC_ALL=C sort | paste -s -d ' ')"
check "the pages' links and paths" "$SRC/tests/pages.sh" "$NAME"
check "demo-break runs" "$NAME/scripts/demo-break" --help
for word in musl ncurses openssl hiredis jansson libev libmicrohttpd libzstd zlib libinih uthash "Apache License"; do
	grep -q "$word" "$NAME/THIRD-PARTY" || fail "THIRD-PARTY says nothing of $word"
done

# --- a root with nothing in it ---------------------------------------------------------------------

cp "$NAME/redoubt" "$ROOT"
INSIDE=(/redoubt)
if [ "$ARCH" != "$(uname -m)" ]; then
	qemu=$(command -v "qemu-$ARCH-static") || skip_all "no qemu-$ARCH-static, and this is no $ARCH"
	cp "$qemu" "$ROOT/qemu"
	INSIDE=(/qemu /redoubt)
fi
ALONE=(unshare --mount)
"${ALONE[@]}" true 2>/dev/null || ALONE+=(--map-root-user)
"${ALONE[@]}" true 2>/dev/null || skip_all "no mount namespaces here"

# Only these are known of the caller; there is no time zone, no terminfo and no locale.
KNOWN=(TZ=UTC0 TERM=xterm-256color LC_ALL=C.UTF-8)
there() {
	env -i PATH="$PATH" "${KNOWN[@]}" "${ALONE[@]}" chroot "$ROOT" "${INSIDE[@]}" "$@"
}
# both ARGUMENT...: the output, what is said beside it, and the status are the same.
both() {
	env -i "${KNOWN[@]}" "$REDOUBT" "$@" >here.out 2>here.err
	echo $? >>here.err
	there "$@" >there.out 2>there.err
	echo $? >>there.err
	# A recording may have no events.
	{ [ -s here.out ] || [[ $* = *--events ]]; } && cmp here.out there.out && cmp here.err there.err
}

check "it is static, with musl" grep -q '^build static, musl' <(there --version)
equal "it is of the commit that it is compared with" "$("$REDOUBT" --version | sed -n 's/.*commit //p')" \
	"$(there --version | sed -n 's/.*commit //p')"
check "--man" both --man
check "--help" both --help
check "--serve is in it" grep "must be an address and a port" <(there --serve=name:1 127.0.0.1:1 2>&1)
for recording in "$SRC"/tests/golden/*.rec; do
	name=${recording##*/}
	cp "$recording" "$ROOT" && cp "$recording" .
	for arguments in "--dump 120x36 --color" "--dump 80x24 --at -1 --keys 2" "--once --format json" "--events"; do
		# shellcheck disable=SC2086 # several words
		check "$name $arguments" both --replay "$name" $arguments
	done
done

printf '%b' '[deployment caf\0351]\ntargets = 127.0.0.1:1\n' | tee "$ROOT/latin-1.conf" >latin-1.conf
for name in C en_US.ISO-8859-1; do
	KNOWN[2]=LC_ALL=$name
	check "a file in Latin-1 with LC_ALL=$name" both -c latin-1.conf --print-config
	check "lines with LC_ALL=$name" both --replay sentinel-crash.rec --dump 80x24
done
KNOWN[2]=LC_ALL=C.UTF-8

# The program finds its own place through /proc, which that root has not.
echo 'ok = 34' >"$NAME/themes/team.theme"
check "a theme beside the program" ${qemu:+"$qemu"} "$NAME/redoubt" -c /dev/null --theme team --replay sentinel-crash.rec --dump 80x24

# --- servers ---------------------------------------------------------------------------------------

start_secure_node
cp server.crt "$ROOT"
install -m 600 "$PASS_FILE" "$ROOT/pass"
echo "127.0.0.1 db.test" >"$ROOT/etc/hosts"
# Modules of the host's libc, which a static one cannot load.
echo "hosts: files resolve [!UNAVAIL=return] dns myhostname" >"$ROOT/etc/nsswitch.conf"
health() {
	there --pass-file /pass --once --format json "$@" | jq -r .health
}
equal "a server by its name in /etc/hosts" ok "$(health "db.test:$PLAIN")"
equal "and with TLS" ok "$(health --tls --cacert /server.crt "db.test:$SECURE")"

THERE=(env -i PATH="$PATH" chroot "$ROOT" "${INSIDE[@]}" --pass-file /pass)
finds_authorities

# --- the screen ------------------------------------------------------------------------------------

# Nothing but the program, /etc/hosts, /dev/null and the terminal.
BARE=$WORK/bare
mkdir -p "$BARE/dev" "$BARE/etc"
cp "${INSIDE[@]/#/$ROOT}" "$BARE"
cp "$ROOT/etc/hosts" "$BARE/etc"
touch "$BARE/dev/null" "$BARE/dev/tty"

# bare_screen NAME=VALUE...
bare_screen() {
	screen_start 100x30 env -i PATH="$PATH" REDISCLI_AUTH="$PASSWORD" "$@" "${ALONE[@]}" sh -c \
		'for name in null tty; do mount --bind "/dev/$name" "$0/dev/$name" || exit; done; exec chroot "$0" "$@"' \
		"$BARE" "${INSIDE[@]}" "db.test:$PLAIN"
}
for term in xterm-256color tmux-256color screen linux vt100 a-terminal-of-tomorrow; do
	bare_screen TERM=$term LANG=xx_XX.UTF-8
	check "the dashboard with TERM=$term" wait_screen "OK .*$PLAIN is master"
	check "lines with TERM=$term" screen_has '──'
	screen_keys q
	check "q ends it" wait_for 30 "the end" screen_ended
done
screen_stop
finish
