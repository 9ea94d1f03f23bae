#!/bin/bash
# The safe form of a failover through Sentinels, to the replica that was chosen, with clients that count: nothing that was
# acknowledged is lost and no replica copies everything anew. And what is left when redoubt is killed in the middle of it.
#
#   SWITCHOVER_ROUNDS=10        so many one after the other, with the times that writes stood still
#   SWITCHOVER_KILLS='A|B|...'  behind which steps redoubt is killed; as --switchover prints them
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"
build_tool judge

ROUNDS=${SWITCHOVER_ROUNDS:-1}
KILLS=${SWITCHOVER_KILLS-replica-priority set} # empty: never
STILL=() # how long writes stood still, in ms, each round
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"

# The replica is selected, and the name typed.
switch_on_screen() {
	select_node "$CHOSEN" && wait_for 60 "its dialog" line_says failover "$PROMPT" && wait_screen "$GRACEFUL" &&
		wait_screen "$CHOSEN +CONFIG SET replica-priority 1 " && confirm_permitted mymaster
}

start_set
full=$(full_syncs)

# --- on the screen ----------------------------------------------------------------------------------

screen_redoubt 140x60 --log "$LOG" "127.0.0.1:${S[0]}"
wait_sentinels 3
choose
old=$(master_port)
check "x cancels a switchover that still waits" cancel_switchover mymaster
leave_sheet
check "the master is the same" is_master "$old"
NO_TIMEOUT=1 count # the wait can only be measured for clients that stay connected
check "the selected replica is asked for" switch_on_screen
check "it is master, and nothing was lost" action_ends failover verified "127.0.0.1:$CHOSEN .*no write was lost"
waited=$(action_event failover verified | sed -nE 's/.*writes (waited|were paused for) ([0-9.]+ s).*/writes waited \2/p' | head -1)
action_event failover verified | sed 's/^/# /'
count_over
check "four writers lost nothing" nothing_lost
leave_sheet
screen_keys 9
check "the list of failovers has the same wait" wait_screen "${waited:-writes waited in the closing line}\\b"
wait_check 60 "the Sentinels name it" is_master "$CHOSEN"
wait_check 60 "the old master would come back as its replica" file_names_master "$WORK/$old/node.conf" 127.0.0.1 "$CHOSEN"
wait_check 60 "every priority is as before" priorities_are_back
screen_stop

# --- again and again --------------------------------------------------------------------------------

for ((round = 1; round <= ROUNDS; round++)); do
	wait_for 180 "it settles" settled
	wait_for 60 "the Sentinels have read the priorities" sentinels_know_priorities
	choose
	old=$(master_port)
	count
	start_switch "$WORK/steps"
	wait "$SWITCH"
	status=$?
	count_over
	still=$(stood_still)
	STILL+=("$still")
	[ "$still" -le 1500 ] || sed 's/^/# /' "$WORK/steps"
	equal "round $round: the old master writes its file once" 1 "$(grep -c "file has the replica role\|:$old  CONFIG REWRITE" "$WORK/steps")"
	if [ "$status" = 0 ] && wait_for 60 "the Sentinels name it" is_master "$CHOSEN" && nothing_lost &&
		wait_for 60 "every priority is as before" priorities_are_back; then
		pass "round $round: $CHOSEN is master, writes stood still for $still ms"
	else
		fail "round $round: $CHOSEN becomes master" "status $status, master $(master_port)" "$(cat "$WORK/steps")"
	fi
done
wait_for 180 "it settles" settled
equal "no replica copied everything anew" "$full" "$(full_syncs)"
echo "# writes stood still, in ms: $(printf '%s\n' "${STILL[@]}" | sort -n | paste -sd' ')"

# --- a client that times out ------------------------------------------------------------------------

# write_impatiently PORT: closes each connection after a few milliseconds, so CLIENT LIST hardly ever shows a blocked one.
write_impatiently() {
	trap '' PIPE
	while :; do
		{ printf 'AUTH %s\r\nINCR impatient\r\n' "$PASSWORD" >&0 && read -rt 0.002 -N 100; } <>"/dev/tcp/127.0.0.1/$1"
		read -rt 0.05 -u "$SILENCE"
	done
}

wait_for 60 "the Sentinels have read the priorities" sentinels_know_priorities
choose
write_impatiently "$(master_port)" >/dev/null 2>&1 &
writer=$!
OTHER_PIDS+=("$writer")
disown
start_switch "$WORK/steps"
wait "$SWITCH"
equal "a switchover succeeds while a client times out" 0 $?
signal_child KILL "$writer"
equal "and does not claim that no write waited" 0 "$(grep -c 'no write had to wait' "$WORK/steps")"
tail -n 1 "$WORK/steps" | sed 's/^/# /'

# --- killed in the middle ---------------------------------------------------------------------------

IFS='|' read -ra steps <<<"$KILLS"
for step in "${steps[@]}"; do
	wait_for 180 "it settles" settled
	wait_for 60 "the Sentinels have read the priorities" sentinels_know_priorities
	choose
	count
	start_switch "$WORK/steps"
	if wait_for 60 "that step" grep -qF "$step" "$WORK/steps"; then
		pass "killed behind '$step'"
	else
		fail "killed behind '$step'" "$(cat "$WORK/steps")"
	fi
	signal_child KILL "$SWITCH"
	wait_check 60 "killed behind '$step': every priority is as before" priorities_are_back
	wait_check 180 "killed behind '$step': the set is whole again" settled
	count_over
	check "killed behind '$step': all four write again" [ "$(grep -c '^acked [1-9]' <<<"$counted")" = 4 ]
done
finish
