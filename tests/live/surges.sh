#!/bin/bash
# Evictions, refused clients and clients that double are told with their numbers, and that they are over.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 1
M=${PORTS[0]}
EVENTS=$WORK/events
start_node "$M" "maxmemory-policy allkeys-lru"
start_events "$EVENTS" -i 0.5 "127.0.0.1:$M"
WATCHER=${OTHER_PIDS[-1]}

# detail EVENT REGEX
detail() {
	jq -n --arg event "$1" -r 'first(inputs | select(.event == $event)).detail' "$EVENTS" 2>/dev/null | grep -E -- "$2"
}

clients() {
	info_field "$M" clients connected_clients
}

# It must have seen how many there are before: a few times, within some seconds.
info_calls() {
	cli "$M" info commandstats | sed -n 's/^cmdstat_info:calls=\([0-9]*\),.*/\1/p'
}
OWN=0
has_looked() {
	OWN=$((OWN + 1))
	[ $(($(info_calls) - OWN)) -gt 12 ]
}
wait_for 60 "it has looked for some seconds" has_looked

# --- clients -----------------------------------------------------------------------------------------

connect() {
	local fd i
	for ((i = 0; i < $1; i++)); do
		exec {fd}<>"/dev/tcp/127.0.0.1/$M" && FDS+=("$fd")
	done
}
FDS=()
# It must not count them when half of them are there, nor by a question that is under way.
signal_child STOP "$WATCHER"
wait_for 30 "it stands still" is_stopped "$WATCHER"
clients >/dev/null
connect 80
signal_child CONT "$WATCHER"
check "clients: many more are told of" wait_for 60 "the event" detail +clients-doubled '\b[89][0-9]\b.*\b8[0-9]\b.*127\.0\.0\.1'
LIMIT=$(($(clients) + 2))
cli "$M" config set maxclients "$LIMIT" >/dev/null
connect 30
check "refused clients are counted" wait_for 60 "the event" detail +clients-refused "\b[1-9][0-9]?\b.*maxclients.*\b$LIMIT\b"
for fd in "${FDS[@]}"; do
	exec {fd}>&-
done
# Those that left are counted for a moment.
allows_more() { [ "$(cli "$M" config set maxclients 1000)" = OK ]; }
wait_for 30 "clients are let in" allows_more

# --- evictions ---------------------------------------------------------------------------------------

# Each call writes more than there is room for.
write_keys() {
	cli "$M" eval 'for i = 1, 3000 do redis.call("set", ARGV[1] .. ":" .. i, string.rep("x", 500)) end' 0 \
		"$RANDOM$RANDOM" >/dev/null
}
cli "$M" config set maxmemory 3mb >/dev/null
evicts() {
	write_keys
	detail +evictions '[1-9].*/s.*maxmemory.*3\.0 MB'
}
check "evictions are told of with their rate" wait_for 60 "the event" evicts
check "and that they are over" wait_for 120 "the event" detail -evictions '[0-9]k '
check "as that no client is refused any more" wait_for 60 "the event" saw_event "$EVENTS" -clients-refused
check "each once" [ "$(jq -r .event "$EVENTS" | grep -c -e '^+\(evictions\|clients-\)')" -eq 3 ]
finish
