# shellcheck shell=bash
# How long an operator waits for each command-line mode and action, from its start to its end. Part of bench/run.
#
# Each deployment has 3 or 30 masters on one host, their replicas on another, and default timeouts. It is measured while
# healthy, and again while one more replica hangs. Samples are named waits.KIND.MASTERS.STATE.WHAT.

WAITS_HOSTS=(127.0.0.2 127.0.0.3)

waits_cli() {
	timeout 2 "$REDIS_CLI" -p "$@"
}

waits_tmux() {
	tmux -u -S "$WORK/$waits_name.tmux" "$@"
}

# elapsed WHAT COMMAND...: notes the ms that the command takes. A status above 3 is no verdict, so it gives no figure.
elapsed() {
	local from=${EPOCHREALTIME/./} out=$WORK/$waits_name.out
	"${@:2}" >"$out" 2>&1 </dev/null
	if (($? > 3)); then
		say "$waits_name, $state, $1: $(tail -n 1 "$out")"
		return 1
	fi
	note "waits.$waits_name.$state.$1" $(((${EPOCHREALTIME/./} - from) / 1000))
}

# soon COMMAND...: repeats it until it succeeds, for up to a minute.
soon() {
	local end=$((SECONDS + 60))
	until "$@"; do
		((SECONDS < end)) || return 4
		sleep 0.01
	done
}

# --- the deployments -----------------------------------------------------------------------------

# Master I and its replica. `side` is the index of the masters' host.
port_of_master() { echo "${nodes[side * masters + $1]}"; }
port_of_replica() { echo "${nodes[(1 - side) * masters + $1]}"; }

# start_on HOST PORT [LINE...]
start_on() {
	local lines=("bind 127.0.0.1 $1" "replica-announce-ip $1" "${@:3}")
	[ "$kind" != cluster ] || lines+=("cluster-enabled yes" "cluster-config-file nodes.conf" "cluster-announce-ip $1")
	start_data "$2" "${lines[@]}"
}

start_waits_nodes() {
	local i role
	for i in "${!nodes[@]}"; do
		mkdir -p "$WORK/${nodes[i]}"
		role=()
		if [ "$kind" = cluster ]; then
			HOST=${WAITS_HOSTS[0]} nodes_conf "$i" "${nodes[@]}" |
				sed "/slave/s/${WAITS_HOSTS[0]}/${WAITS_HOSTS[1]}/" >"$WORK/${nodes[i]}/nodes.conf"
		elif ((i >= masters)); then
			role=("replicaof ${WAITS_HOSTS[0]} ${nodes[i - masters]}")
		fi
		start_on "${WAITS_HOSTS[i / masters]}" "${nodes[i]}" "${role[@]}"
	done
	start_on 127.0.0.4 "$spare" "replica-priority 0" "cluster-replica-no-failover yes"
	for i in "${nodes[@]:masters}"; do
		wait_until 60 "replica $i" says "$i" '^master_link_status:up' info replication || return
	done
}

start_waits_sentinels() {
	local i port lines=()
	for ((i = 0; i < masters; i++)); do
		lines+=("sentinel monitor m$i ${WAITS_HOSTS[0]} ${nodes[i]} 2")
	done
	for port in "${sentinels[@]}"; do
		write_conf "$port" "${lines[@]}"
		launch "$port" --sentinel
	done
	targets=("127.0.0.1:${sentinels[0]}")
}

is_healthy() {
	"$REDOUBT" --once "${targets[@]}"
}

all_know_spare() {
	local port
	for port in "${nodes[@]}"; do says "$port" ":$spare@.* slave" cluster nodes || return; done
	says "$spare" "^cluster_known_nodes:$((${#nodes[@]} + 1))$" cluster info
}

# --- the plain commands --------------------------------------------------------------------------

plain_info() {
	local port
	for port in "${nodes[@]}" "$spare"; do waits_cli "$port" info || :; done
}

# plain_failover INDEX: until the old master is a replica.
plain_failover() {
	local old new
	old=$(port_of_master "$1") new=$(port_of_replica "$1")
	case $kind in
	cluster) waits_cli "$new" cluster failover ;;
	sentinel) waits_cli "${sentinels[0]}" sentinel failover "m$1" ;;
	standalone) waits_cli "$old" failover ;;
	esac
	soon says "$old" '^master_link_status:up' info replication
}

plain_bgsave() {
	waits_cli "$1" bgsave && soon says "$1" '^rdb_bgsave_in_progress:0' info persistence
}

# plain_each PORTS COMMAND...
plain_each() {
	local port
	for port in $1; do waits_cli "$port" "${@:2}"; done
}

# --- modes ---------------------------------------------------------------------------------------

has_metrics() {
	curl -sf "http://127.0.0.1:$service/metrics" | grep -q ":${nodes[-1]}"
}

first_scrape() {
	local pid status
	"$REDOUBT" --no-history --serve="127.0.0.1:$service" "${targets[@]}" &
	pid=$!
	soon has_metrics
	status=$?
	kill "$pid"
	return "$status"
}

time_modes() {
	local replica
	replica=${WAITS_HOSTS[1 - side]}:$(port_of_replica 0)
	elapsed info plain_info
	elapsed once "$REDOUBT" --once "${targets[@]}"
	elapsed dump "$REDOUBT" --dump 120x36 "${targets[@]}"
	elapsed ok-to-stop "$REDOUBT" --ok-to-stop "$replica" "${targets[@]}"
	elapsed wait-ready "$REDOUBT" --wait-ready "$replica" --within 30 "${targets[@]}"
	elapsed roll "$REDOUBT" --roll "${targets[@]}"
	elapsed repair "$REDOUBT" --repair "$replica" --yes "${targets[@]}"
	! command -v curl >/dev/null || elapsed serve first_scrape
	elapsed grep grep -c MASTER "$WORK/${nodes[0]}/node.log" "$WORK/${nodes[masters]}/node.log"
	elapsed explain "$REDOUBT" --explain "$WORK/${nodes[0]}/node.log" "$WORK/${nodes[masters]}/node.log"
}

# A master that has moved, but whose host cannot be rebooted yet, has still taken its time.
moves() {
	"$REDOUBT" --rewrite-config try --yes "$@" "${targets[@]}" || says "$(port_of_replica $((masters - 1)))" '^master' role || return 4
}

# Leaves all masters on the other host.
time_switchovers() {
	elapsed failover plain_failover 1
	elapsed switchover moves --switchover "${WAITS_HOSTS[side]}:$(port_of_master 0)"
	elapsed drain moves --drain "${WAITS_HOSTS[side]}"
	side=$((1 - side))
}

# --- actions -------------------------------------------------------------------------------------

shows() {
	waits_tmux capture-pane -p | grep -Eq -- "$1"
}

type_command() {
	waits_tmux send-keys -l ":$1"
	waits_tmux send-keys Enter
}

results() {
	grep -Ec ' \+action .*(verified|failed|refused|unknown)' "$WORK/$waits_name.log"
}

has_result() {
	(($(results) > $1))
}

confirm_and_wait() {
	waits_tmux send-keys Enter
	soon has_result "$1" && ! tail -n 1 "$WORK/$waits_name.log" | grep -E 'failed|refused' || return 4
}

# time_action WHAT ADDRESS LINE: from the confirmation to the result in the log.
time_action() {
	local name
	type_command "node $2"
	type_command "$3"
	if wait_until 10 "the dialog of :$3" shows 'to go ahead'; then
		sleep 0.6 # a new dialog ignores keys
		name=$(waits_tmux capture-pane -p | sed -n 's/.*Type \(.*\) to go ahead.*/\1/p')
		waits_tmux send-keys -l "${name%% *}"
		sleep 0.3 # or Enter counts as pasted
		elapsed "$1" confirm_and_wait "$(results)"
	fi
	waits_tmux send-keys Escape
	sleep 0.2
}

time_actions() {
	local port master
	port=$(port_of_master 0) master=${WAITS_HOSTS[side]}:$port
	# In the other order, redoubt's last poll can still show the plain save, and it refuses a second one.
	time_action bgsave "$master" bgsave
	elapsed plain-bgsave plain_bgsave "$port"
	elapsed plain-rewrite waits_cli "$port" config rewrite
	time_action rewrite "$master" rewrite
	elapsed plain-set plain_each "$port $(port_of_replica 0)" config set maxmemory 1gb
	time_action set "$master" "set maxmemory 2gb"
	elapsed lost-writes "$REDOUBT" --lost-writes
	[ "$kind" = sentinel ] || return 0
	elapsed plain-quorum plain_each "${sentinels[*]}" sentinel set m0 quorum 3
	time_action quorum "$master" "set quorum 2"
	elapsed plain-flushconfig plain_each "${sentinels[*]}" sentinel flushconfig
	time_action flushconfig "$master" flushconfig
}

# --- all -----------------------------------------------------------------------------------------

# time_deployment KIND MASTERS PORT...: runs in a subshell.
time_deployment() {
	local kind=$1 masters=$2 waits_name=$1.$2 side=0 state=healthy
	local spare=$3 service=$4 sentinels=("${@:5:3}") nodes=("${@:8:2*$2}") targets last
	targets=("${nodes[@]:0:masters}") targets=("${targets[@]/#/${WAITS_HOSTS[0]}:}")
	last=${WAITS_HOSTS[0]}:${nodes[masters - 1]}
	[ "$kind" != cluster ] || targets=("${targets[0]}")
	export XDG_RUNTIME_DIR=$WORK/$waits_name.run XDG_STATE_HOME=$WORK/$waits_name.state
	mkdir -m 700 "$XDG_RUNTIME_DIR"
	OTHER_PIDS=()
	trap 'stop_others; stop_servers' EXIT
	start_waits_nodes || return
	[ "$kind" != sentinel ] || start_waits_sentinels
	wait_until 60 "a healthy $waits_name" is_healthy || return
	OTHER_PIDS=("$(waits_tmux new-session -d -P -F '#{pid}' -x 120 -y 40 \
		"$REDOUBT" --no-history --rewrite-config try --log "$WORK/$waits_name.log" "${targets[@]}")")
	wait_until 30 "the dashboard" shows ' nodes'
	sleep 2
	time_action replicate "$last" "replicate 127.0.0.4:$spare never-promoted"
	[ "$kind" != cluster ] || wait_until 30 "the gossip about $spare" all_know_spare
	for state in healthy fault; do
		[ "$state" = healthy ] || kill -STOP "${NODE_PID[$spare]}"
		time_modes
		time_actions
		time_switchovers
	done
}

time_long_replay() {
	local waits_name=replay state=healthy longrec=${SIM%/sim/sim}/tools/longrec
	[ -x "$longrec" ] && "$longrec" extend "$SRC/../docs/failover.rec" "$WORK/long.rec" 8 || return 0
	elapsed events "$REDOUBT" --replay "$WORK/long.rec" --events
	elapsed frame "$REDOUBT" --replay "$WORK/long.rec" --at -1 --dump 120x36 --keys 5
	row 31 "--replay --events, eight hours" ms waits.replay.healthy.events "its last frame" waits.replay.healthy.frame
	rm "$WORK/long.rec"
}

# waits_row NUMBER KIND TITLE WHAT ANCHOR_NAME ANCHOR: 3 masters, 30, and both with the fault.
waits_row() {
	local state masters
	for state in healthy fault; do
		for masters in 3 30; do
			echo "$(figure "waits.$2.$masters.$state.$4"),$(figure "waits.$2.$masters.$state.$6")"
		done
	done | awk -F, -v n="$1" -v what="$3, $2" -v name="$5" '
	function add(list, x) { return list (NR > 1 ? " / " : "") (x == "" ? "-" : x) }
	{ any = any $1; m = add(m, $1); a = add(a, $2); r = add(r, $1 != "" && $2 > 0 ? sprintf("%.1f", $1 / $2) : "") }
	END { if (any != "") printf "| %s | %s | %s ms | %s: %s | %s |\n", n, what, m, name, a, r }' >>"$WORK/table"
}

waits_rows() {
	local mode
	for mode in once dump ok-to-stop wait-ready roll repair serve lost-writes; do
		waits_row 31 "$1" "--$mode" "$mode" "INFO of each node" info
	done
	waits_row 31 "$1" --explain explain grep grep
	waits_row 32 "$1" --switchover switchover "one plain failover" failover
	waits_row 32 "$1" "--drain of all but two masters" drain "one plain failover" failover
	waits_row 32 "$1" ":replicate ADDRESS" replicate "one plain failover" failover
	waits_row 32 "$1" :bgsave bgsave BGSAVE plain-bgsave
	waits_row 32 "$1" :rewrite rewrite "CONFIG REWRITE" plain-rewrite
	waits_row 32 "$1" ":set maxmemory" set "CONFIG SET" plain-set
	waits_row 32 "$1" ":set quorum" quorum "SENTINEL SET" plain-quorum
	waits_row 32 "$1" :flushconfig flushconfig "SENTINEL FLUSHCONFIG" plain-flushconfig
}

# The deployments run side by side, because they mostly wait.
measure_waits() {
	local kind masters used=0
	[[ $(command -v tmux) && $(uname) == Linux ]] || { say "the waits need tmux and Linux" && return; }
	say "waits"
	time_long_replay
	free_ports 228
	for masters in 30 3; do
		for kind in ${BENCH_KINDS:-sentinel cluster standalone}; do
			(time_deployment "$kind" "$masters" "${PORTS[@]:used}") &
			OTHER_PIDS+=($!) used=$((used + 2 * masters + 5))
			sleep 5
		done
	done
	wait "${OTHER_PIDS[@]}"
	stop_others
	for kind in sentinel cluster standalone; do waits_rows "$kind"; done
}
