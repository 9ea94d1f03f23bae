#!/bin/bash
# Two masters of a cluster come back with each other's address, as containers do, while redoubt watches: slots and ids are
# shown where they are now.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 6
NODES=("${PORTS[@]:0:6}") A=${PORTS[0]} B=${PORTS[1]}
CLUSTER_NODE_TIMEOUT=5000 # of start_cluster
start_cluster "${NODES[@]}"

watcher_start "127.0.0.1:${NODES[2]}"

# Each node as "PORT ID FIRST-SLOT", by redoubt and by the servers themselves.
shown() {
	watcher_json | jq -r 'def at: "\(.addr | split(":")[1]) \(.id)";
		.deployments[0].shards[] | "\(.master | at) \(.slots[0][0])", (.replicas[] | "\(at) -")' | sort
}
true_ones() { # PORT...
	local port
	for port; do
		cli "$port" cluster nodes |
			awk -v port="$port" '/myself/ { sub(/-.*/, "", $9); print port, $1, $9 == "" ? "-" : $9 }'
	done | sort
}
shows_truth_of() { # PORT...
	TRUTH=$(true_ones "$@")
	[ "$(wc -l <<<"$TRUTH")" = $# ] && [ "$(shown | grep -E "^($(IFS='|' && echo "$*")) ")" = "$TRUTH" ]
}
wait_check 60 "it shows who is where" shows_truth_of "${NODES[@]}"
BEFORE=$TRUTH

# The others cannot tell it meanwhile.
for port in "${NODES[@]:2}"; do pause_node "$port"; done
kill_node "$A"
kill_node "$B"
mv "$WORK/$A" "$WORK/other"
mv "$WORK/$B" "$WORK/$A"
mv "$WORK/other" "$WORK/$B"
for port in "$A" "$B"; do
	sed -i "s/^port .*/port $port/" "$WORK/$port/node.conf"
	restart_node "$port"
done
for port in "$A" "$B"; do wait_for 60 "it answers" node_answers "$port"; done
wait_check 60 "and where they are afterwards" shows_truth_of "$A" "$B"
for port in "${NODES[@]:2}"; do resume_node "$port"; done
check "which is elsewhere" [ "$TRUTH" != "$BEFORE" ]
cluster_is_ok() { [[ $(cli "${NODES[2]}" cluster info) == *cluster_state:ok* ]]; }
wait_check 60 "the cluster is well" cluster_is_ok
wait_check 60 "and still shown so" shows_truth_of "${NODES[@]}"
check "the move is told" logged '\+address-changed'
finish
