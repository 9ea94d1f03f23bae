#!/bin/bash
# Six short days, whose verdicts and promises on data loss must agree with the ledger, and which must show no false OK.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "generated days use settings of Redis 7.0"
command -v python3 >/dev/null || skip_all "python3 is not installed"
command -v tmux >/dev/null || skip_all "tmux is not installed"
unshare --net --pid --mount-proc --fork sh -c 'ip link add type veth && nft add table ip probe' 2>/dev/null ||
	skip_all "it needs root, network namespaces and nft"

# day NAME LINE...
day() {
	printf '%s\n' 'check-every 999' 'aftermath 20' "${@:2}" >"$WORK/$1.day"
}
day lost-disk 'after 12 lost-files 1'
day switchover 'after 12 switchover 0'
day lagging-replica 'kind cluster' 'after 12 lagging-crash 28'
day rollback 'kind standalone' 'after 12 crash 1'
day clean-restart 'kind standalone' 'traffic expiring' 'after 12 restart 1'
day blocked-master 'kind standalone' 'remedy f' 'aftermath 1' 'after 8 reading-script 12'

# A verdict is due only after ten steady seconds, so a loaded machine can judge it.
TMPDIR=$WORK python3 -B "$SRC/tests/routines/days.py" "$WORK"/*.day --redoubt "$REDOUBT" --server "$REDIS_SERVER" \
	--replay "$(dirname "$REDOUBT")/tests/routines/replay" --output "$WORK/days" --classes calm loss promise --late 5 >"$WORK/results"
status=$?
adopt_results "$WORK/results"
[ "$FAILED" -gt 0 ] || equal "the days run to their end" 0 "$status"
for name in lost-disk lagging-replica rollback; do
	check "$name loses writes" grep -q 'missing [1-9]' "$WORK/days/$name.truth"
done
check "the switchover is confirmed" grep -q 'switchover with f' "$WORK/days/switchover.truth"
check "f takes over from the blocked master" grep -q 'TAKEOVER.*"result"' "$WORK/days/blocked-master.remedy"
finish
