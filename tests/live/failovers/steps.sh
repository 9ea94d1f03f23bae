# shellcheck shell=bash
# Steps that the tests of failovers share: counted attempts, facts without a watcher, and dialogs. Source it after lib.sh.

# retry_for SECONDS TEXT COMMAND...: wait_for with a command that acts. Every attempt after the first is counted.
retry_for() {
	local retry_text=$2 retry_count=0
	wait_for "$1" "$2" counted_attempt "${@:3}"
}

counted_attempt() {
	[ $((retry_count++)) = 0 ] || note_retry "$retry_text"
	"$@"
}

# json_holds FILTER: whether it is true of the snapshot on standard input. Prints the essentials if not.
json_holds() {
	local json
	json=$(cat)
	[ "$(query "$1" <<<"$json")" = true ] && return
	query '{health, headline, todo, alerts: [.alerts[] | [.id, .addr]]}' <<<"$json"
	return 1
}

# once_holds FILTER ARG...: in a new snapshot.
once_holds() {
	redoubt --once --format json "${@:2}" | json_holds "$1"
}

# recording_holds FILE FILTER: at the end of a recording, which may still grow.
recording_holds() {
	"$REDOUBT" --replay "$1" --once --format json | json_holds "$2"
}

# state_is WORD: a filter for the state that starts the headline. No other field tells OK, RECOVERING and RECOVERED apart.
state_is() {
	echo "(.headline | startswith(\"$1 \"))"
}

# dialog_asks NAME: the pattern of a dialog that can be confirmed by typing NAME.
dialog_asks() {
	echo "Type $1 to go ahead"
}

# confirm_dialog NAME
confirm_dialog() {
	wait_screen "$(dialog_asks "$1")" && sheet_listens && wait_screen 'permission +yes' && answer "$1"
}

# select_node ADDRESS: opens its screen, so that commands apply to it.
select_node() {
	type_line "node $1"
	wait_screen "Node +$1" 10
}

# verified_count ACTION: how many of that name LOG reports as verified.
verified_count() {
	grep -Ecs "\+action .* $1 verified" "$LOG"
}
