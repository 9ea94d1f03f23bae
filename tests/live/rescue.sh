#!/bin/bash
# A master without persistence comes back empty, and its replicas are about to copy that: `f` saves the data, under
# Sentinels, in a plain set and in a cluster. The master waits for ten minutes before it hands out its emptiness; by
# default it is five seconds.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

KEYS=3000
free_ports 21
SET=("${PORTS[@]:0:3}") SENTINELS=("${PORTS[@]:3:3}") PLAIN=("${PORTS[@]:6:3}") CLUSTER=("${PORTS[@]:9:6}")

# All in one slot, so that a cluster has them on one master.
fill() {
	cli "$1" eval "for i = 1, $KEYS do redis.call('set', KEYS[1] .. i, i) end" 1 '{06S}' >/dev/null
}

# all_have_keys PORT...
all_have_keys() {
	local port
	for port; do [ "$(cli "$port" dbsize)" = "$KEYS" ] || return; done
}

loss_is_logged() {
	new_events | grep -F +data-lost
}

comes_back_empty() {
	mark_log
	kill_node "$1"
	sed -i '/^repl-diskless-sync/d' "$WORK/$1/node.conf"
	printf '%s\n' "repl-diskless-sync yes" "repl-diskless-sync-delay 600" >>"$WORK/$1/node.conf"
	restart_node "$1"
	wait_for 60 "the master is back" node_answers "$1"
}

# The sheet before it is told that the master is empty is another one.
has_sheet() {
	screen_keys f
	wait_for 10 "a sheet" screen_has "$SHEET" && wait_for 2 "it is that" screen_has "$RESCUE +127.0.0.1" && return
	leave_sheet
	return 1
}

# rescue WHAT ANSWER PORT...: of a set whose master has come back empty.
rescue() {
	local what=$1 name=$2
	shift 2
	check "$what: the loss is told" wait_for 60 "+data-lost" loss_is_logged
	check "$what: the sheet is in a hurry" wait_for 60 "that sheet" has_sheet
	check "$what: and promises no more than it can" screen_lacks 'none is lost|NO failover'
	sheet_listens
	submit "$name"
	wait_check 120 "$what: all have the data again" all_have_keys "$@"
	check "$what: it says that it is done" action_ends failover verified
	screen_stop
}

# --- a plain set ---------------------------------------------------------------------------------------

start_node "${PLAIN[0]}"
for port in "${PLAIN[@]:1}"; do start_node "$port" "replicaof 127.0.0.1 ${PLAIN[0]}"; done
fill "${PLAIN[0]}"
wait_for 60 "all have the data" all_have_keys "${PLAIN[@]}" || bail "a plain set starts"
screen_redoubt 120x40 --log "$LOG" "${PLAIN[@]/#/127.0.0.1:}"
wait_node "${PLAIN[0]}" master || bail "it is watched"
comes_back_empty "${PLAIN[0]}"
rescue "plain" "127.0.0.1:${PLAIN[0]}" "${PLAIN[@]}"

# --- under Sentinels -----------------------------------------------------------------------------------

start_set() {
	local port
	start_node "${SET[0]}"
	for port in "${SET[@]:1}"; do start_node "$port" "replicaof 127.0.0.1 ${SET[0]}"; done
	fill "${SET[0]}"
	wait_for 60 "all have the data" all_have_keys "${SET[@]}" || bail "a set starts"
	for port in "${SENTINELS[@]}"; do start_sentinel "$port" "${SET[0]}" 2 60000; done
	for port in "${SENTINELS[@]}"; do
		wait_for 120 "Sentinel $port knows all" sentinel_is_settled "$port" 2 2 || bail "the Sentinels settle"
	done
}

start_set
screen_redoubt 120x40 --log "$LOG" "127.0.0.1:${SENTINELS[0]}"
wait_node "${SET[0]}" master || bail "it is watched"
comes_back_empty "${SET[0]}"
# Valkey omits the names of clients from its log by default.
cli "${SET[0]}" config set hide-user-data-from-log no >/dev/null
rescue "Sentinels" mymaster "${SET[@]}"
check "Sentinels: redoubt has demoted the emptied master" grep -Eq 'REPLICAOF .* enabled .* name=(redoubt| )' "$WORK/${SET[0]}/node.log"

# The demotion is a second action, beside the failover that decides the exit status.
SET=("${PORTS[@]:15:3}") SENTINELS=("${PORTS[@]:18:3}")
start_set
comes_back_empty "${SET[0]}"
rescue_by_script() {
	redoubt --switchover mymaster --yes --may-lose-writes --format json "127.0.0.1:${SENTINELS[0]}" >"$WORK/script" 2>"$WORK/script.err"
	STATUS=$?
	saw_event "$WORK/script" start
}
wait_check 60 "by a script: the loss is told" once_holds 'alert("data-loss")' "127.0.0.1:${SENTINELS[0]}"
retry_for 60 "--switchover" rescue_by_script
check "by a script: the failover is asked for" saw_event "$WORK/script" start
equal "by a script: it ends as done" 0 "$STATUS"
[ "$STATUS" = 0 ] || sed 's/^/# /' "$WORK/script" "$WORK/script.err"
wait_check 120 "by a script: all have the data again" all_have_keys "${SET[@]}"

# --- a cluster -----------------------------------------------------------------------------------------

CLUSTER_NODE_TIMEOUT=60000
start_cluster "${CLUSTER[@]}"
MASTER=${CLUSTER[0]}
for port in "${CLUSTER[@]:0:3}"; do
	fill "$port" 2>/dev/null
	[ "$(cli "$port" dbsize)" = 0 ] || MASTER=$port
done
ID=$(cli "$MASTER" cluster myid)
REPLICA=$(cli "$MASTER" cluster nodes | awk -v id="$ID" '$4 == id { sub(/@.*/, "", $2); sub(/.*:/, "", $2); print $2 }')
wait_for 60 "both have the data" all_have_keys "$MASTER" "$REPLICA" || bail "a cluster starts"
screen_redoubt 120x40 --log "$LOG" "127.0.0.1:$MASTER"
wait_node "$MASTER" master || bail "it is watched"
comes_back_empty "$MASTER"
rescue "cluster" "FORCE 127.0.0.1:$REPLICA" "$MASTER" "$REPLICA"

finish
