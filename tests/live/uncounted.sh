#!/bin/bash
# Clients that fail although no server counts an error, on real servers: a master takes no new connections while redoubt's old one
# works, and a publisher stays with the old master.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "a server moves to another port from 7.0 on"

free_ports 3
OLD=${PORTS[0]} NEW=${PORTS[1]} ELSEWHERE=${PORTS[2]}
start_node "$OLD"
start_node "$NEW" "replicaof 127.0.0.1 $OLD"
cli "$OLD" set order 1 >/dev/null

# start_client PORT NAME COMMAND: a client that sends it ten times a second, until its connection ends.
start_client() {
	bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1"; printf "AUTH $2\r\nCLIENT SETNAME $3\r\n" >&3
		while printf "$4\r\n" >&3; do read -r -t 0.1 -d "" -u 3; [ $? != 1 ] || exit; done' _ "$1" "$PASSWORD" "$2" "$3" 2>/dev/null &
	CLIENT=$!
	OTHER_PIDS+=("$CLIENT")
	disown
}

start_client "$OLD" chat "PUBLISH room hello"
PUBLISHER=$CLIENT
watcher_start --record "$WORK/night.rec" "127.0.0.1:$OLD"
expect_fact "all is well at first" ".health == \"ok\" and replica($NEW).link == \"up\""

count_errors() { cli "$OLD" info stats | grep total_error_replies; }
errors=$(count_errors)
# shut_for CONDITION: a filter for the only alert, a warning on the master, with that condition on its age.
shut_for() {
	echo "(.alerts | length == 1) and alert(\"warning\"; $OLD) and master.slow == null and (.alerts[0].age_ms | $1)"
}
cli "$OLD" config set port "$ELSEWHERE" >/dev/null
expect_fact "new connections are refused" "$(shut_for '. >= 6000')"
cli "$ELSEWHERE" config set port "$OLD" >/dev/null
expect_fact "clients get time to come back" '.writes.ok and (.headline | startswith("RECOVERING"))'

pid=$(cli "$OLD" info server | sed -n 's/^process_id:\([0-9]*\).*/\1/p')
if files=$(prlimit --pid "$pid" --nofile --noheadings --raw --output SOFT 2>/dev/null); then
	prlimit --pid "$pid" --nofile=3:
	expect_fact "it is out of open files, and its tries to accept are not taken for load" "$(shut_for '. >= 10000 and . < 20000')"
	prlimit --pid "$pid" --nofile="$files:"
	expect_fact "until it has some again" '.alerts == []'
else
	skip "open files: no prlimit here"
fi
equal "trying needs no login, and leaves no error" "$errors" "$(count_errors)"

cli "$NEW" replicaof no one >/dev/null
cli "$OLD" replicaof 127.0.0.1 "$NEW" >/dev/null
start_client "$NEW" listener "SUBSCRIBE room"
ASTRAY="any(.alerts[]; .severity == \"warning\" and .addr == ($OLD | address) and (.message | test(\"messages from a client at 127.0.0.1\")) and
	(.advice | test(\":$NEW\")))"
expect_fact "a publisher stays with the old master" "$ASTRAY"
check "it is an event" logged " \+problem .*:$OLD .*chat"
signal_child KILL "$PUBLISHER"
start_client "$NEW" chat "PUBLISH room hello"
expect_fact "until it has moved" "$ASTRAY | not"

watcher_stop
# Both are a +problem: only the words tell them apart.
equal "the recording has both" "no new connection,accepts messages," \
	"$("$REDOUBT" -c /dev/null --replay "$WORK/night.rec" --events | grep -oE 'no new connection|accepts messages' | uniq | tr '\n' ,)"

finish
