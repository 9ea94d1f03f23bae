# shellcheck shell=bash
# How long --once takes.

EARLIER_FILES=38

# compare_once NAME WHAT ARG...: --once with these arguments beside redis-cli's check, on the cluster of PORTS.
compare_once() {
	local name=$1 what=$2 target=127.0.0.1:${PORTS[0]}
	shift 2
	collect "$name" "$TOOLS/timed" "$ONCE" "$REDOUBT" --once "$@" "$target" -- "$REDIS_CLI" --cluster check "$target"
	row 5 "$what: wall" ms "$name.first_wall_ms" "redis-cli --cluster check" "$name.second_wall_ms"
	row 5 "the same: CPU" ms "$name.first_cpu_ms" "redis-cli --cluster check" "$name.second_cpu_ms"
}

# measure_once NAME: both formats, with an empty state directory.
measure_once() {
	XDG_STATE_HOME=$WORK/state.empty compare_once "$1.text" "--once, ${#PORTS[@]} nodes"
	XDG_STATE_HOME=$WORK/state.empty compare_once "$1" "--once --format json, ${#PORTS[@]} nodes" --format json
}

# leave_history TARGET: a dashboard's short session with 30 nodes.
leave_history() {
	"$TOOLS/pty" 80x24 wait '30/30 nodes' 10 -- "$REDOUBT" "$1" >/dev/null
}

# The oldest file is that of the cluster itself, so --once first tries as many others as it ever does.
measure_once_with_history() {
	local file
	[ -x "$SIM" ] && [ "$(uname)" = Linux ] || return 0
	local -x XDG_STATE_HOME=$WORK/state.full
	leave_history "127.0.0.1:${PORTS[0]}"
	for ((file = 1; file < EARLIER_FILES; file++)); do
		start_sim cluster 15 || return
		leave_history "${TARGETS[0]}"
		stop_others
	done
	compare_once once30.history "--once --format json, 30 nodes, $EARLIER_FILES earlier files" --format json
}

# Ten times the replicas should take about ten times as long.
measure_once_with_replicas() {
	local kind replicas
	[ -x "$SIM" ] && [ "$(uname)" = Linux ] || return 0
	say "many replicas of one master"
	for kind in cluster sentinel; do
		for replicas in 100 1000; do
			start_sim --replicas "$replicas" "$kind" 1 || return
			collect "$kind$replicas" "$TOOLS/timed" "$STARTS" "$REDOUBT" --once --format json "${TARGETS[0]}" -- \
				"$REDOUBT" --once "${TARGETS[0]}"
			stop_others
		done
		row 19 "--once --format json, 1,000 replicas of one master ($kind): CPU" ms "${kind}1000.first_cpu_ms" \
			"100 replicas" "${kind}100.first_cpu_ms"
		row 19 "the same as text" ms "${kind}1000.second_cpu_ms" "100 replicas" "${kind}100.second_cpu_ms"
	done
}
