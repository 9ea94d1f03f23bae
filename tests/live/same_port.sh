#!/bin/bash
# One port leads to staging first and to production later, as a forwarded one does: the same command finds nothing of the
# other one's past.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
export XDG_STATE_HOME=$WORK/state
REMEMBERS=yes

free_ports 7
PORT=${PORTS[0]} ONE=127.0.0.1:${PORTS[0]}

start_set() { # MASTER REPLICA SENTINEL
	start_node "$1"
	start_node "$2" "replicaof 127.0.0.1 $1"
	start_sentinel "$PORT" "$1" 1 1500
	start_sentinel "$3" "$1" 1 1500
}

start_set "${PORTS[@]:1:3}"
screen_redoubt 120x40 "$ONE"
check "staging is well" wait_screen "OK  clients can write\. ${PORTS[1]} is master; if it fails, ${PORTS[2]} takes over" 60
kill_node "${PORTS[1]}"
check "it has a failover" wait_screen "${PORTS[2]} is master (since|\(was)" 60
check "which is in the log" wait_screen "clients are sent to ${PORTS[2]}" 60
screen_stop
for port in "${PORTS[2]}" "${PORTS[3]}" "$PORT"; do kill_node "$port"; done

rm -r "${WORK:?}/$PORT"
start_set "${PORTS[@]:4:3}"
screen_redoubt 120x40 "$ONE"
check "production is well" wait_screen "OK  clients can write\. ${PORTS[4]} is master; if it fails, ${PORTS[5]} takes over" 60
lacks_staging() { screen_lacks "${PORTS[1]}|${PORTS[2]}"; }
wait_check 30 "nothing of staging is in its log" lacks_staging
screen_keys 9
check "nor a failover" wait_screen 'no failover' 30
screen_stop
# What was written meanwhile has none of it either.
screen_redoubt 120x40 "$ONE"
wait_screen "OK  clients can write\. ${PORTS[4]} is master" 60
check "nor is anything of it in the next session" lacks_staging
screen_stop
finish
