#!/bin/bash
# redoubt starts after the incident: a dead target, inferred events, and the servers' logs.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
export XDG_STATE_HOME=$WORK/state
MEMBERS=$XDG_STATE_HOME/redoubt/members.json

# failover ORIGIN OLD NEW: prints the filter for exactly one such promotion.
failover() {
	echo "[.failovers[] | select(.aborted | not) | [.origin, .old_master, .new_master]] == [[\"$1\", ($2 | address), ($3 | address)]]"
}

# explains FILTER FILE...
explains() {
	"$REDOUBT" --format json --explain "${@:2}" | json_holds "$1"
}

quit_screen() {
	screen_keys q
	wait_for 30 "the dashboard ends" screen_ended
}

agree() {
	wait_for 30 "the question about remembered members" screen_has 'Send the password'
	screen_keys Enter
}

hint() {
	redoubt --once "$TARGET" 2>&1 >/dev/null | grep -c "127.0.0.1:${S[1]}"
	echo "${PIPESTATUS[0]}"
}

# remember_format_1 DAYS_AGO
remember_format_1() {
	printf '{"format":1,"targets":{"%s [] ":{"seen_ms":%d000,"members":[{"addr":"%s","kind":"sentinel","id":"%040d","run_id":""}]}}}' \
		"$TARGET" $(($(date +%s) - $1 * 86400)) "127.0.0.1:${S[1]}" 7 >"$MEMBERS"
}

# has_stale_entry PORT TARGET
has_stale_entry() {
	grep "$1.*stale entry" <<<"$(redoubt --once "$2")"
}

has_run_for() {
	[ "$(info_field "$1" server uptime_in_seconds)" -ge "$2" ]
}

# --- Sentinel, on servers in another time zone ---
free_ports 5
OLD=${PORTS[0]} NEW=${PORTS[1]} S=("${PORTS[@]:2}") TARGET=127.0.0.1:${PORTS[2]}
export TZ=EAST-5
start_node "$OLD"
start_node "$NEW" "replicaof 127.0.0.1 $OLD"
wait_for 60 "the replica is linked" cluster_is_linked "$NEW"
# Only the second Sentinel can reach its quorum, so the vote cannot split.
for i in 0 1 2; do start_sentinel "${S[i]}" "$OLD" $((3 - i % 2)) 3000; done
export TZ=UTC
for port in "${S[@]}"; do wait_for 60 "Sentinel $port settles" sentinel_is_settled "$port" 1 2; done
check "a new deployment has no past" once_holds '.failovers == [] and (.headline | contains("inferred") | not)' "$TARGET"
REMEMBERS=1 screen_redoubt 80x24 "$TARGET"
wait_check 30 "the dashboard remembers the members" jq -e '[.targets[].members[] | select(.kind == "sentinel")] | length == 3' "$MEMBERS"
quit_screen
kill_node "${S[0]}"
kill_node "$OLD"
wait_for 90 "the failover ends" grep -q switch-master "$WORK/${S[1]}/node.log"

equal "a script gets a hint, and status 3" $'1\n3' "$(hint)"
wait_check 30 "the failover is inferred" once_holds "$(failover inferred "$OLD" "$NEW")" "127.0.0.1:${S[1]}"
gzip <"$WORK/${S[1]}/node.log" >"$WORK/leader.gz"
check "--explain reads gzip and standard input" explains "$(failover logs "$OLD" "$NEW")" "$WORK/leader.gz" - <"$WORK/$NEW/node.log"
check "--explain finds the logs in a directory" explains "$(failover logs "$OLD" "$NEW")" "$WORK/leader.gz" "$WORK/$NEW" --since -3600
for time in 03 05 07; do echo "7:X 30 Sep 2025 $time:00:00.000 # +tilt #tilt mode entered"; done >"$WORK/old.log"
check "a time of day refers to the day of the logs" explains '[.incidents[].from] == ["2025-09-30T05:00:00.000Z"]' "$WORK/old.log" --since 04:00 --until 06:00
equal "a file without a usable line is an error" $'1\n64' \
	"$("$REDOUBT" --explain "$WORK/$NEW/node.conf" 2>&1 | grep -c 'no usable line'; echo "${PIPESTATUS[0]}")"

REMEMBERS=1 screen_redoubt 80x24 --log "$LOG" --record "$WORK/late.rec" --server-logs "$WORK/leader.gz" \
	--log-command "cat '$WORK/{port}/node.log'" "$TARGET"
agree
wait_check 30 "the dashboard finds the new master without its target" screen_has "$(node_row "$NEW" master)"
check "and reports the remembered member" screen_has 'remembered member'
wait_check 60 "the logs replace the inferred failover" recording_holds "$WORK/late.rec" "$(failover logs "$OLD" "$NEW")"
check "the command adds the data nodes' events" logged '\+resync '
quit_screen
equal "no event is logged twice" "1 1" "$(grep -c +switch-master "$LOG") $(sort "$LOG" | uniq -c | awk '{ print $1 }' | sort -u)"

free_ports 1
start_sentinel "${PORTS[0]}" "$NEW" 2 3000
wait_check 60 "a Sentinel that was replaced is recognised" has_stale_entry "${S[0]}" "127.0.0.1:${S[1]}"

for port in "${S[@]:1}" "${PORTS[0]}"; do kill_node "$port"; done
start_sentinel "${S[1]}" "$NEW" 2 3000
REMEMBERS=1 screen_redoubt 80x24 "$TARGET"
agree
check "another server at a remembered address is rejected" wait_screen 'no longer the same deployment' 30
check "and not shown" screen_lacks "$(node_row "$NEW" master)"
quit_screen
kill_node "${S[1]}"
remember_format_1 6
equal "a file of format 1 is read" $'1\n3' "$(hint)"
remember_format_1 8
equal "remembered members expire" $'0\n3' "$(hint)"

# --- standalone replication ---
free_ports 2
OLD=${PORTS[0]} NEW=${PORTS[1]}
start_node "$OLD"
start_node "$NEW" "replicaof 127.0.0.1 $OLD"
wait_for 60 "the first sync is long over" has_run_for "$NEW" 10
cli "$NEW" replicaof no one >/dev/null
cli "$NEW" replicaof 127.0.0.1 "$OLD" >/dev/null
wait_check 30 "a full resync is inferred" once_holds '.health == "ok" and (.headline | test("full resync.*inferred"))' "127.0.0.1:$OLD"
cli "$NEW" replicaof no one >/dev/null
cli "$OLD" replicaof 127.0.0.1 "$NEW" >/dev/null
wait_check 30 "so is a change of master" once_holds ".health == \"ok\" and $(failover inferred "$OLD" "$NEW")" "127.0.0.1:$OLD"
check "an endpoint is not timed against it" once_holds '.failovers[0].endpoint_followed == null' --endpoint "127.0.0.1:$NEW" "127.0.0.1:$OLD"
REMEMBERS=1 screen_redoubt 80x24 "127.0.0.1:$OLD"
wait_for 30 "the members are remembered" grep -q "127.0.0.1:$NEW" "$MEMBERS"
quit_screen
kill_node "$OLD"
REMEMBERS=1 screen_redoubt 80x24 --record "$WORK/standalone.rec" "127.0.0.1:$OLD"
wait_for 30 "the question about remembered members" screen_has 'Send the password'
screen_keys -l ':note no'
screen_keys Enter
check "the Enter after typed text is no agreement" wait_screen 'noted' 30
screen_keys -l ':password'
screen_keys Enter
agree
wait_check 30 "a dead target is no master of its own" recording_holds "$WORK/standalone.rec" "[.masters[].addr] == [$NEW | address]"
quit_screen

# --- cluster ---
free_ports 6
start_cluster "${PORTS[@]}"
for port in "${PORTS[@]}"; do [ "$(info_field "$port" replication role)" = master ] || NEW=$port; done
OLD=$(info_field "$NEW" replication master_port)
kill_node "$OLD"
wait_check 90 "a cluster's failover is inferred" once_holds "$(failover inferred "$OLD" "$NEW")" "127.0.0.1:$NEW"
restart_node "$OLD"
wait_check 60 "also when the old master is back" once_holds ".health == \"ok\" and $(failover inferred "$OLD" "$NEW")" "127.0.0.1:$NEW"
check "its logs agree" explains "$(failover logs "$OLD" "$NEW") and .failovers[-1].old_master_fate == \"crash\"" "$WORK"/{"$OLD","$NEW"}/node.log
NODES=("${PORTS[@]}")
free_ports 1
kill_node "$OLD"
wait_for 60 "the replica has failed" eval "cli $NEW cluster nodes | grep -q 'slave,fail '"
start_node "${PORTS[0]}" "cluster-enabled yes"
cli "${PORTS[0]}" cluster meet 127.0.0.1 "$NEW" >/dev/null
wait_for 60 "a new node replaces it" eval "cli ${PORTS[0]} cluster replicate $(cli "$NEW" cluster myid) | grep -q OK"
wait_check 60 "the replaced node is to be forgotten" once_holds '.todo | tostring | test("forget"; "i")' "127.0.0.1:$NEW"
for port in "${NODES[@]}" "${PORTS[0]}"; do [ "$port" = "$OLD" ] || kill_node "$port"; done

# --- between two aborted failovers ---
if server_has 602; then
	free_ports 3
	OLD=${PORTS[0]} NEW=${PORTS[1]} TARGET=127.0.0.1:${PORTS[2]}
	start_node "$OLD"
	start_node "$NEW" "replicaof 127.0.0.1 $OLD" "rename-command CONFIG OTHER"
	wait_for 60 "the replica is linked" cluster_is_linked "$NEW"
	start_sentinel "${PORTS[2]}" "$OLD" 1 3000
	wait_for 60 "the Sentinel settles" sentinel_is_settled "${PORTS[2]}" 1 0
	kill_node "$OLD"
	wait_for 60 "the first attempt is aborted" grep -q abort-slave-timeout "$WORK/${PORTS[2]}/node.log"
	scli "${PORTS[2]}" sentinel set mymaster failover-timeout 600000 >/dev/null
	check "no failover is promised, and the attempt is listed" \
		once_holds '(.todo | tostring | contains("without the Sentinels")) and .failovers[0].aborted' "$TARGET"
	check "so is the wait for the next attempt" once_holds 'master.readiness | tostring | contains("last failover started")' "$TARGET"
fi
finish
