#!/bin/bash
# Among equal replicas a switchover promotes the one near the master: by round-trip time, here through a relay that adds 80 ms, and
# by zone. A master with replica-read-only no is not switched over.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
REWRITE=try
need_redoubt
server_has 700 || skip_all "needs Redis 7.0"
command -v python3 >/dev/null || skip_all "no python3 here"

free_ports 14
PLAIN=("${PORTS[@]:0:4}") DATA=("${PORTS[@]:4:4}") S=("${PORTS[@]:8:3}") SHARD=("${PORTS[@]:11:3}")

role_of() {
	info_field "$1" replication role
}

to_file() {
	redoubt --timeout 5 --yes "$@" >"$WORK/steps" 2>&1 </dev/null
}

# Sets STATUS; the output is in $WORK/steps.
move() {
	unhurried "$WORK/steps" to_file "$@"
	STATUS=$?
	sed 's/^/# /' "$WORK/steps"
}

# promoted TEXT PORT
promoted() {
	equal "$1: status" 0 "$STATUS"
	equal "$1: the right replica is master" master "$(role_of "$2")"
}

has_replicas() {
	[ "$(cli "$1" info replication | grep -c state=online)" = 2 ]
}

# start_group MASTER RELAY FAR NEAR: the master is on 127.0.0.2. The far replica comes first by address.
start_group() {
	local relay
	python3 "$SRC/tests/live/causes/far.py" "$2" "$3" &
	relay=$!
	OTHER_PIDS+=("$relay")
	disown
	start_node "$1" "bind 127.0.0.1 127.0.0.2" "replica-announce-ip 127.0.0.2"
	start_node "$3" "replicaof 127.0.0.2 $1" "replica-announce-ip 127.0.0.1" "replica-announce-port $2"
	start_node "$4" "replicaof 127.0.0.2 $1" "replica-announce-ip 127.0.0.1"
	wait_for 30 "the relay listens" node_answers "$2" || bail "the relay listens"
	signal_child USR1 "$relay"
	wait_for 60 "the replicas are online" has_replicas "$1" || bail "the replicas are online"
}

# --- standalone replication ------------------------------------------------------------------------

start_group "${PLAIN[@]}"
master=127.0.0.2:${PLAIN[0]}
cli "${PLAIN[0]}" config set replica-read-only no >/dev/null
move --switchover "$master" "$master"
equal "replica-read-only no: refused" 9 "$STATUS"
check "it names the cure" grep -q "CONFIG SET replica-read-only yes" "$WORK/steps"
move --drain 127.0.0.2 "$master"
equal "replica-read-only no: not drained either" "9 master" "$STATUS $(role_of "${PLAIN[0]}")"
cli "${PLAIN[0]}" config set replica-read-only yes >/dev/null

move --switchover "$master" "$master"
promoted "standalone" "${PLAIN[3]}"
wait_for 60 "the replicas are online" has_replicas "${PLAIN[3]}"
cli "${PLAIN[3]}" config set replica-read-only no >/dev/null
move --switchover "127.0.0.1:${PLAIN[3]}" --anyway "127.0.0.1:${PLAIN[3]}"
equal "--anyway overrides replica-read-only no" master "$(role_of "${PLAIN[0]}")"
cli "${PLAIN[3]}" config set replica-read-only yes >/dev/null
wait_for 60 "the replicas are online" has_replicas "${PLAIN[0]}"
move --drain 127.0.0.2 "$master"
promoted "a drain" "${PLAIN[3]}"

# --- Sentinels -------------------------------------------------------------------------------------

settled() {
	local port
	for port in "${S[@]}"; do sentinel_is_settled "$port" 2 2 || return 1; done
	for port in "${DATA[0]}" "${DATA[@]:2}"; do cluster_is_linked "$port" || return 1; done
}

start_group "${DATA[@]}"
for port in "${S[@]}"; do start_sentinel "$port" "${DATA[0]}" 2 30000 127.0.0.2; done
wait_for 60 "the deployment settles" settled || bail "the deployment settles"
move --switchover mymaster "127.0.0.1:${S[0]}"
promoted "Sentinel" "${DATA[3]}"
check "by its priority" grep -q "replica-priority set" "$WORK/steps"
equal "which is restored" 100 "$(cli "${DATA[3]}" config get replica-priority | tail -n 1)"

wait_for 60 "the deployment settles" settled
for port in "${DATA[0]}" "${DATA[@]:2}"; do
	cli "$port" acl setuser operator on ">$PASSWORD" '&*' +@all '-config|set' >/dev/null
done
move --user operator --switchover mymaster "127.0.0.1:${S[0]}"
equal "without +config|set: status" 0 "$STATUS"
check "without +config|set: still graceful" grep -q "writes paused" "$WORK/steps"

# --- a cluster, by zones ---------------------------------------------------------------------------

replicate() {
	[ "$(cli "$1" cluster replicate "$(cli "${SHARD[0]}" cluster myid)")" = OK ]
}

knows_replicas() {
	[ "$(cli "$1" cluster nodes | grep -c slave)" = 2 ] && [[ $(cli "$1" cluster info) == *state:ok* ]]
}

for i in 0 1 2; do
	start_node "${SHARD[i]}" "bind 127.0.0.1 127.0.0.$((i + 2))" "cluster-enabled yes" \
		"cluster-announce-ip 127.0.0.$((i + 2))"
done
cli "${SHARD[0]}" cluster addslotsrange 0 16383 >/dev/null
for i in 1 2; do
	cli "${SHARD[0]}" cluster meet "127.0.0.$((i + 2))" "${SHARD[i]}" >/dev/null
	wait_for 60 "the nodes meet" replicate "${SHARD[i]}"
done
for port in "${SHARD[@]}"; do wait_for 60 "the cluster settles" knows_replicas "$port"; done
wait_for 60 "the replicas are online" has_replicas "${SHARD[0]}"
printf '%s\n' "[deployment shop]" "targets = 127.0.0.2:${SHARD[0]}" "pass-file = $PASS_FILE" \
	"zone = east = 127.0.0.2, 127.0.0.4" "zone = west = 127.0.0.3" >"$WORK/zones.ini"
by_configuration() {
	timeout 60 "$REDOUBT" -c "$WORK/zones.ini" --switchover "127.0.0.2:${SHARD[0]}" --yes >"$WORK/steps" 2>&1 </dev/null
}
unhurried "$WORK/steps" by_configuration
STATUS=$?
promoted "cluster" "${SHARD[2]}"
finish
