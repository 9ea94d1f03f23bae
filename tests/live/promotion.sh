#!/bin/bash
# Who can be elected in a cluster, and who can go on from there: redoubt's forecast before each master is killed, against what the servers
# then do and say in their logs.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
need_redoubt

JSON=$WORK/snapshot.json
free_ports 7
M=("${PORTS[@]:0:3}")
NEAR=${PORTS[3]} OLD=${PORTS[4]} FRESH=${PORTS[5]} SUB=${PORTS[6]}
NODE_TIMEOUT_MS=5000 # less is nothing on a busy machine

launch_member() {
	start_node "$1" "cluster-enabled yes" "cluster-config-file nodes.conf" "cluster-node-timeout $NODE_TIMEOUT_MS" \
		"cluster-replica-validity-factor 1" "repl-ping-replica-period 1"
}

knows() {
	[ "$(cli "$1" cluster nodes | grep -vcE 'handshake|fail')" = "$2" ]
}

linked() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}

# follow PORT MASTER: once the other knows it.
follow() {
	local id
	id=$(cli "$2" cluster myid)
	[ "$(cli "$1" cluster replicate "$id")" = OK ]
}

form_cluster() {
	local port at=0
	for port in "${PORTS[@]}"; do
		launch_member "$port"
		cli "$port" cluster set-config-epoch $((++at)) >/dev/null
	done
	add_slots "${M[0]}" 0 5460 >/dev/null
	add_slots "${M[1]}" 5461 10922 >/dev/null
	add_slots "${M[2]}" 10923 16383 >/dev/null
	for port in "${PORTS[@]:1}"; do
		cli "${M[0]}" cluster meet 127.0.0.1 "$port" >/dev/null
	done
	for port in "${PORTS[@]}"; do
		wait_for 60 "$port knows all" knows "$port" 7 || bail "the cluster forms"
	done
	for port in "$NEAR:${M[0]}" "$OLD:${M[1]}" "$FRESH:${M[2]}" "$SUB:${M[0]}"; do
		retry_for 60 "CLUSTER REPLICATE, $port" follow "${port%:*}" "${port#*:}" || bail "$port follows"
		wait_for 60 "$port is linked" linked "${port%:*}" || bail "$port synchronises"
	done
}

# As an outage leaves them behind: a replica that follows a replica.
hang_below() {
	local master replica
	master=$(cli "${M[0]}" cluster myid)
	replica=$(cli "$NEAR" cluster myid)
	kill_node "$SUB"
	sed -i "/myself,slave/s/$master/$replica/" "$WORK/$SUB/nodes.conf"
	restart_node "$SUB"
	wait_for 60 "$SUB answers" node_answers "$SUB"
}

follows_replica() {
	[ "$(info_field "$SUB" replication master_port)" = "$NEAR" ] && linked "$SUB"
}

# From Redis 8.12 on, such a replica moves to the master by itself. It would then compete in the election.
has_left_chain() {
	log_of "$SUB" "I'm a sub-replica"
}

# Without its data from now on, while the cluster's own connections stay.
cut_off() {
	cli "$1" config set masterauth wrong >/dev/null
	cli "$1" client kill type master >/dev/null
	wait_for 60 "$1 is cut off" is_cut_off "$1"
}

is_cut_off() {
	[ "$(info_field "$1" replication master_link_status)" = down ]
}

# said FILTER PORT: of the shard that the replica is in, by the cluster's word.
said() {
	redoubt --once --format json "127.0.0.1:${M[2]}" "127.0.0.1:$2" >"$JSON" 2>/dev/null
	jq -r --arg addr "127.0.0.1:$2" '.deployments[0].shards[] | select([.. | strings] | index($addr)) | '"$1" "$JSON"
}

reasons_of() {
	said "[.forecast.excluded[] | select(.addr == \"127.0.0.1:$1\") | .reasons[]] | join(\" \")" "$1"
}

candidate_beside() {
	said '.forecast.candidate' "$1"
}

needs_force() {
	said '.readiness | "\(.verdict) \(.message)"' "$1" | tee /dev/stderr | grep -Eq "^(no|doubtful) .*127.0.0.1:$1 .*FORCE"
}

# force REPLICA: a vote that comes late ends a round after 5 s, and it must be told again.
force() {
	cli "$1" cluster failover force >/dev/null
	wait_for 6 "$1 takes over" is_master "$1"
}

log_of() {
	grep -cE "$2" "$WORK/$1/node.log" | grep -qv '^0$'
}

is_master() {
	[ "$(info_field "$1" replication role)" = master ]
}

form_cluster
hang_below
wait_for 60 "the chain" eval 'follows_replica || has_left_chain' || bail "a replica follows a replica" "$(cli "$SUB" role)"
! has_left_chain || kill_node "$SUB"

# --- without its link, and elected -------------------------------------------------------------------

# What is a moment: until the others hold its master for down a busy machine can take long.
cli "$NEAR" config set cluster-replica-validity-factor 60 >/dev/null
cut_off "$NEAR"
wait_equal 60 "link down for a moment: it can be elected all the same" "127.0.0.1:$NEAR" candidate_beside "$NEAR"
if has_left_chain; then
	skip "who follows a replica cannot: these servers end such a chain"
else
	wait_equal 60 "who follows a replica cannot" replica-of-replica reasons_of "$SUB"
fi
kill_node "${M[0]}"
check "it is elected" wait_for 120 "$NEAR takes over" is_master "$NEAR"
check "its log says so" log_of "$NEAR" "Failover election won"
check "nobody else tried" eval '! log_of "$SUB" "Starting a failover election"'

# --- for too long without its link ------------------------------------------------------------------

cut_off "$OLD"
wait_equal 60 "link down for too long: it cannot" master-link-down reasons_of "$OLD"
wait_check 60 "only FORCE would do it" needs_force "$OLD"
# What its settings allow is in a recording, too.
allowed() {
	jq -r '.deployments[0].shards[].forecast.excluded[] | select(.reasons == ["master-link-down"]) | .reason' "$@" |
		grep -Eo '[0-9]+ s' | tail -n 1
}
replayed() {
	"$REDOUBT" --replay "$WORK/rec" --once --format json >"$WORK/replayed"
	allowed "$WORK/replayed"
}
start_events "$WORK/events" --record "$WORK/rec" "127.0.0.1:$OLD"
wait_equal 60 "by its own settings, in a replay as well" "6 s" replayed
signal_child INT "${OTHER_PIDS[-1]}"
kill_node "${M[1]}"
check "nobody is elected: its log says why" \
	wait_for 120 "the log" log_of "$OLD" "Disconnected from (master|primary) for longer than allowed"
equal "it is a replica still" slave "$(info_field "$OLD" replication role)"
wait_check 60 "only FORCE does it" needs_force "$OLD"
check "FORCE does it" retry_for 120 "CLUSTER FAILOVER FORCE" force "$OLD"

# --- started while its master was down ---------------------------------------------------------------

kill_node "$FRESH"
kill_node "${M[2]}"
restart_node "$FRESH"
M[2]=$OLD
wait_for 60 "$FRESH answers" node_answers "$FRESH"
wait_equal 60 "started without a master: it cannot" never-linked reasons_of "$FRESH"
wait_check 60 "only FORCE would do it" needs_force "$FRESH"
check "nobody is elected: its log says why" \
	wait_for 120 "the log" log_of "$FRESH" "Disconnected from (master|primary) for longer than allowed"
check "FORCE does it" retry_for 120 "CLUSTER FAILOVER FORCE" force "$FRESH"

for port in "${PORTS[@]}"; do
	[ -z "${NODE_PID[$port]:-}" ] || kill_node "$port"
done

# --- who can go on from there, with Sentinels ----------------------------------------------------------

free_ports 4
SENTINEL=${PORTS[3]}
SET=("${PORTS[@]:0:3}")
start_node "${SET[0]}"
for port in "${SET[@]:1}"; do
	start_node "$port" "replicaof 127.0.0.1 ${SET[0]}"
	wait_for 60 "$port is linked" linked "$port" || bail "$port synchronises"
done
start_sentinel "$SENTINEL" "${SET[0]}" 1 30000
wait_for 60 "the Sentinel sees both" sentinel_is_settled "$SENTINEL" 2 0 || bail "the Sentinel sees all"

write_on() {
	local i
	while :; do
		for i in {1..50}; do
			echo "set key$i $RANDOM"
			sleep 0.02
		done | cli "$1" >/dev/null 2>&1 || return
	done
}

sheet() {
	redoubt --dump 150x60 --keys 'f<Tab>' "127.0.0.1:$SENTINEL" 2>&1
}

master_is_another() {
	[ "$(sentinel_master "$SENTINEL")" != "$1" ] && is_master "$(sentinel_master "$SENTINEL" | cut -d: -f2)"
}

# answered WHAT COUNT: so many requests to go on from where they were, at the new master.
answered() {
	[ "$(grep -cE "Partial resynchronization (request from .* )?$1" "$WORK/$NEW/node.log")" -ge "$2" ]
}

write_on "${SET[0]}" &
WRITER=$!
OTHER_PIDS+=("$WRITER")
disown
wait_check 60 "at once: the sheet says that all need a full resync" \
	eval 'sheet | tee /dev/stderr | grep -q "a full resync, unless"'
OLD_MASTER=$(sentinel_master "$SENTINEL")
failover_is_taken() {
	[ "$(scli "$SENTINEL" sentinel failover mymaster)" = OK ]
}
retry_for 60 "SENTINEL FAILOVER" failover_is_taken
wait_for 120 "a new master" master_is_another "$OLD_MASTER" || bail "the Sentinel fails over"
NEW=$(sentinel_master "$SENTINEL" | cut -d: -f2)
check "so it is, by the new master's log" wait_for 60 "both are refused" answered "not accepted" 2
signal_child KILL "$WRITER"

finish
