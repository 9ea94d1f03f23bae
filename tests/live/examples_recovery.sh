#!/bin/bash
# The examples of docs/recovery.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

# logged REGEX: by --serve.
logged() {
	grep -Eqs -e "$1" serve.log
}

writes_are_complete() {
	redoubt --lost-writes --format json | grep -q '"state": *"complete"'
}

scene_kept() {
	use_passwords
	stage_sentinel
	redoubt --serve --keep-writes --log serve.log db1:26379 >/dev/null 2>&1 &
	wait_for 90 "redoubt polls the master" replies db1:6379 name=redoubt client list
	await_reply db1:26379 OK sentinel failover mymaster
	wait_for 90 "the Sentinels switch" logged '\+switch-master'
	seq -f 'set order:%g paid' 3 | at db1:6379 >/dev/null
	await_reply db1:6379 role:slave info replication
	await_replica db1:6379
	wait_for 90 "all writes are kept" writes_are_complete
	await_example list
	example give-back
}

run_scenes docs/recovery.md
