#!/bin/bash
# What somebody reads who was woken two minutes ago: the headline in each of the usual incidents, at 80 columns.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

headline() {
	redoubt --dump 80x24 "$1" | sed -n 2p
}

# reads ADDRESS REGEX
reads() {
	headline "$1" | grep -Eq -- "$2" && return
	headline "$1"
	return 1
}

# reads_soon WHAT ADDRESS REGEX: servers take their time to agree.
reads_soon() {
	wait_check 120 "$1" reads "$2" "$3"
}

# A master with two replicas, of which only one can take over, and three Sentinels.
set_up() {
	free_ports 6
	M=${PORTS[0]} A=${PORTS[1]} B=${PORTS[2]} S=("${PORTS[@]:3}")
	start_node "$M"
	start_node "$A" "replicaof 127.0.0.1 $M" "replica-priority 0"
	start_node "$B" "replicaof 127.0.0.1 $M"
	for port in "${S[@]}"; do start_sentinel "$port" "$M" 2 5000; done
	for port in "${S[@]}"; do
		wait_for 60 "Sentinel $port sees all" sentinel_is_settled "$port" 2 2 || bail "Sentinel $port sees all"
	done
	ONE=127.0.0.1:${S[0]}
}

is_master() {
	[ "$(sentinel_master "$1")" = "127.0.0.1:$2" ]
}

# --- the master is killed --------------------------------------------------------------------------

set_up
reads_soon "all is well" "$ONE" "OK  clients can write\. $M is master; if it fails, $B takes over"
kill_node "$M"
for port in "${S[@]}"; do wait_for 120 "$port names the new master" is_master "$port" "$B"; done
reads_soon "who comes later reads that the next crash would have no end, and what to start" "$ONE" \
	"RECOVERED  no automatic failover  to do: start $M as a replica of $B"
restart_node "$M"
reads_soon "and then that it is back" "$ONE" "OK  clients can write\. $B took over $AGE ago"
screen_redoubt 120x40 "$ONE"
check "the log begins with what happened before" wait_screen "$B was promoted at .*, before redoubt started"
check "the restart as well" wait_screen "$M was started at .*, before redoubt started"

# --- it refuses writes -----------------------------------------------------------------------------

cli "$B" config set maxmemory 1 >/dev/null
check "memory full" wait_screen " NO WRITES  $B .*out of memory.* to do: raise maxmemory or delete keys" 60
cli "$B" config set maxmemory 0 >/dev/null
wait_screen '^ ● OK ' 60

# --- a replica whose password is wrong, and one that answers nobody ------------------------------------

cli "$A" config set masterauth wrong >/dev/null
cli "$B" client kill type replica >/dev/null
check "a replica that cannot follow" wait_screen "^ WARNING .*$A can't reach its master .*to do: check masterauth" 60
cli "$A" config set masterauth "$PASSWORD" >/dev/null
wait_screen '^ ● OK ' 60

# --- two of three Sentinels are gone, then the master ---------------------------------------------------

either="(${S[1]}|${S[2]})"
kill_node "${S[1]}"
kill_node "${S[2]}"
check "Sentinels that are down" wait_screen \
	"^ WARNING  no automatic failover: 2 of 3 Sentinels are down  clients can write  to do: start Sentinel $either or $either" 90
kill_node "$B"
check "nothing happens by itself" wait_screen \
	"NO MASTER  for $AGE, and no automatic failover.* to do: start Sentinel $either or $either, or press f" 90
screen_stop

# --- a cluster loses a shard ---------------------------------------------------------------------------

free_ports 6
CLUSTER_NODE_TIMEOUT=5000
start_cluster "${PORTS[@]}"
C=("${PORTS[@]}")
other=127.0.0.1:${C[1]}
reads_soon "a cluster that is well" "$other" 'OK  all keys are served by 3 masters'
mine=$(cli "${C[0]}" cluster myid)
replica=$(cli "${C[1]}" cluster nodes | grep "slave $mine" | sed -E 's/.*127\.0\.0\.1:([0-9]+)@.*/\1/')
kill_node "$replica"
kill_node "${C[0]}"
reads_soon "a shard without anybody" "$other" \
	"CLUSTER DOWN  for $AGE, all keys refused.*  to do: start ${C[0]}\$"
restart_node "${C[0]}"
reads_soon "what it advised has helped" "$other" "WARNING  no automatic failover of ${C[0]}  to do: start $replica"
finish
