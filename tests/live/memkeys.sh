#!/bin/bash
# :memkeys on real servers: its sums, which server it reads, what it leaves untouched, its permissions, and when it stops.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

# fill PREFIX COUNT BYTES [TTL]
fill() {
	cli "$MASTER" eval "for i = 1, ARGV[2] do redis.call('set', ARGV[1] .. i, string.rep('x', ARGV[3]), unpack(ARGV, 4)) end" \
		0 "${@:1:3}" ${4:+ex "$4"} >/dev/null
}

# kilobytes PORT PATTERN: the server's own sum.
kilobytes() {
	cli "$1" eval "local sum = 0 for _, key in ipairs(redis.call('keys', ARGV[1])) do
		sum = sum + redis.call('memory', 'usage', key) end return math.floor(sum / 1024 + 0.5)" 0 "$2"
}

scans() {
	info_field "$1" commandstats cmdstat_scan | sed 's/calls=\([0-9]*\).*/\1/'
}

# dump OPTION...: the screen after a whole scan.
dump() {
	timeout 60 "$REDOUBT" --timeout 20 --read-only --dump 130x30 --keys ':memkeys<Enter>' "$@" "127.0.0.1:$MASTER" >"$WORK/dump"
}

shows() {
	grep -Eq -- "$1" "$WORK/dump" || { cat "$WORK/dump"; return 1; }
}

# scan_without PERMISSION: as the manual's user, less that permission.
scan_without() {
	local port line words
	line="$(grep -A1 '^```acl watch replication' "$SRC/docs/security.md" | tail -n 1 | sed "s/PASSWORD/$PASSWORD/")"
	line+=" $(grep -A1 '^```acl memkeys data' "$SRC/docs/security.md" | tail -n 1 | cut -d' ' -f4-) "
	server_has 700 || line=${line/\%R/}
	read -ra words <<<"${line/ "$1" / }"
	for port in "$MASTER" "$REPLICA"; do cli "$port" "${words[@]}" >/dev/null; done
	dump --user redoubt --pass-file "$PASS_FILE"
}

has_no_scan() {
	! cli "$1" client list | grep -Eq 'cmd=(scan|memory|pttl)'
}

free_ports 2
MASTER=${PORTS[0]} REPLICA=${PORTS[1]}
start_node "$MASTER" "maxmemory-policy allkeys-lfu" "lfu-log-factor 0" "lfu-decay-time 0"
fill cache:recommend: 2000 300
fill cache:page: 2000 60 3600
fill "$PASSWORD:" 500 100
cli "$MASTER" -n 3 rpush celery "$(printf '%9000s' '')" >/dev/null
cli "$MASTER" eval "redis.call('set', '\27[2J\255' .. string.rep('k', 3000), string.rep('x', 2000))" 0 >/dev/null

frequency=$(cli "$MASTER" object freq cache:page:1) hits=$(info_field "$MASTER" stats keyspace_hits)
dump --pass-file "$PASS_FILE"
check "INFO explains the rest" shows "empty server [0-9.]+ [kM]B"
check "a lone master is read" shows "scan complete; source: master"
check "few keys count as hits" test $(($(info_field "$MASTER" stats keyspace_hits) - hits)) -lt 400
equal "no key is touched" "$frequency" "$(cli "$MASTER" object freq cache:page:1)"
check "the sum is the server's" shows "cache:recommend:\* +0 +$(kilobytes "$MASTER" 'cache:recommend:*') kB .* 2.0k +~100 %"
check "TTLs are sampled" shows "cache:page:\* .* ~0 %"
check "a large key has its type and database" shows "celery list +3 "
check "a binary name stays text" shows '\\x1b\[2J\\xffkkk'
check "keys that contain the password are measured" shows " $(kilobytes "$MASTER" "$PASSWORD:*") kB .* 500 "
check "and it is hidden" test -z "$(grep -F "$PASSWORD" "$WORK/dump")"

start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
wait_for 60 "the replica is linked" cluster_is_linked "$REPLICA"
before=$(scans "$MASTER")
scan_without nothing
check "the manual's ACL suffices" shows "scan complete; source: replica [^;]*$"
for permission in +scan '+memory|usage' +select; do
	scan_without "$permission"
	check "$permission is named" shows "lacks \\${permission/|/.}"
done
if server_has 700; then scan_without '%R~*'; else scan_without '~*'; fi
check "so is access to the keys" shows "lacks read access to all keys"
scan_without +pttl
check "+pttl is optional" shows "scan complete.*TTLs need \+pttl"
equal "the master was not scanned" "$before" "$(scans "$MASTER")"

screen_redoubt 80x24 --timeout 20 "127.0.0.1:$MASTER"
wait_screen "2/2 nodes"
screen_keys L
check "the Load screen offers it" wait_screen "M memory"
screen_keys M
wait_screen "scan complete"
fill cache:page:new: 1000 300
cli "$MASTER" wait 1 20000 >/dev/null
screen_keys r
check "a repeated scan shows growth" wait_screen "cache:page:new:\* .* \+[0-9]+ kB"

# Space lets the server stall between two batches.
screen_keys r Space
wait_screen "<1 % scanned"
cli "$REPLICA" client pause 2500 >/dev/null
screen_keys Space
check "a server that stalls is named" wait_screen "replies are slow"
wait_screen "scan complete"

# Space holds a scan, so that it is still running for what follows.
screen_keys r Space
wait_screen "Space continue"
screen_keys Escape
wait_screen "M memory"
screen_keys Space
check "leaving closes its connection" wait_for 20 "no scan is connected" has_no_scan "$REPLICA"

cli "$MASTER" config set maxmemory-policy noeviction >/dev/null
cli "$MASTER" config set maxmemory 1mb >/dev/null
screen_keys '!'
check "the advice names it first" wait_screen "see :memkeys, then raise maxmemory"
screen_keys Enter
wait_screen "> 1 open +see which keys"
screen_keys Enter Space
check "a memory problem leads there first" wait_screen "Space continue"
cli "$REPLICA" replicaof no one >/dev/null
check "a promotion stops it" wait_screen "a failover or switchover began"
screen_stop
finish
