#!/bin/bash
# Servers that go by host names: one that resolves nowhere any more beside others that are well, one that is
# listed by its name and by its address, and a cluster whose nodes announce names and have certificates
# for those.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
need_redoubt
server_has 602 || skip_all "these servers know no host names"
getent hosts localhost >/dev/null || skip_all "localhost has no address here"

JSON=$WORK/snapshot.json
# A label of more than 63 characters: no resolver asks anybody for it.
GONE=$(printf 'x%.0s' {1..70})

# snapshot TARGET [OPTION...]: what --once says of it.
snapshot() {
	"$REDOUBT" -c /dev/null --pass-file "$PASS_FILE" --once --format json "$@" >"$JSON" 2>"$WORK/err"
	jq -e . "$JSON" >/dev/null
}

# says FILTER TARGET: a new snapshot, and that of it.
says() {
	snapshot "$2" && jq -r "$1" "$JSON"
}

# names_sentinel PORT LINE...: one that resolves names; the lines are its masters.
names_sentinel() {
	local port=$1
	shift
	mkdir -p "$WORK/$port"
	{
		common_conf "$port"
		printf 'sentinel %s\n' "resolve-hostnames yes" "$@"
	} >"$WORK/$port/node.conf"
	launch_node "$port" --sentinel
	wait_for 60 "Sentinel on port $port answers" "$REDIS_CLI" -p "$port" ping ||
		bail "Sentinel on port $port starts" "$(tail -n 5 "$WORK/$port/node.log" 2>&1)"
}

# --- Sentinels -------------------------------------------------------------------------------------

free_ports 4
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} PLAIN=${PORTS[2]} NAMED=${PORTS[3]}
start_node "$MASTER"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER" "replica-announce-ip localhost"
if server_has 700; then
	names_sentinel "$PLAIN" "monitor shop 127.0.0.1 $MASTER 2" "auth-pass shop $PASSWORD" "known-replica shop $GONE 6379" \
		"monitor old $GONE 6379 1"

	wait_equal 120 "a master whose name is gone is shown, and the other one is well" "old null sdown, shop 127.0.0.1:$MASTER ok" \
		says '[.deployments[0].masters[] | "\(.name) \(.addr) \(.status)"] | join(", ")' "127.0.0.1:$PLAIN"
	wait_equal 60 "it is critical, with the reason" "critical true" \
		says '.deployments[0] | .summary as $summary |
			"\(.health) \(any(.nodes[]; .addr == null and (.error as $error | $summary | contains($error))))"' "127.0.0.1:$PLAIN"
	# By its name or by its address, whichever was heard first.
	wait_equal 120 "an entry whose name is gone is only a finding, and the replica is next" "true 1 $REPLICA" \
		says '.deployments[0] | any(.findings[]; .id == "entry-no-name") as $found | .masters[] | select(.name == "shop") |
			"\($found) \(.replicas | length) \(.forecast.candidate // "" | split(":") | last)"' \
		"127.0.0.1:$PLAIN"
else
	skip "a Sentinel of 6.2.6 does not start with a name that does not resolve"
fi

names_sentinel "$NAMED" "announce-hostnames yes" "monitor mymaster localhost $MASTER 2" "auth-pass mymaster $PASSWORD" \
	"known-replica mymaster 127.0.0.1 $REPLICA" "known-replica mymaster localhost $REPLICA"
both_are_known() {
	[ "$("$REDIS_CLI" -p "$NAMED" sentinel replicas mymaster | grep -c '^master-link-status')" = 2 ] &&
		[ "$("$REDIS_CLI" -p "$NAMED" sentinel replicas mymaster | grep -A1 '^runid' | grep -c '[0-9a-f]\{40\}')" = 2 ]
}
wait_check 120 "the Sentinel lists a replica twice, by name and by address" both_are_known
wait_equal 60 "it is one replica, and no choice" "1 true" \
	says '.deployments[0].masters[] | select(.name == "mymaster") | "\(.replicas | length) \(.forecast.manual.candidate != null)"' \
	"127.0.0.1:$NAMED"

signal_child KILL "${NODE_PID[$MASTER]}"
wait_for 60 "the master is gone" is_gone "${NODE_PID[$MASTER]}"
unset "NODE_PID[$MASTER]"
wait_equal 60 "a dead master that is named by its name here and by its address there is one" 1 \
	says "[.deployments[].nodes[] | select((.addr // \"\") | endswith(\":$MASTER\"))] | length" "127.0.0.1:$NAMED"

# --- a cluster ---------------------------------------------------------------------------------------

if ! server_has 700; then
	skip "a cluster of these servers announces no host names"
	finish
fi
free_ports 4
CLUSTER=("${PORTS[@]}")
cd "$WORK" || exit 1
TLS=() CLI_TLS=()
# Both come from one build.
if command -v openssl >/dev/null && "$REDIS_CLI" --help 2>&1 | grep -c -- --cacert >/dev/null; then
	openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -days 2 -subj /CN=ca 2>/dev/null
	echo "subjectAltName=DNS:localhost" >san
	openssl req -newkey rsa:2048 -nodes -keyout node.key -out node.csr -subj /CN=node 2>/dev/null
	openssl x509 -req -in node.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out node.crt -days 2 -extfile san 2>/dev/null
	TLS=("tls-cert-file $WORK/node.crt" "tls-key-file $WORK/node.key" "tls-ca-cert-file $WORK/ca.crt"
		"tls-cluster yes" "tls-replication yes" "tls-auth-clients no")
	CLI_TLS=(--tls --cacert "$WORK/ca.crt")
else
	skip "certificates that have the announced name: no TLS here"
fi

ask() {
	local port=$1
	shift
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" ${CLI_TLS[@]+"${CLI_TLS[@]}"} -h localhost -p "$port" "$@"
}
for port in "${CLUSTER[@]}"; do
	mkdir -p "$WORK/$port"
	{
		common_conf "$port" | if [ "${TLS[*]-}" ]; then sed "s/^port .*/port 0\ntls-port $port/"; else cat; fi
		printf '%s\n' "requirepass $PASSWORD" "masterauth $PASSWORD" 'save ""' "cluster-enabled yes" \
			"cluster-node-timeout 5000" "cluster-announce-hostname localhost" \
			"cluster-preferred-endpoint-type hostname" ${TLS[@]+"${TLS[@]}"}
		bus_conf "cluster-enabled yes"
	} >"$WORK/$port/node.conf"
	launch_node "$port"
	wait_for 60 "server on port $port answers" ask "$port" ping ||
		bail "server on port $port starts" "$(last_words "$WORK/$port")"
done
masters=("127.0.0.1:${CLUSTER[0]}" "127.0.0.1:${CLUSTER[1]}" "127.0.0.1:${CLUSTER[2]}")
ask "${CLUSTER[0]}" --cluster create "${masters[@]/127.0.0.1/localhost}" --cluster-yes >create.log 2>&1
ask "${CLUSTER[3]}" cluster meet 127.0.0.1 "${CLUSTER[0]}" >/dev/null
FIRST=$(ask "${CLUSTER[0]}" cluster myid)
knows_first() { ask "${CLUSTER[3]}" cluster nodes | grep -q "^$FIRST .* master "; }
wait_for 60 "the fourth one knows the first" knows_first || bail "the fourth one knows the first"
ask "${CLUSTER[3]}" cluster replicate "$FIRST" >/dev/null
is_linked() { ask "${CLUSTER[3]}" info replication | grep -q master_link_status:up; }
wait_for 60 "it is linked" is_linked || bail "it is linked"
names_are_known() {
	for port in "${CLUSTER[@]}"; do
		[ "$(ask "$port" cluster nodes | grep -c ",localhost")" = 4 ] || return
		ask "$port" cluster info | grep -q cluster_state:ok || return
	done
}
wait_check 60 "all nodes announce a host name" names_are_known

REDOUBT_TLS=(${CLI_TLS[@]+--tls --cacert "$WORK/ca.crt"})
cluster_says() {
	snapshot ${REDOUBT_TLS[@]+"${REDOUBT_TLS[@]}"} "localhost:${CLUSTER[1]}" && jq -r "$1" "$JSON"
}
wait_equal 60 "each is reached, by a certificate that has its name and not its address" "ok 4" \
	cluster_says '.deployments[0] | "\(.health) \([.nodes[] | select(.status == "up")] | length)"'

"$REDOUBT" -c /dev/null --pass-file "$PASS_FILE" ${REDOUBT_TLS[@]+"${REDOUBT_TLS[@]}"} --probe --events --format json \
	"localhost:${CLUSTER[1]}" >events 2>err &
EYE=$!
OTHER_PIDS+=("$EYE")
has_keys() { [ "$(for port in "${CLUSTER[@]:0:3}"; do ask "$port" --scan --pattern 'redoubt:probe:*'; done | sort -u | wc -l)" -ge 3 ]; }
wait_check 60 "the probe writes to each master" has_keys
is_master() { ask "${CLUSTER[3]}" role | head -1 | grep -q master; }
# One that is not through within 5 s is given up by the servers.
takes_over() { ask "${CLUSTER[3]}" cluster failover >/dev/null && wait_for 10 "it is master" is_master; }
check "the replica takes over" retry_for 90 "CLUSTER FAILOVER" takes_over
wait_check 60 "and redoubt sees it" grep -q '+role-changed' events
writes_there() { ask "${CLUSTER[3]}" --scan --pattern 'redoubt:probe:*' | grep -q . && is_master; }
wait_check 60 "the probe follows MOVED to a host name" writes_there
signal_child INT "$EYE"
wait_for 60 "redoubt ends" is_gone "$EYE"
outages() { jq -r 'select(.event == "-client-outage" or .event == "+client-outage") | .detail' events; }
# On a busy machine a write may take longer than the half second that a client waits, and that alone.
equal "and no client was refused or lost anything" "none" \
	"$(outages | grep -vE 'within 0\.5 s|, no acknowledged write lost' || echo none)"
finish
