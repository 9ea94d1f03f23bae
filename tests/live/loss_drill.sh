#!/bin/bash
# Five seeds of tests/routines/loss_drill.py: a lost disk, a switchover, a failover to a lagging replica,
# a rollback to a snapshot and a clean restart with expiring keys.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
/usr/bin/python3 -c 'import redis.cluster' 2>/dev/null || skip_all "redis-py is not installed"
command -v tmux >/dev/null || skip_all "tmux is not installed"
command -v npm >/dev/null || skip_all "npm is not installed"
unshare --net --pid --mount-proc --fork sh -c 'ip link add type veth && nft add table ip probe' 2>/dev/null ||
	skip_all "it needs root, network namespaces and nft"

TMPDIR=$WORK python3 -B "$SRC/tests/routines/loss_drill.py" --redoubt "$REDOUBT" --server "$REDIS_SERVER" \
	--replay "$(dirname "$REDOUBT")/tests/routines/replay" 3 4 11 17 22 >"$WORK/results"
status=$?
adopt_results "$WORK/results"
[ "$FAILED" -gt 0 ] || equal "the drill runs to its end" 0 "$status"
finish
