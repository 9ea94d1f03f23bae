# shellcheck shell=bash disable=SC2034
# Containers for a live test that sourced lib.sh in a network namespace of its own: servers in another one, each with an
# address of its own and the usual port. Nothing leads there but the ports that `publish` makes here.

need_redoubt
[ -n "${REDOUBT_IN_NAMESPACE:-}" ] || skip_all "namespaces are not allowed here"
command -v tmux >/dev/null || skip_all "no tmux here"
{ command -v nsenter && command -v ip; } >/dev/null || skip_all "no nsenter or no ip here"
build_tool gate
GATE=$TOOL
declare -A GATE_PID ADDRESS # by port here; by name
JSON=$WORK/snapshot.json

# far_open: sets FAR_PID, where `far` goes and new servers are.
far_open() {
	unshare --net sleep 3600 </dev/null >/dev/null 2>&1 &
	FAR_PID=$!
	OTHER_PIDS+=("$FAR_PID")
	disown
	wait_for 60 "a namespace for the servers" far_is_another || bail "a namespace for the servers"
	far ip link set lo up
}

far() {
	nsenter --net="/proc/$FAR_PID/ns/net" "$@"
}

far_is_another() {
	[ "$(readlink "/proc/$FAR_PID/ns/net")" != "$(readlink /proc/self/ns/net)" ]
}
ip link set lo up
# Outgoing connections must not take a port that is published later.
echo "40000 60999" 2>/dev/null >/proc/sys/net/ipv4/ip_local_port_range || true
far_open

# far_node NAME ADDRESS [LINE...]: a data node on port 6379 there.
far_node() {
	local name=$1
	ADDRESS[$name]=$2
	far ip address add "$2/32" dev lo 2>/dev/null
	mkdir -p "$WORK/$name"
	printf '%s\n' "bind $2" "$(source_conf "$2")" "port 6379" "dir ." "logfile node.log" "requirepass $PASSWORD" \
		"masterauth $PASSWORD" 'save ""' "repl-diskless-sync-delay 0" "${@:3}" "$(bus_conf "${@:3}")" >"$WORK/$name/node.conf"
	far_start "$name"
}

# far_sentinel NAME ADDRESS MASTER MASTER_NAME [LINE...]
far_sentinel() {
	local name=$1
	ADDRESS[$name]=$2
	far ip address add "$2/32" dev lo 2>/dev/null
	mkdir -p "$WORK/$name"
	printf '%s\n' "bind $2" "$(source_conf "$2")" "port 26379" "dir ." "logfile node.log" "${SENTINEL_SECRETS[@]}" \
		"sentinel monitor $4 ${ADDRESS[$3]} 6379 2" "sentinel auth-pass $4 $PASSWORD" \
		"sentinel down-after-milliseconds $4 2000" "sentinel failover-timeout $4 10000" "${@:5}" >"$WORK/$name/node.conf"
	far_start "$name" --sentinel
}

far_start() {
	local name=$1
	NODE_NETWORK=/proc/$FAR_PID/ns/net launch_node "$@"
	wait_for 30 "$name answers" far_answers "$name" ||
		bail "$name starts" "$(last_words "$WORK/$name")"
}

# far_cli NAME COMMAND...
far_cli() {
	local name=$1 port=6379 password=$PASSWORD
	shift
	grep -q '^port 26379' "$WORK/$name/node.conf" && port=26379 password=$SENTINEL_PASSWORD
	REDISCLI_AUTH=$password far timeout 10 "$REDIS_CLI" -h "${ADDRESS[$name]}" -p "$port" "$@"
}

far_answers() {
	[ "$(far_cli "$1" ping)" = PONG ]
}

# open_gate PORT KIND ARGUMENT...: from here on PORT of 127.0.0.1 leads there, as tests/tools/gate.c says; what led there
# before is cut off. Proxies note in "asked" what they were asked for.
open_gate() {
	close_gate "$1"
	"$GATE" "$2" "$1" "$FAR_PID" "${@:3}" >>"$WORK/asked" &
	GATE_PID[$1]=$!
	OTHER_PIDS+=($!)
	disown
	wait_for 60 "port $1 is there" eval "! port_is_free $1"
}

# publish PORT NAME [ITS_PORT]: PORT leads to that server.
publish() {
	local port=6379
	grep -q '^port 26379' "$WORK/$2/node.conf" && port=26379
	open_gate "$1" port "${ADDRESS[$2]}:${3:-$port}"
}

close_gate() {
	local gate
	[ -n "${GATE_PID[$1]:-}" ] || return 0
	gate=$(identity "${GATE_PID[$1]}")
	signal_child KILL "${GATE_PID[$1]}"
	wait_for 60 "port $1 is gone" is_gone "$gate"
	unset "GATE_PID[$1]"
}

# far_is_settled SENTINEL MASTER_NAME: it knows two replicas and two peers, and who they are.
far_is_settled() {
	[ "$(far_cli "$1" sentinel master "$2" | grep -A1 -E '^num-(slaves|other-sentinels)$' | grep -c '^2$')" = 2 ] &&
		[ "$(far_cli "$1" sentinel replicas "$2" | grep -A1 '^runid' | grep -c '[0-9a-f]\{40\}')" = 2 ]
}

snapshot() {
	redoubt --once --format json "$@" >"$JSON" 2>"$WORK/err"
	jq -e . "$JSON" >/dev/null
}

j() {
	jq -r "$1" "$JSON"
}

# says FILTER TARGET...: a new snapshot, and that of it.
says() {
	local filter=$1
	shift
	snapshot "$@" && j "$filter"
}
