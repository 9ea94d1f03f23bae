#!/bin/bash
# The Sentinels' lists differ from the servers that run: after replaced pods, SENTINEL RESET, and a manual promotion.
#
#   CASES="replaced_pods second_site_undone"   runs only these
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

replicates_from() {
	[ "$(info_field "$1" replication master_port)" = "$2" ] && [ "$(info_field "$1" replication master_link_status)" = up ]
}

start_replica() {
	start_node "$1" "replicaof 127.0.0.1 $A"
	wait_for 60 "$1 is linked" replicates_from "$1" "$A" || bail "a replica starts"
}

# start_group [LINE...]: master A with these lines, replicas B and C, Sentinels S, and a screen that records to REC.
start_group() {
	local port
	screen_stop
	find "$WORK" -name 'kept-*.sock' -delete # ends the last group's dashboard, if it stayed for kept writes
	for port in "${!NODE_PID[@]}"; do kill_node "$port"; done
	free_ports 6
	A=${PORTS[0]} B=${PORTS[1]} C=${PORTS[2]} S=("${PORTS[@]:3}") REC=$WORK/${PORTS[0]}.rec LOG=$WORK/${PORTS[0]}.log
	start_node "$A" "$@"
	cli "$A" set before 1 >/dev/null
	start_replica "$B"
	start_replica "$C"
	for port in "${S[@]}"; do start_sentinel "$port" "$A" 2 3000; done
	sentinels_hurry "${S[@]}"
	for port in "${S[@]}"; do wait_for 90 "$port settles" sentinel_is_settled "$port" 2 2 || bail "the Sentinels settle"; done
	screen_redoubt "${SIZE:-140x50}" --keep-writes --log "$LOG" --record "$REC" "127.0.0.1:${S[0]}"
	wait_for 90 "redoubt sees all servers" recording_holds "$REC" '.health == "ok" and (.nodes | length) == 6' || bail "redoubt starts"
}

# both_report TEXT FILTER [PORT...]: the screen, and a fresh --once with these additional targets.
both_report() {
	local ports=("${S[0]}" "${@:3}")
	wait_check 60 "$1" recording_holds "$REC" "$2"
	wait_check 60 "$1, in a fresh --once" once_holds "$2" "${ports[@]/#/127.0.0.1:}"
	echo "# $(screen_text | status_rows)"
}

fault() { echo "any(master.sentinels.faults[]; .fault == \"$1\" and .addr == ($2 | address))"; }
advises() { echo "any(.todo[]; contains(\"$1\")) and all(.todo[]; test(\"start (Sentinel|127)\") | not)"; }

# A Sentinel's file, without the addresses and epochs that a failover changes.
settings_of() {
	grep -Ev 'epoch|known-|^$' "$WORK/$1/node.conf" | sed -E 's/^(sentinel monitor [^ ]+) [^ ]+ [0-9]+/\1/' | sort
}

run_action() {
	wait_for 60 "the dialog" line_says "$1" "$(prompt_for mymaster)" && confirm mymaster && action_ends "$1" "${@:2}" && leave_sheet
}

replaced_pods() {
	local port
	start_group
	free_ports 2
	kill_node "$B"
	kill_node "$C"
	wait_check 60 "replicas without a replacement are to be started" recording_holds "$REC" 'any(.todo[]; startswith("start "))'
	for port in "${PORTS[@]}"; do start_replica "$port"; done
	both_report "replaced entries are to be removed" "$(advises :reset) and (master.agreement.ghosts | length) == 2"
	check "the advice works" run_action reset verified
	wait_check 60 "the group is healthy" once_holds '.health == "ok"' "127.0.0.1:${S[0]}"
}

# A replica announces a port at which nothing listens, and leaves.
phantom_entry() {
	free_ports 2
	entry_is_old() { [ "$(sentinel_field "${S[0]}" role-reported-time)" -gt 3000 ]; }
	wait_for 60 "the master's entry is older" entry_is_old
	start_node "${PORTS[0]}" "replicaof 127.0.0.1 $A" "replica-announce-port ${PORTS[1]}"
	wait_equal 60 "a Sentinel lists the wrong address" 3 sentinel_field "${S[0]}" num-slaves
	kill_node "${PORTS[0]}"
	both_report "an entry that never answered is to be removed" "$(advises :reset)"
}

# The only target is removed, and comes back as a server that nobody lists.
retired_target() {
	local port
	kill_node "${S[0]}"
	for port in "${S[@]:1}"; do scli "$port" sentinel reset mymaster; done >/dev/null
	wait_check 60 "a removed target leaves, and its vote is missed" recording_holds "$REC" \
		"all(.nodes[]; .addr != (${S[0]} | address)) and any(.alerts[]; .problem == \"sentinels-missing\")"
	start_node "${S[0]}"
	is_shown() {
		recorded_json "$REC" | jq -e --arg addr "127.0.0.1:${S[0]}" 'any(.deployments[].nodes[]; .addr == $addr)' >/dev/null
	}
	wait_check 60 "it is shown again when it answers" is_shown
}

# No other server joins or leaves, and no list leads back to the target.
forgotten_target() {
	local port id
	screen_stop
	free_ports 6
	local nodes=("${PORTS[@]}") gone=${PORTS[5]} rec=$WORK/forgotten.rec
	start_cluster "${nodes[@]}"
	id=$(cli "$gone" cluster myid)
	screen_redoubt 140x50 --keep-writes --record "$rec" "${nodes[@]/#/127.0.0.1:}"
	wait_for 60 "redoubt sees all nodes" recording_holds "$rec" '.health == "ok" and (.nodes | length) == 6' || bail "redoubt starts"
	pause_node "$gone"
	for port in "${nodes[@]:0:5}"; do cli "$port" cluster forget "$id"; done >/dev/null
	wait_check 40 "a hung target leaves once it is forgotten" recording_holds "$rec" '(.nodes | length) == 5'
	resume_node "$gone"
	wait_check 30 "it returns when it answers" recording_holds "$rec" '(.nodes | length) == 6'
}

reset_then_crash() {
	local port before new
	start_group
	# With this quorum no failover can start before the reset.
	for port in "${S[@]}"; do scli "$port" sentinel set mymaster quorum 4 parallel-syncs 7; done >/dev/null
	kill_node "$A"
	all_are_reset() {
		for port in "${S[@]}"; do scli "$port" sentinel reset mymaster; done
		for port in "${S[@]}"; do [ "$(sentinel_field "$port" num-slaves)" = 0 ] || return; done
	}
	wait_for 60 "the reset" all_are_reset
	for port in "${S[@]}"; do scli "$port" sentinel set mymaster quorum 2; done >/dev/null
	both_report "the Sentinels have forgotten the replicas" "$(fault replicas-forgotten "$A") and $(advises :repoint)" "${S[@]:1}" "$B" "$C"
	if server_has 602; then
		scli "${S[2]}" acl setuser default -publish >/dev/null
		check "without a permission :repoint is blocked" wait_for 60 "the dialog" line_says repoint "$BLOCKED.*lacks \+publish"
		leave_sheet
		equal "and promotes nobody" "slave slave" "$(info_field "$B" replication role) $(info_field "$C" replication role)"
		scli "${S[2]}" acl setuser default +@all >/dev/null
	fi
	before=$(settings_of "${S[0]}")
	check ":repoint is verified" run_action repoint verified
	new=$(sentinel_field "${S[0]}" port)
	equal "the new master has the data, and accepts writes" 2 "$(cli "$new" incr before)"
	wait_check 60 "the other replica is linked to it" replicates_from $((B + C - new)) "$new"
	equal "settings and passwords are preserved" "$before" "$(settings_of "${S[0]}")"
	for port in "${S[@]}"; do wait_check 60 "$port knows all servers, and no others" sentinel_is_settled "$port" 2 2; done
	kill_node "$new"
	wait_equal 150 "the next automatic failover works" $((B + C - new)) sentinel_field "${S[0]}" port
}

# The master and most Sentinels are lost, and an operator promotes B.
lose_first_site() {
	start_group "$@"
	kill_node "${S[1]}"
	kill_node "${S[2]}"
	cli "$A" shutdown save
	kill_node "$A"
	{ cli "$B" replicaof no one && cli "$C" replicaof 127.0.0.1 "$B" && cli "$B" -r 20 incr orders; } >/dev/null
	both_report "the promoted master is reported" "$(fault master-unmonitored "$B") and $(advises :repoint)"
}

no_loss_is_logged() { ! grep -E '\+writes-(kept|lost)' "$LOG"; }
has_reader() { [ "$(cli "$B" client list type replica | wc -l)" -ge 2 ]; }

second_site_undone() {
	lose_first_site "$@"
	wait_check 60 "redoubt reads its writes in advance" has_reader
	check "but reports no loss yet" no_loss_is_logged
	restart_node "$A"
	wait_check 120 "the Sentinel demotes it" replicates_from "$B" "$A"
	equal "the writes are gone from the servers" 0 "$(cli "$B" exists orders)"
	check "redoubt has kept all of them" logged "\+writes-kept .*\b20 writes" 60
	echo "# $(screen_text | status_rows)"
}

# A master that starts from its AOF has a new replication history.
second_site_undone_aof() {
	second_site_undone "appendonly yes"
	wait_check 30 "a give-back names only the cause that it can see" history_is_blamed
}

history_is_blamed() {
	redoubt --give-back mymaster --dry-run | tee /dev/stderr | grep "history does not reach"
}

second_site_repointed() {
	local port
	lose_first_site
	check ":repoint is verified" run_action repoint verified
	restart_node "$A"
	for port in "${S[@]:1}"; do restart_node "$port" --sentinel; done
	for port in "${S[@]}"; do wait_equal 90 "$port monitors the promoted master" "$B" sentinel_field "$port" port; done
	wait_check 120 "the old master is demoted" replicates_from "$A" "$B"
	equal "no write is lost" 20 "$(cli "$A" get orders)"
	check "and none is reported" no_loss_is_logged
}

# The master returns on a new port, with a Sentinel that has kept only its id.
returned_pod() {
	local id master pod sentinel
	start_group
	id=$(scli "${S[2]}" sentinel myid)
	[[ $id =~ ^[0-9a-f]{40}$ ]] || return 0 # before Redis 6.2
	kill_node "$A"
	kill_node "${S[2]}"
	wait_for 90 "a failover" once_holds "master.addr != ($A | address)" "127.0.0.1:${S[0]}" || bail "the Sentinels fail over"
	free_ports 2
	pod=${PORTS[0]} sentinel=${PORTS[1]}
	start_node "$pod"
	local SENTINEL_SECRETS=("${SENTINEL_SECRETS[@]}" "sentinel myid $id")
	start_sentinel "$sentinel" "$pod" 2 3000
	wait_check 60 "the plan demotes the second master of a split brain" \
		once_holds "master.agreement.split_brain and any(.todo[]; contains(\"make 127.0.0.1:$pod a replica\"))" \
		"127.0.0.1:$sentinel" "127.0.0.1:${S[0]}"
	master=$(sentinel_field "${S[0]}" port)
	cli "$pod" replicaof 127.0.0.1 "$master" >/dev/null
	wait_check 60 "which reunites the Sentinels" once_holds 'master.agreement.agree and master.sentinels.known == 3' \
		"127.0.0.1:$sentinel" "127.0.0.1:${S[0]}"
}

for name in ${CASES:-returned_pod replaced_pods phantom_entry retired_target forgotten_target reset_then_crash second_site_undone second_site_undone_aof second_site_repointed}; do
	echo "# $name, at $SECONDS s"
	"$name"
done
finish
