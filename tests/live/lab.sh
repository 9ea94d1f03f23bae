#!/bin/bash
# A sample of the lab's matrix (tests/lab): switchovers over a slow network, each interrupted by another fault.
# The lab skips itself without root or namespaces.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v python3 >/dev/null || skip_all "python3 is not installed"

# A fault that waits for a CPU misses its step.
REDOUBT=$REDOUBT nice -n -10 python3 -B "$SRC/tests/lab/matrix.py" --jobs 2 \
	sentinel/cut-12/asked sentinel/ssh-killed/promoted standalone/sigkill/stepped-down cluster/cut-2/paused >"$WORK/results"
status=$?
[ "$status" != 77 ] || skip_all "$(sed -n 's/^# skip //p' "$WORK/results")"
# A rewrite with one password, an open slot, and two operators.
REDOUBT=$REDOUBT nice -n -10 python3 -B "$SRC/tests/lab/seeded.py" --jobs 2 7 26 18 >>"$WORK/results" || status=$?
adopt_results "$WORK/results"
[ "$FAILED" -gt 0 ] || equal "the lab runs to its end" 0 "$status"
finish
