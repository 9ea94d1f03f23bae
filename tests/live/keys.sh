#!/bin/bash
# Each press moves the selection, and its frame comes: nothing else is waited for than that frame.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

free_ports 5
M=${PORTS[0]} R=${PORTS[1]}
start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M"
wait_for 60 "the replica is linked" cluster_is_linked "$R" || bail "the replica synchronises"
for port in "${PORTS[@]:2}"; do
	start_sentinel "$port" "$M" 2 5000
done
# redoubt polls once a minute here: what it does not find at first, it finds late.
for port in "${PORTS[@]:2}"; do
	wait_for 60 "Sentinel $port knows all" sentinel_is_settled "$port" 1 2 || bail "the set settles"
done

# The nodes' names as they stand in the table, once nothing is wrong with any: until then that comes first.
rows() {
	screen_text | grep -oE '^│● [0-9]+' | grep -oE '[0-9]+'
}

all_rows() {
	mapfile -t NAMES < <(rows)
	[ ${#NAMES[@]} -eq 5 ]
}

# A node that is silent for a moment comes first: nobody presses a key until it is back in its place.
press() {
	wait_for 60 "the rows are in order" rows_are_as_before
	screen_keys "$1"
}

rows_are_as_before() {
	[ "$(rows | paste -sd' ')" = "${NAMES[*]}" ]
}

selected_is() {
	[ "$(selected_port)" = "$1" ]
}

# A Sentinel is found first, and its row is the last one.
screen_redoubt 200x60 -i 60 --timeout 20 "127.0.0.1:${PORTS[4]}"
wait_screen "${PORTS[4]}" 60
screen_keys 7
wait_for 120 "all nodes are there" all_rows || bail "five rows"
wait_check 60 "the first row is selected, whoever was found first" selected_is "${NAMES[0]}"
for i in 1 2 3 4; do
	press Down
	wait_check 60 "Down: row $((i + 1))" selected_is "${NAMES[i]}"
done
for i in 3 2 1 0; do
	press Up
	wait_check 60 "Up: row $((i + 1))" selected_is "${NAMES[i]}"
done
screen_stop
finish
