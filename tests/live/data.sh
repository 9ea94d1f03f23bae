#!/bin/bash
# Data that is gone, and replicas that get none: what redoubt says against what the servers have.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=doctor/findings.sh
. "$(dirname "$0")/doctor/findings.sh"
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
need_redoubt

KEYS=5000
EVENTS=$WORK/events JSON=$WORK/snapshot.json
free_ports 5
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} EMPTY=${PORTS[2]} COPY=${PORTS[3]} LOADED=${PORTS[4]}

linked() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}

# fill PORT COUNT
fill() {
	cli "$1" eval "for i = 1, $2 do redis.call('set', 'key' .. i, 'value') end" 0 >/dev/null
}

has_keys() {
	[ "$(cli "$1" dbsize)" = "$2" ]
}

snapshot() {
	redoubt --once --format json "${@/#/127.0.0.1:}" >"$JSON" 2>/dev/null
	echo $?
}

said() {
	jq -r ".deployments[0].masters[0].$1" "$JSON"
}

# events EVENT PORT: how many of that kind about the node.
events() {
	jq -n --arg event "$1" --arg addr "127.0.0.1:$2" \
		'[inputs | select(.event == $event and .addr == $addr)] | length' "$EVENTS"
}

has_event() {
	[ "$(events "$1" "$2")" -gt 0 ]
}

# --- a master without persistence restarts -----------------------------------------------------------

start_node "$MASTER" "repl-diskless-sync yes"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
wait_for 60 "the replica is linked" linked "$REPLICA" || bail "the set starts"
fill "$MASTER" "$KEYS"
wait_for 60 "the replica has all" has_keys "$REPLICA" "$KEYS"
start_events "$EVENTS" --record "$WORK/rec" "127.0.0.1:$MASTER" "127.0.0.1:$REPLICA"
# By one that has been there for a while, and is not its replica.
is_watched() {
	cli "$1" client list type normal | grep -v cmd=client | grep -Eq ' age=([2-9]|[1-9][0-9]+) '
}
wait_for 60 "the first look" is_watched "$MASTER"
wait_for 60 "all is well" eval '[ "$(snapshot "$MASTER")" = 0 ]'
equal "nothing is lost yet" null "$(said data_lost)"
# By its age one sees which of the two restarted.
has_age() {
	[ "$(info_field "$1" server uptime_in_seconds)" -ge 4 ]
}
wait_for 60 "the replica is older than the master will be" has_age "$REPLICA"
kill_node "$MASTER"
# As long as its master waits with the copy the replica still has everything.
sed -i 's/^repl-diskless-sync-delay .*/repl-diskless-sync-delay 600/' "$WORK/$MASTER/node.conf"
restart_node "$MASTER"
wait_for 60 "the master is back" node_answers "$MASTER"
compare_loss() {
	equal "critical, also for who did not see it happen" 2 "$(snapshot "$MASTER" "$REPLICA")"
	equal "why" restart "$(said data_lost.cause)"
	equal "who still has the data" "127.0.0.1:$REPLICA" "$(said data_lost.still_has)"
	equal "keys before" "$KEYS" "$(said data_lost.keys_before)"
}
wait_verdicts 60 compare_loss
wait_check 60 "+data-lost says so at once" has_event +data-lost "$MASTER"
cli "$MASTER" config set repl-diskless-sync-delay 0 >/dev/null
wait_for 60 "the replica copies the emptiness" has_keys "$REPLICA" 0
wait_for 60 "the replica is linked again" linked "$REPLICA"
wait_equal 60 "one +resync for the one that the master counts" \
	"$(info_field "$MASTER" stats sync_full)" events +resync "$REPLICA"
wait_equal 60 "a later look warns" 1 snapshot "$MASTER"
equal "it can't know how much there was" hint "$(said data_lost.cause)"
fill "$MASTER" "$KEYS"
wait_check 60 "new keys do not replace the lost ones" recording_holds "$WORK/rec" \
	"master | .data_lost.keys_now == $KEYS and .loss.verdict == \"lost\""

# --- deleted on purpose ------------------------------------------------------------------------------

cli "$MASTER" flushall >/dev/null
wait_check 60 "FLUSHALL is told as what it is" has_event +flushed "$MASTER"
equal "and is no loss" 1 "$(events +data-lost "$MASTER")"

# --- a set that was always empty ---------------------------------------------------------------------

start_node "$EMPTY"
start_node "$COPY" "replicaof 127.0.0.1 $EMPTY"
wait_for 60 "its replica is linked" linked "$COPY"
kill_node "$EMPTY"
restart_node "$EMPTY"
wait_for 60 "it is back" node_answers "$EMPTY"
wait_for 60 "its replica is linked again" linked "$COPY"
wait_equal 60 "an empty set loses nothing" 0 snapshot "$EMPTY"

# --- replicas that get no data -----------------------------------------------------------------------

synchronisations=$(events +resync "$REPLICA")
cli "$REPLICA" config set masterauth wrong >/dev/null
cli "$REPLICA" client kill type master >/dev/null
wait_check 90 "a refused replica is told once" has_event +replica-stuck "$REPLICA"
wait_check 60 "what to look at" once_holds \
	"replica($REPLICA).link == \"down\" and any(.alerts[]; .id == \"replica\" and (.message + .advice | contains(\"masterauth\")))" \
	"127.0.0.1:$REPLICA"
equal "no +resync for what was refused" "$synchronisations" "$(events +resync "$REPLICA")"
cli "$REPLICA" config set masterauth "$PASSWORD" >/dev/null
wait_check 90 "and that it is over" has_event -replica-stuck "$REPLICA"

# What is written while the data is saved is more than the master keeps for a replica: each
# synchronisation is cut off, and begins anew.
fill "$MASTER" 3000
cli "$MASTER" config set repl-diskless-sync no >/dev/null
cli "$MASTER" config set rdb-key-save-delay 300 >/dev/null
cli "$MASTER" config set repl-backlog-size 16kb >/dev/null
cli "$MASTER" config set client-output-buffer-limit "replica 1mb 0 0" >/dev/null
write_much() {
	while :; do
		cli "$MASTER" eval "for i = 1, 20 do redis.call('set', 'big', string.rep('x', 100000)) end" 0
		sleep 0.2
	done
}
write_much >/dev/null 2>&1 &
OTHER_PIDS+=($!)
disown
start_node "$LOADED" "replicaof 127.0.0.1 $MASTER"
wait_check 120 "an endless one is told" has_event +replica-stuck "$LOADED"
tries=$(info_field "$MASTER" stats sync_full)
tries_again() {
	[ "$(info_field "$MASTER" stats sync_full)" -gt $((tries + 2)) ]
}
wait_for 60 "more tries" tries_again
equal "once" 1 "$(events +replica-stuck "$LOADED")"
wait_check 60 "with its number" recording_holds "$WORK/rec" "replica($LOADED).full_syncs_failed >= 3"
check "and few +resync before it" test "$(events +resync "$LOADED")" -le 3
OPTIONS=(--replay "$WORK/rec") ONE=
wait_check 60 "and the doctor names it" found resync-loop
finish
