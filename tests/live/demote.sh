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
	check "its sheet opens" wait_for 60 "the sheet" line_says demote "Type 127.0.0.1:$1 to go ahead"
	sheet_listens
	answer "127.0.0.1:$1"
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
	wait_for 60 "a failover" fails_over
	check "line 2 says what helps" wait_screen "(DATA LOSS|TWO MASTERS) .*press a to make $old a replica" 60
	demote "$old"
	echo "# demoted $TOOK ms after the failover was asked for"
	check "the sheet counted what is kept" wait_screen 'kept +[0-9.]+ [kM]?B of writes there'
	check "it is verified" wait_screen "Done: 127.0.0.1:$old follows 127.0.0.1:$(master_port)" 60
	check "its file says so, too" grep -qx "replicaof 127.0.0.1 $(master_port)" "$WORK/$old/node.conf"
	equal "nobody writes there any more" 0 "$(cli "$old" client list type normal | grep -c 'cmd=set')"
	count_over
	check "each client sees one closed connection, and no error" one_closed_connection
	leave_sheet
}

start_set
screen_redoubt 140x60 --log "$LOG" "127.0.0.1:${S[0]}"
wait_screen 'Sentinels +3 of 3 up' 60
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
check "line 2 says as what it is to be started" wait_screen "start $old as a replica of $now" 60
wait_check 60 "the to-do list says how" eval \
	'redoubt --once "127.0.0.1:${S[0]}" | grep "start 127.0.0.1:$old .*or --replicaof 127.0.0.1 $now on its command line"'
restart_node "$old" --replicaof 127.0.0.1 "$now"
wait_for 60 "it answers" node_answers "$old"
check "so it comes back as a replica" is_replica "$old"
wait_for 180 "it settles" settled || fail "it settles"
check "and no Sentinel had to demote it" eval '! demoted_by_sentinels "$old"'
finish
