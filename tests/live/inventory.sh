#!/bin/bash
# Names, hosts and zones from the configuration, and from a nodes file that changes.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"

free_ports 3
A=${PORTS[0]} B=${PORTS[1]} C=${PORTS[2]}
start_node "$A"
start_node "$B" "replicaof 127.0.0.1 $A"
start_node "$C" "replicaof 127.0.0.1 $A"
NODES=$WORK/nodes
ARGS=(--nodes-file "$NODES" "127.0.0.1:$A")

# write_nodes HOST_OF_C
write_nodes() {
	printf '127.0.0.1:%s name=%s host=%s\r\n' "$A" alpha worker-1 "$B" beta worker-1 "$C" gamma "$1" >"$NODES.new"
	mv "$NODES.new" "$NODES"
}

redoubt --once "${ARGS[@]}" 2>/dev/null
equal "a missing file is a usage error" 64 $?
write_nodes worker-1
watcher_start --record "$WORK/session.rec" "${ARGS[@]}"
expect_fact "the doctor finds three nodes on one worker" \
	'.health == "ok" and finding("one-host") and ([.nodes[].name] | sort) == ["alpha", "beta", "gamma"]'
echo 'not a node' >>"$NODES"
wait_check 60 "a mistake in the file is reported" grep -q 'line 4' "$WORK/watcher"
check "and the names stay" fact_holds "node($B).name == \"beta\""
write_nodes 'worker-2 zone=west'
expect_fact "a changed file is reloaded" \
	'(finding("one-host") | not) and ([.fault_domains[].name] | sort) == ["west", "worker-1", "worker-2"]'

cat >"$WORK/redoubt.conf" <<END
[deployment cache]
targets = 127.0.0.1:$A
pass-file = $PASS_FILE
node = 127.0.0.1 zone="east 1"
node = 127.0.0.1:$A name=overridden
nodes-file = $NODES
END
configured() {
	"$REDOUBT" -c "$WORK/redoubt.conf" --once --format json | query "[node($A, $C) | .name, .zone] | join(\",\")"
}
wait_equal 60 "the file overrides the configuration" "alpha,east 1,gamma,west" configured

drain() {
	redoubt --drain worker-1 --yes "${ARGS[@]}" >"$WORK/steps" 2>&1 </dev/null
}
cli "$A" >/dev/null <<<$'set key value\nwait 2 9000'
unhurried "$WORK/steps" drain
equal "draining a worker promotes the replica on the other one" master "$(info_field "$C" replication role)"
expect_fact "both replicas are linked" ".health == \"ok\" and node($C).role == \"master\""
kill_node "$B"
expect_fact "advice uses the name" 'any(.todo[]; contains("beta"))'
watcher_stop
check "a replay has the labels" recording_holds "$WORK/session.rec" "node($C) | .name == \"gamma\" and .zone == \"west\""
check "the dashboard shows the names" grep -Eq 'gamma +master' <(redoubt --dump 120x40 "${ARGS[@]}")
finish
