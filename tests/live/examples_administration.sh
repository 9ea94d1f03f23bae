#!/bin/bash
# The examples of docs/administration.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_maintenance() {
	use_passwords
	stage_sentinel
	open_screen db1:26379
	wait_screen 'failover ok' 90
	type_line 'set maxmemory 2gb'
	screen_example set 'Change a setting' 'CONFIG SET maxmemory'
	leave_sheet
	type_line 'roll to 8.0.6'
	screen_example roll 'Rolling restart' 'next: restart it'
	type_line 'roll off'
	wait_screen 'the plan is ended'
	type_line 'drain db1'
	sheet_listens
	answer db1
	ROWS='/reboot now/,/reboot it now/' screen_example drain 'Move all masters' 'You can reboot it now'
}

run_scenes docs/administration.md
