#!/bin/bash
# Only redoubt loses its network: its proxy stops, and the servers go on. It must report that, and no outage. Then the master
# crashes while redoubt is cut off, and it must report the failover afterwards. A stall of redoubt itself is neither.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
{ command -v tmux && command -v setsid; } >/dev/null || skip_all "no tmux or no setsid here"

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
# Below a shell: tmux resumes its own child when that is stopped.
# shellcheck disable=SC2016
screen_start 160x40 sh -c '"$@"; :' sh "$REDOUBT" --no-history --pass-file "$PASS_FILE" \
	--sentinel-pass-file "$SENTINEL_PASS_FILE" "${ARGS[@]}"
check "all is well at first" wait_screen 'OK +clients can write.*takes over' 60

# A suspended redoubt sends no polls, so the servers owe it no reply.
shell=$(tm display-message -p '#{pane_pid}')
read -r viewer <"/proc/$shell/task/$shell/children"
kill -STOP "$viewer"
sleep 4
kill -CONT "$viewer"
for _ in {1..50}; do screen_text | sed -n 2p; done >"$WORK/statuses"
equal "suspended: no server is blamed" 0 "$(grep -Ec 'NO CONTACT|no reply' "$WORK/statuses")"

signal_gate STOP
check "cut off: no contact" wait_screen 'NO CONTACT .*none of 5 servers answers for [6-9] s' 60
check "cut off: no claim about failovers" screen_lacks 'NO automatic failover|no Sentinel is up'
signal_gate CONT
check "back: contact is restored" wait_lacks 'NO CONTACT' 60
check "back: nothing to recover from" screen_lacks 'RECOVER'
check "back: all is well" wait_screen 'OK +clients can write' 10
wait_check 30 "back: its event" saw_event "$EVENTS" -no-contact
equal "no other events" "+no-contact -no-contact" "$(jq -r .event "$EVENTS" | xargs)"

signal_gate STOP
check "cut off again" wait_screen 'NO CONTACT' 60
kill_node "$M"
wait_equal 90 "the Sentinels fail over meanwhile" "127.0.0.1:$R" sentinel_master "${SENTINELS[0]}"
signal_gate CONT
check "back: the new master" wait_screen "$R +master +up" 60
old_master_is_lost() {
	jq -e -n --arg addr "127.0.0.1:$M" 'first(inputs | select(.event == "+link-lost" and .addr == $addr))' "$EVENTS"
}
wait_check 30 "back: the old master is lost" old_master_is_lost
finish
