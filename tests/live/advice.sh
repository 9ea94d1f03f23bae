#!/bin/bash
# What line 2 advises is done to the server that it means, unless another is selected later; and a plain master that hangs is not
# replaced.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
REWRITE=try
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

# The words of the screen that this test waits for, besides the commands in a dialog.
HINT='press f'

# --- two of a cluster's three masters are gone, and the cursor is on the third -------------------------

free_ports 6
start_cluster "${PORTS[@]}"
WELL=${PORTS[0]} B=${PORTS[1]} C=${PORTS[2]}
# Without keys, it would be safe to start the masters. These three are in different shards.
for key in a b c; do cli "$WELL" -c set "$key" 1 >/dev/null; done
screen_redoubt 80x24 "127.0.0.1:$WELL"
wait_screen '6/6 nodes' 60
cli "$C" config set maxmemory 1 >/dev/null
wait_for 60 "the full master is reported" status_has "NO WRITES"
screen_keys f
check "f opens for the master that refuses writes" wait_screen " $C \(master.*→"
leave_sheet
screen_keys j f
check "a later selection takes precedence" wait_screen " $WELL \(master.*→"
leave_sheet
cli "$C" config set maxmemory 0 >/dev/null
# Both at once: while one of them is there it elects the other's replica.
kill -KILL "${NODE_PID[$B]}" "${NODE_PID[$C]}"
kill_node "$B"
kill_node "$C"
check "line 2 says to press f" wait_for 60 "the advice" status_has "CLUSTER DOWN.*$HINT"
screen_keys f
check "the sheet is for a lost master" wait_screen " ($B|$C) \(master.*→"
check "which is taken over" wait_screen "$(prompt_for 'TAKEOVER [0-9.:]+')"
leave_sheet
screen_keys j k f
check "a later selection also takes precedence over the advice" wait_screen 'master works'
leave_sheet
type_line failover
check "typed, it is for the selection, whose master works" wait_screen 'master works'
takes_over() {
	screen_has "$(prompt_for 'TAKEOVER [0-9.:]+')" || ! screen_keys Tab
}
check "its TAKEOVER is there when it is asked for" wait_for 30 "the other mode" takes_over
for port in "${!NODE_PID[@]}"; do kill_node "$port"; done

# --- one of two sets has lost its master, and its only Sentinel is no quorum -----------------------------

free_ports 4
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} OTHER=${PORTS[2]} SENTINEL=${PORTS[3]}
start_node "$OTHER"
start_node "$MASTER"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
wait_for 60 "the replica is linked" cluster_is_linked "$REPLICA"
start_sentinel "$SENTINEL" "$MASTER" 2 2000
sentinels_hurry "$SENTINEL"
scli "$SENTINEL" sentinel monitor another 127.0.0.1 "$OTHER" 1 >/dev/null
scli "$SENTINEL" sentinel set another auth-pass "$PASSWORD" >/dev/null
screen_redoubt 80x24 "127.0.0.1:$SENTINEL"
wait_screen "$REPLICA +replica" 60
wait_for 60 "the Sentinel knows the replica" sentinel_has_read_replicas "$SENTINEL"
kill_node "$MASTER"
check "line 2 says to press f for the second set" wait_for 60 "the advice" status_has "NO MASTER.*$HINT"
screen_keys c
check "c checks that set, not the first one" wait_screen "Check the quorum  mymaster"
leave_sheet
screen_keys f
check "and the sheet is for that one" wait_screen "$(prompt_for mymaster)"
for port in "${!NODE_PID[@]}"; do kill_node "$port"; done

# --- a plain master hangs --------------------------------------------------------------------------------

free_ports 2
MASTER=${PORTS[0]} REPLICA=${PORTS[1]}
start_node "$MASTER" "repl-ping-replica-period 1"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
wait_for 60 "the replica is linked" cluster_is_linked "$REPLICA"
screen_redoubt 80x24 "127.0.0.1:$MASTER"
wait_screen '2/2 nodes' 60
pause_node "$MASTER"
has_missed_its_pings() {
	[ "$(info_field "$REPLICA" replication master_last_io_seconds_ago)" -gt 4 ]
}
wait_for 60 "the replica hears nothing" has_missed_its_pings || tail -n 12 "$WORK"/{"$MASTER","$REPLICA"}/node.log | sed 's/^/# /'
check "the sheet says that it hangs" wait_for 30 "the sheet" line_says failover "$MASTER_HANGS"
leave_sheet
check "line 2 does not say to promote" screen_lacks "$HINT"
kill_node "$MASTER"
check "once it is stopped, it does" wait_screen "$HINT" 60
screen_redoubt 80x24 --read-only "127.0.0.1:$REPLICA"
check "a read-only session names the step" wait_screen "to do: .*(start $MASTER|promote $REPLICA)" 60
check "but no key" screen_lacks "$HINT"
kill_node "$REPLICA"

# --- the old master cannot log in to its successor -------------------------------------------------------

free_ports 2
MASTER=${PORTS[0]} REPLICA=${PORTS[1]}
start_node "$MASTER"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER" "lua-time-limit 100"
wait_for 60 "the replica is linked" cluster_is_linked "$REPLICA"
screen_redoubt 80x24 "127.0.0.1:$MASTER"
wait_screen '2/2 nodes' 60
server_has 602 || finish
cli "$MASTER" config set masterauth "" >/dev/null
screen_keys f
wait_screen "$PERMITTED"
check "the dialog warns of the missing password" wait_screen "$MASTER has no (master|primary)auth"
cli "$MASTER" config set masterauth "$PASSWORD" >/dev/null
check "until it is set" wait_for 30 "the warning's end" screen_lacks "has no (master|primary)auth"
sheet_listens
screen_keys -l "$MASTER"
wait_screen "> $MASTER"
kill_node "$REPLICA"
restart_node "$REPLICA"
check "a restarted candidate needs a new confirmation" wait_screen "$REPLICA has restarted" 60
check "with an empty prompt" screen_lacks "> $MASTER"
wait_for 60 "the replica is linked" cluster_is_linked "$REPLICA"
sleep 1 # Enter is ignored for so long
wait_screen "$PERMITTED"
confirm "$MASTER"
check "the result names the master" wait_screen "master +$REPLICA" 60
check "and the loss" screen_has "data loss +none"
cli "$MASTER" config set masterauth wrong >/dev/null
cli "$MASTER" client kill type master >/dev/null
check "it names a refused login" wait_screen "replicas +$MASTER.*cannot log in"
check "and the fix" wait_screen "to do +$MASTER: set masterauth"
cli "$MASTER" config set masterauth "$PASSWORD" >/dev/null
check "its rows follow the servers" wait_screen "replicas +1 linked"
leave_sheet

# --- a replica sends a password to a master that has none ------------------------------------------------

free_ports 2
OPEN=${PORTS[0]} REFUSED=${PORTS[1]}
start_node "$OPEN" 'requirepass ""'
start_node "$REFUSED" "replicaof 127.0.0.1 $OPEN"
advises_to_clear_masterauth() {
	timeout 30 "$REDOUBT" --no-history --pass-file "$PASS_FILE" --once "127.0.0.1:$REFUSED" | grep -q 'clear its masterauth'
}
check "the master counts no refused login, but the cure is known" wait_for 60 "the advice" advises_to_clear_masterauth
advises_each_time() { for _ in 1 2 3 4 5; do advises_to_clear_masterauth || return; done; }
check "whichever server answers first" advises_each_time
kill_node "$REFUSED"
kill_node "$OPEN"

# --- a script that has written blocks the master ---------------------------------------------------------

cli "$REPLICA" eval 'redis.call("set", "k", 1) while true do end' 0 >/dev/null 2>&1 &
wait_screen 'press a'
type_line stop-script
wait_screen "$PROMPT"
confirm "$(prompted_name)"
check "if it cannot be killed, the step is a promotion" wait_screen "$HINT to promote $MASTER"
kill_node "$REPLICA"

# --- a script ends after a Sentinel has replaced its master ----------------------------------------------

free_ports 3
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} SENTINEL=${PORTS[2]}
start_node "$MASTER" "lua-time-limit 100"
cli "$MASTER" set before 1 >/dev/null # an empty master can have a warning of its own
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
wait_for 60 "the replica is linked" cluster_is_linked "$REPLICA"
start_sentinel "$SENTINEL" "$MASTER" 1 600000
wait_for 60 "the Sentinel knows the replica" sentinel_has_read_replicas "$SENTINEL"
LOG=$WORK/script.log
screen_redoubt 80x24 --log "$LOG" "127.0.0.1:$SENTINEL"
wait_screen '2/2 nodes' 60
# The server runs the pipelined SET as soon as the script ends.
exec {client}<>"/dev/tcp/127.0.0.1/$MASTER"
printf 'AUTH %s\r\nEVAL "while true do end" 0\r\nSET late 1\r\n' "$PASSWORD" >&"$client"
wait_screen 'script blocks'
screen_keys f
wait_screen "$PERMITTED"
confirm mymaster
wait_for 60 "the promotion" grep -q '+switch-master' "$LOG"
cli "$MASTER" script kill >/dev/null
check "redoubt demotes the old master" wait_for 30 "the demotion" grep -q 'demote accepted' "$LOG"
check "and has read its last write before" wait_screen 'give back 1 missing write'
finish
