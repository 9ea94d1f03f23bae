#!/bin/bash
# Clients that fail while the server answers redoubt, on real servers: each is told with who it is. So is a master that is made
# the replica of a stranger, or restarted without its RDB file.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "servers count errors from 6.2 on"

free_ports 4
M=${PORTS[0]} R=${PORTS[1]} LONE=${PORTS[2]} STRANGER=${PORTS[3]}
RECORDING=$WORK/errors.rec
start_node "$M" "user app on >app-password ~allowed:* +@all"
start_node "$R" "replicaof 127.0.0.1 $M"
screen_redoubt 200x24 --record "$RECORDING" "127.0.0.1:$M"
wait_screen 'OK  clients can write' || bail "all is well at first"

# start_client PORT LINE...: a client that sends the first line once, and the second one 20 times a second.
start_client() {
	bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1"; printf "$2\r\n" >&3
		while printf "$3\r\n" >&3; do read -r -u 3; read -r -t 0.05 -u 3; done' _ "$@" 2>/dev/null &
	CLIENT=$!
	OTHER_PIDS+=("$CLIENT")
	disown
}

end_client() {
	signal_child KILL "$CLIENT"
	check "$1: over once the client has gone" wait_screen 'OK  clients can write' 60
}

snapshot_says() {
	redoubt --once --timeout 3 "127.0.0.1:$M" | grep -E -- "$1"
}

start_client "$R" "AUTH $PASSWORD\r\nCLIENT SETNAME billing" "SET order 1"
check "a client that writes to the replica is named" \
	wait_screen "WARNING  replica $R refused .* writes in .*: billing at 127.0.0.1 takes it for the master  to do: send billing at 127.0.0.1 to $M"
wait_check 30 "by --once as well" snapshot_says 'warning: WARNING .* billing at 127.0.0.1 takes it for the master'
end_client "writes"

start_client "$M" PING "AUTH typed-in-secret old"
check "a wrong password" wait_screen "master $M refused .* logins in .*: a client at 127.0.0.1 has a wrong password"
end_client "logins"

start_client "$M" "AUTH app app-password" "GET session:secret"
check "a missing permission" wait_screen "master $M refused .* commands in .*: app at 127.0.0.1 lacks a permission for get"
end_client "permissions"

screen_keys q
wait_for 30 "redoubt ends" screen_ended
replayed() {
	"$REDOUBT" --replay "$RECORDING" --events --format json | jq -r 'select(.event | test("client-errors")) | .event' | paste -sd' '
}
equal "the log has the beginning and the end of each" \
	"+client-errors -client-errors +client-errors -client-errors +client-errors -client-errors" "$(replayed)"

# --- a master's data --------------------------------------------------------------------------------

start_node "$LONE" 'save 3600 1'
start_node "$STRANGER"
cli "$LONE" eval 'for i = 1, 500 do redis.call("set", "key:" .. i, i) end' 0 >/dev/null
cli "$LONE" save >/dev/null
screen_redoubt 80x24 "127.0.0.1:$LONE"
wait_screen 'OK  clients can write'
kill_node "$LONE"
restart_node "$LONE" --appendonly yes
check "an append-only file that a restart switched on" \
	wait_screen "DATA LOSS  $LONE did not load dump.rdb  to do: copy dump.rdb away NOW"
kill_node "$LONE"
restart_node "$LONE"
check "the keys were in that file" wait_screen 'OK  clients can write' 60
cli "$LONE" replicaof 127.0.0.1 "$STRANGER" >/dev/null
check "a master that follows a stranger" \
	wait_screen "DATA LOSS  $LONE follows stranger $STRANGER  to do: if not meant, REPLICAOF NO ONE"
finish
