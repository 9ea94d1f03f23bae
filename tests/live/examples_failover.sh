#!/bin/bash
# The examples of docs/failover.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_switchover() {
	use_passwords
	stage_sentinel
	open_screen db1:26379
	wait_screen 'failover ok' 90
	screen_keys c
	screen_example quorum 'Check the quorum' 'Quorum reached'
	leave_sheet
	screen_keys f
	screen_example dialog Failover '● permitted'
	sheet_listens
	answer mymaster
	screen_example result Failover 'Done: '
}

run_scenes docs/failover.md
