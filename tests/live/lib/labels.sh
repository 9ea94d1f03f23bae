# shellcheck shell=bash disable=SC2034 # used by the tests that source it
# The labels on which tests that drive the terminal synchronise. When a label changes, change it here.

STATE_OK='^ (. )?OK '
STATE_NO_MASTER='^ (. )?NO MASTER '
STATE_OUTAGE='^ (. )?(NO MASTER|NO ANSWER) '
STATE_FAILOVER='^ (. )?(FAILOVER|SWITCHOVER) '
STATE_RECOVERED='^ (. )?RECOVER(ED|ING) '
CAN_FAIL_OVER='failover ok'

PAST='PAST +[0-9:]+' # in the header, while the history is shown
LIVE_LINE='^ live: ' # the status line while the history is shown
ONE_FAILOVER=' 1 failover '

NODE_SCREEN='Link from here' # the dashboard has a pane with the same title
NODE_GRAPH='ops/s +now [0-9.]+ +max'
CLOSE_HINT='Esc closes'
HELP_SCREEN="Help.* \($CLOSE_HINT\)"
EVENT_ROW='^│[0-9:]{8}\.[0-9]{3} '

PROMPT='to go ahead'         # the dialog accepts a confirmation
BLOCKED='Cannot be done now' # the dialog refuses the action
NOT_SENT='not sent'          # Enter was rejected
WRONG_NAME='name does not match'    # because of the text that was typed
MENU='Enter opens a dialog'
GRACEFUL='\[graceful\]' IMMEDIATE='\[immediate\]' COORDINATED='\[COORDINATED\]' # the selected failover mode
PERMITTED='[^t] permitted|permission +yes' # the permission checks have passed
DETAILS='Ctrl-O summary'     # the dialog shows its commands and details
SELECTED='selected by you'   # the operator chose the candidate
RESCUE='urgent'              # the master is empty, and a replica is not
SPLIT_BRAIN='TWO MASTERS'
MASTER_HANGS='master hangs'
STILL_LINKED='still linked'
LOSING_WRITES='WILL BE LOST'
DEMOTED='was demoted'
LAST_ABORTED='last failover aborted'
FELL_BACK='not the usual command' # a permission for the graceful mode is missing

DIALOG_ASKS="Type .* $PROMPT"
DIALOG_EXIT="$CLOSE_HINT|Esc leaves"
SHEET="$PROMPT|$DIALOG_EXIT" # any dialog, menu or help
DIALOG_TARGET='[)] (→|->) ' # followed by the name of the new master
DIALOG_RUNNING='Running'

REFUSED_IN_PAST='this is the past'
REFUSED_IN_REPLAY='no action is possible'
RECORDING_CUT='cut short'
RECORDING_OPEN='not closed'

# prompt_for NAME: prints the regex of the prompt that asks for this name.
prompt_for() {
	echo "Type ${1#127.0.0.1:} $PROMPT" # on loopback, the short name is the port
}

# Prints the name that the open dialog asks for.
prompted_name() {
	screen_text | sed -n "s/.*$(prompt_for '\(.*\)').*/\1/p"
}

# node_row PORT ROLE [STATUS]: prints a regex for the node's row. On loopback, its name is its port.
# In a narrow pane, a fact takes the place of "up". These appear by chance, on a busy machine or after several failovers.
node_row() {
	local facts='runs slow |served [0-9]+ full|had [0-9]+ replica|lost its replicas|never promoted'
	printf '%s\n' "\\b$1 +$2 +${3:-(up|$facts)}"
}

# switch_row PORT PORT: prints a regex for the event of a change of master between the two.
switch_row() {
	printf '%s\n' "\\+switch-master .*(\\b$1\\b.*\\b$2\\b|\\b$2\\b.*\\b$1\\b)"
}

# Reads a screen, and prints the one or two rows of its status as one line.
status_rows() {
	awk 'NR == 2 { text = $0 } NR == 3 && /^ / && !/^ 1 (Dash| )|[┌│]/ { sub(/^ +/, ""); text = text " " $0 } END { print text }'
}

status_has() {
	screen_text | status_rows | grep -Eq -- "$1"
}

# Prints "LINE:PORT" for the selected row.
selected_line() {
	tm capture-pane -p -e | tail -n +4 | grep -noP '\x1b\[[0-9;]*(7|48;5;\d+)m[^│]*?\K\d{4,5}' | head -n 1
}

selected_port() {
	selected_line | cut -d: -f2
}

# Several deployments open on the fleet.
open_dashboard() {
	wait_screen '^ 1 Dash' 60 && screen_keys 1
}

shows_dashboard() {
	screen_has '^┌ Topology' && screen_has '┌ Events'
}
