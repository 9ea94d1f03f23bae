# shellcheck shell=bash disable=SC2317,SC2034
# The deployments of roll.sh. Each KIND has start_KIND_deployment, which sets the variables below, run_KIND_applications, and
# judge_KIND FROM UNTIL, which writes to $WORK/judged.

DATA=() S=()       # ports
TARGETS='' NODES=0 # what redoubt is given, and how many data nodes it has to find
STEPS=0
declare -A ON_HOST # address: ports
SAVED=("appendonly yes" "appendfsync no" "rdbcompression no") # judge.py looks for tasks in the files

# The Sentinels have no password, as applications seldom know one.
SENTINEL_SECRETS=()
scli() {
	timeout 10 "$REDIS_CLI" -h 127.0.0.1 -p "$@"
}

version_at() {
	if [[ " ${S[*]} " == *" $1 "* ]]; then scli "$1" info server; else cli "$1" info server; fi | tr -d '\r' |
		sed -En 's/^(redis|valkey)_version://p' | tail -n 1
}

master_port() {
	local port
	for port in "${DATA[@]}"; do
		[ "$(info_field "$port" replication role)" != master ] || { echo "$port" && return; }
	done
}

has_replicas() {
	[ "$(cli "${DATA[0]}" info replication | grep -c '^slave.*state=online')" = 2 ]
}

# start_set HOST HOST HOST: every server listens at 127.0.0.1 as well, by which the tools reach it.
start_set() {
	local i hosts=("$@") lines
	free_ports 3
	DATA=("${PORTS[@]}") NODES=3
	for i in 0 1 2; do
		lines=("${SAVED[@]}" "bind 127.0.0.1 ${hosts[i]#127.0.0.1}" "replica-announce-ip ${hosts[i]}")
		[ "$i" = 0 ] || lines+=("replicaof $1 ${DATA[0]}")
		start_node "${DATA[i]}" "${lines[@]}"
		ON_HOST[${hosts[i]}]+=" ${DATA[i]}"
	done
	wait_for 60 "the replicas follow" has_replicas || bail "the replicas follow"
	cli "${DATA[0]}" xgroup create stream group 0 mkstream >/dev/null
}

# --- under Sentinels ----------------------------------------------------------------------------------

start_watched_set() {
	local i port hosts=("$@")
	start_set "$@"
	free_ports 3
	S=("${PORTS[@]}")
	for i in 0 1 2; do
		SENTINEL_SECRETS=("bind 127.0.0.1 ${hosts[i]#127.0.0.1}" "sentinel announce-ip ${hosts[i]}")
		start_sentinel "${S[i]}" "${DATA[0]}" 2 5000 "$1"
		ON_HOST[${hosts[i]}]+=" ${S[i]}"
	done
	[ "$LONG" ] || sentinels_hurry "${S[@]}"
	for port in "${S[@]}"; do
		wait_for 120 "the set settles" sentinel_is_settled "$port" 2 2 || bail "the set settles"
	done
	TARGETS="$1:${S[0]}, $2:${S[1]}"
}

start_sentinel_deployment() {
	start_watched_set 127.0.0.1 127.0.0.1 127.0.0.1
	STEPS=6
}

run_sentinel_applications() {
	if [ "$LONG" ]; then run_all; else run redis-py.write "$PYTHON" clients.py write; fi
}

judge_sentinel() {
	local master
	master=$(master_port)
	"$PYTHON" "$HERE/judge.py" "$FELT" "$1" "$2" "$master" "$WORK/$master" "$MOVES" >"$WORK/judged" 2>&1 || { cat "$WORK/judged" && false; }
}

start_hosts_deployment() {
	start_watched_set 127.0.0.1 127.0.0.2 127.0.0.3
	STEPS=3
}

run_hosts_applications() {
	run_all
}

judge_hosts() {
	judge_sentinel "$@"
}

# --- a cluster ----------------------------------------------------------------------------------------

start_cluster_deployment() {
	local port
	free_ports 6
	DATA=("${PORTS[@]}") NODES=6 STEPS=6 TARGETS=127.0.0.1:${PORTS[0]}
	CLUSTER_NODE_TIMEOUT=5000 start_cluster "${DATA[@]}"
	for port in "${DATA[@]}"; do
		cli "$port" config set save "3600 1" >/dev/null
		echo 'save 3600 1' >>"$WORK/$port/node.conf"
	done
	hear_something() { :; }
}

run_cluster_applications() {
	run redis-py.write "$PYTHON" ../roll/writer.py cluster
	if find_modules; then run ioredis.write node ../roll/writer.js; else skip "ioredis: no node here"; fi
}

judge_cluster() {
	"$PYTHON" "$SRC/tests/live/roll/writer.py" judge-cluster "$FELT" "$1" "$2" "$MOVES" >"$WORK/judged" 2>&1 ||
		{ cat "$WORK/judged" && false; }
}

# --- a plain set: its writer looks for the master itself ----------------------------------------------

start_plain_deployment() {
	start_set 127.0.0.1 127.0.0.1 127.0.0.1
	STEPS=3 TARGETS=127.0.0.1:${DATA[0]}
	hear_something() { :; }
}

run_plain_applications() {
	run redis-py.write "$PYTHON" ../roll/writer.py plain
}

judge_plain() {
	"$PYTHON" "$SRC/tests/live/roll/writer.py" judge-plain "$FELT" "$1" "$2" "$MOVES" >"$WORK/judged" 2>&1 ||
		{ cat "$WORK/judged" && false; }
}
