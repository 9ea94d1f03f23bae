#!/bin/bash
# A redoubt that tracks conflicts leaves the master, and closes its stream before it is suspended, without missing a change.
# Afterwards, scripted modes do not exit with 0 for what they cannot check.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "needs Redis 6.2 or later"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

# readers PORT...: counts redoubt's replication streams.
readers() {
	local port
	for port; do cli "$port" info replication; done | grep -c redoubt_tail
}

kept() {
	redoubt --lost-writes --format json | jq -rs ".[-1].$1"
}

dry_run() {
	redoubt --give-back mymaster --dry-run --format json |
		jq -rs 'map(if .event == "key" then "\(.key) \(.reason // .action)" else .event end) | sort | join(", ")'
}

status_of() {
	redoubt "$@" >"$WORK/out" 2>&1
	echo $?
}

start_set
TARGET=127.0.0.1:${S[0]}
set -m # the kernel discards SIGTSTP without job control
watcher_start --no-history --keep-writes "$TARGET"
set +m
expect_fact "all is well" '.health == "ok" and (.nodes | length) == 6'
KUBERNETES_SERVICE_HOST=127.0.0.1 wait_check 30 "stream-on-kubernetes is found in a pod" \
	once_holds 'any(.findings[]; .id == "stream-on-kubernetes")' --keep-writes "$TARGET"
fail_over
printf 'set %s lost\n' a b c | cli "$old" >/dev/null
wait_equal 60 "the old master's writes are kept" 3 kept writes
cli "$old" replicaof 127.0.0.1 "$new" >/dev/null
wait_equal 60 "until its demotion" complete kept state
wait_equal 90 "the stream leaves the master" 0 readers "$new"
wait_equal 30 "for a replica" 1 readers "${DATA[@]}"
wait_for 120 "the replicas are in sync" settled
syncs=$(full_syncs)

for port in "${DATA[@]}"; do [ "$port" = "$new" ] || pause_node "$port"; done
cli "$new" set a newer >/dev/null
wait_equal 30 "it returns if that replica hangs" 1 readers "$new"
for port in "${DATA[@]}"; do [ "$port" = "$new" ] || resume_node "$port"; done

for signal in TSTP TTIN; do
	signal_child $signal "$WATCHER_PID"
	wait_check 30 "SIG$signal suspends redoubt" is_stopped "$WATCHER_PID"
	wait_equal 10 "without a stream" 0 readers "${DATA[@]}"
	cli "$new" set b newer >/dev/null
	signal_child CONT "$WATCHER_PID"
	wait_equal 30 "which resumes afterwards" 1 readers "${DATA[@]}"
done
wait_equal 30 "no change was missed, and the rest can go back" "a changed, b changed, c give-back, end, warning" dry_run
equal "no full resync was requested" "$syncs" "$(full_syncs)"

free_ports 1
equal "--lost-writes answers for a watched target" 0 "$(status_of --lost-writes "$TARGET")"
equal "but not for another" 3 "$(status_of --lost-writes "127.0.0.1:${PORTS[0]}")"
redoubt --lost-writes >/dev/full 2>&1
equal "or if the list cannot be printed" 74 $?
watcher_stop

equal "a host is ready" 0 "$(status_of --wait-ready 127.0.0.1 --within 90 "$TARGET")"
wait_equal 20 "unless a deployment cannot be queried" 3 status_of --wait-ready 127.0.0.1 --within 3 "$TARGET" "127.0.0.2:${PORTS[0]}"

export XDG_STATE_HOME=$WORK/repair
mkdir -p "$XDG_STATE_HOME/redoubt/switchovers"
wait_equal 30 "nothing needs a repair" 0 status_of --repair mymaster --yes "$TARGET"
echo '{"format":' >"$XDG_STATE_HOME/redoubt/switchovers/cut.json"
wait_equal 10 "unless a journal is unreadable" 7 status_of --repair mymaster --yes "$TARGET"
rm "$XDG_STATE_HOME/redoubt/switchovers/cut.json"
for port in "${DATA[@]}"; do kill_node "$port"; done
equal "or the master is down" 3 "$(status_of --repair mymaster --yes "$TARGET")"
wait_equal 10 "a dead server is not already master" 5 status_of --switchover mymaster --to "127.0.0.1:$new" --yes "$TARGET"
finish
