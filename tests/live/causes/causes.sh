# shellcheck shell=bash disable=SC2317,SC2034
# The causes that stage.sh stages, in its order. Each has a row, and up to three functions: before_NAME runs before redoubt
# starts, during_NAME starts the cause, and after_NAME undoes what outlasts its helpers.

ALL=()
declare -A DEPLOYMENT=() SAYS=() TRUTH=() STAND_IN=()

# cause NAME DEPLOYMENT REGEX TRUTH [STAND_IN]: line 2 must match REGEX; an empty one means that it must stay OK.
cause() {
	ALL+=("$1")
	DEPLOYMENT[$1]=$2 SAYS[$1]=$3 TRUTH[$1]=$4 STAND_IN[$1]=${5:-}
}

# --- deployments ---------------------------------------------------------------------------------

deploy_set() {
	local tls=("tls-cert-file $WORK/tls.crt" "tls-key-file $WORK/tls.key" "tls-auth-clients no")
	${CC:-cc} -D_GNU_SOURCE -shared -fPIC -o "$WORK/stand_in.so" "$CAUSES/stand_in.c" -ldl || bail "stand_in.c compiles"
	openssl req -x509 -newkey rsa:4096 -nodes -keyout "$WORK/tls.key" -out "$WORK/tls.crt" -subj /CN=localhost 2>/dev/null
	LD_PRELOAD=$WORK/stand_in.so start_master "${tls[@]}"
	start_set "$M"
}

deploy_huge() {
	MALLOC_CONF=thp:always JE_MALLOC_CONF=thp:always start_master "disable-thp no"
	start_set "$M"
}

deploy_far() {
	start_master
	free_ports 1
	"$PYTHON" "$CAUSES/far.py" "${PORTS[0]}" "$M" </dev/null 2>>"$WORK/helpers.log" &
	RELAY=$!
	OTHER_PIDS+=("$RELAY")
	disown
	wait_for 30 "the relay listens" node_answers "${PORTS[0]}"
	start_set "${PORTS[0]}"
}

deploy_cluster() {
	start_shards
}

# --- tools ---------------------------------------------------------------------------------------

# Waits for as long as a command takes.
at_master() {
	REDISCLI_AUTH=$PASSWORD timeout 120 "$REDIS_CLI" -p "$M" "$@" >/dev/null
}

# for_each COUNT LUA: runs that for i from 0 on.
for_each() {
	at_master eval "for i = 0, $1 - 1 do $2 end" 0
}

# populate COUNT PREFIX: at each node, as DEBUG is not replicated.
populate() {
	local port pids=()
	[ "$(cli "$M" exists "$2:$(($1 - 1))")" = 0 ] || return 0
	for port in "$M" "${REPLICAS[@]}"; do
		M=$port at_master debug populate "$1" "$2" &
		pids+=($!)
	done
	wait "${pids[@]}"
}

# stand_in FILE [VALUE]: see stand_in.c. Without a value it is turned off.
stand_in() {
	if [ "${2:-}" ]; then echo "$2" >"$WORK/$M/$1"; else rm -f "$WORK/$M/$1"; fi
}

has_no_child() {
	! cli "$M" info persistence | grep -Eq '^(rdb_bgsave_in_progress|aof_rewrite_in_progress|aof_rewrite_scheduled):1'
}

# append_only APPENDFSYNC
append_only() {
	at_master config set appendfsync "$1" appendonly yes
	wait_for 60 "the file is written" has_no_child
}

# Short commands that take the server much longer than their client.
before_sorting() {
	at_master del prices
	for_each 1000 "redis.call('RPUSH', 'prices', i * 7919 % 1000)"
}

sorting() {
	culprit shop-api repeat --connections 2 --pipeline 100 SORT prices LIMIT 0 1
}

# --- the disk, and forks -------------------------------------------------------------------------

cause everysec set '^ SLOW .*disk' "the disk is slow (appendfsync everysec); no client is at fault; check the disk" \
	"a preloaded library makes each fsync take 3 s"
before_everysec() { append_only everysec; }
during_everysec() { stand_in slow-fsync 3000; }
after_everysec() {
	stand_in slow-fsync
	at_master config set appendonly no
}

cause always set '^ (SLOW|WARNING) .*disk' "the disk is slow (appendfsync always); no client is at fault; check the disk" \
	"a preloaded library makes each fsync take 40 ms"
before_always() { append_only always; }
during_always() { stand_in slow-fsync 40; }
after_always() { after_everysec; }

cause fork set '^ SLOW .*fork' "forks for saves stall the master; no client is at fault; save less often, or on a replica" \
	"a preloaded library adds 0.5 s to each fork, as 10 GB of data would"
before_fork() { at_master setrange blob 150000000 x; }
during_fork() {
	stand_in slow-fork 500
	beside again 3 at_master bgsave
}
after_fork() {
	stand_in slow-fork
	wait_for 60 "the save ends" has_no_child
}

cause full-sync set '^ SLOW .*sends all its data' "a replica takes a full copy; wait" \
	"the same fork, and rdb-key-save-delay makes the copy last"
before_full-sync() { before_fork; }
during_full-sync() {
	stand_in slow-fork 500
	at_master config set rdb-key-save-delay 150000
	printf '%s\n' multi "replicaof no one" "replicaof 127.0.0.1 $M" exec | cli "${REPLICAS[0]}" >/dev/null
}
after_full-sync() {
	at_master config set rdb-key-save-delay 0
	after_fork
	wait_for 60 "the replicas follow" replicas_follow 2
}

# --- the host ------------------------------------------------------------------------------------

cause swap set '^ SLOW .*swap' "memory of the master is swapped out; no client is at fault; free memory on its host" \
	"the server reads a made-up resident size, and SIGSTOP stands in for page faults"
before_swap() {
	before_fork
	before_sorting
}
during_swap() {
	stand_in swapped "$(awk '{ $24 = 4000; print }' "/proc/${NODE_PID[$M]}/stat")"
	sorting
	beside "$PYTHON" -c 'import os, signal, sys, time
while True:
    for what, seconds in (signal.SIGSTOP, 0.02), (signal.SIGCONT, 0.005):
        os.kill(int(sys.argv[1]), what)
        time.sleep(seconds)' "${NODE_PID[$M]}"
}
after_swap() {
	resume_node "$M"
	at_master unlink blob
	stand_in swapped
}

cause short-of-cpu set '^ SLOW .*CPU' "other processes take the master's CPU; look at its host"
before_short-of-cpu() { before_sorting; }
during_short-of-cpu() {
	CPUS=$(taskset -pc $$ | sed 's/.* //')
	taskset -pc "${CPUS%%[,-]*}" "${NODE_PID[$M]}" >/dev/null
	for _ in 1 2 3; do beside taskset -c "${CPUS%%[,-]*}" sh -c 'while :; do :; done'; done
	sorting
}
after_short-of-cpu() { taskset -pc "$CPUS" "${NODE_PID[$M]}" >/dev/null; }

# --- clients -------------------------------------------------------------------------------------

cause too-much set '^ SLOW .*(overload|limit).*crawler' "crawler sends more GETs than the master can do; slow it down, or add a shard"
during_too-much() { culprit crawler repeat --connections 20 --pipeline 1000 GET page:1; }

cause connections set '^ SLOW .*connections/s.*checkout' "checkout opens a connection for each command; give it a pool"
during_connections() { culprit checkout reconnect --connections 20 GET page:1; }

cause tls-connections set '^ SLOW .*connections/s.*checkout' "checkout opens a TLS connection for each command; give it a pool"
before_tls-connections() {
	free_ports 1
	at_master config set tls-port "${PORTS[0]}"
}
during_tls-connections() {
	for _ in 1 2; do CULPRIT_PORT=${PORTS[0]} culprit checkout reconnect --tls --connections 3 GET page:1; done
}
after_tls-connections() { at_master config set tls-port 0; }

cause big-replies set '^ SLOW .*sends .*B/s.*feed' "feed reads a value of 5 MB again and again; let it read less"
before_big-replies() { at_master setrange feed:1 4999999 x; }
during_big-replies() { culprit feed repeat --connections 2 GET feed:1; }

cause slow-readers set '^ WARNING .*(unread|not read).*export' "export does not read its answers, which fill the memory; disconnect it"
before_slow-readers() { before_big-replies; }
during_slow-readers() { culprit export hold --pipeline 60 GETRANGE feed:1 0 -1; }

cause monitor set '^ WARNING .*profiler.*MONITOR' "profiler runs MONITOR; end it"
during_monitor() { culprit profiler listen MONITOR; }

cause leak set '^ WARNING .*cart-api.*leak' "cart-api never closes its connections; restart it"
during_leak() { culprit cart-api leak --pause 0.05 GET page:1; }

# A job that has run well each second so far, until a key sends it into an endless loop.
ENDLESS="while redis.call('EXISTS', 'endless') == 1 do end"

cause script set '^ NO SERVICE .*script.*billing' "a script of billing does not end; stop the script"
before_script() { culprit billing repeat --pause 1 EVAL "$ENDLESS" 0; }
during_script() { at_master set endless 1; }
after_script() { printf '%s\n' "script kill" "function kill" | at_master && wait_for 30 "it ends" node_answers "$M" && at_master del endless; }

cause function set '^ NO SERVICE .*sum_up.*billing' "the function sum_up, called by billing, does not end; stop the function"
before_function() {
	at_master function load replace "#!lua name=bills"$'\n'"redis.register_function('sum_up', function() $ENDLESS end)"
	culprit billing repeat --pause 1 FCALL sum_up 0
}
during_function() { during_script; }
after_function() { after_script; }

cause big-key set '^ SLOW .*HGETALL.* cart:.*basket' "basket reads a huge hash cart:7 whole; stop it, or split the key"
before_big-key() { for_each 500000 "redis.call('HSET', 'cart:7', i, i)"; }
during_big-key() { culprit basket repeat --pause 0.1 HGETALL cart:7; }
after_big-key() { at_master unlink cart:7; }

cause command set '^ SLOW .*KEYS from (client )?report' "report sends KEYS; stop it"
before_command() { populate 1500000 session; }
during_command() { culprit report repeat KEYS 'session:*:open'; }

# --- memory --------------------------------------------------------------------------------------

cause expiry set '^ SLOW .*expire' "very many keys expire at once; no client is at fault; wait, and spread expiry times" \
	"DEBUG SET-ACTIVE-EXPIRE holds the keys back until the start"
before_expiry() {
	populate 2500000 session
	at_master debug set-active-expire 0
	for_each 2500000 "redis.set_repl(redis.REPL_NONE); redis.call('PEXPIRE', 'session:' .. i, 1)"
}
during_expiry() { at_master debug set-active-expire 1; }
after_expiry() { at_master debug set-active-expire 0; }

cause eviction set '^ SLOW .*evicts' "maxmemory was lowered far below the data; raise it"
before_eviction() { populate 3500000 user; }
during_eviction() { at_master config set maxmemory-policy allkeys-lru maxmemory 40mb; }
after_eviction() { DEPLOYED=; }

# --- deployments of their own --------------------------------------------------------------------

cause huge-pages huge '' "nothing is wrong"
before_huge-pages() { populate 500000 session; }
during_huge-pages() {
	at_master bgsave
	culprit shop-api repeat --pause 0.002 SET session:7 x
}

cause network far '^ WARNING .*network' "the way to the master takes 80 ms; no client is at fault; check the network" \
	"a relay before the master holds all bytes for 40 ms each way"
during_network() { signal_child USR1 "$RELAY"; }
after_network() { DEPLOYED=; }

cause hot-shard cluster '^ (SLOW|WARNING) .*(hot shard|slot 16382).*ranking|ranking.*(hot shard|slot 16382)' \
	"ranking reads the one key top:10 all the time; slow it down, or spread that key"
before_hot-shard() { at_master eval "for i = 1, 1000 do redis.call('ZADD', KEYS[1], i, i) end" 1 top:10; }
during_hot-shard() { culprit ranking repeat --connections 8 --pipeline 20 ZRANGE top:10 0 100; }
