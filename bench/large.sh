# shellcheck shell=bash
# Large deployments, whose servers are simulated: tests/sim. Their goals are figures on the machine of docs/bench.md, no
# ratios; the epoll loop beside them asks the same servers and skips the replies.

# goal NUMBER WHAT UNIT FIGURE ANCHOR_NAME ANCHOR_FIGURE GOAL
goal() {
	local measured anchor
	measured=$(figure "$4")
	anchor=$(figure "$6")
	[ -n "$measured" ] || return
	awk -v n="$1" -v what="$2" -v unit="$3" -v m="$measured" -v name="$5" -v a="${anchor:-0}" -v goal="$7" '
	function short(x) { return x >= 1000 ? sprintf("%.0f", x) : x >= 10 ? sprintf("%.1f", x) : sprintf("%.3g", x) }
	BEGIN {
		beside = a > 0 ? sprintf("%s: %s | %.3g", name, short(a), m / a) : "- | -"
		verdict = m <= goal ? "met" : sprintf("%.2f times the goal", m / goal)
		printf "| %s | %s | %s %s | %s | %s %s | %s |\n", n, what, short(m), unit, beside, goal, unit, verdict
	}' >>"$WORK/table"
}

# start_sim ARG...: sets TARGETS, the first of which is the one to begin with.
start_sim() {
	rm -f "$WORK/targets"
	rm -f "$WORK/sim.in"
	mkfifo "$WORK/sim.in"
	"$SIM" --for 600 "$@" <>"$WORK/sim.in" >"$WORK/targets" &
	OTHER_PIDS+=($!)
	wait_until 20 "simulated servers" [ -s "$WORK/targets" ] || return
	mapfile -t TARGETS <"$WORK/targets"
}

told_more_than() {
	[ "$(grep -c '^sent' "$WORK/targets")" -gt "$1" ]
}

# sent: prints how many bytes the servers have sent so far.
sent() {
	local before
	before=$(grep -c '^sent' "$WORK/targets")
	echo sent >"$WORK/sim.in"
	wait_until 5 "the bytes sent" told_more_than "$before"
	awk '/^sent/ { n = $2 } END { print n }' "$WORK/targets"
}

# measure_link NAME READY OPTION...: what goes over the wire and to the terminal in 20 s, four rounds of --low-bandwidth.
measure_link() {
	local name=$1 ready=$2 from pid waits=0
	shift 2
	"$TOOLS/pty" 200x60 wait "$ready" 20 idle 10 measure 20 -- "$REDOUBT" --no-history "$@" "${TARGETS[0]}" >"$WORK/link" &
	pid=$!
	sleep 10
	from=$(sent)
	sleep 20
	note "$name.wire" $((($(sent) - from) / 20))
	wait "$pid"
	keep "$name" <"$WORK/link"
}

# measure_size NAME KIND READY SIM_ARG...
measure_size() {
	local name=$1 kind=$2 ready=$3 round
	shift 3
	say "$name"
	start_sim "$@" || return
	for ((round = 0; round < ROUNDS; round++)); do
		collect "$name.raw" "$TOOLS/poll" poll "$POLL_S" skip "$kind" "${TARGETS[@]}"
		collect "$name" "$TOOLS/pty" 200x60 wait "$ready" 20 idle 25 measure "$POLL_S" keys "$KEYS" 70 -- \
			"$REDOUBT" --no-history "${TARGETS[0]}"
		collect "$name.kept" "$TOOLS/pty" 200x60 wait "$ready" 20 idle 25 measure "$POLL_S" -- "$REDOUBT" "${TARGETS[0]}"
	done
	awk -v name="$name" -v n=${#TARGETS[@]} '$1 == name ".raw.us_per_poll" {
		print name ".raw.cpu_percent", $2 * n / 1e4 }' "$WORK/samples" >"$WORK/derived"
	cat "$WORK/derived" >>"$WORK/samples"
}

# goals NAME WHAT CPU KB [KB_WITH_THE_PAST]
goals() {
	goal 16 "CPU, $2, 200x60, --no-history" % "$1.cpu_percent" "epoll, replies skipped" "$1.raw.cpu_percent" "$3"
	goal 16 "the same, with the past that the screen keeps" % "$1.kept.cpu_percent" "epoll, replies skipped" "$1.raw.cpu_percent" "$3"
	goal 17 "memory, $2" kB "$1.rss_kb" - none "$4"
	goal 17 "the same, with the past" kB "$1.kept.rss_kb" - none "${5:-$4}"
	goal 17 "the same, at its highest" kB "$1.kept.peak_kb" - none "${5:-$4}"
	goal 18 "key to first byte, 95th percentile, $2" us "$1.key_p95_us" - none 10000
}

measure_large() {
	if [ ! -x "$SIM" ] || [ "$(uname)" != Linux ]; then
		say "no simulated servers here"
		return
	fi
	measure_size nodes1000 cluster '1000/1000 nodes' cluster 500
	collect once1000 "$TOOLS/timed" "$STARTS" "$REDOUBT" --once --format json "${TARGETS[0]}" -- \
		"$REDIS_CLI" --cluster check "${TARGETS[0]}"
	measure_link normal '1000/1000 nodes'
	measure_link thin '1000/1000 nodes' --low-bandwidth
	stop_others
	measure_size nodes2000 cluster '2000/2000 nodes' cluster 1000
	stop_others
	measure_size masters500 plain '1500/1500 nodes' --replicas 2 sentinel 500
	stop_others
	goals nodes1000 "1,000 nodes" 2.5 32000
	goals nodes2000 "2,000 nodes" 5 56000
	goals masters500 "500 masters under Sentinels" 4 48000 64000
	goal 19 "--once --format json, 1,000 nodes: wall" ms once1000.first_wall_ms "redis-cli --cluster check" once1000.second_wall_ms 300
	goal 19 "the same: CPU" ms once1000.first_cpu_ms "redis-cli --cluster check" once1000.second_cpu_ms 300
	row 20 "bytes from the servers, 1,000 nodes, --low-bandwidth" B/s thin.wire "without it" normal.wire 0.42
	row 20 "bytes to the terminal, 200x60" B/s thin.bytes_per_s "without it" normal.bytes_per_s -
	row 20 "CPU" % thin.cpu_percent "without it" normal.cpu_percent -
}
