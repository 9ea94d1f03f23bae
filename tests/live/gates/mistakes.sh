#!/bin/bash
# mistakes.sh [REDIS_8 [VALKEY_9 [REDIS_6]]]: makes the usual mistakes of a rolling restart on purpose, and shows what
# --ok-to-stop says before each and --wait-ready after it. The redis-server on PATH must be 7.0; the arguments are other servers'
# programs, without which the mistakes with versions are left out.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=sets.sh
. "$(dirname "$0")/sets.sh"
GATES_SHOW=1 REDIS_8=${1:-} VALKEY_9=${2:-} REDIS_6=${3:-}

fill() {
	cli "$1" eval 'for i = 1, 2000 do redis.call("set", "{b}" .. i, i) end' 1 '{b}' >/dev/null
}

move() {
	unhurried "$WORK/moved" to_moved "$@" || bail "the master moves" "$(cat "$WORK/moved")"
}

to_moved() {
	ask --switchover "$(at "$1")" --to "$(at "$2")" --yes >"$WORK/moved"
}

# restart_as PROGRAM PORT [OPTION...]
restart_as() {
	local program=$1
	shift
	stop "$1"
	REDIS_SERVER=$program start "$@"
}

is_loading() {
	[ "$(info_field "$1" persistence loading)" = 1 ]
}

under_sentinels() {
	DOWN_AFTER_MS=3000 start_watched 3
	local m=${DATA[0]} a=${DATA[1]} b=${DATA[2]}
	fill "$m"
	expect "all Sentinels at once" 2 "0 of 3 Sentinels left" --ok-to-stop "$(IFS=, && echo "${TARGETS[*]}")"
	expect "all hosts in the same night" 2 "stop one at a time" --ok-to-stop 127.0.0.1,127.0.0.2,127.0.0.3
	expect "both replicas" 1 "has the only copy" --ok-to-stop "$(at "$a"),$(at "$b")"
	cli "$m" config set min-replicas-to-write 2 >/dev/null
	expect "a replica that writes depend on" 2 "would refuse writes" --ok-to-stop "$(at "$a")"
	cli "$m" config set min-replicas-to-write 0 >/dev/null
	cli "$a" config set maxmemory 1gb appendonly yes >/dev/null
	expect "CONFIG SET of last month" 1 "maxmemory|appendonly" --ok-to-stop "$(at "$a")"
	expect "an append-only file" 1 "full resync" --ok-to-stop "$(at "$a")"

	stop "$a"
	start "$a" --key-load-delay 2000 --loading-process-events-interval-bytes 1024
	wait_for 30 "it loads" is_loading "$a"
	expect "the master while a replica loads" 2 "$(at "$a") (loads|copies)" --ok-to-stop "$(at "$m")"
	ready "$a"

	sentinels_may_tilt "${S[1]}"
	pause_node "${S[1]}"
	expect "the next Sentinel while one hangs" 2 "1 of 3 Sentinels left" --ok-to-stop "$(at "${S[2]}")"
	resume_node "${S[1]}"
	expect "a Sentinel in TILT" 2 "TILT" --wait-ready "$(at "${S[1]}")" --within 2
	restart_as "$REDIS_SERVER" "${S[1]}"
	ready "${S[1]}"

	move "$m" "$b"
	expect "a replica by its number, after a failover" 2 "is master: switch over" --ok-to-stop "$(at "$b")" --within 30
	move "$b" "$m"
	ready "$b"

	if [ "$REDIS_8" ]; then
		expect "a new master for old replicas" 2 "is master" --ok-to-stop "$(at "$m")" --to 8.0 --within 30
		restart_as "$REDIS_8" "$a"
		ready "$a"
		restart_as "$REDIS_8" "$b"
		ready "$b"
		move "$m" "$a"
		expect "the last old member" 1 "rollback" --ok-to-stop "$(at "$m")" --to 8.0 --within 30
		expect "the old program under a new master" 2 "cannot load" --ok-to-stop "$(at "$m")"
		expect "a downgrade" 2 "cannot load" --ok-to-stop "$(at "$b")" --to 7.0
		restart_as "$REDIS_SERVER" "$m" --appendonly yes
		expect "the old program, afterwards" 2 "cannot help: .*upgrade it" --wait-ready "$(at "$m")" --within 30
		expect "it may stop to be upgraded" 1 "" --ok-to-stop "$(at "$m")" --to 8.0
		restart_as "$REDIS_8" "$m"
		ready "$m"
		m=$a
	fi

	kill_node "${S[2]}"
	free_ports 1
	start_watcher 3 "${PORTS[0]}" "$m"
	expect "a Sentinel without its file, at a new address" 2 "cannot help: .*does not know $(at "${S[2]}")" \
		--wait-ready "$(at "${PORTS[0]}")" --within 30
	expect "the next Sentinel then" 2 "2 of 4 Sentinels left, 3 needed" --ok-to-stop "$(at "${S[0]}")"
}

in_a_cluster() {
	start_shards
	local m=${DATA[0]} r id
	r=$(replica_of "$m") id=$(cli "${DATA[1]}" cluster myid)
	fill "$m"
	expect "master and replica of one shard" 2 "stop one at a time" --ok-to-stop "$(at "$m"),$(at "$r")"
	expect "all replicas" 1 "only copy" --ok-to-stop "$(at "${DATA[3]}"),$(at "${DATA[4]}"),$(at "${DATA[5]}")"
	expect "two of three masters" 2 "all keys would be refused" --ok-to-stop "$(at "$m"),$(at "${DATA[1]}")"
	cli "$m" cluster setslot 1 migrating "$id" >/dev/null
	expect "a half-open slot" 2 "half-open" --ok-to-stop "$(at "$r")"
	cli "${DATA[1]}" cluster setslot 1 importing "$(cli "$m" cluster myid)" >/dev/null
	expect "a slot on its way" 2 "slots are being moved" --ok-to-stop "$(at "$r")"
	cli "$m" cluster setslot 1 stable >/dev/null
	cli "${DATA[1]}" cluster setslot 1 stable >/dev/null
	stop "$r"
	expect "the master while its replica is away" 2 "$(at "$r") does not answer" --ok-to-stop "$(at "$m")"
	REDIS_SERVER=${REDIS_8:-$REDIS_SERVER} start "$r"
	ready "$r"
	[ -z "$VALKEY_9" ] || expect "Redis 8 and Valkey in one cluster" 2 '"redis-and-valkey"' --format json \
		--ok-to-stop "$(at "$(replica_of "${DATA[1]}")")" --to valkey-9.1
}

in_a_plain_set() {
	start_plain 2 'save ""'
	local m=${DATA[0]} r=${DATA[1]}
	fill "$m"
	stop "$r"
	expect "the master while its replica is away" 2 "saves nothing" --ok-to-stop "$(at "$m")"
	rm -f "$WORK/$r/dump.rdb"
	start "$r" --replicaof no one
	expect "a replica that came back as an empty master" 2 "cannot help: .*empty" --wait-ready "$(at "$r")" --within 5
	cli "$r" replicaof 127.0.0.1 "$m" >/dev/null
	ready "$r"
	REDISCLI_AUTH=wrong expect "a wrong password" 3 "unknown: .*password" --wait-ready "$(at "$r")"
	stop "$r"
	start "$r" --replicaof no one
	expect "a replica that came back as a master with old data" 2 "cannot help" --wait-ready "$(at "$r")" --within 5
	stop "$r"
	cli "$m" config set save "3600 1" >/dev/null
	TARGETS=("$(at "$m")")
	expect "a master alone" 1 "clients wait" --ok-to-stop "$(at "$m")"
	stop "$m"
	expect "nobody answers" 3 "no node could be queried" --ok-to-stop "$(at "$m")"
	expect "nobody answers for long" 3 "unknown: " --wait-ready "$(at "$m")" --within 1
}

# Before 7.0 a server cannot choose its source address.
in_an_old_cluster() {
	local port
	free_ports 6
	REDIS_SERVER=$REDIS_6 start_cluster "${PORTS[@]}"
	TARGETS=("127.0.0.1:${PORTS[0]}")
	expect "a cluster from 6.2 to 8.0" 1 '"version-jump"' --ok-to-stop "127.0.0.1:${PORTS[5]}" --to 8.0 --format json --within 30
}

for part in ${GATES_PARTS:-under_sentinels in_a_cluster in_a_plain_set ${REDIS_6:+in_an_old_cluster}}; do
	echo "# ${part//_/ }"
	"$part"
	stop_all
done
finish
