#!/bin/bash
# A few changes of tests/live/reach/lifecycle.py: a running redoubt, a new one and the replay agree with the servers.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v python3 >/dev/null || skip_all "python3 is not installed"
unshare --net --pid --mount-proc --fork ip link add type veth 2>/dev/null || skip_all "it needs root and network namespaces"

TMPDIR=$WORK python3 -B "$SRC/tests/live/reach/lifecycle.py" 0 1 2 --redoubt "$REDOUBT" --server "$REDIS_SERVER" --limit 90 \
	--alert-limit 90 --watch 2 --procedures move --changes 2 --learn 0 --mute slow >"$WORK/results"
status=$?
adopt_results "$WORK/results"
[ "$FAILED" -gt 0 ] || equal "the campaign runs to its end" 0 "$status"
finish
