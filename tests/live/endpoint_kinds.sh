#!/bin/bash
# What can be behind an address: balancers, DNS names, HAProxy, proxies without INFO, and a Sentinel that announces loopback.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=containers/namespace.sh
. "$(dirname "$0")/containers/namespace.sh" --net --mount
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
# shellcheck source=endpoint/service.sh
. "$SRC/tests/live/endpoint/service.sh"
[ -n "${REDOUBT_IN_NAMESPACE:-}" ] || skip_all "no namespaces are allowed here"
{ ip link set lo up && ip address add 192.0.2.1/32 dev lo; } || skip_all "no address can be added"
: >"$WORK/hosts"
mount --bind "$WORK/hosts" /etc/hosts || skip_all "the hosts file cannot be replaced"

free_ports 6
A=${PORTS[0]} B=${PORTS[1]} SENTINEL=${PORTS[2]} SERVICE=${PORTS[3]} HAPROXY=${PORTS[4]} TWEMPROXY=${PORTS[5]}

# expect_once TEXT FILTER PORT: with that port as the endpoint.
expect_once() {
	wait_check 60 "$1" once_holds "$2" --endpoint "127.0.0.1:$3" "127.0.0.1:$A"
}

expect_proxy() {
	wait_check 60 "$1 as a target is named a proxy" once_holds "$(leads proxy) and (.summary | test(\"proxy\"))" "127.0.0.1:$2"
	expect_once "$1 as an endpoint raises no alert" "$(leads proxy) and (alert(\"endpoint\") | not)" "$2"
}

start_node "$A"
start_node "$B" "replicaof 127.0.0.1 $A"
wait_for 60 "the replica is linked" is_linked "$B"

route "$SERVICE" "$A" "$B"
expect_once "round robin" "$(leads several "$A" "$B") and .health == \"critical\"" "$SERVICE"
wait_check 60 "round robin as a target" once_holds '.endpoints[0].state == "several" and alert("endpoint")' "127.0.0.1:$SERVICE"
route "$SERVICE" "$A" "$SENTINEL"
expect_once "one of two backends is down" "$(leads intermittent "$A") and alert(\"endpoint\")" "$SERVICE"
route "$SERVICE"
expect_once "no backend" "$(leads unreachable) and .health == \"critical\"" "$SERVICE"
route "$SERVICE" envoy
expect_proxy "a stand-in for Envoy" "$SERVICE"

if command -v nutcracker >/dev/null; then
	printf '%s\n' "pool:" "  listen: 127.0.0.1:$TWEMPROXY" "  redis: true" "  redis_auth: $PASSWORD" "  servers:" \
		"   - 127.0.0.1:$A:1" >"$WORK/pool.yml"
	start_listener "$TWEMPROXY" nutcracker -c "$WORK/pool.yml" -a 127.0.0.1
	expect_proxy twemproxy "$TWEMPROXY"
else
	skip "twemproxy: nutcracker is not installed"
fi

if command -v haproxy >/dev/null; then
	cat >"$WORK/haproxy.cfg" <<-END
		global
		maxconn 100
		listen master
		bind 127.0.0.1:$HAPROXY
		option tcp-check
		tcp-check send "AUTH $PASSWORD\r\nINFO replication\r\n"
		tcp-check expect string role:master
		server a 127.0.0.1:$A check inter 1s
		server b 127.0.0.1:$B check inter 1s
	END
	start_listener "$HAPROXY" haproxy -db -f "$WORK/haproxy.cfg"
	expect_once "HAProxy" "$(leads master "$A") and (alert(\"endpoint\") | not)" "$HAPROXY"
else
	skip "HAProxy is not installed"
fi

# A second server on the master's port, so that the name alone decides.
"$REDIS_SERVER" --bind 127.0.0.2 --port "$A" --dir "$WORK" --save '' --requirepass "$PASSWORD" >/dev/null 2>&1 </dev/null &
OTHER_PIDS+=($!)
disown
echo "127.0.0.1 db.test" >"$WORK/hosts"
RESOLV_MULTI=on watcher_start --endpoint "db.test:$A" "127.0.0.1:$A"
expect_fact "a name leads to the master" "$(leads master "$A")"
echo "127.0.0.2 db.test" >"$WORK/hosts"
expect_fact "it changes to a foreign server" '.endpoints[0].state == "foreign" and alert("endpoint")'
echo "127.0.0.1 db.test" >>"$WORK/hosts"
expect_fact "it has two addresses" '.endpoints[0].state == "several"'
watcher_stop

SENTINEL_SECRETS+=("bind 127.0.0.1 192.0.2.1")
start_sentinel "$SENTINEL" "$A" 1 60000
wait_check 60 "a Sentinel sends remote clients to loopback" \
	once_holds '.health == "warning" and (.summary | test("loopback"))' "192.0.2.1:$SENTINEL"
wait_check 60 "that is fine for a local Sentinel" once_holds '.health == "ok"' "127.0.0.1:$SENTINEL"
echo "127.0.0.1 db.test" >"$WORK/hosts"
wait_check 60 "also under a name" once_holds '.health == "ok"' "db.test:$SENTINEL"
finish
