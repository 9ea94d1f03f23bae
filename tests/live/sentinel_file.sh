#!/bin/bash
# A switchover under Sentinels that cannot write their files restores failover-timeout, and reports the risk.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "Sentinels report a failed save from 7.0 on"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

timeouts() {
	local port
	for port in "${S[@]}"; do sentinel_field "$port" failover-timeout; done
}

switch_over() {
	redoubt --switchover mymaster --yes "127.0.0.1:${S[0]}" >"$WORK/steps" </dev/null
}

start_set
before=$(timeouts)
# Permissions would not stop root.
for port in "${S[@]}"; do mv "$WORK/$port" "$WORK/$port.moved"; done
unhurried "$WORK/steps" switch_over
equal "the switchover is verified" 0 $?
equal "failover-timeout is restored" "$before" "$(timeouts)"
if grep -q "+set .* failover-timeout 1$" "$WORK"/*.moved/node.log; then
	check "a Sentinel that cannot save is named" grep -Eq "Sentinel 127.0.0.1:(${S[0]}|${S[1]}|${S[2]}) cannot save" "$WORK/steps"
else
	skip "the Sentinel finished before it got a SENTINEL SET, whose reply is the only evidence"
fi
[ "$FAILED" = 0 ] || sed 's/^/# /' "$WORK/steps"
finish
