#!/bin/bash
# A switchover whose operator goes away: by a hangup, by SIGKILL, and by SIGKILL for the guard as well. Each time no write is
# lost, the outcome is logged, and all settings are as before after one repair at most. tests/lab does the same over a network.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "the test needs Redis 7.0 or later"
build_tool judge
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"
JOURNALS=$WORK/.local/state/redoubt/switchovers
TIMEOUT_MS=180000

run() {
	"$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" "$@" "127.0.0.1:${S[0]}" </dev/null 2>&1
}

setting() {
	cli "$1" config get "$2" | tail -n 1
}

settings_are_back() {
	local port
	priorities_are_back || return 1
	for port in "${DATA[@]}"; do
		[ "$(setting "$port" min-replicas-to-write)" = 0 ] || return 1
		! grep -q '^min-replicas-to-write [1-9]' "$WORK/$port/node.conf" || return 1
	done
	for port in "${S[@]}"; do
		[ "$(sentinel_field "$port" failover-timeout)" = "$TIMEOUT_MS" ] || return 1
	done
}

no_journal() {
	! compgen -G "$JOURNALS/*.json"
}

logged_by_guard() {
	grep -q "redoubt-guard .*$1" "$JOURNALS/guard.log"
}

# begin STEP: starts a switchover under four writers, and returns as soon as it has printed that step.
begin() {
	wait_for 120 "the set settles" settled || bail "the set settles"
	wait_for 60 "the Sentinels have read the priorities" sentinels_know_priorities
	choose
	count count
	start_switch "$WORK/steps"
	until [[ $(<"$WORK/steps") == *"$1"* ]]; do
		is_child "$SWITCH" || bail "the switchover comes to '$1'" "$(cat "$WORK/steps")"
		read -rt 0.002 -u "$SILENCE" || :
	done
}

# verdict NAME
verdict() {
	wait_check 60 "$1: all settings are as before" settings_are_back
	wait_check 60 "$1: both replicas replicate from the master" settled
	wait_check 30 "$1: no journal is left" no_journal
	count_over >/dev/null
	equal "$1: no acknowledged write is lost" 0 "$(awk '{ sum += $4 } END { print sum }' <<<"$counted")"
}

start_set
for port in "${S[@]}"; do scli "$port" sentinel set mymaster failover-timeout "$TIMEOUT_MS" >/dev/null; done

begin 'failover requested'
signal_child HUP "$SWITCH"
signal_child HUP "$SWITCH"
wait "$SWITCH"
equal "hangup: the switchover ends with status 0" 0 $?
equal "hangup: the chosen replica is master" "$CHOSEN" "$(master_port)"
verdict hangup

begin 'failover requested'
signal_child KILL "$SWITCH"
wait "$SWITCH" 2>/dev/null
wait_check 60 "SIGKILL: the guard logs the new master" logged_by_guard "127.0.0.1:$CHOSEN is master"
verdict SIGKILL

# The guard is redoubt's only child.
begin 'replica-priority set'
guard=$(cat "/proc/$SWITCH"/task/*/children)
guard=${guard% }
equal "the guard is a program of its own" redoubt-guard "$(tr -d '\0' <"/proc/$guard/cmdline")"
equal "the journal has no password" 0 "$(grep -cF -e "$PASSWORD" -e "$SENTINEL_PASSWORD" "$JOURNALS"/*.json)"
signal_child STOP "$SWITCH"
run --repair mymaster --yes >"$WORK/repair"
equal "a repair beside a running switchover is refused" 5 $?
kill -KILL "$guard"
equal "both killed: the priority is left changed" 1 "$(setting "$CHOSEN" replica-priority)"
signal_child KILL "$SWITCH"
wait "$SWITCH" 2>/dev/null
run --once --format json >"$WORK/once"
check "both killed: the next redoubt does not say OK" test $? -ne 0
run --repair mymaster --yes >"$WORK/repair"
equal "both killed: one repair is enough" 0 $?
verdict "both killed"

# Another bastion host has no journal.
wait_for 120 "the set settles" settled
choose
cli "$CHOSEN" replicaof 127.0.0.1 "$CHOSEN" >/dev/null
run --repair mymaster --yes >"$WORK/repair"
equal "a node that replicates from itself is repaired without a journal" 0 $?
equal "it replicates from the master" "$(master_port)" "$(info_field "$CHOSEN" replication master_port)"
cli "$CHOSEN" replicaof 127.0.0.1 0 >/dev/null
run --once >"$WORK/once"
check "a parked node is reported" test $? -ne 0
run --repair mymaster --yes >"$WORK/repair"
equal "it is repaired too" "0 $(master_port)" "$? $(info_field "$CHOSEN" replication master_port)"
run --repair mymaster --yes >"$WORK/repair"
equal "a repair without a cause changes nothing" "0 1" "$? $(wc -l <"$WORK/repair")"

# From 7.0 on, SENTINEL SET changes the value and then fails if the file cannot be written.
for port in "${S[@]}"; do mv "$WORK/$port" "$WORK/$port.gone"; done
begin 'failover requested'
wait "$SWITCH"
equal "Sentinels that cannot save: the switchover ends with status 0" 0 $?
for port in "${S[@]}"; do mv "$WORK/$port.gone" "$WORK/$port"; done
verdict "Sentinels that cannot save"
finish
