# shellcheck shell=bash disable=SC2317
# Compares a whole dialog, or an action's steps and closing line, with tests/live/transcripts/NAME.txt.
# UPDATE_TRANSCRIPTS=1 writes these files instead.

declare -A ROLES # port: the name that replaces it

# name_role NAME PORT...
name_role() {
	local port
	for port in "${@:2}"; do ROLES[$port]=$1; done
}

# Replaces ports by roles, and times, durations and sizes by their units. Counts and the arguments of commands stay.
mask_text() {
	local port rules=()
	for port in "${!ROLES[@]}"; do rules+=(-e "s/\b$port\b/${ROLES[$port]}/g"); done
	sed -E "${rules[@]}" \
		-e 's/([0-9-]{10}T)?[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+Z)?/TIME/g' \
		-e 's/\b(wait|waited|after|for|within) ([0-9]+ m )?[0-9.]+ m?s\b/\1 DURATION/g' \
		-e 's/\b[0-9.]+ [kM]?B\b/SIZE/g' \
		-e 's/\b(epoch|clients connected:|PXAT) [0-9]+/\1 N/g' \
		-e 's/ +$//'
}

# redoubt lists servers in the order in which it has discovered them, so neighbouring lines about servers are sorted.
sort_server_lines() {
	awk '/^ +(replica|address) +[A-Z]|^step: [^ ]+ +CONFIG REWRITE/ { fflush(); print | "sort"; next }
		{ close("sort"); print }'
}

# matches_transcript NAME COMMAND...: leaves the differences in a file. Spaces and line breaks do not count.
matches_transcript() {
	local stored=$SRC/tests/live/transcripts/$1.txt actual=$WORK/$1.txt
	"${@:2}" >"$WORK/unmasked"
	mask_text <"$WORK/unmasked" | sort_server_lines >"$actual"
	[ -z "${UPDATE_TRANSCRIPTS:-}" ] || cp "$actual" "$stored"
	diff -ub "$stored" "$actual" >"$WORK/differences" 2>&1
	[ -s "$actual" ] && [ "$(tr -d ' \n' <"$stored")" = "$(tr -d ' \n' <"$actual")" ]
}

# expect_transcript NAME COMMAND...
expect_transcript() {
	if matches_transcript "$@"; then
		pass "the text is that of $1.txt"
	else
		fail "the text is that of $1.txt" "$(<"$WORK/differences")"
	fi
}

# await_transcript NAME COMMAND...: for a dialog, which may warn for a while after the machine has stalled.
await_transcript() {
	local pause
	for pause in 1 3 9 18; do
		matches_transcript "$@" && pass "the text is that of $1.txt" && return
		note_retry "the text differs from $1.txt"
		note_retry_cause <"$WORK/differences"
		sleep "$pause"
	done
	expect_transcript "$@"
}

# steps_text FILE: the JSON lines of an action, with all fields but the time.
steps_text() {
	jq -r 'del(.time) | "\(.event): \(.detail // .key)", (select(.event != "step") | del(.event, .detail) |
		"    " + (to_entries | map(select(.value != null) | "\(.key)=\(.value)") | join(" ")))' "$1"
}

# prompt_text COMMAND...: what an action prints in a terminal before it asks for the confirmation, which it does not get.
# Not for a subshell, whose terminal the harness would not close.
prompt_text() {
	screen_start 250x100 "$@"
	wait_for 60 "the prompt" eval "screen_has '$PROMPT' || screen_ended" >/dev/null || :
	screen_text | grep .
	screen_keys no Enter
	wait_for 30 "the action ends" screen_ended >/dev/null || :
}

# The dashboard's open dialog, from its title to its lower border, without the frame.
framed_text() {
	screen_text | sed -n '/^┌/,$ p; /^└/ q' | sed 's/[│┌┐└┘─]//g' | grep '[^ ]'
}
