#!/bin/bash
# --ok-to-stop refuses to stop the only copy of data that cannot be saved.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "needs Redis 7.0"

free_ports 3
LONE=("${PORTS[@]}")

# has_reason KIND: in the last answer of --ok-to-stop.
has_reason() {
	jq -e --arg kind "$1" 'any(.reasons[]; .kind == $kind and .verdict == "no")' "$WORK/gate"
}

# refused TEXT PORT WORDS: the three refusals have the same reason kind, so their text is checked.
refused() {
	redoubt --format json --ok-to-stop "127.0.0.1:$2" "127.0.0.1:$2" >"$WORK/gate"
	equal "$1: it must not stop" 2 $?
	check "$1: the kind of reason" has_reason nothing-saved
	check "$1: the reason" grep -q "$3" "$WORK/gate"
}

# start_without_directory PORT LINE: it has a key, and its directory is gone.
start_without_directory() {
	mkdir "$WORK/data"
	start_node "$1" 'logfile ""' "dir $WORK/data" "$2"
	cli "$1" set key 1 >/dev/null
	rmdir "$WORK/data"
}

start_without_directory "${LONE[0]}" "save 3600 1"
cli "${LONE[0]}" bgsave >/dev/null
wait_equal 30 "its save fails" err info_field "${LONE[0]}" persistence rdb_last_bgsave_status
refused "a failed save" "${LONE[0]}" "save failed"

if command -v prlimit >/dev/null; then
	trap '' XFSZ # inherited: the write fails, and the server lives
	start_node "${LONE[1]}" "appendonly yes"
	prlimit --pid "${NODE_PID[${LONE[1]}]}" --fsize=100000
	head -c 200000 /dev/zero | cli "${LONE[1]}" -x set large >/dev/null
	wait_equal 30 "its AOF write fails" err info_field "${LONE[1]}" persistence aof_last_write_status
	refused "a failed AOF write" "${LONE[1]}" "append-only"
else
	skip "no prlimit here"
fi

start_node "${LONE[2]}" "rdb-key-save-delay 30000000"
cli "${LONE[2]}" set key 1 >/dev/null
cli "${LONE[2]}" config set appendonly yes >/dev/null
refused "its first AOF is not written yet" "${LONE[2]}" "append-only"
cli "${LONE[2]}" config set appendonly no >/dev/null # ends the child
finish
