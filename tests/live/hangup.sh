#!/bin/bash
# A dashboard that loses its terminal keeps its writes for the next one, and leaves later failovers to live redoubts.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
server_has 602 || skip_all "needs Redis 6.2 or later"
# shellcheck source=actions/give_back.sh
. "$SRC/tests/live/actions/give_back.sh"

is_linked() { [ "$(info_field "$1" replication master_link_status)" = up ]; }
logged() { grep -Eq -- "$1" "$LOG"; }
has_exited() { ! compgen -G "$XDG_RUNTIME_DIR/redoubt/kept-$1.sock"; }

# Prints who keeps writes in that state: "detached", "live", both, or "nobody".
keepers() {
	redoubt --lost-writes --format json |
		jq -rs --arg state "$1" 'map(select(.state == $state) | if .deadline then "detached" else "live" end) | sort | join(" ")' | grep . || echo nobody
}

# dashboard ARG...: hangs up the previous one, and sets DASHBOARD to the new process id.
dashboard() {
	screen_redoubt 120x40 --interval 0.2 --keep-writes "$@" "127.0.0.1:$MASTER" "127.0.0.1:$REPLICA"
	DASHBOARD=$(tm display-message -p '#{pane_pid}')
	OTHER_PIDS+=("$DASHBOARD")
	wait_node "$REPLICA" replica
}

# lose_write KEY KEEPER: the master accepts a write after the replica's promotion, and is then demoted.
lose_write() {
	local old=$MASTER
	MASTER=$REPLICA REPLICA=$old
	printf 'SET before 1\nWAIT 2 30000\n' | cli "$old" >/dev/null
	cli "$MASTER" replicaof no one >/dev/null
	cli "$OTHER" replicaof 127.0.0.1 "$MASTER" >/dev/null
	sleep 1 # for a poll
	cli "$old" set "$1" 1 >/dev/null
	wait_equal 30 "$1 is kept by a $2 dashboard alone" "$2" keepers growing
	cli "$old" replicaof 127.0.0.1 "$MASTER" >/dev/null
	wait_for 60 "the old master is linked" is_linked "$old"
	wait_equal 30 "its capture ends" nobody keepers growing
}

export XDG_RUNTIME_DIR=$WORK/hangup
mkdir -m 700 "$XDG_RUNTIME_DIR"
LOG=$WORK/detached.log
free_ports 3
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} OTHER=${PORTS[2]}
start_node "$MASTER"
for port in "$REPLICA" "$OTHER"; do start_node "$port" "replicaof 127.0.0.1 $MASTER"; done
for port in "$REPLICA" "$OTHER"; do wait_for 60 "the replica is linked" is_linked "$port"; done

dashboard --log "$LOG"
lose_write redoubt:probe:0123456789abcdef live
screen_stop
wait_check 10 "the probe's key keeps no process alive" has_exited "$DASHBOARD"
wait_check 10 "and is dismissed" logged writes-dismissed

dashboard --log "$LOG"
DETACHED=$DASHBOARD
lose_write early live

dashboard --read-only
wait_check 10 "the log has the detachment" logged "\+detached .*process $DETACHED keeps lost writes until"
check "a read-only dashboard shows the writes" open_give_back 1
answer "127.0.0.1:$MASTER"
check "but neither gives them back" wait_dialog 'read-only: nothing can be given back' 10
screen_keys Tab Tab
answer "127.0.0.1:$MASTER"
check "nor discards them" wait_dialog 'read-only: .* cannot be discarded' 10

dashboard
wait_check 30 "the next dashboard shows the deadline" status_has 'give back 1 missing write .* by [0-9]{2}:[0-9]{2}'
kill -STOP "$DETACHED"
type_line give-back
check "a stopped keeper does not block it" wait_dialog 'keeps the writes does not answer' 20
kill -CONT "$DETACHED"
leave_sheet

lose_write late live
lose_write later live
for key in later late early; do # in the order of the status line
	check "the dialog offers $key" open_give_back 1
	check "and lists it" dialog_has "set $key 1"
	answer wrong
	check "a wrong name sends nothing" wait_dialog 'the name does not match' 10
	answer "127.0.0.1:$MASTER"
	check "the right one gives it back" given_back 1
	equal "to the master" 1 "$(cli "$MASTER" get "$key")"
	leave_sheet
done
screen_stop

lose_write unwatched detached
kill -TERM "$DETACHED"
wait_check 20 "the log has the discard" logged '\+writes-lost .*discarded when the detached dashboard was stopped'
wait_check 20 "and the exit" logged ' -detached '

# After a hangup, bash sends SIGTERM to its stopped jobs.
screen_start 120x40 env HISTFILE= bash --norc
screen_keys "$(printf '%q ' "$REDOUBT" --pass-file "$PASS_FILE" --no-history --interval 0.2 --keep-writes "127.0.0.1:$MASTER" "127.0.0.1:$REPLICA")" Enter
wait_node "$REPLICA" replica
lose_write suspended live
screen_keys C-z
wait_screen Stopped
screen_stop
wait_equal 20 "a suspended dashboard survives a hangup too" detached keepers complete
check "and gives its write back" redoubt --give-back "127.0.0.1:$MASTER" --yes --anyway

# The next dashboard can cancel a demotion that is pending in a detached one.
dashboard --log "$LOG" --no-keep-writes
DETACHED=$DASHBOARD
pause_node "$MASTER"
select_node "$REPLICA"
wait_screen "stop it before you promote" 60
type_line failover
check "TAKEOVER is offered for the hung master" wait_screen "Tab: TAKEOVER"
screen_keys Tab
wait_screen "Type TAKEOVER "
sheet_listens
submit "TAKEOVER 127.0.0.1:$MASTER"
check "the replica takes over" action_ends failover verified
leave_sheet
OLD=$MASTER MASTER=$REPLICA REPLICA=$OTHER
screen_keys '!'
check "the Problems screen shows the pending demotion" wait_screen "Pending .*demote .*$OLD"
dashboard --no-keep-writes
screen_keys '!'
check "so does the next dashboard" wait_screen "Pending .*demote .*$OLD"
screen_keys x
wait_check 10 "x cancels it" logged '\+action .* demote .*cancelled'
check "and removes it from the screen" wait_lacks Pending
resume_node "$OLD"
wait_check 30 "the detached process exits" has_exited "$DETACHED"
equal "without demoting the old master" master "$(info_field "$OLD" replication role)"
finish
