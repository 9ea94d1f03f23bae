#!/bin/bash
# A give-back changes a key only if the stream of the new master shows no change of it, and never leaves a key half-way.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

all_nodes() {
	local port
	for port in "${DATA[@]}"; do cli "$port" "$@" >/dev/null; done
}

kept() {
	redoubt --lost-writes --format json | jq -rs ".[-1].$1"
}

# lose WRITE...: fails over, sends the writes to the old master, and demotes it.
lose() {
	wait_for 180 "the servers settle" settled
	fail_over
	printf '%s\n' "$@" | cli "$old" >/dev/null
	wait_for 60 "the writes are kept" eval '[ "$(kept old_master) $(kept writes)" = "127.0.0.1:$old '$#'" ]'
	cli "$old" replicaof 127.0.0.1 "$new" >/dev/null
	wait_for 60 "the old master is demoted" eval '[ "$(kept state)" = complete ]'
}

# give_back ARGUMENT...: prints "key reason" for each listed key, and the exit status.
give_back() {
	(cd "$WORK" && redoubt --give-back mymaster --format json "$@") |
		jq -rs 'map(if .event == "key" then "\(.key // .command) \(.reason // .action)" else .status // empty end) | join(", ")'
}

values() {
	cli "$(master_port)" mget "$@" | paste -sd,
}

overflow_backlog() {
	local size i
	size=$(info_field "$new" replication repl_backlog_size)
	for ((i = 0; i < 20; i++)); do head -c $((size / 10)) /dev/zero | cli "$new" -x set filler >/dev/null; done
}

start_set
all_nodes config set repl-backlog-size 1mb
all_nodes acl setuser operator on ">$PASSWORD" '~*' '&*' +@all
cli "$(master_port)" mset session 1 stock 100 >/dev/null
start_redoubt --user operator --no-history

# --- the new master has written more than its backlog -------------------------------------------------

lose "set session 2" "decr stock" "incr order" "incr order" "append text a" "append text b"
cli "$new" del session >/dev/null
overflow_backlog
cli "$new" config set proto-max-bulk-len 1mb >/dev/null
changes=$(info_field "$new" persistence rdb_changes_since_last_save)
equal "a dry run lists every key" "session changed, stock give-back, order give-back, text give-back, 8" "$(give_back --dry-run)"
equal "and writes nothing" "$changes" "$(info_field "$new" persistence rdb_changes_since_last_save)"

cli "$new" acl setuser operator -multi >/dev/null
equal "without MULTI it fails" 6 "$(give_back --yes --anyway | sed 's/.* //')"
equal "and changes nothing" ",100,," "$(values session stock order text)"
cli "$new" acl setuser operator +multi -decr >/dev/null
equal "keys that may fail half-way are left" "session changed, stock refused, text limit, 8" "$(give_back --yes --anyway)"
equal "and are untouched" ",100,2," "$(values session stock order text)"

# --- a second failover --------------------------------------------------------------------------------

cli "$new" acl setuser operator +decr >/dev/null
cli "$new" config set proto-max-bulk-len 512mb >/dev/null
wait_for 180 "the servers settle" settled
check "a switchover follows" redoubt --switchover mymaster --yes "127.0.0.1:${S[0]}"
wait_for 180 "the servers settle" settled
cli "$(master_port)" set text newer >/dev/null
equal "the check continues at the next master" "session changed, text changed, 8" "$(give_back --yes --anyway)"
equal "and nothing is applied twice" ",99,2,newer" "$(values session stock order text)"
equal "no marker stays behind" 0 "$(cli "$(master_port)" keys 'redoubt:*' | grep -c .)"
equal "the rest is saved" "session changed, text changed, 8" "$(give_back --save --yes)"
equal "for review only" 1/1 "$(find "$WORK" -name '*.review.resp' | wc -l)/$(find "$WORK" -name '*.resp' | wc -l)"

# --- commands without effect --------------------------------------------------------------------------

wait_for 180 "the servers settle" settled
cli "$(master_port)" rpush queue job >/dev/null
lose "set lock token" "rpop queue" "hset unacked 1 job"
cli "$new" eval "return redis.call('get', KEYS[1]) == 'token' and redis.call('del', KEYS[1])" 1 lock >/dev/null
cli "$new" hdel absent field >/dev/null
job_and_lock() {
	echo "$(cli "$new" llen queue) $(cli "$new" hlen unacked) $(cli "$new" exists lock)"
}
equal "a script without --anyway is refused" 5 "$(give_back --yes)"
equal "so the job is queued, and the lock stays released" "1 0 0" "$(job_and_lock)"
equal "--anyway applies all keys" 0 "$(give_back --yes --anyway)"
equal "so the job has moved" "0 1 1" "$(job_and_lock)"

# --- the new master's stream has a gap ----------------------------------------------------------------

lose "set account renewed"
all_nodes acl setuser operator -psync
all_nodes client kill user operator type replica
overflow_backlog
for port in "${DATA[@]}"; do cli "$port" client kill user operator >/dev/null; done
wait_for 60 "the replicas have all of it" settled
# redoubt refuses a give-back until it has polled the master on its new connection.
has_reconnected() {
	cli "$new" client list type normal | grep ' name=redoubt ' | grep -Eqv 'cmd=(NULL|auth|hello|client)'
}
wait_for 60 "redoubt has reconnected" has_reconnected
all_nodes acl setuser operator +psync
equal "without that stream nothing is given back" "account unproven, 5" "$(give_back --yes --anyway)"
equal "although the key does not exist" 0 "$(cli "$new" exists account)"

# --- the control socket -------------------------------------------------------------------------------

cpu_ticks() {
	awk '{ sub(/.*\) /, ""); print $12 + $13 }' "/proc/$SERVE/stat"
}

if command -v prlimit >/dev/null; then
	limit=$(prlimit --pid "$SERVE" --nofile --output SOFT --noheadings)
	prlimit --pid "$SERVE" --nofile=3:
	before=$(cpu_ticks)
	redoubt --lost-writes --timeout 3 >/dev/null
	equal "a listing without an answer ends at its deadline" 7 $?
	check "redoubt does not spin without descriptors" [ $(($(cpu_ticks) - before)) -lt "$(getconf CLK_TCK)" ]
	# Without --foreground, timeout also sends SIGCONT. That can cancel the stop that LeakSanitizer waits for at exit.
	timeout --foreground --preserve-status -k 20 2 "$REDOUBT" --lost-writes --timeout 60 >/dev/null
	equal "a listing ends on SIGTERM" 143 $?
	prlimit --pid "$SERVE" --nofile="${limit// /}":
	wait_equal 30 "it answers again once it has descriptors" complete kept state
else
	skip "the control socket: no prlimit here"
fi
finish
