#!/bin/bash
# Failovers by hand of a cluster, with writers that follow MOVED: one that loses nothing; and when two of three masters are
# killed, TAKEOVER, after which the next shard's sheet has FORCE. The old masters come back as replicas.
#
#   TAKEOVER_ROUNDS=5   so often there and back without a screen, with the times that writes stood still
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
build_tool judge

ROUNDS=${TAKEOVER_ROUNDS:-1}
free_ports 6
CLUSTER_NODE_TIMEOUT=3000 # redoubt waits for four of them before a replica is elected again
start_cluster "${PORTS[@]}"
# The writers fill 1 MB within a moment.
for port in "${PORTS[@]}"; do cli "$port" config set repl-backlog-size 64mb >/dev/null; done
A=${PORTS[0]} B=${PORTS[1]} C=${PORTS[2]}
COUNTERS=()
STILL=() # how long writes stood still, in ms, each move

replica_of() {
	cli "$C" cluster nodes | awk -v id="$(cli "$1" cluster myid)" '$4 == id { sub(/@.*/, "", $2); sub(/.*:/, "", $2); print $2; exit }'
}

# A key of the shard's own, whose slot is the first of a range.
key_below() {
	local i
	for i in {1..200}; do
		[ "$(cli "$C" cluster keyslot "{$i}")" -lt 5461 ] && echo "{$i}" && return
	done
}
KEY=$(key_below)

# Servers and redoubt go first: writers that leave them no time would make them late.
count() {
	local i
	COUNTERS=()
	for i in 1 2 3 4; do
		PASSWORD=$PASSWORD nice -n 10 "$TOOL" count cluster "$KEY" "${PORTS[@]}" >"$WORK/count-$i" 2>&1 </dev/null &
		COUNTERS+=($!)
		OTHER_PIDS+=($!)
	done
}

# They write at PORT, and have more than before.
write_at() {
	local before
	before=$(info_field "$1" replication master_repl_offset)
	wait_for 60 "four write at $1" writes_more "$1" $((before + 5000))
}

writes_more() {
	[ "$(info_field "$1" replication master_repl_offset)" -gt "$2" ] &&
		[ "$(cli "$1" exists "${COUNTERS[@]/#/$KEY:count:}")" = 4 ]
}

# sheet_of PORT COMMAND: its shard's sheet, with that command.
sheet_of() {
	leave_sheet
	screen_keys 1
	type_line "node 127.0.0.1:$1"
	wait_for 60 "its sheet" line_says failover " $2 +│" && sheet_listens
}

follows() {
	[ "$(info_field "$1" replication master_port)" = "$2" ] && cluster_is_linked "$1"
}

full_syncs() {
	echo $(($(info_field "$A" stats sync_full) + $(info_field "$HEIR" stats sync_full)))
}

HEIR=$(replica_of "$A") HEIR_B=$(replica_of "$B")
screen_redoubt 120x40 --log "$LOG" "127.0.0.1:$C"
wait_node "$HEIR" replica

# --- with the master's consent -----------------------------------------------------------------------

full=$(full_syncs)
count
write_at "$A"
check "the safe mode comes first" sheet_of "$A" 'CLUSTER FAILOVER'
check "its address is typed" submit "127.0.0.1:$HEIR"
check "it is done" action_ends failover verified
write_at "$HEIR"
count_over
equal "four writers lost nothing" 4 "$(grep -c '^acked [1-9][0-9]* lost 0 ' <<<"$counted")"
check "the old master follows" wait_for 60 "it follows" follows "$A" "$HEIR"
equal "nobody copied everything anew" "$full" "$(full_syncs)"

# move_shard MASTER REPLICA: from a script. Adds to STILL.
move_shard() {
	local status
	count
	write_at "$1"
	"$REDOUBT" --pass-file "$PASS_FILE" --switchover "127.0.0.1:$1" --yes "127.0.0.1:$C" >"$WORK/steps" 2>&1 </dev/null
	status=$?
	write_at "$2"
	count_over
	STILL+=("$(awk '{ print $NF }' <<<"$counted" | sort -n | tail -n 1)")
	if [ "$status" = 0 ] && nothing_lost && wait_for 60 "the old master follows" follows "$1" "$2"; then
		pass "$2 is master, nothing lost"
	else
		fail "$2 becomes master" "status $status" "$(cat "$WORK/steps")"
	fi
}

for ((round = 1; round <= ROUNDS; round++)); do
	move_shard "$HEIR" "$A"
	move_shard "$A" "$HEIR"
done
equal "nor in $ROUNDS rounds there and back" "$full" "$(full_syncs)"
echo "# writes stood still, in ms: $(printf '%s\n' "${STILL[@]}" | sort -n | paste -sd' ')"

# --- two of three masters are gone -------------------------------------------------------------------

# Soon too old for an election, so that the second shard needs an operator as well.
cli "$HEIR_B" config set cluster-replica-validity-factor 1 >/dev/null
cli "$HEIR_B" config set repl-ping-replica-period 1 >/dev/null
is_too_old() {
	[ "$(info_field "$HEIR_B" replication master_link_down_since_seconds)" -gt 8 ]
}

count
write_at "$HEIR"
leave_sheet
screen_keys 1
# Both at once: while one of them is there it elects the other's replica.
kill -KILL "${NODE_PID[$HEIR]}" "${NODE_PID[$B]}"
kill_node "$HEIR"
kill_node "$B"
check "the outage is detected" logged '\+cluster-down' 60
wait_check 60 "it is an alert with advice" once_holds \
	'.health == "critical" and any(.alerts[]; .id == "cluster-down" and .advice != null)' "127.0.0.1:$C"
wait_for 60 "old data" is_too_old
check "TAKEOVER comes first" sheet_of "$HEIR" 'CLUSTER FAILOVER TAKEOVER'
check "and what it risks" wait_screen "$SPLIT_BRAIN"
check "its address" submit "127.0.0.1:$A"
check "does not do alone" wait_screen "$WRONG_NAME"
check "it is typed" submit "TAKEOVER 127.0.0.1:$A"
check "it is done" action_ends failover verified
check "FORCE is enough for the next shard" sheet_of "$B" 'CLUSTER FAILOVER FORCE'
check "it is typed" submit "FORCE 127.0.0.1:$HEIR_B"
check "it is done" action_ends failover verified
is_whole() {
	cli "$C" cluster info | grep -q cluster_state:ok
}
wait_check 60 "the cluster serves" is_whole
check "the writers go on" write_at "$A"
count_over
equal "all four" 4 "$(grep -c '^acked [1-9]' <<<"$counted")"

# --- the old masters come back -----------------------------------------------------------------------

restart_node "$HEIR"
restart_node "$B"
wait_check 60 "one follows" follows "$HEIR" "$A"
wait_check 60 "the other, too" follows "$B" "$HEIR_B"
wait_check 60 "redoubt reports the recovery" once_holds \
	'.cluster.state == "ok" and .writes.ok and .health != "critical" and all(.nodes[]; .status == "up")' "127.0.0.1:$C"
check "and the end of the outage" logged ' -cluster-down'
finish
