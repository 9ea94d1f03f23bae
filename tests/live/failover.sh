#!/bin/bash
# The failover sheet on real servers: what it says beforehand, what stops it, and how each way that a
# failover can end is told: verified, given up for each reason that can be brought about, refused, or begun
# by a Sentinel that is dead by then. Takes some minutes.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
REWRITE=try
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

# --- helpers ---------------------------------------------------------------------------------------

# Where the last failover ended just now, a reply that was under way may say for a moment that it runs: then it is left.
opens() {
	screen_keys f
	wait_for 10 "the sheet asks" screen_has "$PROMPT" && show_details && return
	leave_sheet
	return 1
}

open_sheet() {
	wait_for 90 "the sheet" opens && sheet_listens && return
	screen_text | sed 's/^/# /'
	return "$TIMED_OUT"
}

# SENTINEL FAILOVER alone: where the servers can pause writes, that is the second form.
open_at_once() {
	open_sheet || return 1
	server_has 602 || return 0
	screen_keys Tab
	wait_screen "$IMMEDIATE" && sheet_listens
}

sheet_differs() {
	[ "$(dialog_text)" != "$1" ]
}

# Down its pages and up again, one more each time.
PAGE=0
scrolls_to() {
	local before
	before=$(dialog_text)
	dialog_has "$1" && return
	PAGE=$(((PAGE + 1) % 8))
	screen_keys "$([ "$PAGE" -lt 4 ] && echo NPage || echo PPage)"
	wait_for 1 "it moves" sheet_differs "$before"
	dialog_has "$1"
}

# scrolled_has REGEX: everything on the sheet, also what is below.
scrolled_has() {
	wait_for 120 "sheet says /$1/ somewhere" scrolls_to "$1" && return
	screen_text | sed 's/^/# /'
	return "$TIMED_OUT"
}

# expect_abort EVENT: a failover was aborted with this event, and the open dialog reports an abort.
expect_abort() {
	expect_fact "the history has $1" "any(.failovers[]; .aborted and .abort_reason == \"$1\")"
	check "the dialog reports the abort" wait_for 150 "the abort" shows_abort
}

# The dialog shows the latest attempt, which may still be running. It is reopened then.
shows_abort() {
	wait_for 20 "the abort" scrolls_to "$LAST_ABORTED" && return
	leave_sheet
	opens
	return 1
}

linked() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}

all_name() {
	local port
	for port in "${S[@]}"; do
		[ "$(sentinel_master "$port")" = "127.0.0.1:$1" ] || return 1
	done
}

role_of() {
	info_field "$1" replication role
}

# hears_replicas SENTINEL: it promotes nobody whom it has not heard yet.
hears_replicas() {
	local said
	said=$(scli "$1" sentinel replicas mymaster)
	[ "$(grep -A1 '^flags$' <<<"$said" | grep -cx slave)" = 2 ] &&
		[ "$(grep -A1 '^master-link-status$' <<<"$said" | grep -cx ok)" = 2 ]
}

# No failover, one master, all know all.
set_is_quiet() {
	local port
	[ "$(for port in "$M" "$R1" "$R2"; do role_of "$port"; done | sort | paste -sd' ')" = \
		"master slave slave" ] || return 1
	port=$(sentinel_master "${S[0]}")
	all_name "${port##*:}" || return 1
	for port in "${S[@]}"; do
		sentinel_is_settled "$port" 2 2 && hears_replicas "$port" || return 1
	done
	for port in "$M" "$R1" "$R2"; do
		[ "$(role_of "$port")" = master ] || linked "$port" || return 1
	done
}

settle() {
	wait_for 150 "the set is quiet" set_is_quiet || bail "the set settles: $1" "$(scli "${S[0]}" sentinel master mymaster)"
	master=$(sentinel_master "${S[0]}")
	master=${master##*:}
}

priorities() {
	local port
	for port in "$M" "$R1" "$R2"; do
		cli "$port" config set replica-priority "$1" >/dev/null
	done
}

sentinels_set() {
	local port
	for port in "${S[@]}"; do
		scli "$port" sentinel set mymaster "$@" >/dev/null
	done
}

# start WxH: the screen on the set, its log anew.
start() {
	local before
	before=$(identity "$(tm display-message -p '#{pane_pid}' 2>/dev/null)")
	screen_stop
	# The one of before may have a word to write yet.
	[ -z "$before" ] || wait_for 60 "the one of before is gone" is_gone "$before"
	: >"$LOG"
	screen_redoubt "$1" --log "$LOG" "127.0.0.1:${S[0]}"
	wait_node "$master" master && wait_sentinels 3
}

# keep_role PORT: it refuses to be told whom to follow. An old master is not demoted then, as Sentinels do some ten seconds
# after the switch, while we look at what is until that; and a replica is not promoted.
keep_role() {
	cli "$1" acl setuser default -slaveof -replicaof >/dev/null
}

let_role_go() {
	cli "$1" acl setuser default +@all >/dev/null
}

# redoubt follows a failover for about twice this time.
set_failover_timeout() {
	local port
	for port in "${S[@]}"; do
		scli "$port" sentinel set mymaster failover-timeout "$1" >/dev/null
	done
}

# Sets asked: the Sentinel on the sheet.
note_asked() {
	asked=$(dialog_target) && [ -n "$asked" ]
}

another_is_asked() {
	local now
	now=$(dialog_target) && [ "$now" != "$asked" ]
}

# --- a Sentinel set ----------------------------------------------------------------------------------

free_ports 12
M=${PORTS[0]} R1=${PORTS[1]} R2=${PORTS[2]}
S=("${PORTS[@]:3:3}")
C=("${PORTS[@]:6:6}")
start_node "$M"
# By its priority, since equal ones take turns in having a little more of the data.
start_node "$R1" "replicaof 127.0.0.1 $M" "replica-priority 90"
start_node "$R2" "replicaof 127.0.0.1 $M"
for port in "${S[@]}"; do
	start_sentinel "$port" "$M" 2 5000
	# Each step waits until the Sentinels have read the replicas' INFO. Redis 6 rejects this and takes longer.
	scli "$port" sentinel debug info-period 1000 >/dev/null
done
settle "at the beginning"
# A second redoubt provides the facts. It only polls.
LOG=$WORK/watcher.log watcher_start --read-only --no-keep-writes "${S[@]/#/127.0.0.1:}"

# --- what it says, and a failover to its end -----------------------------------------------------------

set_failover_timeout 60000
start 80x24
check "80x24: the sheet opens" open_sheet
safe_comes_first() {
	check "the safe mode comes first" wait_dialog "$GRACEFUL"
	check "each of its commands with its node" wait_dialog "$master CLIENT PAUSE 2500 WRITE"
}
! server_has 602 || safe_comes_first
leave_sheet
check "at once: the sheet opens" open_at_once
check "the command" wait_dialog 'SENTINEL FAILOVER mymaster'
wait_for 60 "whom it goes to" note_asked
check "it goes to a Sentinel" sentinel_answers "$asked"
expect_fact "the master can fail over" 'master | .readiness.verdict == "yes" and .sentinels.reachable == 3'
expect_fact "the candidate is the replica with the lowest priority, and the loss is estimated" \
	"master.forecast | .candidate == ($R1 | address) and .loss_bytes >= 0 and .loss_ms >= 0"
check "the dialog names the candidate" wait_dialog "$(promotes "$R1")"
check "further down: quorum as each Sentinel sees it" scrolled_has "${S[2]} quorum 2"
check "the prompt stays" wait_dialog "$(prompt_for mymaster)"
keep_role "$master"
submit mymaster
check "the steps, in ms" wait_dialog 'elected [0-9]+ ms .*selected [0-9]+ ms' 120
check "the progress has outgrown the dialog" wait_dialog 'PgDn|PgUp'
check "it is shown from the top, although the confirmation was scrolled" screen_lacks PgUp
# Nobody writes here, and the Sentinels' messages are not counted as writes.
check "the old master still accepts writes" wait_dialog "$master .*$LOSING_WRITES: for [0-9]+ s\. "
check "left while it is followed" leave_sheet
expect_fact "the old master raises an alert" "any(.alerts[]; .problem == \"second-master\" and .addr == ($master | address))"
screen_keys f
check "f opens the same sheet again" wait_dialog "$SHEET"
check "and asks for no new confirmation" screen_lacks "$PROMPT|$BLOCKED"
check "it is not verified before the old master is demoted" eval '! action_event failover verified'
let_role_go "$master"
check "verified when the old master is demoted" action_ends failover verified "127.0.0.1:$R1 .*3 of 3"
expect_fact "all Sentinels name the new one" "[master.agreement.views[].master] == [($R1, $R1, $R1) | address]"
expect_fact "replicas are attached" "replica($R2) | .upstream == ($R1 | address) and .link == \"up\""
check "the dialog shows when the old master was demoted" scrolled_has "$master $DEMOTED [0-9]"
check "and when the new one became writable" scrolled_has 'writable [0-9]+ ms'
wait_equal 60 "it is so: the old master is a replica" slave role_of "$master"
leave_sheet
set_failover_timeout 10000

# --- refused: no permission ---------------------------------------------------------------------------

settle "after the first"
start 80x24
no_permission() {
	check "no permission: the sheet opens" open_at_once
	wait_for 60 "whom it goes to" note_asked || bail "whom it goes to"
	scli "$asked" acl setuser default '-sentinel|failover' >/dev/null
	submit mymaster
	check "no permission: the server's words and what is missing" action_ends failover refused '\+sentinel\|failover.*NOPERM'
	leave_sheet
	check "the next sheet opens" open_sheet
	check "and knows it beforehand" wait_dialog "\+sentinel\|failover at $asked"
	check "another Sentinel is asked" wait_for 60 "another" another_is_asked
	scli "$asked" acl setuser default '+@all' >/dev/null
	leave_sheet
}
if server_has 700; then
	no_permission
else
	skip "no permission: before 7.0 an ACL takes no subcommand away"
fi

# --- refused: no good replica; and the same at a crash --------------------------------------------------

priorities 0
nobody() {
	[ "$(for port in "${S[@]}"; do scli "$port" sentinel replicas mymaster; done |
		grep -A1 -c '^slave-priority$')" -gt 0 ] &&
		! for port in "${S[@]}"; do scli "$port" sentinel replicas mymaster; done |
			grep -A1 '^slave-priority$' | grep -Eqx '[1-9][0-9]*'
}
wait_for 90 "the Sentinels know it" nobody || bail "the Sentinels see priority 0"
start 80x24
check "no good replica: the sheet opens" open_sheet
check "it says so beforehand" wait_dialog NOGOODSLAVE
expect_fact "both replicas are excluded for their priority" \
	'master.forecast | .candidate == null and [.excluded[].reasons | any(test("priority"))] == [true, true]'
submit mymaster
if server_has 602; then
	check "no write waits for it" action_ends failover failed 'no replica can be promoted now'
else
	check "before 6.2: the Sentinel refuses it" action_ends failover refused NOGOODSLAVE
fi
leave_sheet
sentinels_set down-after-milliseconds 1000
kill_node "$master"
check "a crash without a good replica: given up" logged 'failover-abort-no-good-slave' 180
check "the sheet opens" open_sheet
expect_abort -failover-abort-no-good-slave
leave_sheet
sentinels_set down-after-milliseconds 5000
restart_node "$master"
wait_for 60 "the master is back" node_answers "$master" || bail "the master comes back"
priorities 100

# --- given up: the chosen replica is not promoted in time ------------------------------------------------

settle "after the abort"
reset_priorities() {
	for port in "${S[@]}"; do scli "$port" sentinel replicas mymaster; done |
		grep -A1 '^slave-priority$' | grep -qx 0 && return 1
	return 0
}
wait_for 90 "the Sentinels know the priorities" reset_priorities
if server_has 600; then
	start 80x24
	check "replicas that cannot be told: the sheet opens" open_at_once
	for port in "$M" "$R1" "$R2"; do
		[ "$port" = "$master" ] || keep_role "$port"
	done
	submit mymaster
	check "given up, with the reason" action_ends failover failed "-failover-abort-slave-timeout.*127.0.0.1:$master"
	for port in "$M" "$R1" "$R2"; do
		let_role_go "$port"
	done
	wait_equal 60 "the master is as before" "127.0.0.1:$master" sentinel_master "${S[0]}"
	leave_sheet
else
	skip "replicas that cannot be told: no ACL can deny REPLICAOF before 6.0"
fi

# --- the Sentinel that was asked dies ---------------------------------------------------------------------

settle "after those that could not be told"
start 80x24
check "a Sentinel that dies at once: the sheet opens" open_at_once
wait_for 60 "whom it goes to" note_asked || bail "whom it goes to"
type_answer mymaster
mark_log
screen_keys Enter
logged 'failover (accepted|sent)' || bail "it is sent"
kill_node "$asked"
check "it comes to an end that is so" action_ends failover 'verified|failed'
old_master_is_named() {
	[ "$(sentinel_master "$(printf '%s\n' "${S[@]}" | grep -vx "$asked" | head -n 1)")" = "127.0.0.1:$master" ]
}
# The outcome depends on how far the Sentinel got. The number of tests must not.
failure_changed_nothing() {
	if action_event failover failed 'nothing happened'; then
		action_event failover failed '2 of 2 .*that got the command is down' &&
			wait_for 60 "another Sentinel names the old master" old_master_is_named
	else
		action_event failover verified || action_event failover failed undone
	fi
}
check "a failure changed nothing" failure_changed_nothing
leave_sheet
restart_node "$asked" --sentinel
wait_for 60 "it is back" sentinel_answers "$asked"

# --- given up: not elected ----------------------------------------------------------------------------------

settle "after the dead Sentinel"
start 80x24
pause_node "${S[1]}"
pause_node "${S[2]}"
# Not before: until then the others would elect it.
scli "${S[0]}" sentinel set mymaster down-after-milliseconds 1000 quorum 1 >/dev/null
kill_node "$master"
check "2 of 3 Sentinels stopped: not elected" logged 'failover-abort-not-elected' 180
check "the sheet opens" open_sheet
expect_fact "too few Sentinels are left to vote" \
	'master | .readiness.verdict != "yes" and .sentinels.reachable == 1 and .sentinels.known == 3'
expect_abort -failover-abort-not-elected
leave_sheet
resume_node "${S[1]}"
resume_node "${S[2]}"
screen_stop
watcher_stop
for port in "${!NODE_PID[@]}"; do
	kill_node "$port"
done

# --- a set that nobody watches ---------------------------------------------------------------------------------

start_node "$M"
start_node "$R1" "replicaof 127.0.0.1 $M"
wait_for 60 "the replica is linked" linked "$R1" || bail "the plain set"
: >"$LOG"
screen_redoubt 80x24 --log "$LOG" "127.0.0.1:$M"
check "plain: both are there" wait_node "$R1" replica
# The replica answers, so it passes the preflight, but it does not apply the replication stream.
is_sent_to_paused() {
	open_sheet && type_answer "127.0.0.1:$M" || return 1
	cli "$R1" client pause 120000 write >/dev/null
	cli "$M" incr load >/dev/null
	mark_log
	screen_keys Enter
	wait_for 60 "it is sent" action_event failover sent
}
plain_set() {
	check "plain: the sheet opens" open_sheet
	check "plain: the command" wait_dialog 'REPLICAOF NO ONE'
	wait_equal 60 "plain: it goes to the replica" "$R1" dialog_target
	leave_sheet
	# Something is written all the time, so that what the paused one lacks is more with each moment.
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -h 127.0.0.1 -p "$M" -r -1 -i 0.01 incr load >/dev/null 2>&1 </dev/null &
	LOAD=$!
	OTHER_PIDS+=("$LOAD")
	disown
	is_loaded() {
		[ "$(cli "$M" get load)" -gt 0 ]
	}
	wait_for 60 "something is written" is_loaded
	check "plain: it is sent while the replica is paused" is_sent_to_paused
	check "plain: given up, and writes go on" action_ends failover failed 'nothing was changed'
	equal "plain: the master accepts writes" OK "$(cli "$M" set key value)"
	cli "$R1" client unpause >/dev/null
	leave_sheet
	wait_for 60 "the replica is linked" linked "$R1"
	cli "$M" acl setuser default -client >/dev/null
	check "plain: without +client|pause it is FAILOVER" is_sent_to_paused
	check "plain: given up by the master" action_ends failover failed 'FAILOVER TO .*master gave up'
	equal "plain: it is master as before" master "$(role_of "$M")"
	cli "$R1" client unpause >/dev/null
	signal_child TERM "$LOAD"
	leave_sheet
	cli "$M" acl setuser default +client >/dev/null
	wait_for 60 "the replica is linked" linked "$R1"
	check "plain: the sheet opens again" open_sheet
	submit "127.0.0.1:$M"
	check "plain: verified" action_ends failover verified "127.0.0.1:$R1 .*1 of 1 .*no write was lost"
	equal "plain: the replica is master" master "$(role_of "$R1")"
	equal "plain: the old master follows" "$R1" "$(info_field "$M" replication master_port)"
}
plain_set_of_old() {
	screen_keys f
	check "plain: not before 6.2" wait_dialog "$BLOCKED.*Redis 6\.2"
	wait_check 60 "plain: a promotion after a crash is still possible" \
		once_holds 'master.readiness | .verdict == "yes" and .automatic == "manual"' "127.0.0.1:$M"
	check "plain: the dialog announces no promotion" wait_dialog " $M \(master\) → no promotion"
	leave_sheet
	equal "plain: nothing was sent" 0 "$(times_sent failover)"
}
if server_has 602; then
	plain_set
else
	plain_set_of_old
fi
screen_stop
kill_node "$M"
kill_node "$R1"

# --- a cluster ---------------------------------------------------------------------------------------------------

# None is to be missed but the one that is killed.
CLUSTER_NODE_TIMEOUT=5000
start_cluster "${C[@]}"
witness=${C[1]}
victim=${C[0]}
heir=$(cli "$witness" cluster nodes | awk -v id="$(cli "$victim" cluster myid)" \
	'$4 == id { sub(/@.*/, "", $2); sub(/.*:/, "", $2); print $2; exit }')
# By itself it takes over nothing: that is left to the operator.
cli "$heir" config set cluster-replica-no-failover yes >/dev/null
: >"$LOG"
screen_redoubt 80x24 --log "$LOG" "127.0.0.1:$witness"
check "cluster: the shard" wait_node "$heir" replica
screen_keys 2 b g
sends_to_heir() {
	[ "$(dialog_text | grep -oE 'CLUSTER FAILOVER( [A-Z]{2,})?' | head -n 1) $(dialog_target)" = "CLUSTER FAILOVER${1:+ $1} $heir" ]
}
# on_heir [FORM]: the sheet that sends it that command. That of the next row, if it is not this one's; from the last one
# back to the first.
ROW=0
on_heir() {
	screen_keys f
	wait_for 5 "a sheet" screen_has "$SHEET" && show_details &&
		wait_for 1 "its own" sends_to_heir "${1:-}" && return
	leave_sheet
	ROW=$(((ROW + 1) % 12))
	if [ "$ROW" -eq 0 ]; then screen_keys g; else screen_keys j; fi
	return 1
}
check "cluster: its sheet, without FORCE at first" wait_for 150 "its sheet" on_heir
leave_sheet
kill_node "$victim"
check "cluster: the master has failed" logged 'node-fail .*'"$victim" 120
check "cluster: only FORCE can do it, and is there at once" wait_for 150 "its sheet" on_heir FORCE
check "cluster: TAKEOVER is not offered while the others can vote" screen_lacks TAKEOVER
check "cluster: it listens" sheet_listens
submit "127.0.0.1:$heir"
check "cluster: the address alone does not do" wait_dialog "$WRONG_NAME"
submit "FORCE 127.0.0.1:$heir"
check "cluster: verified" action_ends failover verified "CLUSTER FAILOVER FORCE.*127.0.0.1:$heir"
equal "cluster: the replica is master" master "$(role_of "$heir")"
equal "cluster: the address alone sent nothing" 1 "$(times_sent failover)"
check "cluster: its steps" scrolled_has 'writable [0-9]+ ms'
screen_stop

finish
