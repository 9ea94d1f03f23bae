#!/bin/bash
# Cluster nodes that announce a bus port on which nothing listens.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "before 7.0 there is no ADDSLOTSRANGE"

free_ports 3
A=${PORTS[0]} B=${PORTS[1]} CLOSED=${PORTS[2]}
for port in "$A" "$B"; do start_node "$port" "cluster-enabled yes" "cluster-node-timeout 600000"; done
cli "$A" cluster addslotsrange 0 8191 >/dev/null
cli "$B" cluster addslotsrange 8192 16383 >/dev/null

names_port() {
	once_holds ".health != \"ok\" and any(.todo[]; contains(\"$1\"))" "127.0.0.1:$A"
}

wait_check 30 "a node that has joined no other names its bus port" names_port $((A + 10000))
cli "$A" cluster meet 127.0.0.1 "$B" "$CLOSED" >/dev/null
wait_check 30 "a handshake without a reply names the other node's" names_port "$CLOSED"

for port in "$A" "$B"; do cli "$port" config set cluster-node-timeout 5000 >/dev/null; done
has_joined() {
	cli "$A" cluster meet 127.0.0.1 "$B" && cli "$A" cluster info | grep cluster_state:ok
}
wait_for 60 "the nodes join" has_joined
wait_check 60 "with an open port the cluster is healthy" once_holds '.health == "ok"' "127.0.0.1:$A"

cli "$B" config set cluster-announce-bus-port "$CLOSED" >/dev/null
wait_check 60 "a port that closes later is named too" names_port "$CLOSED"
finish
