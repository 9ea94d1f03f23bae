#!/bin/bash
# After an outage line 2 counts the clients that are back, on real servers. It says OK only when they had their time, and warns
# if none of them writes to the new master. Writes that go past the master are told as well.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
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

# advises TEXT: a filter. Advice names a server by its port here.
advises() {
	echo "any(.todo[]; test(\"$1\"))"
}

# clients_back COUNT: a filter. Only the headline has these numbers.
clients_back() {
	echo "(.headline | contains(\"$1 of 2 \"))"
}

ALL_WELL="$(state_is OK) and .health == \"ok\" and .writes.ok"
NEW_LEADS="master.addr == ($NEW | address)"

OLD_WRITERS=()
for _ in 1 2; do
	start_writer "$OLD"
	OLD_WRITERS+=("$WRITER")
done
watcher_start --record "$RECORDING" "127.0.0.1:$OLD"
wait_for 60 "all is well" fact_holds "$ALL_WELL and replica($NEW).link == \"up\"" || bail "all is well at first"

cli "$NEW" config set replica-read-only no >/dev/null
start_writer "$NEW"
REPLICA_WRITTEN=".health == \"warning\" and any(.alerts[]; .addr == ($NEW | address) and (.message | contains(\"replica-read-only\")))"
expect_fact "writes that a replica takes are told" "$REPLICA_WRITTEN and $(advises "127.0.0.1 .*$OLD")"
wait_check 30 "by --once as well" once_holds "$REPLICA_WRITTEN" --timeout 3 "127.0.0.1:$OLD"
signal_child KILL "$WRITER"
expect_fact "until the client has gone" "$ALL_WELL"
start_writer "$NEW"
cli "$NEW" replicaof no one >/dev/null
expect_fact "two masters that are both written to are told" \
	"$(state_is 'TWO MASTERS') and .health == \"warning\" and (.headline | test(\"$NEW .*$OLD.* both\"))"
signal_child KILL "$WRITER"
expect_fact "without writes to both, each is a master of its own, and the replica is missed" \
	"$(state_is WARNING) and .writes.ok and (.masters | length) == 2 and [.alerts[].id] == [\"replica\"]"
cli "$NEW" config set replica-read-only yes >/dev/null
cli "$NEW" replicaof 127.0.0.1 "$OLD" >/dev/null
ONE_SET="[.masters[].addr] == [$OLD | address] and replica($NEW).link == \"up\""
expect_fact "the resync loses the second master's writes" "$ONE_SET and $(state_is 'DATA LOSS') and master.loss.verdict == \"lost\""

# That loss would stay in the headline.
watcher_stop
RECORDING=$WORK/crash.rec
watcher_start --no-history --record "$RECORDING" "127.0.0.1:$OLD"
wait_for 60 "one set" fact_holds "$ALL_WELL and $ONE_SET" || bail "the set is one again" "$(fact .headline)"

cli "$OLD" config set maxmemory 1 >/dev/null
wait_for 60 "no writes" fact_holds 'alert("no-writes")' || bail "the master refuses writes"
cli "$OLD" config set maxmemory 0 >/dev/null
expect_fact "libraries get time to try again" "$(state_is RECOVERING) and .writes.ok"
expect_fact "then all is well" "$ALL_WELL"

# This crash must lose nothing. After a diskless sync, the link is up as much as a second before writes flow.
replica_has_orders() {
	[ "$(cli "$NEW" get orders)" -ge "$1" ]
}
wait_for 30 "writes flow" replica_has_orders $(($(cli "$OLD" get orders) + 1)) || bail "replication resumes"
for pid in "${OLD_WRITERS[@]}"; do
	signal_child STOP "$pid"
	wait_for 30 "the writer stops" is_stopped "$pid"
done
wait_for 30 "the last write" replica_has_orders "$(cli "$OLD" get orders)" || bail "the replica catches up"
kill_node "$OLD"
for pid in "${OLD_WRITERS[@]}"; do signal_child KILL "$pid"; done
wait_for 60 "no master" fact_holds 'alert("no-master")' || bail "the master is gone"
cli "$NEW" replicaof no one >/dev/null
expect_fact "the clients of a new master are counted" "$(state_is RECOVERING) and $NEW_LEADS and $(clients_back 0)"
expect_fact "if none comes, that is a warning" \
	"$(state_is WARNING) and alert(\"warning\"; $NEW) and $(clients_back 0) and $(advises "$OLD .*$NEW")" 90
told() {
	"$REDOUBT" --replay "$RECORDING" --events --format json |
		jq -e -n --arg addr "127.0.0.1:$NEW" 'any(inputs; .event == "+problem" and .addr == $addr and (.detail | contains("0 of 2 ")))'
}
wait_check 30 "the log has it" told
start_writer "$NEW"
expect_fact "the first write ends it, because the other client may be idle" "$(state_is RECOVERED) and $NEW_LEADS"
check "the log has the end of the warning" logged ' -problem .*has had no write'

finish
