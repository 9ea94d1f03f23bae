# shellcheck shell=bash disable=SC2317
# The servers of the manual's examples. The hosts db1 to db3 (10.0.0.1 to 10.0.0.3) are network namespaces, and the examples
# run on the host ops (10.0.0.100). A server is named like db1:6379. The functions of lib.sh that take a name, such as
# kill_node, restart_node and pause_node, accept that name.

HOSTS=(db1 db2 db3)
DATA_CONF=()     # more lines for each data node that is started from now on
SENTINEL_CONF=() # and for each Sentinel
DOWN_AFTER_MS=5000
CLI_OPTIONS=() # for `at`, such as --user

create_hosts() {
	local host
	echo ops >/proc/sys/kernel/hostname || hostname ops
	printf '%s\n' "127.0.0.1 localhost" "10.0.0.100 ops" >/etc/hosts
	printf '%s\n' "link set lo up" "link add lan up type bridge" "address add 10.0.0.100/24 dev lan" | ip -batch - || return
	for host in "${HOSTS[@]}"; do add_host "$host" || return; done
}

# add_host dbN
add_host() {
	echo "$(ip_of "$1") $1" >>/etc/hosts
	printf '%s\n' "netns add $1" "link add $1 up master lan type veth peer name eth0 netns $1" | ip -batch - &&
		printf '%s\n' "link set lo up" "link set eth0 up" "address add $(ip_of "$1")/24 dev eth0" | on "$1" ip -batch -
}

ip_of() {
	echo "10.0.0.${1#db}"
}

# on HOST COMMAND...
on() {
	nsenter "--net=/run/netns/$1" "${@:2}"
}

# cut_off HOST, reconnect HOST: from the other servers. The examples still reach all hosts.
cut_off() {
	route_to_peers add "$1"
}

reconnect() {
	route_to_peers del "$1"
}

route_to_peers() {
	local peer
	for peer in "${HOSTS[@]}"; do
		[ "$peer" != "$2" ] || continue
		on "$2" ip route "$1" blackhole "$(ip_of "$peer")"
		on "$peer" ip route "$1" blackhole "$(ip_of "$2")"
	done
}

# at SERVER COMMAND...: redis-cli on the server's Unix socket, with its requirepass.
at() {
	local password
	password=$(sed -n 's/"//g; s/^requirepass //p' "$WORK/$1/node.conf" | tail -n 1)
	env -u REDISCLI_AUTH ${password:+"REDISCLI_AUTH=$password"} timeout 20 "$REDIS_CLI" -s "$WORK/$1/$TILT_SOCKET" "${CLI_OPTIONS[@]}" "${@:2}"
}

# replies SERVER REGEX COMMAND...
replies() {
	[[ $(at "$1" "${@:3}") =~ $2 ]]
}

# await_reply SERVER REGEX COMMAND...
await_reply() {
	wait_for 90 "$1 replies /$2/ to ${*:3}" replies "$@"
}

# start_server SERVER [LINE...]: its files are in /etc/redis/HOST-PORT.
start_server() {
	local directory=/etc/redis/${1/:/-}
	mkdir -p "$directory"
	ln -sfn "$directory" "$WORK/$1"
	printf '%s\n' "port ${1#*:}" "protected-mode no" "logfile node.log" "unixsocket $TILT_SOCKET" "${@:2}" >"$directory/node.conf"
	bus_conf "${@:2}" >>"$directory/node.conf"
	restart_server "$1"
}

# restart_server SERVER: after kill_node, with the files that it has left.
restart_server() {
	local options=()
	[[ $1 != *:26379 ]] || options=(--sentinel)
	NODE_NETWORK=/run/netns/${1%:*} launch_node "$1" "${options[@]}"
	await_reply "$1" PONG ping
}

start_data_node() {
	start_server "$1" "appendonly yes" "repl-diskless-sync-delay 0" "${@:2}" "${DATA_CONF[@]}"
}

# await_replica SERVER: until it has its master's data.
await_replica() {
	await_reply "$1" master_link_status:up info replication
}

# use_passwords: before the servers start. The examples find both passwords in the environment.
use_passwords() {
	DATA_CONF+=("requirepass $PASSWORD" "masterauth $PASSWORD")
	SENTINEL_CONF+=("${SENTINEL_SECRETS[@]}" "sentinel auth-pass mymaster $PASSWORD")
	export REDISCLI_AUTH=$PASSWORD REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD
}

# use_password_files DIRECTORY: the same, but the passwords are in redis.pass and sentinel.pass there.
use_password_files() {
	use_passwords
	mkdir -p "$1"
	(umask 077 && echo "$REDISCLI_AUTH" >"$1/redis.pass" && echo "$REDOUBT_SENTINEL_AUTH" >"$1/sentinel.pass")
	unset REDISCLI_AUTH REDOUBT_SENTINEL_AUTH
}

# fill SERVER: 1,000 keys.
fill() {
	seq -f 'set user:%g x' 1000 | at "$1" >/dev/null
}

# stage_replication: the master db1:6379, with the replicas db2:6379 and db3:6379.
stage_replication() {
	start_data_node db1:6379
	fill db1:6379
	start_data_node db2:6379 "replicaof 10.0.0.1 6379"
	start_data_node db3:6379 "replicaof 10.0.0.1 6379"
	await_replica db2:6379
	await_replica db3:6379
	await_reply db1:6379 'state=online.*state=online' info replication
}

# stage_sentinel: the same as mymaster, with a Sentinel on each host.
stage_sentinel() {
	local host
	stage_replication
	for host in "${HOSTS[@]}"; do
		start_server "$host:26379" "sentinel monitor mymaster 10.0.0.1 6379 2" \
			"sentinel down-after-milliseconds mymaster $DOWN_AFTER_MS" "${SENTINEL_CONF[@]}"
		at "$host:26379" sentinel debug info-period 1000 publish-period 500 >/dev/null
	done
	for host in "${HOSTS[@]}"; do
		await_reply "$host:26379" slaves=2,sentinels=3 info sentinel
		await_reply "$host:26379" 'master-link-status.ok.*master-link-status.ok' sentinel replicas mymaster
	done
}

# stage_cluster: a master on port 7001 of each host, whose replica is on port 7002 of the next host.
stage_cluster() {
	local i server slots=(0 5461 10923 16384) servers=(db{1,2,3}:{7001,7002})
	for server in "${servers[@]}"; do
		start_data_node "$server" "cluster-enabled yes" "cluster-node-timeout $DOWN_AFTER_MS"
	done
	for i in 1 2 3; do
		at "db$i:7001" cluster set-config-epoch "$i"
		# shellcheck disable=SC2046 # a word for each slot
		at "db$i:7001" cluster addslots $(seq "${slots[i - 1]}" $((slots[i] - 1)))
	done >/dev/null
	for server in "${servers[@]}"; do
		printf 'cluster meet %s\n' 10.0.0.{1,2,3}" "{7001,7002} | at "$server" >/dev/null
	done
	for i in 1 2 3; do await_reply "db$((i % 3 + 1)):7002" OK cluster replicate "$(at "db$i:7001" cluster myid)"; done
	for server in "${servers[@]}"; do
		await_reply "$server" 'slave.*slave.*slave' cluster nodes
		await_reply "$server" cluster_state:ok cluster info
	done
	for i in 1 2 3; do
		await_replica "db$i:7002"
		fill "db$i:7001"
	done
}
