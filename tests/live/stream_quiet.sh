#!/bin/bash
# stream_quiet.sh [SECONDS]: routine operation at 3 MB/s starts no replication stream, and costs a master at most 5 commands a
# second. Repeats saves, slow reads on replicas, a replica's restart and a reshard for that long; by default, once.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "needs Redis 7.0 or later"

BUSY="local function now() local t = redis.call('time') return t[1] * 1e3 + t[2] / 1e3 end
	local start = now() while now() - start < tonumber(ARGV[1]) do end"

# write_to PORT: the key is in slot 3300.
write_to() {
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$1" -r -1 -i 0.015 set b "$(printf '%085000d' 0)" >/dev/null 2>&1 &
	OTHER_PIDS+=($!)
	disown
}

# polls PORT: counts the commands of everybody but the writer and the replicas.
polls() {
	cli "$1" info commandstats | awk -F'[:=,]' '$1 !~ /_(set|replconf|auth)$/ { sum += $3 } END { print sum }'
}

is_linked() { [ "$(info_field "$1" replication master_link_status)" = up ]; }
offset() { info_field "$1" replication master_repl_offset; }

# disturb MASTER REPLICA
disturb() {
	cli "$1" bgsave >/dev/null
	cli "$2" bgsave >/dev/null
	for ms in 100 300 1000; do
		cli "$2" eval_ro "$BUSY" 0 $ms >/dev/null
		sleep 1
	done
	kill_node "$2"
	sleep 1
	restart_node "$2"
	wait_for 60 "the replica is back" is_linked "$2"
}

# reshard FROM TO
reshard() {
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" --cluster reshard "127.0.0.1:$1" --cluster-from "$(cli "$1" cluster myid)" \
		--cluster-to "$(cli "$2" cluster myid)" --cluster-slots 20 --cluster-yes >/dev/null
}

free_ports 10
NODES=("${PORTS[@]:0:6}") SHARD=${PORTS[0]} MASTER=${PORTS[6]} REPLICAS=("${PORTS[@]:7:2}") SENTINEL=${PORTS[9]}
start_node "$MASTER"
for port in "${REPLICAS[@]}"; do start_node "$port" "replicaof 127.0.0.1 $MASTER"; done
CLUSTER_NODE_TIMEOUT=15000 start_cluster "${NODES[@]}"
start_sentinel "$SENTINEL" "$MASTER" 1 30000
ONLY_REPLICA=$(cli "$SHARD" role | sed -n 4p)
for port in "$MASTER" "$SHARD"; do
	cli "$port" config set repl-diskless-sync-delay 5 repl-backlog-size 1mb >/dev/null
	write_to "$port"
done
watcher_start --no-history --keep-writes "127.0.0.1:$SHARD" "127.0.0.1:$SENTINEL"
sleep 5

start=$(now_ms) first_polls=$(polls "$SHARD") first_offset=$(offset "$SHARD")
sleep 8
tenths=$((($(polls "$SHARD") - first_polls - 2) * 10000 / ($(now_ms) - start)))
check "a master gets 1 to 5 commands a second ($tenths in 10 s)" test "$tenths" -ge 10 -a "$tenths" -le 50

for ((round = 0; round == 0 || $(now_ms) - start < ${1:-0} * 1000; round++)); do
	disturb "$SHARD" "$ONLY_REPLICA"
	disturb "$MASTER" "${REPLICAS[round % 2]}"
	check "slots are moved" reshard "${NODES[round % 2]}" "${NODES[1 - round % 2]}"
done
echo "# $round rounds at $((($(offset "$SHARD") - first_offset) / ($(now_ms) - start))) kB/s"
equal "no stream was started" none "$(grep -hE 'redoubt_tail|\+stream' "$WORK"/*/node.log "$LOG" || echo none)"

scli "$SENTINEL" sentinel failover mymaster >/dev/null
wait_check 30 "a failover does start one" grep -qF +stream "$LOG"
finish
