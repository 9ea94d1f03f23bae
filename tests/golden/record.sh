#!/bin/bash
# Makes the recordings anew, from real servers on loopback: tests/golden/record.sh [NAME...]
# Some 30 s each, open-slot eleven minutes and only when it is named. The golden screens change with them: run `golden --update` afterwards and read the
# difference. Needs what the live tests need; REDOUBT names the program that records.
# Functions are called through wait_for.
# shellcheck disable=SC2317
# The recordings hosts/* need root, for a network and a hosts file of their own.
if [[ -z ${OWN_NETWORK:-} && $* == *hosts/* ]]; then
	OWN_NETWORK=1 exec unshare --net --mount bash "$0" "$@"
fi
[ -z "${OWN_NETWORK:-}" ] || ip link set lo up
# shellcheck source-path=SCRIPTDIR source=../live/lib.sh
. "$(dirname "$0")/../live/lib.sh"
need_redoubt
build_tool judge
JUDGE=$TOOL

OUT=${GOLDEN_OUT:-$SRC/tests/golden}
BREAK=$SRC/scripts/demo-break
EVENTS=$WORK/events
RECORDER= # pid of redoubt
MODE=(--events --format json)

# What the recording says of who made it.
unset SUDO_USER SSH_CONNECTION
export USER=oncall

# --- helpers ---------------------------------------------------------------------------------------

# start_recording NAME ARG...
start_recording() {
	local file=$WORK/$1.rec
	shift
	rm -f "$EVENTS"
	"$REDOUBT" --record "$file" "${MODE[@]}" "$@" >"$EVENTS" 2>"$WORK/recorder.err" </dev/null &
	RECORDER=$!
	OTHER_PIDS+=("$RECORDER")
	wait_for 120 "the recording begins" test -s "$file" || bail "$file begins" "$(cat "$WORK/recorder.err")"
	# Somebody else's may be newer.
	for REDOUBT_DEMO in "$XDG_RUNTIME_DIR"/redoubt-demo-*; do
		export REDOUBT_DEMO
	done
}

# end_recording NAME
end_recording() {
	kill -TERM "$RECORDER"
	wait_for 60 "redoubt ends" is_gone "$RECORDER" || bail "redoubt ends"
	wait "$RECORDER" 2>/dev/null
	install -m 644 "$WORK/$1.rec" "$OUT/$1.rec" || bail "$OUT/$1.rec is written"
	pass "$1: $(stat -c %s "$OUT/$1.rec") bytes, $(wc -l <"$EVENTS") events"
}

# await EVENT SECONDS [TIMES]
await() {
	wait_for "$2" "$1" seen "$1" "${3:-1}" || bail "$1 comes" "$(tail -n 5 "$EVENTS")"
}

seen() {
	[ "$(jq -r .event "$EVENTS" | grep -cFx -- "$1")" -ge "$2" ]
}

# The recording has it: all is well with them, and everybody has been read.
await_well() {
	wait_for 90 "all is well" is_well "$1" || bail "all is well at first"
}

is_well() {
	"$REDOUBT" --replay "$WORK/$1.rec" --once --format json 2>/dev/null | jq -e '.health == "ok"'
}

# What an incident takes in its own time.
let_pass() {
	sleep "$1"
}

# demo_port ROLE [NTH]
demo_port() {
	"$BREAK" status | awk -v role="$1" '$2 == role { print $1 }' | sed -n "${2:-1}p"
}

# is_ok PORT COMMAND...
is_ok() {
	"$BREAK" cli "$@" | grep -qx OK
}

role_is() {
	"$BREAK" cli "$1" role | head -n 1 | grep -qx "$2"
}

# Neighbouring ports, so that screens do not change more than they must.
pick_ports() {
	local first port
	for first in 6400 6420 6440 6460; do
		PORTS=()
		for ((port = first; port < first + $1; port++)); do
			port_is_free "$port" && PORTS+=("$port")
		done
		[ "${#PORTS[@]}" -eq "$1" ] && return
	done
	bail "free ports"
}

# --- incidents -------------------------------------------------------------------------------------

# A master is killed, another is promoted, the old one comes back as its replica.
sentinel_crash() {
	start_recording sentinel-crash --demo=sentinel
	await_well sentinel-crash
	local master
	master=$(demo_port master)
	let_pass 3
	"$BREAK" kill "$master"
	await +failover-end 120
	let_pass 2
	"$BREAK" start "$master"
	wait_for 120 "the old master is a replica" role_is "$master" slave || bail "the old master is a replica"
	let_pass 4
	end_recording sentinel-crash
}

# A failover by hand: the old master takes writes until it is demoted, and redoubt keeps them.
kept() {
	free_ports 1
	MODE=("--serve=127.0.0.1:${PORTS[0]}")
	start_recording kept --demo=sentinel --keep-writes
	MODE=(--events --format json)
	await_well kept
	local master sentinel n=0
	master=$(demo_port master)
	sentinel=$(demo_port sentinel)
	let_pass 3
	wait_for 60 "a failover by hand" is_ok "$sentinel" sentinel failover mymaster || bail "a failover by hand"
	while is_ok "$master" set "order:$n" paid; do n=$((n + 1)); done
	wait_for 60 "writes are kept" has_kept || bail "writes are kept"
	let_pass 4
	end_recording kept
}

# The same with default settings: the plan offers to keep the writes, and nobody confirms.
unread() {
	start_recording unread --demo=sentinel
	await_well unread
	local master n=0
	master=$(demo_port master)
	wait_for 60 "a manual failover" is_ok "$(demo_port sentinel)" sentinel failover mymaster || bail "a manual failover"
	while is_ok "$master" set "order:$n" paid; do n=$((n + 1)); done
	await +writes-lost 60
	let_pass 2
	end_recording unread
}

has_kept() {
	"$REDOUBT" --replay "$WORK/kept.rec" --once --format json 2>/dev/null | grep -q lost-writes
}

# SENTINEL FAILOVER on a set that is well.
sentinel_manual() {
	start_recording sentinel-manual --demo=sentinel
	await_well sentinel-manual
	local sentinel
	sentinel=$(demo_port sentinel)
	let_pass 3
	wait_for 60 "a failover by hand" is_ok "$sentinel" sentinel failover mymaster || bail "a failover by hand"
	await +failover-end 120
	let_pass 3
	end_recording sentinel-manual
}

# A replica hangs while much is written: lag, then the Sentinels miss it, then it catches up.
sentinel_lag() {
	start_recording sentinel-lag --demo=sentinel
	await_well sentinel-lag
	local master replica
	master=$(demo_port master)
	replica=$(demo_port replica 2)
	let_pass 3
	"$BREAK" pause "$replica"
	for _ in 1 2 3 4 5 6 7 8; do
		head -c 300000 /dev/zero | "$BREAK" cli "$master" -x set load
		let_pass 1
	done
	await +sdown 120
	let_pass 2
	"$BREAK" resume "$replica"
	await -sdown 120
	let_pass 4
	end_recording sentinel-lag
}

# A quorum that differs, and later another address of the same name by hand on one Sentinel: a silent
# split brain, since nothing goes down.
sentinel_split() {
	pick_ports 7
	local port first
	for port in "${PORTS[@]:0:3}" "${PORTS[3]}"; do
		first=("replicaof 127.0.0.1 ${PORTS[0]}")
		[[ $port == "${PORTS[0]}" || $port == "${PORTS[3]}" ]] && first=()
		start_node "$port" "${first[@]}"
	done
	for port in "${PORTS[@]:4}"; do
		start_sentinel "$port" "${PORTS[0]}" 2 5000
	done
	for port in "${PORTS[@]:4}"; do
		wait_for 90 "Sentinel sees all" sentinel_is_settled "$port" 2 2 || bail "Sentinel $port sees all"
	done
	start_recording sentinel-split --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" \
		"127.0.0.1:${PORTS[4]}"
	await_well sentinel-split
	let_pass 3
	scli "${PORTS[6]}" sentinel set mymaster quorum 3 >/dev/null
	await +disagreement 60
	let_pass 3
	monitor "${PORTS[5]}" "${PORTS[3]}"
	await +disagreement 60 2
	let_pass 4
	monitor "${PORTS[5]}" "${PORTS[0]}"
	await -disagreement 60
	let_pass 3
	scli "${PORTS[6]}" sentinel set mymaster quorum 2 >/dev/null
	await -disagreement 60 2
	let_pass 3
	end_recording sentinel-split
	for port in "${PORTS[@]}"; do
		kill_node "$port"
	done
}

# monitor SENTINEL MASTER: mymaster is another one for it from now on.
monitor() {
	{
		scli "$1" sentinel remove mymaster
		scli "$1" sentinel monitor mymaster 127.0.0.1 "$2" 2
		scli "$1" sentinel set mymaster auth-pass "$PASSWORD" down-after-milliseconds 5000 \
			failover-timeout 10000
	} >/dev/null
}

# A master of a cluster is killed, its replica takes the slots, the old one comes back.
cluster_crash() {
	start_recording cluster-crash --demo=cluster
	await_well cluster-crash
	local master
	master=$(demo_port cluster-master)
	let_pass 4
	"$BREAK" kill "$master"
	await +node-fail 120
	await -cluster-down 120
	let_pass 4
	"$BREAK" start "$master"
	await -node-fail 120
	let_pass 5
	end_recording cluster-crash
}

# A replica between a master and another replica dies and comes back.
plain_chain() {
	pick_ports 4
	start_node "${PORTS[0]}"
	start_node "${PORTS[1]}" "replicaof 127.0.0.1 ${PORTS[0]}"
	start_node "${PORTS[2]}" "replicaof 127.0.0.1 ${PORTS[0]}"
	start_node "${PORTS[3]}" "replicaof 127.0.0.1 ${PORTS[1]}"
	wait_for 60 "the chain is whole" chain_is_whole || bail "the chain is whole"
	start_recording plain-chain --pass-file "$PASS_FILE" "127.0.0.1:${PORTS[0]}"
	await_well plain-chain
	let_pass 3
	kill_node "${PORTS[1]}"
	let_pass 4
	restart_node "${PORTS[1]}"
	wait_for 60 "the chain is whole again" chain_is_whole || bail "the chain is whole again"
	let_pass 3
	end_recording plain-chain
	local port
	for port in "${PORTS[@]}"; do
		kill_node "$port"
	done
}

chain_is_whole() {
	local port
	for port in "${PORTS[@]:1}"; do
		[ "$(info_field "$port" replication master_link_status)" = up ] || return 1
	done
}

# The demo's servers are Valkey's, where Redis is installed too: it takes the folder that comes first.
use_valkey() {
	local name path
	mkdir -p "$WORK/valkey"
	for name in valkey-server valkey-cli; do
		path=$(command -v "$name") || bail "$name is in PATH"
		ln -sf "$path" "$WORK/valkey/$name"
	done
	PATH=$WORK/valkey:$PATH
}

# The same crash with Valkey, shorter.
valkey_crash() {
	use_valkey
	start_recording valkey-crash --demo=sentinel
	await_well valkey-crash
	let_pass 3
	"$BREAK" kill "$(demo_port master)"
	await +failover-end 120
	let_pass 2
	end_recording valkey-crash
}

# CLUSTER FAILOVER at a replica of a cluster that is well.
valkey_cluster() {
	use_valkey
	start_recording valkey-cluster --demo=cluster
	await_well valkey-cluster
	let_pass 4
	wait_for 60 "a failover by hand" is_ok "$(demo_port cluster-replica)" cluster failover ||
		bail "a failover by hand"
	await +slots-moved 120
	let_pass 8 # until each node was asked for its CLUSTER NODES
	end_recording valkey-cluster
}

# Several deployments at once; then the cluster loses a master and the set a replica.
fleet() {
	start_recording fleet --demo=all
	await_well fleet
	local master replica
	master=$(demo_port cluster-master)
	replica=$(demo_port replica)
	let_pass 3
	"$BREAK" pause "$replica"
	let_pass 1
	"$BREAK" kill "$master"
	await +node-fail 120
	let_pass 2
	end_recording fleet
}

# An atomic migration of slots, slowed down. Valkey 9 has to be the redis-server of PATH.
migration() {
	pick_ports 6
	start_cluster "${PORTS[@]}"
	awk 'BEGIN { for (i = 0; i < 60000; i++) printf "SET filled:%d %d\r\n", i, i }' >"$WORK/fill"
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "${PORTS[0]}" --pipe <"$WORK/fill" >/dev/null 2>&1 # others' are refused
	cli "${PORTS[0]}" config set rdb-key-save-delay 1500 >/dev/null
	start_recording migration --pass-file "$PASS_FILE" "127.0.0.1:${PORTS[1]}"
	await_well migration
	let_pass 3
	cli "${PORTS[0]}" cluster migrateslots slotsrange 0 999 1500 1999 node "$(cli "${PORTS[1]}" cluster myid)" >/dev/null
	await -slot-migration 60
	let_pass 2
	end_recording migration
}

# Keys and load of each slot, which are asked for while a screen shows them. Valkey 8 or later.
heat() {
	pick_ports 6
	start_cluster "${PORTS[@]}"
	awk 'BEGIN { for (i = 0; i < 9000; i++) printf "SET {tag}:%d 1\r\n", i % 3000
		for (i = 0; i < 30000; i++) printf "SET filled:%d 1\r\n", i }' >"$WORK/fill"
	local port
	for port in "${PORTS[@]:0:3}"; do
		cli "$port" config set cluster-slot-stats-enabled yes >/dev/null
		REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$port" --pipe <"$WORK/fill" >/dev/null 2>&1
	done
	screen_redoubt 120x36 --interval 2 --record "$WORK/heat.rec" "127.0.0.1:${PORTS[0]}"
	wait_screen 'all slots served' && screen_keys 4 b && wait_screen 'slot [0-9]+ .* keys' || bail "keys by slot"
	for port in "${PORTS[@]:0:3}"; do
		REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$port" --pipe <"$WORK/fill" >/dev/null 2>&1
	done
	screen_keys b
	wait_screen 'of a core' 60 || bail "load by slot"
	let_pass 8
	screen_keys q
	wait_for 30 "redoubt ends" screen_ended
	install -m 644 "$WORK/heat.rec" "$OUT/heat.rec"
	pass "heat: $(stat -c %s "$OUT/heat.rec") bytes"
}

# One set with a wrong password, one whose user may not do what is needed, one that is well.
refused() {
	pick_ports 4
	start_node "${PORTS[0]}"
	start_node "${PORTS[1]}"
	start_node "${PORTS[2]}" "replicaof 127.0.0.1 ${PORTS[1]}"
	start_node "${PORTS[3]}"
	cli "${PORTS[1]}" acl setuser watcher on ">$PASSWORD" +ping +info +client >/dev/null
	cli "${PORTS[2]}" acl setuser watcher on ">$PASSWORD" +ping +role +client >/dev/null
	(umask 077 && echo nonsense >"$WORK/wrong")
	cat >"$WORK/refused.conf" <<-END
		[deployment orders]
		targets = 127.0.0.1:${PORTS[0]}
		pass-file = $WORK/wrong
		[deployment sessions]
		targets = 127.0.0.1:${PORTS[1]}
		user = watcher
		pass-file = $PASS_FILE
		[deployment cache]
		targets = 127.0.0.1:${PORTS[3]}
		pass-file = $PASS_FILE
	END
	start_recording refused -c "$WORK/refused.conf"
	let_pass 6
	end_recording refused
	local port
	for port in "${PORTS[@]}"; do
		kill_node "$port"
	done
}

# --- the drills that no recording above has ------------------------------------------------------------

# small_set: sets M, A, B and S; its master prefers B.
small_set() {
	local port
	pick_ports 6
	M=${PORTS[0]} A=${PORTS[1]} B=${PORTS[2]} S=("${PORTS[@]:3}")
	start_node "$M"
	start_node "$A" "replicaof 127.0.0.1 $M"
	start_node "$B" "replicaof 127.0.0.1 $M" "replica-priority 10"
	for port in "${S[@]}"; do start_sentinel "$port" "$M" 2 5000; done
	for port in "${S[@]}"; do
		wait_for 90 "Sentinel $port sees all" sentinel_is_settled "$port" 2 2 || bail "Sentinel $port sees all"
	done
	PASSWORD=$PASSWORD "$JUDGE" write plain orders "$M" "$A" "$B" >/dev/null 2>&1 </dev/null &
	OTHER_PIDS+=($!)
}

end_set() {
	local port
	for port in "${PORTS[@]}"; do [ -z "${NODE_PID[$port]:-}" ] || kill_node "$port"; done
}

# One after the other: memory full, a replica that cannot follow, a password that was changed on one node, and the
# master dies when two of three Sentinels are gone.
drills() {
	small_set
	start_recording drills --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" "127.0.0.1:${S[0]}"
	await_well drills
	let_pass 2
	cli "$M" config set maxmemory 1 >/dev/null
	await +writes-refused 60
	let_pass 3
	cli "$M" config set maxmemory 0 >/dev/null
	await -writes-refused 60
	cli "$A" config set masterauth wrong >/dev/null
	cli "$M" client kill type replica >/dev/null
	await +replica-stuck 60
	let_pass 3
	cli "$A" config set masterauth "$PASSWORD" >/dev/null
	await -replica-stuck 60
	let_pass 2
	cli "$A" config set requirepass another >/dev/null
	REDISCLI_AUTH=another "$REDIS_CLI" -p "$A" client kill type normal >/dev/null 2>&1
	await +link-lost 60
	let_pass 6
	REDISCLI_AUTH=another "$REDIS_CLI" -p "$A" config set requirepass "$PASSWORD" >/dev/null 2>&1
	await -link-lost 60
	let_pass 2
	kill_node "${S[1]}"
	kill_node "${S[2]}"
	await +sdown 60 3
	kill_node "$M"
	await +sdown 60 4
	let_pass 5
	end_recording drills
	end_set
}

# Opened 90 s after an outage, when all is well again.
after() {
	small_set
	kill_node "$M"
	wait_for 60 "another master" is_master_of "${S[0]}" "$B" || bail "another master"
	restart_node "$M"
	let_pass 90
	start_recording after --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" "127.0.0.1:${S[0]}"
	let_pass 6
	end_recording after
	end_set
}

is_master_of() {
	[ "$(sentinel_master "$1" | cut -d: -f2)" = "$2" ]
}

# Master and replica of one shard die.
shard() {
	pick_ports 6
	start_cluster "${PORTS[@]}"
	local id replica
	id=$(cli "${PORTS[0]}" cluster myid)
	replica=$(cli "${PORTS[1]}" cluster nodes | awk -v id="$id" '$4 == id { sub(/@.*/, "", $2); sub(/.*:/, "", $2); print $2 }')
	start_recording shard --pass-file "$PASS_FILE" "127.0.0.1:${PORTS[1]}"
	await_well shard
	let_pass 2
	kill_node "$replica"
	kill_node "${PORTS[0]}"
	await +cluster-down 60
	let_pass 5
	end_recording shard
	end_set
}

# A reshard that broke off: for more than ten minutes a slot is on its way from one master to the other.
open_slot() {
	pick_ports 2
	local port
	for port in "${PORTS[@]}"; do start_node "$port" "cluster-enabled yes" "cluster-config-file nodes.conf"; done
	cli "${PORTS[0]}" cluster addslotsrange 0 8191 >/dev/null
	cli "${PORTS[1]}" cluster addslotsrange 8192 16383 >/dev/null
	cli "${PORTS[0]}" cluster meet 127.0.0.1 "${PORTS[1]}" >/dev/null
	for port in "${PORTS[@]}"; do
		wait_for 60 "$port sees both" is_covered "$port" || bail "$port sees both"
	done
	cli "${PORTS[0]}" cluster setslot 42 migrating "$(cli "${PORTS[1]}" cluster myid)" >/dev/null
	start_recording open-slot --interval 30 --pass-file "$PASS_FILE" "127.0.0.1:${PORTS[0]}"
	let_pass 640
	end_recording open-slot
	end_set
}

# The screen Load is open while the client "report" sends KEYS. Valkey 9 or later.
slow() {
	pick_ports 5
	local master=${PORTS[0]} port command clients=()
	start_node "$master" "enable-debug-command yes"
	cli "$master" debug populate 300000 session 8 >/dev/null
	start_node "${PORTS[1]}" "replicaof 127.0.0.1 $master"
	wait_for 60 "the replica has it all" has_link "${PORTS[1]}" || bail "the replica has it all"
	cli "$master" slowlog reset >/dev/null
	for port in "${PORTS[@]:2}"; do start_sentinel "$port" "$master" 2 5000; done
	for port in "${PORTS[@]:2}"; do
		wait_for 60 "Sentinel $port sees all" sentinel_is_settled "$port" 1 2 || bail "Sentinel $port sees all"
	done
	for command in "GET page:1" "SET cart:7 x" "HGET user:17 name"; do
		sends shop-web 0.03 "$command"
		clients+=($!)
	done
	screen_redoubt 120x36 --record "$WORK/slow.rec" "127.0.0.1:${PORTS[2]}"
	wait_screen 'clients can write' || bail "all is well at first"
	screen_keys L
	wait_screen 'is not slow' || bail "the screen Load"
	let_pass 8
	sends report 0.05 'KEYS session:*:open'
	clients+=($!)
	wait_screen 'KEYS from (client )?report' 20 || bail "the client is named"
	let_pass 14
	screen_keys q
	wait_for 30 "redoubt ends" screen_ended
	kill "${clients[@]}"
	install -m 644 "$WORK/slow.rec" "$OUT/slow.rec"
	pass "slow: $(stat -c %s "$OUT/slow.rec") bytes"
}

# A rolling restart: both replicas are restarted, the first one loses a setting, and the master's move is next.
roll() {
	small_set
	cli "$A" config set maxmemory 12gb >/dev/null
	screen_redoubt 120x36 --record "$WORK/roll.rec" "127.0.0.1:${S[0]}"
	wait_screen 'clients can write' || bail "all is well at first"
	type_line roll
	local port
	for _ in 1 2; do
		wait_screen 'now +restart [0-9]+' 60 || bail "a replica is next"
		let_pass 3
		port=$(screen_text | sed -n 's/.*now  *restart \([0-9]*\).*/\1/p')
		kill_node "$port"
		let_pass 3
		restart_node "$port"
		wait_screen "$port .*back after" 60 || bail "it is back"
	done
	let_pass 4
	screen_keys q
	wait_for 30 "redoubt ends" screen_ended
	install -m 644 "$WORK/roll.rec" "$OUT/roll.rec"
	pass "roll: $(stat -c %s "$OUT/roll.rec") bytes"
	end_set
}

# Named nodes, and a client endpoint that stays at the old master after a switchover.
endpoint() {
	small_set
	printf '127.0.0.1:%s name=%s host=%s\n' "$M" cache-0 worker-1 "$A" cache-1 worker-2 "$B" cache-2 worker-3 >"$WORK/nodes"
	start_recording endpoint --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --nodes-file "$WORK/nodes" \
		--endpoint cache.shop.svc:6379 --map "cache.shop.svc:6379=127.0.0.1:$M" "127.0.0.1:${S[0]}"
	await_well endpoint
	let_pass 3
	redoubt --switchover mymaster --yes "127.0.0.1:${S[0]}" >/dev/null || bail "the switchover succeeds"
	await +endpoint-wrong 60
	let_pass 6
	end_recording endpoint
	end_set
}

# Facts that no server sends: labels, changed targets, a note, a rolling restart, an acknowledgement and a failing on-alert.
operator() {
	small_set
	printf '127.0.0.1:%s name=%s target=yes\n' "$M" cache-0 "$A" cache-1 "$B" cache-2 >"$WORK/nodes"
	printf '[alerts]\non-alert = /bin/false\nwarning-for-seconds = 3\n' >"$WORK/alerts.conf"
	screen_redoubt 120x36 -c "$WORK/alerts.conf" --record "$WORK/operator.rec" --log "$WORK/log" --nodes-file "$WORK/nodes" \
		"127.0.0.1:${S[0]}"
	wait_screen 'clients can write' || bail "all is well at first"
	type_line 'note kernel update'
	type_line roll
	sed -i '3s/ target=yes//' "$WORK/nodes"
	kill_node "$A"
	wait_for 120 "on-alert fails" grep -q on-alert "$WORK/log" || bail "on-alert fails"
	type_line 'ack 30m'
	let_pass 2
	screen_keys q
	wait_for 30 "redoubt ends" screen_ended
	install -m 644 "$WORK/operator.rec" "$OUT/operator.rec"
	pass "operator: $(stat -c %s "$OUT/operator.rec") bytes"
	end_set
}

# The sample of format 6: every data node dies, the operator declares one gone, and the master returns.
outage() {
	local name=${1:-outage} answer=${2:-gone}
	small_set
	screen_redoubt 120x36 --record "$WORK/$name.rec" "127.0.0.1:${S[0]}"
	await_well outage
	local port
	for port in "$A" "$B" "$M"; do kill_node "$port"; done
	wait_screen 'NO MASTER' 60 || bail "the master is down"
	type_line "answer 127.0.0.1:$B $answer"
	wait_screen 'Answer for the recovery plan' || bail "the dialog opens"
	let_pass 2
	screen_keys "$answer"
	let_pass 2
	screen_keys Enter
	wait_screen 'recorded: ' || bail "the answer is recorded"
	restart_node "$M"
	let_pass 4
	screen_keys q
	wait_for 30 "redoubt ends" screen_ended
	install -m 644 "$WORK/$name.rec" "$OUT/$name.rec"
	pass "$name: $(stat -c %s "$OUT/$name.rec") bytes"
	end_set
}

# The sample of format 7.
discarded() {
	outage discarded discard
}

# The sample of format 11: a lost replica returns at another port, as a master with a Sentinel of its own.
# The operator answers that the two deployments are one.
stray() {
	local stray sentinel
	small_set
	free_ports 2
	stray=${PORTS[0]} sentinel=${PORTS[1]}
	kill_node "$A"
	start_node "$stray"
	start_sentinel "$sentinel" "$stray" 2 5000
	screen_redoubt 120x36 --record "$WORK/stray.rec" "127.0.0.1:${S[0]}" "127.0.0.1:$sentinel"
	wait_screen 'are one deployment' 60 || bail "the plan asks"
	let_pass 2
	type_line 'answer same'
	wait_screen 'Answer for the recovery plan' || bail "the dialog opens"
	let_pass 2
	screen_keys same
	let_pass 1
	screen_keys Enter
	wait_screen 'SPLIT BRAIN' || bail "they are one deployment"
	let_pass 3
	screen_keys q
	wait_for 30 "redoubt ends" screen_ended
	install -m 644 "$WORK/stray.rec" "$OUT/stray.rec"
	pass "stray: $(stat -c %s "$OUT/stray.rec") bytes"
	kill_all_nodes
}

# The sample of format 9: a Sentinel that is a target is removed, and returns.
retired() {
	local port
	small_set
	start_recording retired --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" "127.0.0.1:${S[0]}"
	await_well retired
	kill_node "${S[0]}"
	await +sdown 60
	for port in "${S[@]:1}"; do scli "$port" sentinel reset '*' >/dev/null; done
	await -node 60
	let_pass 3
	launch_node "${S[0]}" --sentinel
	let_pass 6
	end_recording retired
	end_set
}

has_link() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}

# sends NAME PAUSE COMMAND: to $master again and again, for a minute at most.
sends() {
	REDISCLI_AUTH=$PASSWORD timeout --foreground 60 "$REDIS_CLI" -p "$master" >/dev/null 2>&1 < <(
		echo "CLIENT SETNAME $1"
		while echo "$3"; do sleep "$2"; done
	) &
}

is_covered() {
	[[ $(cli "$1" cluster info) == *cluster_state:ok* ]]
}

# --- separate hosts, with the same ports on each ---------------------------------------------------

# at_host N PORT COMMAND...
at_host() {
	"$REDIS_CLI" -h "${IPS[$1]}" -p "$2" "${@:3}"
}

# host_says REGEX N PORT COMMAND...
host_says() {
	[[ $(at_host "${@:2}") =~ $1 ]]
}

# start_at N PORT LINE...
start_at() {
	local mode=()
	[ "$2" != 26379 ] || mode=(--sentinel)
	rm -rf "${WORK:?}/$1-$2" && mkdir "$WORK/$1-$2"
	printf '%s\n' "port $2" "bind ${IPS[$1]}" "bind-source-addr ${IPS[$1]}" "protected-mode no" "${@:3}" \
		"$(bus_conf "${@:3}")" >"$WORK/$1-$2/node.conf"
	launch_node "$1-$2" "${mode[@]}"
	wait_for 30 "${IPS[$1]} answers" host_says PONG "$1" "$2" ping || bail "a server starts"
}

make_hosts() {
	local n
	mkdir -p "$WORK/hosts"
	for n in "${!NODE_PID[@]}"; do kill_node "$n"; done
	for n in 0 1 2; do
		ip address replace "${IPS[n]}" dev lo
		echo "${IPS[n]} ${HOST_NAMES[n]:-${NAMES[n]}}"
	done >"$WORK/hosts/file"
	mount --bind "$WORK/hosts/file" /etc/hosts || bail "the hosts file is replaced"
}

# A server and a Sentinel on each host.
start_on_hosts() {
	local n follows=()
	make_hosts
	for n in 0 1 2; do
		start_at $n 6379 "replica-announce-ip ${NAMES[n]}" "${follows[@]}"
		follows=("replicaof ${NAMES[0]} 6379")
	done
	wait_for 60 "the replicas are in sync" host_says 'online.*online' 0 6379 info replication
	for n in 0 1 2; do
		start_at $n 26379 "sentinel resolve-hostnames yes" "sentinel announce-hostnames yes" "sentinel announce-ip ${NAMES[n]}" \
			"sentinel monitor mymaster ${NAMES[0]} 6379 2" "sentinel down-after-milliseconds mymaster 5000"
	done
	for n in 0 1 2; do wait_for 60 "the Sentinels meet" host_says 'OK 3' $n 26379 sentinel ckquorum mymaster; done
}

# host_fails NAME: a replica lags, then the master and its Sentinel are killed.
host_fails() {
	start_on_hosts
	start_recording "$1" "[${NAMES[1]}]:26379"
	await_well "$1"
	at_host 0 6379 -r 120 -i 0.1 set session "$(printf %012000d 0)" >/dev/null &
	let_pass 6
	at_host 2 6379 client pause 4000 write >/dev/null
	wait $!
	kill_node 0-6379
	kill_node 0-26379
	await +failover-end 120
	let_pass 8
	end_recording "$1"
}

hosts_kubernetes() {
	IPS=(10.77.11.104 10.77.12.217 10.77.13.35)
	NAMES=(sessions-redis-node-{0,1,2}.sessions-redis-headless.payments.svc.cluster.local)
	host_fails hosts/kubernetes
}

# The sample of format 10: the servers announce addresses, whose names are in the hosts file.
hosts_named() {
	local HOST_NAMES=(redis-{1,2,3}.dc1.example.com)
	IPS=(10.77.11.104 10.77.12.217 10.77.13.35)
	NAMES=("${IPS[@]}")
	host_fails hosts/named
}

# The sample of format 13: a Sentinel that is down is a target by its short name. The second key frame has peaks.
hosts_alias() {
	local HOST_NAMES=("redis-1.example.com redis-1" "redis-2.example.com redis-2" "redis-3.example.com redis-3")
	IPS=(10.77.11.104 10.77.12.217 10.77.13.35)
	NAMES=(redis-{1,2,3}.example.com)
	start_on_hosts
	kill_node 0-26379
	start_recording hosts/alias --interval 2 redis-{1,2,3}:26379
	let_pass 65
	end_recording hosts/alias
}

hosts_ipv6() {
	IPS=(2001:db8:77:11:5054:ff:fe3a:104 2001:db8:77:12:5054:ff:fe91:217 2001:db8:77:13:5054:ff:fe0c:35)
	NAMES=("${IPS[@]}")
	host_fails hosts/ipv6
}

# A cluster loses a host, with a master and the replica of another one.
hosts_ipv4() {
	local n port
	IPS=(10.177.211.104 10.177.212.217 10.177.213.135)
	NAMES=("${IPS[@]}")
	make_hosts
	for n in 0 1 2; do
		for port in 6379 6380; do start_at $n $port "cluster-enabled yes" "cluster-node-timeout 5000" "repl-ping-replica-period 1"; done
	done
	"$REDIS_CLI" --cluster create "${IPS[@]/%/:6379}" "${IPS[@]/%/:6380}" --cluster-replicas 1 --cluster-yes >/dev/null
	for n in 0 1 2; do wait_for 60 "the replicas are in sync" host_says online $n 6379 info replication; done
	start_recording hosts/ipv4 "${IPS[1]}:6379"
	await_well hosts/ipv4
	let_pass 4
	kill_node 0-6379
	kill_node 0-6380
	await +slots-moved 120
	let_pass 6
	end_recording hosts/ipv4
}

if [ $# -eq 0 ]; then
	set -- sentinel-crash sentinel-manual sentinel-lag sentinel-split cluster-crash plain-chain fleet refused \
		valkey-crash valkey-cluster drills after shard kept roll endpoint operator outage
fi
for name; do
	case $name in
	sentinel-crash | sentinel-manual | sentinel-lag | sentinel-split | cluster-crash | plain-chain | fleet | refused | \
		valkey-crash | valkey-cluster | drills | after | shard | migration | heat | open-slot | kept | slow | roll | endpoint | operator | outage | discarded | retired | stray | unread)
		"${name//-/_}"
		;;
	hosts/kubernetes | hosts/named | hosts/alias | hosts/ipv4 | hosts/ipv6) "${name/\//_}" ;;
	*) bail "there is no recording $name" ;;
	esac
done
finish
