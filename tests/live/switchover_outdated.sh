#!/bin/bash
# A Sentinel that has not seen a former master's demotion would undo its next promotion, so a switchover waits for it.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "SENTINEL DEBUG needs Redis 7.0 or later"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

LATE=${S[2]} CANDIDATE=${DATA[1]}

takes_it_for_a_master() {
	scli "$LATE" sentinel replicas mymaster | grep -A 1 '^role-reported$' | grep -qx master
}

others_know_roles() {
	local S=("${S[@]:0:2}")
	sentinels_know_roles
}

switch_over() {
	redoubt --switchover mymaster --to "127.0.0.1:$CANDIDATE" --yes "127.0.0.1:${S[0]}" >"$WORK/steps" 2>&1
}

start_set
for port in "${S[@]}"; do scli "$port" sentinel debug info-period 500 >/dev/null; done
cli "$CANDIDATE" replicaof no one >/dev/null
wait_for 30 "one Sentinel sees a second master" takes_it_for_a_master || bail "one Sentinel sees a second master"
scli "$LATE" sentinel debug info-period 600000 >/dev/null
cli "$CANDIDATE" replicaof 127.0.0.1 "${DATA[0]}" >/dev/null
wait_for 60 "the servers settle" settled
# The master lists a replica as online before it has loaded the data.
for port in "${DATA[@]}"; do wait_for 60 "$port has its data" cluster_is_linked "$port"; done
wait_for 60 "the other Sentinels have seen the demotion" others_know_roles
check "that Sentinel has missed the demotion" takes_it_for_a_master

switch_over
equal "the switchover fails" 6 $?
check "it names the Sentinel" grep -q "127.0.0.1:$LATE .*127.0.0.1:$CANDIDATE" "$WORK/steps"
equal "the master is unchanged" master "$(info_field "${DATA[0]}" replication role)"
equal "no Sentinel was asked" 0 "$(cat "$WORK"/*/node.log | grep -c '+try-failover')"
wait_check 30 "the priorities are restored" priorities_are_back

scli "$LATE" sentinel debug info-period 500 >/dev/null
wait_for 60 "the Sentinels have read the priorities" sentinels_know_priorities
check "it succeeds once the Sentinel has caught up" unhurried "$WORK/steps" switch_over
equal "the candidate is master" master "$(info_field "$CANDIDATE" replication role)"
[ "$FAILED" = 0 ] || sed 's/^/# /' "$WORK/steps"
finish
