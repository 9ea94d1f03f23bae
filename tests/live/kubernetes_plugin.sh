#!/bin/bash
# kubectl redoubt with a stand-in for kubectl, so that it runs everywhere. kubernetes.sh uses a real API server.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
for program in python3 tmux; do
	command -v "$program" >/dev/null || skip_all "no $program here"
done
server_has 602 || skip_all "host names and switchovers need Redis 6.2"

free_ports 3 # before TMPDIR changes, because it holds the port locks
export HERE=$SRC/tests/live/kubernetes PATH=$WORK/bin:$PATH TMPDIR=$WORK/tmp KUBE
PLUGIN=$SRC/contrib/kubernetes/kubectl-redoubt
mkdir "$WORK/bin" "$WORK/tmp"
ln -s "$HERE/fake_kubectl" "$WORK/bin/kubectl"

# Each call uses a new directory, because the helpers of earlier runs stay for some seconds.
use_layout() {
	local name
	KUBE=$(mktemp -d "$WORK/$1.XXXX")
	PASSWORD=$PASSWORD SENTINEL_PASSWORD=$SENTINEL_PASSWORD python3 "$HERE/layouts.py" "$1" >"$KUBE/all"
	jq '{metadata: {resourceVersion: "1"}, items: [.items | map(select(.kind == "Pod")) | to_entries[] | .value * {
		metadata: {namespace: "shop", uid: .value.metadata.name},
		status: {phase: "Running", podIP: "127.0.1.\(.key + 1)", conditions: [{type: "Ready", status: "True"}]}}]}' \
		"$KUBE/all" >"$KUBE/pods"
	jq '{metadata: {resourceVersion: "1"}, items: .items | map(select(.kind == "Service"))}' "$KUBE/all" >"$KUBE/services"
	for name in $(jq -r '.items[] | select(.kind == "Secret").metadata.name' "$KUBE/all"); do
		jq --arg name "$name" '.items[] | select(.kind == "Secret" and .metadata.name == $name) |
			{data: .stringData | map_values(@base64)}' "$KUBE/all" >"$KUBE/secret.$name"
	done
}

# --- the command line that redoubt receives ---

cat >"$WORK/bin/redoubt" <<'END'
#!/bin/bash
printf '%s\n' "$REDISCLI_AUTH" "$@" | grep -Ev '^--(proxy|nodes-file|server-logs)=' | paste -sd ' '
END
chmod +x "$WORK/bin/redoubt"

# passes LAYOUT EXPECTED ARG...
passes() {
	use_layout "$1"
	equal "$1: password, target and options" "$PASSWORD $2" "$("$PLUGIN" "${@:3}" 2>&1)"
}

DOMAIN=shop.svc.cluster.local
passes bitnami-cluster 127.0.1.1:6379 cache
passes argo-cd '127.0.1.1:26379 --endpoint=argocd-redis-ha-haproxy.shop.svc:6379'
passes valkey "cache-valkey-0.cache-valkey-headless.$DOMAIN:6379 --endpoint=cache-valkey.shop.svc:6379" cache
passes bitnami-replication \
	"cache-redis-master-0.cache-redis-headless.$DOMAIN:6379 --endpoint=cache-redis-master.$DOMAIN:6379 --tls" -- --tls
passes ot '127.0.1.4:26379 --endpoint=cache-master.shop.svc:6379 --no-keep-writes' \
	-nshop --user me --as-group a --as-group=b -v 9 --insecure-skip-tls-verify cache
equal "every kubectl receives the global flags, except -v" 0 "$(grep -cv -e \
	'--namespace=shop --user=me --as-group=a --as-group=b --insecure-skip-tls-verify=true' "$KUBE/calls")"
check "an operator that counts replicas is also detected with a selector" grep -e --no-keep-writes <("$PLUGIN" -l app)
check "a password argument is refused" grep 'process list' <("$PLUGIN" cache -- -a word 2>&1)

local_ports() {
	grep -Eo '[0-9] [0-9]+:[0-9]+$' "$KUBE/calls" | sort -k 2 | paste -sd ,
}
use_layout bitnami
"$PLUGIN" --no-secret -l app --first-port 100 --port 26379 --port 6379 >/dev/null
wait_equal 30 "--first-port numbers the local ports" \
	'0 100:26379,1 101:26379,2 102:26379,0 103:6379,1 104:6379,2 105:6379' local_ports

# --- real servers ---

ln -sf "$REDOUBT" "$WORK/bin/redoubt"
use_layout bitnami-replication
PODS=(cache-redis-{master-0,replicas-0,replicas-1})
# The servers must reach each other, so each pod has the address and port of its server.
jq --argjson ports "[${PORTS[0]}, ${PORTS[1]}, ${PORTS[2]}]" '.items |= [to_entries[] | .key as $i | .value |
	.status.podIP = "127.0.0.1" | .spec |= (del(.subdomain) | .nodeName = "worker-\($i)" |
	.containers[0].ports[0].containerPort = $ports[$i])]' "$KUBE/pods" >"$KUBE/new"
mv "$KUBE/new" "$KUBE/pods"
for i in 0 1 2; do
	echo "${PORTS[i]}" >"$KUBE/port.${PODS[i]}"
	start_node "${PORTS[i]}" "$([ "$i" = 0 ] || echo "replicaof 127.0.0.1 ${PORTS[0]}")"
done

# expect TEXT FILTER: about the running dashboard.
expect() {
	wait_check 90 "$1" recording_holds "$WORK/session.rec" "def pod(\$name): .nodes[] | select(.name == \"cache-redis-\" + \$name); $2"
}

touch "$KUBE/hung.${PODS[2]}"
screen_start 120x30 "$PLUGIN" cache -- --no-history --record "$WORK/session.rec"
check "the dashboard opens although a worker is down" wait_screen 'replicas-0' 90
equal "it did not wait for that port-forward to time out" 1 "$(grep -c "port-forward.*${PODS[2]}" "$KUBE/calls")"
expect "the dead worker is reported" 'pod("replicas-1").error // "" | test("kubectl: .*worker")'
rm "$KUBE/hung.${PODS[2]}"

touch "$KUBE/expired"
check "an expired credential is shown while the port-forwards still work" wait_screen 'kubectl: You must be logged in' 60
kill_node "${PORTS[1]}"
expect "a port-forward that cannot restart reports kubectl's error" 'pod("replicas-0").error // "" | test("must be logged in")'
restart_node "${PORTS[1]}"
rm "$KUBE/expired"
expect "a new login restores all connections" '[.nodes[] | select(.status == "up")] | length == 3'
screen_stop

# act ARG...: prints the exit status and the role of the chart's master.
act() {
	"$PLUGIN" cache -- --yes --timeout 10 --rewrite-config try "$@" >"$WORK/steps" 2>&1 </dev/null
	echo "$? $(info_field "${PORTS[0]}" replication role)"
}

wait_for 60 "healthy servers" "$PLUGIN" cache -- --once
equal "fixed roles: a switchover is refused" '9 master' "$(act --switchover "${PODS[0]}")"
equal "a drain is refused" '9 master' "$(act --drain worker-0)"
check "the refusal gives the reason and the override" grep 'fixes the roles.*--anyway' "$WORK/steps"
equal "--anyway drains the worker, but the Service stays behind" '8 slave' "$(act --drain worker-0 --anyway)"
equal "switching back needs no override" '0 master' \
	"$(act --switchover "127.0.0.1:$(info_field "${PORTS[0]}" replication master_port)" --to "${PODS[0]}")"

equal "scripts request no logs" 3 "$(grep -c ' logs ' "$KUBE/calls")"
echo 'error: no tunnel' >"$KUBE/error.${PODS[0]}"
cli "${PORTS[1]}" shutdown nosave
screen_start 200x60 "$PLUGIN" cache -- --no-history
check "a failed port-forward is announced" wait_screen 'kubectl: no tunnel \(cache' 90
screen_stop
# In a separate run, because a message about the logs would replace that one.
jq '.items[1].status.containerStatuses = [{name: "redis", restartCount: 1}]' "$KUBE/pods" >"$KUBE/new"
mv "$KUBE/new" "$KUBE/pods"
cp "$WORK/${PORTS[1]}/node.log" "$KUBE/log.${PODS[1]}.previous"
screen_start 200x60 "$PLUGIN" cache -- --no-history
wait_screen 'replicas-0' 90
screen_keys 5
check "the events include the log of a previous container" wait_screen '\+stopped .*replicas-0' 60
screen_stop

wait_check 90 "the plugin's processes end, and remove their files" rmdir "$WORK/tmp"
finish
