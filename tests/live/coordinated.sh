#!/bin/bash
# SENTINEL FAILOVER COORDINATED where the master can't or won't hand over: clients wait meanwhile, and the sheet and the
# alert line say so, why, and how to end it. Needs servers of Valkey 9.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
[[ $("$REDIS_SERVER" --version) == *alkey* ]] && server_has 900 || skip_all "COORDINATED came with Valkey 9"

free_ports 6
DATA=("${PORTS[@]:0:3}") S=("${PORTS[@]:3:3}") M=${PORTS[0]}

settled() {
	local port
	for port in "${S[@]}"; do
		sentinel_is_settled "$port" 2 2 && [ "$(sentinel_master "$port")" = "127.0.0.1:$M" ] || return 1
	done
	for port in "${DATA[@]:1}"; do
		[ "$(info_field "$port" replication master_link_status)" = up ] || return 1
	done
}

# Typed, but Enter.
fill_in() {
	screen_keys f
	wait_screen "$PROMPT" && sheet_listens || return 1
	screen_keys Tab
	wait_screen "$IMMEDIATE" && screen_keys Tab && wait_screen "$COORDINATED" || return 1
	type_answer mymaster && mark_log
}

# It is blocked as long as redoubt has not heard again of all.
form_is_filled_in() {
	fill_in && return
	leave_sheet
	return 1
}

start_node "$M"
for port in "${DATA[@]:1}"; do start_node "$port" "replicaof 127.0.0.1 $M"; done
for port in "${S[@]}"; do start_sentinel "$port" "$M" 2 3000; done
wait_for 120 "the set settles" settled || bail "the set settles"
for port in "${S[@]}"; do scli "$port" sentinel set mymaster failover-timeout 6000 >/dev/null; done
screen_redoubt 100x40 --log "$LOG" "127.0.0.1:${S[0]}"
wait_sentinels 3
LOG=$WORK/watcher.log watcher_start --read-only --no-keep-writes "127.0.0.1:${S[0]}"

check "refused by the master: the form is there" wait_for 120 "the form" form_is_filled_in
# As whom the Sentinels log in here.
cli "$M" acl setuser default -failover '-client|pause' >/dev/null
screen_keys Enter
check "the sheet says what the Sentinels' own user lacks" \
	wait_dialog "$M .*\+failover .*\+client\|pause"
check "so does its end" action_ends failover failed "127.0.0.1:$M .*never started"
cli "$M" acl setuser default +@all >/dev/null
leave_sheet

check "no replica answers: the form is there" wait_for 120 "the form" form_is_filled_in
for port in "${DATA[@]:1}"; do pause_node "$port"; done
# Which they lack: with nothing to wait for the master would be a replica at once.
cli "$M" set key value >/dev/null
screen_keys Enter
check "the sheet says that writes wait, and what ends it" \
	wait_dialog "paused for [0-9.]+ s at $M.*FAILOVER ABORT.*CLIENT UNPAUSE"
expect_fact "so does the alert" \
	'any(.alerts[]; .id == "no-writes" and (.advice // "" | test("FAILOVER ABORT.*CLIENT UNPAUSE")))'
cli "$M" failover abort >/dev/null
cli "$M" client unpause >/dev/null
check "and that ends it" [ "$(REDISCLI_AUTH=$PASSWORD timeout 5 "$REDIS_CLI" -p "$M" set key value)" = OK ]
check "its end: who was not promoted, and who is still master" \
	action_ends failover failed "127.0.0.1:(${DATA[1]}|${DATA[2]}) .*-failover-abort-.*127.0.0.1:$M"
for port in "${DATA[@]:1}"; do resume_node "$port"; done
leave_sheet
wait_for 60 "it settles" settled

check "a master that hangs: the form is there" wait_for 120 "the form" form_is_filled_in
# The preflight refuses a master that hangs already. So it stops during the election that follows the request.
hang_on_request() {
	local socket line
	exec {socket}<>"/dev/tcp/127.0.0.1/$(dialog_target)"
	printf 'AUTH %s\r\nSUBSCRIBE +try-failover\r\n' "$SENTINEL_PASSWORD" >&"$socket"
	while read -rt 30 -u "$socket" line && [[ $line != message* ]]; do
		if [[ $line == subscribe* ]]; then screen_keys Enter & fi
	done
	pause_node "$M"
	exec {socket}<&-
}
show_details
hang_on_request
check "it is no failure: it may happen yet" action_ends failover 'outcome unknown' "127.0.0.1:$M"
resume_node "$M"
is_replica() {
	[ "$(info_field "$M" replication role)" = slave ]
}
check "and so it does" wait_for 60 "it hands over" is_replica
leave_sheet

# To the Sentinels a master that says it is a replica is down, and half a minute later they fail over.
is_followed() {
	[ "$(sentinel_master "${S[0]}")" != "127.0.0.1:$M" ]
}
check "the Sentinels name another master in the end" wait_for 120 "a failover of theirs" is_followed
expect_fact "it is listed as manual" 'any(.failovers[]; .master == "mymaster" and .cause == "manual")'
expect_fact "the last one has ended" "any(.failovers[]; .over and (.aborted | not) and .new_master != null)"
check "and is no crash" fact_holds 'all(.failovers[]; .cause != "crash")'
finish
