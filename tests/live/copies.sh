#!/bin/bash
# A script learns from the history what a silent server holds, and overwrites a better copy only with consent.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

# switch_to PORT [OPTION...]
switch_to() {
	redoubt --switchover "127.0.0.1:$MASTER" --to "127.0.0.1:$1" --yes --rewrite-config try "${@:2}" \
		"${TARGETS[@]}" >"$WORK/steps" 2>&1
}

free_ports 3
MASTER=${PORTS[0]} GOOD=${PORTS[1]} STALE=${PORTS[2]}
TARGETS=("${PORTS[@]/#/127.0.0.1:}")
start_node "$MASTER"
start_node "$GOOD" "replicaof 127.0.0.1 $MASTER"
start_node "$STALE" "replicaof 127.0.0.1 $MASTER"
cli "$MASTER" mset a old b old >/dev/null
wait_equal 30 "the replica has the first writes" 2 cli "$STALE" dbsize
cli "$STALE" config set masterauth wrong >/dev/null
cli "$STALE" client kill type master >/dev/null
cli "$MASTER" del b >/dev/null
wait_equal 30 "only the other one has the deletion" 1 cli "$GOOD" dbsize

watcher_start "${TARGETS[@]}"
wait_check 30 "more keys do not make a copy newer" fact_holds \
	"[node($GOOD, $STALE).copy.compared] == [\"equal\", \"older\"]"
watcher_stop

pause_node "$GOOD"
kill_node "$MASTER"
check "a snapshot knows that the hung replica has the best copy" once_holds \
	"(node($GOOD).copy | .state == \"silent\" and .keys == 1) and node($STALE).copy.best == ($GOOD | address)" "${TARGETS[@]}"
check "without the history, the master's data is unknown" once_holds "node($MASTER).copy.keys == null" --no-history "127.0.0.1:$STALE"

resume_node "$GOOD"
cli "$GOOD" config set masterauth wrong >/dev/null
cli "$STALE" config set masterauth "$PASSWORD" >/dev/null
restart_node "$MASTER"
wait_for 30 "the master is back" node_answers "$MASTER"
cli "$MASTER" mset x new y new z new >/dev/null
wait_equal 30 "the restarted master has replaced the stale copy" 3 cli "$STALE" dbsize
switch_to "$STALE"
equal "--yes alone does not overwrite the last copy" "5 master" "$? $(info_field "$MASTER" replication role)"
check "the refusal names it" grep -q "overwrites .* on 127.0.0.1:$GOOD" "$WORK/steps"
unhurried "$WORK/steps" switch_to "$STALE" --may-lose-writes
equal "--may-lose-writes does" master "$(info_field "$STALE" replication role)"
# Before 7.0, INFO lacks rdb_last_load_keys_loaded, which proves that the master restarted empty.
if server_has 700; then verdict=LOST; else verdict="not known whether lost"; fi
check "the result names it" grep -q "$verdict .* on 127.0.0.1:$GOOD" "$WORK/steps"
finish
