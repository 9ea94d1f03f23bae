# shellcheck shell=bash disable=SC2317
# For tests that start actions from the terminal. The result of an action is read from its +action events, so redoubt must
# run with --log "$LOG".

# promotes PORT: prints the regex of the summary that names this candidate.
promotes() {
	echo "→ $1 \((expected )?new master"
}

# Switches the open dialog to its commands and details.
show_details() {
	screen_has "$DETAILS" || screen_keys C-o
	wait_screen "$DETAILS"
}

# literal TEXT: prints a regex that matches an ACL rule.
literal() {
	echo "${1//[+|*]/\\&}"
}

# wait_node PORT ROLE: the dashboard lists the node as up. A narrow pane omits the host.
wait_node() {
	wait_screen "$(node_row "$1" "$2")" 60
}

# wait_sentinels COUNT: the dashboard has reached that many Sentinels.
wait_sentinels() {
	wait_screen "Sentinels +$1 of $1 up" 60
}

# select_node PORT: opens the node's details, so that the next action applies to it.
select_node() {
	type_line "node 127.0.0.1:$1"
	wait_screen "Node +127.0.0.1:$1" 10
}

# node_dialog_has PORT LINE REGEX: line_says for that node.
node_dialog_has() {
	leave_sheet
	screen_keys Escape
	select_node "$1" && line_says "$2" "$3"
}

# The screen on one line, without frames, because dialogs wrap their text.
dialog_text() {
	screen_text | sed 's/[│┌┐└┘─]//g' | tr -s ' \n' ' '
}

dialog_has() {
	dialog_text | grep -Eq -- "$1"
}

# wait_dialog REGEX [SECONDS]
wait_dialog() {
	wait_for "${2:-60}" "dialog shows /$1/" dialog_has "$1" && return
	screen_text | sed 's/^/# /'
	return "$TIMED_OUT"
}

# Prints the port of the server to which the open dialog would send its command.
dialog_target() {
	dialog_text | grep -oE 'goes to [0-9]+|[0-9]+ (SENTINEL FAILOVER|REPLICAOF NO ONE)' |
		sed -nE '1s/[^0-9]*([0-9]+).*/\1/p'
}

# Later calls of new_events ignore what is in the log now. The position is in a file, because check runs in a subshell.
mark_log() {
	touch "$LOG"
	wc -l <"$LOG" >"$WORK/log-mark"
}

new_events() {
	tail -n "+$(($(<"$WORK/log-mark") + 1))" "$LOG"
}

# submit TEXT: types the confirmation into a dialog that accepts input.
submit() {
	mark_log
	answer "$1"
}

# confirm NAME: waits for the prompt, then submits the name.
confirm() {
	wait_screen "$(prompt_for "$1")" && sheet_listens && submit "$1"
}

# confirm_permitted NAME: the same, once the dialog has checked the user's permissions.
confirm_permitted() {
	wait_screen "$PERMITTED" && confirm "$1"
}

# cancel_switchover NAME: Enter and x arrive together, so the switchover cannot have passed its wait.
cancel_switchover() {
	wait_for 60 "its dialog" line_says switchover "$PROMPT" && wait_screen "$PERMITTED" && sheet_listens &&
		screen_keys -l "$1" && wait_screen "> $1" && screen_keys Enter x && wait_screen 'Cancelled: nothing was changed'
}

# action_event ACTION STAGES [REGEX]: prints the matching +action events since the mark.
action_event() {
	new_events | grep -E -- "\+action .* $1 ($2): .*${3:-}"
}

# action_ends ACTION STAGE [REGEX [SECONDS]]: the action that was submitted last ends in that stage. Any other end fails
# immediately.
action_ends() {
	wait_for "${4:-150}" "the end of $1" action_event "$1" 'verified|refused|failed|outcome unknown' &&
		action_event "$1" "$2" "${3:-}" && return
	new_events | grep -F +action | tail -n 10
	screen_text
	return 1
}

# times_sent ACTION: prints how often it was sent, according to the whole log.
times_sent() {
	grep -Es "\+action .* $1 sent: " "$LOG" | grep -c .
}
