#!/bin/bash
# A command waits only while the fault that its timer prevents is possible, and then reports the wait on standard error.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
REWRITE=try
need_redoubt
server_has 700 || skip_all "a full resync is delayed by default from Redis 7.0 on"

# run ARG...: a wait of over 2 s shows in the file `waits`.
run() {
	redoubt "$@" >"$WORK/out" 2>"$WORK/waits" </dev/null
}

# repeat PORT SECONDS COMMAND...: a client that connects again whenever it is disconnected.
repeat() {
	while :; do
		REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$1" -r -1 -i "$2" "${@:3}" || sleep 0.1
	done >/dev/null 2>&1 &
	OTHER_PIDS+=($!)
	disown
}

follows() {
	[ "$(info_field "$1" replication master_port)" = "$2" ] && cluster_is_linked "$1"
}

# --- --once: failed logins ---------------------------------------------------------------------------

free_ports 2
M=${PORTS[0]} R=${PORTS[1]}
start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M"
wait_for 60 "the replica is linked" follows "$R" "$M"

fail_logins() {
	cli "$M" -r 4 auth nobody mistyped >/dev/null 2>&1
}

logins_are_old() {
	[ "$(cli "$M" acl log 1 | sed -n '/^age-seconds$/{n;s/\..*//p}')" -ge 12 ]
}

reports_logins() {
	grep -q "whether 127.0.0.1:$M still refuses clients (waited . s, at most 12 s)" "$WORK/waits"
}

fail_logins
wait_for 60 "the failed logins are old" logins_are_old
check "old failed logins are no problem" run --once "127.0.0.1:$M"
equal "--once does not wait for more of them" 0 "$(grep -c 'refuses clients' "$WORK/waits")"
fail_logins
run --once "127.0.0.1:$M"
check "after a recent one it does, and says so" reports_logins
cli "$M" acl log reset >/dev/null
run --once "127.0.0.1:$M"
check "an empty ACL LOG dates nothing" reports_logins
check "a notice does not break JSON" jq -e .deployments <(redoubt --once --format json "127.0.0.1:$M" 2>&1)

# --- standalone: clients that return to the old master -------------------------------------------------

check "a master without clients is switched over" run --switchover "127.0.0.1:$M" --yes "127.0.0.1:$M"
equal "nothing waits for clients" 0 "$(grep -c 'clients reconnect' "$WORK/waits")"
repeat "$R" 0.5 get key
has_reader() { cli "$R" client list | grep -q cmd=get; }
wait_for 30 "a client reads" has_reader
check "so is a master with a client" run --switchover "127.0.0.1:$R" --yes "127.0.0.1:$R"
check "the wait for it is reported" grep -q 'clients reconnect (waited . s)' "$WORK/waits"
check "and that it has returned to the old master" grep -q "still connected to 127.0.0.1:$R" "$WORK/out"
signal_child KILL "${OTHER_PIDS[-1]}"
kill_all_nodes

# --- a cluster: the replica's last election ------------------------------------------------------------

free_ports 6
CLUSTER_NODE_TIMEOUT=6000 start_cluster "${PORTS[@]}"
A=${PORTS[0]} TARGET=127.0.0.1:${PORTS[1]}
B=$(cli "$A" info replication | sed -n 's/^slave0:.*,port=\([0-9]*\),.*/\1/p')

# Its first link is 5 s younger than the process.
cli "$A" config set repl-diskless-sync-delay 5 >/dev/null
kill_node "$B"
rm -f "$WORK/$B/dump.rdb"
restart_node "$B"
check "a restarted replica becomes ready" run --wait-ready "127.0.0.1:$B" "$TARGET"
check "that wait is reported" grep -q "127.0.0.1:$B .*(waited .*, at most 15 m" "$WORK/waits"
check "it is promoted" run --switchover "127.0.0.1:$A" --yes "$TARGET"
equal "without a wait for an earlier election" 0 "$(grep -c 'may have been elected' "$WORK/out")"

if ! "$REDIS_SERVER" --version | grep -q alkey; then
	check "the master returns" run --switchover "127.0.0.1:$B" --yes "$TARGET"
	cli "$B" config resetstat >/dev/null
	check "a replica that was just elected is promoted again" run --no-history --switchover "127.0.0.1:$A" --yes "$TARGET"
	check "after a wait, which is reported" grep -q 'until the replica can be elected again' "$WORK/waits"
	check "the old master replicates from it" follows "$A" "$B"
fi

# Another shard is switched over and back. Its replica's restart does not reset the timers of the voters.
A=${PORTS[2]}
B=$(cli "$A" info replication | sed -n 's/^slave0:.*,port=\([0-9]*\),.*/\1/p')
check "a second shard is switched over" run --switchover "127.0.0.1:$A" --yes "$TARGET"
check "and back" run --switchover "127.0.0.1:$B" --yes "$TARGET"
kill_node "$B"
restart_node "$B"
wait_for 60 "the replica is linked" follows "$B" "$A"
check "its restarted replica is promoted again" run --switchover "127.0.0.1:$A" --yes "$TARGET"
equal "no vote was denied" 0 "$(cat "$WORK"/*/node.log | grep -c "can't vote about this master")"
finish
