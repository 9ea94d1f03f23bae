#!/bin/bash
# A replica that differs from its master, on real servers: redoubt tells before the failover what clients would miss, and afterwards
# what they do miss. Writes that only the dead master's append-only file has are told before the advice to start it.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "servers count errors, and pause writes alone, from 6.2 on"

free_ports 2
OLD=${PORTS[0]} NEW=${PORTS[1]}
start_node "$OLD" "appendonly yes" "notify-keyspace-events Ex"
start_node "$NEW" "replicaof 127.0.0.1 $OLD"
cli "$OLD" eval "for i = 1, 5000 do redis.call('set', 'k' .. i, i) end" 0 >/dev/null

# start_client PORT COMMAND: a client that sends it ten times a second, until its connection ends.
start_client() {
	bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1"; printf "AUTH $2\r\n" >&3
		while printf "$3\r\n" >&3; do read -r -t 0.1 -d "" -u 3; [ $? != 1 ] || exit; done' _ "$1" "$PASSWORD" "$2" 2>/dev/null &
	CLIENT=$!
	OTHER_PIDS+=("$CLIENT")
	disown
}

start_client "$OLD" "SET order $(printf '%0200d' 1)"
start_client "$OLD" "PSUBSCRIBE __keyevent@0__:*"
screen_redoubt 200x24 "127.0.0.1:$OLD"
wait_screen 'OK  clients can write' 60 || bail "all is well at first"

screen_keys 8
cli "$NEW" config set requirepass '' >/dev/null
cli "$NEW" client kill type normal >/dev/null 2>&1
check "the doctor finds a replica without the password" wait_screen 'but would refuse clients'
cli "$NEW" config set requirepass "$PASSWORD" >/dev/null 2>&1
is_mended() { ! screen_has 'but would refuse clients'; }
wait_check 30 "until it has one, although our connection stays" is_mended
screen_keys 1

cli "$NEW" client pause 60000 write >/dev/null
check "a replica that stands still is stale" wait_screen "WARNING  replica $NEW is .* s behind its master: reads there are stale" 30
cli "$NEW" client unpause >/dev/null
check "until it has caught up" wait_screen 'OK  clients can write'

cli "$NEW" config set masterauth wrong >/dev/null
cli "$OLD" client kill type replica >/dev/null
wait_screen "can't reach its master for [3-9] s" || bail "the replica is cut off"
kill_node "$OLD"
wait_screen 'NO MASTER' || bail "the master is gone"
cli "$NEW" replicaof no one >/dev/null
check "its file is to be copied before it is started" \
	wait_screen "writes lost  to do: copy the AOF of $OLD away, then start $OLD as a replica of $NEW"

start_client "$NEW" "SET order 2"
start_client "$NEW" "PSUBSCRIBE __keyevent@0__:*"
check "a listener gets no events at the new master" wait_screen "WARNING  master $NEW sends no keyspace events"
cli "$NEW" config set notify-keyspace-events Ex >/dev/null
check "until they are switched on" wait_screen "RECOVER.*$NEW is master"

start_client "$NEW" "KEYS-WAS-RENAMED"
check "errors that are new" wait_screen "WARNING  master $NEW failed .* commands in .* with ERR"
signal_child KILL "$CLIENT"
start_client "$NEW" "XREADGROUP GROUP workers one STREAMS jobs >"
check "a consumer group that is gone" wait_screen "WARNING  master $NEW refused .* a stream or consumer group that it does not have"

finish
