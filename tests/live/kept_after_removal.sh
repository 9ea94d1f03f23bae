#!/bin/bash
# The expiry of keys on an old master does not become a loss when that server leaves the deployment.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"
# shellcheck source=actions/give_back.sh
. "$SRC/tests/live/actions/give_back.sh"

redoubt_shows() {
	recorded_json "$WORK/removal.rec" | jq -e "$1" >/dev/null
}

has_event() {
	"$REDOUBT" --replay "$WORK/removal.rec" --events 2>/dev/null | grep -q -e " $1 .*:$old "
}

start_set
start_redoubt --no-history --record "$WORK/removal.rec"
old=$(master_port)
cli "$old" eval 'for i = 1, 50 do redis.call("set", "lock:" .. i, i, "px", 6000) end' 0 >/dev/null
printf 'incr counter\nwait 2 10000\n' | cli "$old" >/dev/null
signal_child STOP "${NODE_PID[$old]}"
wait_for 120 "the failover" eval '! is_master "$old"'
new=$(master_port)
wait_for 60 "the failover ends" eval 'cli "$new" info replication | grep -q state=online'
wait_for 60 "redoubt sees that" redoubt_shows \
	".deployments[0].failovers | any(.new_master == \"127.0.0.1:$new\" and .origin == \"observed\")"
wait_for 60 "the keys are due" eval '[ "$(cli "$new" exists lock:1 lock:50)" = 0 ]'
for port in "${S[@]}"; do scli "$port" sentinel remove mymaster; done >/dev/null
wait_for 60 "redoubt drops the group" redoubt_shows '.deployments[0].masters == []'
signal_child CONT "${NODE_PID[$old]}"
wait_for 60 "redoubt reads its stream" has_event +stream
wait_for 60 "it leaves the deployment" has_event -node
equal "its keys have expired" 50 "$(info_field "$old" stats expired_keys)"
equal "expiry on an old master that left is no loss" null "$(lost_writes .state)"
stop_redoubt

finish
