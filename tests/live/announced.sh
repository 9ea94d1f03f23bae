#!/bin/bash
# Through forwarded ports: replicas that announce another address than the one that they connect from.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh

. "$(dirname "$0")/containers/namespace.sh" --net --mount
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/containers/far.sh"
server_has 700 || skip_all "bind-source-addr needs Redis 7.0"

far_node a 127.77.0.2
publish 7002 a
for i in 3 4; do
	far_node "r$i" "127.77.0.$i" "replicaof 127.77.0.2 6379" "bind-source-addr 127.0.0.1" "replica-announce-ip 127.77.0.$i"
	publish "700$i" "r$i"
done
wait_equal 60 "each replica is listed once, at the address that it announces" \
	"127.77.0.2:6379 up, 127.77.0.3:6379 up, 127.77.0.4:6379 up" \
	says '[.deployments[].nodes[] | "\(.addr) \(.status)"] | sort | join(", ")' localhost:700{2,3,4}
finish
