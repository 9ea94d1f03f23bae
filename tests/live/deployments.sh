#!/bin/bash
# The set-ups of docs/getting-started.md, as it has them: its lines are run, and the services of the compose files.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh

# The ports of the page are free here, and the addresses are nobody's.
. "$(dirname "$0")/containers/namespace.sh" --net --mount
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/containers/far.sh"
. "$(dirname "$0")/containers/compose.sh"
PAGE=$SRC/docs/getting-started.md

# block HEADING NUMBER: the lines of that example below it.
block() {
	awk -v heading="### $1" -v number="$2" '/^##+ / { here = $0 == heading; count = 0 }
		/^```/ { inside = !inside; count += inside; next } here && inside && count == number' "$PAGE"
}

SET="Sentinel in containers"
CLUSTER="A cluster in containers"

# The passwords are those that the page has one make.
(cd "$WORK" && eval "$(block "$SET" 1 | grep openssl)")
. "$WORK/.env"
PASSWORD=$REDISCLI_AUTH SENTINEL_PASSWORD=$REDOUBT_SENTINEL_AUTH
echo "$PASSWORD" >"$PASS_FILE"
unset REDISCLI_AUTH REDOUBT_SENTINEL_AUTH
equal "the file with the passwords is private" "600 41" "$(stat -c %a "$WORK/.env") $(wc -c <"$PASS_FILE")"

# watched HEADING: the snapshot that the page's redoubt command gives.
watched() {
	(
		redoubt() { "$REDOUBT" -c /dev/null --once --format json "$@"; }
		cd "$WORK" && eval "$(for i in 1 2 3; do block "$1" "$i"; done | grep -E '^(redoubt|set -a)')"
	)
}
sees() { # HEADING FILTER
	watched "$1" | jq -r "$2"
}
EVERYBODY='.deployments | map("\(.health): \([.nodes[] | select(.status == "up")] | length) of \(.nodes | length) up") | join(", ")'
MASTERS='[.deployments[].nodes[] | select(.role == "master" and .status == "up") | .addr] | join(" ")'
has_masters() { # HEADING REGEX
	sees "$1" "$MASTERS" | grep -Exq "$2"
}

if docker compose version >/dev/null 2>&1; then COMPOSE=(docker compose); else COMPOSE=(docker-compose); fi
if "${COMPOSE[@]}" version >/dev/null 2>&1; then
	for file in "$SRC"/contrib/compose/*.yaml; do
		check "compose takes $(basename "$file")" "${COMPOSE[@]}" --env-file "$WORK/.env" -f "$file" config -q
	done
else
	skip "compose takes its files: no docker compose here"
fi

# --- a Sentinel set in containers --------------------------------------------------------------------

compose_up "$SRC/contrib/compose/sentinel.yaml" 172.30.0.1
wait_equal 60 "all seven are seen through their ports" "ok: 7 of 7 up" sees "$SET" "$EVERYBODY"
FINDINGS='[.. | .findings? | arrays[]] | length'
wait_equal 60 "the doctor has nothing to say" 0 sees "$SET" "$FINDINGS"
kill_node redis-1
wait_check 180 "the master is killed: another one takes over" has_masters "$SET" '172.30.0.1[234]:6379'
compose_start redis-1
refuses_writes() { inside redis-1 redis-cli -a "$PASSWORD" set key value 2>&1 | grep -E 'NOREPLICAS|READONLY'; }
wait_check 60 "it comes back and takes no writes" refuses_writes
equal "so no loss of data is told" false "$(sees "$SET" 'any(.deployments[].alerts[]; .id == "data-loss")')"
wait_equal 90 "and becomes a replica" "ok: 7 of 7 up" sees "$SET" "$EVERYBODY"
wait_check 60 "which it is by its file, too" file_names_master "$WORK/redis-1/redis.conf" '172.30.0.1[234]' 6379
for name in redis-{1..4} sentinel-{1..3}; do kill_node "$name"; done

# --- a cluster in containers -------------------------------------------------------------------------

# The recipe is for Redis 7, which would reject the line that Redis 8.12 needs.
sed "s/^\( *\)cluster-enabled yes/&\n\1$(bus_conf "cluster-enabled yes")/" "$SRC/contrib/compose/cluster.yaml" >"$WORK/cluster.yaml"
compose_up "$WORK/cluster.yaml" 172.30.1.1
wait_equal 90 "a cluster is made, and all six are seen" "ok: 6 of 6 up" sees "$CLUSTER" "$EVERYBODY"
# All slots are served before the first replica follows anybody.
REPLICAS='.deployments[0] | "\(.health), \([.nodes[] | select(.role == "replica")] | length)"'
wait_equal 60 "three of them are replicas, and have their data" "ok, 3" sees "$CLUSTER" "$REPLICAS"
wait_equal 60 "of which the doctor has nothing to say" 0 sees "$CLUSTER" "$FINDINGS"
kill_node node-1
wait_check 120 "a master is killed: its replica takes over" has_masters "$CLUSTER" '(172.30.1.1[2-6]:6379 ?){3}'
takes_writes() { # b is in a slot of node-1
	inside node-2 redis-cli -c -a "$PASSWORD" set b 1 2>&1 | grep -qx OK
}
wait_check 60 "and takes writes, while the old one is down" takes_writes
compose_start node-1
wait_equal 60 "and it comes back" "ok: 6 of 6 up" sees "$CLUSTER" "$EVERYBODY"
compose_start create
wait_for 60 "the second start" is_gone "${NODE_PID[create]}"
check "a second start leaves the cluster alone" eval '! grep -i err "$WORK/create/out"'
for name in node-{1..6}; do kill_node "$name"; done

# --- servers with the lines of the page ----------------------------------------------------------------

# start_at NAME ADDRESS LINE...: in the folder of that name; a Sentinel if it is called so.
start_at() {
	local options=()
	[ "$1" != sentinel ] || options=(--sentinel)
	ip address add "$2/32" dev lo 2>/dev/null
	mkdir -p "$WORK/$1"
	printf '%s\n' "bind $2" "$(source_conf "$2")" "${@:3}" >"$WORK/$1/node.conf"
	launch_node "$1" "${options[@]}"
}
DATA=("requirepass $PASSWORD" "masterauth $PASSWORD")

check "authority and certificate are made" eval 'block TLS 1 >"$WORK/certificates" && (cd "$WORK" && sh -e ./certificates)'
for name in secure-1 secure-2 sentinel; do mkdir -p "$WORK/$name" && cp "$WORK"/{ca.crt,redis.crt,redis.key} "$WORK/$name"; done
# Here the files are in the servers' own folders.
settings() {
	block TLS 2 | sed 's|/etc/redis/||'
}
start_at secure-1 10.0.0.1 "${DATA[@]}" "$(settings)"
start_at secure-2 10.0.0.2 "${DATA[@]}" "$(settings)" "replicaof 10.0.0.1 6379"
start_at sentinel 10.0.0.1 "$(settings | sed 's/^tls-port.*/tls-port 26379/')" "requirepass $SENTINEL_PASSWORD" \
	"sentinel monitor mymaster 10.0.0.1 6379 1" "sentinel auth-pass mymaster $PASSWORD"
REDISCLI_AUTH=$PASSWORD REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD \
	wait_equal 60 "with TLS all three are seen" 3 sees TLS '[.deployments[].nodes[] | select(.status == "up")] | length'

QUEUE=$(block "A task queue's broker" 1)
start_at queue-1 10.0.1.1 "${DATA[@]}" "$QUEUE"
start_at queue-2 10.0.1.2 "${DATA[@]}" "$QUEUE" "replicaof 10.0.1.1 6379"
queue_cli() {
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -h 10.0.1.1 "$@"
}
queue_writes() {
	redoubt --once --format json 10.0.1.1 | query '.writes | "\(.ok) \(.error)"'
}
wait_equal 60 "a broker takes writes" "true null" queue_writes
queue_cli config set maxmemory 100kb >/dev/null
wait_equal 60 "it refuses them when its memory is full" "false OOM" queue_writes
queue_cli config set maxmemory 2gb >/dev/null
wait_equal 60 "and takes them again" "true null" queue_writes
kill_node queue-2
wait_equal 60 "it refuses them without a replica" "false NOREPLICAS" queue_writes
finish
