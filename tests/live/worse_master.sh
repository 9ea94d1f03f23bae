#!/bin/bash
# A replica that differs from its master, on real servers: redoubt tells before the failover what clients would miss, and afterwards
# what they do miss. Writes that only the dead master's append-only file has are told before the advice to start it.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=failovers/steps.sh
. "$(dirname "$0")/failovers/steps.sh"
need_redoubt
server_has 602 || skip_all "servers count errors, and pause writes alone, from 6.2 on"

free_ports 2
OLD=${PORTS[0]} NEW=${PORTS[1]}
start_node "$OLD" "appendonly yes" "notify-keyspace-events Ex"
start_node "$NEW" "replicaof 127.0.0.1 $OLD"
cli "$OLD" eval "for i = 1, 5000 do redis.call('set', 'k' .. i, i) end" 0 >/dev/null

# start_client PORT COMMAND: a client that sends it ten times a second, until its connection ends.
start_client() {
	bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1"; printf "AUTH $2\r\n" >&3
		while printf "$3\r\n" >&3; do read -r -t 0.1 -d "" -u 3; [ $? != 1 ] || exit; done' _ "$1" "$PASSWORD" "$2" 2>/dev/null &
	CLIENT=$!
	OTHER_PIDS+=("$CLIENT")
	disown
}

start_client "$OLD" "SET order $(printf '%0200d' 1)"
start_client "$OLD" "PSUBSCRIBE __keyevent@0__:*"
# warns TEXT: a filter for a warning about NEW. These problems share their alert ids, so a word must tell them apart.
warns() {
	echo "any(.alerts[]; .severity == \"warning\" and .addr == ($NEW | address) and (.message | contains(\"$1\")))"
}
ALL_WELL='.health == "ok" and .writes.ok'

watcher_start "127.0.0.1:$OLD"
wait_for 60 "all is well" fact_holds "$ALL_WELL and replica($NEW).link == \"up\"" || bail "all is well at first"

cli "$NEW" config set requirepass '' >/dev/null
# redis-cli 6.2 exits if AUTH fails. With a user name, any password is accepted now.
cli "$NEW" --user default client kill type normal >/dev/null
expect_fact "the doctor finds a replica without the password" \
	'any(.findings[]; .id == "successor-worse" and (.message | contains("requirepass")))'
cli "$NEW" --user default config set requirepass "$PASSWORD" >/dev/null
expect_fact "until it has one, although our connection stays" 'finding("successor-worse") | not' 30

cli "$NEW" client pause 120000 write >/dev/null
expect_fact "a replica that stands still is stale" "$(warns stale) and replica($NEW).lag_bytes > 0"
cli "$NEW" client unpause >/dev/null
expect_fact "until it has caught up" "$ALL_WELL"

cli "$NEW" config set masterauth wrong >/dev/null
cli "$OLD" client kill type replica >/dev/null
is_cut_off() {
	[ "$(info_field "$NEW" replication master_link_down_since_seconds)" -ge 3 ] && fact_holds "replica($NEW).link == \"down\""
}
wait_for 60 "the link is down for 3 s" is_cut_off || bail "the replica is cut off"
kill_node "$OLD"
wait_for 60 "no master" fact_holds 'alert("no-master")' || bail "the master is gone"
cli "$NEW" replicaof no one >/dev/null
expect_fact "the plan saves the missing writes, and stops no working master for them" \
	"alert(\"data-loss\"; $NEW) and any(.plan.steps[]; .kind == \"backup\") and all(.plan.steps[]; .kind != \"stop\")"
start_client "$NEW" "SET order 2"
expect_fact "then the old master's file is to be copied before it is started" \
	".failovers[-1].lost_bytes_at_most > 0 and
	[.plan.steps[] | select(.servers == [$OLD | address] and .target == ($NEW | address)) | .kind] == [\"backup\", \"start\"]"

start_client "$NEW" "PSUBSCRIBE __keyevent@0__:*"
expect_fact "a listener gets no events at the new master" "$(warns keyspace) and any(.todo[]; contains(\"notify-keyspace-events\"))"
cli "$NEW" config set notify-keyspace-events Ex >/dev/null
expect_fact "until they are switched on" \
	"$(state_is 'DATA LOSS') and [.alerts[].id] == [\"data-loss\", \"replica\"] and master.addr == ($NEW | address)"

start_client "$NEW" "KEYS-WAS-RENAMED"
expect_fact "errors that are new" "$(warns ' ERR') and any(.alerts[]; .event == \"+client-errors\")"
signal_child KILL "$CLIENT"
start_client "$NEW" "XREADGROUP GROUP workers one STREAMS jobs >"
expect_fact "a consumer group that is gone" "$(warns 'consumer group') and any(.todo[]; contains(\"XGROUP CREATE\"))"

finish
