#!/bin/bash
# Only redoubt loses its network: its proxy stops, and the servers go on. It must report that, and no outage. Then the master
# crashes while redoubt is cut off, and it must report the failover afterwards. A stall of redoubt itself is neither.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
need_redoubt
command -v setsid >/dev/null || skip_all "no setsid here"

free_ports 6
M=${PORTS[0]} R=${PORTS[1]} PROXY=${PORTS[5]}
SENTINELS=("${PORTS[@]:2:3}")
EVENTS=$WORK/events

start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M"
is_online() { info_field "$M" replication slave0 | grep -q state=online; }
wait_for 60 "the replica is linked" is_online || bail "the replica synchronises"
for port in "${SENTINELS[@]}"; do start_sentinel "$port" "$M" 2 3000; done
for port in "${SENTINELS[@]}"; do
	wait_for 120 "the Sentinel sees all" sentinel_is_settled "$port" 1 2 || bail "Sentinel $port sees all"
done
# A client whose return redoubt would wait for after an outage.
REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$M" -r -1 -i 0.2 incr counter >/dev/null 2>&1 &
OTHER_PIDS+=($!)
disown

# The gate forks for each connection, so it gets a process group of its own.
build_tool gate
setsid "$TOOL" socks "$PROXY" 0 >"$WORK/gate.out" 2>&1 </dev/null &
GATE=$!
OTHER_PIDS+=("$GATE")
disown
wait_for 30 "the gate listens" grep -q ready "$WORK/gate.out" || bail "the gate starts"
signal_gate() { is_child "$GATE" && kill -"$1" -- "-$GATE"; }

ARGS=(--proxy "socks5://127.0.0.1:$PROXY" "127.0.0.1:${SENTINELS[0]}")
start_events "$EVENTS" "${ARGS[@]}"
watcher_start "${ARGS[@]}"
ALL_WELL="$(state_is OK) and .health == \"ok\" and .writes.ok"
NO_CONTACT='.health == "unknown" and any(.alerts[]; .event == "+no-contact")'
expect_fact "all is well at first" "$ALL_WELL and master.readiness.verdict == \"yes\""

# A suspended redoubt sends no polls, so the servers owe it no reply.
signal_child STOP "$WATCHER_PID"
sleep 4
signal_child CONT "$WATCHER_PID"
for _ in {1..50}; do watcher_json; done >"$WORK/snapshots"
equal "suspended: no server is blamed" "50 true" \
	"$(query '.alerts == [] and all(.nodes[]; .status == "up" and .error == null)' <"$WORK/snapshots" | uniq -c | xargs)"

signal_gate STOP
expect_fact "cut off: no contact" "$NO_CONTACT and .alerts[0].age_ms >= 6000 and (.nodes | length) == 5"
check "cut off: no claim about failovers" fact_holds '[.alerts[].id] == ["unknown"] and master.readiness.verdict == "unknown"'
signal_gate CONT
expect_fact "back: contact is restored" "($NO_CONTACT) | not"
check "back: nothing to recover from" fact_holds "($(state_is RECOVERING) or $(state_is RECOVERED)) | not"
expect_fact "back: all is well" "$ALL_WELL" 10
wait_check 30 "back: its event" saw_event "$EVENTS" -no-contact
equal "no other events" "+no-contact -no-contact" "$(jq -r .event "$EVENTS" | xargs)"

signal_gate STOP
expect_fact "cut off again" "$NO_CONTACT"
kill_node "$M"
wait_equal 90 "the Sentinels fail over meanwhile" "127.0.0.1:$R" sentinel_master "${SENTINELS[0]}"
signal_gate CONT
expect_fact "back: the new master" "node($R) | .role == \"master\" and .status == \"up\""
old_master_is_lost() {
	jq -e -n --arg addr "127.0.0.1:$M" 'first(inputs | select(.event == "+link-lost" and .addr == $addr))' "$EVENTS"
}
wait_check 30 "back: the old master is lost" old_master_is_lost
finish
