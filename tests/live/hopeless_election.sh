#!/bin/bash
# One Sentinel of two is left, so it reaches its quorum of 1, but can win no election. While it tries, it answers INPROG.
# A failover that is requested in that time waits for the end of the election, and succeeds.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 4
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} LEFT=${PORTS[2]} GONE=${PORTS[3]}

is_linked() {
	[ "$(info_field "$REPLICA" replication master_link_status)" = up ]
}

misses_peer() {
	scli "$LEFT" sentinel sentinels mymaster | grep -q s_down
}

elects() {
	[ "$(sentinel_field "$LEFT" failover-state)" = wait_start ]
}

start_node "$MASTER"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
wait_for 30 "the replica is linked" is_linked
start_sentinel "$LEFT" "$MASTER" 1 2000
start_sentinel "$GONE" "$MASTER" 1 2000
wait_for 30 "the Sentinels know each other" sentinel_is_settled "$LEFT" 1 1
kill_node "$GONE"
wait_for 30 "the other Sentinel is flagged" misses_peer
kill_node "$MASTER"
wait_for 30 "the Sentinel holds an election" elects

check "the failover succeeds" redoubt --switchover mymaster --may-lose-writes --yes --timeout 20 "127.0.0.1:$LEFT"
equal "the replica is master" master "$(info_field "$REPLICA" replication role)"
finish
