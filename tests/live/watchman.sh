#!/bin/bash
# A service records for the whole team. Whoever its group lets in starts with that past, though with another
# Sentinel as target, own passwords and own files; others are kept out, and what anybody could have written is not believed.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

# Nobody has these numbers.
SERVICE=30001 TEAM=30002 MEMBER=30003 STRANGER=30004
setpriv --reuid $SERVICE --regid $SERVICE --groups $TEAM true 2>/dev/null || skip_all "only root can be several users"

# as USER GROUPS COMMAND...: with a home of its own.
as() {
	local user=$1 groups=$2
	shift 2
	env HOME="$WORK/$user" XDG_STATE_HOME="$WORK/$user/state" XDG_CONFIG_HOME="$WORK/$user" \
		setpriv --reuid "$user" --regid "$user" --groups "$groups" --pdeathsig KILL "$@"
}
chmod 711 "$WORK"
cp "$REDOUBT" "$WORK/redoubt" && chmod 755 "$WORK/redoubt"
for user in $SERVICE $MEMBER $STRANGER; do
	mkdir "$WORK/$user" "$WORK/$user/state"
	cp "$PASS_FILE" "$SENTINEL_PASS_FILE" "$WORK/$user"
	chown -R "$user:$user" "$WORK/$user"
done
SHARED=$WORK/$SERVICE/state/redoubt

free_ports 7
M=${PORTS[0]} A=${PORTS[1]} B=${PORTS[2]} S=("${PORTS[@]:3:3}") HTTP=${PORTS[6]}
start_node "$M"
start_node "$A" "replicaof 127.0.0.1 $M" "replica-priority 10"
start_node "$B" "replicaof 127.0.0.1 $M" "replica-priority 20"
for port in "$A" "$B"; do wait_for 60 "$port is linked" cluster_is_linked "$port" || bail "replica $port synchronises"; done
for port in "${S[@]}"; do start_sentinel "$port" "$M" 2 5000; done

# --- the service ------------------------------------------------------------------------------------------

cat >"$WORK/service.conf" <<END
[ui]
history = 7d, 1G
history-group = $TEAM
[deployment production]
targets = 127.0.0.1:${S[0]}
pass-file = $WORK/$SERVICE/pass
sentinel-pass-file = $WORK/$SERVICE/sentinel-pass
END
as $SERVICE $TEAM "$WORK/redoubt" -c "$WORK/service.conf" --read-only "--serve=127.0.0.1:$HTTP" \
	</dev/null >"$WORK/serve.out" 2>&1 &
OTHER_PIDS+=($!)
disown

recorded() {
	local file
	for file in "$SHARED"/*.rec; do
		"$REDOUBT" --replay "$file" --events 2>/dev/null
	done >"$WORK/events"
	grep -Eq "$1" "$WORK/events"
}
# A set that had settled before the service came has no event.
has_recorded_the_set() {
	local file
	for file in "$SHARED"/*.rec; do
		"$REDOUBT" --replay "$file" --once 2>/dev/null
	done >"$WORK/snapshot"
	grep -q mymaster "$WORK/snapshot"
}
wait_check 60 "the service records" has_recorded_the_set
# Each of them, since any may lead: the one with the lower priority is promoted.
all_settled() {
	local port
	for port in "${S[@]}"; do sentinel_is_settled "$port" 2 2 || return 1; done
}
wait_check 60 "with all Sentinels" all_settled
kill_node "$M"
wait_check 120 "and sees a failover to its end" recorded 'failover-end|reconfigured'
equal "the group may enter" "750 $TEAM" "$(stat -c '%a %g' "$SHARED")"
equal "and read" "640 $TEAM" "$(stat -c '%a %g' "$SHARED"/*.rec)"
"$REDOUBT" --replay "$SHARED"/*.rec --once --format json >"$WORK/json" 2>/dev/null
check "no password is in it" sh -c '! grep -q -e "$0" -e "$1" "$2" "$3"' "$PASSWORD" "$SENTINEL_PASSWORD" \
	"$WORK/events" "$WORK/json"

# --- who reads it -----------------------------------------------------------------------------------------

# watch_as USER GROUPS FOLDER: by another Sentinel than the service does.
watch_as() {
	printf '[ui]\nhistory-from = %s\n' "$3" >"$WORK/reader.conf"
	screen_start 120x40 env HOME="$WORK/$1" XDG_STATE_HOME="$WORK/$1/state" XDG_CONFIG_HOME="$WORK/$1" \
		setpriv --reuid "$1" --regid "$1" --groups "$2" "$WORK/redoubt" -c "$WORK/reader.conf" \
		--pass-file "$WORK/$1/pass" --sentinel-pass-file "$WORK/$1/sentinel-pass" "127.0.0.1:${S[1]}"
}

watch_as $MEMBER $TEAM "$SHARED"
check "a member of the group starts with that past" wait_screen "$(switch_row "$M" "$A")" 60
has_inherited() {
	recording_holds "$WORK/$MEMBER"/state/redoubt/*.rec \
		"any(.failovers[]; .cause == \"crash\" and .old_master == ($M | address) and .new_master == ($A | address))"
}
wait_check 60 "which becomes part of its own history" has_inherited
check "and goes on live" wait_screen "$(node_row "$A" master)" 60
check "nobody missed anything" screen_lacks '\+not-watched'
screen_keys 9
check "the failover is there" wait_screen 'mymaster.*crash' 30
# Of two Sentinels that try at once each has an attempt of its own.
attempts_recorded() { "$REDOUBT" --replay "$SHARED"/*.rec --dump 120x40 --keys 9 2>/dev/null | grep -c 'mymaster.*crash.*→'; }
attempts_shown() { screen_text | grep -c 'mymaster.*crash.*→'; }
wait_same 30 "as often as the service saw it" attempts_recorded attempts_shown
screen_keys 1 '{'
check "{ leads into it" wait_screen "$PAST" 30
check "to the same set" wait_screen "mymaster +quorum" 30
screen_keys '$'
check "and $ back" wait_lacks "$PAST" 30
check "with the present" wait_screen "$(node_row "$A" master)" 30
screen_stop
mode_of_own() { stat -c '%a %u' "$WORK/$MEMBER"/state/redoubt/*.rec; }
wait_equal 30 "what this one saw is its own" "600 $MEMBER" mode_of_own

# The old master comes back as a replica, and the new one is lost.
restart_node "$M"
follow() { [ "$(for port; do info_field "$port" replication master_link_status; done | paste -sd' ')" = "up up" ]; }
wait_check 120 "the old master follows" follow "$M" "$B"
wait_check 60 "as all Sentinels see" all_settled
# One failover may have had several attempts.
attempts() { recorded . && grep -c '+try-failover' "$WORK/events"; }
BEFORE=$(attempts)
begun_again() { [ "$(attempts)" -gt "$BEFORE" ]; }
kill_node "$A"
wait_check 60 "another failover begins" begun_again
watch_as $MEMBER $TEAM "$SHARED"
wait_screen '^┌ ' 60 # from then on it reads keys
screen_keys 9
# Not by the selected one: above it may be the attempt of another Sentinel, which was given up. Where this one listened
# only when all was over, its end was not seen: a circle that is half full.
check "who comes in the middle of it sees who took over, and after how long" \
	wait_screen "[●◐] [0-9:]+ mymaster +crash +$A → $B +[^ ]+ +[0-9.]+ s +[0-9.]+ s " 120
wait_same 30 "and not twice" attempts_recorded attempts_shown
screen_stop
is_switched() { [ "$(sentinel_master "${S[1]}")" = "127.0.0.1:$B" ]; }
wait_for 60 "the reader's Sentinel names the next one" is_switched

watch_as $STRANGER $STRANGER "$SHARED"
check "somebody else is told that it cannot be read" wait_screen 'Permission denied' 60
check "and watches" wait_screen "$(node_row "$B" master)" 60
check "without that past" screen_lacks "$(switch_row "$M" "$A")"
screen_stop

# --- what is not believed ---------------------------------------------------------------------------------

mkdir "$WORK/open"
cp "$SHARED"/*.rec "$WORK/open" && chmod 666 "$WORK"/open/*.rec
rm -r "$WORK/$MEMBER/state/redoubt"
watch_as $MEMBER $TEAM "$WORK/open"
check "a file that anybody can write is left out" wait_screen 'shared history is left out: .*others can' 60
wait_screen "$(node_row "$B" master)" 60
check "and its past with it" screen_lacks "$(switch_row "$M" "$A")"
screen_stop
finish
