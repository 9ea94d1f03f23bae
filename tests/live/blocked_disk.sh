#!/bin/bash
# The event loop never waits for the disk. tests/tools/slow_disk.c logs and blocks every call on the directory that has all of
# redoubt's files. Keys and /healthz must answer meanwhile, no call may come from the loop, and nothing may be lost.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
can_serve || skip_all "built without libmicrohttpd"
ldd "$REDOUBT" 2>/dev/null | grep -q 'libev\.' || skip_all "libev is not linked dynamically"
${CC:-cc} -D_GNU_SOURCE -shared -fPIC -o "$WORK/slow_disk.so" "$SRC/tests/tools/slow_disk.c" -ldl ||
	bail "slow_disk.c compiles"

DISK=$(realpath "$WORK")/disk BLOCK=$WORK/block
STATE=$DISK/redoubt
declare -A CALLS_BEFORE
mkdir -m 700 "$DISK" "$DISK/run"
# A history of one minute is rotated every five seconds.
printf '[ui]\nhistory = 1min\nhistory-from = no\n' >"$WORK/conf"

free_ports 3
M=${PORTS[0]} R=${PORTS[1]} WATCHER_PORT=${PORTS[2]}
start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M"
wait_for 60 "the replica is linked" cluster_is_linked "$R" || bail "the replica synchronises"

# command_of NAME: sets COMMAND to a redoubt of that user, whose calls are logged in NAME.calls.
command_of() {
	COMMAND=(env -u SUDO_USER -u SSH_CONNECTION USER="$1" XDG_STATE_HOME="$DISK" XDG_RUNTIME_DIR="$DISK/run"
		ASAN_OPTIONS="${ASAN_OPTIONS:-}:verify_asan_link_order=0" LD_PRELOAD="$WORK/slow_disk.so"
		SLOW_DISK_DIR="$DISK" SLOW_DISK_BLOCK="$BLOCK" SLOW_DISK_LOG="$WORK/$1.calls"
		"$REDOUBT" -c "$WORK/conf" --pass-file "$PASS_FILE" "127.0.0.1:$M")
}

# block [CALL]: that call, or every call, waits until `release`. Only later calls count for `has_called`.
block() {
	local name
	for name in ada bob service; do
		CALLS_BEFORE[$name]=$(grep -cs '' "$WORK/$name.calls")
	done
	printf %s "${1:-}" >"$BLOCK.new" && mv "$BLOCK.new" "$BLOCK"
}

release() {
	rm "$BLOCK"
}

# has_called NAME REGEX
has_called() {
	tail -n "+$((${CALLS_BEFORE[$1]:-0} + 1))" "$WORK/$1.calls" | grep -Eq "^[a-z]+ $2"
}

# has_tried NAME REGEX: the same for the whole run.
has_tried() {
	grep -Eq "^[a-z]+ $2" "$WORK/$1.calls"
}

keys_answer() {
	screen_keys 3
	wait_screen '^┌ Replication' 30 || return
	screen_keys 1
	wait_screen '^┌ Topology' 30
}

healthz_answers() {
	local socket line=
	exec {socket}<>"/dev/tcp/127.0.0.1/$WATCHER_PORT" || return
	printf 'GET /healthz HTTP/1.0\r\n\r\n' >&"$socket"
	read -rt 30 -u "$socket" line
	exec {socket}<&-
	[[ $line == HTTP/*\ 200* ]]
}

# is_stuck NAME REGEX: waits for such a call.
is_stuck() {
	wait_for 60 "$1 calls $2" has_called "$@"
}

# has_event FILE EVENT
has_event() {
	"$REDOUBT" --replay "$1" --events 2>/dev/null </dev/null | grep -q -- "$2"
}

history_has_event() {
	local file
	for file in "$STATE"/*.rec; do
		has_event "$file" "$1" && return
	done
	return 1
}

command_of service
"${COMMAND[@]}" --serve="127.0.0.1:$WATCHER_PORT" --log "$DISK/log" --record "$DISK/record" >"$WORK/watcher" 2>&1 </dev/null &
WATCHER_PID=$!
OTHER_PIDS+=("$WATCHER_PID")
disown
command_of ada
screen_start 120x40 "${NOTE_STATUS[@]}" "${COMMAND[@]}"
wait_screen "$(node_row "$R" replica)" 60 || bail "the servers are seen"
wait_for 60 "the service sees them" fact_holds "node($R).role == \"replica\"" || bail "the service starts" "$(cat "$WORK/watcher")"
check "the library sees both loops start" test "$(cat "$WORK"/*.calls | grep -c ^started)" = 2

# --- everything at once, on a disk that does not answer ------------------------------------------------

block
kill_node "$R"
expect_fact "the service notices a dead replica" ".health != \"ok\""
mv "$DISK/log" "$DISK/log.1"
mv "$DISK/record" "$DISK/record.1"
signal_child HUP "$WATCHER_PID"
check "SIGHUP reaches the disk" is_stuck service "stat $DISK/record\$"
check "/healthz answers" healthz_answers

wait_lacks "$STATE_OK" 60
acknowledge() {
	screen_keys A
	wait_for 2 "the notice" screen_has 'acknowledged until'
}
wait_for 60 "a problem is acknowledged" acknowledge
check "the acknowledgement reaches the disk" is_stuck ada 'open .*\.acks'
type_line "write $DISK/report.md"
check "so does a report" is_stuck ada 'stat .*report\.md'
screen_keys '{'
check "a step into the history waits" wait_screen 'reading the history' 30
check "keys answer" keys_answer
screen_keys '$'
check "\$ cancels the step" wait_lacks 'reading the history' 30
type_line roll
check ":roll waits" wait_screen 'reading the saved plan' 30
# A rotation is due after this time, unless one is already blocked.
DUE=$(($(now_ms) + 5500))
is_due() { [ "$(now_ms)" -gt "$DUE" ]; }
wait_for 30 "a rotation is due" is_due
check "keys still answer" keys_answer
check "and so does /healthz" healthz_answers

release
check "then the plan opens" wait_screen '0 of [0-9]+ done' 60
wait_check 60 "and is saved" sh -c 'grep -q ^goal "$0"/*.roll' "$STATE"
wait_check 60 "the acknowledgement is saved" sh -c 'grep -q "ada$" "$0"/*.acks' "$STATE"
wait_check 60 "the report is written" test -s "$DISK/report.md"
wait_check 60 "the history has what happened meanwhile" history_has_event +acknowledged
wait_check 60 "so has the old recording" has_event "$DISK/record.1" +link-lost
wait_check 60 "and the log" grep -q +link-lost "$DISK/log.1" "$DISK/log"
wait_check 60 "the new recording can be played" recording_holds "$DISK/record" 'has("health")'
wait_check 60 "the new log exists" test -e "$DISK/log"
for name in ada service; do
	wait_check 60 "$name rotates the history" has_tried "$name" 'access .*\.rec$'
done

# --- ending a plan, and reading the history ------------------------------------------------------------

block
type_line 'roll off'
check "a plan ends while the disk is blocked" wait_screen 'the plan is ended' 30
release
wait_check 60 "its file is deleted afterwards" sh -c '! ls "$0"/*.roll' "$STATE"
screen_keys '{'
check "the history opens" wait_screen "$PAST" 60
block
check "and needs no disk once it is open" keys_answer
screen_keys '$'
check "nor does leaving it" wait_lacks "$PAST" 30
release

# --- two redoubts acknowledge at the same time ---------------------------------------------------------

type_line 'ack off'
wait_for 60 "no acknowledgement is left" sh -c '! ls "$0"/*.acks' "$STATE"
command_of bob
tm new-window "${COMMAND[@]}"
wait_for 60 "bob's loop runs" grep -q ^started "$WORK/bob.calls"
wait_screen "$(node_row "$M" master)" 60 || bail "a second screen starts"
kill_node "$M"
wait_screen "$STATE_OUTAGE" 60
block rename
wait_for 60 "bob acknowledges" acknowledge
check "one redoubt is about to replace the file" is_stuck bob 'rename .*\.acks'
tm last-window
wait_for 60 "ada acknowledges" acknowledge
check "while another one wants to" is_stuck ada 'open .*\.acks'
release
acknowledged_by() {
	grep -Eo '(ada|bob)$' "$STATE"/*.acks | sort -u | paste -sd' '
}
wait_equal 60 "both changes are kept" "ada bob" acknowledged_by

# --- the end -------------------------------------------------------------------------------------------

screen_keys q
equal "the screen ends with status 0" 0 "$(screen_status)"
watcher_stop
check "the service reports no trouble" sh -c '! grep -Ei "sanitizer|runtime error|history|--record|--log" "$0"' "$WORK/watcher"
check "the sockets of other redoubts were contacted" grep -q ' connect ' "$WORK"/*.calls
check "no call came from a loop" sh -c '! grep -m 20 "^loop " "$@"' sh "$WORK"/*.calls
finish
