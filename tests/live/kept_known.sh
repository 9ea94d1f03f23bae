#!/bin/bash
# Each redoubt of a user says the same of an old master's writes: the one that keeps them, one that came later, and one that is
# started after the other has ended and taken them with it.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016,SC2119
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
command -v tmux >/dev/null || skip_all "no tmux here"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"
# shellcheck source=actions/give_back.sh
. "$SRC/tests/live/actions/give_back.sh"

# write_after_failover COUNT: fails over, and writes to the old master before it becomes a replica.
write_after_failover() {
	local i
	fail_over
	for ((i = 1; i <= $1; i++)); do printf 'SET late:%d 1\r\n' "$i"; done |
		REDISCLI_AUTH=$PASSWORD timeout 60 "$REDIS_CLI" -h 127.0.0.1 -p "$old" --pipe >/dev/null 2>&1
	wait_for 90 "they are complete" eval 'redoubt --lost-writes --format json | grep -q "\"state\":\"complete\""'
	wait_for 180 "it settles" settled
}

start_set
cli "$(master_port)" set before 1 >/dev/null # a master without keys is a worry of its own
start_redoubt

# --- one that comes later ---------------------------------------------------------------------------

write_after_failover 300
screen_redoubt 120x40 "127.0.0.1:${S[0]}"
check "who comes later reads that they are kept" \
	wait_for 60 "the status" status_has '300 writes of the old one are kept\. .*to do: give back 300 missing writes'
check "its dialog offers them" open_give_back 300
answer mymaster
check "they are given back" given_back 300
leave_sheet
check "and is told that it is done" wait_lacks 'missing writes to|writes missing' 60
screen_stop

# --- those that are started when it has ended -------------------------------------------------------

write_after_failover 200
stop_redoubt
start_redoubt
wait_equal 30 "it knows from its history what it lost" lost lost_writes .state
screen_redoubt 120x40 "127.0.0.1:${S[0]}"
check "who comes after it reads that they are gone" \
	wait_for 60 "the status" status_has 'WRITES LOST .* are permanently lost on .*: the redoubt that kept'
type_line give-back
check "the sheet says what is lost" wait_screen 'lost +[0-9.]+ k?B of writes: the redoubt that kept them has ended' 10
sheet_listens
answer mymaster
check "the loss is dismissed" wait_screen 'The loss was dismissed' 10
leave_sheet
check "line 2 says nothing of it any more" wait_lacks 'WRITES LOST' 10
wait_equal 30 "the other one hears of it" dismissed lost_writes .state
screen_stop
stop_redoubt
REMEMBERS=1 screen_redoubt 120x40 "127.0.0.1:${S[0]}"
wait_sentinels 3
check "nor does it to whoever comes then" screen_lacks 'WRITES LOST'

# --- a dashboard that loses its terminal -------------------------------------------------------------

# The history's entry, which has no writes, can be listed after this one.
kept() {
	redoubt --lost-writes --format json | jq -r "select(.writes > 0) | $1"
}

fail_over
cli "$old" set after-hangup 1 >/dev/null
wait_equal 60 "the dashboard keeps the write" 1 kept .writes
screen_stop
cli "$old" replicaof 127.0.0.1 "$new" >/dev/null
wait_equal 60 "also after a hangup" complete kept .state
check "it is given back" redoubt --give-back mymaster --yes
equal "to the new master" 1 "$(cli "$new" get after-hangup)"
finish
