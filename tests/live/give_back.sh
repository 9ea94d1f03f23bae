#!/bin/bash
# Kept writes go back to where they were, each once, however often somebody tries: in several databases, when the new master
# refuses some of them, and while clients go on writing the same keys.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"
# shellcheck source=actions/give_back.sh
. "$SRC/tests/live/actions/give_back.sh"

# late COMMAND...: each line from standard input goes to the old master at once.
late() {
	cli "$old" >/dev/null
}

# get DB KEY
get() {
	cli "$new" -n "$1" get "$2"
}

start_set
cd "$WORK" || exit
cli "$(master_port)" set before 1 >/dev/null # a master without keys is a worry of its own
screen_redoubt 140x50 --log "$LOG" "127.0.0.1:${S[0]}"
wait_sentinels 3

# --- one write is refused, in the middle of others ---------------------------------------------------

# Strings of more than 1 MB, which only the old master takes.
fail_over
{
	printf '%s\n' "incr zero" "setrange big 2000000 x" "select 3" "set three 3" "incr counted" "incr counted" "select 5" \
		"incr counted"
	# From one database to the other and back, each time.
	for ((i = 0; i < 80; i++)); do printf '%s\n' "select 1" "incr turns" "select 2" "incr turns"; done
} | late
wait_for 60 "it is a replica" eval '[ "$(info_field "$old" replication role)" = slave ]'
cli "$new" config set proto-max-bulk-len 1mb >/dev/null
open_give_back 166 || bail "the sheet has them all" "$(screen_text)"
answer mymaster
check "one is refused" given_back 165 1
equal "it is left to the operator" 1 "$(lost_writes .left)"
equal "the others are in their databases" "1 3 2 1 80 80" \
	"$(get 0 zero) $(get 3 three) $(get 3 counted) $(get 5 counted) $(get 1 turns) $(get 2 turns)"

# The sheet is still open, and its redoubt must not look at what it has wiped.
for ((i = 0; i < 200; i++)); do printf '%s\n' "select 3" "append three ." "select 0" "append zero ."; done | cli "$new" >/dev/null
cli "$new" config set proto-max-bulk-len 512mb >/dev/null
leave_sheet
open_give_back 1 || bail "the refused one is still there" "$(screen_text)"
answer mymaster
check "and goes back later" given_back 1
equal "nothing is left" "given-back 0" "$(lost_writes '"\(.state) \(.left)"')"
equal "it is whole" 2000001 "$(cli "$new" strlen big)"
equal "no other one went twice" "2 1" "$(get 3 counted) $(get 5 counted)"
for ((i = 0; i < 200; i++)); do echo "append big ."; done | cli "$new" >/dev/null
leave_sheet
check "redoubt goes on" wait_sentinels 3

# --- what was given back is not saved once more ------------------------------------------------------

wait_for 180 "it settles" settled
fail_over
printf '%s\n' "incr once" "select 3" "incr once" "setrange large 2000000 x" | late
wait_for 60 "it is a replica" eval '[ "$(info_field "$old" replication role)" = slave ]'
cli "$new" config set proto-max-bulk-len 1mb >/dev/null
open_give_back 3
answer mymaster
given_back 2 1
leave_sheet
open_give_back 1
save_to_file mymaster
check "the rest is saved" saved_to mymaster
file=$(echo "$WORK"/redoubt-writes-mymaster-*.resp)
equal "that one alone" "SELECT SETRANGE" "$(grep -aioE 'select|setrange|incr' "$file" | tr '[:lower:]' '[:upper:]' | paste -sd' ')"
screen_keys C-c
wait_for 30 "redoubt ends" screen_ended
equal "no sanitizer speaks when it ends with the sheet open" 0 "$(screen_history | grep -c Sanitizer)"
screen_stop
finish
