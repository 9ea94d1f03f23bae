#!/bin/bash
# A real reshard: the slot map and the events show where the slots went. Then an interrupted reshard, and a node that forgot
# another. The routine cluster-reshard checks that a reshard raises no alarm.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 6
CLUSTER_NODE_TIMEOUT=5000
start_cluster "${PORTS[@]}"
a=${PORTS[0]} b=${PORTS[1]} c=${PORTS[2]}
EVENTS=$WORK/events.json

id_of() {
	cli "$1" cluster myid
}

slots_of() {
	cli "$1" cluster nodes | awk '/myself/ { for (i = 9; i <= NF; i++) if ($i !~ /^\[/) {
		n = split($i, r, "-"); sum += r[n] - r[1] + 1 } } END { print sum + 0 }'
}

# once FILTER [PORT]: of the first deployment.
once() {
	redoubt --once --format json "127.0.0.1:${2:-$b}" | query "$1"
}

# reshard FROM TO SLOTS
reshard() {
	REDISCLI_AUTH=$PASSWORD timeout 300 "$REDIS_CLI" --cluster reshard "127.0.0.1:$a" --cluster-from "$(id_of "$1")" \
		--cluster-to "$(id_of "$2")" --cluster-slots "$3" --cluster-yes >"$WORK/reshard.log" 2>&1
}

# redis-cli needs minutes for thousands of slots on a busy machine, so the shard that will be emptied starts with 1300.
# The claim of c wins because its epoch is higher.
printf '%s\n' multi "cluster delslots $(seq -s' ' 1300 5460)" "cluster addslots $(seq -s' ' 1300 5460)" exec | cli "$c" >/dev/null
has_new_slots() {
	cli "$1" cluster nodes | grep -q ":$c@.* 1300-5460"
}
for port in "${PORTS[@]}"; do
	wait_for 60 "node $port knows the new owner" has_new_slots "$port" || bail "the slots are reassigned"
done

# --- rows that reorder -----------------------------------------------------------------------------

# No key is pressed, so the highlight stays on its shard when another one gets slot 0 and the first row.
screen_redoubt 120x36 --no-history --timeout 60 "127.0.0.1:$c"
wait_screen "Node  127.0.0.1:$a" 60
reshard "$a" "$c" 1
wait_screen "^│A . $c " 60
check "the Node pane follows the highlight" screen_has "Node  127.0.0.1:$a"
screen_stop

# --- slots that move -------------------------------------------------------------------------------

awk 'BEGIN { for (i = 0; i < 60000; i++) printf "SET filled:%d %d\r\n", i, i }' >"$WORK/fill"
for port in "$a" "$b" "$c"; do # who does not have the slot refuses
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$port" --pipe <"$WORK/fill" >/dev/null 2>&1
done
# Nothing is lost here but patience, where the machine is busy.
start_events "$EVENTS" --timeout 60 "127.0.0.1:$c"
watcher_start --timeout 60 "127.0.0.1:$c"
screen_redoubt 120x36 --timeout 60 "127.0.0.1:$c"
wait_screen "$b" 60 # a key that is pressed before the first frame is lost
screen_keys 4
check "the map shows" wait_screen '^┌ Slots'
check "all three watch" wait_for 60 "three watchers" is_polled "$a" 3

before=$(slots_of "$b")
reshard "$a" "$b" 1200 &
mover=$!
while is_alive "$mover"; do
	screen_text >>"$WORK/frames"
	sleep 0.5
done
wait "$mover"
equal "1200 slots moved" $((before + 1200)) "$(slots_of "$b")"
shows_progress() {
	screen_text | cat - "$WORK/frames" | grep -E "resharding $a to $b: [0-9]+ slots? moved"
}
wait_check 10 "the map has a line for the reshard" shows_progress
# has_settled_letter REGEX: that follows b's letter and port on the map.
has_settled_letter() {
	local letter
	letter=$(redoubt --dump 120x36 --keys 4 "127.0.0.1:$c" | sed -n "s/^│\([A-Z]\) $b .*/\1/p")
	[ -n "$letter" ] && screen_has "│$letter $b +$1"
}
check "the map follows, with the letter that a new dashboard gives" wait_for 60 "the new owner" has_settled_letter "$((before + 1200))\b"

# Slots that move one by one have an event at the start and one at the end. redis-cli 8.12 moves all at once, without MIGRATE.
events=2 total='; 1200 '
cli "$a" info commandstats | grep -q '^cmdstat_migrate:' || events=1 total='1200 slots'
is_told() {
	[ "$(grep -c slots-moved "$EVENTS")" -ge "$events" ]
}
check "the end of the reshard is told" wait_for 60 "the last event" is_told
equal "the events lead from the one to the other" "$events 127.0.0.1:$a -> 127.0.0.1:$b" \
	"$(jq -r -s '[.[] | select(.event == "+slots-moved") | .detail | capture("(?<way>127[^ ]* -> [^ ;]*)").way] |
		"\(length) \(unique | join(", "))"' "$EVENTS")"
check "with how many there were" grep -Eq "slots-moved.*$total" "$EVENTS"
equal "no critical event" 0 "$(jq -s '[.[] | select(.severity == "critical")] | length' "$EVENTS")"

# --- a shard that gives up its last slots ------------------------------------------------------------

reshard "$a" "$b" "$(slots_of "$a")"
check "a master without slots" [ "$(slots_of "$a")" = 0 ]
is_settled() {
	[ "$(once '"\(.cluster.state) \(.cluster.size)"')" = "ok 2" ] &&
		has_settled_letter "$(slots_of "$b")\b"
}
check "two masters are left on the map" wait_for 60 "the last slots" is_settled
is_settled || { once .cluster && screen_text; } | sed 's/^/# /'
expect_fact "that was no failover" '.cluster.size == 2 and .failovers == []'
check "none in the events either" [ "$(jq -s '[.[] | select(.severity == "critical")] | length' "$EVENTS")" = 0 ]

# --- a slot with many keys ------------------------------------------------------------------------------

slot=$(cli "$c" cluster keyslot "{big}")
owner=$(for port in "$b" "$c"; do cli "$port" set "{big}" 1 2>/dev/null | grep -q OK && echo "$port"; done)
to=$((owner == b ? c : b))
awk 'BEGIN { for (i = 0; i < 30000; i++) printf "SET {big}:%d %d\r\n", i, i }' >"$WORK/fill"
REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$owner" --pipe <"$WORK/fill" >/dev/null 2>&1
cli "$to" cluster setslot "$slot" importing "$(id_of "$owner")" >/dev/null
cli "$owner" cluster setslot "$slot" migrating "$(id_of "$to")" >/dev/null

# 1,200 keys a second by the clock, and by how much that was late at most.
move_keys() {
	local keys moved=0 late_ms=0 begun_ms ms
	begun_ms=$(now_ms)
	while keys=$(cli "$owner" cluster getkeysinslot "$slot" 600) && [ -n "$keys" ]; do
		# shellcheck disable=SC2086
		cli "$owner" migrate 127.0.0.1 "$to" "" 0 5000 auth "$PASSWORD" keys $keys >/dev/null || return
		moved=$((moved + 600))
		ms=$((begun_ms + moved * 10 / 12 - $(now_ms)))
		[ $((-ms)) -le "$late_ms" ] || late_ms=$((-ms))
		[ "$ms" -le 0 ] || sleep "$((ms / 1000)).$(printf %03d $((ms % 1000)))"
	done
	echo "$late_ms" >"$WORK/late"
	date +%s.%N >"$WORK/moved"
}
move_keys &
OTHER_PIDS+=($!)
mover=$!
MIGRATING="first(.shards[].migrating[] | select(.slot == $slot))"
expect_fact "how many keys are left, and for how long" "$MIGRATING | .keys_left > 0 and .left_ms > 0"
# Each look at the second half: when it should end by that.
LEFT=$WORK/left
: >"$LEFT"
while is_alive "$mover"; do
	fact "$MIGRATING"' | select(.keys_left <= 15000 and .left_ms != null) | "\(now) \(.left_ms / 1000)"' >>"$LEFT"
	sleep 0.5
done
check "all keys went" [ -s "$WORK/moved" ]
# With 3 s for the looks, one of two rounds.
wrong=$(awk -v ended="$(cat "$WORK/moved")" '{ left = ended - $1; off = $2 - left; if (off < 0) off = -off
	if (off > left / 5 + 3) print "said " $2 " s, were " left " s" }' "$LEFT")
check "the time left was shown in the second half ($(wc -l <"$LEFT") looks)" [ "$(wc -l <"$LEFT")" -ge 3 ]
if [ "$(cat "$WORK/late")" -lt 1000 ]; then
	check "and right within a fifth${wrong:+: $wrong}" [ -z "$wrong" ]
else
	skip "the keys went $(cat "$WORK/late") ms late: nobody could tell the time left"
fi
for port in "$to" "$owner"; do cli "$port" cluster setslot "$slot" node "$(id_of "$to")" >/dev/null; done
expect_fact "closed, it is no longer listed" '[.shards[].migrating[]] == []'

# --- what a reshard that broke off leaves behind ------------------------------------------------------

slot=$(cli "$c" cluster nodes | awk '/myself/ { split($9, r, "-"); print r[1] }')
cli "$c" cluster setslot "$slot" migrating "$(id_of "$b")" >/dev/null
check "the screen says that the slot is half-open" wait_screen "$slot .*half-open"
wait_equal 60 "the snapshot has it" "$slot 127.0.0.1:$c 127.0.0.1:$b 127.0.0.1:$c warning" \
	once '(.cluster.half_open[] | "\(.slot) \(.from) \(.to) \(.open_at)") + " " + .health'
# text_of PORT REGEX
text_of() {
	redoubt --once "127.0.0.1:$1" >"$WORK/once"
	grep -q "$2" "$WORK/once"
}
wait_check 60 "the text too" text_of "$b" "slot $slot .*127.0.0.1:$c .*127.0.0.1:$b"
expect_fact "the remedy is no command that can delete keys" \
	'.cluster.half_open[0].remedy | test(":close-slot") and (test("-cli|SETSLOT") | not)'
cli "$c" cluster setslot "$slot" stable >/dev/null
wait_equal 60 "closed, it is no longer half-open" 0 once '.cluster.half_open | length'
check "the screen is calm again" wait_lacks 'half-open'

# --- one node's word ----------------------------------------------------------------------------------

! server_has 702 || skip_all "one node forgets another: from 7.2 on, CLUSTER FORGET spreads to all nodes"
cli "$b" cluster forget "$(id_of "$c")" >/dev/null
wait_equal 60 "who forgot whom is named, and what it costs" true once "any(.cluster.doubts[];
	.node == ($b | address) and .about == ($c | address) and .says == \"missing\" and .clients != null)" "$c"
wait_equal 60 "one node's word is told as its own, and the cluster is not down" "[[\"127.0.0.1:$b\"],\"ok\",false]" \
	once '[.cluster.refusing, .cluster.state, alert("cluster-down")]' "$c"
wait_check 60 "its slots are refused, not served" has_settled_letter "[0-9]+ .*refused"
check "no +cluster-down" sh -c '! grep -q cluster-down "$0"' "$EVENTS"

finish
