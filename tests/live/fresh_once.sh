#!/bin/bash
# A fresh --once finds the problems that take several polls to prove. expect_fact compares it with the watcher (lib/once.sh).
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "servers count errors from 6.2 on"

# start_pair [LINE...]: the lines are added to the replica's configuration.
start_pair() {
	free_ports 2
	M=${PORTS[0]} R=${PORTS[1]}
	start_node "$M" "repl-ping-replica-period 1"
	start_node "$R" "replicaof 127.0.0.1 $M" "$@"
	watcher_start --no-history "127.0.0.1:$M"
	wait_for 60 "the replica is linked" fact_holds "replica($R).link == \"up\"" || bail "the replica is linked"
}

# start_client PORT SECONDS COMMAND...: repeats the command on one connection.
start_client() {
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -h 127.0.0.1 -p "$1" -r -1 -i "$2" "${@:3}" >/dev/null 2>&1 &
	OTHER_PIDS+=($!)
	disown
}

# both_report PROBLEM TEXT
both_report() {
	expect_fact "$2" "any(.alerts[]; .problem == \"$1\")"
	check "a fresh --once agrees on $1" once_agreed "$1"
	watcher_stop
	signal_child KILL "${OTHER_PIDS[-1]}"
	kill_node "$R"
	kill_node "$M"
}

start_pair
start_client "$R" 2 set order 1
both_report writes-to-replica "a client writes to the replica every 2 s"

start_pair
start_client "$M" 0.02 no-such-command
both_report commands-fail "most commands fail with ERR"

start_pair
cli "$R" client pause 600000 write >/dev/null
start_client "$M" 0.2 incr orders
both_report stale "a replica applies no writes"

start_pair 'rename-command LPUSH ""'
start_client "$M" 600 lpush orders 1
both_report failed-commands "a replica has skipped one command"

finish
