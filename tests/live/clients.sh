#!/bin/bash
# What clients do to a master is named, and ended from the screen, by a user with the lines of docs/security.md. No key and no
# argument gets into the log.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
server_has 700 || skip_all "functions came with 7.0"

free_ports 2
M=${PORTS[0]} R=${PORTS[1]}
LOG=$WORK/log
start_node "$M" "busy-reply-threshold 100" "slowlog-log-slower-than -1"
start_node "$R" "replicaof 127.0.0.1 $M"
linked() {
	[ "$(info_field "$R" replication master_link_status)" = up ]
}
wait_for 60 "the replica is linked" linked || bail "the replica synchronises"

for block in 'operate replication' 'load data' 'clients data' 'keys data'; do
	read -ra words < <(grep -A 1 -Fx "\`\`\`acl $block" "$SRC/docs/security.md" | tail -n 1 |
		sed "s/PASSWORD/$PASSWORD/; s/SETUSER redoubt /SETUSER redoubt-operator /")
	equal "the line for $block is taken" "OK OK" "$(cli "$M" "${words[@]}") $(cli "$R" "${words[@]}")"
done

# client NAME COMMAND: stays connected, and reads nothing.
client() {
	exec {FD}<>"/dev/tcp/127.0.0.1/$M"
	printf 'AUTH %s\r\nCLIENT SETNAME %s\r\n%s\r\n' "$PASSWORD" "$1" "$2" >&"$FD"
}

# The words of the screen that this test waits for.
HINT='press a' DONE='Done'

open_first_of_menu() {
	screen_keys a
	wait_screen "$MENU" && screen_keys Enter
}

# by_menu CONFIRM: the first entry of the menu is opened and confirmed.
by_menu() {
	open_first_of_menu && sheet_listens && answer "$1"
}

is_connected() {
	cli "$M" client list | grep -q "name=$1 "
}

client profiler MONITOR
client web PING
screen_redoubt 120x40 --user redoubt-operator --timeout 20 --log "$LOG" "127.0.0.1:$M"
wait_check 30 "a MONITOR is named" status_has "profiler .*MONITOR.*$HINT"
screen_keys 7 j
check "a leads to its end, wherever the cursor is" by_menu profiler
wait_check 30 "it is closed" eval '! is_connected profiler'
check "the dialog names it" wait_screen "$DONE.* 1 .*profiler"
check "no other client is closed" is_connected web
leave_sheet
check "line 2 is well again" wait_lacks "\(MONITOR\), which"

address=$(cli "$M" client list | sed -n 's/.* addr=\([^ ]*\) .* flags=S.*/\1/p')
check "with the replica selected, the servers are offered" wait_for 30 "the list" line_says "disconnect $address" 'Choose a server'
leave_sheet
screen_keys g
check "a replica is not disconnected" wait_for 30 "that sheet" line_says "disconnect $address" 'never disconnected'
leave_sheet

# A blocked server could not tell it.
check "the log tells that the MONITOR is not back" logged 'end-monitor verified: .* not back'

client latecomer MONITOR
wait_check 30 "another MONITOR is named" status_has "latecomer .*MONITOR.*$HINT"
exec {FD}>&-
wait_lacks "\(MONITOR\), which"
open_first_of_menu
check "a key that comes just after the advice has gone still means it" wait_screen 'no MONITOR'
leave_sheet

cli "$M" function load $'#!lua name=reports\nredis.register_function("report_all", function() while true do end end)' >/dev/null
client report 'FCALL report_all 0 topsecret'
wait_check 30 "a function is named" status_has "report_all.*$HINT"
check "a leads to FUNCTION KILL" by_menu "127.0.0.1:$M"
wait_check 30 "it has ended" node_answers "$M"
check "the dialog names it and its sender" wait_screen "$DONE.*report_all.* report\b"
leave_sheet

# The only entry of the slow log.
cli "$M" hset 'cart:topsecret' a 1 b 2 >/dev/null
printf 'SLOWLOG RESET\nMULTI\nCONFIG SET slowlog-log-slower-than 0\nHGETALL cart:topsecret\nCONFIG SET slowlog-log-slower-than -1\nEXEC\n' |
	cli "$M" >/dev/null
screen_keys L
check "the slow log has only the prefix" wait_screen 'HGETALL cart:\.\.\.'
looks_at_key() {
	screen_keys Tab g
	line_says look-at-key "$DONE.*hash.* 2 "
}
check "the key is looked at" wait_for 90 "its sheet" looks_at_key
check "its sheet has the whole name, and the replica" eval "screen_has cart:topsecret && screen_has 'goes to +$R'"
leave_sheet

check "the log has the look" logged 'look-at-key verified'
check "neither key nor argument is in the log" eval "! grep topsecret '$LOG'"
refused() {
	{ cli "$M" acl log && cli "$R" acl log; } | grep -A 1 '^object$' | grep -vFx -e object -e -- -e 'config|get' -e 'acl|users' -e 'client|no-touch'
}
check "nothing was refused that the lines promise" eval '! refused'
screen_stop
finish
