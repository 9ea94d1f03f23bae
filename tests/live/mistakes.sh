#!/bin/bash
# The usual mistakes of a rolling restart, each made on purpose: redoubt refuses it or warns of it before, and names it
# afterwards. One short one runs always. All of them, in some five minutes:
#
#   REDIS_6=.../redis-server REDIS_8=.../redis-server VALKEY=.../valkey-server tests/live/mistakes.sh [NAME...]
#
# with Redis 7.0 on PATH, Redis 6.2, Redis 8 and Valkey 9. NAME is one of MISTAKES below.
# shellcheck disable=SC2317
# shellcheck source=tests/live/lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

MISTAKES=(replicas_sync both_copies older_replica no_way_back guessed_role all_sentinels second_sentinel
	sentinel_without_file every_host version_jump lost_setting old_file skipped_command redis_with_valkey)
USUAL=$REDIS_SERVER
H=127.0.0.1

# says REGEX ARG...: keeps the line of redoubt's output that has it.
says() {
	local regex=$1
	shift
	redoubt "$@" "${TARGETS[@]}" >"$WORK/said" 2>&1
	echo "status $?" >>"$WORK/said"
	grep -E -m 1 -- "$regex" "$WORK/said" >"$WORK/line" || ! cat "$WORK/said"
}

answers_with() {
	says "${@:2}" && { grep -qx "status $1" "$WORK/said" || ! cat "$WORK/said"; }
}

has_logged() {
	grep -E -m 1 -- "$1" "$EVENTS" >"$WORK/line" || ! tail -n 20 "$EVENTS"
}

quoted() {
	: >"$WORK/line"
	wait_check 30 "$@"
	sed 's/^ */#     /' "$WORK/line"
}

# before STATUS REGEX WHOM [ARG...]
before() {
	quoted "$MISTAKE: before, status $1" answers_with "$1" "$2" --ok-to-stop "${@:3}"
}

# refused KIND WHOM: --ok-to-stop says no for that kind of reason.
refused() {
	before 2 "\"kind\":\"$1\",\"verdict\":\"no\"" "$2" --format json
}

# after REGEX [ARG...]: of a redoubt that is started afterwards.
after() {
	[ $# -gt 1 ] || set -- "$1" --once
	quoted "$MISTAKE: after, $2" says "$@"
}

# after_event REGEX: of the one that has watched.
after_event() {
	quoted "$MISTAKE: after, in the events" has_logged "$1"
}

watch() {
	EVENTS=$WORK/events-$MISTAKE
	"$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --events \
		--record "$WORK/$MISTAKE.rec" "$@" "${TARGETS[@]}" >"$EVENTS" 2>&1 </dev/null &
	WATCHER=$!
	OTHER_PIDS+=("$WATCHER")
	wait_for 30 "redoubt has looked" watcher_has_looked
}

# Its connection to the last target is the only one that lasts and polls.
watcher_has_looked() {
	[ -s "$WORK/$MISTAKE.rec" ] && cli "${TARGETS[-1]#*:}" client list | grep -Eq 'age=([2-9]|[1-9][0-9]+) .* flags=N .*cmd=(info|config|cluster)'
}

fill() {
	cli "$1" eval "for i = $2, $3 do redis.call('set', 'key:' .. i, i) end" 0 >/dev/null
}

has_data_of() {
	cluster_is_linked "$1" && [ "$(cli "$1" dbsize)" = "$(cli "$2" dbsize)" ]
}

# plain_set [LINE...]: sets M, A and B.
plain_set() {
	free_ports 3
	M=${PORTS[0]} A=${PORTS[1]} B=${PORTS[2]} TARGETS=("$H:$A" "$H:$B" "$H:$M")
	start_node "$M" "$@"
	fill "$M" 1 100
	for port in "$A" "$B"; do
		start_node "$port" "replicaof $H $M" "$@"
		wait_for 30 "$port has the data" has_data_of "$port" "$M" || bail "a set synchronises"
	done
}

# sentinel_set DOWN_AFTER_MS [LINE...]: sets S as well.
sentinel_set() {
	plain_set "${@:2}"
	free_ports 3
	S=("${PORTS[@]}") TARGETS=("${S[@]/#/$H:}" "$H:$M")
	for port in "${S[@]}"; do start_sentinel "$port" "$M" 2 "$1"; done
	sentinels_hurry "${S[@]}"
	for port in "${S[@]}"; do
		wait_for 60 "Sentinel $port knows all" sentinel_is_settled "$port" 2 2 || bail "Sentinels settle"
	done
}

# Sets C: three masters, then their replicas in any order.
cluster() {
	free_ports 6
	C=("${PORTS[@]}") TARGETS=("$H:${C[1]}" "$H:${C[2]}")
	start_cluster "${C[@]}"
}

replica_of() {
	info_field "$1" replication slave0 | sed 's/.*port=\([0-9]*\).*/\1/'
}

# restart PORT PROGRAM [save]
restart() {
	local server
	server=$(identity "${NODE_PID[$1]}")
	cli "$1" shutdown ${3:+"$3"} >/dev/null 2>&1
	wait_for 30 "$1 has stopped" is_gone "$server"
	REDIS_SERVER=$2 restart_node "$1"
	wait_for 30 "$1 answers" node_answers "$1" || bail "$1 starts again" "$(tail -n 5 "$WORK/$1/node.log")"
}

upgrade() {
	restart "$1" "$2" save
	wait_for 60 "$1 is linked" cluster_is_linked "$1"
}

# switch_over NAME PORT: each further attempt is counted.
switch_over() {
	attempt() {
		redoubt --switchover "$1" --to "$H:$2" --yes "${TARGETS[@]}" >"$WORK/moved" 2>&1 && return
		note_retry "$(tail -n 1 "$WORK/moved")"
		return 1
	}
	wait_for 60 "the move" attempt "$@" || bail "the master is moved" "$(cat "$WORK/moved")"
}

# Upgrades both replicas of a plain set, and moves the master to A.
move_to_newer() {
	upgrade "$A" "$1"
	upgrade "$B" "$1"
	switch_over "$H:$M" "$A"
}

# --- the mistakes ----------------------------------------------------------------------------------

replicas_sync() {
	sentinel_set 30000
	watch
	cli "$M" config set repl-diskless-sync-delay 600 >/dev/null
	for port in "$A" "$B"; do
		rm -f "$WORK/$port/dump.rdb"
		restart "$port" "$USUAL"
	done
	before 2 "copies|sync|not ready" "$H:$M"
	restart "$M" "$USUAL"
	after_event "data-lost.*$M"
}

both_copies() {
	local replica
	cluster
	replica=$(replica_of "${C[0]}")
	refused both-copies "$H:${C[0]},$H:$replica"
	kill_node "${C[0]}"
	kill_node "$replica"
	after '"id": ?"cluster-down"' --once --format json
}

older_replica() {
	plain_set
	move_to_newer "$VALKEY"
	watch
	before 2 "cannot load the data of Valkey" "$H:$M"
	rm -f "$WORK/$M/dump.rdb"
	restart "$M" "$USUAL"
	after "Redis 7.0.* cannot load the data of Valkey"
	after_event "replica-stuck.*cannot load the data of Valkey"
	after "cannot load" --wait-ready "$H:$M" --within 10
	after "cannot load" --switchover "$H:$A" --to "$H:$M" --yes
	check "$MISTAKE: no event for each try" test "$(grep -c '+resync' "$EVENTS")" -le 1
}

no_way_back() {
	plain_set
	move_to_newer "$REDIS_8"
	before 1 "no rollback" "$H:$M" --to 8
	upgrade "$M" "$REDIS_8"
	before 2 "cannot load the data of Redis 8" "$H:$B" --to 7.0
	after "cannot load the data of Redis 8" --roll --to 7.0
	rm -f "$WORK/$B/dump.rdb"
	restart "$B" "$USUAL"
	after "Redis 7.0.* cannot load the data of Redis 8"
}

guessed_role() {
	sentinel_set 2000
	switch_over mymaster "$B"
	watch
	refused master "$H:$B"
	kill_node "$B"
	after_event "odown.*$B"
	after_event "switch-master"
}

all_sentinels() {
	sentinel_set 30000
	refused no-majority "$H:${S[0]},$H:${S[1]},$H:${S[2]}"
	watcher_start "${TARGETS[@]}"
	expect_fact "$MISTAKE: all Sentinels are seen" 'master.sentinels.reachable == 3'
	for port in "${S[@]}"; do kill_node "$port"; done
	expect_fact "$MISTAKE: after, there is no automatic failover" \
		'alert("no-failover") and master.sentinels.known == 3 and master.sentinels.reachable == 0'
	watcher_stop
}

second_sentinel() {
	sentinel_set 30000
	kill_node "${S[0]}"
	refused no-majority "$H:${S[1]}"
	kill_node "${S[1]}"
	after '"id": ?"no-failover"' --once --format json
}

# No Sentinel tells whether its file will outlast it, so the warning comes before the next one stops.
sentinel_without_file() {
	sentinel_set 2000
	watch
	kill_node "${S[0]}"
	free_ports 1
	start_sentinel "${PORTS[0]}" "$M" 2 2000
	before 2 "of 4" "$H:${S[1]}"
	after "Sentinel $H:${S[0]} down"
	after "3 of 4 Sentinels up, 3 needed"
}

every_host() {
	sentinel_set 30000
	watch
	before 2 " no .*$M" "$H"
	for port in "$M" "$A" "$B" "${S[@]}"; do kill_node "$port"; done
	for port in "$A" "$B" "$M"; do restart_node "$port"; done
	for port in "${S[@]}"; do restart_node "$port" --sentinel; done
	after_event "restarted.*$M"
	after_event "data-lost.*$M"
}

version_jump() {
	REDIS_SERVER=$REDIS_6 cluster
	before 1 "7.0 first" "$H:${C[3]}" --to 8
	restart "${C[3]}" "$REDIS_8" save
	after "7.0 first" # versions-far-apart is found
}

lost_setting() {
	plain_set
	cli "$A" config set maxmemory 12gb >/dev/null
	! server_has 600 || cli "$A" acl setuser app on ">$SENTINEL_PASSWORD" >/dev/null
	before 1 "may be in no file" "$H:$A"
	if server_has 700; then
		for port in "$M" "$A" "$B"; do cli "$port" config set timeout 3600 >/dev/null; done
		before 1 "never wrote its file" "$H:$B"
	fi
	REMEMBERS=1 screen_redoubt 120x36 --record "$WORK/$MISTAKE.rec" "${TARGETS[@]}"
	wait_screen "$M is master" && type_line roll && wait_screen "may be in no file"
	check "$MISTAKE: the plan has stored them" wait_for 30 "the settings" grep -rqs 12884901888 "$WORK/.local"
	restart "$A" "$USUAL"
	check "$MISTAKE: after, the setting" wait_screen "another maxmemory: 12 GB before, no limit now"
	! server_has 600 || check "$MISTAKE: after, the user" wait_screen "without the user app"
	check "$MISTAKE: no password is stored" is_nowhere "$PASSWORD|$SENTINEL_PASSWORD" "$WORK/.local" "$WORK/$MISTAKE.rec"
	screen_stop
}

old_file() {
	plain_set
	cli "$M" save >/dev/null
	fill "$M" 101 5000
	kill_node "$A"
	kill_node "$B"
	watch
	before 2 "old file.*SHUTDOWN SAVE" "$H:$M"
	restart "$M" "$USUAL"
	after_event "data-lost.*$M"
}

skipped_command() {
	plain_set
	move_to_newer "$REDIS_8"
	watch
	cli "$A" hset hash field 1 >/dev/null
	cli "$A" hpexpire hash 100000 fields 1 field >/dev/null
	after "Redis 7.0.* skipped 1 command of Redis 8"
	after_event "problem.*skipped 1 command"
}

# is_nowhere REGEX PATH...: recordings are unpacked for it.
is_nowhere() {
	local regex=$1 file
	shift
	while read -r file; do
		{ cat "$file" && "$TOOL" "$file" 2>/dev/null; } | grep -aE -m 1 -- "$regex" && echo "in $file" && return 1
	done < <(find "$@" -type f 2>/dev/null)
	return 0
}

secret_at() {
	cli "$1" cluster nodes | grep -aEo -m 1 '^[0-9a-f]{40} [0-9a-f]{40}' | cut -d ' ' -f 2 | grep .
}

redis_with_valkey() {
	local secret out=$WORK/outputs
	cluster
	upgrade "${C[0]}" "$REDIS_8"
	before 2 "must never share a cluster" "$H:${C[4]}" --to 9
	mkdir "$out"
	watch --probe --log "$out/log"
	upgrade "${C[1]}" "$VALKEY"
	wait_for 30 "Valkey has the secret" secret_at "${C[1]}" || bail "the two mix"
	secret=$(secret_at "${C[1]}")
	after "share this cluster"
	after_event "problem.*share this cluster"
	redoubt --once --format json "${TARGETS[@]}" >"$out/json" 2>&1
	REMEMBERS=1 screen_redoubt 200x50 --probe "${TARGETS[@]}"
	wait_screen "share this cluster"
	for key in 1 2 3 4 5 6 7 8; do
		screen_keys "$key"
		wait_screen "share this cluster" && screen_text >>"$out/screens"
	done
	type_line "write $out/report.md"
	check "$MISTAKE: a report is written" wait_for 30 "the report" test -s "$out/report.md"
	screen_keys q
	wait_for 30 "redoubt ends" screen_ended
	signal_child TERM "$WATCHER"
	wait "$WATCHER"
	check "$MISTAKE: the secret is nowhere" is_nowhere "${secret:0:12}|${secret:28}" "$out" "$EVENTS" "$WORK/.local" "$WORK/$MISTAKE.rec"
	check "$MISTAKE: a recording has its place" grep -aq '(hidden)' <("$TOOL" "$WORK/$MISTAKE.rec")
}

if [ $# -gt 0 ]; then
	MISTAKES=("$@")
elif [ -z "${REDIS_6:-}" ] || [ -z "${REDIS_8:-}" ] || [ -z "${VALKEY:-}" ]; then
	skip "mistakes that take long or need other versions: set REDIS_6, REDIS_8 and VALKEY"
	MISTAKES=(old_file)
fi
build_tool unpack
for MISTAKE in "${MISTAKES[@]}"; do
	"$MISTAKE"
	signal_child TERM "${WATCHER:-}"
	for port in "${!NODE_PID[@]}"; do kill_node "$port"; done
done
finish
