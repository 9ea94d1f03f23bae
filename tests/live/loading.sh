#!/bin/bash
# A master that is back at once and loads its file for long is not replaced by the Sentinels. Line 2 says so, and its advice
# ends the outage with the newest data. Sentinels of an earlier installation are noticed by their hellos.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "servers load slowly on purpose from 7.0 on"

free_ports 4
M=${PORTS[0]} R=${PORTS[1]} S=${PORTS[2]} OLD=${PORTS[3]}
start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M"
start_sentinel "$S" "$M" 1 30000
sentinels_hurry "$S"
wait_for 60 "the Sentinel knows the replica" sentinel_is_settled "$S" 1 0 || bail "the set is there"

start_sentinel "$OLD" "$M" 1 30000
scli "$OLD" sentinel remove mymaster >/dev/null
scli "$OLD" sentinel monitor old 127.0.0.1 "$M" 1 >/dev/null
scli "$OLD" sentinel set old auth-pass "$PASSWORD" >/dev/null
scli "$S" sentinel reset mymaster >/dev/null
names_the_other() {
	redoubt --once --timeout 3 --format json "127.0.0.1:$S" | query '.todo[]' | grep -E "\\bold\\b.*127.0.0.1:$OLD"
}
wait_check 60 "Sentinels that watch it under another name" names_the_other
kill_node "$OLD"
scli "$S" sentinel reset mymaster >/dev/null
wait_for 60 "the Sentinel knows the replica again" sentinel_is_settled "$S" 1 0

cli "$M" eval 'for i = 1, 9000 do redis.call("set", "key:" .. i, string.rep("x", 100)) end' 0 >/dev/null
cli "$M" save >/dev/null
cli "$M" set newest yes >/dev/null
wait_equal 30 "the replica has a write that the file lacks" yes cli "$R" get newest
screen_redoubt 200x40 --record "$WORK/rec" "127.0.0.1:$S"
wait_screen "$STATE_OK" 60
kill_node "$M"
restart_node "$M" --loading-process-events-interval-bytes 1024 --key-load-delay 20000
wait_check 60 "it refuses clients while it loads, and no failover comes" recording_holds "$WORK/rec" \
	".health == \"critical\" and node($M).status == \"loading\" and master.writes.error == \"LOADING\" and
	master.addr == ($M | address) and master.readiness.verdict == \"doubtful\" and .failovers == []"
wait_check 60 "the advice is to promote the replica" recording_holds "$WORK/rec" \
	"any(.todo[]; test(\"^promote .*:$R\\\\b\"))"
screen_keys f
sheet_listens && answer mymaster
wait_equal 60 "f promotes the replica" master info_field "$R" replication role
equal "which has the newest data" yes "$(cli "$R" get newest)"
finish
