#!/bin/bash
# redoubt's own refused logins at an endpoint are confirmed once, and then too rare to look like an application's.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "errorstats need Redis 6.2"

free_ports 2
A=${PORTS[0]} B=${PORTS[1]}
start_node "$A" "user watcher on >$PASSWORD ~* &* +@all"
start_node "$B"

watcher_start --user watcher --endpoint "127.0.0.1:$B" "127.0.0.1:$A"
wait_check 60 "the endpoint is unchecked" fact_holds '.endpoints[0].state == "unchecked"'
equal "the first refusal alone was not reported" count=2 "$(info_field "$B" errorstats errorstat_WRONGPASS)"
sleep 12 # longer than the pause after other refusals
equal "no third login follows soon" count=2 "$(info_field "$B" errorstats errorstat_WRONGPASS)"
watcher_stop
finish
