#!/bin/bash
# Several users' redoubts watch one group: a server feeds at most two streams, and the others say who keeps the writes. None of
# them lists a large master's clients during a short pause.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
server_has 602 || skip_all "needs Redis 6.2 or later"
ulimit -n 4000 || skip_all "needs 4,000 descriptors"

# as USER COMMAND...: processes with different directories cannot contact each other.
as() {
	[ -d "$WORK/$1" ] || mkdir -m 700 "$WORK/$1"
	XDG_RUNTIME_DIR=$WORK/$1 XDG_STATE_HOME=$WORK/$1 LOG=$WORK/$1/log "${@:2}"
}

state_at() { as "$1" redoubt --lost-writes --format json | jq -rs 'map(.state) | join("+") | sub("^$"; "none")'; }
states() { for user in a b c d; do state_at "$user"; done | sort | paste -sd' '; }
user_with() { for user in a b c d; do [ "$(state_at "$user")" != "$1" ] || echo $user; done | head -n 1; }
readers() { for port; do cli "$port" info replication; done | grep -o 'redoubt_tail_[0-9a-z]*'; }
streams() { readers "$@" | grep -c .; }
streams_of() { readers "${@:2}" | grep -cxF "$1"; }
count_logged() { cat "$WORK"/?/log | grep -Ec -- "$1"; }
in_sync() {
	for port in "${@:2}"; do
		[ "$(info_field "$port" replication master_link_status)" = up ] &&
			[ "$(info_field "$port" replication master_repl_offset)" = "$(info_field "$1" replication master_repl_offset)" ] || return
	done
}

# lose_write OLD NEW KEY
lose_write() {
	wait_for 60 "the replicas are in sync" in_sync "$1" "$2" "$OTHER"
	sleep 2 # for a poll
	# A reader is briefly both listed and subscribed. This subscriber prolongs that state.
	exec {claim}<>"/dev/tcp/127.0.0.1/$1"
	printf 'AUTH "%s"\r\nSUBSCRIBE redoubt:stream:service\r\n' "$PASSWORD" >&"$claim"
	cli "$2" replicaof no one >/dev/null
	cli "$OTHER" replicaof 127.0.0.1 "$2" >/dev/null
	cli "$1" rpush "$3" 1 >/dev/null
	wait_equal 30 "a claim takes one of the two slots" 1 streams "$1"
	sleep 2 # for a poll
	exec {claim}>&-
	wait_equal 60 "the old master feeds two streams" 2 streams "$1"
	sleep 3
	cli "$1" replicaof 127.0.0.1 "$2" >/dev/null
}

declare -A PID_OF
free_ports 3
OLD=${PORTS[0]} NEW=${PORTS[1]} OTHER=${PORTS[2]}
start_node "$OLD" "maxclients 3000"
for port in "$NEW" "$OTHER"; do start_node "$port" "replicaof 127.0.0.1 $OLD"; done
wait_for 60 "the replicas are in sync" in_sync "$OLD" "$NEW" "$OTHER"
cli "$OLD" set before 1 >/dev/null
for user in a b c d; do as $user watcher_start --no-history --keep-writes "127.0.0.1:$OLD" "127.0.0.1:$NEW" && PID_OF[$user]=$WATCHER_PID; done

lose_write "$OLD" "$NEW" first
wait_equal 30 "two redoubts keep the write, and two know of it" "complete complete elsewhere elsewhere" states
equal "only two have ever connected" 2 "$(grep -o 'redoubt_tail_[0-9a-z]*' "$WORK/$OLD/node.log" | sort -u | wc -l)"
equal "each logs why its stream started" 2 "$(count_logged "\+stream .*$OLD.*(promoted|replaced)")"
wait_equal 10 "and that it ended" 2 count_logged " -stream .*$OLD"
KEEPER=$(user_with complete)
as "$(user_with elsewhere)" redoubt --give-back "127.0.0.1:$OLD" --yes --anyway >"$WORK/out" 2>&1
check "the others name the keeper and the command" grep -q "service of .* on .* keeps them: run redoubt --give-back" "$WORK/out"
# On a busy machine, another redoubt can take the free slot.
wait_equal 30 "each keeper watches the new master's writes" 2 streams "$OLD" "$NEW" "$OTHER"
READERS=$(readers "$OLD" "$NEW" "$OTHER")
signal_child STOP "${PID_OF[$KEEPER]}"
wait_equal 30 "a frozen redoubt has no stream" 1 streams_of "$READERS" "$OLD" "$NEW" "$OTHER"
signal_child CONT "${PID_OF[$KEEPER]}"
wait_equal 30 "until it continues" 2 streams "$OLD" "$NEW" "$OTHER"
check "the keeper gives it back" as "$KEEPER" redoubt --give-back "127.0.0.1:$OLD" --yes --anyway
equal "once" 1 "$(cli "$NEW" llen first)"
wait_equal 30 "the second keeper notices, and all streams end" 0 streams "$OLD" "$NEW" "$OTHER"
wait_equal 60 "as do all warnings" "given-back given-back none none" states

# --- a large master --------------------------------------------------------------------------------------

# Growth is itself a reason for a list, which may be due before a watcher can know of the pause. New watchers see no growth.
for user in a b c d; do WATCHER_PID=${PID_OF[$user]} watcher_stop; done
for ((i = 0; i < 1100; i++)); do
	exec {client}<>"/dev/tcp/127.0.0.1/$NEW"
done
for user in a b c d; do as $user watcher_start --no-history --keep-writes "127.0.0.1:$NEW"; done
sleep 5 # for the requests that follow a start
cli "$NEW" config set slowlog-log-slower-than 0 >/dev/null
cli "$NEW" config set slowlog-max-len 5000 >/dev/null
# A stall before the pause must not count as part of it. The write blocks immediately, so that every poll can see the pause.
signal_child STOP "$WATCHER_PID"
sleep 5
printf 'AUTH "%s"\r\nclient pause 2500 write\r\nSET waits 1\r\n' "$PASSWORD" >&"$client"
timeout 30 head -n 2 <&"$client" >/dev/null
signal_child CONT "$WATCHER_PID"
wait_equal 30 "the pause ends" 0 info_field "$NEW" clients blocked_clients
equal "nobody lists the clients during a short pause" 0 "$(cli "$NEW" slowlog get 5000 | sed -n '/^waits$/,/^pause$/p' |
	grep -x -A 1 CLIENT | grep -cx LIST)"
cli "$NEW" client pause 60000 write >/dev/null
printf 'SET waits 2\r\n' >&"$client"
wait_equal 40 "but all report a long one" 4 count_logged "\+writes-refused .*$NEW"
finish
