#!/bin/bash
# --log, --record and a report each on a disk that hangs or is full: that holds up neither the other two
# nor the screen, and what can still be written afterwards is.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh

# The full disk is a mount that goes with this process, whatever way it ends.
. "$(dirname "$0")/containers/namespace.sh" --mount
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

free_ports 1
M=${PORTS[0]}
start_node "$M"

# watch_with ARG...: on a screen, until the server is seen.
watch_with() {
	screen_start 120x30 "${NOTE_STATUS[@]}" "$REDOUBT" --pass-file "$PASS_FILE" "$@" "127.0.0.1:$M"
	wait_screen "$(node_row "$M" master)" 60 || bail "the server is seen"
}

# lost_links FILE: how many there are in a log.
lost_links() {
	grep -cs ' +link-lost ' "$1"
}

has_lost_links() {
	[ "$(lost_links "$1")" -ge "$2" ]
}

recorded_links() {
	timeout 60 "$REDOUBT" --replay "$1" --events 2>/dev/null >"$WORK/recorded" </dev/null
	has_lost_links "$WORK/recorded" "$2"
}

# after_event COMMAND...: an event goes to the log and into the recording; then the command succeeds.
after_event() {
	cli "$M" client kill type normal skipme yes >/dev/null
	"$@"
}

leave() {
	screen_keys q
	wait_check "$1" "q ends it within $1 s" screen_ended
	equal "with status 0" 0 "$(screen_status)"
}

# --- a log that nobody takes -------------------------------------------------------------------------

# Its other end is open here, and it is full already.
mkfifo "$WORK/pipe"
exec 8<>"$WORK/pipe"
fill_pipe() {
	dd if=/dev/zero of="$WORK/pipe" bs=4096 oflag=nonblock status=none 2>/dev/null
}

fill_pipe
watch_with --log "$WORK/pipe" --record "$WORK/a.rec"
wait_check 60 "the log hangs: the recording goes on" after_event recorded_links "$WORK/a.rec" 1
type_line "write $WORK/a.md"
wait_check 60 "the log hangs: a report is written" grep -q "127.0.0.1:$M" "$WORK/a.md"
check "and the screen says so" wait_screen 'written.*a\.md' 60
cat <&8 >"$WORK/taken" &
TAKER=$!
OTHER_PIDS+=("$TAKER")
disown
wait_check 60 "somebody reads it: it has the next event" after_event has_lost_links "$WORK/taken" 2
leave 30
recorded_links "$WORK/a.rec" 2
log_is_whole() {
	tr -d '\0' <"$WORK/taken" | cmp - "$WORK/recorded"
}
wait_check 60 "and every line, in order" log_is_whole
screen_stop
signal_child KILL "$TAKER"
# It would empty the pipe once more.
wait_for 60 "nobody reads it" is_gone "$TAKER"

fill_pipe
watch_with --log "$WORK/pipe" --record "$WORK/b.rec"
wait_check 60 "the log hangs again: an event is recorded" after_event recorded_links "$WORK/b.rec" 1
leave 10
check "what was not taken is said" eval 'screen_history | grep -q "redoubt: --log: .*not taken"'
timeout 60 "$REDOUBT" --replay "$WORK/b.rec" --events >/dev/null 2>"$WORK/err" </dev/null
equal "the recording was closed in good order" "0 bytes" "$(wc -c <"$WORK/err") bytes"
screen_stop
exec 8>&-

# --- a full disk -------------------------------------------------------------------------------------

mkdir "$WORK/disk"
if ! mount -t tmpfs -o size=256k none "$WORK/disk" 2>/dev/null; then
	skip "no tmpfs can be mounted here: full disks"
	finish
fi
trap 'umount -l "$WORK/disk" 2>/dev/null; cleanup' EXIT
fill_disk() {
	head -c 1000000 /dev/zero >"$WORK/disk/filler" 2>/dev/null
}

watch_with --log "$WORK/disk/log" --record "$WORK/c.rec"
fill_disk
wait_check 60 "the log's disk is full: it is said" after_event screen_has 'LOG FAILS'
check "and why" wait_screen 'log.*No space left on device'
recorded_links "$WORK/c.rec" 1
KNOWN=$(lost_links "$WORK/recorded")
wait_check 60 "the recording goes on" after_event recorded_links "$WORK/c.rec" $((KNOWN + 1))
type_line "write $WORK/disk/c.md"
check "no report on the full disk, and why" wait_screen 'c\.md.*No space left' 60
check "and no half of one" [ ! -e "$WORK/disk/c.md" ]
type_line "write $WORK/c.md"
wait_check 60 "elsewhere it is written" grep -q "127.0.0.1:$M" "$WORK/c.md"
rm "$WORK/disk/filler"
wait_check 60 "room again: what is missing is said" after_event screen_has 'log.* [0-9]+ .*lost'
KNOWN=$(lost_links "$WORK/disk/log")
wait_check 60 "and the log goes on" after_event has_lost_links "$WORK/disk/log" $((KNOWN + 1))
leave 30
screen_stop

watch_with --log "$WORK/d.log" --record "$WORK/disk/d.rec"
fill_disk
wait_check 60 "the recording's disk is full: it is said" after_event screen_has 'REC STOPPED'
check "and why" wait_screen 'recording.*No space left on device'
KNOWN=$(lost_links "$WORK/d.log")
wait_check 60 "the log goes on" after_event has_lost_links "$WORK/d.log" $((KNOWN + 1))
leave 30
says_its_end() {
	timeout 60 "$REDOUBT" --replay "$1" --events 2>&1 </dev/null | grep 'plays up to there'
}
check "the recording plays up to there" says_its_end "$WORK/disk/d.rec"
screen_stop

finish
