#!/bin/bash
# The doctor on real servers: each fault of a deployment's settings is the first thing that it names, and a deployment
# without one has none but that it runs on one host.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=doctor/findings.sh
. "$(dirname "$0")/doctor/findings.sh"
need_redoubt

printf '[ui]\nmute-findings = memory-unlimited\n' >"$WORK/muted.conf"

OPTIONS=(-c "$WORK/muted.conf")

# set_all OPTION VALUE: on every Sentinel.
set_all() {
	local port
	for port in "${S[@]}"; do scli "$port" sentinel set mymaster "$1" "$2" >/dev/null; done
}

is_well() {
	findings | tee /dev/stderr | grep -qx one-host
}

well_again() {
	wait_check 60 "$1, and that is all" is_well
}

# Some servers here have no password, and redis-cli 6.2 exits if AUTH fails. With a user name, they accept any password.
if server_has 602 && ! server_has 700; then
	node_answers() { [ "$(cli "$1" --user default ping)" = PONG ]; }
	sentinel_answers() { [ "$(scli "$1" --user default ping)" = PONG ]; }
fi

# --- Sentinels ------------------------------------------------------------------------------------

free_ports 6
M=${PORTS[0]} R=("${PORTS[@]:1:2}") S=("${PORTS[@]:3}")
start_node "$M" "save 3600 1"
for port in "${R[@]}"; do start_node "$port" "save 3600 1" "replicaof 127.0.0.1 $M"; done
for port in "${S[@]}"; do start_sentinel "$port" "$M" 2 5000; done
sentinels_hurry "${S[@]}"
for port in "${S[@]}"; do
	wait_for 60 "Sentinel $port sees all" sentinel_is_settled "$port" 2 2 || bail "Sentinel $port sees all"
done
ONE=127.0.0.1:${S[0]}
well_again "one-host is found of a good set"

set_all quorum 4
names quorum-out-of-reach
set_all quorum 2
set_all down-after-milliseconds 60000
set_all failover-timeout 180000
names down-after-long
set_all down-after-milliseconds 500
names down-after-short
set_all down-after-milliseconds 5000
scli "${S[2]}" sentinel set mymaster quorum 3 >/dev/null
names settings-differ
set_all quorum 2
for port in "${R[@]}"; do cli "$port" config set replica-priority 0 >/dev/null; done
names no-candidate
for port in "${R[@]}"; do cli "$port" config set replica-priority 100 >/dev/null; done
well_again "all is set back"

# --- servers --------------------------------------------------------------------------------------

cli "$M" set key value >/dev/null
cli "$M" config set maxmemory "$(($(info_field "$M" memory used_memory) * 100 / 94))" >/dev/null
names memory-short
cli "$M" config set maxmemory 0 >/dev/null
rm -f "$WORK/$M/dump.rdb" && mkdir "$WORK/$M/dump.rdb"
cli "$M" bgsave >/dev/null
names save-fails
rmdir "$WORK/$M/dump.rdb"
cli "$M" bgsave >/dev/null
well_again "it saves again"

# --- clusters -------------------------------------------------------------------------------------

kill_all_nodes
free_ports 6
CLUSTER_NODE_TIMEOUT=15000 # nothing fails here
start_cluster "${PORTS[@]}"
ONE=127.0.0.1:${PORTS[0]}
well_again "a good cluster runs on one host"
kept=$(cli "${PORTS[0]}" cluster nodes | awk '/myself/ { split($9, range, "-"); print range[1] }')
for port in "${PORTS[@]}"; do cli "$port" cluster delslots "$kept" >/dev/null 2>&1; done
names slots-uncovered

# --- ten deployments, each set up wrongly by hand --------------------------------------------------

# sentinel PORT MASTER_PORT QUORUM LINE...: as start_sentinel, with lines that win over its own. MASTER_HOST is asked for
# the master.
sentinel() {
	local port=$1 master=$2 quorum=$3
	shift 3
	mkdir -p "$WORK/$port"
	{
		common_conf "$port"
		printf '%s\n' "${SENTINEL_SECRETS[@]}" "sentinel monitor mymaster ${MASTER_HOST:-127.0.0.1} $master $quorum" \
			"sentinel auth-pass mymaster $PASSWORD" "sentinel down-after-milliseconds mymaster 5000" "$@"
	} >"$WORK/$port/node.conf"
	launch_node "$port" --sentinel
	wait_for 60 "Sentinel on port $port answers" sentinel_answers "$port" || bail "Sentinel on port $port starts"
	sentinels_hurry "$port"
}

# set_of REPLICAS LINE...: a master M and its replicas R, all with these lines.
set_of() {
	local count=$1 port
	shift
	kill_all_nodes
	free_ports $((count + 1))
	M=${PORTS[0]} R=("${PORTS[@]:1}")
	start_node "$M" "save 3600 1" "$@"
	for port in "${R[@]}"; do start_node "$port" "save 3600 1" "replicaof 127.0.0.1 $M" "$@"; done
}

# at HOST: lines of a server that is told to be elsewhere. All of 127 leads to this machine.
at() {
	printf '%s\n' "bind 127.0.0.1 $1" "replica-announce-ip $1"
}

set_of 1
free_ports 2
for port in "${PORTS[@]}"; do sentinel "$port" "$M" 2; done
names sentinels-few "127.0.0.1:${PORTS[0]}"

set_of 2
free_ports 3
for port in "${PORTS[@]}"; do sentinel "$port" "$M" 2 "sentinel parallel-syncs mymaster 0"; done
names parallel-syncs-none "127.0.0.1:${PORTS[0]}"
kill_node "${R[0]}"
restart_node "${R[0]}" --rename-command CONFIG ""
wait_check 60 "config-renamed is found" found config-renamed

set_of 1
free_ports 3
for port in "${PORTS[@]}"; do sentinel "$port" "$M" 2 "sentinel auth-pass mymaster other" \
	"sentinel down-after-milliseconds mymaster 1000"; done
names auth-pass "127.0.0.1:${PORTS[0]}"

set_of 1
free_ports 1
start_node "${PORTS[0]}" "save 3600 1" "replicaof 127.0.0.1 $M" 'masterauth ""'
names masterauth "127.0.0.1:${PORTS[0]}" # its master does not list it

# 192.0.2.1 is no address of any machine: nobody can really come that way.
set_of 0 'requirepass ""' 'protected-mode no' 'bind 127.0.0.1 -192.0.2.1'
names no-password "127.0.0.1:$M"
free_ports 1
sentinel "${PORTS[0]}" "$M" 1 'requirepass ""'
# As through a published port: others reach it.
ONE=sentinel.test:${PORTS[0]} OPTIONS=(--map sentinel.test=127.0.0.1)
wait_check 60 "sentinel-no-password is found" found sentinel-no-password
OPTIONS=(-c "$WORK/muted.conf")

set_of 1 'save ""'
cli "$M" set key value >/dev/null
names nothing-saved "127.0.0.1:$M"

# A task queue that evicts.
set_of 1 "maxmemory 100mb" "maxmemory-policy allkeys-lru"
REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$M" blpop tasks 0 </dev/null >/dev/null 2>&1 &
OTHER_PIDS+=($!)
disown
names queue-evicted "127.0.0.1:$M"

set_of 2 "min-replicas-to-write 2"
names min-replicas-many "127.0.0.1:$M"

# Two hosts: one has two of three masters, and their replicas are where they should be.
free_ports 6
ALL=()
for i in 0 1 2 3 4 5; do
	case $i in 0 | 2 | 4) host=127.0.1.1 ;; *) host=127.0.2.1 ;; esac
	start_node "${PORTS[i]}" "save 3600 1" "cluster-enabled yes" "cluster-config-file nodes.conf" \
		"bind 127.0.0.1 127.0.1.1 127.0.2.1" "cluster-announce-ip $host"
	ALL+=("$host:${PORTS[i]}")
done
# cluster COMMAND...: of redis-cli.
cluster() {
	REDISCLI_AUTH=$PASSWORD timeout 60 "$REDIS_CLI" --cluster "$@" >"$WORK/cluster.log" 2>&1 ||
		bail "redis-cli --cluster $1" "$(tail -n 5 "$WORK/cluster.log")"
}
all_agree() {
	REDISCLI_AUTH=$PASSWORD timeout 60 "$REDIS_CLI" --cluster check "${ALL[0]}"
}
cluster create "${ALL[@]:0:3}" --cluster-yes
names master-alone "127.0.0.1:${PORTS[0]}"
for i in 0 1 2; do
	wait_for 60 "all know of the node before" all_agree
	cluster add-node "${ALL[i + 3]}" "${ALL[0]}" --cluster-slave \
		--cluster-master-id "$(cli "${PORTS[i]}" cluster myid)"
done
names masters-together "127.0.0.1:${PORTS[0]}"

# in_zones TARGET ZONE...: looked at by a configuration that has them.
in_zones() {
	{
		cat "$WORK/muted.conf"
		printf '[deployment shop]\ntargets = %s\npass-file = %s\nsentinel-pass-file = %s\n' \
			"$1" "$PASS_FILE" "$SENTINEL_PASS_FILE"
		printf 'zone = %s\n' "${@:2}"
	} >"$WORK/zones.conf"
	OPTIONS=(-c "$WORK/zones.conf") ONE=
}
in_zones "127.0.1.1:${PORTS[0]}" "hamburg = 127.0.1.1"
wait_check 60 "replicas are elsewhere" is_quiet replicas-with-master replicas-one-zone
cli "${PORTS[3]}" config set cluster-announce-ip 127.0.1.1 >/dev/null
wait_check 60 "one is with its master, and other hosts are in no zone" \
	found replicas-with-master replicas-one-zone masters-one-zone zone-missing

# Three hosts in two data centres, and the Sentinels in one of them.
kill_all_nodes
free_ports 6
M=${PORTS[0]} R=("${PORTS[@]:1:2}") S=("${PORTS[@]:3}")
start_node "$M" "save 3600 1" "$(at 127.0.1.1)"
start_node "${R[0]}" "save 3600 1" "replicaof 127.0.1.1 $M" "$(at 127.0.1.2)"
start_node "${R[1]}" "save 3600 1" "replicaof 127.0.1.1 $M" "$(at 127.0.2.1)"
MASTER_HOST=127.0.1.1
for i in 0 1 2; do
	sentinel "${S[i]}" "$M" 2 "bind 127.0.0.1 127.0.1.1 127.0.1.2 127.0.1.3" \
		"sentinel announce-ip 127.0.1.$((i + 1))" "sentinel announce-port ${S[i]}"
done
in_zones "127.0.1.1:${S[0]}" "amsterdam = 127.0.1.0/24" "berlin = 127.0.2.*"
zones() {
	timeout 60 "$REDOUBT" -c "$WORK/zones.conf" --once --format json | jq -r ".deployments[0].$1"
}
names sentinels-one-zone
wait_check 60 "min-replicas-unset is found" found min-replicas-unset
wait_equal 60 "what is lost with a zone" "amsterdam service 3" zones 'fault_domains[0] | "\(.name) \(.loss) \(.sentinels)"'
wait_equal 60 "a host whose loss does no harm" none zones 'fault_domains[] | select(.name == "127.0.1.2") | .loss'
# on_screen NAME KEYS: its row has the message of the JSON.
on_screen() {
	local message
	message=$(zones "fault_domains[] | select(.name == \"$1\") | .message")
	[ -n "$message" ] && timeout 60 "$REDOUBT" -c "$WORK/zones.conf" --dump 200x30 --keys "$2" | grep -F "$1 " | grep -F "$message"
}
wait_check 60 "the screen says the same of the zone" on_screen amsterdam 8
wait_check 60 "and of the harmless host, once a filter asks" on_screen 127.0.1.2 '8/127.0.1.2<Enter>'
! server_has 602 || rule sentinels-with-master scli "${S[1]}" sentinel config set announce-ip 127.0.1.1
finish
