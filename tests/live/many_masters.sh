#!/bin/bash
# Of more than 64 masters SENTINEL MASTERS is asked for every few rounds while all is well. What somebody changes on one
# Sentinel is told as soon as with few.
# shellcheck source-path=SCRIPTDIR source=lib.sh
# shellcheck disable=SC2317
. "$(dirname "$0")/lib.sh"
need_redoubt

NAMES=70
free_ports 5
M=${PORTS[0]} OTHER=${PORTS[1]} SENTINELS=("${PORTS[@]:2}")

# monitor NAME MASTER_PORT: the commands that make a Sentinel watch it.
monitor() {
	printf '%s\n' "sentinel monitor $1 127.0.0.1 $2 2" "sentinel set $1 auth-pass $PASSWORD"
}

# start_with_all PORT: its file has all names and peers. A Sentinel would sync the file for each one that it learns.
start_with_all() {
	local name peer
	mkdir "$WORK/$1"
	{
		common_conf "$1"
		printf '%s\n' "${SENTINEL_SECRETS[@]}"
		printf 'sentinel myid %040d\n' "$1"
		for name in mymaster $(seq -f m%g "$NAMES"); do
			printf 'sentinel %s\n' "monitor $name 127.0.0.1 $M 2" "auth-pass $name $PASSWORD"
			for peer in "${SENTINELS[@]}"; do
				[ "$peer" = "$1" ] || printf 'sentinel known-sentinel %s 127.0.0.1 %s %040d\n' "$name" "$peer" "$peer"
			done
		done
	} >"$WORK/$1/node.conf"
	launch_node "$1" --sentinel
	wait_for 60 "Sentinel on port $1 answers" sentinel_answers "$1" || bail "Sentinel on port $1 starts"
	# All names share one master, which passes each hello message to more than 200 subscribers. On a busy machine the
	# Sentinels would fall behind, and flag every name as down.
	scli "$1" sentinel debug publish-period 600000 ping-period 5000 >/dev/null 2>&1
}

watches_all() {
	[ "$(scli "$1" info sentinel | grep -c '^master[0-9]*:.*status=ok.*sentinels=3')" -eq $((NAMES + 1)) ]
}

# told_ms NAME: prints when redoubt told that somebody stands alone there.
told_ms() {
	jq -e -n --arg subject "$1" 'first(inputs | select(.event == "+disagreement" and .subject == $subject)) | .time |
		(.[:19] + "Z" | fromdate) * 1000 + (.[20:23] | tonumber)' "$WORK/events"
}

# told_early NAME: within 8 s of a change that was just made. The event has the time, since this script may look late.
told_early() {
	local changed_ms
	changed_ms=$(now_ms)
	wait_for 60 "the disagreement about $1" told_ms "$1" && [ $(($(told_ms "$1") - changed_ms)) -lt 8000 ]
}

# answered PORT: has it answered SENTINEL MASTERS since the last look? The rest of a round has 460 bytes per name, and a
# late look sees several rounds.
SENT=0 LOOKED_MS=0
answered() {
	local before=$SENT before_ms=$LOOKED_MS
	LOOKED_MS=$(now_ms)
	SENT=$(scli "$1" info stats | tr -d '\r' | sed -n 's/^total_net_output_bytes://p')
	[ "$before" -eq 0 ] || [ $((SENT - before)) -gt $((NAMES * 600 * (1 + ($(now_ms) - before_ms) / 2000))) ]
}

# rests PORT: it is asked every 10 s instead of every 2 s, and was just now: the next time would be late.
ANSWERED_MS=0
rests() {
	local before_ms=$ANSWERED_MS
	answered "$1" || return 1
	ANSWERED_MS=$(now_ms)
	[ "$before_ms" -ne 0 ] && [ $((ANSWERED_MS - before_ms)) -gt 8000 ]
}

start_node "$M"
start_node "$OTHER"
for port in "${SENTINELS[@]}"; do
	start_with_all "$port"
done
for port in "${SENTINELS[@]}"; do
	wait_for 120 "Sentinel $port watches all" watches_all "$port" || bail "Sentinel $port watches $NAMES names"
done
start_events "$WORK/events" -i 2 --timeout 20 "127.0.0.1:${SENTINELS[0]}"
wait_check 120 "while all is well it is asked for all of them now and then" rests "${SENTINELS[1]}"
check "nobody disagrees" [ "$(grep -c '"+disagreement"' "$WORK/events")" -eq 0 ]

scli "${SENTINELS[1]}" sentinel set m7 quorum 3 >/dev/null
check "a quorum that somebody changed is told before that" told_early m7
scli "${SENTINELS[2]}" sentinel remove m9 >/dev/null
monitor m9 "$OTHER" | scli "${SENTINELS[2]}" >/dev/null
check "and so is another master" told_early m9

finish
