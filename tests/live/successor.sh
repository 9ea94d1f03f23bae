#!/bin/bash
# A planned move is refused if clients would be worse off with the replica: its smaller maxmemory would throw keys away or
# refuse every write, it wants more replicas than there are, lacks a user, or cannot save. All keys stay in place then. The move is done
# when the replica is fit, and of several equal replicas a fit one is taken.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
REWRITE=try
need_redoubt
server_has 602 || skip_all "a master hands over from Redis 6.2 on"

KEYS=20000
# No field says in which way a replica is worse, so these words are matched, besides addresses and names of settings.
REFUSES='would refuse' EVICTS='would evict'
A=127.0.0.1 B=127.0.0.2
free_ports 18
PLAIN=("${PORTS[@]:0:2}") DATA=("${PORTS[@]:2:3}") S=("${PORTS[@]:5:3}") SHARDS=("${PORTS[@]:8:6}")
ROTATED=("${PORTS[@]:15:3}")

# fill PORT: writes some 22 MB.
fill() {
	cli "$1" eval "for i = 1, $KEYS do redis.call('set', 'k' .. i, string.rep('x', 1000)) end" 0 >/dev/null
}

role_of() {
	info_field "$1" replication role
}

# has_all REPLICA: it is linked to its master and has every key.
has_all() {
	[ "$(info_field "$1" replication master_link_status)" = up ] && [ "$(cli "$1" dbsize)" = "$KEYS" ]
}

set_of() {
	cli "$1" config set "${@:2}" >/dev/null
}

# Runs redoubt for a move. Sets STATUS; the output is in $WORK/steps.
move() {
	redoubt --timeout 20 "$@" --format json >"$WORK/steps" 2>&1 </dev/null
	STATUS=$?
	sed 's/^/# /' "$WORK/steps" >&2
}

ended() {
	jq -e -n --arg outcome "$1" --arg detail "$2" \
		'last(inputs) | .event == "end" and .outcome == $outcome and (.detail | test($detail))' "$WORK/steps"
}

# is_refused TEXT MASTER DETAIL: the move ended with status 9, and nothing was changed.
is_refused() {
	equal "$1: refused" 9 "$STATUS"
	check "$1: it says why" ended worse "$3"
	equal "$1: the master is as before" master "$(role_of "$2")"
	equal "$1: no key is lost" "$KEYS" "$(cli "$2" dbsize)"
}

# is_moved TEXT MASTER: that server is master, has all keys, and takes a write.
is_moved() {
	equal "$1: done" 0 "$STATUS"
	equal "$1: that one is master" master "$(role_of "$2")"
	equal "$1: a client can write" OK "$(cli "$2" set k1 new)"
	equal "$1: no key is lost" "$KEYS" "$(cli "$2" dbsize)"
}

# --- a plain set, its master on another host ------------------------------------------------------

old=${PLAIN[0]} new=${PLAIN[1]}
start_node "$old" "bind 127.0.0.1 127.0.0.2" "replica-announce-ip $B"
start_node "$new" "replicaof $B $old" "replica-announce-ip $A" "maxmemory 10mb"
fill "$old"
wait_for 60 "the replica has all" has_all "$new" || bail "the replica has all"

plain() {
	move --switchover "$B:$old" --yes "$B:$old"
}

plain
is_refused "a replica that would refuse every write" "$old" "$new.*$REFUSES.*maxmemory.*10 MB"
set_of "$new" maxmemory-policy allkeys-lru
plain
is_refused "a replica that would throw keys away" "$old" "$new.*$EVICTS.* 1.k .*20k"
move --drain "$B" --yes "$B:$old"
equal "the host is not emptied for that" 9 "$STATUS"
check "and says why" jq -e -n --arg words "$EVICTS" 'first(inputs | select(.event == "warning")) | .detail | test($words)' "$WORK/steps"
equal "no key is lost by it" "$KEYS" "$(cli "$old" dbsize)"

set_of "$new" maxmemory 0
set_of "$new" min-replicas-to-write 2
plain
is_refused "a replica that wants two of its own" "$old" "min-replicas-to-write.* 2.* 1 "
set_of "$new" min-replicas-to-write 1

cli "$old" acl setuser billing on '>secret' '~*' +@all >/dev/null
exec {billing}<>"/dev/tcp/$A/$old"
printf 'AUTH billing secret\r\nCLIENT SETNAME invoices\r\n' >&"$billing"
read -r -u "$billing" && read -r -u "$billing"
plain
is_refused "a replica that lacks a client's user" "$old" "$new.*invoices.*billing"
doctor_names_user() {
	redoubt --once --format json --timeout 3 "$B:$old" | query 'any(.findings[]; .message | contains("billing"))'
}
wait_equal 30 "the doctor knows it as well" true doctor_names_user
cli "$new" acl setuser billing on '>secret' '~*' +@all >/dev/null
exec {billing}>&-

set_of "$new" save "3600 1"
rm -f "$WORK/$new/dump.rdb"
mkdir "$WORK/$new/dump.rdb" # a folder there makes each save fail
cli "$new" bgsave >/dev/null
save_failed() { [ "$(info_field "$new" persistence rdb_last_bgsave_status)" = err ]; }
wait_for 60 "a save fails" save_failed || bail "a save fails"
plain
is_refused "a replica that cannot save" "$old" "save.*failed"
move --switchover "$B:$old" --yes --anyway "$B:$old"
equal "it refuses its old master too, so nobody can want it" 5 "$STATUS"
equal "which is master still" master "$(role_of "$old")"
set_of "$new" stop-writes-on-bgsave-error no
plain
is_moved "once it is mended" "$new"

# --- a new password, behind open replication links -------------------------------------------------

# redoubt's password is a part of masterauth, which must be compared unmasked.
FIRST=second-secret.before SECOND=second-secret
old=${ROTATED[0]}
start_node "$old" "min-replicas-to-write 1"
for port in "${ROTATED[@]:1}"; do
	start_node "$port" "replicaof $A $old" "min-replicas-to-write 1"
	wait_for 60 "the replica is linked" cluster_is_linked "$port" || bail "the replica is linked"
done
for port in "${ROTATED[@]}"; do
	set_of "$port" masterauth "$FIRST"
	cli "$port" acl setuser default ">$PASSWORD" ">$FIRST" ">$SECOND" >/dev/null
done

# readiness_says WORDS TARGET
readiness_says() {
	redoubt --once --format json "$2" | query '.masters[0].readiness | .verdict + ": " + .message' | grep -E "$1"
}
rotated() {
	REDISCLI_AUTH=$SECOND "$REDOUBT" "$@" "$A:$old" >"$WORK/steps" 2>&1 </dev/null
}
wait_check 30 "both passwords are accepted: no doubt" readiness_says '^yes' "$A:$old"
rotated --once --format json
equal "nor with the second password" yes "$(query '.masters[0].readiness.verdict' <"$WORK/steps")"
for port in "${ROTATED[@]}"; do cli "$port" acl setuser default "<$FIRST" >/dev/null; done
wait_check 30 "an outdated masterauth is a doubt" readiness_says '^doubtful.*log in' "$A:$old"
rotated --switchover "$A:$old" --rewrite-config never --yes --record "$WORK/rotated.rec"
equal "a switchover that leaves nothing writable is refused" 9 "$?"
build_tool unpack
"$TOOL" "$WORK/rotated.rec" >"$WORK/unpacked"
check "the recording has the number of masterauth" grep -aq 'secret-[0-9]' "$WORK/unpacked"
equal "but no part of it" 0 "$(cat "$WORK/unpacked" "$WORK/steps" | grep -acF .before)"
set_of "$old" masterauth "$SECOND"
rotated --switchover "$A:$old" --rewrite-config never --yes
check "if one replica remains, a script only warns" grep -q 'wrong .*auth.*correct that first' "$WORK/steps"
equal "and switches over" slave "$(role_of "$old")"

# --- Sentinels, which would take either ------------------------------------------------------------

master=${DATA[0]} small=${DATA[1]} fit=${DATA[2]}
start_node "$master"
start_node "$small" "replicaof $A $master" "maxmemory 10mb" "maxmemory-policy allkeys-lru"
start_node "$fit" "replicaof $A $master"
fill "$master"
for port in "${S[@]}"; do start_sentinel "$port" "$master" 2 15000; done
sentinels_hurry "${S[@]}"
all_settled() {
	local port
	for port in "${S[@]}"; do sentinel_is_settled "$port" 2 2 || return 1; done
	has_all "$small" && has_all "$fit"
}
wait_for 120 "the set settles" all_settled || bail "the set settles"

for port in "${S[@]}"; do scli "$port" acl setuser default -publish >/dev/null; done
wait_check 30 "Sentinels that refuse each other are a doubt" readiness_says 'refuse each other' "$A:${S[0]}"
for port in "${S[@]}"; do scli "$port" acl setuser default +publish >/dev/null; done

watched() {
	unhurried "$WORK/steps" move --switchover mymaster --yes "$@" "$A:${S[0]}"
}

watched --to "$A:$small"
is_refused "the small one of two" "$master" "$small.*$EVICTS"
set_of "$fit" maxmemory 10mb
watched
is_refused "none of two fits" "$master" "$REFUSES|$EVICTS"
set_of "$fit" maxmemory 0
watched
is_moved "the fit one of two" "$fit"
priority_of() { cli "$1" config get replica-priority | tail -n 1; }
wait_equal 60 "its priority is as before" 100 priority_of "$fit"

# --- a cluster's shard --------------------------------------------------------------------------------

CLUSTER_NODE_TIMEOUT=5000 start_cluster "${SHARDS[@]}"
shard=${SHARDS[0]}
id=$(cli "$shard" cluster myid)
replica=$(cli "$shard" cluster nodes | awk -v id="$id" '$4 == id { split($2, at, /[:@]/); print at[2] }')
cli "$shard" eval "for i = 1, $KEYS do redis.call('set', KEYS[1] .. i, string.rep('x', 1000)) end" 1 "{$(
	for ((i = 0; i < 100; i++)); do
		[ "$(cli "$shard" cluster keyslot "$i")" -gt 5000 ] || { echo "$i" && break; }
	done
)}" >/dev/null
wait_for 60 "its replica has all" has_all "$replica" || bail "its replica has all"
set_of "$replica" maxmemory 10mb
move --switchover "$A:$shard" --yes "$A:$shard"
is_refused "a shard's replica" "$shard" "$replica.*$REFUSES"
move --switchover "$A:$shard" --yes --anyway "$A:$shard"
equal "wanted all the same: done" 0 "$STATUS"
check "and it was right" grep -q OOM <(cli "$replica" set "$(cli "$replica" randomkey)" b 2>&1)

finish
