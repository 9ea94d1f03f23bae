#!/bin/bash
# --give-back refuses a master's name that another configured deployment could have too.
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
	redoubt --deployment "$1" --lost-writes --format json | jq -rs ".[-1].$2"
}

give_back() {
	redoubt --give-back mymaster --yes --anyway "$@" >"$WORK/out"
	echo "$? $(cli "$new" exists order)"
}

start_set
free_ports 1
mkdir "$XDG_CONFIG_HOME/redoubt"
printf '[deployment %s]\ntargets = 127.0.0.1:%s\n' production "${S[0]}" staging "${PORTS[0]}" >"$XDG_CONFIG_HOME/redoubt/redoubt.conf"
watcher_start --no-history --keep-writes --deployment production --deployment staging
expect_fact "production is well" '.health == "ok" and (.nodes | length) == 6'
fail_over
cli "$old" set order paid >/dev/null
wait_equal 60 "the old master's write is kept" 1 kept production writes
cli "$old" replicaof 127.0.0.1 "$new" >/dev/null
wait_equal 60 "until its demotion" complete kept production state

equal "staging lists nothing" null "$(kept staging writes)"
equal "the name alone is refused" "5 0" "$(give_back)"
equal "staging has nothing to give back" "5 0" "$(give_back --deployment staging)"
equal "production has" "0 1" "$(give_back --deployment production)"
check "and the result names it" grep -q 'deployment production' "$WORK/out"

free_ports 2
start_node "${PORTS[0]}"
start_sentinel "${PORTS[1]}" "${PORTS[0]}" 1 30000
screen_redoubt 80x24 "127.0.0.1:${PORTS[1]}"
is_ambiguous() { give_back && grep -q 'several deployments' "$WORK/out"; }
wait_check 30 "a name that another process has for another master is refused" is_ambiguous
finish
