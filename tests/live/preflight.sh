#!/bin/bash
# A switchover waits for busy servers, yields to another operator, and verifies links and files.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
REWRITE=try
need_redoubt
server_has 700 || skip_all "the test denies single subcommands, which needs Redis 7.0"

free_ports 4
master=${PORTS[0]} candidate=${PORTS[1]} other=${PORTS[2]}

# switch_over USER [OPTION...]: each user has a state directory, so that no journal is shared.
switch_over() {
	SUDO_USER=$1 XDG_STATE_HOME=$WORK/state-$1 redoubt --switchover "127.0.0.1:$master" --to "127.0.0.1:$candidate" \
		--yes "${@:2}" "127.0.0.1:$master" >"$WORK/$1.out" 2>&1 </dev/null
}

start_switchover() {
	: >"$WORK/first.out"
	switch_over first &
	first=$!
}

reported() {
	grep -Eq "$2" "$WORK/$1.out"
}

# Permission checks are calls too, but they fail.
pauses() {
	cli "$master" info commandstats | awk -F '[=,]' '/^cmdstat_client.pause:/ { print $2 - $10 }'
}

replicates() {
	[ "$(cli "$1" role | sed -n '3,4p' | xargs)" = "$master connected" ]
}

all_linked() {
	replicates "$candidate" && replicates "$other"
}

# expect_switchover NAME EXPECTED_STATUS STATUS: also swaps the variables for the next switchover.
expect_switchover() {
	read -r master candidate <<<"$candidate $master"
	equal "$1" "$2 master" "$3 $(info_field "$master" replication role)"
	[ "$FAILED" = 0 ] || sed 's/^/# /' "$WORK/first.out"
}

start_node "$master"
for port in "$candidate" "$other"; do start_node "$port" "replicaof 127.0.0.1 $master"; done
wait_for 60 "the replicas connect" all_linked || bail "the replicas connect"
cli "$master" set key value >/dev/null

cli "$master" client pause 50000 write >/dev/null
start_switchover
wait_check 30 "a foreign pause is awaited, even without writers" reported first 'waiting.*paused'
switch_over second
equal "a second operator is refused" 5 $?
check "and learns who is acting" reported second 'first@.* is already changing'
equal "neither has paused writes" 1 "$(pauses)"
printf '%s\n' 'config set rdb-key-save-delay 5000000' bgsave 'config set rdb-key-save-delay 0' 'client unpause' |
	cli "$master" >/dev/null
wait_check 30 "a save that began meanwhile is awaited too" reported first 'waiting.*BGSAVE'
wait "$first"
expect_switchover "then the switchover runs" 0 $?
check "all links are up when it ends" all_linked
for port in "$candidate" "$other"; do
	check "a replica's file names the new master" file_names_master "$WORK/$port/node.conf" 127.0.0.1 "$master"
done

cli "$master" client pause 50000 write >/dev/null
start_switchover
wait_for 30 "the switchover waits" reported first waiting
cli "$candidate" replicaof no one >/dev/null
cli "$master" replicaof 127.0.0.1 "$candidate" >/dev/null
cli "$master" client unpause >/dev/null
wait "$first"
expect_switchover "a plan that another tool has outdated is refused" 5 $?
cli "$other" replicaof 127.0.0.1 "$master" >/dev/null
wait_for 60 "the replicas connect" all_linked

cli "$other" acl setuser default '-config|rewrite' >/dev/null
switch_over first --rewrite-config require
expect_switchover "with require, a stale file makes the result partial" 8 $?
check "the result names the server and the fix" reported first "old role.*NOPERM.*replicaof 127.0.0.1 $master. for 127.0.0.1:$other"
switch_over first --rewrite-config require --anyway --no-auth-warning
expect_switchover "--anyway accepts a stale file" 0 $?

cli "$other" acl setuser default '+config|rewrite' >/dev/null
cli "$other" config set masterauth '' >/dev/null
switch_over first
expect_switchover "a replica without a link makes the result partial" 8 $?
check "the result names the server and the likely cause" reported first "$other has no link.*masterauth"

cli "$other" config set masterauth "$PASSWORD" >/dev/null
wait_for 60 "the replicas connect" all_linked
if ! server_has 702; then
	printf '%s\n' 'config set rdb-key-save-delay 100000000' bgsave 'config set rdb-key-save-delay 0' | cli "$master" >/dev/null
	switch_over first --within 1
	equal "--within limits the wait for a save" 5 $?
	screen_redoubt 80x24 --log "$LOG" "127.0.0.1:$master"
	wait_screen "$STATE_OK" 60
	screen_keys f
	sheet_listens && answer "127.0.0.1:$master"
	wait_screen "p proceeds" 30
	screen_keys p
	wait_equal 30 "p switches over" slave info_field "$master" replication role
	equal "during the save" 1 "$(info_field "$master" persistence rdb_bgsave_in_progress)"
	check "the switchover is verified" logged '\+action .* verified: ' 60
	cli "$master" shutdown nosave >/dev/null
fi

cli "$other" replicaof 127.0.0.1 "${PORTS[3]}" >/dev/null
redoubt --once --format json "127.0.0.1:$other" >"$WORK/once.out"
equal "one poll of a replica shows that its master is dead" "2 0" "$? $(grep -c 'try again' "$WORK/once.out")"
finish
