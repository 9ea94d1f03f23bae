# shellcheck shell=bash disable=SC2034,SC2317 # used by the tests that source it, and through wait_for
# For tests that must drive the terminal: the words that they synchronise on, and assertions on what that session recorded.
# When a label changes, change it here.

STATE_OK='^ (. )?OK '
STATE_NO_MASTER='^ (. )?NO MASTER '
STATE_OUTAGE='^ (. )?(NO MASTER|NO ANSWER) '
STATE_FAILOVER='^ (. )?FAILOVER '
STATE_RECOVERED='^ (. )?RECOVER(ED|ING) '
CAN_FAIL_OVER='if it fails|failover ok'

PAST='PAST +[0-9:]+' # in the header, while looking back
LIVE_LINE='^ live: ' # line 2 at that time
ONE_FAILOVER=' 1 failover '

DASHBOARD_SCREEN='^┌ Topology.*┌ Replication'
NODE_SCREEN='Link from here' # the dashboard has a pane with the same title
NODE_GRAPH='ops/s +now [0-9.]+ +max'
HELP_SCREEN='Help.* \(Esc closes\)'
EVENT_ROW='^│[0-9:]{8}\.[0-9]{3} '

DIALOG_ASKS='Type .* to go ahead'
DIALOG_TARGET='goes to +' # followed by the address that gets the command
DIALOG_RUNNING='Running'

REFUSED_IN_PAST='this is the past'
REFUSED_IN_REPLAY='no action is possible'
RECORDING_CUT='cut short'
RECORDING_OPEN='not closed'

# node_row PORT ROLE [STATUS]: prints a regex for the node's row. A narrow pane leaves out the host.
node_row() {
	printf '%s\n' "\\b$1 +$2 +${3:-up}"
}

# switch_row PORT PORT: prints a regex for the event of a change of master between the two.
switch_row() {
	printf '%s\n' "(\\b$1\\b.*\\b$2\\b|\\b$2\\b.*\\b$1\\b).*\\+switch-master"
}

# recorded_fact FILE FILTER: as `fact`, at the current end of a recording.
recorded_fact() {
	"$REDOUBT" --replay "$1" --once --format json 2>/dev/null </dev/null | query "$2"
}

# recording_holds FILE FILTER: whether the result is exactly one true. Prints the state otherwise.
recording_holds() {
	[ "$(recorded_fact "$1" "$2")" = true ] && return
	recorded_fact "$1" '{health, headline, todo, alerts, failovers: [.failovers[] | [.old_master, .new_master, .cause]]}'
	return 1
}

# retry_until SECONDS TEXT COMMAND...: as wait_for, for a command that acts. Each repetition is counted as a retry.
retry_until() {
	local retry_text=$2 retry_count=0
	counted_attempt() {
		[ $((retry_count++)) = 0 ] || note_retry "$retry_text"
		"$@"
	}
	wait_for "$1" "$2" counted_attempt "${@:3}"
}
