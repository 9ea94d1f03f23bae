#!/bin/bash
# Rules of the doctor that doctor.sh leaves out: each is silent until its condition is made on real servers.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=doctor/findings.sh
. "$(dirname "$0")/doctor/findings.sh"
need_redoubt

# env_of_server NAME=VALUE COMMAND...: for the server that it starts.
env_of_server() {
	local -x "$1"
	"${@:2}"
}

set_all() {
	local port
	for port in "${S[@]}"; do scli "$port" sentinel set mymaster "$1" "$2" || return; done
}

# --- a set with Sentinels --------------------------------------------------------------------------

free_ports 8
M=${PORTS[0]} R=("${PORTS[@]:1:3}") S=("${PORTS[@]:4:3}") LAST=${PORTS[7]}
start_node "$M" "save 3600 1"
for port in "${R[@]}"; do start_node "$port" "save 3600 1" "replicaof 127.0.0.1 $M"; done
for port in "${S[@]}"; do start_sentinel "$port" "$M" 2 5000; done
sentinels_hurry "${S[@]}"
for port in "${S[@]}"; do
	wait_for 60 "Sentinel $port sees all" sentinel_is_settled "$port" 3 2 || bail "Sentinel $port sees all"
done
ONE=127.0.0.1:${S[0]}
rule quorum-no-majority set_all quorum 1
rule failover-timeout set_all failover-timeout 1000
rule parallel-syncs-all set_all parallel-syncs 3

# Its clock is 5 s ahead. A program that fakes more of it, such as faketime, hangs at the start of a server with jemalloc.
cat >"$WORK/ahead.c" <<END
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>
int gettimeofday(struct timeval *restrict now, void *restrict zone)
{
	long result = syscall(SYS_gettimeofday, now, zone);
	now->tv_sec += 5;
	return (int)result;
}
END
${CC:-cc} -D_GNU_SOURCE -shared -fPIC -o "$WORK/ahead.so" "$WORK/ahead.c" || bail "a clock that is ahead compiles"
wait_check 60 "clocks-apart is silent" is_quiet clocks-apart
rule sentinels-even env_of_server LD_PRELOAD="$WORK/ahead.so" start_sentinel "$LAST" "$M" 1 5000
wait_check 60 "clocks-apart is found" found clocks-apart

wait_check 60 "memory-unlimited is found" found memory-unlimited
rule switchover-priority cli "${R[0]}" config set replica-priority 1
cli "${R[0]}" config set replica-priority 100 >/dev/null
rule replica-writable cli "${R[0]}" config set replica-read-only no
# Of each twenty values one stays, and keeps the others' memory.
fragment() {
	local step first
	# In short scripts: a long one would make the server BUSY.
	for step in 'redis.call("set", "a:" .. i, ARGV[2])' 'if i % 20 > 0 then redis.call("del", "a:" .. i) end'; do
		for first in {1..120000..10000}; do
			cli "$1" eval "for i = ARGV[1], ARGV[1] + 9999 do $step end" 0 "$first" "$(printf %01200d 0)" || return
		done
	done
}
rule fragmentation fragment "${R[0]}"
# It goes on answering, but takes nothing from its master.
rule lag-high eval 'cli "${R[1]}" client pause 300000 write
	cli "$M" eval "for i = 1, 11 do redis.call(\"set\", \"big\", string.rep(\"x\", 1000000)) end" 0'
cli "${R[1]}" client unpause >/dev/null

# Keys of a cache, and reads that miss.
rule cache-refuses eval 'cli "$M" config set maxmemory 200mb
	cli "$M" eval "for i = 1, 2000 do redis.call(\"set\", \"key:\" .. i, i, \"ex\", 9999) end" 0'
rule hit-rate-low cli "$M" eval 'for i = 1, 20000 do redis.call("get", "none:" .. i) end' 0

# Connections that stay: first nearly all that are allowed, then more than that.
CROWD=()
crowd() {
	local fd
	for ((i = 0; i < $1; i++)); do
		exec {fd}<>"/dev/tcp/127.0.0.1/$M" || return
		CROWD+=("$fd")
	done
}
fill() {
	crowd 150 && cli "$M" config set maxclients "$(($(info_field "$M" clients connected_clients) + 10))"
}
rule clients-many fill
wait_check 60 "clients-refused is silent" is_quiet clients-refused
crowd 30
is_full() { ! node_answers "$M"; }
wait_for 60 "it refuses one" is_full
for fd in "${CROWD[@]}"; do exec {fd}>&-; done
wait_check 60 "clients-refused is found" found clients-refused

# A user who may not look at settings: one finding more, and nothing is worse for it.
look() {
	redoubt --user watcher --pass-file "$PASS_FILE" --once --format json "127.0.0.1:$M" |
		jq -r '[.health, (.deployments[0].findings[] | select(.id == "settings-hidden") | .severity, .others)] | join(" ")'
}
for port in "$M" "${R[@]}"; do
	cli "$port" acl setuser watcher on ">$PASSWORD" +ping +info +role '+pubsub|numsub' '+client|list' >/dev/null
done
wait_check 60 "settings-hidden is silent" is_quiet settings-hidden
wait_equal 60 "settings-hidden is found once, as an info" "ok info 3" look

# Redis and Valkey in one set, where both are here.
other=$(command -v valkey-server)
if [ -n "$other" ] && [ "$("$other" --version)" != "$("$REDIS_SERVER" --version)" ]; then
	kill_node "${R[2]}"
	restart_other() {
		local REDIS_SERVER=$other
		restart_node "${R[2]}"
	}
	rule versions-apart restart_other
else
	skip "versions-apart: only one kind of server is here"
fi

# Nobody waits ten minutes here: recorded from a real cluster.
OPTIONS=(--replay "$SRC/tests/golden/open-slot.rec" --at +60) ONE=
check "slots-open is silent at first" is_quiet slots-open
OPTIONS=(--replay "$SRC/tests/golden/open-slot.rec")
check "slots-open is found after ten minutes" found slots-open
OPTIONS=()

# --- rates, which take two looks ---------------------------------------------------------------------

free_ports 1
HTTP=${PORTS[0]}
if can_serve; then
	"$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --serve="127.0.0.1:$HTTP" "127.0.0.1:$M" >"$WORK/serve" 2>&1 </dev/null &
	OTHER_PIDS+=($!)
	disown
	metric() {
		exec 3<>"/dev/tcp/127.0.0.1/$HTTP" || return
		printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3
		timeout 10 cat <&3 | grep -q "^redoubt_finding{.*\"$1\""
	}
	writes() {
		cli "$M" eval 'for i = 1, 200 do redis.call("set", "big", string.rep("x", 10000)) end' 0 >/dev/null
		metric "$1"
	}
	wait_for 60 "it serves" metric one-host
	cli "$M" config set repl-backlog-size 100mb >/dev/null
	wait_check 60 "buffer-short and backlog-short are silent" eval '! metric buffer-short && ! metric backlog-short'
	cli "$M" config set repl-backlog-size 1mb >/dev/null
	wait_check 90 "backlog-short is found while much is written" writes backlog-short
	cli "$M" config set repl-diskless-sync no >/dev/null # else the replicas of Redis 8 have buffers of their own
	cli "$M" config set client-output-buffer-limit "replica 5000000 0 0" >/dev/null
	wait_check 120 "buffer-short is found within a minute" writes buffer-short
else
	skip "rates: built without libmicrohttpd"
fi

# --- a cluster ----------------------------------------------------------------------------------------

# Three masters, one with most slots and two replicas that would not leave it.
free_ports 5
for port in "${PORTS[@]}"; do
	start_node "$port" "cluster-enabled yes" "cluster-config-file nodes.conf" "save 3600 1" "disable-thp no" \
		"cluster-migration-barrier 5"
done
slots() {
	cli "$1" cluster addslots $(seq "$2" "$3")
}
slots "${PORTS[0]}" 0 12000 >/dev/null
slots "${PORTS[1]}" 12001 14000 >/dev/null
slots "${PORTS[2]}" 14001 16383 >/dev/null
for port in "${PORTS[@]:1}"; do cli "${PORTS[0]}" cluster meet 127.0.0.1 "$port" >/dev/null; done
follows() {
	[ "$(cli "$1" cluster replicate "$(cli "${PORTS[0]}" cluster myid)")" = OK ]
}
for port in "${PORTS[@]:3}"; do wait_for 60 "$port follows" follows "$port"; done
ONE=127.0.0.1:${PORTS[1]}
wait_check 60 "what is wrong with it is found" found slots-uneven full-coverage migration-barred
case $(info_field "${PORTS[0]}" server os) in
"Linux "[2-4].* | "Linux 5."[0-7].*) wait_check 60 "huge-pages is found on this kernel" found huge-pages ;;
*) wait_check 60 "huge pages do no harm on this kernel" is_quiet huge-pages ;;
esac
takes_keys() {
	[[ $(cli "${PORTS[0]}" cluster info) == *cluster_state:ok* ]]
}
wait_for 60 "the cluster is up" takes_keys
for tag in {a..z}; do [ "$(cli "${PORTS[0]}" cluster keyslot "$tag")" -gt 12000 ] || break; done
rule load-uneven cli "${PORTS[0]}" eval 'for i = 1, 20000 do redis.call("set", KEYS[1] .. i, i) end' 1 "{$tag}"
if server_has 702; then
	skip "nodes-disagree: these servers pass CLUSTER FORGET on, and soon all agree"
else
	rule nodes-disagree cli "${PORTS[2]}" cluster forget "$(cli "${PORTS[1]}" cluster myid)"
fi

# --- a server that was restored from a backup --------------------------------------------------------

if [ -n "$(cli "${PORTS[0]}" config get preload-file)" ]; then
	cli "${PORTS[1]}" save >/dev/null
	cp "$WORK/${PORTS[1]}/dump.rdb" "$WORK/backup.rdb"
	free_ports 1
	start_node "${PORTS[0]}" "appendonly yes" "preload-file rdb:$WORK/backup.rdb"
	ONE=127.0.0.1:${PORTS[0]}
	wait_check 60 "preload-file is found" found preload-file
else
	skip "preload-file: it needs Redis 8.10"
fi
finish
