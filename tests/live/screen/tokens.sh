# shellcheck shell=bash disable=SC2034 # used by the tests that source it
# For tests that must drive the terminal: the words that they synchronise on.
# When a label changes, change it here.

STATE_OK='^ (. )?OK '
STATE_NO_MASTER='^ (. )?NO MASTER '
STATE_OUTAGE='^ (. )?(NO MASTER|NO ANSWER) '
STATE_FAILOVER='^ (. )?(FAILOVER|SWITCHOVER) '
STATE_RECOVERED='^ (. )?RECOVER(ED|ING) '
CAN_FAIL_OVER='if it fails|failover ok'

PAST='PAST +[0-9:]+' # in the header, while looking back
LIVE_LINE='^ live: ' # line 2 at that time
ONE_FAILOVER=' 1 failover '

NODE_SCREEN='Link from here' # the dashboard has a pane with the same title
NODE_GRAPH='ops/s +now [0-9.]+ +max'
HELP_SCREEN='Help.* \(Esc closes\)'
EVENT_ROW='^│[0-9:]{8}\.[0-9]{3} '

DIALOG_ASKS='Type .* to go ahead'
DIALOG_TARGET='[)] (→|->) ' # followed by the address of the new master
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
	printf '%s\n' "\\+switch-master .*(\\b$1\\b.*\\b$2\\b|\\b$2\\b.*\\b$1\\b)"
}

shows_dashboard() {
	screen_has '^┌ Topology' && screen_has '┌ Events'
}
