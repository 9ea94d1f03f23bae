#!/bin/bash
# Real applications notice little of a planned move through Sentinels: one closed connection each, and a short wait. Writers,
# workers with their queues, and clients that wait for something go on while one master after the other hands over.
#
#   APPLICATIONS_MOVES=100         number of moves; then each application's median and longest wait are printed
#   APPLICATIONS_MOVE='COMMAND'    moves the master by this command, which has SENTINELS, DATA (ports) and PASSWORD
#   APPLICATIONS_OTHER=FOLDER      runs the programs in this folder instead, named as applications/judge.py says
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"

MOVES=${APPLICATIONS_MOVES:-2}
# shellcheck source=applications/run.sh
. "$SRC/tests/live/applications/run.sh"

# --- the set ----------------------------------------------------------------------------------------

free_ports 7
DATA=("${PORTS[@]:0:4}") S=("${PORTS[@]:4}")
# The Sentinels have no password, as applications seldom know one.
SENTINEL_SECRETS=()
scli() {
	timeout 10 "$REDIS_CLI" -h 127.0.0.1 -p "$@"
}

master_port() {
	sentinel_master "${S[0]}" | cut -d: -f2
}

settled() {
	local port master
	master=$(master_port)
	for port in "${S[@]}"; do
		[ "$(sentinel_field "$port" port)" = "$master" ] && sentinel_is_settled "$port" 3 2 || return
	done
	[ "$(cli "$master" info replication | grep -c '^slave.*state=online')" = 3 ]
}

move() {
	if [ -n "${APPLICATIONS_MOVE:-}" ]; then
		SENTINELS="${S[*]}" DATA="${DATA[*]}" bash -c "$APPLICATIONS_MOVE"
	else
		"$REDOUBT" --pass-file "$PASS_FILE" --switchover mymaster --yes "127.0.0.1:${S[0]}"
	fi >"$WORK/steps" 2>&1 </dev/null
}

start_node "${DATA[0]}" "appendonly yes" "appendfsync no"
for port in "${DATA[@]:1}"; do start_node "$port" "appendonly yes" "appendfsync no" "replicaof 127.0.0.1 ${DATA[0]}"; done
for port in "${S[@]}"; do start_sentinel "$port" "${DATA[0]}" 2 5000; done
wait_for 120 "the set settles" settled || bail "the set settles"
mkdir "$FELT"
cli "${DATA[0]}" xgroup create stream group 0 mkstream >/dev/null
export PASSWORD SENTINELS="${S[*]}" NODE_PATH=$MODULES/node_modules PYTHONDONTWRITEBYTECODE=1 PYTHONWARNINGS=ignore C_FORCE_ROOT=1
if [ -n "${APPLICATIONS_OTHER:-}" ]; then run_others; else run_all; fi
wait_for 60 "all applications work" all_go_on 0 || bail "all applications work" "$(tail -n 3 "$FELT"/* "$WORK"/*.err 2>&1)"
lower_priority

# --- one move after the other -----------------------------------------------------------------------

judge() {
	"$PYTHON" "$HERE/judge.py" "$FELT" "$1" "$2" "$(master_port)" "$WORK/$(master_port)" >"$WORK/judged" 2>&1
}

for ((round = 1; round <= MOVES; round++)); do
	old=$(master_port)
	begin=$(now_ms)
	unhurried "$WORK/steps" move
	status=$?
	wait_for 60 "it settles" settled
	wait_for 10 "all applications go on" all_go_on "$(now_ms)" || :
	# Not through check: what a subshell starts is no child of this shell, which could not end it.
	if all_live >"$WORK/ended"; then
		pass "move $round: all applications are alive"
	else
		fail "move $round: all applications are alive" "$(cat "$WORK/ended")"
	fi
	end=$(now_ms)
	wait_for 60 "all that was accepted is done" judge "$begin" "$end" || :
	waits=$(head -n 1 "$WORK/judged")
	echo "$waits" | tr , '\n' >>"$WORK/waits"
	if [ "$status" = 0 ] && [ "$(master_port)" != "$old" ] && judge "$begin" "$end"; then
		pass "move $round: longest waits in ms: $waits"
	else
		fail "move $round: longest waits in ms: $waits" "status $status, master was $old, is $(master_port)" \
			"$(tail -n +2 "$WORK/judged")" "$(cat "$WORK/steps")"
	fi
done
sort -k 1,1 -k 2,2n "$WORK/waits" | awk '
	function tell() { if (count) printf "# %s: median %d ms, at most %d ms\n", name, wait[int((count + 1) / 2)], wait[count] }
	$1 != name { tell(); name = $1; count = 0 }
	{ wait[++count] = $2 }
	END { tell() }'
finish
