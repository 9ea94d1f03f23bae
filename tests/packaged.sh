#!/bin/bash
# A packaged program serves metrics and switches a Sentinel master over, as an ordinary user and outside the checkout:
#
#   tests/packaged.sh redoubt_VERSION_ARCH.deb | redoubt-VERSION-linux-ARCH.tar.xz | /usr/bin/redoubt
#
# `./check full` runs it on the Debian package, and `make release` on the static binary too.
# shellcheck disable=SC2317 # functions are called through check and wait_for
# shellcheck source-path=SCRIPTDIR source=live/lib.sh
file=$(realpath -e -- "${1:?usage: packaged.sh FILE}") || exit 64
. "$(dirname "$0")/live/lib.sh"

umask 022
mkdir "$WORK/unpacked" "$WORK/home"
case $file in
*.deb) dpkg-deb -x "$file" "$WORK/unpacked" && REDOUBT=$WORK/unpacked/usr/bin/redoubt ;;
*.tar.xz) tar -xf "$file" -C "$WORK/unpacked" --strip-components 1 && REDOUBT=$WORK/unpacked/redoubt ;;
*) REDOUBT=$file ;;
esac || bail "$file can be unpacked"
need_redoubt
build_tool judge
# shellcheck source=live/switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"
# shellcheck source=live/prometheus/http.sh
. "$SRC/tests/live/prometheus/http.sh"

AS_USER=()
if [ "$UID" = 0 ]; then
	AS_USER=(setpriv --reuid 65534 --regid 65534 --clear-groups)
	chmod 711 "$WORK" && chown 65534:65534 "$WORK/home"
fi

PACKAGED=("${AS_USER[@]}" env -i -C "$WORK/home" HOME="$WORK/home" PATH=/usr/bin:/bin REDISCLI_AUTH="$PASSWORD"
	REDOUBT_SENTINEL_AUTH="$SENTINEL_PASSWORD" "$REDOUBT")

packaged() {
	timeout 60 "${PACKAGED[@]}" "$@" </dev/null
}

has_metrics() {
	http_get "$1" /metrics | grep '^redoubt_health'
}

switch_over() {
	packaged --switchover mymaster --to "127.0.0.1:$CHOSEN" --yes "127.0.0.1:${S[0]}" >"$WORK/steps" 2>&1
}

check "${file##*/} runs" packaged --version
packaged --version | sed 's/^/# /'
start_set
wait_check 30 "--once reports a healthy deployment" packaged --once "127.0.0.1:${S[0]}"

free_ports 1
"${PACKAGED[@]}" --no-history --serve="127.0.0.1:${PORTS[0]}" "127.0.0.1:${S[0]}" </dev/null &
service=$!
OTHER_PIDS+=("$service")
wait_check 60 "--serve responds" has_metrics "${PORTS[0]}"
signal_child TERM "$service"

choose
old=$(master_port)
count count
unhurried "$WORK/steps" switch_over
equal "the switchover succeeds" 0 $?
tail -n 1 "$WORK/steps" | sed 's/^/# /'
count_over
check "four writers lost no acknowledged write" nothing_lost
for port in "${S[@]}"; do equal "a Sentinel names the chosen replica" "127.0.0.1:$CHOSEN" "$(sentinel_master "$port")"; done
equal "the old master replicates from it" "$CHOSEN" "$(info_field "$old" replication master_port)"
[ "$FAILED" = 0 ] || sed 's/^/# /' "$WORK/steps"
finish
