#!/bin/bash
# Enter opens something on every screen and Esc leads back; the mouse does the same, and sorts; pictures are saved.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016,SC2015,SC2034
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

free_ports 5
M=${PORTS[0]} R=${PORTS[1]}
start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M"
# Linked before the Sentinels start, or they find it only ten seconds later.
wait_for 60 "the replica is linked" cluster_is_linked "$R" || bail "the replica synchronises"
for port in "${PORTS[@]:2}"; do
	start_sentinel "$port" "$M" 2 5000
done

# click TEXT [BUTTON [TWICE]]: on the first place where it stands, in the pane; 65: the wheel, downwards.
click() {
	local line row=0 report
	while IFS= read -r line; do
		row=$((row + 1))
		[ "$row" -gt 5 ] && [ "${line#*"$1"}" != "$line" ] || continue
		line=${line%%"$1"*}
		report=$'\e'"[<${2:-0};$((${#line} + 1));${row}M"
		screen_keys -l "$report${3:+$report}" # at once: a second one that is late is another click
		return
	done < <(screen_text)
	echo "no $1 on the screen"
	return 1
}

rows() {
	screen_text | grep -oE '^│. [0-9]+' | grep -oE '[0-9]+'
}

rows_are() {
	[ "$(rows)" = "$1" ]
}

selected_is() {
	[ "$(selected_port)" = "$1" ]
}

all_rows() {
	[ "$(rows | wc -l)" -eq 5 ]
}

mkdir "$WORK/cwd"
cd "$WORK/cwd" || bail "a folder of its own"
screen_redoubt 120x40 --mouse -i 0.5 --timeout 20 "127.0.0.1:${PORTS[4]}"
wait_screen "$CAN_FAIL_OVER" 60

# --- Enter and Esc -----------------------------------------------------------------------------------

# opens KEYS REGEX: then Esc, as often as it takes, is the dashboard.
opens() {
	local keys
	read -ra keys <<<"$1"
	screen_keys "${keys[@]}"
	wait_screen "$2" 60 || return 1
	screen_keys Escape
	wait_lacks "$2" 60 || return 1
	screen_keys Escape Escape Escape
	wait_for 60 "the dashboard" shows_dashboard
}
check "dashboard: a node of the tree" opens 'g j Enter' "$NODE_SCREEN"
check "map: the node" opens '2 j Enter' "$NODE_SCREEN"
check "topology: the node" opens '2 b g j Enter' "$NODE_SCREEN"
check "replication: the replica" opens '3 g j Enter' "^┌ Node  127.0.0.1:$R"
# A set that had settled before redoubt came has no event yet.
scli "${PORTS[2]}" sentinel set mymaster parallel-syncs 1 >/dev/null
check "events: what it says" opens '5 e g Enter' '│event '
check "agreement: something" opens '6 g Enter' '┌ Node|says'
check "nodes: the node" opens '7 Enter' '^┌ Node  127'
check "failovers: the empty list says so" opens '9 Enter' 'nothing to open'
check "fleet: the deployment" eval 'screen_keys 0; wait_screen "^┌ Fleet" 60; screen_keys Enter; wait_for 60 "the dashboard" shows_dashboard'
check "and Esc is back in the fleet" eval 'screen_keys Escape; wait_screen "^┌ Fleet" 60'

# --- one selection -----------------------------------------------------------------------------------

screen_keys 3 g j
for screen in 7:Nodes 1:Topology; do
	screen_keys "${screen%:*}"
	wait_screen "^┌ ${screen#*:}" 60
	check "${screen#*:} has the selection of the Lag screen" selected_is "$R"
done
screen_keys 5 f
check "f promotes it, also from a screen without servers" wait_screen "$SELECTED" 60
wait_for 60 "the dialog closes" eval 'screen_keys Escape; screen_lacks "$SELECTED"'

# --- the mouse ---------------------------------------------------------------------------------------

screen_keys 7
wait_for 60 "all nodes are there" all_rows || bail "five rows"
SORTED=$(rows | sort -V)
screen_keys s
check "a click on a title sorts" eval 'click node; wait_for 60 sorted rows_are "$SORTED"'
check "a second one reverses" eval 'click node; wait_for 60 reversed rows_are "$(tac <<<"$SORTED")"'
click node
wait_for 60 "sorted" rows_are "$SORTED"
FOURTH=$(sed -n 4p <<<"$SORTED")
screen_keys g
check "the wheel scrolls" eval 'click "$(head -n 1 <<<"$SORTED")" 65; wait_for 60 "three rows on" selected_is "$FOURTH"'
second=$(sed -n 2p <<<"$SORTED")
check "a click selects" eval 'click "$second"; wait_for 60 selected selected_is "$second"'
sleep_off() {
	screen_keys g
	selected_is "$(head -n 1 <<<"$SORTED")"
}
wait_for 60 "the first row" sleep_off
check "a double click opens" eval 'click "$FOURTH" 0 twice; wait_screen "^┌ Node  127.0.0.1:$FOURTH" 60'
screen_keys 2 b g
wait_screen '^┌ Topology' 60
check "a click sorts the dashboard's table too" eval 'click "node "; wait_screen "node▲" 60'
check "a click on a hint presses its key" eval 'click "a actions"; wait_screen "┌ Actions" 60'
check "a click selects an action" eval 'click "Test the connection"; wait_screen "> Test the connection" 60'
check "a double click opens its dialog" eval 'click "Set the quorum" 0 twice; wait_screen "┌ Set the quorum" 60'
wait_for 60 "the dialog closes" eval 'screen_keys Escape; screen_lacks "┌ Set the quorum"'
screen_keys 2 b a / p i n g Enter
check "Enter opens the action that a search found" wait_screen "┌ Test the connection" 60
wait_for 60 "the dialog closes" eval 'screen_keys Escape; screen_lacks "┌ Test the connection"'

# --- pictures ----------------------------------------------------------------------------------------

picture() {
	local file
	file=$(find . -name 'redoubt-mymaster-*Z.svg')
	[ "$(stat -c %a "$file")" = 600 ] && grep -q '^<svg' "$file" && grep -q '>.*Topology' "$file"
}
screen_keys p
check "p says where the picture is" wait_screen "$WORK/cwd/redoubt-mymaster-[0-9TZ]*.svg" 60
check "it shows the screen, to its owner alone" picture
type_line "picture here.svg"
check ":picture takes a name" wait_screen "screenshot saved: $WORK/cwd/here.svg" 60
cp here.svg before.svg
type_line "picture here.svg"
check "and overwrites none" wait_screen "here-2.svg" 60
check "the line that asked for it is not on it" eval '! grep -q ":picture" here.svg && cmp here.svg before.svg'
screen_stop
finish
