#!/bin/bash
# A gate reads CLUSTER NODES of every node of a large cluster, and the lists of every Sentinel, in batches that do not wait for
# the next poll. The nodes are simulated: tests/sim.
# Functions are called through check.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

NODES=400
start_sim cluster $((NODES / 2))
LIST_BYTES=$("$REDIS_CLI" -h "${SIM_TARGET%:*}" -p "${SIM_TARGET#*:}" cluster nodes | wc -c)

# Eight batches, and time for only five polls.
wait_ready() {
	timeout 120 "$REDOUBT" --no-history --interval 10 --wait-ready "$SIM_TARGET" --within 50 "$SIM_TARGET" </dev/null
}

check "a node is ready without a poll for each batch" wait_ready
sim_do sent
wait_for 30 "the count of bytes" grep -q '^sent ' "$WORK/sim.out"
lists=$(($(awk '$1 == "sent" { print $2 }' "$WORK/sim.out") / LIST_BYTES))
echo "# the replies are as long as $lists lists"
check "each node has sent its list" [ "$lists" -ge "$NODES" ]

# A poll reads the lists of one of the five Sentinels, and there is time for only two.
may_stop() {
	timeout 28 "$REDOUBT" --no-history --interval 10 --timeout 20 --ok-to-stop "$1" "$SIM_TARGET" </dev/null
	[ $? -le 1 ]
}

start_sim sentinel 60
sentinel=("$REDIS_CLI" -h "${SIM_TARGET%:*}" -p "${SIM_TARGET#*:}" sentinel)
replica=$("${sentinel[@]}" replicas "$("${sentinel[@]}" masters | sed -n 2p)" | sed -n 2p)
check "a replica may stop without a poll for each Sentinel" may_stop "$replica"
finish
