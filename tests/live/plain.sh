#!/bin/bash
# Another master for a set that no Sentinel watches, with clients that count: by hand while the master answers, with lost
# commands and lost answers, with redoubt killed in the middle, after the master was killed, and the old one that comes back
# as a second master.
#
#   PLAIN_ROUNDS=10   so many one after the other, with the times that writes stood still
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
REWRITE=try
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
# shellcheck source=actions/dialog.sh
. "$(dirname "$0")/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
server_has 602 || skip_all "a master hands over from Redis 6.2 on"
build_tool relay
RELAY=$TOOL
build_tool judge

ROUNDS=${PLAIN_ROUNDS:-1}

free_ports 3
DATA=("${PORTS[@]}")
COUNTERS=()
SCREENS=0
PATIENT=(--timeout 60) # who dies here refuses connections, and who does not answer at once is only busy

# Who says master, and nobody else.
master_port() {
	local port
	for port in "${DATA[@]}"; do
		[ "$(info_field "$port" replication role)" != master ] || echo "$port"
	done
}

# follows PORT MASTER: directly, and linked.
follows() {
	[ "$(info_field "$1" replication master_port)" = "$2" ] &&
		[ "$(info_field "$1" replication master_link_status)" = up ]
}

# has_all REPLICA MASTER
has_all() {
	[ "$(info_field "$1" replication slave_repl_offset)" = "$(info_field "$2" replication master_repl_offset)" ]
}

full_syncs() {
	local port sum=0
	for port in "${DATA[@]}"; do sum=$((sum + $(info_field "$port" stats sync_full))); done
	echo "$sum"
}

some_keys() {
	[ "$(cli "$(master_port | head -n 1)" --scan --pattern 'plain:count:*' | wc -l)" -ge 4 ]
}

count() {
	local i
	COUNTERS=()
	for i in 1 2 3 4; do
		PASSWORD=$PASSWORD "$TOOL" count plain plain "${DATA[@]}" >"$WORK/count-$i" 2>&1 </dev/null &
		COUNTERS+=($!)
		OTHER_PIDS+=($!)
	done
	wait_for 60 "they write" some_keys
}

# It is master, and all others are linked to it directly. Links alone prove nothing: replicas can form a circle.
all_follow() {
	local port
	[ "$(info_field "$1" replication role)" = master ] || return 1
	for port in "${DATA[@]}"; do
		[ "$port" = "$1" ] || follows "$port" "$1" || return 1
	done
}

# start_switch_over MASTER [OPTION...]: without a screen, in the background. Sets SWITCHING.
start_switch_over() {
	"$REDOUBT" --pass-file "$PASS_FILE" --switchover "127.0.0.1:$1" --yes --rewrite-config try "${@:2}" "${DATA[@]/#/127.0.0.1:}" \
		>"$WORK/steps" 2>&1 </dev/null &
	SWITCHING=$!
	OTHER_PIDS+=("$SWITCHING")
}

switch_over() {
	start_switch_over "$@"
	wait "$SWITCHING"
}

# after PORT [COUNT]: so many behind it in the order of the ports.
after() {
	local i
	for i in 0 1 2; do
		[ "${DATA[$i]}" != "$1" ] || echo "${DATA[$(((i + ${2:-1}) % 3))]}"
	done
}

# rounds WAY: without a screen, each to the next replica.
rounds() {
	local round now to status still=()
	for ((round = 1; round <= ROUNDS; round++)); do
		now=$(master_port)
		to=$(after "$now")
		count
		unhurried "$WORK/steps" switch_over "$now" --to "127.0.0.1:$to" --timeout 10
		status=$?
		count_over
		still+=("$(awk '{ print $NF }' <<<"$counted" | sort -n | tail -n 1)")
		if [ "$status" = 0 ] && all_follow "$to" && nothing_lost; then
			pass "$1, round $round: $to is master, nothing lost"
		else
			fail "$1, round $round: $to becomes master" "status $status, master $(master_port)" "$(cat "$WORK/steps")"
		fi
	done
	equal "$1: no replica copied everything anew" "$full" "$(full_syncs)"
	echo "# $1: writes stood still, in ms: $(printf '%s\n' "${still[@]}" | sort -n | paste -sd' ')"
}

# may_pause -|+: whether our user may send CLIENT, and with it pause writes.
may_pause() {
	local port
	for port in "${DATA[@]}"; do cli "$port" acl setuser default "$1client" >/dev/null; done
}

# Clients of the master that wait: for an element of a list, and for messages. Each writes to listen-N what it hears.
listen_at() {
	LISTENERS=()
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$1" blpop plain:none 0 >"$WORK/listen-1" 2>&1 </dev/null &
	LISTENERS+=($!)
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$1" xread block 0 streams plain:stream 0 >"$WORK/listen-2" 2>&1 </dev/null &
	LISTENERS+=($!)
	OTHER_PIDS+=("${LISTENERS[@]}")
	wait_for 60 "they wait" two_wait "$1"
}

two_wait() {
	[ "$(info_field "$1" clients blocked_clients)" -ge 2 ]
}

writes_are_not_paused() {
	cli "$1" publish plain:channel 1 >/dev/null # a replica takes it, unless it is paused
}

# Before 7.0 a server counts all subcommands of CLIENT together.
unpauses() {
	local command=client calls
	! server_has 700 || command='client|unpause'
	calls=$(info_field "$1" commandstats "cmdstat_$command" | sed 's/^calls=//; s/,.*//')
	echo "${calls:-0}"
}

# open_screen ARG...: with a new log, and a recording from which the facts are read.
open_screen() {
	LOG=$WORK/log.$((++SCREENS))
	screen_redoubt 140x50 --log "$LOG" --record "$LOG.rec" "$@"
}

# expect_recorded TEXT FILTER
expect_recorded() {
	wait_check 60 "$1" recording_holds "$LOG.rec" "$2"
}

# all_up COUNT: a filter.
all_up() {
	echo "([.nodes[] | select(.status == \"up\")] | length) == $1"
}

# fail_over MASTER
fail_over() {
	screen_keys f
	confirm_permitted "127.0.0.1:$1"
}

# lose before|after PORT WORDS: sets THROUGH, with which redoubt reaches that server through a relay that loses the first
# command with these words, or its answer.
lose() {
	: >"$WORK/losing"
	"$RELAY" "$@" >"$WORK/losing" 2>&1 </dev/null &
	RELAYING=$!
	OTHER_PIDS+=("$RELAYING")
	disown
	wait_for 60 "the relay listens" [ -s "$WORK/losing" ]
	THROUGH=(--map "127.0.0.1:$2=127.0.0.1:$(head -n 1 "$WORK/losing")")
}

is_lost() {
	grep -qx cut "$WORK/losing"
}

# is_told_to_lead: it begins again where it gave up because the machine stood still. It waits for the answer that is lost.
is_told_to_lead() {
	is_lost && return
	is_alive "$SWITCHING" && return 1
	[ -z "$SWITCHING" ] || note_retry "the switchover ended before the promotion: $(tail -n 1 "$WORK/steps")"
	start_switch_over "$old" --to "127.0.0.1:$now" "${PATIENT[@]}" "${THROUGH[@]}"
	return 1
}

# killed_at before|after [relay|host]: redoubt is killed when the replica is told to lead. Sets old, now and third.
killed_at() {
	old=$(master_port)
	now=$(after "$old") third=$(after "$old" 2)
	lose "$1" "$now" $'REPLICAOF\r\n$2\r\nNO'
	SWITCHING=
	wait_check 60 "$1 the promotion redoubt is killed" is_told_to_lead
	signal_child STOP "$SWITCHING"
	if [ "${2:-}" = relay ]; then
		signal_child KILL "$RELAYING"
	elif [ "${2:-}" = host ]; then # the guard is its only child
		# shellcheck disable=SC2046
		kill -KILL $(cat "/proc/$SWITCHING"/task/*/children)
		rm "$WORK"/.local/state/redoubt/switchovers/*.json
	fi
	signal_child KILL "$SWITCHING"
	wait "$SWITCHING" 2>/dev/null
}

guards_have_ended() {
	! compgen -G "$WORK/.local/state/redoubt/switchovers/*.json"
}

# Who follows late on a busy machine must find there still what it lacks.
BACKLOG="repl-backlog-size 64mb"
start_node "${DATA[0]}" "$BACKLOG"
for port in "${DATA[@]:1}"; do start_node "$port" "$BACKLOG" "replicaof 127.0.0.1 ${DATA[0]}"; done
for port in "${DATA[@]:1}"; do
	wait_for 60 "$port follows" follows "$port" "${DATA[0]}" || bail "the set settles"
done

# --- the master answers -----------------------------------------------------------------------------

open_screen "${PATIENT[@]}" "127.0.0.1:${DATA[0]}"
expect_recorded "all three nodes are up" "$(all_up 3)"
check "x cancels a switchover that still waits" cancel_switchover "127.0.0.1:${DATA[0]}"
leave_sheet
equal "the master is the same" "${DATA[0]}" "$(master_port)"
full=$(full_syncs)
count
listen_at "${DATA[0]}"
check "a planned one is sent" fail_over "${DATA[0]}"
check "it is verified" logged 'failover verified' 60
wait "${LISTENERS[@]}"
equal "whoever waited there sees a closed connection, and no error" "0 2" \
	"$(cat "$WORK"/listen-? | grep -c UNBLOCKED) $(cat "$WORK"/listen-? | grep -c 'Server closed the connection')"
check "the pause there is over" writes_are_not_paused "${DATA[0]}"
count_over
check "four writers lost nothing" nothing_lost
now=$(master_port)
check "another one is master" [ "$now" != "${DATA[0]}" ]
wait_check 60 "the others follow it directly" all_follow "$now"
equal "no replica copied everything anew" "$full" "$(full_syncs)"
leave_sheet

rounds "by CLIENT PAUSE"
may_pause -
rounds "by FAILOVER"
may_pause +

# --- commands and answers are lost ----------------------------------------------------------------------

old=$(master_port)
now=$(after "$old") third=$(after "$old" 2)
lose before "$third" $'REPLICAOF\r\n$9\r\n127.0.0.1'
check "a replica does not hear whom to follow: it is told again" unhurried "$WORK/steps" switch_over "$old" --to "127.0.0.1:$now" "${THROUGH[@]}"
check "the first command was lost" is_lost
check "it follows" all_follow "$now"
check "and is counted" grep -q ' 2 of 2 ' "$WORK/steps"

unpaused=$(unpauses "$now")
lose after "$now" $'PAUSE\r\n$4\r\n3000'
switch_over "$now" --to "127.0.0.1:$old" "${THROUGH[@]}"
equal "the answer to CLIENT PAUSE is lost: the outcome is unchanged" 6 $?
equal "the answer to CLIENT PAUSE is lost: no change of masters" "$now" "$(master_port)"
check "the master accepts writes again" writes_are_not_paused "$now"
check "redoubt ended the pause" [ "$(unpauses "$now")" -gt "$unpaused" ]
check "it was lost" is_lost

# --- redoubt is killed in the middle --------------------------------------------------------------------

full=$(full_syncs)
count
killed_at after
wait_check 60 "the old master follows the new one by itself" follows "$old" "$now"
equal "there is one master" "$now" "$(master_port)"
count_over
check "four writers lost nothing" nothing_lost
equal "no replica copied everything anew" "$full" "$(full_syncs)"
# Nobody ended the pause there. Until it is over that server holds its master's writes back, and would copy everything anew
# if it lost the link.
wait_check 60 "the old master has every write when its pause is over" has_all "$old" "$now"
cli "$third" replicaof 127.0.0.1 "$now" >/dev/null
wait_for 60 "all follow" all_follow "$now" || fail "the set settles"
wait_check 90 "the guard ends" guards_have_ended

count
killed_at before
wait_check 60 "the guard completes the promotion" all_follow "$now"
wait_check 60 "and removes the journal" guards_have_ended
count_over
check "four writers lost nothing" nothing_lost

# Without the relay, the guard cannot reach the replica.
count
killed_at before relay
wait_check 60 "the guard makes the old master accept writes again" all_follow "$old"
wait_check 60 "and removes the journal" guards_have_ended
count_over
check "four writers lost nothing" nothing_lost

# The bastion host is lost, with the guard and the journal.
count
killed_at before host
check "nobody is master, rather than two" [ -z "$(master_port)" ]
screen_stop
open_screen "${PATIENT[@]}" "127.0.0.1:$third"
expect_recorded "a redoubt that is started then says so" \
	"alert(\"no-master\") and $(all_up 3) and all(.nodes[]; .role == \"replica\")"
expect_recorded "and which node to promote" "any(.todo[]; contains(\"$old\"))"
check "it is sent" fail_over "$old"
check "it is verified" logged "failover verified.*127.0.0.1:$old" 60
wait_check 60 "the others follow it" all_follow "$old"
count_over
check "four writers lost nothing" nothing_lost
equal "no replica copied everything anew" "$full" "$(full_syncs)"
leave_sheet

# --- the master is dead -------------------------------------------------------------------------------

count
dead=$(master_port)
type_line "node $(after "$dead" 2)"
wait_screen "Node .*$(after "$dead" 2)"
kill_node "$dead"
wait_screen 'NO MASTER'
screen_keys 1 f
wait_screen "$SHEET"
check "f ignores a replica that was selected before the failure" screen_lacks 'selected by you'
leave_sheet
type_line "node $(after "$dead" 2)"
screen_keys f
check "but not one that is selected afterwards" wait_screen 'selected by you'
leave_sheet
screen_keys 1 g
expect_recorded "the master is missed, and the advice names a replica" \
	"alert(\"no-master\"; $dead) and any(.todo[]; test(\"$(after "$dead")|$(after "$dead" 2)\"))"
switch_over "$dead"
equal "without a screen it is refused: writes can be lost" 5 $?
check "and it says with what it would go on" grep -q -e --may-lose-writes "$WORK/steps"
check "the dead one is replaced" fail_over "$dead"
wait_equal 60 "it is verified" 2 verified_count failover
now=$(master_port)
for port in "${DATA[@]}"; do
	[ "$port" = "$dead" ] || [ "$port" = "$now" ] || wait_check 60 "the other replica follows it" follows "$port" "$now"
done
check "writes go on" some_keys
count_over
equal "all four write again" 4 "$(grep -c '^acked [1-9]' <<<"$counted")"
leave_sheet

# --- it comes back --------------------------------------------------------------------------------------

sed -i '/^replicaof/d' "$WORK/$dead/node.conf" # as it was when it died
restart_node "$dead"
wait_for 60 "it answers" node_answers "$dead"
cli "$dead" set stray 1 >/dev/null
expect_recorded "it is a second master" "alert(\"data-loss\"; $dead) and node($dead).role == \"master\""
expect_recorded "the advice names it" "any(.todo[]; contains(\"$dead\"))"
screen_keys a
check "the menu opens on it, whatever is selected" wait_screen "> .* REPLICAOF 127.0.0.1 $now"
screen_keys Enter
check "the sheet says what is lost" wait_screen 'lost .* last save: 1 '
check "and the command" wait_screen "REPLICAOF 127.0.0.1 $now"
confirm_permitted "127.0.0.1:$dead"
check "the demotion is verified" logged "demote verified: .*REPLICAOF 127.0.0.1 $now" 60
wait_check 60 "by its own word" follows "$dead" "$now"
leave_sheet
screen_stop

# --- somebody else changed masters, before redoubt was started ----------------------------------------------

old=$now
now=$(after "$old") third=$(after "$old" 2)
wait_for 60 "all follow" all_follow "$old" || fail "the set settles"
cli "$now" replicaof no one >/dev/null
cli "$third" replicaof 127.0.0.1 "$now" >/dev/null
wait_for 60 "one follows" follows "$third" "$now"
cli "$old" set stray 1 >/dev/null
open_screen --keep-writes "${PATIENT[@]}" "127.0.0.1:$old" "127.0.0.1:$now"
expect_recorded "the old master is a second one by its history" "alert(\"data-loss\"; $old) and node($old).role == \"master\""
wait_for 60 "its writes are kept" recording_holds "$LOG.rec" 'master.kept_writes.bytes > 0'
check "the sheet says what is kept" retry_for 60 "the dialog of demote" line_says demote 'kept +[0-9]+ B'
confirm_permitted "127.0.0.1:$old"
check "the demotion is verified" logged "demote verified: .*REPLICAOF 127.0.0.1 $now" 60
wait_check 60 "it is a replica" follows "$old" "$now"
screen_stop

# --- the master lives, and only redoubt cannot reach it -----------------------------------------------------

# It pings its replicas once a minute, and nobody writes.
free_ports 3
idle=${PORTS[0]} idle_replica=${PORTS[1]}
start_node "$idle" "repl-ping-replica-period 60" "repl-timeout 180"
start_node "$idle_replica" "replicaof 127.0.0.1 $idle" "repl-timeout 180"
wait_for 60 "it follows" follows "$idle_replica" "$idle" || fail "the idle set settles"
build_tool gate
"$TOOL" port "${PORTS[2]}" 0 "127.0.0.1:$idle" >"$WORK/gate.out" 2>&1 </dev/null &
GATE=$!
OTHER_PIDS+=("$GATE")
disown
wait_for 60 "the way to the master is there" grep -q ready "$WORK/gate.out"
open_screen --map "127.0.0.1:$idle=127.0.0.1:${PORTS[2]}" "127.0.0.1:$idle" "127.0.0.1:$idle_replica"
expect_recorded "both nodes are up" "$(all_up 2)"
signal_child KILL "$GATE"
is_idle() { [ "$(info_field "$idle_replica" replication master_last_io_seconds_ago)" -gt 14 ]; }
wait_for 60 "the replica has heard nothing for long" is_idle
check "a master that its replica is linked to is not replaced" \
	retry_for 60 "the dialog of failover" line_says failover "$STILL_LINKED.* 62 s"
leave_sheet
check "so there is no second master" follows "$idle_replica" "$idle"
finish
