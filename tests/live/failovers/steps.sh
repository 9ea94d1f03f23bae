# shellcheck shell=bash
# Steps that the tests of failovers share. Source it after lib.sh.

# state_is WORD: a filter for the state that starts the headline. No other field tells OK, RECOVERING and RECOVERED apart.
state_is() {
	echo "(.headline | startswith(\"$1 \"))"
}

# verified_count ACTION: how many of that name LOG reports as verified.
verified_count() {
	grep -Ecs "\+action .* $1 verified" "$LOG"
}
