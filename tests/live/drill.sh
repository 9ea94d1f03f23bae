#!/bin/bash
# Eight seeds of tests/live/reach/drill.py: the plan is followed under Sentinel, in a cluster and without either.
# Seed 164 demotes a master that is out of memory; in 66 and 6, redoubt starts late and never sees the best copy.
# In 1022, a master serves clients beyond a partition, and is replaced while that heals; a backup has its last writes.
# In 3051 and 6282, the host with the best copy also completes the majority that elects a stale replica.
# In 6082, the master restarts empty while it is cut off.
# In 821, only the host of the master and one Sentinel returns, at a new address.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v python3 >/dev/null || skip_all "python3 is not installed"
command -v tmux >/dev/null || skip_all "tmux is not installed"
unshare --net --pid --mount-proc --fork sh -c 'ip link add type veth && nft add table ip probe' 2>/dev/null ||
	skip_all "it needs root, network namespaces and nft"

drill() {
	TMPDIR=$WORK python3 -B "$SRC/tests/live/reach/drill.py" --redoubt "$REDOUBT" --server "$REDIS_SERVER" --jobs 7 "$@"
}

drill --conditions none --accept-backups=1022 164 66 6 1022 3051 6082 6282 >"$WORK/results" &&
	drill --conditions new-addresses,supervisor 821 >>"$WORK/results"
status=$?
adopt_results "$WORK/results"
[ "$FAILED" = 0 ] || sed 's/^/# /' "$WORK"/redoubt-reach-*/trace
[ "$FAILED" -gt 0 ] || equal "the drill runs to its end" 0 "$status"
finish
