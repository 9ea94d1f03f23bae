#!/bin/bash
# Servers that announce addresses to which nothing leads from here, as in containers: only published ports do.
# The targets, each such a port, are recognised as the members that the servers list.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh

. "$(dirname "$0")/containers/namespace.sh" --net --mount
. "$(dirname "$0")/lib.sh"
REWRITE=try
. "$(dirname "$0")/containers/far.sh"

EVENTS=$WORK/events
nodes() { # ADDRESS STATUS, in the order of addresses
	j '[.deployments[].nodes[] | "\(.addr) \(.status)"] | sort | join(", ")'
}
known_nodes() {
	snapshot "$@" && nodes
}
master_is() { # the master that --once names is that one, and can be reached
	[ "$(says '.deployments[0] | .masters[0].addr as $m | .nodes[] | select(.addr == $m) | "\(.addr) \(.status)"' \
		"${@:2}")" = "$1 up" ]
}

# --- Sentinels -----------------------------------------------------------------------------------------

far_node a 172.18.0.2
far_node b 172.18.0.3 "replicaof 172.18.0.2 6379"
far_node c 172.18.0.4 "replicaof 172.18.0.2 6379"
far_node stranger 172.18.0.9 # whose turn comes when it has run for a while
for i in 1 2 3; do
	far_sentinel "s$i" "172.18.0.1$i" a mymaster
done
for i in 1 2 3; do
	wait_for 60 "s$i sees all" far_is_settled "s$i" mymaster || bail "s$i sees all"
done
publish 26379 s1
publish 26380 s2
publish 26381 s3
publish 6379 a
publish 6380 b
publish 6381 c
DATA="172.18.0.2:6379 up, 172.18.0.3:6379 up, 172.18.0.4:6379 up"
ALL=(localhost:26379 localhost:26380 localhost:26381 localhost:6379 localhost:6380 localhost:6381)

FOUR=(localhost:26379 localhost:6379 localhost:6380 localhost:6381)
known_by_four() {
	known_nodes "${FOUR[@]}" |
		sed 's/^\(172.18.0.1[23][^,]*, 172.18.0.1[23][^,]*\), \(172.*\), \(localhost.*\)/\2, \1, \3/'
}
IS_WELL='"\(.deployments | length) \(.health)"'
names_the_two() {
	redoubt --once "${FOUR[@]}" |
		grep "172.18.0.1[23]:26379 .*172.18.0.1[23]:26379 .*--map"
}
wait_equal 60 "one Sentinel and three servers are who the Sentinel lists, and nobody twice" \
	"$DATA, 172.18.0.12:26379 unreachable, 172.18.0.13:26379 unreachable, localhost:26379 up" known_by_four
wait_equal 60 "it is one deployment, and well" "1 ok" says "$IS_WELL" "${FOUR[@]}"
wait_check 60 "the two without a way in are named, with what would help" names_the_two
wait_equal 60 "all six are found, the last first" \
	"172.18.0.11:26379 up, 172.18.0.12:26379 up, 172.18.0.13:26379 up, $DATA" \
	known_nodes localhost:6381 localhost:6380 localhost:26381 localhost:26380 localhost:26379 localhost:6379
publish 6399 a
wait_equal 60 "one server by two ports is one" 6 says '[.deployments[].nodes[]] | length' localhost:6399 "${ALL[@]}"
close_gate 6399

# --- ports of pods --------------------------------------------------------------------------------------

mkdir -p "$WORK/bin"
cat >"$WORK/bin/kubectl" <<'END'
#!/bin/bash
# A kubectl whose user may only list pods and forward their ports. A pod is named after its address.
case $* in
*"get pods"*)
	exec jq -n '{items: [2, 3, 4, 11, 12, 13 | {metadata: {name: "\(.)", namespace: "default", uid: "\(.)"},
		spec: {containers: [{name: "main", ports: [{containerPort: (if . < 10 then 6379 else 26379 end)}]}]},
		status: {phase: "Running", podIP: "172.18.0.\(.)"}}]}'
	;;
*port-forward*) pod=${*: -2:1} port=$((17000 + $$ % 9000)) ;;
*) exit 1 ;;
esac
# The first one ends at once, as each does whose server drops a connection.
[ -e "$ENDED" ] || { : >"$ENDED"; exit 1; }
echo "$port" >"$ENDED"
{
	while kill -0 $$ && ! (: <"/dev/tcp/127.0.0.1/$port"); do sleep 0.1; done 2>/dev/null
	echo "Forwarding from 127.0.0.1:$port -> 0"
} &
exec "$GATE" port "$port" "$FAR_PID" "172.18.0.${pod#pod/}${*: -1}"
END
printf '#!/bin/sh\nexec "%s" "$@"\n' "$REDOUBT" >"$WORK/bin/redoubt"
chmod +x "$WORK"/bin/*
forward() {
	rm -f "$WORK/ended"
	ENDED=$WORK/ended GATE=$GATE FAR_PID=$FAR_PID PATH=$WORK/bin:$PATH "$SRC/contrib/kubernetes/kubectl-redoubt" \
		--no-secret -l app=redis --port 6379 --port 26379 -- \
		--pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --once --format json >"$JSON"
	nodes
}
wait_equal 120 "forwarded ports of pods" \
	"172.18.0.11:26379 up, 172.18.0.12:26379 up, 172.18.0.13:26379 up, $DATA" forward
wait_check 60 "they end with it" port_is_free "$(cat "$WORK/ended")"

start_events "$EVENTS" "${ALL[@]}"
watcher_start "${ALL[@]}"
# is_up ADDRESS ROLE: a filter.
is_up() {
	echo "node(\"$1\") | .role == \"$2\" and .status == \"up\""
}
expect_fact "a running redoubt has the announced addresses" "$(is_up 172.18.0.2:6379 master)"
expect_fact "and none of those that were given" 'all(.nodes[]; .addr | startswith("172.18.0."))'

# By both, and for a while.
is_watched_twice() {
	[ "$(far_cli b client list type normal | grep ' name=redoubt ' | grep -Ec ' age=([2-9]|[1-9][0-9]+) ')" -ge 2 ]
}
wait_for 60 "b is watched" is_watched_twice
# A restart: its port leads to another process, which is the same member.
kill_node b
far_start b
wait_check 60 "a restart is told as one" saw_event "$EVENTS" +restarted
wait_check 60 "and the member is there again" eval '[[ $(known_nodes "${ALL[@]}") == *"$DATA" ]]'

# --- failovers through four ports: one Sentinel and the servers

for i in 1 2 3; do
	wait_for 60 "s$i sees all" far_is_settled "s$i" mymaster || bail "s$i sees all"
done
# Its Sentinels connect to one that was restarted some seconds later.
wait_equal 60 "all replicas can be promoted" 0 \
	says '[.deployments[].masters[].forecast.excluded[]] | length' "${ALL[@]}"
MASTER=$(far_cli s1 sentinel get-master-addr-by-name mymaster | paste -sd:)
watcher_stop
watcher_start "${FOUR[@]}"
expect_fact "they show the whole set" "$(is_up 172.18.0.2:6379 master)"
switch_over() {
	redoubt --yes --switchover "$@" >"$WORK/switchover" 2>&1
}
unhurried "$WORK/switchover" switch_over mymaster --to 172.18.0.3:6379 "${FOUR[@]}"
equal "a planned failover by the published ports" "0 172.18.0.2:6379 172.18.0.3:6379" \
	"$? $MASTER $(far_cli s1 sentinel get-master-addr-by-name mymaster | paste -sd:)"
check "which names the announced addresses" eval 'grep -q "172.18.0.3:6379" "$WORK/switchover" && ! grep -q localhost:63 "$WORK/switchover"'
sed 's/^/# /' "$WORK/switchover"
expect_fact "the running redoubt has the new master" 'master.addr == "172.18.0.3:6379"'

kill_node b
expect_fact "its crash: another one takes over" 'master.addr | IN("172.18.0.2:6379", "172.18.0.4:6379")' 120
new_master() { far_cli s1 sentinel get-master-addr-by-name mymaster | paste -sd:; }
wait_check 60 "and can be reached" eval 'master_is "$(new_master)" "${FOUR[@]}"'
far_start b
wait_check 60 "all are back under their addresses" eval '[[ $(known_nodes "${ALL[@]}") == *"$DATA" ]]'

# --- a port that leads to another server

wait_for 60 "it runs for longer than the port is cut" eval '[ "$(far_cli stranger info server | tr -d "\r" | sed -n "s/^uptime_in_seconds://p")" -ge 4 ]'
publish 6381 stranger
expect_fact "a port that leads to another server by now: the member is without a way in" \
	'node("172.18.0.4:6379") | .status == "unreachable" and .error != null'
told() { jq -e -n 'first(inputs | select(.event == "+link-lost" and .addr == "172.18.0.4:6379"
	and (.detail | contains("localhost:6381"))))' "$EVENTS"; }
wait_check 60 "that is an event" told
publish 6381 c
back() { jq -e -n 'first(inputs | select(.event == "-link-lost" and .addr == "172.18.0.4:6379"))' "$EVENTS"; }
wait_check 60 "and back" back
expect_fact "it has its way in again" 'node("172.18.0.4:6379").status == "up"'
watcher_stop

# --- two sets ------------------------------------------------------------------------------------------

# Elsewhere the same addresses are other servers: the second set has a section of its own.
FIRST_PID=$FAR_PID
far_open
far_node a2 172.18.0.2
far_node b2 172.18.0.3 "replicaof 172.18.0.2 6379"
far_sentinel t1 172.18.0.11 a2 other
publish 36379 a2
publish 36380 b2
publish 36390 t1
printf '%s\n' '[deployment one]' "targets = ${ALL[*]}" "pass-file = $PASS_FILE" "sentinel-pass-file = $SENTINEL_PASS_FILE" \
	'[deployment two]' 'targets = localhost:36390 localhost:36379 localhost:36380' "pass-file = $PASS_FILE" \
	"sentinel-pass-file = $SENTINEL_PASS_FILE" >"$WORK/two.conf"
two_sets() {
	"$REDOUBT" -c "$WORK/two.conf" --once --format json >"$JSON"
	j '.deployments | map("\(.name): \([.nodes[] | select(.status == "up")] | length) up of \(.nodes | length)") | join(", ")'
}
wait_equal 60 "two sets with the same addresses" "one: 6 up of 6, two: 3 up of 3" two_sets
for name in a2 b2 t1; do kill_node "$name"; done
FAR_PID=$FIRST_PID

# --- with TLS --------------------------------------------------------------------------------------------

if command -v openssl >/dev/null && server_has 600; then
	openssl req -x509 -newkey rsa:2048 -nodes -keyout "$WORK/tls.key" -out "$WORK/tls.crt" -days 2 -subj /CN=localhost \
		-addext subjectAltName=DNS:localhost 2>/dev/null
	SECURE=("tls-cert-file $WORK/tls.crt" "tls-key-file $WORK/tls.key" "tls-ca-cert-file $WORK/tls.crt" "tls-auth-clients no")
	far_node e1 172.18.3.2 "tls-port 6390" "${SECURE[@]}"
	far_node e2 172.18.3.3 "replicaof 172.18.3.2 6379" "tls-port 6390" "${SECURE[@]}"
	far_sentinel e3 172.18.3.4 e1 secure "tls-port 26390" "${SECURE[@]}"
	publish 8390 e1 6390
	publish 8391 e2 6390
	publish 8392 e3 26390
	wait_equal 60 "with TLS" "172.18.3.2:6379 up, 172.18.3.3:6379 up, localhost:8392 up" \
		known_nodes --tls --cacert "$WORK/tls.crt" localhost:8390 localhost:8391 localhost:8392
	for name in e1 e2 e3; do kill_node "$name"; done
fi

# --- a plain set ---------------------------------------------------------------------------------------

far_node p1 172.18.1.2
far_node p2 172.18.1.3 "replicaof 172.18.1.2 6379"
far_node p3 172.18.1.4 "replicaof 172.18.1.2 6379"
publish 7379 p1
publish 7380 p2
publish 7381 p3
PLAIN=(localhost:7381 localhost:7379 localhost:7380)
if server_has 602; then
	wait_equal 60 "a plain set: each tells its own address" \
		"172.18.1.2:6379 up, 172.18.1.3:6379 up, 172.18.1.4:6379 up" known_nodes "${PLAIN[@]}"
	wait_equal 60 "which is one set, and well" "1 ok" says "$IS_WELL" "${PLAIN[@]}"
	recorded_nodes() {
		rm -f "$WORK/record"
		redoubt --once --record "$WORK/record" "${PLAIN[@]}" >/dev/null
		"$REDOUBT" --replay "$WORK/record" --once --format json >"$JSON"
		nodes
	}
	wait_equal 60 "a recording has that, too" "172.18.1.2:6379 up, 172.18.1.3:6379 up, 172.18.1.4:6379 up" recorded_nodes
	unhurried "$WORK/switchover" switch_over 172.18.1.2:6379 --to 172.18.1.4:6379 "${PLAIN[@]}"
	equal "a planned failover there" "0 master" "$? $(far_cli p3 role | head -n 1)"
	sed 's/^/# /' "$WORK/switchover"
fi
for name in p1 p2 p3; do kill_node "$name"; done

# --- a cluster -----------------------------------------------------------------------------------------

CLUSTER=()
for i in 1 2 3 4 5 6; do
	far_node "c$i" "172.18.2.$i" "cluster-enabled yes" "cluster-node-timeout 2000"
	publish "700$i" "c$i"
	CLUSTER+=("localhost:700$i")
done
REDISCLI_AUTH=$PASSWORD far timeout 120 "$REDIS_CLI" --cluster create 172.18.2.{1..6}:6379 --cluster-replicas 1 --cluster-yes \
	>"$WORK/create.log" 2>&1 || bail "the cluster is created" "$(tail -n 5 "$WORK/create.log")"
C_ALL=$(printf '172.18.2.%s:6379 up, ' 1 2 3 4 5 6)
wait_equal 60 "a cluster: its nodes by their ids" "${C_ALL%, }" known_nodes "${CLUSTER[@]}"
wait_equal 60 "it is one, and well" "1 ok" says '"\(.deployments | length) \(.health)"' "${CLUSTER[@]}"
wait_equal 60 "each master has its slots" 3 \
	says '[.deployments[].shards[] | select((.master.addr | startswith("172.")) and (.slots | map(.[1] - .[0] + 1) | add | IN(5461, 5462)))] | length' \
	"${CLUSTER[@]}"
kill_node c1
is_covered() { [[ $(far_cli c2 cluster info | tr -d '\r') == *cluster_state:ok* ]] && far_cli c2 cluster nodes | grep -q '172.18.2.1:.*fail'; }
wait_for 120 "another one takes over" is_covered
far_start c1
wait_equal 60 "after a failover and a restart as well" "${C_ALL%, }" known_nodes "${CLUSTER[@]}"
finish
