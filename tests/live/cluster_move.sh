#!/bin/bash
# Moves a shard while clients are blocked at its master: they go on waiting at the new one, and see no error. A user who may
# only fail over can still move it, but then blocked clients see an error.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"

free_ports 6
start_cluster "${PORTS[@]}"
A=${PORTS[0]}
KEY="{$(for i in {1..200}; do [ "$(cli "$A" cluster keyslot "$i")" -ge 5461 ] || { echo "$i" && break; }; done)}"
HEIR=$(cli "$A" cluster nodes | awk -v id="$(cli "$A" cluster myid)" '$4 == id { sub(/@.*/, "", $2); sub(/.*:/, "", $2); print $2 }')
cli "$A" xgroup create "$KEY:stream" group '$' mkstream >/dev/null

# client NAME PORT COMMAND...: follows redirections. Its answer goes to NAME.
declare -A CLIENT
client() {
	local name=$1 port=$2
	shift 2
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -c -h 127.0.0.1 -p "$port" "$@" >"$WORK/$name" 2>&1 </dev/null
}

# waiting_client NAME PORT COMMAND...: runs client in the background, and again if its connection is closed, as libraries
# do.
waiting_client() {
	{ until client "$@"; do :; done; } &
	CLIENT[$1]=$!
	OTHER_PIDS+=($!)
}

# block PORT: two clients wait for something there.
block() {
	waiting_client blpop "$1" blpop "$KEY:list" 0
	waiting_client xreadgroup "$1" xreadgroup group group consumer block 0 streams "$KEY:stream" '>'
	wait_for 30 "two are blocked" blocked_at "$1" 2
}

blocked_at() {
	[ "$(info_field "$1" clients blocked_clients)" = "$2" ]
}

# feed PORT: adds what both clients wait for.
feed() {
	cli "$1" rpush "$KEY:list" element >/dev/null
	cli "$1" xadd "$KEY:stream" '*' field entry >/dev/null
	wait_for 30 "BLPOP ends" is_gone "${CLIENT[blpop]}"
	wait_for 30 "XREADGROUP ends" is_gone "${CLIENT[xreadgroup]}"
}

# move FROM TO OPTION...
move() {
	local from=$1 to=$2
	shift 2
	timeout 120 "$REDOUBT" "$@" --switchover "127.0.0.1:$from" --yes "127.0.0.1:${PORTS[1]}" >"$WORK/steps" 2>&1 </dev/null || {
		cat "$WORK/steps"
		return 1
	}
	[ "$(info_field "$to" replication role)" = master ]
}

follows() {
	[ "$(info_field "$1" replication master_port)" = "$2" ] && cluster_is_linked "$1"
}

if command -v tmux >/dev/null; then
	# shellcheck source=actions/dialog.sh
	. "$SRC/tests/live/actions/dialog.sh"
	screen_redoubt 140x60 "127.0.0.1:$A"
	wait_node "$HEIR" replica
	select_node "$HEIR"
	check "x cancels a switchover that still waits" cancel_switchover "127.0.0.1:$HEIR"
	check "the roles are the same" follows "$HEIR" "$A"
fi

# --- nobody sees an error ----------------------------------------------------------------------------

block "$A"
if server_has 700; then
	client ssubscribe "$A" ssubscribe "$KEY:channel" &
	CLIENT[ssubscribe]=$!
	OTHER_PIDS+=($!)
	wait_for 30 "one listens" grep -q "$KEY:channel" "$WORK/ssubscribe"
fi
check "the shard is moved" move "$A" "$HEIR" --pass-file "$PASS_FILE"
wait_check 30 "whoever was blocked waits at the new master" blocked_at "$HEIR" 2
feed "$HEIR"
check "BLPOP gets what it waited for" grep -q element "$WORK/blpop"
check "XREADGROUP, too" grep -q entry "$WORK/xreadgroup"
equal "neither was told UNBLOCKED" 0 "$(cat "$WORK/blpop" "$WORK/xreadgroup" | grep -c UNBLOCKED)"
if server_has 700; then
	check "whoever was unsubscribed is disconnected" wait_for 30 "it ends" is_gone "${CLIENT[ssubscribe]}"
fi

# --- without the permissions -------------------------------------------------------------------------

for port in "${PORTS[@]}"; do
	cli "$port" acl setuser operator on ">$PASSWORD" +ping +info +role '+cluster|info' '+cluster|nodes' \
		'+cluster|failover' '+client|list' '+config|get' >/dev/null
done
wait_for 60 "the old master follows" follows "$A" "$HEIR"
block "$HEIR"
check "who may only fail over moves it back" move "$HEIR" "$A" --user operator --pass-file "$PASS_FILE"
if [[ $("$REDIS_SERVER" --version) == *alkey* ]] && server_has 900; then
	skip "Valkey 9 redirects whoever is blocked"
else
	check "with a warning of what clients see" grep -q 'the error UNBLOCKED' "$WORK/steps"
fi
feed "$A"
finish
