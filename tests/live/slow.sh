#!/bin/bash
# A command that blocks a master again and again is named, and a single long one is an event. DEBUG SLEEP takes no CPU.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 1
M=${PORTS[0]}
EVENTS=$WORK/events
if server_has 700; then start_node "$M" "enable-debug-command yes"; else start_node "$M"; fi
start_events "$EVENTS" --record "$WORK/slow.rec" "127.0.0.1:$M"

# detail EVENT REGEX
detail() {
	jq -n --arg event "$1" -r 'first(inputs | select(.event == $event)).detail' "$EVENTS" 2>/dev/null | grep -E -- "$2"
}

alerts() {
	redoubt --once --format json "127.0.0.1:$M" | jq -r '[.deployments[0].alerts[].id] | join(" ")'
}

REDISCLI_AUTH=$PASSWORD timeout 120 "$REDIS_CLI" -p "$M" -r -1 -i 0.1 debug sleep 0.3 >/dev/null 2>&1 &
SENDER=$!
OTHER_PIDS+=("$SENDER")
wait_equal 60 "a snapshot looks for long enough" slow alerts
wait_check 60 "the event names the command" detail +slow '^is slow: DEBUG takes [0-9]+ % of its time; clients wait up to '
signal_child TERM "$SENDER"
wait_check 60 "it is over by itself" detail -slow '^after '

told=$(grep -c '"+slow"' "$EVENTS")
cli "$M" debug sleep 4 >/dev/null
wait_check 60 "a single command is an event" detail +stood-still '^busy for [0-9.]+ s with DEBUG$'
equal "and no more" "$told" "$(grep -c '"+slow"' "$EVENTS")"
replayed() { "$REDOUBT" --replay "$WORK/slow.rec" --events | grep -q '+slow .*DEBUG takes'; }
wait_check 30 "a recording tells the same" replayed

finish
