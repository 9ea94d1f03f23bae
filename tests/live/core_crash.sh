#!/bin/bash
# A master under Sentinels crashes, first without a quorum. The dashboard runs in a real terminal, checks the quorum and records.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=lib/transcript.sh
. "$SRC/tests/live/lib/transcript.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

free_ports 6
OLD=${PORTS[0]} NEW=${PORTS[1]} OTHER=${PORTS[2]} S=("${PORTS[@]:3}")
TARGET=127.0.0.1:${S[0]} RECORDING=$WORK/crash.rec
FAILOVER='+sdown +odown +promoted-slave +switch-master'

# Prints the exit status of --once, and the result of the filter.
once() {
	redoubt --once --format json "${@:2}" >"$WORK/once.json"
	echo "$? $(query "$1" <"$WORK/once.json")"
}

# The events of a failover in the order of their first appearance, from a log or from --events.
failover_events() {
	awk -v wanted=" $FAILOVER " 'index(wanted, " " $3 " ") && !seen[$3]++ { print $3 }' "$1" | paste -sd' '
}

# The dialog also quotes redoubt's periodic CKQUORUM, once that has failed too.
quorum_dialog() {
	framed_text | grep -v 'CKQUORUM of'
}

# check_quorum OUTCOME: presses the key, and waits for the outcome in the log and on the screen.
check_quorum() {
	screen_keys c
	check "ckquorum ends as $1" logged "ckquorum $1"
	wait_screen "$CLOSE_HINT"
	await_transcript "ckquorum-$1" quorum_dialog
	leave_sheet
}

start_node "$OLD"
start_node "$NEW" "replicaof 127.0.0.1 $OLD" "replica-priority 10"
start_node "$OTHER" "replicaof 127.0.0.1 $OLD"
cli "$OLD" set order 1 >/dev/null
for port in "$NEW" "$OTHER"; do wait_for 60 "replica $port is linked" cluster_is_linked "$port"; done
for port in "${S[@]}"; do start_sentinel "$port" "$OLD" 2 3000; done
for port in "${S[@]}"; do
	wait_for 60 "Sentinel $port settles" sentinel_is_settled "$port" 2 2 || bail "the Sentinels settle"
done

screen_redoubt 80x24 --log "$LOG" --record "$RECORDING" "$TARGET"
watcher_start --log "$WORK/watcher.log" "$TARGET"
expect_fact "all is well" '.health == "ok" and ([.nodes[] | select(.status == "up")] | length) == 6'
equal "--once finds the master and its replicas" "0 127.0.0.1:$OLD up up" \
	"$(once 'master | [.addr, .replicas[].link] | join(" ")' "$TARGET")"
expect_fact "the replica with the lowest priority is next" "master.forecast.candidate == ($NEW | address)"
wait_check 30 "the status line names the master" status_has "$OLD"
name_role MASTER "$OLD"
name_role CANDIDATE "$NEW"
name_role REPLICA "$OTHER"
name_role SENTINEL "${S[@]}"
check_quorum verified

kill_node "${S[1]}"
kill_node "${S[2]}"
expect_fact "two dead Sentinels prevent a failover" 'alert("no-failover") and master.readiness.verdict == "doubtful" and .health == "warning" and .writes.ok'
wait_for 60 "the last Sentinel notices" eval "scli ${S[0]} sentinel ckquorum mymaster | grep -q 'NOQUORUM 1 usable'"
name_role DEAD-SENTINEL "${S[@]:1}"
check_quorum failed

kill_node "$OLD"
expect_fact "a dead master is critical" '.health == "critical" and alert("no-master") and .writes.ok == false'
wait_for 60 "the last Sentinel has lost the master" eval "sentinel_field ${S[0]} flags | grep -q s_down"
equal "--once agrees" "2 true" "$(once 'alert("no-master")' "$TARGET")"

# With a quorum of 3 it votes but never starts an election, so the vote cannot split.
sed -i -E 's/^(sentinel monitor .*) 2$/\1 3/' "$WORK/${S[1]}/node.conf"
restart_node "${S[1]}" --sentinel
wait_equal 90 "with a quorum, the predicted replica is promoted" "127.0.0.1:$NEW" sentinel_master "${S[0]}"
expect_fact "redoubt follows it" "master.addr == ($NEW | address) and .writes.ok and (alert(\"no-master\") | not)"
expect_fact "and lists the failover" ".failovers[-1] | [.old_master, .new_master] == ([$OLD, $NEW] | map(address))"
wait_equal 30 "the log has its events in order" "$FAILOVER" failover_events "$LOG"
wait_check 30 "the status line names the new master" status_has "$NEW"

screen_keys q
check "q quits" wait_for 30 "the dashboard ends" screen_ended
equal "the recording has the same events" "$FAILOVER" "$("$REDOUBT" --replay "$RECORDING" --events | failover_events -)"
equal "and the same master" "127.0.0.1:$NEW" "$("$REDOUBT" --replay "$RECORDING" --once --format json | query master.addr)"
equal "but no password" 0 "$(cat "$LOG" "$RECORDING" | grep -acF -e "$PASSWORD" -e "$SENTINEL_PASSWORD")"
finish
