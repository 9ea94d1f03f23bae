#!/bin/bash
# The screen Load, and stops of a master beside down-after: the doctor's rules and needless failovers.
# DEBUG SLEEP takes no CPU.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=doctor/findings.sh
. "$(dirname "$0")/doctor/findings.sh"
need_redoubt

free_ports 3
M=${PORTS[0]} R=${PORTS[1]} S=${PORTS[2]}
DEBUGS=()
server_has 700 && DEBUGS=("enable-debug-command yes")
start_node "$M" "${DEBUGS[@]}"
start_node "$R" "${DEBUGS[@]}" "replicaof 127.0.0.1 $M"
start_sentinel "$S" "$M" 1 30000
sentinels_hurry "$S"
wait_for 60 "the Sentinel sees all" sentinel_is_settled "$S" 1 0 || bail "the Sentinel sees all"

ONE=127.0.0.1:$S
wait_check 60 "latency-monitor-off is silent without a stop" is_quiet latency-monitor-off
rule slow-log-off cli "$M" config set slowlog-log-slower-than -1
cli "$M" config set slowlog-log-slower-than 10000 >/dev/null

if command -v tmux >/dev/null; then
	screen_redoubt 120x36 "$ONE"
	check "L opens on the master" eval 'wait_screen "$M +master" 60; screen_keys L; wait_screen "$M is not slow" 60'
	check "it asks for commands and clients" eval 'wait_screen " PUBLISH .* %" 60 && wait_screen "│ +Sentinels +[0-9]" 60'
	for port in "$M" "$R"; do cli "$port" acl setuser watcher on ">$PASSWORD" +ping +info +role >/dev/null; done
	screen_redoubt 120x36 --user watcher "127.0.0.1:$M"
	check "a pane names the permission that it lacks" eval 'wait_screen "$M +master" 60; screen_keys L
		wait_screen "\+slowlog\|get" 60 && wait_screen "\+client\|list" 60'
	screen_stop
else
	skip "the screen: no tmux"
fi

# Only a redoubt that was running knows of stops: its recording is asked.
EVENTS=$WORK/events
start_events "$EVENTS" --record "$WORK/load.rec" "$ONE"
OPTIONS=(--replay "$WORK/load.rec") ONE=
wait_check 60 "stops-long and failovers-needless are silent" is_quiet stops-long failovers-needless

lost_links() {
	grep -c "\"[-+]link-lost\"" "$EVENTS"
}

has_more_lost_links() {
	[ "$(lost_links)" -gt "$1" ]
}

# A stop only counts if another server answered promptly meanwhile, so a busy machine may need several.
is_found_after_a_stop() {
	local before
	before=$(lost_links)
	pause_node "$M"
	wait_for 20 "the master is silent" has_more_lost_links "$before"
	resume_node "$M"
	wait_for 20 "it answers again" has_more_lost_links $((before + 1))
	for _ in 1 2 3 4 5 6 7 8 9 10; do
		found latency-monitor-off && return
		sleep 0.3
	done
	note_retry "a stop of the master was not counted"
	return 1
}
wait_check 90 "latency-monitor-off is found" is_found_after_a_stop

follows() {
	[ "$(info_field "$1" replication master_link_status)" = up ] && sentinel_is_settled "$S" 1 0
}

# stalls MASTER REPLICA: for longer than down-after.
stalls() {
	wait_for 60 "$2 follows" follows "$2" || bail "$2 follows"
	scli "$S" sentinel set mymaster down-after-milliseconds 2000 >/dev/null
	cli "$1" debug sleep 5 >/dev/null
	wait_equal 60 "$2 replaces $1" "127.0.0.1:$2" sentinel_master "$S"
}

stalls "$M" "$R"
wait_check 60 "stops-long is found" found stops-long
stalls "$R" "$M"
wait_check 60 "failovers-needless is found" found failovers-needless

# A look that comes after the writes still tells of the disk.
${CC:-cc} -D_GNU_SOURCE -shared -fPIC -o "$WORK/stand_in.so" "$SRC/tests/live/causes/stand_in.c" -ldl || bail "stand_in.c compiles"
free_ports 1
DISK=${PORTS[0]}
LD_PRELOAD=$WORK/stand_in.so start_node "$DISK" "appendonly yes"
OPTIONS=() ONE=127.0.0.1:$DISK
has_late_fsync() {
	cli "$DISK" incr writes && [ "$(info_field "$DISK" persistence aof_delayed_fsync)" -gt 1 ]
}
slow_disk() {
	echo 3000 >"$WORK/$DISK/slow-fsync"
	wait_for 60 "an fsync is late" has_late_fsync && rm "$WORK/$DISK/slow-fsync"
}
rule fsync-late slow_disk

finish
