#!/bin/bash
# Dashboards share one stream. Neither a read-only one nor a suspended one keeps it from one that can give writes back.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "needs Redis 6.2 or later"

as() { XDG_RUNTIME_DIR=$WORK/$1 XDG_STATE_HOME=$WORK/$1 "${@:2}"; }
state_at() { as "$1" redoubt --lost-writes --format json | jq -rs 'map(.state) | join("+")'; }
shows() { tm capture-pane -p -t "$1:" | grep -Eq "$2"; }
claims() { cli "$OLD" pubsub numsub redoubt:stream:dashboard | tail -n 1; }

# dashboard USER ARG...: runs under a shell with job control.
dashboard() {
	mkdir -m 700 "$WORK/$1"
	tm new-session -d -s "$1" -x 200 -y 40 env XDG_RUNTIME_DIR="$WORK/$1" XDG_STATE_HOME="$WORK/$1" HISTFILE= bash --norc
	tm send-keys -t "$1:" "$(printf '%q ' "$REDOUBT" --pass-file "$PASS_FILE" --no-history --keep-writes "${@:2}" "127.0.0.1:$OLD" "127.0.0.1:$NEW")" Enter
	wait_for 60 "the dashboard of $1" shows "$1" 'replica'
}

promote() {
	cli "$OLD" set before 1 >/dev/null
	sleep 3 # for a poll
	cli "$NEW" replicaof no one >/dev/null
	cli "$OTHER" replicaof 127.0.0.1 "$NEW" >/dev/null
}

is_linked() { [ "$(info_field "$1" replication master_link_status)" = up ]; }

free_ports 3
OLD=${PORTS[0]} NEW=${PORTS[1]} OTHER=${PORTS[2]}
start_node "$OLD" "repl-ping-replica-period 50"
for port in "$NEW" "$OTHER"; do start_node "$port" "replicaof 127.0.0.1 $OLD"; done
for port in "$NEW" "$OTHER"; do wait_for 60 "the replica is linked" is_linked "$port"; done
screen_start 80x24 sleep 300
dashboard viewer --read-only --interval 0.1
dashboard operator --interval 0.5

promote
wait_equal 30 "one dashboard claims the stream" 1 claims
sleep 2
cli "$OLD" rpush lost 1 >/dev/null
wait_equal 20 "the operator's, although the viewer polls faster" growing state_at operator
wait_check 20 "the viewer names it" shows viewer 'kept by another redoubt .the dashboard of'
cli "$OLD" replicaof 127.0.0.1 "$NEW" >/dev/null
wait_equal 20 "the write is kept" complete state_at operator
check "and given back" as operator redoubt --give-back "127.0.0.1:$OLD" --yes --anyway
equal "once" 1 "$(cli "$NEW" llen lost)"

wait_for 60 "the old master is linked" is_linked "$OLD"
OLD=${PORTS[1]} NEW=${PORTS[0]}
cli "$OLD" config set repl-ping-replica-period 50 >/dev/null
promote
wait_equal 30 "the operator claims the next stream" 1 claims
tm send-keys -t operator: C-z
wait_check 20 "and is suspended" shows operator Stopped
cli "$OLD" rpush lost 2 >/dev/null
wait_check 20 "the viewer takes over" shows viewer '1 write .*kept already'
finish
