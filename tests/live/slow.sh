#!/bin/bash
# A command that blocks a master again and again is named with its client, and a single long one is an event. What the slow log
# has of users' data is in nothing that redoubt writes. DEBUG SLEEP takes no CPU.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 1
M=${PORTS[0]}
EVENTS=$WORK/events
OUT=$WORK/out
mkdir "$OUT"
export XDG_STATE_HOME=$OUT/state
if server_has 700; then start_node "$M" "enable-debug-command yes"; else start_node "$M"; fi
start_events "$EVENTS" --record "$OUT/slow.rec" "127.0.0.1:$M"

# detail EVENT REGEX
detail() {
	jq -n --arg event "$1" -r 'first(inputs | select(.event == $event)).detail' "$EVENTS" 2>/dev/null | grep -E -- "$2"
}

snapshot() {
	redoubt --once --format json "127.0.0.1:$M" | tee "$OUT/json" |
		jq -r '.deployments[0] | [.alerts[].id, (.masters[0].slow.causes[0] | .id, .command, .client)] | join(" ")'
}

# The log has 16 entries, so the token is written again after each stop.
report() {
	echo "CLIENT SETNAME report"
	while echo "DEBUG SLEEP 0.3"; do
		echo "SET user:17:topsecret topsecret"
		echo "SET topsecret topsecret:1"
		echo "EVAL \"return 'topsecret:'\" 1 cart:topsecret topsecret"
	done
}

cli "$M" config set slowlog-log-slower-than 0 >/dev/null
REDISCLI_AUTH=$PASSWORD timeout 120 "$REDIS_CLI" -p "$M" < <(report) >/dev/null 2>&1 &
SENDER=$!
OTHER_PIDS+=("$SENDER")
wait_equal 60 "a snapshot names command and client" "slow command DEBUG report" snapshot
wait_check 60 "the event names the command" detail +slow '^is slow: DEBUG( by report)? takes [0-9]+ % of its time; clients wait up to '

if command -v tmux >/dev/null; then
	REMEMBERS=1 screen_redoubt 200x60 --log "$OUT/log" --record "$OUT/screen.rec" "127.0.0.1:$M"
	screen_keys L
	shows_calls() { screen_text | tee "$OUT/screen" | grep -q 'SET user:'; }
	wait_check 60 "the screen has a key up to its colon" shows_calls
	screen_keys q
	wait_for 30 "the screen ends" screen_ended
	check "there is a history" compgen -G "$XDG_STATE_HOME/redoubt/*"
fi
signal_child TERM "$SENDER"
wait_check 60 "it is over by itself" detail -slow '^after .*: DEBUG by report, longest stop '

told=$(grep -c '"+slow"' "$EVENTS")
cli "$M" debug sleep 4 >/dev/null
wait_check 60 "a single command is an event" detail +stood-still '^busy for [0-9.]+ s with DEBUG$'
equal "and no more" "$told" "$(grep -c '"+slow"' "$EVENTS")"
replayed() { "$REDOUBT" --replay "$OUT/slow.rec" --events | grep -q '+slow .*DEBUG.* takes'; }
wait_check 30 "a recording tells the same" replayed

finish
