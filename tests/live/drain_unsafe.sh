#!/bin/bash
# A drain waits for a save. The host is not safe while an endpoint leads to it, and is not back if it returns as a second master.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "needs Redis 6.2 or later"
command -v tmux >/dev/null || skip_all "no tmux here"

free_ports 3
M=${PORTS[0]} HOST=127.0.0.2 TARGET=127.0.0.1:${PORTS[1]}

start_master() {
	start_node "$M" "bind 127.0.0.1 $HOST" "replica-announce-ip $HOST"
}

replicas_online() {
	cli "$M" info replication | grep -c state=online
}

obstacles() {
	redoubt --ok-to-stop "$HOST" --format json "$@" "$TARGET" | jq -c '[.status, any(.reasons[]; .kind == "endpoint")]'
}

start_master
sleep 3 # uptimes have whole seconds
since=$(date -u +%FT%TZ)
for port in "${PORTS[@]:1}"; do start_node "$port" "replicaof $HOST $M"; done
wait_equal 60 "the replicas are in sync" 2 replicas_online
cli "$M" set key 1 >/dev/null

# The replicas count as restarted, so the master's switchover is the next step of a roll.
roll_predicts_wait() {
	redoubt --roll --since "$since" "$TARGET" | tee /dev/stderr | grep "will wait.*BGSAVE"
}
cli "$M" config set rdb-key-save-delay 300000000 >/dev/null
cli "$M" bgsave >/dev/null
wait_check 60 "a roll announces that it must wait for a save" roll_predicts_wait

screen_redoubt 200x40 --endpoint "$HOST:$M" "$TARGET"
plan_is_shown() {
	screen_keys Escape
	type_line "drain $HOST"
	wait_screen "$(prompt_for "$HOST")" 3
}
wait_screen "${PORTS[2]}" 60
check "the drain is planned" wait_for 60 "the plan" plan_is_shown
check "with the same warning" screen_has "waits .*BGSAVE"
check "and confirmed" sheet_listens && answer $HOST
check "it waits for the save" wait_screen "moving .*BGSAVE" 30
cli "$M" config set rdb-key-save-delay 0 >/dev/null
cli "$M" flushall >/dev/null # ends the save
check "it waits for the endpoint" wait_screen "waiting for the endpoint" 40
check "which never follows" wait_screen "1 of 1 .*NOT reboot" 30
wait_equal 30 "the stop check agrees" "[2,true]" obstacles --endpoint "$HOST:$M"
wait_equal 30 "and has no other obstacle" "[1,false]" obstacles

kill_node "$M"
check "the host is down" wait_screen "$HOST is not back" 60
start_master
check "a second master is reported with a valid command" wait_screen "second master: REPLICAOF 127.0.0.1 [0-9]+" 30
check "and the host is not back" screen_has "$HOST is not back"
finish
