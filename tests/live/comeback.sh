#!/bin/bash
# After an outage line 2 counts the clients that are back, on real servers. It says OK only when they had their time, and warns
# if none of them writes to the new master. Writes that go past the master are told as well.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 2
OLD=${PORTS[0]} NEW=${PORTS[1]}
RECORDING=$WORK/comeback.rec
start_node "$OLD"
start_node "$NEW" "replicaof 127.0.0.1 $OLD"

# start_writer PORT: a client that knows only this address, and ends when its connection does.
start_writer() {
	bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1"; printf "AUTH $2\r\n" >&3; read -r -u 3
		while printf "INCR orders\r\n" >&3 && read -r -u 3; do read -r -t 0.1 -u 3; done' _ "$1" "$PASSWORD" 2>/dev/null &
	WRITER=$!
	OTHER_PIDS+=("$WRITER")
	disown
}

start_writer "$OLD"
start_writer "$OLD"
screen_redoubt 200x24 --record "$RECORDING" "127.0.0.1:$OLD"
wait_screen 'OK  clients can write' 60 || bail "all is well at first"

cli "$OLD" config set maxmemory 1 >/dev/null
wait_screen 'NO WRITES' || bail "the master refuses writes"
cli "$OLD" config set maxmemory 0 >/dev/null
check "libraries get time to try again" wait_screen "^ RECOVERING  $OLD takes writes; clients may still be retrying"
check "then all is well" wait_screen 'OK  clients can write' 40

cli "$NEW" config set replica-read-only no >/dev/null
start_writer "$NEW"
check "writes that a replica takes are told" \
	wait_screen "WARNING  replica $NEW takes writes of a client at 127.0.0.1 that its master never gets .* send a client at 127.0.0.1 to $OLD"
snapshot_says() { redoubt --once --timeout 3 "127.0.0.1:$OLD" | grep -E -- "$1"; }
wait_check 30 "by --once as well" snapshot_says 'warning: WARNING .* that its master never gets'
signal_child KILL "$WRITER"
check "until the client has gone" wait_screen 'OK  clients can write' 30
start_writer "$NEW"
cli "$NEW" replicaof no one >/dev/null
check "two masters that are both written to are told" \
	wait_screen "TWO MASTERS  $NEW was promoted .*beside $OLD, and clients write to both"
signal_child KILL "$WRITER"
check "without writes to both, each is a master of its own" wait_screen 'OK  clients can write to all 2 masters'
cli "$NEW" config set replica-read-only yes >/dev/null
cli "$NEW" replicaof 127.0.0.1 "$OLD" >/dev/null
wait_screen "OK  clients can write. $OLD is master" 60 || bail "the set is one again"

kill_node "$OLD"
wait_screen 'NO MASTER' || bail "the master is gone"
cli "$NEW" replicaof no one >/dev/null
check "the clients of a new master are counted" wait_screen "RECOVERING  $NEW is master \(was $OLD\); 0 of 2 clients are back"
check "if none comes, that is a warning" \
	wait_screen "WARNING  master $NEW has had no write in the .* since it took over from $OLD: 0 of 2 clients are back  to do: send clients from $OLD to $NEW" 60
told() {
	"$REDOUBT" --replay "$RECORDING" --events | grep 'has had no write'
}
wait_check 30 "the log has it" told
start_writer "$NEW"
check "the first write ends it" wait_screen "RECOVERING  $NEW is master .*1 of 2 clients is back"
start_writer "$NEW"
check "and the last client the recovery" wait_screen "RECOVERED  $NEW is master"

finish
