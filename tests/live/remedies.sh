#!/bin/bash
# Every redis-cli command of src/analysis/remedy/remedy_table.h runs on real servers, as y would copy it.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
LISTER=$(dirname "$REDOUBT")/tests/tools/remedies
[ -x "$LISTER" ] || skip_all "tests/tools/remedies is not built"
server_has 700 || skip_all "some of the commands need Redis 7.0"
TERMINAL=(env)
LOGIN=()
export REDISCLI_AUTH=$PASSWORD REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD

line_of() {
	sed -n "s/^$1\t//p" "$WORK/lines"
}

# list PORT TARGET NAME: writes the commands about that server, and succeeds if NAME applies.
list() {
	SERVER=$1 timeout 60 "$LISTER" --rewrite-config try "${LOGIN[@]}" --dump 80x24 "127.0.0.1:$2" >"$WORK/lines" && [ "$(line_of "$3")" ]
}

# runs NAME [INPUT...]: its line succeeds with those answers to its prompts, has no password, and prints no error.
runs() {
	local line status
	line=$(line_of "$1")
	echo "$1" >>"$WORK/ran"
	printf '%s\n' "${@:2}" | timeout 120 "${TERMINAL[@]}" bash -c "$line" >"$WORK/output" 2>&1
	status=$?
	[ "$line" ] && [ "$status" = 0 ] && [[ $line != *"$PASSWORD"* ]] &&
		! grep -Eq '\bERR\b|NOAUTH|WRONGPASS|MOVED|Invalid arg' "$WORK/output" && return
	{ echo "$line"; tail -n 5 "$WORK/output"; } | sed 's/^/# /'
	return 1
}

fails() {
	! runs "$@" >/dev/null
}

# run_others: runs each command that applies and has not run yet.
run_others() {
	local name names
	mapfile -t names < <(awk -F '\t' '$2 != "" { print $1 }' "$WORK/lines")
	for name in "${names[@]}"; do
		grep -qxF -- "$name" "$WORK/ran" || check "$name" runs "$name" "$PASSWORD"
	done
}

setting() {
	cli "$1" config get "$2" | tail -n 1
}

# --- under Sentinel ---------------------------------------------------------------------------------

free_ports 10
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} SENTINEL=${PORTS[2]} EMPTY=${PORTS[3]} NODES=("${PORTS[@]:4}")
start_node "$MASTER"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
cli "$MASTER" rpush large a b c >/dev/null
wait_for 60 "the replica is linked" cluster_is_linked "$REPLICA"
start_sentinel "$SENTINEL" "$MASTER" 1 60000
wait_for 60 "the Sentinel lists the replica" sentinel_has_read_replicas "$SENTINEL"
wait_for 60 "the commands are listed" list "$REPLICA" "$SENTINEL" kill-clients
check bigkeys runs bigkeys
check "it finds the key" grep -q "large" "$WORK/output"
check "on the replica" grep -q -- "-p $REPLICA " <(line_of bigkeys)
cli "$REPLICA" config set masterauth outdated >/dev/null
check "an empty password is not sent" fails masterauth ""
equal "so the setting stays" outdated "$(setting "$REPLICA" masterauth)"
check masterauth runs masterauth "$PASSWORD"
equal "the replica has the typed password" "$PASSWORD" "$(setting "$REPLICA" masterauth)"
run_others
equal "a value reaches the whole group unchanged" "\$E \$E" \
	"$(setting "$MASTER" notify-keyspace-events) $(setting "$REPLICA" notify-keyspace-events)"
check "and so does a name" grep -qxF "it's;\$app" <(cli "$MASTER" acl users)

check "a Sentinel's option is set" grep -q "reboot-down-after-period .* 7000" "$WORK/$SENTINEL"/*.conf

# --- errors in a line for several servers ---

lists_setting() {
	SETTING=$1 VALUE=$2 wait_for 60 "the line for $1 is listed" list "$REPLICA" "$MASTER" config-set
}

lists_setting hz 21
check "the line changes the group" runs config-set
equal "all servers have the value" "21 21" "$(setting "$MASTER" hz) $(setting "$REPLICA" hz)"
equal "no file is rewritten" 0 "$(cat "$WORK/$MASTER/node.conf" "$WORK/$REPLICA/node.conf" | grep -c REWRITE)"
lists_setting hz 22
cli "$REPLICA" acl setuser default '-config|set' >/dev/null
check "a replica's refusal fails the line" fails config-set
cli "$REPLICA" acl setuser default +@all >/dev/null
equal "before the master is changed" 21 "$(setting "$MASTER" hz)"

# --- the sources of a password ---

# logs_in [INPUT]: a line that redoubt wrote with $LOGIN works.
logs_in() {
	wait_for 60 "the commands are listed" list "$REPLICA" "$MASTER" slowlog && runs slowlog "$@"
}

SPACED=" it's \$paced "
for port in "$MASTER" "$REPLICA"; do cli "$port" acl setuser default ">$SPACED" >/dev/null; done
(umask 077 && printf '%s\n' "$SPACED" >"$WORK/saved")
cli "$REPLICA" acl log reset >/dev/null
LOGIN=(--pass-file "$WORK/saved")
REDISCLI_AUTH=other VALKEYCLI_AUTH=other check "a password from a file is prompted for" logs_in "$SPACED"
REDISCLI_AUTH=other VALKEYCLI_AUTH=other check "several calls ask once" runs config-get "$SPACED"
REDISCLI_AUTH=other VALKEYCLI_AUTH=other check "a secret has a prompt of its own" runs masterauth "$SPACED" "$PASSWORD"
equal "the exported password was not sent" 0 "$(cli "$REPLICA" acl log | grep -cx auth)"

LOGIN=()
REDISCLI_AUTH=$SPACED VALKEYCLI_AUTH=outdated check "REDISCLI_AUTH, beside another VALKEYCLI_AUTH" logs_in
REDISCLI_AUTH='' VALKEYCLI_AUTH=$SPACED check "VALKEYCLI_AUTH" logs_in
SERVER=$REPLICA REDISCLI_AUTH='' "$LISTER" --dump 80x24 "redis://:$PASSWORD@127.0.0.1:$MASTER" >"$WORK/lines"
check "a URI's target and the other members share a prompt" runs config-get "$PASSWORD"
cli "$MASTER" config set requirepass "" >/dev/null
wait_for 60 "the commands are listed for a server without a password" list "$MASTER" "$MASTER" slowlog
check "that server gets none" runs slowlog
for port in "$SENTINEL" "$REPLICA" "$MASTER"; do kill_node "$port"; done

# --- in a cluster -----------------------------------------------------------------------------------

id_of() {
	cli "$1" cluster myid
}

cluster_is_consistent() {
	REDISCLI_AUTH=$PASSWORD timeout 30 "$REDIS_CLI" --cluster check "127.0.0.1:$A"
}

# interrupt FROM TO: moves most keys of the slot, and leaves a stale copy of another. `--cluster fix` would lose keys here.
interrupt() {
	cli "$2" cluster setslot "$SLOT" importing "$(id_of "$1")" >/dev/null
	cli "$1" cluster setslot "$SLOT" migrating "$(id_of "$2")" >/dev/null
	cli "$1" migrate 127.0.0.1 "$2" "" 0 10000 auth "$PASSWORD" keys '{b}'{1..30} >/dev/null
	cli "$1" migrate 127.0.0.1 "$2" '{b}count' 0 10000 copy auth "$PASSWORD" >/dev/null
	cli "$1" incr '{b}count' >/dev/null
}

# follows NAME SOURCE TARGET: types the steps at the clients' prompts, and stops at an error.
follows() {
	local steps step keys
	echo "$1" >>"$WORK/ran"
	IFS=';' read -ra steps <<<"$(line_of "$1" | sed 's/; /;/g')"
	for step in "${steps[@]}"; do
		step=${step/<password>/$PASSWORD}
		[[ $step != *GETKEYSINSLOT* ]] || keys=$(cli "$2" --no-raw <<<"$step" | sed 's/^ *[0-9]*) //' | paste -sd ' ')
		case $step in
		*GETKEYSINSLOT* | repeat*) echo OK ;;
		MIGRATE*) cli "$2" <<<"${step%<those keys>}$keys" ;;
		"on the target, "*) cli "$3" <<<"${step#*, }" ;;
		*"the same on the target") cli "$3" <<<"${steps[-2]}" ;;
		*) cli "$2" <<<"${step#here, }" ;;
		esac | grep -qx OK || return
	done
}

state_at() {
	echo "$(cli "$1" cluster countkeysinslot "$SLOT") $(cli "$1" get '{b}count') $(cli "$1" exists "${ODD_KEYS[@]}")"
}

CLUSTER_NODE_TIMEOUT=5000 start_cluster "${NODES[@]}"
A=${NODES[0]} B=${NODES[1]} SLOT=$(cli "$A" cluster keyslot b)
ODD_KEYS=('{b} two  blanks ' $'{b}line\nbreak' $'{b}\xff\\' "{b}\"'\$(exit)*")
for key in '{b}'{1..30} '{b}count' "${ODD_KEYS[@]}"; do cli "$A" set "$key" 0 >/dev/null; done

interrupt "$A" "$B"
wait_for 60 "the open slot is found" list "$A" "$A" finish-migration
check "the source keeps the slot while keys are left" grep -q ERR <(cli "$A" cluster setslot "$SLOT" node "$(id_of "$B")" 2>&1)
check finish-migration follows finish-migration "$A" "$B"
equal "the target has all keys, with the newer value" "35 1 4" "$(state_at "$B")"
wait_check 60 "and the slot is closed" cluster_is_consistent

interrupt "$B" "$A"
cli "$A" cluster setslot "$SLOT" stable >/dev/null
wait_for 60 "the half-open slot is found" list "$B" "$A" resume-migration
check resume-migration follows resume-migration "$B" "$A"
equal "no key of a half-open slot is lost" "35 2 4" "$(state_at "$A")"
wait_check 60 "and that slot is closed too" cluster_is_consistent

start_node "$EMPTY" "cluster-enabled yes" "cluster-config-file nodes.conf"
for port in "${NODES[@]}"; do cli "$EMPTY" cluster meet 127.0.0.1 "$port" >/dev/null; done
for port in "${NODES[@]}" "$EMPTY"; do wait_for 60 "node $port knows the empty master" cluster_is_settled "$port" 7; done
LIBRARY=$'#!lua name=stock\n-- \xff\r\nredis.register_function("count", function() return 7 end)\n'
for port in "${NODES[@]:0:3}"; do cli "$port" function load "$LIBRARY" >/dev/null; done
cli "$EMPTY" function load $'#!lua name=own\nredis.register_function("own", function() return 1 end)' >/dev/null
cli "$A" function load $'#!lua name=own\nredis.register_function("own", function() return 2 end)' >/dev/null
wait_for 60 "the empty master lacks a function" list "$A" "$A" copy-functions
check copy-functions runs copy-functions
equal "it has both libraries of the source" "7 2" "$(cli "$EMPTY" fcall count 0) $(cli "$EMPTY" fcall own 0)"
equal "and no other master has changed" 1 "$(info_field "$B" memory number_of_functions)"
wait_for 60 "the empty master is found" list "$EMPTY" "$A" del-node
check del-node runs del-node
equal "it has left" 6 "$(cli "$A" cluster nodes | grep -c .)"

wait_for 60 "the commands for a cluster are listed" list "$A" "$A" reshard
check "bigkeys in a cluster" runs bigkeys
check "it finds the keys of that shard" grep -qF "{b}" "$WORK/output"
# Its prompts need a terminal, which delivers one line at a time.
TERMINAL=(python3 -c 'import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) != 0)')
check reshard runs reshard 120 "$(id_of "$B")" "$(id_of "$A")" "done" yes
TERMINAL=(env)
wait_for 60 "the nodes agree on the slots" cluster_is_consistent
check rebalance runs rebalance
check "it has moved them back" grep -Eq "Moving 1[12][0-9] slots" "$WORK/output"
wait_for 60 "the nodes agree again" cluster_is_consistent
run_others
equal "a setting reaches all nodes" "no" "$(for port in "${NODES[@]}"; do setting "$port" cluster-require-full-coverage; done | uniq)"
WIDEST=1 SETTING=list-max-listpack-size VALUE=-3 wait_for 60 "a line for all nodes is listed" list "$A" "$A" config-set
check "it accepts a negative value" runs config-set
equal "which reaches all nodes" -3 "$(for port in "${NODES[@]}"; do setting "$port" list-max-listpack-size; done | uniq)"

master_of() {
	info_field "$1" replication master_port
}

# Each shard has a host of its own.
for port in "${NODES[@]:3}"; do
	echo "127.0.0.1:$port 127.0.0.1:$(master_of "$port") host=host$port"
done >"$WORK/hosts"
LOGIN=(--nodes-file "$WORK/hosts")
wait_for 60 "an exchange of replicas is listed" list "$A" "$A" swap-replicas
check swap-replicas runs swap-replicas
equal "two replicas have left their master's host" 1 \
	"$(for port in "${NODES[@]:3}"; do grep ":$port 127.0.0.1:$(master_of "$port") " "$WORK/hosts"; done | grep -c .)"
equal "and each master still has one" 3 "$(for port in "${NODES[@]:3}"; do master_of "$port"; done | sort -u | grep -c .)"
equal "every command of the table has run" "$(cut -f 1 "$WORK/lines" | sort | xargs)" "$(sort -u "$WORK/ran" | xargs)"
finish
