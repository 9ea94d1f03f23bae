#!/bin/bash
# An atomic migration of slots (Valkey 9, Redis 8.4): followed on the map with a time left that is right,
# told when it starts and how it ends, and named by the sheet of a failover that would end it.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt

free_ports 1
start_node "${PORTS[0]}"
has_command() {
	cli "${PORTS[0]}" command info "$1" | grep -Fqx "$1"
}
# The two servers have different commands and names of states.
if has_command 'cluster|getslotmigrations'; then
	COPYING=snapshotting SUCCEEDED=success CANCELLED=cancelled SLOT_STATS=yes HAS_PROGRESS=1
	migrate() { cli "$a" cluster migrateslots slotsrange "$1" "$2" node "$(cli "$b" cluster myid)"; }
	cancel() { cli "$a" cluster cancelslotmigrations; }
elif has_command 'cluster|migration'; then
	COPYING='send-bulk-and-stream|accumulate-buffer' SUCCEEDED=completed CANCELLED=canceled HAS_PROGRESS=
	SLOT_STATS='cpu net' # "yes" includes memory, which cannot be enabled at runtime
	migrate() { cli "$b" cluster migration import "$1" "$2"; }
	cancel() { cli "$b" cluster migration cancel all; }
else
	skip_all "this server has no atomic slot migrations: it takes Valkey 9 or Redis 8.4"
fi

free_ports 6
CLUSTER_NODE_TIMEOUT=15000 # nothing fails here
start_cluster "${PORTS[@]}"
a=${PORTS[0]} b=${PORTS[1]} c=${PORTS[2]}
EVENTS=$WORK/events.json

awk 'BEGIN { for (i = 0; i < 150000; i++) printf "SET filled:%d %d\r\n", i, i }' >"$WORK/fill"
REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$a" --pipe <"$WORK/fill" >/dev/null 2>&1 # it refuses those of others
cli "$a" config set rdb-key-save-delay 1500 >/dev/null                            # us a key

event_has() { # NAME TEXT
	jq -e -s --arg event "$1" --arg text "$2" 'any(.[]; .event == $event and (.detail | contains($text)))' "$EVENTS" >/dev/null
}

start_events "$EVENTS" "127.0.0.1:$c"
watcher_start "127.0.0.1:$c"
screen_redoubt 120x36 "127.0.0.1:$c"
wait_node "$a" master
screen_keys 4
check "the map shows" wait_screen '^┌ Slots'

# --- which slots have the keys, and the load ----------------------------------------------------------

slot=$(cli "$a" cluster keyslot "{big}")
owner=$(for port in "$a" "$b" "$c"; do cli "$port" set "{big}" 1 2>/dev/null | grep -q OK && echo "$port"; done)
awk 'BEGIN { for (i = 0; i < 5000; i++) printf "SET {big}:%d %d\r\n", i, i }' >"$WORK/big"
REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$owner" --pipe <"$WORK/big" >/dev/null 2>&1
screen_keys b
check "b shows the fullest slot" wait_screen "█ slot $slot \([A-C]\): 5\.0k keys" 60
screen_keys b
check "and why there is no load" wait_screen cluster-slot-stats-enabled
for port in "$a" "$b" "$c"; do
	cli "$port" config set cluster-slot-stats-enabled "$SLOT_STATS" >/dev/null
done
load_shows() {
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$owner" --pipe <"$WORK/big" >/dev/null 2>&1
	screen_has "█ slot $slot \\([A-C]\\): .* of a core"
}
wait_check 90 "which is measured once the servers do" load_shows
screen_keys b
check "and then the owners again" wait_screen '  1 cell = [0-9]+ slots'

# --- one that succeeds -------------------------------------------------------------------------------

runs() {
	cli "$a" cluster getslotmigrations | grep -A 1 -x state | grep -Evq '^(state|success|failed)$'
}

# Prints the time and the server's own count of copied keys, then redoubt's time and estimate if half of them are copied.
sample_progress() {
	echo "$EPOCHREALTIME $(info_field "$a" persistence current_save_keys_processed)" \
		"$(fact '.cluster.migrations[-1] | select(.done >= 0.5 and .left_ms != null) | "\(now) \(.left_ms / 1000)"')"
}

MOVED_KEYS=$(seq -f 'cluster countkeysinslot %g' 0 1499 | cli "$a" | awk '{ sum += $1 } END { print sum }')
migrate 0 1499 >/dev/null
while runs; do sample_progress && sleep 0.5; done >"$WORK/samples" &
SAMPLER=$!
OTHER_PIDS+=("$SAMPLER")
expect_fact "what moves, and where" ".cluster.migrations[-1] | .slots == 1500 and .from == ($a | address) and
	.to == ($b | address) and (.state | test(\"^($COPYING)$\"))"
check "the screen lists it" wait_screen "→ 1500 slots, $a to $b"
check "marked on the map" wait_screen '^│→→→'
check "it is told" wait_for 60 "+slot-migration" event_has +slot-migration "1500 slots, 0-1499: 127.0.0.1:$a -> 127.0.0.1:$b"

# The copy's speed varies with the machine's load, which no estimate can foresee. So each estimate is compared with the time
# that the remaining keys take at the server's speed so far. The 3 s allow for its counting in steps of 1,024 keys.
wrong_estimates() {
	awk -v total="$MOVED_KEYS" '
		$2 > keys { keys = $2; at = $1; if (!first_keys) { first_keys = keys; first_at = at } }
		NF == 4 && keys > first_keys {
			left = (total - keys) * (at - first_at) / (keys - first_keys) - ($3 - at)
			if (left < 0) left = 0
			if (($4 - left) ^ 2 > (left / 5 + 3) ^ 2) print "estimated " $4 " s instead of " left " s"
			judged++
		}
		END { if (judged < 3) print "only " judged + 0 " estimates" }' "$WORK/samples"
}

check_progress() {
	expect_fact "how far it is, and how long it will take" '.cluster.migrations[-1] | .done > 0 and .left_ms > 0'
	wait "$SAMPLER"
	wrong=$(wrong_estimates)
	equal "in the second half, the time left is right within a fifth" none "${wrong:-none}"
}
if [ "$HAS_PROGRESS" ]; then
	check_progress
else
	skip "the time left: Redis does not report the progress of the snapshot"
fi
check "its end is told" wait_for 120 "-slot-migration" event_has -slot-migration "$SUCCEEDED"
expect_fact "and kept for scripts" ".cluster.migrations[-1] | .slots == 1500 and .state == \"$SUCCEEDED\" and .running == false"
check "the screen is calm again" wait_lacks "→ 1500 slots, $a to $b"

# --- one that is given up, and one that a failover would end -----------------------------------------

cli "$a" config set rdb-key-save-delay 10000 >/dev/null # it is ended before its time
reply=$(migrate 1500 2999)
[[ $reply =~ ^(OK|[0-9a-f]+)$ ]] || bail "the server starts a second migration" "$reply" "$(cli "$a" cluster nodes)"
wait_for 60 "+slot-migration" event_has +slot-migration "1500-2999"
screen_keys 2 b
check "the master's row" wait_node "$a" master
another_is() {
	[ "$(selected_line)" != "$1" ]
}
# One row at a time: each is drawn before the next key.
selects_it() {
	local now
	now=$(selected_line)
	[ "${now#*:}" = "$a" ] && return
	screen_keys j
	wait_for 5 "the next row" another_is "$now"
	return 1
}
screen_keys g
wait_for 60 "its row" selects_it
screen_keys f
check "the sheet says that it would end the migration" wait_dialog 'migration of 1500 slots'
screen_keys Escape
cancel >/dev/null
check "a cancelled one is told as such" wait_for 60 "-slot-migration" event_has -slot-migration "$CANCELLED"
finish
