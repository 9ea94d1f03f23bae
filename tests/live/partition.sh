#!/bin/bash
# The network and the servers at their worst, in network namespaces of the test's own: nodes that
# vanish without a word and come back, states in which a server answers but does not serve, addresses
# that mean nothing here. Each time: what is said of the node, that the others are not touched by it,
# and that all is well once it is over.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh

. "$(dirname "$0")/containers/namespace.sh" --net --mount
. "$(dirname "$0")/lib.sh"
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
need_redoubt
[ -n "${REDOUBT_IN_NAMESPACE:-}" ] || skip_all "namespaces are not allowed here"
command -v tmux >/dev/null || skip_all "no tmux here"
{ command -v nsenter && command -v ip; } >/dev/null || skip_all "no nsenter or no ip here"

JSON=$WORK/snapshot.json
ANNOUNCED=10.99.99.1 # an address of the other side to which nothing leads from here
# shellcheck source=containers/far_side.sh
. "$SRC/tests/live/containers/far_side.sh"
far ip addr add "$ANNOUNCED/32" dev lo

# --- servers on both sides -------------------------------------------------------------------------

declare -A HOST # port: the address it is at
SERVER=$REDIS_SERVER
cat >"$WORK/far-server" <<-END
	#!/bin/sh
	exec nsenter --net=/proc/$FAR_PID/ns/net "$SERVER" "\$@"
END
chmod +x "$WORK/far-server"

# Always from the server's own side, whatever lies between.
cli() {
	local port=$1
	shift
	at_side "$port" env REDISCLI_AUTH="$PASSWORD" timeout 10 "$REDIS_CLI" -h "${HOST[$port]:-127.0.0.1}" -p "$port" "$@"
}

scli() {
	local port=$1
	shift
	at_side "$port" env REDISCLI_AUTH="$SENTINEL_PASSWORD" timeout 10 "$REDIS_CLI" -h "${HOST[$port]:-127.0.0.1}" -p "$port" "$@"
}

is_far() {
	[[ ${HOST[$1]:-} == "$THERE" || ${HOST[$1]:-} == "$ANNOUNCED" ]]
}

at_side() {
	local port=$1
	shift
	if is_far "$port"; then far "$@"; else "$@"; fi
}

use_side() {
	REDIS_SERVER=$SERVER
	if is_far "$1"; then REDIS_SERVER=$WORK/far-server; fi
}

# What is announced is not all that it listens on.
binds() {
	if [ "${HOST[$1]}" = "$ANNOUNCED" ]; then echo "$ANNOUNCED $THERE"; else echo "${HOST[$1]}"; fi
}

# start_at HOST PORT [LINE...]
start_at() {
	local port=$2
	HOST[$port]=$1
	use_side "$port"
	shift 2
	start_node "$port" "bind $(binds "$port")" "$@"
}

# sentinel_at HOST PORT MASTER_HOST MASTER_PORT DOWN_AFTER_MS
sentinel_at() {
	local port=$2
	HOST[$port]=$1
	use_side "$port"
	mkdir -p "$WORK/$port"
	printf '%s\n' "bind $(binds "$port")" "port $port" "dir ." "logfile node.log" \
		"requirepass $SENTINEL_PASSWORD" "sentinel sentinel-pass $SENTINEL_PASSWORD" \
		"sentinel monitor mymaster $3 $4 2" "sentinel auth-pass mymaster $PASSWORD" \
		"sentinel down-after-milliseconds mymaster $5" "sentinel failover-timeout mymaster 10000" \
		>"$WORK/$port/node.conf"
	launch_node "$port" --sentinel
	wait_for 60 "Sentinel on port $port answers" sentinel_answers "$port" ||
		bail "Sentinel on port $port starts" "$(tail -n 5 "$WORK/$port/node.log" 2>&1)"
}

again() {
	use_side "$1"
	restart_node "$@"
}

linked() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}

# --- what is said ----------------------------------------------------------------------------------

snapshot() {
	redoubt --once --format json --timeout 1 "$@" >"$JSON" 2>"$WORK/once.err"
	echo $? >"$WORK/once.status"
}

# node ADDR: "status error"
node() {
	jq -r --arg addr "$1" '.deployments[].nodes[] | select(.addr == $addr) | "\(.status) \(.error // "-")"' "$JSON"
}

# says ADDR REGEX TARGET...: in a snapshot, "status error" of that node.
says() {
	local addr=$1 regex=$2
	shift 2
	snapshot "$@"
	node "$addr" | grep -Eq -- "$regex" || { node "$addr"; return 1; }
}

# says_alone ADDR REGEX TARGET...: and all others are up.
says_alone() {
	says "$@" && others_are_up "$1"
}

# others_are_up ADDR...: all but these are up without an error, in the last snapshot.
others_are_up() {
	jq -e '$ARGS.positional as $bad | [.deployments[].nodes[] |
		select(.addr as $a | $bad | index($a) | not)] |
		length > 0 and all(.status == "up" and .error == null)' "$JSON" --args "$@"
}

# expect_node TEXT ADDR FILTER [SECONDS]: of that node, in the watcher's snapshot.
expect_node() {
	expect_fact "$1" "node(\"$2\") | $3" "${4:-60}"
}
REPLICA_UP='.role == "replica" and .status == "up" and .error == null'
# Only the text of the error tells a silent node from one that refuses connections.
SILENT='.status != "up" and (.error // "" | contains("no reply"))'

all_are_up() {
	snapshot "$@"
	others_are_up none && [ "$(cat "$WORK/once.status")" -eq 0 ]
}

# --- a Sentinel set, part of it on the other side --------------------------------------------------

free_ports 6
M=${PORTS[0]} R1=${PORTS[1]} R2=${PORTS[2]} S1=${PORTS[3]} S2=${PORTS[4]} S3=${PORTS[5]}
start_at "$HERE" "$M" "save \"\""
start_at "$HERE" "$R1" "replicaof $HERE $M"
start_at "$THERE" "$R2" "replicaof $HERE $M"
for port in "$R1" "$R2"; do
	wait_for 60 "replica is linked" linked "$port" || bail "replica $port synchronises"
done
sentinel_at "$HERE" "$S1" "$HERE" "$M" 6000
sentinel_at "$HERE" "$S2" "$HERE" "$M" 6000
sentinel_at "$THERE" "$S3" "$HERE" "$M" 6000
for port in "$S1" "$S2" "$S3"; do
	wait_for 120 "Sentinel sees all" sentinel_is_settled "$port" 2 2 || bail "Sentinel $port sees all"
done
TARGET=$HERE:$S1
wait_check 90 "all is well at first" all_are_up "$TARGET"

# --- a black hole ----------------------------------------------------------------------------------

# For three time-outs the error says that no reply comes, until a new connection has failed as well: long enough to be seen.
watcher_start --timeout 4 "$TARGET"
expect_node "the watcher has the far replica" "$THERE:$R2" "$REPLICA_UP"
black_hole
expect_node "black hole: the far replica does not reply" "$THERE:$R2" "$SILENT"
# At once it is seen by whoever waits for a reply, a little later by all.
far_side_is_lost() {
	snapshot "$TARGET"
	[ "$(cat "$WORK/once.status")" -le 2 ] &&
		grep -Eq '^(down|unreachable) .*(no reply|no connection)' <(node "$THERE:$R2") &&
		grep -Eq '^(down|unreachable) .*(no reply|no connection)' <(node "$THERE:$S3") &&
		others_are_up "$THERE:$R2" "$THERE:$S3"
}
wait_check 60 "black hole: --once ends, has the far replica and the far Sentinel, and the others are up" far_side_is_lost
echo "# $(node "$THERE:$R2"); $(node "$THERE:$S3")"
equal "black hole: the Sentinels that are reached" "3 2" \
	"$(jq -r '.deployments[0].masters[0].sentinels | "\(.known) \(.reachable)"' "$JSON")"
kill_node "$R1"
expect_node "black hole: what happens on this side is seen meanwhile" "$HERE:$R1" '.status | IN("down", "unreachable")'
again "$R1"
expect_node "black hole: and its end" "$HERE:$R1" "$REPLICA_UP"

# Cut off, it misses a failover.
# flags_of ADDR: of a replica, as the first Sentinel has them.
flags_of() {
	scli "$S1" sentinel replicas mymaster | awk -v addr="$1" '
		before == "name" { mine = $0 == addr } before == "flags" && mine { print } { before = $0 }'
}
can_fail_over() {
	[[ $(flags_of "$THERE:$R2") == *s_down* ]] && [ "$(flags_of "$HERE:$R1")" = slave ] &&
		[ "$(sentinel_field "$S1" flags)" = master ]
}
# A Sentinel that stood still does nothing for 30 s, and gives up what it had begun: then once more.
fails_over() {
	[ "$(sentinel_master "$S1")" = "$HERE:$R1" ] && return
	can_fail_over && [ "$(sentinel_master "$S1")" != "$HERE:$R1" ] || return 1
	[ $((failovers_asked++)) = 0 ] || note_retry "SENTINEL FAILOVER during the partition"
	scli "$S1" sentinel failover mymaster
	return 1
}
failovers_asked=0
wait_for 180 "the failover" fails_over || bail "a failover is taken" "$(scli "$S1" sentinel failover mymaster 2>&1)"
expect_fact "a partitioned Sentinel: the failover goes on without it" \
	"master.addr == \"$HERE:$R1\" and (node(\"$HERE:$R1\") | .role == \"master\" and .status == \"up\")" 120
old_is_back() {
	[ "$(sentinel_master "$S2")" = "$HERE:$R1" ] && linked "$M"
}
wait_for 120 "the old master follows" old_is_back
equal "a partitioned Sentinel: it names the old master" "$HERE:$M" "$(sentinel_master "$S3")"
heal
expect_node "after the partition: the far replica is up again" "$THERE:$R2" "$REPLICA_UP" 120
agree_again() {
	all_are_up "$TARGET" && [ "$(jq -r '.deployments[0].masters[0] |
		"\(.agreement.agree) \(.sentinels.reachable) \(.addr)"' "$JSON")" = "true 3 $HERE:$R1" ]
}
wait_check 180 "after the partition: all three agree" agree_again

# --- a half-open link ------------------------------------------------------------------------------

# The FIN of the killed one never arrives.
black_hole
kill_node "$R2"
expect_node "half-open: no reply, by our own deadline" "$THERE:$R2" "$SILENT"
heal
expect_node "half-open: refused, once packets come back" "$THERE:$R2" '.error // "" | test("refused|reset")'
again "$R2"
expect_node "half-open: up when the server is" "$THERE:$R2" "$REPLICA_UP"
logged_twice() {
	[ "$(grep -c "[+-]link-lost .*$THERE:$R2" "$LOG")" -ge 4 ]
}
wait_check 60 "the log has it, lost and back" logged_twice

# --- TILT ------------------------------------------------------------------------------------------

# In TILT a Sentinel would keep an s_down flag from the last restart, and so kill the script of the next section.
has_no_sdown() {
	local flags
	flags=$(scli "$1" sentinel replicas mymaster | grep -A 1 '^flags$') && [[ $flags != *s_down* ]]
}
for port in "$S1" "$S2" "$S3"; do wait_for 60 "Sentinel $port finds all replicas up" has_no_sdown "$port"; done

# sentinel.c:sentinelCheckTiltCondition: 2 s without a turn of its timer, and it does not act for 30 s.
sentinels_may_tilt "$S2"
pause_node "$S2"
PAUSED=$(now_ms)
wait_check 60 "a stopped Sentinel: no reply, in the JSON" says "$HERE:$S2" '^(unreachable|down) .*no reply' "$TARGET"
long_enough() {
	[ $(($(now_ms) - PAUSED)) -gt 3000 ]
}
wait_for 60 "three seconds" long_enough
resume_node "$S2"
tilt_is() {
	snapshot "$TARGET"
	[ "$(jq -r --arg addr "$HERE:$S2" '.deployments[0].sentinels[] | select(.addr == $addr) | .tilt' "$JSON")" = "$1" ]
}
tilt_is_a_warning() {
	tilt_is true && [ "$(cat "$WORK/once.status")" -eq 1 ]
}
wait_check 60 "TILT: in the JSON, as a warning" tilt_is_a_warning
expect_fact "TILT: the watcher has it too" "any(.sentinels[]; .addr == \"$HERE:$S2\" and .tilt)"
TILT_BEGAN=$(now_ms)

# --- BUSY ------------------------------------------------------------------------------------------

# A Sentinel that holds it for down kills its script.
for port in "$S1" "$S2" "$S3"; do scli "$port" sentinel set mymaster down-after-milliseconds 600000 >/dev/null; done
cli "$R2" config set lua-time-limit 100 >/dev/null
cli "$R2" eval 'while true do end' 0 >/dev/null 2>&1 &
OTHER_PIDS+=($!)
disown
wait_check 60 "BUSY: in the JSON, and the others are up" says_alone "$THERE:$R2" '^up info: BUSY ' "$TARGET"
expect_fact "BUSY: the watcher has it too" "replica(\"$THERE:$R2\").reads.error == \"BUSY\""
cli "$R2" script kill >/dev/null
expect_fact "BUSY: over when the script is" "replica(\"$THERE:$R2\").reads.ok and (node(\"$THERE:$R2\") | $REPLICA_UP)"

# --- LOADING ---------------------------------------------------------------------------------------

# Two milliseconds for each of so many keys is long enough to be seen, and then there are none. It answers
# once in a hundred keys or so. It loads from its own disk, and so before it serves anybody: a Sentinel that
# had it write its configuration while the delay stands would slow down each later start as well.
cli "$R1" eval 'for i = 1, 150000 do redis.call("set", "k" .. i, i) end' 0 >/dev/null
r2_has_all() {
	[ "$(cli "$R2" dbsize)" -ge 150000 ]
}
wait_for 60 "the replica has all" r2_has_all
is_saved() {
	[ "$(cli "$1" save)" = OK ]
}
wait_for 60 "they are on its disk" is_saved "$R2" || bail "replica $R2 saves its data"
kill_node "$R2"
if server_has 700; then
	again "$R2" --key-load-delay 2000 --loading-process-events-interval-bytes 1024
	wait_check 60 "LOADING: in the JSON, and the others are up" says_alone "$THERE:$R2" '^loading ' "$TARGET"
	expect_node "LOADING: the watcher has it too" "$THERE:$R2" '.status == "loading"'
	cli "$R2" config set key-load-delay 0 >/dev/null
else
	again "$R2"
	skip "LOADING: loading-process-events-interval-bytes needs Redis 7.0"
fi
expect_node "LOADING: up when it is done" "$THERE:$R2" "$REPLICA_UP" 120
watcher_stop

# --- MASTERDOWN ------------------------------------------------------------------------------------

free_ports 2
A=${PORTS[0]} B=${PORTS[1]}
start_at "$THERE" "$A"
start_at "$THERE" "$B" "replicaof $THERE $A" "replica-serve-stale-data no"
wait_for 60 "replica is linked" linked "$B" || bail "replica $B synchronises"
kill_node "$A"
# Without a password the greeting is a PING, which such a replica refuses.
cli "$B" config set protected-mode no >/dev/null
cli "$B" config set requirepass "" >/dev/null
masterdown() {
	local command=ping
	server_has 700 || command=dbsize # it still answers PING
	[[ $(far "$REDIS_CLI" -h "$THERE" -p "$B" "$command") == MASTERDOWN* ]]
}
wait_for 60 "MASTERDOWN" masterdown
link_is() {
	[ "$(jq -r '.deployments[0].masters[0].replicas[0].link' "$JSON")" = "$1" ]
}
serves_nothing() {
	says "$THERE:$B" '^up -' "$THERE:$B" && link_is down &&
		grep -Eq '^(unreachable|down) .*refused' <(node "$THERE:$A")
}
wait_check 60 "MASTERDOWN: it answers nevertheless, its link is down, its master is not reached" serves_nothing
again "$A"
masterdown_is_over() {
	snapshot "$THERE:$B"
	others_are_up none && link_is up
}
wait_check 90 "MASTERDOWN: over when the master is back" masterdown_is_over

# --- turned away -----------------------------------------------------------------------------------

if server_has 700; then
	cli "$A" config set protected-mode yes requirepass "" >/dev/null
	wait_check 60 "protected mode: named" says "$THERE:$A" DENIED "$THERE:$A"
else
	skip "protected mode: before 7.0, a bind directive disables it"
fi
kill_node "$A"
again "$A"
wait_for 60 "it answers" node_answers "$A"
# The test holds the only connection itself. The replica's may close while it synchronises.
exec {HELD}<>"/dev/tcp/$THERE/$A"
printf 'AUTH %s\r\nCONFIG SET maxclients 1\r\n' "$PASSWORD" >&"$HELD"
nobody_gets_in() {
	[[ $(cli "$A" ping 2>&1) == *"max number of clients"* ]]
}
wait_for 60 "nobody gets in" nobody_gets_in
wait_check 60 "maxclients: named" says "$THERE:$A" 'max number of clients' "$THERE:$A"
kill_node "$B"
exec {HELD}>&-
wait_check 60 "maxclients: up once there is room" says "$THERE:$A" '^up ' "$THERE:$A"
kill_node "$A"

# --- addresses that mean nothing here --------------------------------------------------------------

free_ports 5
A=${PORTS[0]} B=${PORTS[1]} C=("${PORTS[@]:2:3}")
start_at "$ANNOUNCED" "$A"
start_at "$ANNOUNCED" "$B" "replicaof $ANNOUNCED $A"
wait_for 60 "replica is linked" linked "$B" || bail "replica $B synchronises"
for port in "${C[@]}"; do
	sentinel_at "$ANNOUNCED" "$port" "$ANNOUNCED" "$A" 6000
done
for port in "${C[@]}"; do
	wait_for 120 "Sentinel sees all" sentinel_is_settled "$port" 1 2 || bail "Sentinel $port sees all"
done
wait_check 60 "announced elsewhere: the master is not reached" \
	says "$ANNOUNCED:$A" '^unreachable ' "$THERE:${C[0]}"
suggests_map() {
	redoubt --once --timeout 1 "$THERE:${C[0]}" | grep -F -- "--map $ANNOUNCED:$A=$THERE:$A"
}
wait_check 60 "announced elsewhere: the --map line that would help" suggests_map
# all_of_it ARGUMENT...: five nodes, and all three Sentinels.
all_of_it() {
	all_are_up "$@" && [ "$(jq -r '"\(.deployments | length) \(.deployments[0].nodes | length) " +
		(.deployments[0].masters[0].sentinels | "\(.known) \(.reachable)")' "$JSON")" = "1 5 3 3" ]
}
wait_check 60 "with --map all is watched, no node twice, three Sentinels of three" \
	all_of_it --map "$ANNOUNCED=$THERE" "$THERE:${C[0]}"
equal "with --map: under the announced addresses" "$ANNOUNCED:$A master up, $ANNOUNCED:$B replica up" \
	"$(jq -r '[.deployments[0].nodes[] | select(.role != "sentinel") | "\(.addr) \(.role) \(.status)"] | sort | join(", ")' "$JSON" |
		awk -v a="$ANNOUNCED:$A master up" -v b="$ANNOUNCED:$B replica up" '$0 == b ", " a { print a ", " b; next } { print }')"
wait_check 60 "with a --map line each: the same" all_of_it --map "$ANNOUNCED:$A=$THERE:$A" --map "$ANNOUNCED:$B=$THERE:$B" \
	--map "$ANNOUNCED:${C[0]}=$THERE:${C[0]}" --map "$ANNOUNCED:${C[1]}=$THERE:${C[1]}" \
	--map "$ANNOUNCED:${C[2]}=$THERE:${C[2]}" "$THERE:${C[0]}"

# --- full disks ------------------------------------------------------------------------------------

# Only this namespace has it; still it must go before the folder it is in.
trap 'umount -l "$WORK/disk" 2>/dev/null; cleanup' EXIT
if mkdir "$WORK/disk" && mount -t tmpfs -o size=16k none "$WORK/disk" 2>/dev/null; then
	# Only the screen reports a log that fails.
	LOG_FAILS='LOG FAILS' ROW="$THERE:$R2 +replica +"
	screen_start 140x40 "$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" \
		--log "$WORK/disk/log" "$TARGET"
	check "full disk: the screen is there" wait_screen "${ROW}up" 60
	check "full disk: nothing is said before" screen_lacks "$LOG_FAILS"
	head -c 1000000 /dev/zero >"$WORK/disk/filler" 2>/dev/null
	cause_events() {
		scli "$S1" sentinel set mymaster parallel-syncs 1 >/dev/null
		screen_has "$LOG_FAILS"
	}
	wait_check 60 "full disk: LOG FAILS, on the screen" cause_events
	kill_node "$R2"
	check "full disk: watching goes on" wait_screen "${ROW}.*(refused|lost|down|reset)" 60
	again "$R2"
	rm "$WORK/disk/filler"
	check "full disk: and sees the return" wait_screen "${ROW}up" 60
	screen_stop
else
	skip "no tmpfs can be mounted here: a full disk under --log"
fi
timeout 120 "$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --events "$TARGET" \
	>/dev/full 2>"$WORK/err" </dev/null &
EVENTS_PID=$!
OTHER_PIDS+=("$EVENTS_PID")
events_ended() {
	scli "$S1" sentinel set mymaster parallel-syncs 1 >/dev/null
	is_gone "$EVENTS_PID"
}
wait_check 90 "--events to a full disk ends" events_ended
wait "$EVENTS_PID"
equal "--events to a full disk: status" 74 $?
equal "--events to a full disk: one line says why" "1 1" \
	"$(wc -l <"$WORK/err") $(grep -c 'No space left' "$WORK/err")"

# --- the end of TILT -------------------------------------------------------------------------------

sentinel_acts() {
	[ $(($(now_ms) - TILT_BEGAN)) -gt 30000 ] && tilt_is false
}
wait_check 120 "TILT: over after its 30 s" sentinel_acts
wait_check 120 "all is well at the end" all_are_up "$TARGET"

finish
