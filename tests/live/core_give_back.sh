#!/bin/bash
# Writes that an old master accepted after a failover go to the new master once, except where a client has changed the key.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=lib/transcript.sh
. "$SRC/tests/live/lib/transcript.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
server_has 602 || skip_all "lost writes are kept from Redis 6.2 on"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

kept() {
	redoubt --lost-writes --format json | jq -rs ".[-1].$1"
}

# Prints "key reason" for each listed key, and the exit status.
give_back() {
	redoubt --give-back mymaster --format json "$@" | tee "$WORK/steps" |
		jq -rs 'map(if .event == "key" then "\(.key) \(.reason // .action)" else .status // empty end) | join(", ")'
}

# Servers differ in the case in which they replicate a SET with an expiry.
dialog() {
	prompt_text "$REDOUBT" --give-back mymaster >"$WORK/dialog"
	sed 's/set order/SET order/' "$WORK/dialog"
}

values() {
	cli "$new" mget stock order session | paste -sd,
}

start_set
cli "$(master_port)" mset stock 100 session old >/dev/null
watcher_start --no-history --keep-writes "127.0.0.1:${S[0]}"
expect_fact "all is well" '.health == "ok" and (.nodes | length) == 6'

fail_over
printf '%s\n' "decr stock" "set order paid ex 1000" "set session lost" | cli "$old" >/dev/null
wait_equal 60 "the old master's writes are kept" 3 kept writes
cli "$old" replicaof 127.0.0.1 "$new" >/dev/null
wait_equal 60 "until its demotion" complete kept state
expect_fact "they raise an alert" 'alert("lost-writes")'

cli "$new" set session newer >/dev/null
name_role OLD-MASTER "$old"
name_role NEW-MASTER "$new"
await_transcript give-back-dialog dialog
equal "a dry run lists each key" "session changed, stock give-back, order give-back, 8" "$(give_back --dry-run)"
expect_transcript give-back-dry-run steps_text "$WORK/steps"
equal "a script without --anyway is refused" "session changed, 5" "$(give_back --yes)"
expect_transcript give-back-choice steps_text "$WORK/steps"
equal "neither writes anything" "100,,newer" "$(values)"
equal "the changed key is left" "session changed, 8" "$(give_back --yes --anyway)"
expect_transcript give-back-steps steps_text "$WORK/steps"
equal "the others are given back" "99,paid,newer" "$(values)"
check "with their expiry" [ "$(cli "$new" ttl order)" -gt 0 ]
give_back --yes --anyway >/dev/null
expect_transcript give-back-refusal steps_text "$WORK/steps"
equal "and only once" "99,paid,newer" "$(values)"
finish
