#!/bin/bash
# Do the simulated servers of tests/sim answer as real ones do? Side by side: each name of a field, in its order, and
# the form of what has no names. The simulated ones are 7.0; a real server that is later may have more fields.
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

# names PORT|HOST:PORT COMMAND...: of the fields of INFO and CLUSTER INFO. What depends on what happened to that
# server (a link that is down, errors, commands that it took) is none of the comparison.
names() {
	ask "$@" | tr -d '\r' | sed -n 's/^\([a-z_0-9]*\):.*/\1/p' |
		grep -Ev '^(cmdstat|errorstat|db[0-9]|master[0-9]|cluster_stats_messages_(meet|update|fail|auth|publish))'
}

# keys HOST:PORT COMMAND...: of a Sentinel's list.
keys() {
	ask "$@" | awk '/^name$/ { other = 1 } { if (other % 2) print; other++ }' | grep -E '^[a-z-]+$'
}

# form HOST:PORT COMMAND...: numbers, ids and addresses as what they are. Of clients the one that asks.
form() {
	ask "$@" | tr -d '\r' | grep -Ev ' flags=S| name=sentinel' | sed -E 's/[0-9a-f]{40}/ID/g; s/127\.[0-9.]+/HOST/g; s/[0-9]+/N/g;
		s/( N| N-N)+$/ SLOTS/; s/HOST:N@N [a-z,]+ (ID|-) N N N/NODE/' | sort -u
}

ask() {
	local at=$1 secret
	shift
	secret=$(secret_of "$at")
	env -u REDISCLI_AUTH ${secret:+"REDISCLI_AUTH=$secret"} timeout 10 "$REDIS_CLI" -h "${at%:*}" -p "${at#*:}" "$@" 2>/dev/null
}

secret_of() {
	case $1 in
	127.0.0.1:"$SENTINEL") echo "$SENTINEL_PASSWORD" ;;
	127.0.0.1:*) echo "$PASSWORD" ;;
	esac
}

# client_names HOST:PORT: of the fields of a line of CLIENT LIST.
client_names() {
	form "$1" client list | grep -o '[a-z-]*=' | sort -u
}

# all_are_real TEXT SIMULATED REAL: nothing that a real server would not say, and in its order. Valkey has another name
# for one, and has dropped the other.
all_are_real() {
	local same
	same=$(diff <(echo "$2") <(echo "$3") | grep '^<' | grep -Ev '< (redis_mode|atomicvar_api)$')
	if [ -n "$2" ] && [ -z "$same" ]; then
		pass "$1"
	else
		fail "$1" "no real server says:" "$same"
	fi
}

# Those that say the same version have the same fields, not one less.
compare() {
	local text=$1 simulated=$2 real=$3
	if [ "$SERVER_VERSION" -eq 700 ]; then
		equal "$text" "$real" "$simulated"
	elif server_has 700; then
		all_are_real "$text" "$simulated" "$real"
	else
		skip "$text: the server is older than the simulated one"
	fi
}

# same_form TEXT COMMAND
same_form() {
	if ! server_has 700 && [[ $2 =~ ^(config.*nonsense|cluster\ nonsense|nonsense|cluster\ info) ]]; then
		skip "$1: the reply changed in 7.0"
	else
		wait_same 30 "$1" "form $REAL $2" "form $SIM_TARGET $2"
	fi
}

free_ports 6
REAL=127.0.0.1:${PORTS[0]} SENTINEL=none
start_cluster "${PORTS[@]}"
REPLICA=$(cli "${PORTS[0]}" cluster nodes | awk '$3 == "slave" { sub(/@.*/, "", $2); print $2; exit }')
start_sim cluster 3
SIM_REPLICA=$(ask "$SIM_TARGET" cluster nodes | awk '$3 == "slave" { sub(/@.*/, "", $2); print $2; exit }')
compare "INFO of a master" "$(names "$SIM_TARGET" info)" "$(names "$REAL" info)"
compare "INFO of a replica" "$(names "$SIM_REPLICA" info)" "$(names "$REPLICA" info)"
compare "CLUSTER INFO" "$(names "$SIM_TARGET" cluster info)" "$(names "$REAL" cluster info)"
for command in "cluster nodes" "cluster myid" "cluster countkeysinslot 5" ping role "config get cluster-node-timeout" \
	"config get client-output-buffer-limit" "config get bind nonsense" \
	"cluster nonsense" "nonsense 1 2" dbsize; do
	same_form "${command^^}" "$command"
done
compare "CLIENT LIST" "$(client_names "$SIM_TARGET")" "$(client_names "$REAL")"
check "redis-cli finds nothing wrong with the simulated cluster" \
	timeout 60 "$REDIS_CLI" --cluster check "$SIM_TARGET"

free_ports 5
SENTINEL=${PORTS[2]}
start_node "${PORTS[0]}"
start_node "${PORTS[1]}" "replicaof 127.0.0.1 ${PORTS[0]}"
start_sentinel "${PORTS[2]}" "${PORTS[0]}" 2 5000
start_sentinel "${PORTS[3]}" "${PORTS[0]}" 2 5000
start_sentinel "${PORTS[4]}" "${PORTS[0]}" 2 5000
wait_for 60 "the Sentinels know each other" sentinel_is_settled "$SENTINEL" 1 2 || bail "the Sentinels know each other"
start_sim --sentinels 3 sentinel 1
REAL=127.0.0.1:$SENTINEL
compare "INFO of a Sentinel" "$(names "$SIM_TARGET" info)" "$(names "$REAL" info)"
for list in masters replicas sentinels; do
	name=master-001 real=mymaster
	[ $list != masters ] || name='' real=''
	compare "SENTINEL ${list^^}" "$(keys "$SIM_TARGET" sentinel $list $name)" "$(keys "$REAL" sentinel $list $real)"
done
for command in ping "sentinel myid" "sentinel master nonsense" "cluster info"; do
	same_form "of a Sentinel: ${command^^}" "$command"
done
compare "of a Sentinel: CLIENT LIST" "$(client_names "$SIM_TARGET")" "$(client_names "$REAL")"
finish
