#!/bin/bash
# kills.sh [sentinel|cluster|plain] [ROUNDS]: restarts the only replica under writes, and kills its master the moment that
# --wait-ready says ready. The replica must take over with every write that was acknowledged until the kill. The rounds take
# turns: as it is, much to catch up, a slow load, a backlog that is too small, an append-only file.
#
#   GATES_NAIVE=1   kills as soon as the link is up instead, to show that the trial finds lost writes
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=sets.sh
. "$(dirname "$0")/sets.sh"

KIND=${1:-sentinel} ROUNDS=${2:-30} WAYS=(as-it-is catch-up slow-load small-backlog aof)
DOWN_AFTER_MS=3000
case $KIND in
sentinel) HURRIED=1 start_watched 2 ;; # else their next INFO, up to 10 s away, hides all other waits
cluster) start_shards ;;
*) start_plain 2 ;;
esac
master=${DATA[0]} # has the slot of {b}
replica=$(replica_of "$master")
cli "$master" eval 'for i = 1, 2000 do redis.call("set", "{b}" .. i, i) end
	for i = 1, 10000 do redis.call("rpush", "{b}list", i * 7919 % 10000) end' 1 '{b}' >/dev/null

# Writes more than the sockets' buffers hold, with commands that take their time at the replica.
write_much() {
	cli "$master" -r 50 eval 'redis.call("set", "{b}large", string.rep("x", 400000))
		redis.call("sort", "{b}list", "store", "{b}sorted")' 1 '{b}' >/dev/null
}

is_master() {
	[ "$(role_of "$1")" = master ]
}

has_taken_over() {
	local port
	is_master "$replica" || return
	for port in "${S[@]}"; do [ "$(sentinel_field "$port" port)" = "$replica" ] || return; done
}

kill_when_ready() {
	if [ "${GATES_NAIVE:-}" ]; then
		wait_for 60 "the link is up" is_linked "$replica" || return
	else
		"$REDOUBT" --wait-ready "$(at "$replica")" --since "$since" --within 120 "${TARGETS[@]}" </dev/null
	fi >"$WORK/said" 2>&1 && kill -KILL "${NODE_PID[$master]}"
}

for ((round = 1; round <= ROUNDS; round++)); do
	way=${WAYS[(round - 1) % ${#WAYS[@]}]} options=()
	cli "$master" del '{b}acked' >/dev/null
	cli "$master" config set repl-backlog-size "$([ "$way" = small-backlog ] && echo 16kb || echo 64mb)" >/dev/null
	: >"$WORK/acked"
	python3 "$SRC/tests/live/gates/writer.py" "$master" >"$WORK/acked" &
	writer=$!
	OTHER_PIDS+=("$writer")
	wait_for 30 "the first write" test -s "$WORK/acked" || bail "the writer works"
	since=$(utc_now)
	stop "$replica"
	case $way in
	catch-up | small-backlog) write_much ;;
	slow-load) options=(--key-load-delay 1000 --loading-process-events-interval-bytes 1024) ;;
	aof) options=(--appendonly yes) ;;
	esac
	[ "$KIND" = cluster ] || options+=(--replicaof "${HOST_OF[$master]}" "$master")
	start "$replica" "${options[@]}"
	kill_when_ready || bail "round $round, $way: ready" "$(cat "$WORK/said")"
	kill_node "$master"
	wait "$writer"
	[ "$KIND" != plain ] || cli "$replica" replicaof no one >/dev/null
	wait_for 60 "the replica takes over" has_taken_over || bail "round $round, $way: the replica takes over" "$(cat "$WORK/said")"
	wait_for 30 "it serves" cli "$replica" -e scard '{b}acked'
	lost=$(comm -23 <(cut -d' ' -f2 "$WORK/acked" | sort) <(cli "$replica" smembers '{b}acked' | sort) | wc -l)
	text="round $round, $way: $lost of $(wc -l <"$WORK/acked") acknowledged writes lost"
	if [ "$lost" = 0 ]; then pass "$text"; else fail "$text" "$(cat "$WORK/said")" "last: $(tail -n 1 "$WORK/acked")"; fi
	[ -z "${GATES_SHOW:-}" ] || sed 's/^/#   /' "$WORK/said"

	read -r master replica <<<"$replica $master"
	cli "$master" config set appendonly no key-load-delay 0 >/dev/null
	sed -i '/^appendonly\|^key-load-delay\|^replicaof/d' "$WORK/$replica/node.conf"
	options=()
	[ "$KIND" = cluster ] || options=(--replicaof "${HOST_OF[$master]}" "$master")
	start "$replica" "${options[@]}"
	wait_for 60 "the old master follows" is_linked "$replica" || bail "the old master follows"
done
finish
