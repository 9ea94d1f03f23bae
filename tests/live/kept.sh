#!/bin/bash
# A redoubt that runs keeps the writes that an old master takes after it was replaced, and gives them back to the new master.
# No acknowledged write is lost: neither one of the old master, nor one that the new master has taken since.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
build_tool judge
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"
# shellcheck source=actions/give_back.sh
. "$SRC/tests/live/actions/give_back.sh"
WRITERS=() # pids of four programs that write new keys: two ask the Sentinels for the master, two stay with theirs

# redoubt runs as a user with no more than the permissions of docs/security.md.
acl_lines() {
	awk -v kinds="watch keep give-back" '
		BEGIN { split(kinds, kind); for (i in kind) wanted["```acl " kind[i] " data"] = 1 }
		/^```/ { inside = $0 in wanted; next }
		inside' "$SRC/docs/security.md"
}

allow_redoubt() {
	local line port words
	while read -r line; do
		read -ra words <<<"${line//PASSWORD/$PASSWORD}"
		for port in "${DATA[@]}"; do [ "$(cli "$port" "${words[@]}")" = OK ] || return; done
	done < <(acl_lines)
}

# kept FIELD: prints it of the last entry of --lost-writes; 0 if there is none.
kept() {
	redoubt --lost-writes --format json "127.0.0.1:${S[0]}" | jq -rs "if length == 0 then 0 else .[-1].$1 end"
}

is_kept() {
	[ "$(kept writes)" -gt 0 ]
}

give_back() {
	redoubt --give-back mymaster --yes --anyway "127.0.0.1:${S[0]}" | tee "$WORK/given"
	return "${PIPESTATUS[0]}"
}

# A writer repeats a write at the new master if the old one's reply is late or lost. That key has a newer value then.
give_back_all_but_repeated() {
	give_back || { [ $? -eq 8 ] && ! grep '^leave' "$WORK/given" | grep -qv ': changed, '; }
}

# write_keys: starts four writers, and sets WRITERS.
write_keys() {
	local i
	WRITERS=()
	for i in 1 2 3 4; do
		if [ "$i" -le 2 ]; then set -- sentinel mymaster "${S[@]}"; else set -- plain stay "$(master_port)"; fi
		PASSWORD=$PASSWORD SENTINEL_PASSWORD=$SENTINEL_PASSWORD nice -n 10 "$TOOL" each "$@" >"$WORK/each-$i" 2>&1 </dev/null &
		WRITERS+=($!)
		OTHER_PIDS+=($!)
	done
	wait_for 60 "all four write" eval '[ "$(cli "$(master_port)" dbsize)" -gt 0 ]'
}

stop_writing() {
	local pid
	for pid in "${WRITERS[@]}"; do signal_child TERM "$pid"; done
	wait "${WRITERS[@]}"
	sed 's/^/# /' "$WORK"/each-?
}

# Counts the acknowledged writes that the present master does not have.
missing() {
	local name i pid acked sum=0
	for i in 1 2 3 4; do
		read -r _ pid acked <"$WORK/each-$i"
		if [ "$i" -le 2 ]; then name=mymaster; else name=stay; fi
		sum=$((sum + $(cli "$(master_port)" eval '
			local gone = 0
			for i = 1, tonumber(ARGV[2]) do
				if redis.call("EXISTS", "{" .. KEYS[1] .. "}:each:" .. ARGV[1] .. ":" .. i) == 0 then gone = gone + 1 end
			end
			return gone' 1 "$name" "$pid" "$acked")))
	done
	echo "$sum"
}

# pipe_to PORT: sends the commands on standard input.
pipe_to() {
	REDISCLI_AUTH=$PASSWORD timeout 60 "$REDIS_CLI" -h 127.0.0.1 -p "$1" --pipe 2>&1 | tail -n 1
}

# set_keys FROM TO VALUE: prints the commands for pipe_to.
set_keys() {
	local i
	for ((i = $1; i <= $2; i++)); do printf 'SET both:%d %s\r\n' "$i" "$3"; done
}

# of_value VALUE FROM TO: prints how many of these keys have it at the new master.
of_value() {
	cli "$new" eval '
		local same = 0
		for i = tonumber(ARGV[2]), tonumber(ARGV[3]) do
			if redis.call("GET", KEYS[1] .. i) == ARGV[1] then same = same + 1 end
		end
		return same' 1 both: "$@"
}

# Fails over, but keeps the Sentinels' user from demoting the old master. They would do so after as little as 8 s, which
# ends its writes and its stream.
fail_over_without_demotion() {
	cli "$(master_port)" acl setuser watcher -slaveof -replicaof >/dev/null
	fail_over
}

allow_demotion() {
	cli "$old" acl setuser watcher +@all >/dev/null
}

# has_kept COUNT: at least that many writes of $old.
has_kept() {
	[ "$(kept "old_master == \"127.0.0.1:$old\" and .[-1].writes >= $1")" = true ]
}

start_set
check "the permissions of docs/security.md are given" allow_redoubt
start_redoubt --user redoubt --no-history

# --- SENTINEL FAILOVER by hand ----------------------------------------------------------------------

write_keys
fail_over
wait_check 60 "by hand: writes of the old master are kept" is_kept
wait_equal 60 "they are complete once it is demoted" complete kept state
stop_writing
lost=$(missing)
check "without redoubt $lost acknowledged writes would be lost" [ "$lost" -gt 0 ]
check "they are given back" give_back_all_but_repeated
equal "nothing that was acknowledged is lost" 0 "$(missing)"
equal "and are listed as given back" given-back "$(kept state)"

# --- a master that hangs and wakes up ---------------------------------------------------------------

wait_for 180 "it settles" settled
old=$(master_port)
write_keys
pause_node "$old"
wait_for 60 "another one is master" eval '! is_master "$old"'
resume_node "$old"
wait_check 60 "hung: its writes are kept" eval '[ "$(kept old_master)" = "127.0.0.1:$old" ] && is_kept'
wait_equal 60 "they are complete once it is demoted" complete kept state
stop_writing
lost=$(missing)
check "without redoubt $lost acknowledged writes would be lost" [ "$lost" -gt 0 ]
check "they are given back" give_back_all_but_repeated
equal "nothing that was acknowledged is lost" 0 "$(missing)"

# --- a master that only the Sentinels have lost -----------------------------------------------------

# The Sentinels log in as a user of their own, which is locked out of the old master. So they cannot demote it either.
wait_for 180 "it settles" settled
for port in "${DATA[@]}"; do cli "$port" acl setuser watcher on ">$PASSWORD" '~*' '&*' +@all >/dev/null; done
for port in "${S[@]}"; do scli "$port" sentinel set mymaster auth-user watcher >/dev/null; done
sentinels_reconnect_to "${DATA[@]}"
wait_for 180 "it settles" settled
old=$(master_port)
write_keys
cli "$old" acl setuser watcher off >/dev/null
cli "$old" client kill user watcher >/dev/null
wait_for 90 "another one is master" eval '! is_master "$old"'
wait_check 60 "lost by the Sentinels: its writes are kept" eval '[ "$(kept old_master)" = "127.0.0.1:$old" ] && is_kept'
stop_writing
give_back >/dev/null
equal "they cannot go back while more may come" 5 $?
cli "$old" replicaof 127.0.0.1 "$(master_port)" >/dev/null
wait_equal 60 "they are complete once somebody demotes it" complete kept state
check "they are given back" give_back_all_but_repeated
equal "nothing that was acknowledged is lost" 0 "$(missing)"
cli "$old" acl setuser watcher on >/dev/null
cli "$old" client kill type normal >/dev/null # a Sentinel does not close a connection whose login was refused

# --- both sides write the same keys -----------------------------------------------------------------

wait_for 180 "it settles" settled
fail_over_without_demotion
set_keys 1 20000 old | pipe_to "$old" >/dev/null
set_keys 1 5000 new | pipe_to "$new" >/dev/null
wait_for 60 "it has all writes" has_kept 20000
allow_demotion
wait_equal 60 "both: the writes of the old one are complete" complete kept state
set_keys 10000 20000 new | pipe_to "$new" >"$WORK/piped" &
give_back >/dev/null
equal "some are left to a person" 8 $?
wait $!
equal "nothing is replaced that was there" 5000 "$(of_value new 1 5000)"
equal "nor what comes meanwhile" 10001 "$(of_value new 10000 20000)"
equal "all others are given back" 4999 "$(of_value old 5001 9999)"

# --- the redoubt that gives them back is killed -----------------------------------------------------

# Another redoubt, with a runtime folder of its own, has kept the writes as well. Counters tell which writes came twice.
stop_redoubt
check "one that ends says what is lost with it" \
	grep -Eq "redoubt: [0-9]+ writes of 127\.0\.0\.1:$old kept here and not given back: gone" "$WORK/serve"
start_redoubt --user redoubt --no-history
first=$SERVE
mkdir -m 700 "$WORK/run2"
XDG_RUNTIME_DIR=$WORK/run2 start_redoubt --user redoubt --no-history
wait_for 180 "it settles" settled
fail_over_without_demotion
cli "$old" eval 'for i = 1, 1000 do redis.call("SET", "fill", i) end' 0 >/dev/null
cli "$old" rpush first-transaction 1 >/dev/null
awk 'BEGIN { for (i = 0; i < 100000; i++) printf "INCR counted:%d\r\n", i % 1000 }' | pipe_to "$old" >/dev/null
counted() {
	cli "$new" eval 'local sum = 0 for i = 0, 999 do sum = sum + (redis.call("GET", "counted:" .. i) or 0) end return sum' 0
}
wait_for 60 "the first has all writes" has_kept 101001
XDG_RUNTIME_DIR=$WORK/run2 wait_for 60 "the other has all writes" has_kept 101001
allow_demotion
wait_equal 60 "killed: both have kept the writes" complete kept state
XDG_RUNTIME_DIR=$WORK/run2 wait_equal 60 "the other one as well" complete kept state
# The new master pauses its writers after the transaction that ends this client's wait.
printf 'BLPOP first-transaction 50\r\nCLIENT PAUSE 30000 WRITE\r\n' | pipe_to "$new" >/dev/null &
pauser=$!
wait_for 30 "a client waits" eval '[ "$(info_field "$new" clients blocked_clients)" -gt 0 ]'
give_back >/dev/null &
wait "$pauser"
signal_child KILL "$first"
wait $!
equal "who asked for it is told that the outcome is unknown" 7 $?
cli "$new" client unpause >/dev/null
some=$(counted)
check "it was in the middle: $some of 100000" eval '[ "$some" -gt 0 ] && [ "$some" -lt 100000 ]'
equal "no counter is half-way" 0 $((some % 100))
XDG_RUNTIME_DIR=$WORK/run2 check "the other one gives the rest" give_back
equal "none is lost, and none came twice" 100000 "$(counted)"
XDG_RUNTIME_DIR=$WORK/run2 stop_redoubt

# --- on the screen: to a file --------------------------------------------------------------------

if command -v tmux >/dev/null; then
	wait_for 180 "it settles" settled
	cd "$WORK" || exit
	screen_redoubt 140x50 --keep-writes --log "$LOG" "127.0.0.1:${S[0]}"
	wait_sentinels 3
	fail_over_without_demotion
	set_keys 1 300 file | pipe_to "$old" >/dev/null
	cli "$old" set secret-name secret-value >/dev/null
	wait_for 60 "it has all writes" has_kept 301
	allow_demotion
	wait_equal 60 "the screen's redoubt keeps them" "complete 301" lost_writes '"\(.state) \(.writes)"'
	check "the dialog counts them" open_give_back 301
	check "and their keys" screen_has '\b301 keys'
	save_to_file mymaster
	check "they are saved" saved_to mymaster
	file=$(echo "$WORK"/redoubt-writes-mymaster-*.resp)
	equal "to a file that only its user can read" 600 "$(stat -c %a "$file")"
	equal "which redis-cli takes" "errors: 0, replies: 302" "$(pipe_to "$new" <"$file")"
	equal "and has them all" 300 "$(of_value file 1 300)"
	screen_stop
	check "no data is in the log" eval '! grep -q "secret" "$LOG"'
fi
finish
