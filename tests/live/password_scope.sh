#!/bin/bash
# A password goes only where the operator sent it. Each server's ACL LOG shows whether it got a wrong one.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh

# The default ports are free here.
. "$(dirname "$0")/containers/namespace.sh" --net
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "Sentinels have an ACL LOG from Redis 6.2 on"
[ -n "${REDOUBT_IN_NAMESPACE:-}" ] || skip_all "no network namespace here"
ip link set lo up || skip_all "no loopback interface here"
command -v tmux >/dev/null || skip_all "no tmux here"

M=6379 R=6380 S=26379 PEER=26380 OTHER=7000 OTHER_REPLICA=7001
DATA=$PASSWORD EXPORTED=exported-secret
start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M" 'rename-command RESET ""' # as before Redis 6.2
PASSWORD=$EXPORTED start_node "$OTHER"
PASSWORD=$EXPORTED start_node "$OTHER_REPLICA" "replicaof 127.0.0.1 $OTHER"
wait_for 30 "the replica is linked" cluster_is_linked "$R"
PASSWORD=$EXPORTED wait_for 30 "the other replica is linked" cluster_is_linked "$OTHER_REPLICA"

start_sentinels() {
	for port in "$S" "$PEER"; do start_sentinel "$port" "$M" 2 30000; done
	sentinels_hurry "$S" "$PEER"
	for port in "$S" "$PEER"; do wait_for 60 "the Sentinels have met" sentinel_is_settled "$port" 1 1; done
}

# Prints the number of refused logins at each data node and Sentinel, and resets them.
refusals() {
	local port ask
	for port in "$M" "$R" "$S" "$PEER"; do
		ask=cli
		[ "$port" -lt "$S" ] || ask=scli
		"$ask" "$port" --user default acl log | awk 'last == "count" { sum += $0 } { last = $0 } END { print sum + 0 }'
		"$ask" "$port" --user default acl log reset >/dev/null
	done | paste -sd' '
}

# look [VARIABLE=VALUE]... -- ARGUMENT...: prints the number of servers that are up, and the refusals.
look() {
	local variables=()
	while [ "$1" != -- ]; do variables+=("$1") && shift; done
	env "${variables[@]}" timeout 60 "$REDOUBT" -c /dev/null --once --format json "${@:2}" >"$WORK/out" 2>"$WORK/err" </dev/null
	echo "$(jq -s '[.. | objects | select(.status? == "up" and .addr) | .addr] | unique | length' "$WORK/out") up; $(refusals)"
}

ALL="4 up; 0 0 0 0"
start_sentinels
BOTH=("REDISCLI_AUTH=$EXPORTED" "REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD")
equal "a data node's URI replaces the exported password" "$ALL" "$(look "${BOTH[@]}" -- "redis://:$DATA@127.0.0.1:$M")"
equal "also if it is refused" "0 up; 1 0 0 0" "$(look "${BOTH[@]}" -- "redis://:outdated@127.0.0.1:$M")"
# The targets differ, so the first one's replica gets no password.
equal "another target's deployment keeps the exported one" "5 up; 0 0 0 0" \
	"$(look "${BOTH[@]}" -- "redis://:$DATA@127.0.0.1:$M" "127.0.0.1:$OTHER")"
equal "a Sentinel's URI leaves the exported password to the data nodes" "$ALL" \
	"$(look "REDISCLI_AUTH=$DATA" -- "redis://:$SENTINEL_PASSWORD@127.0.0.1:$S")"
equal "and to an endpoint, and replaces the Sentinels' exported one" "$ALL" \
	"$(look "REDISCLI_AUTH=$DATA" "REDOUBT_SENTINEL_AUTH=$EXPORTED" -- --endpoint "localhost:$M" "redis://:$SENTINEL_PASSWORD@127.0.0.1:$S")"
equal "a connection string has the data nodes' password" "$ALL" \
	"$(look "REDISCLI_AUTH=$EXPORTED" -- --sentinel-pass-file "$SENTINEL_PASS_FILE" "redis+sentinel://:$DATA@127.0.0.1/mymaster/0")"
equal "which a Sentinel with an exported one does not get" "$ALL" \
	"$(look "${BOTH[@]}" -- "127.0.0.1:$S,serviceName=mymaster,password=$DATA")"

ONCE="0 up; 0 0 1 0"
equal "a Sentinel that refuses its password gets no other" "$ONCE" \
	"$(look "REDISCLI_AUTH=$DATA" REDOUBT_SENTINEL_AUTH=outdated -- "127.0.0.1:$S")"
equal "nor after its URI's" "$ONCE" "$(look "${BOTH[@]}" -- --pass-file "$PASS_FILE" "redis://:outdated@127.0.0.1:$S")"
equal "a data node does not get the Sentinels'" "0 up; 1 0 0 0" "$(look "${BOTH[@]}" -- "127.0.0.1:$M")"
if [[ $("$REDIS_CLI" -p "$R" reset) == NOAUTH* ]]; then
	skip "one without RESET: before a login, Valkey does not show which commands it lacks"
else
	equal "one without RESET is not taken for a Sentinel" "$ALL" \
		"$(look "REDISCLI_AUTH=$DATA" "REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD" -- "127.0.0.1:$R")"
fi
if can_serve; then
	timeout --foreground 2 "$REDOUBT" --serve=127.0.0.1:9000 --pass-file "$PASS_FILE" --sentinel-pass-file "$WORK/missing" \
		"127.0.0.1:$M" "127.0.0.1:$S" >/dev/null 2>&1 </dev/null
	equal "nor does a Sentinel whose password file is missing get another" "124 0 0 0 0" "$? $(refusals)"
fi
equal "without a target, port 26379 gets the Sentinels' password" "$ALL" \
	"$(look "REDISCLI_AUTH=$DATA" "REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD" --)"
equal "but not one that port 6379 refuses" "0 up; 1 0 0 0" "$(look "REDISCLI_AUTH=$EXPORTED" --)"
check "and a script is told so" grep -q "26379 needs a password" "$WORK/err"

# --- the Sentinels watch other servers than port 6379 ---
for port in "$S" "$PEER"; do kill_node "$port"; done
PASSWORD=$EXPORTED start_sentinel "$S" "$OTHER" 1 30000
wait_for 60 "the Sentinel knows the replica" sentinel_is_settled "$S" 1 0
other_refusals() { PASSWORD=$EXPORTED cli "$OTHER" acl log | grep -c '^count$'; }
PASSWORD=$EXPORTED cli "$OTHER" acl log reset >/dev/null
REDISCLI_AUTH=$DATA REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD timeout 60 "$REDOUBT" -c /dev/null --once >"$WORK/out" </dev/null
equal "the servers of a Sentinel that port 6379 does not announce get no password" 0 "$(other_refusals)"
pause_node "$M"
REDISCLI_AUTH=$DATA REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD timeout 60 "$REDOUBT" -c /dev/null --once >/dev/null </dev/null
resume_node "$M"
equal "nor while port 6379 hangs" 0 "$(other_refusals)"
check "a script is told to name one" grep -q "name it as a target" "$WORK/out"
screen_start 80x24 env "REDISCLI_AUTH=$EXPORTED" "REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD" "$REDOUBT" -c /dev/null --no-history
check "the dashboard asks for them" wait_screen "Enter alone tries the password" 30
screen_keys Enter
has_logged_in() { PASSWORD=$EXPORTED cli "$OTHER" client list | grep -q "cmd=info.* user=default" && wait_screen "failover ok" 1; }
wait_check 30 "and sends it after one key" has_logged_in
screen_stop
# After a restart, the Sentinel knows the address of the local server, but not yet its run id.
ip address add 192.0.2.1/32 dev lo
scli "$S" sentinel monitor local 192.0.2.1 "$M" 1 >/dev/null
REDISCLI_AUTH=$DATA REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD timeout 60 "$REDOUBT" -c /dev/null --once >/dev/null </dev/null
equal "the servers of one that lists this host's address get the password" 1 "$(other_refusals)"
kill_node "$S"
start_sentinels
refusals >/dev/null

# --- one password for all, and no target ---
for port in "$S" "$PEER"; do kill_node "$port"; done
SENTINEL_PASSWORD=$DATA SENTINEL_SECRETS=("requirepass $DATA")
start_sentinels
equal "a Sentinel that a data node announces gets its password" "$ALL" "$(look "REDISCLI_AUTH=$DATA" --)"
equal "without a message, except about the wait for the announcement" 0 "$(grep -vc '(waited ' "$WORK/err")"
equal "so does one in a connection string, beside an exported password" "$ALL" \
	"$(look "REDISCLI_AUTH=$EXPORTED" -- "127.0.0.1:$S,serviceName=mymaster,password=$DATA")"
for port in "$S" "$PEER"; do scli "$port" acl setuser default nopass >/dev/null; done
equal "the URI of a Sentinel that needs none has the data nodes' password" "$ALL" \
	"$(look "REDISCLI_AUTH=$EXPORTED" -- "redis://:$DATA@127.0.0.1:$S")"
equal "such a Sentinel stays the default target" "$ALL" "$(look "REDISCLI_AUTH=$DATA" --)"
pause_node "$M"
REDISCLI_AUTH=$DATA timeout 60 "$REDOUBT" -c /dev/null --once --format json >"$WORK/out" </dev/null
resume_node "$M"
equal "its servers get the password while port 6379 hangs" up \
	"$(jq -r --arg addr "127.0.0.1:$R" '.deployments[0].nodes[] | select(.addr == $addr) | .status' "$WORK/out")"
for port in "$S" "$PEER"; do scli "$port" --user default acl setuser default ">$DATA" >/dev/null; done
kill_node "$M"
REDISCLI_AUTH=$DATA timeout 60 "$REDOUBT" -c /dev/null --once >"$WORK/out" </dev/null
equal "without a data node on port 6379, a script is told to name the Sentinel" "3 1" "$? $(grep -c "name it as a target" "$WORK/out")"
screen_start 80x24 env "REDISCLI_AUTH=$DATA" "$REDOUBT" -c /dev/null --no-history
check "the dashboard asks" wait_screen "Enter alone tries the password" 30
screen_keys Enter
check "and connects after one key" wait_screen "2/2 sentinels" 30
screen_stop
finish
