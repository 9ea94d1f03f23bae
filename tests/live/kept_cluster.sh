#!/bin/bash
# A cluster's master that the others cannot reach goes on for cluster-node-timeout. Its clients are told OK, and a replica without
# these writes takes over. redoubt, which reaches both sides, keeps them, and gives them to the new master.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/containers/namespace.sh" --net --mount
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
[ -n "${REDOUBT_IN_NAMESPACE:-}" ] || skip_all "namespaces are not allowed here"
{ command -v nsenter && command -v ip; } >/dev/null || skip_all "no nsenter or no ip here"
# shellcheck source=containers/far_side.sh
. "$SRC/tests/live/containers/far_side.sh"

# A second pair of addresses on the same cable: only redoubt uses it, so it is not cut off.
OURS=10.78.0.1 THEIRS=10.78.0.2
ip addr add "$OURS/24" dev near
far ip addr add "$THEIRS/24" dev far

free_ports 5
M=${PORTS[0]} N1=${PORTS[1]} N2=${PORTS[2]} R=${PORTS[3]}
declare -A HOST=([$M]=$THERE [$N1]=$HERE [$N2]=$HERE [$R]=$HERE)

cli() {
	local port=$1 side=()
	shift
	[ "$port" != "$M" ] || side=(far)
	"${side[@]}" env REDISCLI_AUTH="$PASSWORD" timeout 10 "$REDIS_CLI" -h "${HOST[$port]}" -p "$port" "$@"
}

start_at() {
	local port=$1
	shift
	start_node "$port" "bind ${HOST[$port]} $*" "cluster-enabled yes" "cluster-config-file nodes.conf" \
		"cluster-node-timeout 3000" "cluster-announce-ip ${HOST[$port]}"
}

near=$REDIS_SERVER
printf '#!/bin/sh\nexec nsenter --net=/proc/%s/ns/net "%s" "$@"\n' "$FAR_PID" "$near" >"$WORK/far-server"
chmod +x "$WORK/far-server"
REDIS_SERVER=$WORK/far-server
start_at "$M" "$THEIRS"
REDIS_SERVER=$near
for port in "$N1" "$N2" "$R"; do start_at "$port"; done

knows() {
	[ "$(cli "$1" cluster nodes | grep -c connected)" -eq "$2" ]
}

is_ok() {
	cli "$N1" cluster info | grep -q "cluster_state:ok" && cli "$M" cluster info | grep -q "cluster_state:ok" &&
		[ "$(info_field "$R" replication master_link_status)" = up ]
}

for port in "$N1" "$N2" "$R"; do cli "$port" cluster meet "$THERE" "$M" >/dev/null; done
for port in "$M" "$N1" "$N2" "$R"; do wait_for 60 "all know one another" knows "$port" 4 || bail "the nodes meet"; done
add_slots "$M" 0 5460 >/dev/null
add_slots "$N1" 5461 10922 >/dev/null
add_slots "$N2" 10923 16383 >/dev/null
replicates() {
	[ "$(cli "$R" cluster replicate "$(cli "$M" cluster myid)")" = OK ]
}
wait_for 60 "it has a replica" replicates
wait_for 60 "the cluster settles" is_ok || bail "the cluster settles" "$(cli "$N1" cluster nodes)"

SERVED=${PORTS[4]}
"$REDOUBT" --pass-file "$PASS_FILE" --no-history --keep-writes --map "$THERE=$THEIRS" --serve "127.0.0.1:$SERVED" --log "$LOG" "$HERE:$N1" \
	>"$WORK/serve" 2>&1 </dev/null &
OTHER_PIDS+=($!)
disown
sees_all() {
	redoubt --once --format json --map "$THERE=$THEIRS" "$HERE:$N1" | jq -e '[.deployments[].nodes[] | select(.status == "up")] | length == 4'
}
wait_for 60 "it can reach all" sees_all || bail "redoubt reaches all"

# --- a partition --------------------------------------------------------------------------------------

# Of one slot of the master that is cut off.
tag=0
until slot=$(cli "$N1" cluster keyslot "{$tag}") && [ "$slot" -le 5460 ]; do tag=$((tag + 1)); done

# write FROM TO: prints how many of these keys were accepted.
write() {
	for ((i = $1; i <= $2; i++)); do echo "set {$tag}:$i 1"; done | cli "$M" | grep -c '^OK'
}

is_new() {
	[ "$(info_field "$R" replication role)" = master ]
}

equal "before it all are taken" 100 "$(write 1 100)"
black_hole
accepted=$(write 101 2000)
check "the master that is cut off takes $accepted" [ "$accepted" -gt 0 ]
wait_for 60 "its replica takes over" is_new || bail "a replica takes over"
before=$(cli "$R" dbsize)
state() {
	redoubt --lost-writes --format json | jq -rs "if length == 0 then \"none\" else \"\(.[-1].state) \(.[-1].writes)\" end"
}
wait_equal 60 "they are kept while nobody can reach it" "growing $accepted" state
heal
wait_equal 90 "they are complete when it is a replica" "complete $accepted" state
equal "the new master has none of them" 100 "$before"
check "they are given back" redoubt --give-back "$THERE:$M" --yes --anyway
equal "nothing that was accepted is lost" $((100 + accepted)) "$(cli "$R" --raw eval '
	local there = 0
	for i = 1, 2000 do there = there + redis.call("EXISTS", KEYS[1] .. ":" .. i) end
	return there' 1 "{$tag}")"
finish
