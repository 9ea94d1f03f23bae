#!/bin/bash
# Two seeds of tests/live/reach/campaign.py: redoubt on the small side of a Sentinel partition, and a blocked link in a cluster.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v python3 >/dev/null || skip_all "python3 is not installed"
unshare --net --pid --mount-proc --fork sh -c 'ip link add type veth && nft add table ip probe' 2>/dev/null ||
	skip_all "it needs root, network namespaces and nft"

TMPDIR=$WORK python3 -B "$SRC/tests/live/reach/campaign.py" --redoubt "$REDOUBT" --server "$REDIS_SERVER" --limit 60 6 7 >"$WORK/results"
status=$?
adopt_results "$WORK/results"
[ "$FAILED" -gt 0 ] || equal "the campaign runs to its end" 0 "$status"
finish
