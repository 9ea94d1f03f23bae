#!/bin/bash
# The harness itself: a test that could not stage its situation fails, and says where.
#
# shellcheck disable=SC2016 # the scripts are expanded by another shell
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"

# Prints the results of a test that consists of that line, and its exit status.
results_of() {
	printf '%s\n' ". ${SRC@Q}/tests/live/lib.sh" "$1" "pass later" finish >"$WORK/t.sh"
	{ KEEP_GOING='' bash "$WORK/t.sh" || echo failed; } | sed -E '/^(#|1\.\.)/d; s/ lib.sh:[0-9]+//g' | paste -sd'|'
}

UNSTAGED='not ok - could not stage the test: timed out:'
equal "an untested timeout ends the test" "$UNSTAGED x, at t.sh:2|failed" "$(results_of 'wait_for 0 x false')"
equal "also within a function" "$UNSTAGED x, at t.sh:2 t.sh:2|failed" "$(results_of 'f() { wait_for 0 x false; :; }; f')"
equal "in a subshell it fails the test" "ok - later|$UNSTAGED x, at t.sh:2|failed" "$(results_of '(wait_for 0 x false; :)')"
equal "as it does without output" "ok - later|$UNSTAGED x, at t.sh:2 t.sh:2|failed" \
	"$(results_of 'f() { wait_for 0 x false; :; }; f >/dev/null')"
for caller in 'f || :' 'wait_for 1 y f' 'wait_for 1 y eval f' 'check y wait_for 1 y f >/dev/null' \
	'check y wait_for 1 y eval f >/dev/null' 'g() { f || :; }; check y g >/dev/null' \
	'g() { f; pass y; }; wait_verdicts 1 g >/dev/null'; do
	equal "a tested one does not: $caller" "ok - later" "$(results_of "f() { wait_for 0 x false; :; }; $caller")"
done
for command in f 'eval "f; :"' 'wait_for 0 x false'; do
	equal "it fails a check: $command" "not ok - y|ok - later|failed" "$(results_of "f() { wait_for 0 x false; :; }; check y $command")"
done
equal "wait_screen needs its text" "$UNSTAGED screen shows /x/, at t.sh:2|failed" "$(results_of 'wait_screen x 0 2>/dev/null')"

# Such a subshell stays in the process group of all tests, while its parent leaves it. When the parent ends, the kernel can take
# the group for newly orphaned, and resumes every paused server.
equal "a timeout with a process substitution has --foreground" 0 \
	"$(grep -rnE --include='*.sh' '(^|[^-])\<timeout .*[<>][(]' "$SRC/tests" | grep -cv -e --foreground)"

# Prints the first port of a test that always tries the same blocks, and then runs that line.
first_port() {
	TMPDIR=$WORK bash -c ". ${SRC@Q}/tests/live/lib.sh; RANDOM=1; take_port_block; echo \$PORT_NEXT; $1"
}
port=$(first_port :)
equal "the ports of a finished test are used again" "$port" "$(first_port 'echo "$WORK" >"$TMPDIR/owner"')"
TMUX_TMPDIR=$(<"$WORK/owner") sleep 600 &
OTHER_PIDS+=($!)
disown
wait_for 30 "the process starts" grep -qx sleep "/proc/${OTHER_PIDS[-1]}/comm"
check "but not while one of its processes remains" [ "$(first_port :)" -ne "$port" ]

check "screen_lacks fails without a terminal" eval '! screen_lacks absent'
screen_start 80x24 sh -c 'echo present; read -r line'
wait_screen present
check "it passes for absent text" screen_lacks absent
check "it fails for present text" eval '! screen_lacks ^present'
screen_keys Enter
wait_for 30 "the program ends" screen_ended
check "and once the program has ended" eval '! screen_lacks absent'

# tilt_after_stall PORT: sets TILT to its flag after a stall that exceeds the default limit.
tilt_after_stall() {
	pause_node "$1"
	sleep 2.5
	resume_node "$1"
	sleep 0.5 # its timer runs first
	TILT=$(scli "$1" info sentinel | sed -n 's/\r//; s/^sentinel_tilt://p')
}
if [ -n "$REDIS_SERVER" ] && server_has 700; then
	free_ports 2
	start_sentinel "${PORTS[0]}" "${PORTS[1]}" 1 60000
	kill_node "${PORTS[0]}"
	restart_node "${PORTS[0]}" --sentinel
	tilt_after_stall "${PORTS[0]}"
	equal "a restarted Sentinel stays out of TILT" 0 "$TILT"
	sentinels_may_tilt "${PORTS[0]}"
	tilt_after_stall "${PORTS[0]}"
	equal "unless the test wants TILT" 1 "$TILT"
fi
finish
