#!/bin/bash
# A rack of 200 nodes fails in a cluster of 1,000: one headline tells it from the first second to the last, no second has
# more than ten events, every one of the 200 is in the log, and keys are answered all the while. The nodes are
# simulated: tests/sim.
# shellcheck source-path=SCRIPTDIR source=lib.sh
# shellcheck disable=SC2317
. "$(dirname "$0")/lib.sh"
need_redoubt

# The words of the screen that this test waits for.
ALL_NODES='1000/1000 nodes' RACK='200 of 1000' RACK_ROW='ALL 200 DOWN' WRITABLE='(Clients can write|Servers accept writes)'
PROBLEM_ROW='^│(✖|◐) '

# watch_headline SECONDS: each one that is seen meanwhile, once; between two looks a key switches the screen.
watch_headline() {
	local end=$((SECONDS + $1)) key=7
	while [ $SECONDS -lt $end ]; do
		press $key
		key=$((key == 7 ? 1 : 7))
		screen_text | status_rows
	done | sed 's/[0-9]* s)/N s)/g' | sort -u
}

# press KEY: the screen of that key is there a moment later. How long redoubt worked until then is noted: for how long
# one waits on a busy machine says nothing about it.
press() {
	local title='│ *address|│ *node' since end=$((SECONDS + 60))
	[ "$1" = 7 ] || title='┌ Topology'
	since=$(worked_ms)
	screen_keys "$1"
	# Not wait_for: it pauses for up to 0.5 s, and the polls in that time would count as work for the key.
	until screen_has "$title" >/dev/null; do
		[ $SECONDS -lt $end ] || { echo 60000 >>"$WORK/took" && break; }
	done
	echo $(($(worked_ms) - since)) >>"$WORK/took"
}

# Of the processor's time, by all that it has had.
worked_ms() {
	local stat
	stat=$(cat "/proc/$(tm display-message -p '#{pane_pid}')/stat")
	read -ra stat <<<"${stat##*) }"
	echo $(((stat[11] + stat[12]) * 1000 / $(getconf CLK_TCK)))
}

slowest() {
	sort -n "$WORK/took" | tail -n 1
}

most_in_a_second() {
	cut -c1-19 "$LOG" | sort | uniq -c | sort -rn | awk 'NR == 1 { print $1 }'
}

# named_with EVENT: how many different ones the log names with it.
named_with() {
	grep -- " $1 " "$LOG" | grep -o '127\.0\.2\.[0-9]*:[0-9]*' | sort -u | wc -l
}

fail_rack() {
	local size=$1 said
	rm -f "$LOG" "$WORK/took"
	screen_start "$size" "$REDOUBT" --timeout 10 --log "$LOG" "$SIM_TARGET"
	wait_check 60 "$size: all nodes are there" screen_has "$ALL_NODES"
	wait_check 60 "$size: and all is well" screen_has ' (OK|RECOVERED) '
	sim_do fail rack 1
	wait_check 60 "$size: one headline" screen_has "$RACK"
	said=$(watch_headline 10)
	equal "$size: and no other until the replicas have taken over" "$said" "$(grep "$RACK" <<<"$said")"
	wait_check 60 "$size: the masters take writes again" status_has "$WRITABLE.*$RACK"
	check "$size: keys are answered all the while: after $(slowest) ms of work at most" [ "$(slowest)" -lt 1000 ]
	screen_keys 7
	check "$size: the nodes begin with the rack" wait_screen " 127\.0\.2\.\* .*$RACK_ROW"
	wait_equal 60 "$size: which is the first row" 1 eval "screen_text | grep '^│' | sed -n 2p | grep -c '$RACK_ROW'"
	screen_keys Enter
	check "$size: Enter shows its nodes" wait_screen '^│├─. 127\.0\.2\.1(:[0-9]+)? '
	screen_keys Enter
	wait_equal 60 "$size: each node is in the log" 200 named_with +link-lost
	screen_keys '!'
	check "$size: the whole plan is above the problems" wait_screen "$PROBLEM_ROW"
	screen_keys 1
	sim_do back rack 1
	wait_check 60 "$size: all are back" screen_has "$ALL_NODES"
	check "$size: and all is well again" wait_screen ' (OK|RECOVERED|RECOVERING) |(FAILOVER|SWITCHOVER) .* is master' 60
	check "$size: $(most_in_a_second) events in a second at most" [ "$(most_in_a_second)" -le 10 ]
	[ "$(most_in_a_second)" -le 10 ] || cut -c1-200 "$LOG" | sed 's/^/# /'
	screen_stop
}

# Without the earlier state of the lost nodes, the plan has more steps.
start_after_the_loss() {
	sim_do fail rack 1
	screen_start 80x24 "$REDOUBT" --no-history --timeout 10 "$SIM_TARGET"
	wait_for 60 "the failovers" status_has "$WRITABLE.*$RACK"
	screen_start 80x24 "$REDOUBT" --no-history --timeout 10 "$SIM_TARGET"
	wait_check 60 "late start: there is a step" status_has "$WRITABLE.*$RACK.*to do: "
	check "late start: the footer counts the problems" screen_has '! [0-9]+ problems'
	screen_keys '!'
	check "late start: the whole plan is above the problems" wait_screen "$PROBLEM_ROW"
	screen_stop
}

start_sim cluster 500
fail_rack 80x24
# The next dashboard would log the first round's restarts as +before events.
signal_child KILL "${OTHER_PIDS[-1]}"
export XDG_STATE_HOME=$WORK/second
start_sim cluster 500
fail_rack 200x60
start_after_the_loss
finish
