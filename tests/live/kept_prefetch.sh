#!/bin/bash
# The old master's side of lost writes, in standalone replication: when redoubt starts to read, how it proves the database, and
# what it reports after a gap.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"

WRITE_BYTES=1036 # of each SET of fill, in the replication stream
FILLED=0

# fill COUNT [DB]: writes to the old master.
fill() {
	local i
	for ((i = 0; i < $1; i++)); do printf 'SET key:%04d %01000d\r\n' $(((FILLED + i) % 10000)) 0; done |
		REDISCLI_AUTH=$PASSWORD timeout 60 "$REDIS_CLI" -h 127.0.0.1 -p "$OLD" -n "${2:-0}" >/dev/null
	FILLED=$((FILLED + $1))
}

offset() { info_field "$1" replication master_repl_offset; }
has_caught_up() {
	[ "$(info_field "$1" replication master_link_status)" = up ] && [ "$(offset "$1")" = "$(offset "$OLD")" ]
}
in_sync() { has_caught_up "$NEW" && has_caught_up "$OTHER"; }

# begin BACKLOG: three fresh servers.
begin() {
	free_ports 4
	OLD=${PORTS[0]} NEW=${PORTS[1]} OTHER=${PORTS[2]} SERVED=${PORTS[3]}
	start_node "$OLD" "repl-backlog-size $1"
	start_node "$NEW" "replicaof 127.0.0.1 $OLD"
	start_node "$OTHER" "replicaof 127.0.0.1 $OLD"
	wait_for 60 "the replicas are in sync" in_sync
	cli "$NEW" config set repl-diskless-sync yes >/dev/null # the default since 7.0
	cli "$NEW" config set repl-diskless-sync-delay 3 >/dev/null
}

knows_both() {
	exec 3<>"/dev/tcp/127.0.0.1/$SERVED" || return
	printf 'GET /snapshot HTTP/1.0\r\n\r\n' >&3
	grep -q "127.0.0.1:$NEW" <&3
}

start_redoubt() {
	"$REDOUBT" --pass-file "$PASS_FILE" --no-history --keep-writes --serve "127.0.0.1:$SERVED" "127.0.0.1:$OLD" "127.0.0.1:$NEW" \
		>"$WORK/serve" 2>&1 </dev/null &
	SERVE=$!
	OTHER_PIDS+=("$SERVE")
	disown
	wait_for 60 "redoubt knows both servers" knows_both
	sleep 2 # for the first offsets
}

end() {
	signal_child TERM "$SERVE"
	wait_for 30 "redoubt ends" is_gone "$SERVE"
	kill_node "$OLD"
	kill_node "$NEW"
	kill_node "$OTHER"
}

report() { redoubt --lost-writes --format json | jq -rs ".[-1] | $1"; }
is_read() { cli "$OLD" info replication | grep -q redoubt_tail; }
reported() { redoubt --lost-writes --format json | jq -s length; }
promote() {
	cli "$NEW" replicaof no one >/dev/null
	cli "$OTHER" replicaof 127.0.0.1 "$NEW" >/dev/null
}
fail_over() { wait_for 60 "the replicas are in sync" in_sync && promote; }
demote() { cli "$OLD" replicaof 127.0.0.1 "$NEW" >/dev/null; }

# give_back: once the writes are complete.
give_back() {
	wait_for 30 "the old master is read" is_read
	sleep 2 # for an INFO after the last write
	demote
	wait_check 30 "the writes are complete" eval '[ "$(report .state)" = complete ]'
	redoubt --give-back "127.0.0.1:$NEW" --yes --anyway >"$WORK/given" 2>&1
}

# --- a master that hangs during the failover -------------------------------------------------------------

begin 1mb
fill 1
start_redoubt
wait_for 60 "the replicas are in sync" in_sync
pause_node "$OLD"
promote
sleep 5
equal "nothing is reported while the old master hangs" 0 "$(reported)"
resume_node "$OLD"
fill 5
wait_equal 30 "its later writes are kept" 5 report .writes
kill_node "$OLD"
wait_equal 30 "also after it has crashed" "complete 5" report '"\(.state) \(.writes)"'
restart_node "$OLD"
end

# --- the database, with no SELECT in the backlog ---------------------------------------------------------

begin 64kb
fill 200 3
fail_over
cli "$OLD" -n 3 set late 1 >/dev/null
start_redoubt
give_back
equal "a key that exists proves the database, also to a redoubt that starts late" 1 "$(cli "$NEW" -n 3 get late)"
end

begin 64kb
cli "$OLD" set lock mine >/dev/null
fill 200 1
cli "$OLD" -n 1 flushdb >/dev/null
start_redoubt
fail_over
printf '%s\n' "set lock worker" "del lock" | cli "$OLD" -n 1 >/dev/null
give_back
equal "the only database with keys is no proof" mine "$(cli "$NEW" get lock)"
end

# --- a failover that only the demotion shows ---------------------------------------------------------------

begin 1mb
fill 1
start_redoubt
wait_for 60 "the replicas are in sync" in_sync
cli "$NEW" replicaof no one >/dev/null
cli "$OLD" set late 1 >/dev/null
give_back
equal "writes that were prefetched before it are given back" 1 "$(cli "$NEW" get late)"
end

# --- a gap -----------------------------------------------------------------------------------------------

# gap: 300 writes that redoubt cannot read, and 10 that it can.
gap() {
	begin 64kb
	fill 1
	start_redoubt
	signal_child STOP "$SERVE"
	fail_over
	fill 300
	sleep 5 # the write rate is low again
	signal_child CONT "$SERVE"
	wait_for 60 "the old master is read" is_read
	fill 10
	wait_equal 30 "the writes after a gap are kept" "growing 10 true" report '"\(.state) \(.writes) \(.lost_at_least)"'
	equal "the old master had no full sync for it" 2 "$(info_field "$OLD" stats sync_full)"
}

gap
demote
wait_equal 30 "the loss is exact after the demotion" "partly false 300" \
	report '"\(.state) \(.lost_at_least) \(.lost_bytes / '"$WRITE_BYTES"' | floor)"'
end

gap
kill_node "$OLD"
wait_equal 30 "and a lower bound after a crash" partly report .state
check "the text says so" eval 'redoubt --lost-writes | grep -q "at least .* permanently lost"'
finish
