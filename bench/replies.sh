# shellcheck shell=bash
# The Replies screen: what it costs while it is closed, and how fast it opens.

REPLIES_READY='1000/1000 nodes'

# Prints how many commands the simulated servers have received.
received() {
	sent >/dev/null
	awk '/^sent/ { n = $3 } END { print n }' "$WORK/targets"
}

# measure_closed NAME PROGRAM KEYS: presses the keys, returns to the dashboard, and measures for 20 s.
measure_closed() {
	local from pid
	"$TOOLS/pty" 200x60 wait "$REPLIES_READY" 20 type "$3" idle 2 type 1 idle 13 measure 21 -- \
		"$2" --no-history "${TARGETS[0]}" >"$WORK/closed" &
	pid=$!
	sleep 15
	from=$(received)
	sleep 20
	note "$1.requests" $((($(received) - from) / 20))
	wait "$pid"
	collect "$1" cat "$WORK/closed"
}

measure_replies_at_scale() {
	local anchor="never opened"
	[ -z "${BENCH_BASELINE:-}" ] || anchor=$("$BENCH_BASELINE" --version | head -n 1)
	start_sim cluster 500 || return
	measure_closed replies.anchor "${BENCH_BASELINE:-$REDOUBT}" 1
	measure_closed replies.closed "$REDOUBT" $'i\t\t'
	XDG_STATE_HOME=$WORK/state.replies collect replies.open "$TOOLS/pty" 200x60 wait "$REPLIES_READY" 20 idle 3 \
		answer i redis_version 1 20 100 -- "$REDOUBT" "${TARGETS[0]}"
	stop_others
	row 30 "requests, 1,000 nodes, Replies closed again" /s replies.closed.requests "$anchor" replies.anchor.requests
	row 30 "the same: memory" kB replies.closed.rss_kb "$anchor" replies.anchor.rss_kb
	row 30 "opening Replies there, 95th percentile" us replies.open.answer_p95_us "the dashboard" replies.open.back_p95_us
}

# The master dies at the start of the history. It is one file with every poll, which is slower to read than a real history.
measure_old_replies() {
	local state=$WORK/state.outage file pid open
	free_ports 6
	start_trio 1000 "${PORTS[@]}" || return
	"$REDOUBT" --events --record "$WORK/outage.rec" "127.0.0.1:${PORTS[3]}" >/dev/null &
	pid=$!
	sleep 2
	"$REDIS_CLI" -p "${PORTS[0]}" shutdown nosave
	sleep 45 # the last 30 s are repeated
	kill "$pid"
	wait "$pid"
	mkdir -m 700 "$state" "$state/redoubt"
	file=$(printf '%s/redoubt/%016d-%012d.rec' "$state" 0 $(($(date +%s) - 8 * 3600 - 60)))
	"$TOOLS/../tests/tools/longrec" extend "$WORK/outage.rec" "$file" 8 || return
	open=(idle 3 answer ":info ${PORTS[0]}"$'\r' redis_version 1 5 200)
	collect replies.replay "$TOOLS/pty" 200x60 "${open[@]}" -- "$REDOUBT" --replay "$file" --at -1
	XDG_STATE_HOME=$state collect replies.history "$TOOLS/pty" 200x60 "${open[@]}" -- "$REDOUBT" "127.0.0.1:${PORTS[3]}"
	stop_servers
	row 30 "an INFO of 8 hours ago from the history, 95th percentile" us replies.history.answer_p95_us \
		"in a replay" replies.replay.answer_p95_us
}

measure_replies() {
	say "replies"
	if [ -x "$SIM" ] && [ "$(uname)" = Linux ]; then measure_replies_at_scale; fi
	measure_old_replies
}
