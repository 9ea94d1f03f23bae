#!/bin/bash
# The tutorial's outage: pressing Enter on each step of the plan restores the demo with its data.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

orders_on() {
	"$SRC/scripts/demo-break" cli "$1" eval "return #redis.call('keys', 'order:*')" 0
}

# Does the selected step, unless it is to wait. Succeeds once the deployment is healthy.
follow_plan() {
	if screen_has "$PROMPT"; then
		screen_keys C-u mymaster
		wait_screen '> mymaster' 3 && sleep 0.5 && screen_keys Enter
	elif screen_has "$SHEET"; then
		screen_keys Escape
	elif screen_has 'Enter (start|do this step)'; then
		screen_keys Enter
	else
		screen_keys '!'
	fi
	sleep 1
	demo_never_tilts # a step may have started a Sentinel
	screen_has '3/3 sentinels.* 4/4 nodes' && screen_lacks 'Plan  '
}

screen_start 80x24 "$REDOUBT" --demo=sentinel
check "the demo is healthy" wait_screen "$STATE_OK.*is master" 90
REDOUBT_DEMO=$(echo "$XDG_RUNTIME_DIR"/redoubt-demo-*)
export REDOUBT_DEMO
demo_never_tilts
master=$(awk '$2 == "master" { print $1 }' "$REDOUBT_DEMO/nodes.txt")
screen_keys a G
check "the menu offers the outage" wait_screen '> Demo: stage outage' 30
screen_keys Enter '!'
check "the plan forbids starting the master" wait_screen "Do not start redis-1" 60
check "the screen counts the problems" wait_screen 'Problems  [0-9]+' 30
wait_screen "$STATE_NO_MASTER" 60
check "the steps lead to a healthy deployment" wait_for 100 "the plan is done" follow_plan
wait_equal 30 "the old master has the data again" 10000 orders_on "$master"
screen_stop
finish
