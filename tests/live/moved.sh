#!/bin/bash
# All nodes of a real cluster come back with other addresses than before, as containers do, and nobody finds the
# others: each is taken back with `meet`, and no key is lost.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
# shellcheck source=actions/dialog.sh
. "$(dirname "$0")/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

free_ports 12
OLD=("${PORTS[@]:0:6}") NEW=("${PORTS[@]:6:6}")
start_cluster "${OLD[@]}"
for i in {1..200}; do cli "${OLD[0]}" -c set "key:$i" "$i" >/dev/null; done
wrote_file() {
	[ "$(info_field "$1" persistence aof_rewrite_in_progress) $(info_field "$1" persistence aof_enabled)" = "0 1" ]
}
for port in "${OLD[@]}"; do
	cli "$port" config set appendonly yes >/dev/null
	wait_for 60 "its data is on disk" wrote_file "$port"
	cli "$port" config rewrite >/dev/null
done
for port in "${OLD[@]}"; do kill_node "$port"; done
for i in {0..5}; do
	cp -r "$WORK/${OLD[i]}" "$WORK/${NEW[i]}"
	sed -i "s/^port .*/port ${NEW[i]}/" "$WORK/${NEW[i]}/node.conf"
	restart_node "${NEW[i]}"
done
for port in "${NEW[@]}"; do wait_for 60 "it answers" node_answers "$port"; done

is_whole() {
	[[ $(cli "$1" cluster info) == *cluster_state:ok* ]] &&
		[ "$(cli "$1" cluster nodes | grep -c ' connected')" = 6 ]
}
check "they have lost each other" eval '! is_whole "${NEW[0]}"'

screen_redoubt 120x44 --log "$LOG" "${NEW[@]/#/127.0.0.1:}"
wait_screen "CLUSTER MEET" 60
has_met() {
	[ "$(verified_count meet)" -gt "$1" ]
}
take_back() {
	leave_sheet
	screen_keys Escape
	local before
	before=$(verified_count meet)
	select_node "$1" || return 1
	line_says meet "$(prompt_for "127.0.0.1:$1")" || return 1
	screen_has "CLUSTER MEET 127.0.0.1 $1" && confirm_permitted "127.0.0.1:$1" &&
		wait_for 60 "it is verified" has_met "$before"
}
for port in "${NEW[@]:1}"; do
	check "$port is taken back" take_back "$port"
done
for port in "${NEW[@]}"; do
	wait_check 120 "$port sees the whole cluster" is_whole "$port"
done
all_keys() {
	local i
	for i in {1..200}; do [ "$(cli "${NEW[0]}" -c get "key:$i")" = "$i" ] || return 1; done
}
wait_check 60 "all keys are there" all_keys
verified_count meet | sed 's/^/# sent so often: /'
screen_stop
finish
