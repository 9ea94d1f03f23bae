# shellcheck shell=bash disable=SC2317,SC2034
# The deployments of the trials in this folder, with real applications on them. SERVER chooses the server program.
CAUSES=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source-path=SCRIPTDIR source=../lib.sh
. "$CAUSES/../lib.sh"
REDIS_SERVER=${SERVER:-$REDIS_SERVER}
need_redoubt
REDOUBT=$(realpath "$REDOUBT")
command -v tmux >/dev/null || skip_all "no tmux here"
# shellcheck source-path=SCRIPTDIR source=../applications/run.sh
. "$CAUSES/../applications/run.sh"
export PASSWORD NODE_PATH=$MODULES/node_modules PYTHONDONTWRITEBYTECODE=1 PYTHONWARNINGS=ignore C_FORCE_ROOT=1

# The Sentinels have no password, as applications seldom know one.
SENTINEL_SECRETS=()
scli() {
	timeout 10 "$REDIS_CLI" -h 127.0.0.1 -p "$@"
}

M="" REPLICAS=() # ports
TARGET=""        # where redoubt begins
HELPERS=()       # the pids of what `beside` has started

master_port() {
	echo "$M"
}

pause() {
	read -rt "$1" -u "$SILENCE" || :
}

# beside COMMAND...: runs in the background until stop_helpers.
beside() {
	"$@" </dev/null >>"$WORK/helpers.log" 2>&1 &
	HELPERS+=($!) OTHER_PIDS+=($!)
	disown
}

stop_helpers() {
	local pid
	for pid in "${HELPERS[@]}"; do signal_child KILL "$pid"; done
	HELPERS=()
}

# culprit NAME HOW [OPTIONS] COMMAND...: see culprit.py.
culprit() {
	beside "$PYTHON" "$CAUSES/culprit.py" "${CULPRIT_PORT:-$M}" "$@"
}

# again SECONDS COMMAND...: for `beside`.
again() {
	while "${@:2}"; do pause "$1"; done
}

replicas_follow() {
	[ "$(cli "$M" info replication | grep -c '^slave.*state=online')" = "$1" ]
}

# start_master [LINE...]: sets M.
start_master() {
	free_ports 1
	M=${PORTS[0]}
	start_node "$M" "enable-debug-command yes" "$@"
}

# start_set PORT: two replicas, three Sentinels and the applications, for the master that answers there.
start_set() {
	local port
	free_ports 5
	REPLICAS=("${PORTS[@]:0:2}") TARGET=127.0.0.1:${PORTS[2]}
	export SENTINELS="${PORTS[*]:2}"
	for port in "${REPLICAS[@]}"; do start_node "$port" "enable-debug-command yes" "replicaof 127.0.0.1 $1"; done
	wait_for 60 "the replicas follow" replicas_follow 2 || bail "the replicas follow"
	for port in $SENTINELS; do start_sentinel "$port" "$1" 2 30000; done
	cli "$M" xgroup create stream group 0 mkstream >/dev/null
	mkdir "$FELT"
	run_all
	for port in $SENTINELS; do wait_for 60 "the set settles" sentinel_is_settled "$port" 2 2 || bail "the set settles"; done
	wait_for_applications
}

# Sets M to the owner of the key top:10.
start_shards() {
	local port
	free_ports 6
	CLUSTER_NODE_TIMEOUT=15000 start_cluster "${PORTS[@]}"
	for port in "${PORTS[@]}"; do cli "$port" config set cluster-slot-stats-enabled yes >/dev/null; done
	M=${PORTS[2]} TARGET=127.0.0.1:${PORTS[0]}
	export NODES=$TARGET
	mkdir "$FELT"
	run redis-py.write "$PYTHON" ../gates/cluster.py
	! find_modules || run ioredis.write node ../gates/cluster.js
	wait_for_applications
}

wait_for_applications() {
	wait_for 60 "all applications work" all_go_on 0 || bail "all applications work" "$(tail -n 3 "$FELT"/* "$WORK"/*.err 2>&1)"
}

stop_deployment() {
	local pid
	for pid in "${OTHER_PIDS[@]}" "${NODE_PID[@]}"; do signal_child KILL "$pid"; done
	OTHER_PIDS=() NODE_PID=() PROGRAM=() PID=()
	rm -rf "$FELT"
}

# felt FROM_MS UNTIL_MS: prints what the writers noticed in that time.
felt() {
	awk -v from="$1" -v until="$2" '
		function wait_until(ms) { if (ms - last > longest) longest = ms - last; last = ms }
		FNR == 1 { if (NR > 1) wait_until(until); last = from }
		$1 < from && $1 >= from - 2000 && $2 ~ /^[0-9]+$/ { before++ }
		$1 >= from && $1 <= until { if ($2 ~ /^[0-9]+$/) { done++; wait_until($1) } else errors++ }
		END {
			wait_until(until)
			printf "%d %% of their pace, waits up to %d ms, %d errors\n", before ? 200000 * done / (until - from) / before : 0, longest, errors
		}' "$FELT"/*.write
}
