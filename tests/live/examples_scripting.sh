#!/bin/bash
# The examples of docs/scripting.md.
#
# shellcheck disable=SC2034,SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

# await_subscribers COUNT: that many redoubt processes receive the Sentinels' events.
await_subscribers() {
	local host
	for host in "${HOSTS[@]}"; do await_reply "$host:26379" "( psub=1.*){$1}" client list type pubsub; done
}

scene_healthy() {
	DOWN_AFTER_MS=30000
	use_passwords
	stage_sentinel
	await_example once
	await_example json
	await_example dump
	await_example ok-to-stop
	await_example roll
	ANSWER=no await_example dry-run 4
}

# Kills a switchover and its guard, while they wait for a Sentinel to read the candidate's new priority.
interrupt_switchover() {
	local host
	for host in "${HOSTS[@]}"; do at "$host:26379" sentinel debug info-period 60000 >/dev/null; done
	# When the namespace's first process dies, all others are killed together.
	unshare --pid --fork --mount-proc --kill-child \
		sh -c 'redoubt --switchover mymaster --to db3 --yes db1:26379; exit' >steps.txt 2>&1 &
	disown
	await_reply db3:6379 'priority.1$' config get replica-priority
	signal_child KILL $!
}

scene_switchover() {
	local recorder
	DOWN_AFTER_MS=30000
	use_passwords
	stage_sentinel
	redoubt --events --record incident.rec db1:26379 >recorded.txt 2>&1 &
	recorder=$!
	example start-events
	await_subscribers 3
	VARIES='connections are closed' example switchover # the old master may become read-only first
	wait_for 60 "the event is printed" grep -q +switch-master events.txt
	wait_for 60 "the event is printed as JSON" grep -q +switch-master events.json
	await_example events
	await_example again
	wait_for 60 "the failover is recorded" grep -q +switch-master recorded.txt
	signal_child TERM "$recorder"
	wait "$recorder"
	example replay
	interrupt_switchover
	example repair
	check "the priority is restored" replies db3:6379 100 config get replica-priority
}

scene_dead_master() {
	use_passwords
	stage_sentinel
	await_reply db3:6379 'uptime_in_seconds:[0-9]{2}' info server
	kill_node db1:26379
	kill_node db2:26379
	kill_node db1:6379
	await_reply db3:26379 s_down sentinel master mymaster
	await_reply db3:26379 NOQUORUM sentinel ckquorum mymaster
	check "the cron job reports the outage" grep -q 'NO MASTER' <(block crontab | cut -d ' ' -f 6- | sh)
	block plugin >check_redoubt
	chmod +x check_redoubt
	await_example check
	VARIES=done: example promote # the loss verdict depends on when the links broke
}

restart_db2() {
	local server
	for server in db2:7001 db2:7002; do
		kill_node "$server"
		restart_server "$server"
	done
}

scene_drain() {
	DOWN_AFTER_MS=30000
	use_passwords
	stage_cluster
	example drain
	# The script's ssh stands for the restart. The script then sets `since` for the next example.
	ssh() { restart_db2; }
	set -a
	eval "$(block script)" >script.txt 2>&1
	equal "the restart script succeeds" 0 $?
	set +a
	VARIES=waiting: await_example wait-ready
}

has_kept() {
	redoubt --lost-writes | grep -q "$1"
}

scene_split_brain() {
	use_passwords
	stage_sentinel
	at db2:6379 config set replica-priority 10 >/dev/null
	await_reply db3:26379 'priority.10[^0]' sentinel replicas mymaster
	redoubt --serve --keep-writes --timeout 20 db1:26379 >service.txt 2>&1 &
	await_subscribers 1
	cut_off db1
	printf '%s\n' "set order:17 paid" "incr visits" "set user:1 old" | at db1:6379 >/dev/null
	wait_for 90 "the old master's writes are kept" has_kept '3 writes'
	reconnect db1
	await_replica db1:6379
	wait_for 90 "the writes are complete" has_kept complete
	at db2:6379 set user:1 new >/dev/null
	await_example list
	example give-back
	kill_node db3:6379
	await_reply db2:26379 s_down sentinel replicas mymaster
	await_example accept-replicas
}

run_scenes docs/scripting.md
