#!/bin/bash
# Stops of a master beside down-after: the doctor's rules, and needless failovers. DEBUG SLEEP takes no CPU.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=doctor/findings.sh
. "$(dirname "$0")/doctor/findings.sh"
need_redoubt

free_ports 3
M=${PORTS[0]} R=${PORTS[1]} S=${PORTS[2]}
DEBUGS=()
server_has 700 && DEBUGS=("enable-debug-command yes")
start_node "$M" "${DEBUGS[@]}"
start_node "$R" "${DEBUGS[@]}" "replicaof 127.0.0.1 $M"
start_sentinel "$S" "$M" 1 30000
sentinels_hurry "$S"
wait_for 60 "the Sentinel sees all" sentinel_is_settled "$S" 1 0 || bail "the Sentinel sees all"

ONE=127.0.0.1:$S
wait_check 60 "latency-monitor-off is found" found latency-monitor-off
rule slow-log-off cli "$M" config set slowlog-log-slower-than -1
cli "$M" config set slowlog-log-slower-than 10000 >/dev/null

# Only a redoubt that was running knows of stops: its recording is asked.
EVENTS=$WORK/events
start_events "$EVENTS" --record "$WORK/load.rec" "$ONE"
OPTIONS=(--replay "$WORK/load.rec") ONE=
wait_check 60 "stops-long and failovers-needless are silent" is_quiet stops-long failovers-needless

follows() {
	[ "$(info_field "$1" replication master_link_status)" = up ] && sentinel_is_settled "$S" 1 0
}

# stalls MASTER REPLICA: for longer than down-after.
stalls() {
	wait_for 60 "$2 follows" follows "$2" || bail "$2 follows"
	scli "$S" sentinel set mymaster down-after-milliseconds 2000 >/dev/null
	cli "$1" debug sleep 5 >/dev/null
	wait_equal 60 "$2 replaces $1" "127.0.0.1:$2" sentinel_master "$S"
}

stalls "$M" "$R"
wait_check 60 "stops-long is found" found stops-long
stalls "$R" "$M"
wait_check 60 "failovers-needless is found" found failovers-needless

finish
