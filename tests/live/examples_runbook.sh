#!/bin/bash
# The examples of docs/runbook.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_dead_master() {
	use_passwords
	stage_sentinel
	# Servers that started just before the outage look as if they had restarted during it.
	await_reply db3:6379 'uptime_in_seconds:[0-9]{2}' info server
	kill_node db1:26379
	kill_node db2:26379
	kill_node db1:6379
	await_reply db3:26379 s_down sentinel master mymaster
	await_example why
	example promote
}

# snapshot_has FILTER: a jq condition on the master in the snapshot of --serve.
snapshot_has() {
	curl -s localhost:9379/snapshot | jq -e ".deployments[].masters[] | $1" >/dev/null
}

await_snapshot() {
	wait_for 90 "the snapshot has $1" snapshot_has "$1"
}

# write_to SERVER: a client that writes until its connection fails.
write_to() {
	at "$1" -e -r -1 -i 0.01 incr visits >/dev/null 2>&1 &
}

scene_losses() {
	command -v curl >/dev/null || skip_all "curl is not installed"
	command -v jq >/dev/null || skip_all "jq is not installed"
	use_passwords
	stage_sentinel
	redoubt --serve db1:26379 >/dev/null 2>&1 &
	await_snapshot '.readiness.verdict == "yes"'

	redoubt --switchover mymaster --to 10.0.0.2:6379 --yes db1:26379 >/dev/null 2>&1 || bail "the switchover succeeds"
	await_snapshot '.loss.message == "no write was lost"'
	example none

	at db3:6379 config set replica-priority 10 >/dev/null
	await_snapshot '.readiness.verdict == "yes" and .forecast.candidate == "10.0.0.3:6379"'
	write_to db2:6379
	await_reply db2:6379 '[0-9]{3}' get visits
	kill_node db2:6379
	await_reply db3:6379 role:master info replication
	await_snapshot '.loss.verdict == "unknown"'
	example unknown

	await_reply db1:6379 'master_host:10.0.0.3.*master_link_status:up' info replication
	write_to db3:6379
	await_reply db1:26379 OK sentinel failover mymaster
	await_reply db3:6379 role:slave info replication
	await_replica db3:6379
	await_snapshot '.loss.verdict == "lost" and .loss.bytes > 0'
	await_example lost
}

run_scenes docs/runbook.md
