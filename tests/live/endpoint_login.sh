#!/bin/bash
# redoubt's own refused logins at an endpoint are confirmed once, and then too rare to look like an application's.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 600 || skip_all "users need Redis 6"

free_ports 2
A=${PORTS[0]} B=${PORTS[1]} ACCOUNT=watcher-$$
start_node "$A" "user $ACCOUNT on >$PASSWORD ~* &* +@all"
start_node "$B"

# Counts by user, because a client of an earlier test may still try this port.
refusals() {
	cli "$B" acl log 128 | awk -v user="$ACCOUNT" '
		field == "count" { count = $0 }
		field == "username" && $0 == user { total += count }
		{ field = $0 }
		END { print total + 0 }'
}

watcher_start --user "$ACCOUNT" --endpoint "127.0.0.1:$B" "127.0.0.1:$A"
wait_check 60 "the endpoint is unchecked" fact_holds '.endpoints[0].state == "unchecked"'
equal "the first refusal alone was not reported" 2 "$(refusals)"
sleep 12 # longer than the pause after other refusals
equal "no third login follows soon" 2 "$(refusals)"
watcher_stop
finish
