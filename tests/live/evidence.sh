#!/bin/bash
# Faults that only ACLs, error counters or a node's own view show. Each must end when its advice is followed.
# shellcheck disable=SC2317 # functions are called through wait_check
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "it needs Redis 7.0"

free_ports 6
M=${PORTS[0]} R=${PORTS[1]} S=${PORTS[2]} A=${PORTS[3]} B=${PORTS[4]} C=${PORTS[5]}

# reports PORT PROBLEM REGEX
reports() { once_holds "any(.alerts[]; .problem == \"$2\" and (.message | test(\"$3\")))" "127.0.0.1:$1"; }
lacks() { once_holds ".health != \"unknown\" and all(.alerts[]; .problem != \"$2\")" "127.0.0.1:$1"; }
is_linked() { cli "$1" cluster nodes | grep -q "127\.0\.0\.1:$2@.* connected"; }
# repeat PORT COMMAND...: sets CLIENT.
repeat() {
	REDISCLI_AUTH=$PASSWORD "$REDIS_CLI" -p "$1" -r 2000 -i 0.05 "${@:2}" >/dev/null 2>&1 </dev/null &
	CLIENT=$!
	OTHER_PIDS+=("$CLIENT")
	disown
}

RULES="user watcher on >$PASSWORD &* +@all -@admin +replicaof +config|rewrite +client"
start_node "$M" "$RULES"
start_node "$R" "$RULES" "replicaof 127.0.0.1 $M"
start_sentinel "$S" "$M" 1 30000
scli "$S" sentinel set mymaster auth-user watcher >/dev/null
wait_check 60 "the Sentinels' user lacks SLAVEOF" reports "$S" promotion-denied slaveof
cli "$R" acl setuser watcher +slaveof >/dev/null
check "until it is allowed" lacks "$S" promotion-denied

repeat "$M" auth billing not-the-password
wait_check 30 "a missing user, whose name may be a password" reports "$S" wrong-logins "a user that does not"
cli "$M" acl setuser billing on '>another' >/dev/null
wait_check 30 "an existing one has a wrong password" reports "$S" wrong-logins "wrong password"
signal_child TERM "$CLIENT"
repeat "$R" auth billing another
wait_check 30 "it is named if another member has it" reports "$S" wrong-logins "user billing, which"
signal_child TERM "$CLIENT"

for port in "$A" "$B" "$C"; do
	start_node "$port" "cluster-enabled yes" "cluster-node-timeout 120000"
done
REDISCLI_AUTH=$PASSWORD timeout 60 "$REDIS_CLI" --cluster create 127.0.0.1:{"$A","$B","$C"} --cluster-yes >/dev/null
wait_equal 30 "the cluster works" OK cli "$A" set b current

repeat "$A" incr a
wait_check 30 "a client without cluster mode" reports "$B" wrong-shard MOVED
signal_child TERM "$CLIENT"
wait_check 30 "until it stops" lacks "$B" wrong-shard

SLOT=$(cli "$A" cluster keyslot b) TARGET=$(cli "$B" cluster myid)
cli "$B" cluster setslot "$SLOT" importing "$(cli "$A" cluster myid)" >/dev/null
cli "$A" cluster setslot "$SLOT" migrating "$TARGET" >/dev/null
cli "$A" migrate 127.0.0.1 "$B" b 0 10000 copy auth "$PASSWORD" >/dev/null
cli "$A" set b newer >/dev/null
cli "$A" exists b '{b}other' >/dev/null
wait_check 40 "a stalled migration" reports "$C" migration-stalled "slot $SLOT"
cli "$A" migrate 127.0.0.1 "$B" b 0 10000 replace auth "$PASSWORD" >/dev/null
for port in "$B" "$A"; do
	cli "$port" cluster setslot "$SLOT" node "$TARGET" >/dev/null
done
equal "the advice keeps the current copy" newer "$(cli "$B" get b)"
check "and ends the problem" lacks "$C" migration-stalled

# A node keeps the address in its nodes.conf until the next CLUSTER MEET.
kill_node "$B"
sed '/myself/s/127\.0\.0\.1:/127.0.0.2:/' "$WORK/$B/nodes.conf" >"$WORK/moved"
mv "$WORK/moved" "$WORK/$B/nodes.conf"
restart_node "$B"
wait_for 30 "the node restarts" node_answers "$B"
if cli "$B" cluster slots | grep -qF 127.0.0.2; then
	wait_check 30 "a node that announces its old address" reports "$A" announces-old-address "runs at 127.0.0.1"
	cli "$B" config set bind "127.0.0.1 127.0.0.2" | grep -q OK && check "but not if both addresses work" lacks "$A" announces-old-address
else
	skip "this server forgets its own address at a restart"
fi

cli "$C" config set cluster-announce-ip 127.0.0.9 >/dev/null
wait_check 40 "a master that announces a wrong address" reports "$C" announces-wrong "announces 127.0.0.9:$C"
cli "$C" config set cluster-announce-ip 127.0.0.1 >/dev/null
wait_check 30 "until it is corrected" lacks "$C" announces-wrong

# A peer learns the corrected address only from the node's next ping, and buffers nothing for it until then.
wait_for 70 "its peer connects again" is_linked "$A" "$C"
pause_node "$C"
cli "$A" eval "for i = 1, 300 do redis.call('publish', 'news', string.rep('x', 100000)) end" 0 >/dev/null
cli "$A" config set maxmemory-policy allkeys-lru maxmemory 10mb >/dev/null
wait_check 30 "bus buffers that fill the memory" reports "$A" out-of-memory "bus buffers"
check "while the peer hangs" is_stopped "${NODE_PID[$C]}"
cli "$A" config set cluster-link-sendbuf-limit 1mb >/dev/null
wait_check 30 "until they are limited" lacks "$A" out-of-memory
resume_node "$C"
finish
