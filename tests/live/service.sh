#!/bin/bash
# The command of the shipped systemd unit keeps lost writes and gives them back, even without a writable home directory.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=prometheus/http.sh
. "$SRC/tests/live/prometheus/http.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
server_has 602 || skip_all "lost writes are kept from Redis 6.2 on"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

WITHOUT_HOME=(env -u XDG_RUNTIME_DIR HOME=/dev/null/home TMPDIR="$WORK" "$REDOUBT")

kept() {
	"${WITHOUT_HOME[@]}" --lost-writes --format json | jq -rs ".[-1].$1"
}

is_healthy() {
	http_get "$HTTP" /snapshot | jq -es '.[0].deployments[0] | .health == "ok" and (.nodes | length) == 6'
}

raises_alert() {
	http_get "$HTTP" /metrics | grep '^redoubt_alert{.*id="lost-writes".* 1$'
}

start_set
free_ports 1
HTTP=${PORTS[0]}
printf '%s\n' '[ui]' 'keep-writes = yes' '[deployment production]' "targets = 127.0.0.1:${S[0]}" "pass-file = $PASS_FILE" \
	"sentinel-pass-file = $SENTINEL_PASS_FILE" >"$WORK/redoubt.conf"
read -ra options < <(sed -nE "s,/(etc|var/log)/redoubt,$WORK,g; s/--serve/&=127.0.0.1:$HTTP/; s/^ExecStart=redoubt//p" \
	"$SRC/contrib/systemd/redoubt.service")
"${WITHOUT_HOME[@]}" "${options[@]}" >"$WORK/serve" 2>&1 </dev/null &
OTHER_PIDS+=($!)
disown
wait_check 60 "the service watches the deployment" is_healthy

fail_over
cli "$old" set order paid >/dev/null
wait_equal 60 "it keeps the old master's write" 1 kept writes
cli "$old" replicaof 127.0.0.1 "$new" >/dev/null
wait_equal 60 "until the demotion" complete kept state
wait_check 60 "it raises the alert" raises_alert
check "--give-back succeeds" "${WITHOUT_HOME[@]}" --give-back mymaster --yes --anyway
equal "the new master has the write" paid "$(cli "$new" get order)"
finish
