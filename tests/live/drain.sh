#!/bin/bash
# A host with the masters of two Sentinel sets, of a shard and of a plain set is emptied by one command, with clients that
# count: nothing is lost. Then it reboots, and the masters come home. The hosts are 127.0.0.1, 127.0.0.2 and 127.0.0.3;
# every server listens at the first as well, by which the tools reach it.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
REWRITE=try
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"
build_tool judge

A=127.0.0.1 B=127.0.0.2 C=127.0.0.3
free_ports 18
S=("${PORTS[@]:0:3}") ORDERS=("${PORTS[@]:3:3}") CACHE=("${PORTS[@]:6:3}") PLAIN=("${PORTS[@]:9:3}")
SHARDS=("${PORTS[@]:12:6}")
declare -A HOST_OF
COUNTERS=()

# start_on HOST PORT [LINE...]
start_on() {
	local host=$1 port=$2
	shift 2
	HOST_OF[$port]=$host
	start_node "$port" "bind 127.0.0.1 ${host#127.0.0.1}" "replica-announce-ip $host" "$@"
}

# start_set PORT PORT PORT: the master on B, replicas on A and C.
start_set() {
	start_on $B "$1"
	start_on $A "$2" "replicaof $B $1"
	start_on $C "$3" "replicaof $B $1"
}

# monitor NAME PORT
monitor() {
	printf '%s\n' "sentinel monitor $1 $B $2 2" "sentinel auth-pass $1 $PASSWORD" \
		"sentinel down-after-milliseconds $1 15000" "sentinel failover-timeout $1 10000"
}

# start_watcher HOST PORT
start_watcher() {
	HOST_OF[$2]=$1
	mkdir -p "$WORK/$2"
	{
		common_conf "$2"
		printf '%s\n' "bind 127.0.0.1 ${1#127.0.0.1}" "${SENTINEL_SECRETS[@]}" "sentinel announce-ip $1"
		monitor orders "${ORDERS[0]}"
		monitor cache "${CACHE[0]}"
	} >"$WORK/$2/node.conf"
	launch_node "$2" --sentinel
	wait_for 60 "Sentinel on port $2 answers" sentinel_answers "$2" || bail "Sentinel on port $2 starts"
}

# A master on each host, and its replica on the next one. Of the Sentinels and the cluster nobody is to take over
# by itself, however slow the machine is.
start_shards() {
	local port hosts=("$A" "$B" "$C" "$C" "$A" "$B") i=0
	for port in "${SHARDS[@]}"; do
		start_on "${hosts[i]}" "$port" "cluster-enabled yes" "cluster-config-file nodes.conf" \
			"cluster-node-timeout 15000" "cluster-announce-ip ${hosts[i]}"
		i=$((i + 1))
	done
	for i in 0 1 2; do
		add_slots "${SHARDS[i]}" $((i * 5461)) $((i == 2 ? 16383 : i * 5461 + 5460))
	done >/dev/null
	for i in 1 2 3 4 5; do
		cli "${SHARDS[0]}" cluster meet "${hosts[i]}" "${SHARDS[i]}"
	done >/dev/null
	for i in 0 1 2; do
		wait_for 60 "the nodes meet" replicate "${SHARDS[i + 3]}" "$(cli "${SHARDS[i]}" cluster myid)"
	done
	for port in "${SHARDS[@]}"; do
		wait_for 60 "node $port sees the whole cluster" cluster_is_settled "$port" 6 ||
			bail "the cluster settles" "$(cli "$port" cluster nodes 2>&1)"
		wait_for 60 "node $port has its data" cluster_is_linked "$port" ||
			bail "the cluster synchronises" "$(cli "$port" info replication 2>&1)"
	done
}

replicate() {
	[ "$(cli "$1" cluster replicate "$2")" = OK ]
}

watched() {
	local port name
	for port in "${S[@]}"; do
		for name in orders cache; do
			[[ $(scli "$port" sentinel ckquorum "$name") == "OK 3"* ]] &&
				[ "$(scli "$port" sentinel replicas "$name" | grep -c '^runid$')" = 2 ] || return 1
		done
	done
}

is_linked() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}

# masters_on HOST: how many of the four sets and shards have theirs there.
masters_on() {
	local port count=0
	for port in "${!HOST_OF[@]}"; do
		[ "${HOST_OF[$port]}" = "$1" ] && [[ " ${S[*]} " != *" $port "* ]] &&
			[ "$(info_field "$port" replication role)" = master ] && count=$((count + 1))
	done
	echo "$count"
}

# count NAME KIND KEY PORT...
count() {
	local name=$1
	shift
	PASSWORD=$PASSWORD SENTINEL_PASSWORD=$SENTINEL_PASSWORD "$TOOL" count "$@" \
		>"$WORK/count-$name" 2>&1 </dev/null &
	COUNTERS+=($!)
	OTHER_PIDS+=($!)
}

# Keys of the shard that is on B: its slots are 5461 to 10921.
start_writers() {
	COUNTERS=()
	count orders sentinel orders "${S[@]}"
	count cache sentinel cache "${S[@]}"
	count plain plain plain "${PLAIN[@]}"
	count shard cluster '{c}' "${SHARDS[@]}"
	wait_for 60 "they write" all_write || bail "they write"
}

all_write() {
	local port
	for port in "${ORDERS[0]}" "${CACHE[0]}" "${PLAIN[0]}" "${SHARDS[1]}"; do
		[ -n "$(cli "$port" --scan --pattern '*:count:*')" ] || return 1
	done
}

# Not within $( ), which has no children to wait for.
stop_writers() {
	local pid
	for pid in "${COUNTERS[@]}"; do signal_child TERM "$pid"; done
	wait "${COUNTERS[@]}"
	counted=$(tail -n 1 "$WORK"/count-*)
	echo "# ${counted//$'\n'/$'\n'# }"
}

start_set "${ORDERS[@]}"
start_set "${CACHE[@]}"
start_set "${PLAIN[@]}"
start_watcher $A "${S[0]}"
start_watcher $B "${S[1]}"
start_watcher $C "${S[2]}"
start_shards
wait_for 60 "the Sentinels know all" watched || bail "the Sentinels know all"
TARGETS=("$A:${S[0]}" "$B:${PLAIN[0]}" "$A:${PLAIN[1]}" "$A:${SHARDS[0]}")
if [ "${PLAY:-}" ]; then # to try it by hand
	declare -p WORK TOOL PASSWORD SENTINEL_PASSWORD PASS_FILE SENTINEL_PASS_FILE S ORDERS CACHE PLAIN SHARDS TARGETS HOST_OF >"$PLAY"
	while [ -e "$PLAY" ]; do sleep 1; done
	finish
fi

# The words of the dialog that this test waits for. No JSON has its results.
TO_MOVE='to switch' ALL_MOVED='4 of 4 ' MAY_REBOOT='can reboot' NOT_BACK='is not back' IS_BACK='is back'

ready() {
	local port
	for port in "${SHARDS[0]}" "${PLAIN[1]}"; do
		type_line "node $port"
		wait_for 5 "its node" screen_has "Node .*:$port" || return 1
	done
}

screen_redoubt 120x40 --log "$LOG" "${TARGETS[@]}"
wait_screen "${ORDERS[0]}|${CACHE[0]}" 60
wait_for 60 "all deployments are there" ready
start_writers

# all_can_move LINE REGEX: on the sheet of that line all four are to move so. The Sentinels take some seconds to connect
# to replicas, and promote none before.
all_can_move() {
	screen_keys Escape
	type_line "$1"
	wait_for 10 "four to move" four_lines "$TO_MOVE .*$2"
}
four_lines() {
	[ "$(screen_text | grep -c -- "$1")" = 4 ]
}
check "every master there is listed, each with where it goes" \
	wait_for 90 "all four can move" all_can_move "drain $B" "$B:.* -> 127.0.0.[13]:"
check "so many run there" wait_screen '4 masters'
check "its name is typed" sheet_listens && answer $B
check "all are moved" wait_screen "$ALL_MOVED.*$B.*$MAY_REBOOT" 150
stop_writers
equal "nobody lost a write" 4 "$(grep -c '^acked [1-9][0-9]* lost 0 ' <<<"$counted")"
equal "no master is left there" 0 "$(masters_on $B)"

# --- the reboot -----------------------------------------------------------------------------------

down=()
for port in "${!HOST_OF[@]}"; do
	[ "${HOST_OF[$port]}" = $B ] && kill_node "$port" && down+=("$port")
done
check "it is seen to be down" wait_screen "$B $NOT_BACK" 60
for port in "${down[@]}"; do
	if [[ " ${S[*]} " == *" $port "* ]]; then restart_node "$port" --sentinel; else restart_node "$port"; fi
done
check "and to be back" wait_screen "$B $IS_BACK.* ${#down[@]} " 150
equal "none came back as a master" 0 "$(masters_on $B)"

check "the masters can come home" wait_for 90 "all four can move" all_can_move home "-> $B:"
check "the sheet is that of the way back" wait_screen "back to $B"
# In a low terminal, the dialog overflows both before and after the confirmation.
tm resize-window -x 80 -y 8
check "the confirmation can be scrolled" wait_screen PgDn
screen_keys NPage
check "it is scrolled" wait_screen PgUp
check "its name is typed again" sheet_listens && answer $B
check "the moves start" wait_lacks "$PROMPT"
check "their progress overflows too" wait_screen 'PgDn|PgUp'
check "it is shown from the top" screen_lacks PgUp
tm resize-window -x 120 -y 40
check "all come home" wait_screen "$ALL_MOVED.*back to $B" 150
equal "where they were" 4 "$(masters_on $B)"
finish
