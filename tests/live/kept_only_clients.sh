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

start_set
repeat "$(master_port)" 200 'redis.call("set", "key:" .. i, i, "ex", 9999)'
cli "$(master_port)" set lasting 1 >/dev/null

fail_over
repeat "$old" 100 'redis.call("del", "key:" .. i)'
start_redoubt --no-history
wait_equal 60 "after a late start, deletions are kept if no key has expired" 100 lost_writes .writes
stop_redoubt

wait_for 180 "it settles" settled
start_redoubt --no-history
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
stop_redoubt

finish
