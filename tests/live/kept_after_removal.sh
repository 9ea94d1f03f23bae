#!/bin/bash
# The expiry of keys on an old master does not become a loss when that server leaves the deployment. A client's write does.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"
# shellcheck source=actions/give_back.sh
. "$SRC/tests/live/actions/give_back.sh"

RECORDING=$WORK/removal.rec

redoubt_shows() {
	recorded_json "$RECORDING" | jq -e "$1" >/dev/null
}

# Not from the recording, which is late and slow to read: the old master is watched for only seconds after it resumes.
has_event() {
	grep -q -e " $1 .*:$old " "$LOG"
}

has_no_group() {
	WATCHER_PORT=$SERVED fact_holds '.masters == []'
}

has_polled_beyond() {
	local offset
	exec 3<>"/dev/tcp/127.0.0.1/$SERVED" || return
	printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3
	offset=$(grep "^redis_master_repl_offset{.*:$old\"" <&3 | awk '{ print $NF }')
	[ "${offset:-0}" -gt "$1" ]
}

# Otherwise the last writes could be from after the failover. The Sentinels' messages advance the offset.
wait_until_seen_idle() {
	for _ in 1 2 3; do
		wait_for 60 "redoubt polls the master" has_polled_beyond "$(info_field "$old" replication master_repl_offset)"
	done
}

# hang_and_remove KEYS [SETTING VALUE]: the master hangs with that many expiring keys, is replaced, and the Sentinels forget the group.
# File descriptor 7 is a client of that master. Resume it within 30 s, or it leaves the deployment unseen.
hang_and_remove() {
	local port
	start_set
	[ $# = 1 ] || for port in "${DATA[@]}"; do cli "$port" config set "$2" "$3" >/dev/null; done
	start_redoubt --no-history --record "$RECORDING"
	old=$(master_port)
	exec 7<>"/dev/tcp/127.0.0.1/$old"
	printf 'AUTH %s\r\n' "$PASSWORD" >&7
	cli "$old" mset cart:1 a cart:2 b >/dev/null
	cli "$old" eval 'for i = 1, ARGV[1] do redis.call("set", "lock:" .. i, i, "px", 12000) end' 0 "$1" >/dev/null
	printf 'incr counter\nwait 2 10000\n' | cli "$old" >/dev/null
	wait_until_seen_idle
	signal_child STOP "${NODE_PID[$old]}"
	wait_for 120 "the failover" eval '! is_master "$old"'
	new=$(master_port)
	wait_for 60 "the failover ends" eval 'cli "$new" info replication | grep -q state=online'
	wait_for 60 "redoubt sees that" redoubt_shows \
		".deployments[0].failovers | any(.new_master == \"127.0.0.1:$new\" and .origin == \"observed\")"
	wait_for 60 "the keys are due" eval "[ \"\$(cli $new exists lock:1 lock:$1)\" = 0 ]"
	for port in "${S[@]}"; do scli "$port" sentinel remove mymaster; done >/dev/null
	wait_for 60 "redoubt drops the group" has_no_group
}

resume_until_it_leaves() {
	signal_child CONT "${NODE_PID[$old]}"
	wait_for 60 "it leaves the deployment" has_event -node
}

end_case() {
	exec 7>&-
	stop_redoubt
	kill_all_nodes
	free_ports 6
	DATA=("${PORTS[@]:0:3}") S=("${PORTS[@]:3:3}")
	RECORDING=$WORK/removal-${DATA[0]}.rec
}

hang_and_remove 5000 repl-backlog-size 16kb
resume_until_it_leaves
equal "the backlog has overflowed with expiry" 5000 "$(info_field "$old" stats expired_keys)"
equal "expiry that left the backlog is no loss" null "$(lost_writes .state)"
end_case

hang_and_remove 50 min-replicas-to-write 1
resume_until_it_leaves
equal "expiry in a stream that may not be read is no loss" null "$(lost_writes .state)"
end_case

hang_and_remove 50 min-replicas-to-write 1
printf 'CONFIG SET min-replicas-to-write 0\r\nSET order paid\r\nCONFIG SET min-replicas-to-write 1\r\n' >&7
resume_until_it_leaves
equal "the old master has accepted a write" paid "$(cli "$old" get order)"
wait_equal 60 "a write in a stream that may not be read is a loss" lost lost_writes .state
end_case

# The server sends its stream and exits at once, so no poll sees the change.
hang_and_remove 50
signal_child CONT "${NODE_PID[$old]}"
wait_for 60 "redoubt reads its stream" has_event +stream
wait_for 60 "redoubt is attached" eval 'cli "$old" info replication | grep -q state=online'
cli "$old" config set shutdown-timeout 0 >/dev/null # from Redis 7.0 on
cat <<<$'DEL cart:1 cart:2\r\nSHUTDOWN NOSAVE\r' >&7 # one write, unlike printf
wait_check 60 "the deletion of several keys is no expiry" eval '[ "$(lost_writes ".writes > 0")" = true ]'
end_case

finish
