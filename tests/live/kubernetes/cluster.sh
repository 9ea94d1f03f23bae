# shellcheck shell=bash
# A real API server without a kubelet. The test starts each pod's servers itself, at the pod's address.

HERE=$SRC/tests/live/kubernetes

background() {
	setpriv --pdeathsig KILL "$@" </dev/null &
	OTHER_PIDS+=($!)
	disown
}

install_programs() {
	mkdir "$WORK/bin" "$WORK/ips" "$WORK/tmp"
	ln -s "$REDOUBT" "$WORK/bin/redoubt"
	ln -s "$SRC/contrib/kubernetes/kubectl-redoubt" "$WORK/bin"
	cat >"$WORK/bin/kubectl" <<-END
		#!/bin/bash
		[[ " \$* " == *" port-forward "* ]] || exec "$TEST_KUBERNETES/kubectl" "\$@"
		pod=\${*: -2:1} port=\${*: -1}
		ip=\$(cat "$WORK/ips/\${pod#pod/}") && exec python3 "$HERE/port_forward.py" "\$ip" "\${port#:}"
	END
	chmod +x "$WORK/bin/kubectl"
	export PATH=$WORK/bin:$PATH TMPDIR=$WORK/tmp NO_PROXY='*' no_proxy='*'
}

start_api_server() {
	openssl genrsa -out "$WORK/accounts.key" 2048 2>/dev/null
	echo 'test-token,admin,1,system:masters' >"$WORK/tokens"
	background "$TEST_KUBERNETES/etcd" --data-dir "$WORK/etcd" --unsafe-no-fsync >"$WORK/etcd.log" 2>&1
	background "$TEST_KUBERNETES/kube-apiserver" --etcd-servers http://127.0.0.1:2379 --cert-dir "$WORK/certs" \
		--bind-address 127.0.0.1 --advertise-address 10.0.0.1 --service-cluster-ip-range 10.96.0.0/16 \
		--token-auth-file "$WORK/tokens" --authorization-mode RBAC --disable-admission-plugins ServiceAccount \
		--service-account-key-file "$WORK/accounts.key" --service-account-signing-key-file "$WORK/accounts.key" \
		--service-account-issuer test >"$WORK/api.log" 2>&1
	jq -n --arg ca "$WORK/certs/apiserver.crt" '{"current-context": "test",
		clusters: [{name: "test", cluster: {server: "https://127.0.0.1:6443", "certificate-authority": $ca}}],
		users: [{name: "admin", user: {token: "test-token"}}],
		contexts: [{name: "test", context: {cluster: "test", user: "admin"}}]}' >"$KUBECONFIG"
	wait_for 180 "the API server" kubectl get --raw /readyz || bail "the API server starts" "$(tail -n 5 "$WORK/api.log")"
}

k() {
	kubectl -n "$LAYOUT" "$@" >/dev/null || bail "kubectl $*"
}

manifests() {
	PASSWORD=$PASSWORD SENTINEL_PASSWORD=$SENTINEL_PASSWORD python3 "$HERE/layouts.py" "$1"
}

# use_layout LAYOUT: POD and SENTINEL_POD are followed by -0, -1 and -2.
use_layout() {
	LAYOUT=$1 SENTINEL_AUTH='' MASTER_LABEL=''
	case $1 in
	bitnami) POD=cache-redis-node SENTINEL_POD=$POD NET=10.1 SENTINEL_AUTH=$PASSWORD MASTER_LABEL=isMaster=true ;;
	redis-ha) POD=cache-redis-ha-server SENTINEL_POD=$POD NET=10.2 SENTINEL_AUTH=$SENTINEL_PASSWORD ;;
	ot) POD=cache SENTINEL_POD=cache-s NET=10.3 MASTER_LABEL=redis-role=master ;;
	spotahome) POD=rfr-cache SENTINEL_POD=rfs-cache-5d9c7 NET=10.4 MASTER_LABEL=redisfailovers-role=master ;;
	esac
}

ip_of() {
	cat "$WORK/ips/$1"
}

announced() {
	case $LAYOUT in
	bitnami) echo "$1.cache-redis-headless.bitnami.svc.cluster.local" ;;
	redis-ha) echo "10.96.0.1${1##*-}" ;;
	*) ip_of "$1" ;;
	esac
}

# assign_address POD IP
assign_address() {
	local others
	echo "$2" >"$WORK/ips/$1"
	if [ "$LAYOUT" = bitnami ]; then
		others=$(grep -vF " $1." "$TEST_HOSTS_FILE")
		# Overwritten in place with the same or a greater length, so that no Sentinel reads an empty file.
		printf '%s\n%s %s\n' "$others" "$2" "$(announced "$1")" 1<>"$TEST_HOSTS_FILE"
	fi
	k patch pod "$1" --subresource=status --type=merge -p "$(jq -n --arg ip "$2" \
		'{status: {phase: "Running", podIP: $ip, podIPs: [{ip: $ip}], conditions: [{type: "Ready", status: "True"}]}}')"
}

# configure POD PORT LINE...
configure() {
	local bind
	bind=$(ip_of "$1")
	[ "$LAYOUT" != redis-ha ] || bind+=" $(announced "$1")"
	mkdir -p "$WORK/$1.$2"
	printf '%s\n' "bind $bind" "port $2" "protected-mode no" "logfile node.log" "${@:3}" >"$WORK/$1.$2/node.conf"
}

run_server() {
	local role=()
	[ "$1" = "$POD-0" ] || role=("replicaof $(announced "$POD-0") 6379")
	configure "$1" 6379 "requirepass $PASSWORD" "masterauth $PASSWORD" 'save ""' "repl-diskless-sync-delay 0" \
		"replica-announce-ip $(announced "$1")" "${role[@]}"
	launch_node "$1.6379"
}

run_sentinel() {
	configure "$1" 26379 "${SENTINEL_AUTH:+requirepass $SENTINEL_AUTH}" "sentinel myid $(sha1sum <<<"$1" | cut -c -40)" \
		"sentinel resolve-hostnames yes" "sentinel announce-hostnames yes" "sentinel announce-ip $(announced "$1")" \
		"sentinel monitor mymaster $(announced "$POD-0") 6379 2" "sentinel auth-pass mymaster $PASSWORD" \
		"sentinel down-after-milliseconds mymaster 20000"
	launch_node "$1.26379" --sentinel
	wait_for 60 "Sentinel $1" pod_sentinel "$1" sentinel debug info-period 500 publish-period 200
}

pod_cli() {
	REDISCLI_AUTH=$PASSWORD timeout 10 "$REDIS_CLI" -h "$(ip_of "$1")" "${@:2}"
}

pod_sentinel() {
	REDISCLI_AUTH=$SENTINEL_AUTH timeout 10 "$REDIS_CLI" -h "$(ip_of "$1")" -p 26379 "${@:2}" 2>/dev/null
}

run_haproxy() {
	cat >"$WORK/haproxy.cfg" <<-END
		listen master
		bind $NET.2.10:6379
		timeout check 20s
		option tcp-check
		tcp-check send "AUTH $PASSWORD\\r\\nINFO replication\\r\\nQUIT\\r\\n"
		tcp-check expect string role:master
	END
	printf 'server %s 10.96.0.1%s:6379 check inter 500 fall 1 rise 1\n' 0 0 1 1 2 2 >>"$WORK/haproxy.cfg"
	background haproxy -db -n 100 -f "$WORK/haproxy.cfg" >"$WORK/haproxy.log" 2>&1
	assign_address cache-redis-ha-haproxy-0 "$NET.2.10"
}

deploy() {
	local i
	k create namespace "$LAYOUT"
	k create --validate=false -f <(manifests "$LAYOUT")
	for i in 0 1 2; do
		assign_address "$POD-$i" "$NET.0.1$i"
		run_server "$POD-$i"
	done
	for i in 0 1 2; do
		[ "$SENTINEL_POD" = "$POD" ] || assign_address "$SENTINEL_POD-$i" "$NET.1.1$i"
		run_sentinel "$SENTINEL_POD-$i"
	done
	if [ "$MASTER_LABEL" ]; then k label pod "$POD-0" "$MASTER_LABEL"; else run_haproxy; fi
}

delete_pod() {
	kill_node "$1.6379"
	[ "$SENTINEL_POD" != "$POD" ] || kill_node "$1.26379"
	rm -r "$WORK/ips/$1" "$WORK/$1".*
	k delete pod "$1" --force 2>/dev/null
}

# recreate_pod POD IP WORKER
recreate_pod() {
	k create --validate=false -f <(manifests "$LAYOUT" |
		jq --arg pod "$1" --arg worker "$3" '.items[] | select(.metadata.name == $pod) | .spec.nodeName = $worker')
	assign_address "$1" "$2"
	run_server "$1"
	[ "$SENTINEL_POD" != "$POD" ] || run_sentinel "$1"
}
