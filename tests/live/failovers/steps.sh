# shellcheck shell=bash
# Steps that the tests of failovers share: states and dialogs. Source it after lib.sh.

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
