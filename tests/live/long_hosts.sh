#!/bin/bash
# Real servers with host names of 253 characters: the gates, a roll plan, a drain and a give-back print every address whole.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
if [ -z "${OWN_MOUNTS:-}" ] && unshare --mount true 2>/dev/null; then
	OWN_MOUNTS=1 exec unshare --mount bash "$0"
fi
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "these servers do not announce host names everywhere"
[ "${OWN_MOUNTS:-}" ] || skip_all "no mount namespace for a hosts file"

DOMAIN=$(printf '.l%058d' 1 2 3 4).svc.test
A=zq7a$DOMAIN B=zq7b$DOMAIN
printf '%s\n' "127.0.0.1 localhost" "127.0.0.2 $A" "127.0.0.3 $B" >"$WORK/hosts"
mount --bind "$WORK/hosts" /etc/hosts || skip_all "the hosts file cannot be replaced"
equal "the names are as long as DNS allows" 253 "${#A}"

free_ports 3
PORT_A=${PORTS[0]} PORT_B=${PORTS[1]} SENTINEL=${PORTS[2]}
TARGET=127.0.0.1:$SENTINEL

# whole_addresses: standard input names a host, and wherever one begins, all of it and of its port follows.
whole_addresses() {
	local text
	text=$(cat)
	[[ $text == *zq7* ]] || { echo "no address in: $text" && return 1; }
	text=${text//"$A:$PORT_A"/ADDRESS} text=${text//"$B:$PORT_B"/ADDRESS}
	text=${text//"$A"/@HOST} text=${text//"$B"/@HOST}
	! grep -E 'zq7|@HOST:[0-9]' <<<"$text"
}

prints_whole() {
	redoubt "$@" 2>&1 </dev/null | whole_addresses
}

has_role() {
	[ "$(info_field "$1" replication role)" = "$2" ]
}

lost_writes() {
	redoubt --lost-writes --format json | jq -rs ".[-1].$1"
}

start_node "$PORT_A" "bind 127.0.0.1 127.0.0.2" "replica-announce-ip $A"
start_node "$PORT_B" "bind 127.0.0.1 127.0.0.3" "replica-announce-ip $B" "replicaof $A $PORT_A"
wait_for 60 "the replica is in sync" cluster_is_linked "$PORT_B"
SENTINEL_SECRETS+=("sentinel resolve-hostnames yes" "sentinel announce-hostnames yes")
start_sentinel "$SENTINEL" "$PORT_A" 1 30000 "$A"
sentinels_hurry "$SENTINEL"
wait_for 60 "the Sentinel knows the replica" sentinel_is_settled "$SENTINEL" 1 0 || bail "the Sentinel settles"
cli "$PORT_A" set stock 100 >/dev/null
watcher_start --no-history --keep-writes "$TARGET"
expect_fact "both servers are up" '[.nodes[] | select(.status == "up")] | length == 3'

for format in text json; do
	check "--ok-to-stop, $format" prints_whole --format $format --ok-to-stop "$A:$PORT_A,$B:$PORT_B" "$TARGET"
	check "--wait-ready, $format" prints_whole --format $format --wait-ready "$B:$PORT_B" "$TARGET"
	check "--roll, $format" prints_whole --format $format --roll "$TARGET"
	check "--roll=hosts, $format" prints_whole --format $format --roll=hosts "$TARGET"
done

check "the short name selects the same host" grep -F "$B:$PORT_B" <(redoubt --ok-to-stop zq7b "$TARGET")
check "--drain" prints_whole --drain "$A" --yes --log "$LOG" "$TARGET"
check "which moved the master" has_role "$PORT_B" master
wait_for 60 "the Sentinel knows the new replica" sentinel_is_settled "$SENTINEL" 1 0
expect_fact "the old master replicates" "master.addr == \"$B:$PORT_B\" and (.alerts | length) == 0"

# At its usual pace the Sentinel leaves the old master alone for eight seconds.
scli "$SENTINEL" sentinel debug publish-period 2000 >/dev/null
equal "an immediate failover" OK "$(scli "$SENTINEL" sentinel failover mymaster)"
wait_for 60 "the promotion" has_role "$PORT_A" master
cli "$PORT_B" decr stock >/dev/null
wait_equal 60 "the old master's write is kept" 1 lost_writes writes
cli "$PORT_B" replicaof "$A" "$PORT_A" >/dev/null
wait_equal 60 "until its demotion" complete lost_writes state
check "--lost-writes" prints_whole --lost-writes
check "the snapshot" whole_addresses < <(watcher_json)
check "--give-back" prints_whole --give-back mymaster --yes --anyway
equal "which restored the key" 99 "$(cli "$PORT_A" get stock)"
check "the log" whole_addresses <"$LOG"
finish
