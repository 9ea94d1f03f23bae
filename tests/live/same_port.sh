#!/bin/bash
# One port leads to staging first and to production later, as a forwarded one does: the same command finds nothing of the
# other one's past.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
need_redoubt
export XDG_STATE_HOME=$WORK/state
REMEMBERS=yes

free_ports 7
PORT=${PORTS[0]} ONE=127.0.0.1:${PORTS[0]}

start_set() { # MASTER REPLICA SENTINEL
	start_node "$1"
	start_node "$2" "replicaof 127.0.0.1 $1"
	start_sentinel "$PORT" "$1" 1 30000
	start_sentinel "$3" "$1" 1 30000
	wait_for 60 "the Sentinel sees all" sentinel_is_settled "$PORT" 1 1 || bail "the set settles"
}

# watch_set TEXT MASTER REPLICA: starts a session, and waits until it has drawn both.
watch_set() {
	wait_check 60 "$1" once_holds \
		".health == \"ok\" and master.addr == ($2 | address) and master.forecast.candidate == ($3 | address)" "$ONE"
	screen_redoubt 120x40 --log "$LOG" "$ONE"
	{ wait_screen "$2" 60 && wait_screen "$3" 60; } || bail "the screen has the set"
}

start_set "${PORTS[@]:1:3}"
watch_set "staging is well" "${PORTS[@]:1:2}"
kill_node "${PORTS[1]}"
# Only this Sentinel misses the master soon, so no vote is split.
scli "$PORT" sentinel set mymaster down-after-milliseconds 1500 >/dev/null
wait_equal 90 "it has a failover" "127.0.0.1:${PORTS[2]}" sentinel_master "$PORT"
check "which is in the log" logged "\+switch-master .*:${PORTS[2]}" 60
screen_stop
for port in "${PORTS[2]}" "${PORTS[3]}" "$PORT"; do kill_node "$port"; done

rm -r "${WORK:?}/$PORT"
start_set "${PORTS[@]:4:3}"
watch_set "production is well" "${PORTS[@]:4:2}"
lacks_staging() { screen_lacks "${PORTS[1]}|${PORTS[2]}"; }
wait_check 30 "nothing of staging is in its log" lacks_staging
screen_keys 9
check "nor a failover" wait_screen 'no failover' 30
screen_stop
# What was written meanwhile has none of it either.
watch_set "production is still well" "${PORTS[@]:4:2}"
check "nor is anything of it in the next session" lacks_staging
screen_stop
finish
