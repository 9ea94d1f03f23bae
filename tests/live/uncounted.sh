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
screen_redoubt 200x24 --record "$WORK/night.rec" "127.0.0.1:$OLD"
wait_screen 'OK  clients can write' 60 || bail "all is well at first"

count_errors() { cli "$OLD" info stats | grep total_error_replies; }
errors=$(count_errors)
SHUT="WARNING  master $OLD takes no new connection from here"
cli "$OLD" config set port "$ELSEWHERE" >/dev/null
check "new connections are refused" wait_screen "$SHUT for ([6-9]|[1-9][0-9]) s" 30
cli "$ELSEWHERE" config set port "$OLD" >/dev/null
check "clients get time to come back" wait_screen "RECOVERING  $OLD takes writes"

pid=$(cli "$OLD" info server | sed -n 's/^process_id:\([0-9]*\).*/\1/p')
if files=$(prlimit --pid "$pid" --nofile --noheadings --raw --output SOFT 2>/dev/null); then
	prlimit --pid "$pid" --nofile=3:
	check "it is out of open files, and its tries to accept are not taken for load" wait_screen "$SHUT for 1[0-9] s" 40
	prlimit --pid "$pid" --nofile="$files:"
	check "until it has some again" wait_lacks "$SHUT"
else
	skip "open files: no prlimit here"
fi
equal "trying needs no login, and leaves no error" "$errors" "$(count_errors)"

cli "$NEW" replicaof no one >/dev/null
cli "$OLD" replicaof 127.0.0.1 "$NEW" >/dev/null
start_client "$NEW" listener "SUBSCRIBE room"
ASTRAY="WARNING  replica $OLD takes messages of chat at 127.0.0.1 .* to do: .*send chat at 127.0.0.1 to $NEW"
check "a publisher stays with the old master" wait_screen "$ASTRAY" 30
check "it is an event" wait_screen "[0-9] . replica $OLD takes messages" 30
signal_child KILL "$PUBLISHER"
start_client "$NEW" chat "PUBLISH room hello"
check "until it has moved" wait_lacks "$ASTRAY"

screen_keys q
wait_for 30 "redoubt ends" screen_ended
equal "the recording has both" "no new connection,takes messages," \
	"$("$REDOUBT" -c /dev/null --replay "$WORK/night.rec" --events | grep -oE 'no new connection|takes messages' | uniq | tr '\n' ,)"

finish
