#!/bin/bash
# What an interrupted switchover leaves in the servers is reported by a fresh --once, without a journal.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 6
M=${PORTS[0]} R1=${PORTS[1]} R2=${PORTS[2]}
SENTINELS=("${PORTS[@]:3:3}")

start_node "$M"
start_node "$R1" "replicaof 127.0.0.1 $M" "replica-priority 1"
start_node "$R2" "replicaof 127.0.0.1 $M"
are_online() { [ "$(cli "$M" info replication | grep -c state=online)" -eq 2 ]; }
wait_for 60 "the replicas are linked" are_online || bail "the replicas synchronise"
for port in "${SENTINELS[@]}"; do start_sentinel "$port" "$M" 2 60000; done
for port in "${SENTINELS[@]}"; do
	wait_for 120 "the Sentinel sees all" sentinel_is_settled "$port" 2 2 || bail "Sentinel $port sees all"
done
set_timeout() { scli "$1" sentinel set mymaster failover-timeout "$2" >/dev/null; }
# The Sentinels correct a replica with a wrong master after this time.
for port in "${SENTINELS[@]}"; do set_timeout "$port" 180000; done

# reports STATUS [FILTER]
reports() {
	local status
	redoubt --once --format json "127.0.0.1:${SENTINELS[0]}" >"$WORK/once"
	status=$?
	echo "status $status"
	query '{todo, alerts, faults: master.sentinels.faults}' <"$WORK/once"
	[ "$status" -eq "$1" ] && [ "$(query "${2:-true}" <"$WORK/once")" = true ]
}

# advises TEXT: prints a filter for a next step that contains it.
advises() {
	echo "any(.todo[]; contains(\"$1\"))"
}

wait_check 60 "replica-priority 1 is no problem" reports 0

for ms in 1 2000; do
	set_timeout "${SENTINELS[1]}" "$ms"
	wait_check 60 "failover-timeout $ms" reports 1 "$(advises ':set failover-timeout 180000') and
		any(master.sentinels.faults[]; .fault == \"failover-timeout-short\" and .addr == (${SENTINELS[1]} | address) and
			(.message | test(\"\\\\b$ms ms\")))"
done
set_timeout "${SENTINELS[1]}" 180000

cli "$R2" config set min-replicas-to-write 2 >/dev/null
wait_check 60 "a fence on a replica that is not the candidate" reports 1 \
	"any(.alerts[].message; test(\":$R2 .*min-replicas-to-write[^0-9]+2\\\\b\"))"
cli "$R2" config set min-replicas-to-write 0 >/dev/null

cli "$R2" replicaof 127.0.0.1 "$R2" >/dev/null
wait_check 60 "a replica of itself" reports 1 "alert(\"replica\"; $R2) and $(advises :repair)"
cli "$R2" replicaof 127.0.0.1 "$M" >/dev/null
wait_check 60 "all is well again" reports 0

cli "$M" replicaof 127.0.0.1 "$M" >/dev/null
wait_check 60 "the master replicates from itself" reports 2 "$(advises :repair) and
	any(.alerts[]; .severity == \"critical\" and .addr == ($M | address))"
finish
