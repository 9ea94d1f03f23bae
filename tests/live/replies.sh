#!/bin/bash
# The Replies screen agrees with redis-cli, also for a user with minimal permissions, and keeps the last replies of a dead master.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
export XDG_STATE_HOME=$WORK/state

# Fields whose values are compared. Of the others, which may move, only the names are.
STABLE='version|_id$|runid|replid|role$|port$|host$|^ip$|^name$|^os$|flags|quorum|epoch|priority$|status$|policy$|^num-|^db0$'
STABLE+='|^maxmemory$|^master0$|^config_file$|^connected_slaves$|^cluster_(state|slots|size|known)|^down-after|timeout$'

fields() {
	tr -d '\r' | awk -F: -v stable="$STABLE" '/^[^ #]+:/ && !/^errorstat/ { print $1 ~ stable ? $0 : $1 }'
}

# The screen starts with the section of INFO that describes the role.
first_section_first() {
	awk '/^# / { is_first = /^# (Replication|Sentinel)/ } is_first { print; next } { rest = rest $0 "\n" } END { printf "%s", rest }'
}

# The lines below the tabs, without the frame and the marks. Wrapped lines are joined.
body() {
	sed -n '/reply of/,$p' | sed -n 's/^|..//p' | sed 's/ *|$//' |
		awk '/^  / { sub(/^  /, ""); line = line $0; next } { print line; line = $0 } END { print line }'
}

# shown SERVER KEYS [WIDTH]: that server's replies in a new redoubt, which gets the arguments in VIA.
shown() {
	redoubt --ascii --dump "${3:-119}x450" --keys ":info<Space>$1<Enter>$2" "${VIA[@]}" | body
}

our_fields() { shown "$SERVER" "$KEYS" | fields; }
our_lines() { shown "$SERVER" "$KEYS" 250 | sed -n '/^# whole/,$p' | node_lines; }
their_fields() { "${ASK[@]}" | first_section_first | fields; }
their_lines() { cli "$SERVER" cluster nodes | node_lines; }
node_lines() { awk 'NF >= 8 { $5 = $6 = ""; print }' | sort; }
pairs() { scli "$@" | paste -d: - -; }

# agrees TEXT SERVER KEYS COMMAND...
agrees() {
	SERVER=$2 KEYS=$3 ASK=("${@:4}")
	wait_same 30 "$ACCESS: $1" their_fields our_fields
}

# shows SERVER KEYS TEXT
shows() {
	[ -n "$3" ] && shown "$1" "$2" 250 | grep -F -- "$3"
}

# add_user CLIENT KIND PASSWORD PORT...: the user "redoubt" with the permissions that the manual lists for watching.
add_user() {
	local port words
	read -r -a words < <(sed -n "/^\`\`\`acl watch $2\$/{n;s/PASSWORD/$3/p;}" "$SRC/docs/security.md")
	for port in "${@:4}"; do "$1" "$port" "${words[@]}" >/dev/null; done
}

compare_sentinel_deployment() {
	agrees "a master's INFO" "$M" '' cli "$M" info
	agrees "a replica's INFO" "$R" '' cli "$R" info
	agrees "a Sentinel's INFO" "$S" '' scli "$S" info
	agrees "SENTINEL MASTERS" "$S" '<Tab>' pairs "$S" sentinel masters
	agrees "SENTINEL REPLICAS" "$S" '<Tab><Tab>' pairs "$S" sentinel replicas mymaster
	check "$ACCESS: a peer's entry in SENTINEL SENTINELS" shows "$S" '<Tab><Tab><Tab>' \
		"$(pairs "$PEER" sentinel sentinels mymaster | sed -n 's/^runid://p')"
	check "$ACCESS: CKQUORUM" shows "$M" '<Left>' "$(scli "$S" sentinel ckquorum mymaster)"
}

compare_cluster() {
	agrees "a cluster node's INFO" "$C" '' cli "$C" info
	agrees "CLUSTER INFO" "$C" '<Tab>' cli "$C" cluster info
	KEYS='<Tab><Tab>'
	wait_same 30 "$ACCESS: CLUSTER NODES" their_lines our_lines
}

# --- Sentinel ----------------------------------------------------------------------------------------

free_ports 4
M=${PORTS[0]} R=${PORTS[1]} S=${PORTS[2]} PEER=${PORTS[3]}
start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M"
wait_for 60 "the replica is linked" cluster_is_linked "$R"
for port in "$S" "$PEER"; do start_sentinel "$port" "$M" 2 3000; done
for port in "$S" "$PEER"; do wait_for 60 "$port knows all" sentinel_is_settled "$port" 1 1; done
cli "$M" set key value >/dev/null

ACCESS="full access" VIA=("127.0.0.1:$S")
compare_sentinel_deployment
if server_has 700; then
	add_user cli data "$PASSWORD" "$M" "$R"
	add_user scli sentinel "$(<"$SENTINEL_PASS_FILE")" "$S" "$PEER"
	ACCESS="minimal permissions" VIA=(--user redoubt --sentinel-user redoubt "127.0.0.1:$S")
	compare_sentinel_deployment
	cli "$R" acl setuser redoubt -info >/dev/null
	check "a refusal is shown in the server's words" shows "$R" '' "(error) $(cli "$R" --user redoubt info 2>&1 | head -n 1)"
	check "and the Sentinels still describe that server" shows "$R" '<Tab><Tab>' "$(info_field "$R" server run_id)"
	cli "$M" eval "return redis.error_reply('X${PASSWORD}X y')" 0 >/dev/null 2>&1
	check "a password that INFO quotes is masked" shows "$M" '' "errorstat_X${PASSWORD//?/*}X"
fi

# --- a dead master -----------------------------------------------------------------------------------

LAST='/used_memory:|slave0|run_id'
last_fields() { body | grep -E '^(used_memory|slave0|run_id):'; }
on_screen() { screen_text | last_fields; }

# open_last_info PORT
open_last_info() {
	type_line "info $1"
	screen_keys "$LAST" Enter
	wait_screen 'used_memory:[0-9]' 30
}

REMEMBERS=yes screen_redoubt 100x24 --ascii --record "$WORK/crash.rec" "127.0.0.1:$S"
wait_screen '2/2 nodes' 60
type_line "info $M"
screen_keys /keys= Enter
cli "$M" set other value >/dev/null
check "the screen follows the polls" wait_screen 'db0:keys=2,' 30
screen_keys 1
run_id=$(info_field "$M" server run_id)
kill_node "$M"
wait_equal 90 "the replica is promoted" "127.0.0.1:$R" sentinel_master "$S"
wait_screen "$(node_row "$R" master)" 60
open_last_info "$M"
live=$(on_screen)
check "the dead master's last INFO is shown" screen_has "run_id:$run_id"
check "with its replica's offset" screen_has "slave0:.*port=$R,.*offset=[1-9]"
screen_keys 5 /+switch-master Enter i
check "an event shows the Sentinel's message" wait_screen "\\+switch-master mymaster 127.0.0.1 $M 127.0.0.1 $R" 30
screen_keys Tab b /role: Enter
check "and the replies of its time" wait_screen 'role +master +master' 30
screen_keys q
wait_for 30 "redoubt ends" screen_ended
screen_stop

equal "a replay has the same last INFO" "$live" \
	"$("$REDOUBT" --replay "$WORK/crash.rec" --ascii --dump 100x24 --keys ":info<Space>$M<Enter>$LAST<Enter>" | last_fields)"

REMEMBERS=yes screen_redoubt 100x24 --ascii "127.0.0.1:$S"
wait_screen '1/2 nodes' 60
open_last_info "$M"
check "the next session finds it in the history" screen_has "run_id:$run_id"
screen_stop

screen_redoubt 100x24 --ascii "127.0.0.1:$S"
wait_screen '1/2 nodes' 60
run_id=$(info_field "$R" server run_id)
kill_node "$R"
wait_screen '0/2 nodes' 60
open_last_info "$R"
check "without a history, the last INFO is kept in memory" screen_has "run_id:$run_id"
screen_stop
kill_all_nodes

# --- a cluster ---------------------------------------------------------------------------------------

free_ports 6
C=${PORTS[0]}
start_cluster "${PORTS[@]}"
ACCESS="full access" VIA=("127.0.0.1:${PORTS[1]}")
compare_cluster
if server_has 700; then
	add_user cli cluster "$PASSWORD" "${PORTS[@]}"
	ACCESS="minimal permissions" VIA=(--user redoubt "127.0.0.1:${PORTS[1]}")
	compare_cluster
fi

finish
