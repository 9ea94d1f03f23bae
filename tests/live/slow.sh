#!/bin/bash
# A command that blocks a master again and again is named with its client, and a single long one is an event. What the slow log
# has of users' data is in nothing that redoubt writes. DEBUG SLEEP takes no CPU.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/prometheus/http.sh"
need_redoubt
REDOUBT=$(realpath "$REDOUBT")

free_ports 2
M=${PORTS[0]} HTTP=${PORTS[1]}
OUT=$WORK/out
EVENTS=$OUT/events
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
REDISCLI_AUTH=$PASSWORD timeout --foreground 120 "$REDIS_CLI" -p "$M" < <(report) >/dev/null 2>&1 &
SENDER=$!
OTHER_PIDS+=("$SENDER")
wait_equal 60 "a snapshot names command and client" "slow command DEBUG report" snapshot
wait_check 60 "the event names the command" detail +slow 'DEBUG.* [0-9]+ %'

# The screen Load, a picture of it, a report, the log, a recording and the history.
use_screen() {
	cd "$OUT" || exit
	REMEMBERS=1 screen_redoubt 200x60 --log log --record screen.rec "127.0.0.1:$M"
	wait_screen SLOW 60
	screen_keys L
	check "the screen has a key up to its colon" wait_screen 'SET user:' 60
	screen_text >screen
	screen_keys p w
	wait_check 60 "a report names the client" sh -c 'grep -q "DEBUG.* report" ./*.md'
	wait_check 60 "a picture has the slow log" sh -c 'grep -q "SET user:" ./*.svg'
	screen_keys q
	wait_for 30 "the screen ends" screen_ended
	check "the history has the slow log" has_log "$XDG_STATE_HOME"
	equal "but no part of a key, nor has the recording" 0 "$(count_prefixes "$XDG_STATE_HOME" screen.rec)"
	cd "$WORK" || exit
}

# everything_in PATH: its files, and what is compressed in them.
everything_in() {
	find "$1" -type f -exec cat {} + && find "$1" -type f -name '*.rec' -exec "$TOOL" {} +
}

has_log() {
	[ "$(everything_in "$1" | grep -ac $'\tSET\t.*\treport\t')" -gt 0 ]
}

count_prefixes() {
	for path in "$@"; do everything_in "$path"; done | grep -ac -e '[^_]user:' -e 'cart:'
}

serves_client() {
	http_get "$HTTP" /snapshot >"$WORK/served" && grep -q 'DEBUG from 127.0.0.1' "$WORK/served"
}

use_service() {
	XDG_STATE_HOME=$WORK/service "$REDOUBT" --pass-file "$PASS_FILE" --serve="127.0.0.1:$HTTP" \
		--record "$WORK/served.rec" "127.0.0.1:$M" >"$WORK/serve" 2>&1 </dev/null &
	local service=$!
	OTHER_PIDS+=("$service")
	wait_check 60 "--serve reads the slow log" has_log "$WORK/served.rec"
	wait_check 60 "and shows the client's address" serves_client
	equal "but not its name" 0 "$(grep -c -e 'by report' -e 'client report' -e '"report"' "$WORK/served")"
	equal "and no part of a key" 0 "$(count_prefixes "$WORK/served" "$WORK/served.rec")"
	signal_child TERM "$service"
}

build_tool unpack
if can_serve; then use_service; else skip "--serve: built without libmicrohttpd"; fi
if command -v tmux >/dev/null; then use_screen; else skip "the screen: no tmux here"; fi
signal_child TERM "$SENDER"
wait_check 60 "it is over by itself" detail -slow 'DEBUG.*report'

told=$(grep -c '"+slow"' "$EVENTS")
cli "$M" debug sleep 4 >/dev/null
wait_check 60 "a single command is an event" detail +stood-still '[0-9] s.*DEBUG'
equal "and no more" "$told" "$(grep -c '"+slow"' "$EVENTS")"
replayed() { "$REDOUBT" --replay "$OUT/slow.rec" --events | grep -q '+slow .*DEBUG'; }
wait_check 30 "a recording tells the same" replayed

check "the recordings can be unpacked, and have the slow log" has_log "$OUT/slow.rec"
equal "the token is in nothing that was written" 0 "$(everything_in "$OUT" | grep -ac topsecret)"

finish
