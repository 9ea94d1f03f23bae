#!/bin/bash
# The screen remembers without being asked: one goes back to a failover while watching goes on, and finds the session
# before after a restart. What is stored is its owner's alone and has no password.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
export XDG_STATE_HOME=$WORK/state
REMEMBERS=yes

cd "$WORK" || exit 1 # where reports go
free_ports 6
M=${PORTS[0]} A=${PORTS[1]} B=${PORTS[2]} S=("${PORTS[@]:3}")
start_node "$M"
start_node "$A" "replicaof 127.0.0.1 $M" "replica-priority 10"
start_node "$B" "replicaof 127.0.0.1 $M"
for port in "$A" "$B"; do wait_for 60 "$port is linked" cluster_is_linked "$port" || bail "replica $port synchronises"; done
for port in "${S[@]}"; do start_sentinel "$port" "$M" 2 3000; done
# Any of them may lead the failover, and must know the priorities by then.
for port in "${S[@]}"; do wait_for 60 "$port knows all" sentinel_is_settled "$port" 2 2 || bail "the set settles"; done
ONE=127.0.0.1:${S[0]}

is_master_of() {
	[ "$(sentinel_master "$1" | cut -d: -f2)" = "$2" ]
}

# The history file of the session that began last. Its name ends with the time.
latest_history() {
	printf '%s\n' "$XDG_STATE_HOME"/redoubt/*.rec | awk -F- '{ print $NF, $0 }' | sort | tail -n 1 | cut -d' ' -f2-
}

# history_holds FILTER
history_holds() {
	recording_holds "$(latest_history)" "$1"
}

CRASH="any(.failovers[]; .cause == \"crash\" and .old_master == ($M | address) and .new_master == ($A | address))"

screen_redoubt 120x40 --log "$LOG" "$ONE"
wait_screen "$(node_row "$M" master)" 60
wait_check 60 "the set is well" history_holds ".health == \"ok\" and .writes.ok and master.addr == ($M | address)"
WELL=$(($(date +%s) + 1))
second_is_over() { [ "$(date +%s)" -gt "$WELL" ]; }
wait_for 30 "a whole second in which all is well" second_is_over
kill_node "$M"
for port in "${S[@]}"; do wait_for 60 "$port names the new master" is_master_of "$port" "$A"; done
wait_check 60 "the failover is in the history" history_holds "$CRASH and master.addr == ($A | address)"
check "and on the screen" wait_screen "$STATE_RECOVERED.*\\b$A\\b" 60
check "and its event" logged "\\+switch-master .*:$M .*:$A" 60
AFTER=$(date -d '+1 second' +%T)

# --- back in time, while watching goes on -------------------------------------------------------------

screen_keys '{'
check "{ leads to the failover" wait_screen "$PAST" 30
check "the headline goes on telling the present" wait_screen "$LIVE_LINE.*\\b$A\\b" 30
type_line "at $(date -d "@$WELL" +%T)"
check "before it the old master is master" wait_screen "$(node_row "$M" master)" 30
screen_keys 3
check "other screens show that moment, too" wait_screen '^┌ Replication' 30
screen_keys f
check "nothing can be done to the past" wait_screen "$REFUSED_IN_PAST" 30
type_line "write $WORK/past.md"
# is_report_of_well PATTERN: a row of the report's table has that moment as its value.
is_report_of_well() {
	find "$WORK" -maxdepth 1 -name "$1" -exec cat {} + | grep "^|[^|]*| $(date -u -d "@$WELL" +%FT%T)"
}
wait_check 30 "a report of it is written" test -s "$WORK/past.md"
wait_check 30 "it says which moment it is about" is_report_of_well past.md
wait_check 30 "and where that comes from" grep -qF "$(basename "$(latest_history)")" "$WORK/past.md"
wait_lacks "$REFUSED_IN_PAST" 30
screen_keys a
check "there is no menu of actions either" wait_screen "$REFUSED_IN_PAST" 30
screen_keys 1 Escape
check "Esc is now" wait_lacks "$PAST" 30
check "with the present on the screen" wait_screen "$(node_row "$A" master)" 30
screen_keys :
screen_keys -l 'at -3'
screen_keys Enter
check ":at goes there as well" wait_screen "$PAST" 30
screen_keys '$'
check "and $ back" wait_lacks "$PAST" 30
screen_stop

# --- what is stored ------------------------------------------------------------------------------------

is_closed() { ! "$REDOUBT" --replay "$XDG_STATE_HOME"/redoubt/*.rec --events 2>&1 | grep -q "$RECORDING_OPEN"; }
wait_for 60 "it has ended" is_closed
equal "folders for its owner alone" 700 "$(stat -c %a "$XDG_STATE_HOME/redoubt")"
equal "and the file" 600 "$(stat -c %a "$XDG_STATE_HOME"/redoubt/*.rec)"
for file in "$XDG_STATE_HOME"/redoubt/*.rec; do
	"$REDOUBT" --replay "$file" --events >"$WORK/events"
	"$REDOUBT" --replay "$file" --once --format json >"$WORK/json"
done
check "it is a recording like others" grep -q switch-master "$WORK/events"
check "without a password" sh -c '! grep -q -e "$0" "$1" "$2"' "$PASSWORD" "$WORK/events" "$WORK/json"

# --- the session before ---------------------------------------------------------------------------------

# hand_over PORT: the first Sentinel sends clients there, to the only replica that it can choose.
hand_over() {
	local port
	is_idle() { [[ $(sentinel_field "${S[0]}" flags) != *failover_in_progress* ]]; }
	is_candidate() {
		scli "${S[0]}" sentinel replicas mymaster | paste -sd' ' | sed 's/ name /\n/g' |
			grep -q " port $NEXT .* flags slave .* role-reported slave .* master-link-status ok "
	}
	is_ready() { is_master_of "${S[0]}" "$NEXT" || { is_idle && is_candidate; }; }
	is_over() { is_master_of "${S[0]}" "$NEXT" || is_idle; }
	# A Sentinel may take a failover and give it up.
	is_taken() {
		wait_for 60 "$NEXT can be promoted" is_ready
		is_master_of "${S[0]}" "$NEXT" || scli "${S[0]}" sentinel failover mymaster
		wait_for 60 "the end of the failover" is_over
		is_master_of "${S[0]}" "$NEXT"
	}
	NEXT=$1
	retry_for 120 "SENTINEL FAILOVER to $NEXT" is_taken
	for port in "${S[@]}"; do wait_for 60 "$port names $NEXT" is_master_of "$port" "$NEXT"; done
}

# By its own word, on which the clock does not move on.
started_at() {
	local at uptime
	until [ "${at:-0}" = "$(date +%s)" ]; do
		at=$(date +%s)
		uptime=$(info_field "$1" server uptime_in_seconds)
	done
	echo $((at - uptime))
}

# By the log of the Sentinel that knew first.
switched_at() {
	local port
	for port in "${S[@]}"; do
		date -d "$(grep '+switch-master' "$WORK/$port/node.log" | tail -n 1 | cut -d' ' -f2-5)" +%s
	done | sort -n | head -n 1
}

# told_at PORT SECONDS: a +before event of that node has that moment, to within a second, also at midnight.
told_at() {
	local told
	while read -r told; do
		echo "told: $told, the server's: $(date -d "@$2" +%T)"
		[ $((($(date -d "$told" +%s) - $2 + 86401) % 86400)) -gt 2 ] || return 0
	done < <(sed -En "s/.* \\+before .*:$1 .* ([0-9]{2}:[0-9]{2}:[0-9]{2}).*/\\1/p" "$LOG")
	return 1
}

# Nobody watches while the master is killed and started again, and then replaced.
ENDED=$(now_ms)
kill_node "$A"
restart_node "$A"
hand_over "$B"
four_seconds_passed() { [ "$(now_ms)" -gt $((ENDED + 4000)) ]; }
wait_for 30 "a gap that is worth a word" four_seconds_passed
LOG=$WORK/second.log FIRST_HISTORY=$(latest_history)
screen_redoubt 120x40 --log "$LOG" "127.0.0.1:${S[1]}"
has_inherited() { [ "$(latest_history)" != "$FIRST_HISTORY" ] && history_holds "$1"; }
wait_check 60 "by another Sentinel the next one starts with what the one before saw" has_inherited "$CRASH"
check "and tells the gap" logged '\+not-watched .* [0-9:]{8} .*[0-9:]{8}'
check "and what changed in it" logged "\\+not-watched .*:$A\\b.*:$B\\b"
check "the restart of a master that nobody saw" logged "\\+before .*:$A "
wait_check 30 "at the moment that it names itself" told_at "$A" "$(started_at "$A")"
check "the failover as well" logged "\\+before .*:$B "
wait_check 30 "at that of the Sentinels' logs" told_at "$B" "$(switched_at)"
screen_keys 5
check "the screen has the events of both sessions" eval 'wait_screen "$(switch_row "$M" "$A")" && wait_screen "\+not-watched"'
screen_keys 1
type_line "node 127.0.0.1:$A"
check "the graphs go on, with a gap" wait_screen "$NODE_GRAPH" 30
screen_keys '<'
check "< goes back" wait_screen "$PAST" 30
screen_keys '^' '<'
check "from its begin to the session before" wait_screen "$ONE_FAILOVER" 30
screen_keys '$' 1
wait_lacks "$PAST" 30
# Its menu selects the only row that is left.
screen_keys 7
type_line "filter $A"
wait_screen "^┌ Nodes .*/$A " 30
wait_lacks "$B +master" 30
screen_keys a
check "a server is selected" wait_screen "Actions +127.0.0.1:$A" 30
screen_keys Escape
wait_lacks 'Actions +127' 30
screen_keys Escape
wait_screen "$B +master" 30
type_line "at $AFTER"
check ":at finds the file that has the moment" wait_screen "$PAST" 30
screen_keys Enter
check "the server is selected there, whatever its number was" wait_screen "Node +127.0.0.1:$A" 30
screen_keys 5 # after a split vote, the dashboard's log has no room for the whole failover
check "with what happened there" wait_screen "$(switch_row "$M" "$A")" 30
screen_keys 1

# The set goes on changing while one looks back.
past_time() { screen_text | grep -oE "$PAST" | head -n 1; }
is_later() { [ -n "$(past_time)" ] && [ "$(past_time)" != "$BEFORE" ]; }
type_line "at $(date -d "@$WELL" +%T)"
check "back to before the failover" wait_screen "$(node_row "$M" master)" 30
hand_over "$A"
check "line 2 tells the failover of now" wait_for 60 "the new master" status_has "$LIVE_LINE.*\\b$A\\b"
check "and the rest is of then" wait_screen "$(node_row "$M" master)" 30
BEFORE=$(past_time)
screen_keys '}'
check "} leads on to the next trouble" wait_for 30 "a later moment" is_later
BEFORE=$(past_time)
screen_keys '>'
check "> 10 s on" wait_for 30 "a later moment" is_later
type_line "at $(date -d "@$WELL" +%T)"
wait_screen "$(node_row "$M" master)" 30
screen_keys 7
type_line "filter !replica"
check "a filter finds who was master then" wait_screen "$M +master" 30
check "and leaves out the others" wait_lacks "$A +replica" 30
screen_keys Escape
screen_keys w
wait_check 30 "w writes a report of that moment" is_report_of_well 'redoubt-*.md'
wait_screen 'report written' 30 # this notice would replace the next one
type_line "at 2001-01-01 00:00"
check "or says that there is none" wait_screen 'does not go back that far' 30
screen_stop

# --- the session before was killed ---------------------------------------------------------------------

# The recording has no end: much of it is played while the first frame is on the screen.
start_sim cluster 30
XDG_STATE_HOME=$WORK/killed
screen_redoubt 120x40 "$SIM_TARGET"
wait_screen '60/60 nodes' 60
sim_do fail master 3
wait_check 60 "a master of a cluster fails" history_holds 'any(.failovers[]; .over and .new_master != null)'
is_written() { "$REDOUBT" --replay "$(latest_history)" --events | grep -q slots-moved; }
wait_for 30 "its end is on the disk" is_written # a second later at most
FIRST_HISTORY=$(latest_history)
NEW_MASTER=$(recorded_fact "$FIRST_HISTORY" 'first(.failovers[] | select(.over).new_master | values)')
kill -KILL "$(tm display-message -p '#{pane_pid}')"
wait_for 30 "redoubt is gone" screen_ended
screen_redoubt 120x40 "$SIM_TARGET"
wait_screen '^┌ ' 60
screen_keys 9
wait_screen '^┌ Failovers' 60
check "after a kill the last failover is there" wait_screen "● [0-9:]{8} .*→ ${NEW_MASTER:-none} " 60
screen_stop
XDG_STATE_HOME=$WORK/state

# --- reasons for having none ------------------------------------------------------------------------------

# says_none REASON ARG...
says_none() {
	local reason=$1
	shift
	screen_redoubt 120x40 "$@" "$ONE"
	wait_screen "$(node_row "$A" master)" 60
	screen_keys '<'
	check "no history: $reason" wait_screen "$reason" 30
	screen_stop
}
FILES=$(find "$XDG_STATE_HOME" -name '*.rec' | wc -l)
says_none --no-history --no-history
printf '[ui]\nhistory = no\n' >"$WORK/none.conf"
says_none none.conf:2: -c "$WORK/none.conf"
equal "and no file more" "$FILES" "$(find "$XDG_STATE_HOME" -name '*.rec' | wc -l)"
XDG_STATE_HOME=/dev/null/x says_none '/dev/null/x.*: Not a directory'
if [ "$(id -u)" != 0 ]; then
	mkdir "$WORK/closed" && chmod 500 "$WORK/closed"
	XDG_STATE_HOME=$WORK/closed says_none 'closed/redoubt: Permission denied'
fi

# --- it ends while redoubt runs ----------------------------------------------------------------------------

# $0 and $@ are the inner shell's.
# shellcheck disable=SC2016
screen_start 120x40 sh -c 'ulimit -f 40 && exec "$0" "$@"' "$REDOUBT" --pass-file "$PASS_FILE" \
	--sentinel-pass-file "$SENTINEL_PASS_FILE" -i 0.1 "$ONE"
check "a disk that takes no more: said on the screen" wait_screen 'File too large' 120
restart_node "$M"
check "and watching goes on" wait_screen "$(node_row "$M" replica)" 60
screen_keys '<'
check "what was kept is there" wait_screen "$PAST" 30
screen_stop

screen_redoubt 120x40 "$ONE"
wait_screen "$(node_row "$M" replica)" 60
rm -r "$XDG_STATE_HOME/redoubt"
check "the folder is gone: said on the screen" wait_screen 'the history stopped: the file is gone' 30
screen_stop
finish
