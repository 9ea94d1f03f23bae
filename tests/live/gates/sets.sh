# shellcheck shell=bash disable=SC2317,SC2034
# Deployments for the trials of --ok-to-stop and --wait-ready, on the hosts 127.0.0.1 to 127.0.0.3. Every server listens at the
# first one too, where the tools reach it.
# shellcheck source-path=SCRIPTDIR source=../lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need_redoubt
server_has 700 || skip_all "servers choose their source address from Redis 7.0 on"

declare -A HOST_OF=() FORM_OF=() # by port; the form is --sentinel or nothing
DATA=() S=() TARGETS=()
DOWN_AFTER_MS=15000 # nobody takes over by itself, however slow the machine is
# The Sentinels have no password, as applications seldom know one.
export REDISCLI_AUTH=$PASSWORD
scli() {
	env -u REDISCLI_AUTH timeout 10 "$REDIS_CLI" -h 127.0.0.1 -p "$@"
}

at() {
	echo "${HOST_OF[$1]}:$1"
}

# start_on NUMBER PORT [LINE...]
start_on() {
	local host=127.0.0.$1 port=$2
	shift 2
	HOST_OF[$port]=$host FORM_OF[$port]=
	start_node "$port" "bind 127.0.0.1 ${host#127.0.0.1}" "bind-source-addr $host" "save 3600 1" "$@"
}

# start_watcher NUMBER PORT MASTER_PORT
start_watcher() {
	local host=127.0.0.$1
	HOST_OF[$2]=$host FORM_OF[$2]=--sentinel
	mkdir -p "$WORK/$2"
	{
		common_conf "$2"
		printf '%s\n' "bind 127.0.0.1 ${host#127.0.0.1}" "sentinel announce-ip $host" \
			"sentinel monitor mymaster ${HOST_OF[$3]} $3 2" "sentinel auth-pass mymaster $PASSWORD" \
			"sentinel down-after-milliseconds mymaster $DOWN_AFTER_MS" "sentinel failover-timeout mymaster 10000"
	} >"$WORK/$2/node.conf"
	launch_node "$2" --sentinel
	wait_for 60 "Sentinel on port $2 answers" sentinel_answers "$2" || bail "Sentinel on port $2 starts"
}

is_linked() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}

# start_plain COUNT [LINE...]: the master is on the first host.
start_plain() {
	local i
	free_ports "$1"
	shift
	DATA=("${PORTS[@]}") TARGETS=()
	start_on 1 "${DATA[0]}" "$@"
	for ((i = 1; i < ${#DATA[@]}; i++)); do start_on $((i + 1)) "${DATA[i]}" "replicaof 127.0.0.1 ${DATA[0]}" "$@"; done
	for i in "${DATA[@]:1}"; do wait_for 60 "replica $i follows" is_linked "$i" || bail "replica $i follows"; done
	for i in "${DATA[@]}"; do TARGETS+=("$(at "$i")"); done
}

# start_watched COUNT [LINE...]: the same, with a Sentinel on each host. With HURRIED they look more often.
start_watched() {
	local i
	start_plain "$@"
	free_ports 3
	S=("${PORTS[@]}") TARGETS=()
	for i in 0 1 2; do
		start_watcher $((i + 1)) "${S[i]}" "${DATA[0]}"
		TARGETS+=("$(at "${S[i]}")")
		[ -z "${HURRIED:-}" ] || sentinels_hurry "${S[i]}"
	done
	for i in "${S[@]}"; do
		wait_for 60 "Sentinel $i knows all" sentinel_is_settled "$i" $((${#DATA[@]} - 1)) 2 || bail "the set settles"
	done
}

# Starts three masters, and the replica of each on another host.
start_shards() {
	local i
	free_ports 6
	DATA=("${PORTS[@]}") S=() TARGETS=()
	for i in {0..5}; do
		start_on $((i % 3 + 1)) "${DATA[i]}" "cluster-enabled yes" "cluster-node-timeout $DOWN_AFTER_MS" \
			"cluster-announce-ip 127.0.0.$((i % 3 + 1))"
		TARGETS+=("$(at "${DATA[i]}")")
	done
	timeout 120 "$REDIS_CLI" --cluster create "${TARGETS[@]}" --cluster-replicas 1 --cluster-yes >"$WORK/create.log" 2>&1 ||
		bail "the cluster is created" "$(tail -n 5 "$WORK/create.log")"
	for i in "${DATA[@]}"; do
		wait_for 60 "node $i sees all" cluster_is_settled "$i" 6 || bail "the cluster settles"
		wait_for 60 "node $i has its data" cluster_is_linked "$i" || bail "the cluster synchronises"
	done
	TARGETS=("${TARGETS[@]:0:3}")
}

stop_all() {
	local port
	for port in "${!NODE_PID[@]}"; do kill_node "$port"; done
	HOST_OF=()
}

# stop PORT: as a service manager does it.
stop() {
	local server
	server=$(identity "${NODE_PID[$1]}")
	signal_child TERM "${NODE_PID[$1]}"
	wait_for 60 "server on port $1 ends" is_gone "$server"
	unset "NODE_PID[$1]"
}

# start PORT [OPTION...]: with its own files, by the program $REDIS_SERVER.
start() {
	local port=$1
	shift
	# shellcheck disable=SC2086 # no word for a data node
	restart_node "$port" ${FORM_OF[$port]} "$@"
}

role_of() {
	info_field "$1" replication role
}

# replica_of PORT: the first one.
replica_of() {
	info_field "$1" replication slave0 | sed 's/.*port=\([0-9]*\).*/\1/'
}

utc_now() {
	date -u +%FT%T.%3NZ
}

ask() {
	timeout 130 "$REDOUBT" "$@" "${TARGETS[@]}" 2>&1 </dev/null
}

# answers STATUS REGEX ARG...: redoubt ends with that status, and a line matches.
answers() {
	local expected=$1 regex=$2 said status
	shift 2
	said=$(ask "$@")
	status=$?
	echo "status $status: $said"
	[ "$status" = "$expected" ] && grep -Eq -- "$regex" <<<"$said"
}

# expect TEXT STATUS REGEX ARG...: asks again, as a busy machine may hold up any answer. With GATES_SHOW it asks once, and
# shows the answer.
expect() {
	local text=$1
	shift
	if [ -z "${GATES_SHOW:-}" ]; then
		wait_check 60 "$text" answers "$@"
	elif answers "$@" >"$WORK/answer"; then
		pass "$text"
		sed 's/^/#   /' "$WORK/answer"
	else
		fail "$text" "$(cat "$WORK/answer")"
	fi
}

# ready PORT...: waits for them, or ends the test.
ready() {
	local port names=
	for port; do names+=,$(at "$port"); done
	ask --wait-ready "${names#,}" --within 120 >"$WORK/ready" || bail "$* ready" "$(cat "$WORK/ready")"
}
