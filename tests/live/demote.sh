#!/bin/bash
# Somebody fails over by hand, past redoubt: the old master goes on taking writes that are lost, until the Sentinels demote
# it some ten seconds later. `:demote` does so at once. Writers that keep their connections count what they notice.
#
#   DEMOTE_ROUNDS=5   number of rounds, each with another master
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
build_tool judge
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

fails_over() {
	BEGUN=$(now_ms)
	[ "$(scli "${S[1]}" sentinel failover mymaster)" = OK ]
}

# Sets TOOK: the time since the failover was asked for.
demote() {
	check "its sheet opens" wait_for 60 "the sheet" line_says demote "$(prompt_for "127.0.0.1:$1")"
	sheet_listens
	submit "127.0.0.1:$1"
	wait_check 60 "the old master is a replica" is_replica "$1"
	TOOK=$(($(now_ms) - BEGUN))
}

is_replica() {
	[ "$(info_field "$1" replication role)" = slave ]
}

# All four writers saw one closed connection, and no error.
one_closed_connection() {
	[ "$(grep -c ' broken 1 refused 0 ' <<<"$counted")" = 4 ]
}

demoted_by_sentinels() {
	grep -q "+convert-to-slave slave 127.0.0.1:$1 " "$WORK/${S[0]}/node.log" "$WORK/${S[1]}/node.log" \
		"$WORK/${S[2]}/node.log"
}

round() {
	local old
	wait_for 180 "it settles" settled || fail "it settles"
	old=$(master_port)
	count stay
	retry_for 60 "a failover" fails_over
	check "the status line names it" wait_screen "(DATA LOSS|TWO MASTERS) .*$old" 60
	demote "$old"
	echo "# demoted $TOOK ms after the failover was asked for"
	check "the sheet counted what is kept" wait_screen 'kept +[0-9.]+ [kM]?B'
	check "it is verified" action_ends demote verified "127.0.0.1:$old .*127.0.0.1:$(master_port).* keys; .*write"
	check "its file says so, too" file_names_master "$WORK/$old/node.conf" 127.0.0.1 "$(master_port)"
	equal "nobody writes there any more" 0 "$(cli "$old" client list type normal | grep -c 'cmd=set')"
	count_over
	check "each client sees one closed connection, and no error" one_closed_connection
	leave_sheet
}

start_set
screen_redoubt 140x60 --keep-writes --log "$LOG" "127.0.0.1:${S[0]}"
wait_sentinels 3
for ((i = 0; i < ${DEMOTE_ROUNDS:-1}; i++)); do round; done
for port in "${DATA[@]}"; do
	check "no Sentinel had to demote $port" eval '! demoted_by_sentinels "$port"'
done

# --- it died, and is started as line 2 says ------------------------------------------------------------

wait_for 180 "it settles" settled || fail "it settles"
old=$(master_port)
kill_node "$old"
replaced() { [ "$(master_port)" != "$old" ]; }
wait_for 90 "another master" replaced || fail "another master"
now=$(master_port)
wait_check 60 "the to-do list says how to start it" once_holds \
	"any(.plan.steps[]; .servers == [$old | address] and .start_options == [\"--replicaof\", \"127.0.0.1\", \"$now\"])" "127.0.0.1:${S[0]}"
restart_node "$old" --replicaof 127.0.0.1 "$now"
wait_for 60 "it answers" node_answers "$old"
check "so it comes back as a replica" is_replica "$old"
wait_for 180 "it settles" settled || fail "it settles"
check "and no Sentinel had to demote it" eval '! demoted_by_sentinels "$old"'
finish
