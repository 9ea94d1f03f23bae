#!/bin/bash
# The examples of docs/memory.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_keys() {
	DATA_CONF+=("maxmemory 32mb")
	stage_replication
	at db1:6379 eval "
		for i = 1, 8000 do redis.call('setrange', 'cache:recommend:' .. i, 2000, 'x') end
		for i = 1, 9000 do redis.call('setex', 'session:' .. i, 3600, string.rep('x', 400)) end
		for i = 1, 9000 do redis.call('rpush', 'celery', string.rep('x', 250)) end" 0 >/dev/null
	await_reply db2:6379 9000 llen celery
	await_reply db3:6379 9000 llen celery
	open_screen db1:6379
	wait_screen 'Clients can write' 90
	screen_keys M
	VARIES=' string |fragmentation|not explained' screen_example table Memory 'scan complete'
}

run_scenes docs/memory.md
