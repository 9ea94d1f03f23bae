#!/bin/bash
# Only clients' writes count as an old master's lost writes, also if no poll saw when they were made.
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

# repeat PORT COUNT LUA: runs the statement for each i up to COUNT.
repeat() {
	cli "$1" eval "for i = 1, $2 do $3 end" 0 >/dev/null
}

redoubt_lists_group() {
	recorded_json "$WORK/idle.rec" | jq -e '.deployments[0].masters != []' >/dev/null
}

redoubt_reads_old_master() {
	"$REDOUBT" --replay "$WORK/idle.rec" --events 2>/dev/null | sed -n '/ +monitor /,$p' | grep -q " +stream .*:$old "
}

start_set
repeat "$(master_port)" 200 'redis.call("set", "key:" .. i, i, "ex", 9999)'
cli "$(master_port)" set lasting 1 >/dev/null

fail_over
repeat "$old" 100 'redis.call("del", "key:" .. i)'
start_redoubt --no-history
wait_equal 60 "after a late start, deletions are kept if no key has expired" 100 lost_writes .writes
stop_redoubt

wait_for 180 "it settles" settled
start_redoubt --no-history --record "$WORK/idle.rec"
old=$(master_port)
repeat "$old" 200 'redis.call("set", "lock:" .. i, i, "px", 6000 + 50 * i)'
cli "$old" -r 200 -i 0.01 incr counter >/dev/null
printf 'incr counter\nwait 2 10000\n' | cli "$old" >/dev/null
signal_child STOP "${NODE_PID[$old]}"
wait_for 120 "the failover" eval '! is_master "$old"'
signal_child CONT "${NODE_PID[$old]}"
wait_for 180 "it settles" settled
equal "the new master has all writes" 201 "$(cli "$(master_port)" get counter)"
equal "expiry on a master that hung under load is no loss" null "$(lost_writes .state)"

old=$(master_port)
repeat "$old" 50 'redis.call("set", "lock:" .. i, i, "px", 6000)'
cli "$old" -r 200 -i 0.01 incr counter >/dev/null
printf 'incr counter\nwait 2 10000\n' | cli "$old" >/dev/null
signal_child STOP "${NODE_PID[$old]}"
wait_for 120 "the failover" eval '! is_master "$old"'
new=$(master_port)
wait_for 60 "the failover ends" eval 'cli "$new" info replication | grep -q state=online'
wait_for 60 "redoubt sees that" eval 'recorded_json "$WORK/idle.rec" | jq -e ".deployments[0].failovers | any(.old_master == \"127.0.0.1:$old\" and .new_master == \"127.0.0.1:$new\" and .origin == \"observed\")" >/dev/null'
for port in "${S[@]}"; do scli "$port" sentinel remove mymaster; done >/dev/null
wait_for 60 "redoubt drops the group" eval '! redoubt_lists_group'
for port in "${S[@]}"; do
	scli "$port" sentinel monitor renamed 127.0.0.1 "$new" 2
	scli "$port" sentinel set renamed auth-pass "$PASSWORD"
done >/dev/null
wait_for 60 "the Sentinels meet again" eval 'scli "${S[0]}" sentinel ckquorum renamed | grep -q "OK 3"'
signal_child CONT "${NODE_PID[$old]}"
wait_for 60 "its keys expire" eval '[ "$(cli "$old" exists lock:1)" = 0 ]'
wait_for 60 "redoubt reads its stream" redoubt_reads_old_master
wait_for 60 "a departure would be due" eval 'scli "${S[0]}" sentinel master renamed | grep -A 1 -x role-reported-time | grep -Eqx "[0-9]{5,}"'
cli "$old" replicaof 127.0.0.1 "$new" >/dev/null
wait_for 60 "it replicates" eval '[ "$(info_field "$old" replication master_link_status)" = up ]'
equal "nor is it after the master was removed and monitored again" null "$(lost_writes .state)"
stop_redoubt

finish
