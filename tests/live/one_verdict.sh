#!/bin/bash
# --ok-to-stop, --drain and --roll give one verdict on a host, in each state of a deployment. The only copy of data that cannot be
# saved must not stop, and --drain sends nothing for a master that has left the host since the plan was shown.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "needs Redis 7.0"
build_tool ptytool

free_ports 9
DATA=("${PORTS[@]:0:3}") S=("${PORTS[@]:3:3}") LONE=("${PORTS[@]:6:3}")
TARGET=127.0.0.1:${S[0]}

settled() {
	local port
	for port in "${S[@]}"; do sentinel_is_settled "$port" 2 2 || return 1; done
	for port in "${DATA[@]}"; do cluster_is_linked "$port" || return 1; done
}

# verdicts HOST: the statuses of --ok-to-stop and --drain, and the answer of --drain.
verdicts() {
	local gate answer
	redoubt --ok-to-stop "$1" --format json "$TARGET" >"$WORK/gate"
	gate=$?
	answer=$(redoubt --drain "$1" --yes "$TARGET" </dev/null)
	echo "$gate $? $(sed -n 's/.*can it be rebooted? \([A-Za-z]*\).*/\1/p' <<<"$answer")"
}

# has_reason KIND: in the last answer of --ok-to-stop.
has_reason() {
	jq -e --arg kind "$1" 'any(.reasons[]; .kind == $kind and .verdict == "no")' "$WORK/gate"
}

roll_status() {
	redoubt --roll=hosts "$TARGET" >"$WORK/roll"
	echo $?
}

# --- a master on 127.0.0.2, replicas on 127.0.0.3 and 127.0.0.4 ------------------------------------

for i in 0 1 2; do
	follows=()
	[ $i = 0 ] || follows=("replicaof 127.0.0.2 ${DATA[0]}")
	start_node "${DATA[i]}" "bind 127.0.0.1 127.0.0.$((i + 2))" "replica-announce-ip 127.0.0.$((i + 2))" \
		"save 3600 1" ${follows[@]+"${follows[@]}"}
done
for port in "${S[@]}"; do start_sentinel "$port" "${DATA[0]}" 2 30000 127.0.0.2; done
wait_for 60 "the deployment settles" settled || bail "the deployment settles"

wait_equal 60 "healthy: both allow the reboot" "0 0 yes" verdicts 127.0.0.3
wait_equal 30 "healthy: --roll has a next step" 1 roll_status

cli "${DATA[0]}" config set min-replicas-to-write 2 >/dev/null
wait_equal 30 "min-replicas-to-write: both refuse" "2 5 NO" verdicts 127.0.0.3
check "min-replicas-to-write: the reason" has_reason min-replicas
equal "min-replicas-to-write: --roll refuses" 2 "$(roll_status)"
cli "${DATA[0]}" config set min-replicas-to-write 0 >/dev/null

kill_node "${DATA[2]}"
wait_equal 30 "the other replica is down: both refuse" "2 5 NO" verdicts 127.0.0.3
equal "the other replica is down: --roll refuses" 2 "$(roll_status)"
restart_node "${DATA[2]}"
wait_equal 60 "it is back: both allow the reboot" "0 0 yes" verdicts 127.0.0.3

# The Sentinels demote a second master after 8 s, so each try makes a new one.
with_second_master() {
	[ ! -e "$WORK/tried" ] || note_retry "a second master was not refused"
	: >"$WORK/tried"
	cli "${DATA[1]}" replicaof no one >/dev/null
	verdicts 127.0.0.3
}
wait_equal 30 "a second master: both refuse" "2 5 NO" with_second_master
check "and name it" has_reason second-master
cli "${DATA[1]}" replicaof 127.0.0.2 "${DATA[0]}" >/dev/null
wait_equal 60 "it is demoted: both allow the reboot" "0 0 yes" verdicts 127.0.0.3

# --- the master leaves while --drain is suspended at its confirmation ------------------------------

mkfifo "$WORK/typed"
"$TOOL" "$WORK/terminal" "$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" \
	--drain 127.0.0.2 "$TARGET" <"$WORK/typed" >"$WORK/ended" 2>&1 &
OTHER_PIDS+=($!)
exec 4>"$WORK/typed"
echo read >&4
wait_check 60 "it asks for the host" grep -qs "$(prompt_for "127.0.0.2")" "$WORK/terminal"
drain_pid=$(sed -n 's/^pid //p' "$WORK/ended")
kill -STOP "$drain_pid"
switch_over() {
	redoubt --switchover mymaster --yes "$TARGET" >"$WORK/moved" </dev/null
}
check "another operator switches over" unhurried "$WORK/moved" switch_over
epoch=$(sentinel_field "${S[0]}" config-epoch)
printf 'keys 127.0.0.2\r\n' >&4
kill -CONT "$drain_pid"
wait_for 90 "it ends" grep -q '^status' "$WORK/ended"
check "the drain succeeds" grep -q '^status 0' "$WORK/ended"
check "and says that it sent nothing" grep -q 'nothing was sent' "$WORK/terminal"
equal "there is no second failover" "$epoch" "$(sentinel_field "${S[0]}" config-epoch)"

# --- the only copy ---------------------------------------------------------------------------------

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
