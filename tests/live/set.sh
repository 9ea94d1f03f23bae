#!/bin/bash
# :set for data nodes on real servers: each setting, and a bad value, a missing permission, an unwritable file, a dead
# member and a renamed CONFIG. Also the offer of servers for a selection that does not fit.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
REWRITE=try
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
server_has 700 || skip_all "permissions for subcommands need 7.0"

free_ports 4
M=${PORTS[0]} R1=${PORTS[1]} R2=${PORTS[2]} NODE=${PORTS[3]}
MB=$((1 << 20))

is_linked() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}

# values NAME PORT...: prints the setting of each server, on one line.
values() {
	local name=$1 port
	shift
	for port; do
		cli "$port" CONFIG GET "$name" | tail -n 1
	done | paste -sd ' '
}

# files_with REGEX: prints how many configuration files have such a line.
files_with() {
	grep -Els "^$1\$" "$WORK"/*/node.conf | grep -c .
}

# sets LINE NAME: opens the dialog, and confirms it.
sets() {
	type_line "set $1" && confirm "$2"
}

start_node "$M" "maxmemory 32mb"
for port in "$R1" "$R2"; do
	start_node "$port" "maxmemory 32mb" "replicaof 127.0.0.1 $M"
	wait_for 60 "replica is linked" is_linked "$port" || bail "replica $port synchronises"
done
cli "$M" SET order:1 paid >/dev/null
screen_redoubt 120x40 --log "$LOG" "127.0.0.1:$M"
if ! wait_node "$R1" replica || ! wait_node "$R2" replica; then
	bail "the dashboard shows the replicas"
fi

# --- values ----------------------------------------------------------------------------------------

type_line 'maxmemory'
check "a setting's name opens its dialog" wait_dialog "$R2 32mb"
leave_sheet

type_line 'maxm 100kb'
check "so does its abbreviation, with the value" wait_dialog 'cannot fall below'
leave_sheet

type_line 'set maxmemory 40'
check "a size needs a unit" wait_dialog 'Not a valid value.*with a unit'
check "each member's value is shown" wait_dialog "$R2 32mb"
sheet_listens && answer 100kb
check "a limit below the use is refused" wait_dialog 'cannot fall below'
answer 900000gb
check "a limit above the host's memory gets a warning" wait_dialog 'the host of .* has only'
leave_sheet
equal "none of that was sent" 0 "$(times_sent set)"

check "maxmemory is raised" sets 'maxmemory 40mb' "$M"
check "the log has the old value" action_ends set verified '40mb on 3 of 3 servers; it was 32mb'
equal "all members have it" "$((40 * MB)) $((40 * MB)) $((40 * MB))" "$(values maxmemory "$M" "$R1" "$R2")"
equal "and so have their files" 3 "$(files_with 'maxmemory 40mb')"
leave_sheet

for row in 'maxclients 300|300' "repl-backlog-size 4mb|$((4 * MB))" 'repl-timeout 90|90' \
	"client-output-buffer-limit 512mb 128mb 90|.* $((512 * MB)) $((128 * MB)) 90 pubsub .*"; do
	check "${row%% *} is set" sets "${row%|*}" "$M"
	check "and verified" action_ends set verified '3 of 3'
	check "a replica has it" grep -qx "${row#*|}" <<<"$(values "${row%% *}" "$R1")"
	leave_sheet
done

type_line 'set replica-priority 0'
check "without a selection, the servers are offered" wait_screen 'Choose a server for :set replica-priority'
screen_keys / && screen_keys -l "$R2" && screen_keys Enter
check "the chosen one is confirmed" confirm "$R2"
check "and changed" action_ends set verified '0 on 1 of 1'
equal "the others are not" "100 100 0" "$(values replica-priority "$M" "$R1" "$R2")"
leave_sheet

type_line 'set appendfsync always'
check "the highlighted group is selected from the start" wait_dialog "servers .*$M run .*CONFIG SET appendfsync always"
leave_sheet
screen_keys / && screen_keys -l "$R2" && screen_keys Enter
type_line 'set appendfsync everysec'
check "a filter for one server does not widen a command" wait_screen 'Choose a server for appendfsync'
leave_sheet
screen_keys Escape
screen_keys End Home
type_line 'set appendfsync always'
check "any other setting gets a command, for the selected group" wait_dialog "servers .*$M run CONFIG SET appendfsync always.*C: .*-cli on"
leave_sheet
type_line 'set slave-announce-ip 192.0.2.1'
check "but a server's own setting offers the servers" wait_screen 'Choose a server for replica-announce-ip'
screen_keys / && screen_keys -l "$R2" && screen_keys Enter
check "and is for the chosen one" wait_dialog "server $R2 others unchanged.*run CONFIG SET replica-announce-ip.*-cli on $R2 y copies Esc"
leave_sheet
select_node "$R1"
type_line 'set appendfsync always'
check "a selected server is the only one" wait_dialog "server $R1 others 2 servers keep their value.*Tab: 3 servers"
check "it rewrites no file, and says so" wait_dialog "restart undoes this, unless you also change the configuration file"
screen_keys Tab
check "until Tab widens the command" wait_dialog "servers .*$M run .*Tab: 1 server"
leave_sheet
screen_keys 9
type_line 'set appendfsync no'
check "a screen about groups does not widen it" wait_screen "Choose a server for appendfsync|server +$R1 "
leave_sheet
screen_keys 1
type_line 'set slave-priority 0'
check "an alias opens the setting's dialog" wait_screen "$(prompt_for "$R1")"
leave_sheet
screen_keys Escape Home

# --- errors ----------------------------------------------------------------------------------------

cli "$M" ACL SETUSER default '-config|set' >/dev/null
type_line 'set maxmemory 48mb'
check "a missing permission is found before anything is sent" wait_dialog "$BLOCKED.*lacks $(literal '+config|set')"
leave_sheet
cli "$M" ACL SETUSER default +@all >/dev/null

# The master is checked first, and changed last.
type_line 'set maxmemory 48mb'
wait_screen "$(prompt_for "$M")" && sheet_listens
cli "$M" ACL SETUSER default '-config|set' >/dev/null
submit "$M"
check "an error stops it, with the old values" action_ends set refused 'stopped.*lacks .config.set.*old value was 40mb'
equal "the replicas were raised first" "$((40 * MB)) $((48 * MB)) $((48 * MB))" "$(values maxmemory "$M" "$R1" "$R2")"
equal "no file was rewritten" 3 "$(files_with 'maxmemory 40mb')"
leave_sheet
cli "$M" ACL SETUSER default +@all >/dev/null

# Permissions would not stop root.
mv "$WORK/$R1" "$WORK/moved"
type_line 'set maxmemory 44mb'
check "members whose value falls are marked" wait_dialog "$R1 48mb FALLS to 44mb"
check "it is confirmed" confirm "$M"
check "an unwritable file is reported" action_ends set verified "3 of 3.*1 file was not rewritten \(127.0.0.1:$R1"
mv "$WORK/moved" "$WORK/$R1"
equal "the other files have the value" 2 "$(files_with 'maxmemory 44mb')"
leave_sheet

kill_node "$R2"
check "a member dies" wait_screen "$(node_row "$R2" replica down)"
type_line 'set maxmemory 64mb'
check "the dialog names it" wait_dialog "$R2 keeps the old value"
check "the others are changed" confirm "$M"
check "and the result names it" action_ends set verified "2 of 3 servers.*Not changed: 127.0.0.1:$R2"
leave_sheet

restart_node "$R2" --rename-command CONFIG secret-config
check "it returns with CONFIG renamed" wait_node "$R2" replica
type_line 'set maxmemory 80mb'
check "that blocks the change" wait_dialog "$BLOCKED: CONFIG is renamed or disabled at $R2"
leave_sheet
equal "the others keep their value" "$((64 * MB)) $((64 * MB))" "$(values maxmemory "$M" "$R1")"
equal "no data was lost" paid "$(cli "$M" GET order:1)"

# --- a cluster -------------------------------------------------------------------------------------

kill_all_nodes
start_node "$NODE" "cluster-enabled yes" "cluster-announce-ip 127.0.0.1"
add_slots "$NODE" 0 16383 >/dev/null
screen_redoubt 120x40 --log "$LOG" "127.0.0.1:$NODE"
wait_node "$NODE" master && select_node "$NODE"
check "cluster-replica-no-failover is set" sets 'cluster-replica-no-failover yes' "$NODE"
check "and verified" action_ends set verified 'yes on 1 of 1 server; it was no'
equal "the node has it" yes "$(values cluster-replica-no-failover "$NODE")"
leave_sheet
type_line reshard
check "a command for the cluster names what it changes" wait_dialog "through .*$NODE changes the masters that you name"

finish
