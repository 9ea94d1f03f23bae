#!/bin/bash
# The examples of docs/history.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

has_report() {
	grep -q '^## Appendix' redoubt-mymaster-*.md
}

# The status line can show the recovery before the Sentinels have announced it.
has_recorded_switch() {
	redoubt --replay night.rec --events 2>/dev/null | grep -F +switch-master >/dev/null
}

scene_crash() {
	local server
	use_passwords
	stage_sentinel
	open_screen --record night.rec db1:26379
	wait_screen 'failover ok' 90
	kill_node db1:6379
	wait_screen 'replaced db1' 90
	wait_for 60 "the switch is recorded" has_recorded_switch
	screen_keys w
	wait_for 30 "the report is written" has_report
	VARIES='Data:|At end:' example report
	screen_keys q
	wait_for 30 "redoubt has ended" screen_ended
	example replay
	mkdir logs
	for server in db{1,2,3}-{6379,26379}; do cp "/etc/redis/$server/node.log" "logs/$server.log"; done
	ANSWER=none example explain # a terminal gets only the first page
}

run_scenes docs/history.md
