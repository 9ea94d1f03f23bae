#!/bin/bash
# Planned moves without a screen: what --switchover and --drain print and return, with clients that count their writes.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"
build_tool judge
JUDGE=$TOOL
build_tool ptytool
PTYTOOL=$TOOL

free_ports 7
DATA=("${PORTS[@]:0:3}") S=("${PORTS[@]:3:3}") NOBODY=${PORTS[6]}
TARGET=127.0.0.1:${S[0]}

settled() {
	local port
	for port in "${S[@]}"; do sentinel_is_settled "$port" 2 2 || return 1; done
	for port in "${DATA[@]}"; do
		[ "$(info_field "$port" replication role)" = master ] ||
			[ "$(info_field "$port" replication master_link_status)" = up ] || return 1
	done
}

master() {
	sentinel_master "${S[0]}"
}

to_moved() {
	"$@" >"$WORK/moved" 2>"$WORK/moved.err" </dev/null
}

# move STATUS TEXT WORDS ARG...: ends with that status and says these words, last.
move() {
	local expected=$1 text=$2 words=$3 status
	shift 3
	unhurried "$WORK/moved" to_moved redoubt --switchover "$@"
	status=$?
	equal "$text: status" "$expected" "$status"
	check "$text: says why" grep -q -- "$words" <<<"$(tail -n 1 "$WORK/moved")"
}

# --- the servers ----------------------------------------------------------------------------------

# Each server is on a host of its own, and listens at the first as well, by which the tools reach it.
for i in 0 1 2; do
	follows=()
	[ $i = 0 ] || follows=("replicaof 127.0.0.2 ${DATA[0]}")
	[ $i != 2 ] || follows+=("replica-priority 10")
	start_node "${DATA[i]}" "bind 127.0.0.1 127.0.0.$((i + 2))" "replica-announce-ip 127.0.0.$((i + 2))" \
		${follows[@]+"${follows[@]}"}
done
# On a busy machine one that is alive may not answer for seconds.
for port in "${S[@]}"; do start_sentinel "$port" "${DATA[0]}" 2 30000 127.0.0.2; done
wait_for 60 "the set settles" settled || bail "the set settles"
before=$(master)

# --- clients --------------------------------------------------------------------------------------

COUNTERS=()
for i in 1 2 3; do
	PASSWORD=$PASSWORD SENTINEL_PASSWORD=$SENTINEL_PASSWORD "$JUDGE" count sentinel mymaster "${S[@]}" \
		>"$WORK/count-$i" 2>&1 </dev/null &
	COUNTERS+=($!)
	OTHER_PIDS+=($!)
done
writes() {
	[ "$(cli "$(master | cut -d: -f2)" --scan --pattern 'mymaster:count:*' | wc -l)" -ge 3 ]
}
wait_for 60 "they write" writes

# --- on a terminal -----------------------------------------------------------------------------

# ask NAME ARG...: starts a move on a terminal, until it asks for the name; what comes goes to a file.
ask() {
	local name=$1
	shift
	rm -f "$WORK/terminal" "$WORK/typed" "$WORK/ended"
	mkfifo "$WORK/typed"
	"$PTYTOOL" "$WORK/terminal" "$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" \
		"$@" --format json "$TARGET" <"$WORK/typed" >"$WORK/ended" 2>&1 &
	OTHER_PIDS+=($!)
	exec 4>"$WORK/typed"
	echo read >&4
	wait_check 60 "it asks on a terminal" grep -qs "$(prompt_for "$name")" "$WORK/terminal"
}

# ended STATUS TEXT
ended() {
	wait_for 60 "it ends" grep -q '^status' "$WORK/ended"
	exec 4>&-
	equal "$2" "$1" "$(sed -n 's/^status //p' "$WORK/ended")"
	grep -qx "status $1" "$WORK/ended" || tail -n 15 "$WORK/terminal" | sed 's/^/# /'
}

# If the chosen replica hangs, writes stay paused for 2 s: time for Ctrl-C. redoubt pauses them 0.7 s after the Sentinel's next
# poll. The switchover starts several seconds before that poll, and the replica hangs in between.
next_poll_is_far() {
	local asked
	asked=$(grep -oE "127\.0\.0\.[0-9]+:($(IFS='|' && echo "${S[*]}"))" "$WORK/terminal" | head -n 1 | cut -d: -f2)
	scli "$asked" sentinel replicas mymaster | awk '$0 == "info-refresh" { getline; if ($0 < 1000 || $0 > 4000) late = 1; seen = 1 } END { exit late || !seen }'
}
replicas_acknowledge() {
	[ "$(cli "${DATA[0]}" info replication | grep -cE 'state=online.*,lag=[01]\b')" = 2 ]
}
priorities_are_equal() {
	local port
	for port in "${DATA[@]}"; do
		[ "$(cli "$port" config get replica-priority | tail -n 1)" = 100 ] || return 1
	done
	for port in "${S[@]}"; do
		[ "$(scli "$port" sentinel replicas mymaster | grep -A 1 -x slave-priority | grep -cx 100)" = 2 ] || return 1
	done
}
ask mymaster --timeout 60 --switchover mymaster --to "127.0.0.4:${DATA[2]}"
wait_for 60 "the Sentinel's next poll is seconds away" next_poll_is_far
printf 'keys mymaster\r\n' >&4
wait_for 30 "the replica has caught up" grep -q 'caught up' "$WORK/terminal"
pause_node "${DATA[2]}"
wait_check 30 "writes are paused" grep -q 'writes paused' "$WORK/terminal"
(printf 'keys \003\n' >&4) # in a subshell: SIGPIPE must not end the test without a result
ended 6 "Ctrl-C while it waits: status"
resume_node "${DATA[2]}"
cli "${DATA[2]}" config set replica-priority 100 >/dev/null
wait_for 60 "the replica acknowledges again" replicas_acknowledge
wait_for 60 "the priorities are equal" priorities_are_equal
check "it says that nothing was changed" grep -q '"outcome":"unchanged"' "$WORK/terminal"
equal "the master is as before" "$before" "$(master)"

# --- moves ----------------------------------------------------------------------------------------

chosen=127.0.0.4:${DATA[2]}
move 0 "a move to the last replica" "done: $chosen .*agree.*no write was lost" \
	mymaster --yes --to "$chosen" "$TARGET"
sed 's/^/# /' "$WORK/moved"
equal "each step has its line, once" 1 "$(grep -c 'mymaster  writes paused$' "$WORK/moved")"
equal "that one is master" "$chosen" "$(master)"
check "the old master is a replica after a restart as well" grep -q '^replicaof ' "$WORK/${DATA[0]}/node.conf"

# --- the hook of a container ----------------------------------------------------------------------

# pre_stop ADDRESS: what contrib/kubernetes/pre-stop prints for a server there, as its container is stopped.
mkdir "$WORK/bin"
ln -s "$REDOUBT" "$WORK/bin/redoubt"
pre_stop() {
	PATH=$WORK/bin:$PATH PRE_STOP_SECONDS=60 REDIS_ADDRESS=$1 SENTINELS="127.0.0.1:$NOBODY $TARGET" REDISCLI_AUTH=$PASSWORD \
		REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD "$SRC/contrib/kubernetes/pre-stop" 2>&1
}
wait_for 60 "the set settles" settled
before=$(master)
replica=$(scli "${S[0]}" sentinel replicas mymaster | sed -n '/^name$/{n;p;q}')
moves_nothing() {
	pre_stop "$replica" | grep -q "is no master.*$before"
}
wait_check 60 "a replica is stopped: nothing is moved" moves_nothing
equal "nothing has changed" "$before" "$(master)"
check "the master is stopped: another one takes over first" unhurried "$WORK/moved" to_moved pre_stop "$before"
check "it has moved" [ "$(master)" != "$before" ]

# Of a container with a read-only root, only /dev/shm can be written.
pre_stop_read_only() {
	SRC=$SRC WORK=$WORK NOBODY=$NOBODY TARGET=$TARGET PASSWORD=$PASSWORD SENTINEL_PASSWORD=$SENTINEL_PASSWORD \
		env -u TMPDIR -u XDG_STATE_HOME -u XDG_RUNTIME_DIR HOME=/dev/null/home unshare --mount bash -c "$(declare -f pre_stop)"'
		mount --bind /tmp /tmp && mount -o remount,bind,ro /tmp && mount -t tmpfs tmpfs /dev/shm && pre_stop "$1"' bash "$1"
}
if [[ $WORK != /dev/shm/* ]] && unshare --mount true 2>/dev/null; then
	wait_for 60 "the set settles" settled
	before=$(master)
	check "also with a read-only root" unhurried "$WORK/moved" to_moved pre_stop_read_only "$before"
	check "it has moved again" [ "$(master)" != "$before" ]
fi

# --- a host -------------------------------------------------------------------------------------

wait_for 60 "the set settles" settled
before=$(master)
# With a replica far behind, writes are not paused yet, and what was begun is over at once.
for port in "${DATA[@]}"; do [ "$port" = "${before#*:}" ] || replica=$port; done
# It is the next master by its priority. In a tie redoubt would change that priority, and could not restore it while the
# replica hangs.
cli "$replica" config set replica-priority 10 >/dev/null
priority_is_known() {
	local port
	for port in "${S[@]}"; do
		scli "$port" sentinel replicas mymaster | grep -A 1 -x slave-priority | grep -qx 10 || return 1
	done
}
wait_for 60 "the Sentinels know its priority" priority_is_known
ask "${before%:*}" --interval 0.1 --timeout 60 --drain "${before%:*}"
pause_node "$replica"
head -c 4000000 /dev/zero | tr '\0' x | cli "${before#*:}" -x set large >/dev/null
printf 'keys %s\r\n' "${before%:*}" >&4
wait_check 60 "the move begins" grep -q '"event":"start"' "$WORK/terminal"
printf 'keys \003\n' >&4
ended 6 "Ctrl-C before writes are paused: status"
resume_node "$replica"
check "it says that nothing goes on" grep -q '"detail":"0 of 1 ' "$WORK/terminal"
equal "the master is as before" "$before" "$(master)"
wait_for 60 "the set settles" settled
drain_by_hand() {
	ask "${before%:*}" --drain "${before%:*}"
	printf 'keys %s\r\n' "${before%:*}" >&4
	wait_for 60 "it ends" grep -q '^status' "$WORK/ended"
}
unhurried "$WORK/terminal" drain_by_hand
ended 0 "the host of the master is typed: status"
equal "each line is an object: the old master at the start, the new one when it has moved" "$before $(master)" \
	"$(tr -d '\r' <"$WORK/terminal" | sed -n 's/^[^{]*\({"time".*\)/\1/p' |
		jq -rs '[.[] | select(.event == "start" or .event == "moved").addr] | join(" ")')"
check "it has moved" [ "$(master)" != "$before" ]
once_more() {
	to_moved redoubt --drain "${before%:*}" --yes "$TARGET"
	equal "once more: status" 0 $?
	check "there is nothing to do" grep -q 'done: no master runs there' "$WORK/moved"
}
wait_verdicts 60 once_more

# --- what the clients say -------------------------------------------------------------------------

for pid in "${COUNTERS[@]}"; do signal_child TERM "$pid"; done
wait "${COUNTERS[@]}"
sed 's/^/# /' "$WORK"/count-?
equal "three writers lost nothing" 3 "$(cat "$WORK"/count-? | grep -c '^acked [1-9][0-9]* lost 0 ')"

# A planned move is none without its master, which the Sentinels do not miss yet.
kill_node "$(master | cut -d: -f2)"
wait_verdicts 25 move 5 "a dead master" "can lose writes" mymaster --yes "$TARGET"
finish
