#!/bin/bash
# Writes that an old master accepted after a failover go to the new master once, except where a client has changed the key.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "lost writes are kept from Redis 6.2 on"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

kept() {
	redoubt --lost-writes --format json | jq -rs ".[-1].$1"
}

# Prints "key reason" for each listed key, and the exit status.
give_back() {
	redoubt --give-back mymaster --format json "$@" |
		jq -rs 'map(if .event == "key" then "\(.key) \(.reason // .action)" else .status // empty end) | join(", ")'
}

values() {
	cli "$new" mget stock order session | paste -sd,
}

start_set
cli "$(master_port)" mset stock 100 session old >/dev/null
watcher_start --no-history "127.0.0.1:${S[0]}"
expect_fact "all is well" '.health == "ok" and (.nodes | length) == 6'

fail_over
printf '%s\n' "decr stock" "set order paid ex 1000" "set session lost" | cli "$old" >/dev/null
wait_equal 60 "the old master's writes are kept" 3 kept writes
cli "$old" replicaof 127.0.0.1 "$new" >/dev/null
wait_equal 60 "until its demotion" complete kept state
expect_fact "they raise an alert" 'alert("lost-writes")'

cli "$new" set session newer >/dev/null
equal "a dry run lists each key" "session changed, stock give-back, order give-back, 8" "$(give_back --dry-run)"
equal "and writes nothing" "100,,newer" "$(values)"
equal "the changed key is left" "session changed, 8" "$(give_back --yes)"
equal "the others are given back" "99,paid,newer" "$(values)"
check "with their expiry" [ "$(cli "$new" ttl order)" -gt 0 ]
give_back --yes >/dev/null
equal "and only once" "99,paid,newer" "$(values)"
finish
