#!/bin/bash
# Drains a host with several busy masters under Sentinel: the first moves alone, the others overlap, and none pauses writes
# after a failure or during a full resync. No acknowledged write is lost, even if redoubt is killed.
#
#   DRAIN_MASTERS=10        the number of masters; at least 3
#   DRAIN_STAGES='a b ...'  the functions below, without stage_
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "before Redis 7.0, a script's writes do not fill the backlog"
[ "$(uname)" = Linux ] || skip_all "not every address of 127.0.0.0/8 is there"
build_tool judge

# Master mI has the ports PORTS[2I] on HOSTS[0] and PORTS[2I+1] on HOSTS[1]. The tools reach both at 127.0.0.1.
HOSTS=(127.0.0.2 127.0.0.3) COUNT=${DRAIN_MASTERS:-3} FROM=0
mapfile -t ALL < <(seq 0 $((COUNT - 1)))
free_ports $((2 * COUNT + 3))
S=("${PORTS[@]:2*COUNT}")

old() { echo "${PORTS[2 * $1 + FROM]}"; }
new() { echo "${PORTS[2 * $1 + 1 - FROM]}"; }

start_all() {
	local i port
	for i in "${ALL[@]}"; do
		start_node "$(old "$i")" "bind 127.0.0.1 ${HOSTS[0]}" "replica-announce-ip ${HOSTS[0]}"
		start_node "$(new "$i")" "bind 127.0.0.1 ${HOSTS[1]}" "replica-announce-ip ${HOSTS[1]}" \
			"replicaof ${HOSTS[0]} $(old "$i")"
	done
	for port in "${S[@]}"; do
		mkdir "$WORK/$port"
		{
			common_conf "$port"
			printf '%s\n' "${SENTINEL_SECRETS[@]}"
			for i in "${ALL[@]}"; do
				printf 'sentinel %s\n' "monitor m$i ${HOSTS[0]} $(old "$i") 2" "auth-pass m$i $PASSWORD" \
					"down-after-milliseconds m$i 120000"
			done
		} >"$WORK/$port/node.conf"
		launch_node "$port" --sentinel
	done
}

role_of() { info_field "$1" replication role; }

# Each master has a linked replica and no fence, and all Sentinels know that.
is_whole() {
	local i port master replica
	for i in "${ALL[@]}"; do
		master=$(old "$i") replica=$(new "$i")
		[ "$(role_of "$master")" = master ] || master=$(new "$i") replica=$(old "$i")
		[ "$(info_field "$replica" replication master_link_status)" = up ] || return 1
		for port in "$master" "$replica"; do
			[ "$(cli "$port" config get min-replicas-to-write | tail -n 1)" = 0 ] || return 1
		done
		for port in "${S[@]}"; do
			[[ $(scli "$port" sentinel master "m$i" | paste -sd ' ') == *" port $master "*" flags master link"*"sentinels 2 "* &&
				$(scli "$port" sentinel replicas "m$i" | paste -sd ' ') == *" flags slave link"*"link-status ok "* ]] || return 1
		done
	done
}

masters_left() {
	local i
	for i in "${ALL[@]}"; do role_of "$(old "$i")"; done | grep -c master
}

start_writers() {
	local i
	COUNTERS=()
	for i in "${ALL[@]}"; do
		PASSWORD=$PASSWORD SENTINEL_PASSWORD=$SENTINEL_PASSWORD WRITE_GAP_MS=2 "$TOOL" count sentinel "m$i" "${S[@]}" \
			>"$WORK/count-$i" 2>&1 </dev/null &
		COUNTERS+=($!)
		OTHER_PIDS+=($!)
	done
}

start_drain() {
	: >"$WORK/steps"
	: >"$LOG"
	"$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --rewrite-config try --within 120 \
		--log "$LOG" --drain "${HOSTS[FROM]}" --yes "127.0.0.1:${S[0]}" >"$WORK/steps" 2>"$WORK/waits" </dev/null &
	DRAIN=$!
	OTHER_PIDS+=($!)
}

begin() {
	wait_for 180 "all masters are whole" is_whole
	start_writers
}

await() {
	wait_for 120 "$1" grep -Eq "$1" "$WORK/steps" || bail "the drain reports '$1'" "$(cat "$WORK/steps" "$WORK/waits")"
}

# Sets status.
await_end() {
	wait_for 240 "the drain ends" is_gone "$DRAIN"
	wait "$DRAIN"
	status=$?
	sed 's/^/#   /' "$WORK/steps" "$WORK/waits"
}

# end NAME: also moves the remaining masters, so that the next stage starts from the other host.
end() {
	wait_check 180 "$1: all masters are whole again" is_whole
	if [ "$(masters_left)" != 0 ]; then
		start_drain
		await_end
	fi
	count_over
	equal "$1: no acknowledged write is lost" "$COUNT" "$(grep -c '^acked [1-9][0-9]* lost 0 ' <<<"$counted")"
	equal "$1: no master is left" 0 "$(masters_left)"
	FROM=$((1 - FROM))
}

# While the first master moves, sets A and B to two of the others.
choose_others() {
	local first
	await ' start: '
	first=$(awk '$3 == "start:" { print substr($2, 2); exit }' "$WORK/steps")
	A=$(((first + 1) % COUNT)) B=$(((first + 2) % COUNT))
}

# block I: the switchover of mI waits in its preflight until CLIENT UNPAUSE.
block() {
	cli "$(old "$1")" client pause 100000 write >/dev/null
}

# --- stages -----------------------------------------------------------------------------------------

stage_plain() {
	begin
	start_drain
	await_end
	equal "the drain succeeds" 0 "$status"
	equal "the first master moves alone, and the next two overlap" "start: moved: start: start:" \
		"$(awk '$3 ~ /^(start|moved):$/ { print $3 }' "$WORK/steps" | head -n 4 | paste -sd ' ')"
	end "a drain"
}

stage_failure() {
	begin
	start_drain
	choose_others
	block "$A"
	block "$B"
	await " m$A  waiting .*paused writes"
	await " m$B  waiting .*paused writes"
	wait_check 30 "the wait and the progress are on standard error" grep -Eq "[1-9] of $COUNT moved.*paused writes.*waited" "$WORK/waits"
	kill_node "$(new "$A")"
	await_end
	check "a failure is reported" grep -q " m$A  warning: not moved" "$WORK/steps"
	check "the switchover that still waited is cancelled" grep -q " m$B  warning: not tried" "$WORK/steps"
	equal "its master is the same" master "$(role_of "$(old "$B")")"
	cli "$(old "$A")" client unpause >/dev/null
	cli "$(old "$B")" client unpause >/dev/null
	restart_node "$(new "$A")"
	end "a failure"
}

# A new master dies before its switchover is verified. It stays down, so this must be the last stage.
stage_late_failure() {
	begin
	start_drain
	choose_others
	block "$B"
	await " m$A  old master's file"
	kill_node "$(new "$A")"
	cli "$(old "$B")" client unpause >/dev/null
	await_end
	check "the failure is reported" grep -q " m$A  warning: not " "$WORK/steps"
	equal "no switchover advances meanwhile" 0 "$(grep -c " m$B  replicas have caught up" "$WORK/steps")"
}

# Disconnects the replica, and writes 4 MB before it can return.
overrun_backlog() {
	printf '%s\n' multi 'client kill type replica' \
		"eval \"for i = 1, 200 do redis.call('set', i, string.rep('x', 20000)) end\" 0" exec |
		REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$1" >/dev/null
}

is_resyncing() {
	[ "$(info_field "$1" persistence rdb_bgsave_in_progress)" = 1 ]
}

stage_resync() {
	begin
	start_drain
	choose_others
	cli "$(new "$A")" config set rdb-key-save-delay 100000 repl-backlog-size 1mb >/dev/null
	block "$B"
	await " m$A  writes resumed"
	overrun_backlog "$(new "$A")"
	wait_for 30 "the full resync runs" is_resyncing "$(new "$A")"
	wait_for 30 "redoubt has seen it" grep -q ' +resync ' "$LOG"
	cli "$(old "$B")" client unpause >/dev/null
	await " m$B  writes paused"
	equal "the next master's writes are paused only after the full resync" 0 \
		"$(info_field "$(new "$A")" persistence rdb_bgsave_in_progress)"
	await_end
	cli "$(new "$A")" config set rdb-key-save-delay 0 >/dev/null
	end "a full resync"
}

# Returns as soon as one of the overlapping switchovers has reached that step. Polls without starting a process.
reach() {
	local text
	while read -rd '' text <"$WORK/steps" || :; do
		[[ $text != *"  moved: "*"$1"* ]] || return 0
		kill -0 "$DRAIN" 2>/dev/null || bail "the drain reaches '$1'" "$text"
		read -rt 0.002 -u "$SILENCE"
	done
}

stage_killed() {
	begin
	start_drain
	reach "${1:-failover requested}"
	signal_child KILL "$DRAIN"
	await_end 2>/dev/null
	wait_for 180 "the guards have finished" has_no_journal
	end "redoubt is killed"
}

# One switchover waits in its preflight, and the signal comes while another has paused writes.
stage_signal() {
	begin
	start_drain
	choose_others
	block "$A"
	reach "writes paused"
	signal_child TERM "$DRAIN"
	await_end
	check "the switchover that still waited is cancelled" grep -q " m$A  warning: not tried" "$WORK/steps"
	equal "the others are finished or rolled back" 0 "$(grep -c 'warning: not finished' "$WORK/steps")"
	check "no guard has to continue" has_no_journal
	cli "$(old "$A")" client unpause >/dev/null
	end "a signal"
}

has_no_journal() {
	[ -z "$(find "$WORK" -path '*/switchovers/*.json')" ]
}

start_all
for stage in ${DRAIN_STAGES:-plain failure resync signal killed late_failure}; do "stage_$stage"; done
finish
