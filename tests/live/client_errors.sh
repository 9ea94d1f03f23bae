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
watcher_start --record "$RECORDING" "127.0.0.1:$M"
WELL='.health == "ok" and .writes.ok'
expect_fact "all is well at first" "$WELL and replica($R).link == \"up\""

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
	expect_fact "$1: over once the client has gone" "$WELL"
}

# errors_at PORT CONDITION: a filter for the alert on the client errors of that server.
errors_at() {
	echo ".health == \"warning\" and any(.alerts[]; .event == \"+client-errors\" and .addr == ($1 | address) and ($2))"
}

once() {
	redoubt --once --format json --timeout 3 "127.0.0.1:$M" | query "$1"
}

start_client "$R" "AUTH $PASSWORD\r\nCLIENT SETNAME billing" "SET order 1"
MISDIRECTED=$(errors_at "$R" "(.message | test(\"billing.*127.0.0.1\")) and (.advice | test(\"billing.*:$M\"))")
expect_fact "a client that writes to the replica is sent to the master; --serve has only its address" \
	"$(errors_at "$R" "(.message | test(\"client at 127.0.0.1\")) and (.advice | test(\":$M\"))") and (tostring | contains(\"billing\") | not)"
check "the event has the server's error and the client's name" logged " \+client-errors .*READONLY.*billing"
wait_equal 60 "--once names the client" true once "$MISDIRECTED"
end_client "writes"

start_client "$M" PING "AUTH typed-in-secret old"
expect_fact "a wrong password" "$(errors_at "$M" '.message | test("127.0.0.1[^:]")')"
check "the event has the server's error" logged " \+client-errors .*WRONGPASS"
end_client "logins"

start_client "$M" "AUTH app app-password" "GET session:secret"
expect_fact "a missing permission" "$(errors_at "$M" '.message | test("\\bapp\\b.*127.0.0.1") and test("\\bget\\b")')"
check "the event has the server's error" logged " \+client-errors .*NOPERM"
end_client "permissions"

ends_logged() { grep -c ' -client-errors ' "$LOG"; }
wait_equal 60 "each has ended in the log" 3 ends_logged
watcher_stop
replayed() {
	"$REDOUBT" --replay "$RECORDING" --events --format json | jq -r 'select(.event | test("client-errors")) | .event' | paste -sd' '
}
equal "the log has the beginning and the end of each" \
	"+client-errors -client-errors +client-errors -client-errors +client-errors -client-errors" "$(replayed)"

# --- redoubt's own denied commands --------------------------------------------------------------------

denials() {
	cli "$M" info errorstats | tr -d '\r' | sed -n 's/^errorstat_NOPERM:count=//p'
}

# denials_of_once TARGET: how many commands the master denies to one --once of a user with few permissions.
denials_of_once() {
	cli "$M" config resetstat >/dev/null
	REDISCLI_AUTH=few-password "$REDOUBT" --once --no-history --user few "$1" >/dev/null 2>&1
	denials
}

for port in "$M" "$R"; do
	cli "$port" acl setuser few on '>few-password' +ping +info +pubsub >/dev/null
done
equal "a target's name causes no denials that redoubt would take for a client's" \
	"$(denials_of_once "127.0.0.1:$M")" "$(denials_of_once "localhost:$M")"

# --- a master's data --------------------------------------------------------------------------------

start_node "$LONE" 'save 3600 1'
start_node "$STRANGER"
cli "$LONE" eval 'for i = 1, 500 do redis.call("set", "key:" .. i, i) end' 0 >/dev/null
cli "$LONE" save >/dev/null
watcher_start "127.0.0.1:$LONE"
expect_fact "the keys are seen" "$WELL and node($LONE).keys == 500"
kill_node "$LONE"
restart_node "$LONE" --appendonly yes
expect_fact "an append-only file that a restart switched on" "alert(\"data-loss\"; $LONE) and (.todo[0] | contains(\"dump.rdb\"))
	and (master.data_lost | .cause == \"restart\" and .keys_before == 500 and .keys_now == 0)"
kill_node "$LONE"
restart_node "$LONE"
expect_fact "the keys were in that file, but their number proves nothing" \
	".writes.ok and node($LONE).keys == 500 and alert(\"data-loss\"; $LONE) and (.todo[0] | contains(\":ack\"))"
cli "$LONE" replicaof 127.0.0.1 "$STRANGER" >/dev/null
expect_fact "a master that follows a stranger" "any(.alerts[]; .id == \"data-loss\" and .event == \"+follows-stranger\" and
	.addr == ($LONE | address) and (.message | contains(\":$STRANGER\")) and (.advice | contains(\"a master again\")))"
finish
