# shellcheck shell=bash
# How soon an 80x24 dashboard shows a cluster node's new role, and its return. Part of bench/run.

changes_tmux() {
	tmux -u -S "$WORK/changes.tmux" "$@"
}

# replication ADDRESS
replication() {
	timeout 3 "$REDIS_CLI" -h "${1%:*}" -p "${1#*:}" info replication | tr -d '\r'
}

# replication_has ADDRESS REGEX
replication_has() {
	replication "$1" | grep -Eq "$2"
}

# find_replica MASTER: sets replica.
find_replica() {
	replica=$(replication "$1" | sed -n 's/^slave0:ip=\([^,]*\),port=\([0-9]*\).*/\1:\2/p')
	[ -n "$replica" ]
}

# shows_master ADDRESS: the screen may leave out the host or the port.
shows_master() {
	changes_tmux capture-pane -p | sed '/[┌├] Events/,$d' | grep -Eq " ($1|${1%:*}|${1#*:}) +(is master|([a-z ]*fail ?over +)?(new master|promoted)|replaced|master )"
}

# shows_all_up NODES: including that no outdated failure report is left.
shows_all_up() {
	local screen
	screen=$(changes_tmux capture-pane -p | sed '/[┌├] Events/,$d')
	[[ $screen == *"$1/$1 nodes"* && ! $screen =~ \ down|to\ do:\ start ]]
}

# time_until NAME COMMAND...: notes the ms until the command succeeds for 3 s in a row; at most a minute.
time_until() {
	local from=${EPOCHREALTIME/./} now since=''
	while now=$(((${EPOCHREALTIME/./} - from) / 1000)) && ((now < 60000 && now - ${since:-$now} < 3000)); do
		if "${@:2}"; then since=${since:-$(((${EPOCHREALTIME/./} - from) / 1000))}; else since=''; fi
		sleep 0.05
	done
	note "$1" "${since:-$now}"
}

# switch_real and switch_simulated fail|back INDEX
switch_real() {
	if [ "$1" = fail ]; then kill -KILL "${NODE_PID[${PORTS[$2]}]}"; else launch "${PORTS[$2]}"; fi
}

switch_simulated() {
	echo "$1 node $2" >"$WORK/sim.in"
}

# time_changes SWITCH TARGET_MS: in each round, another master of TARGETS crashes and returns.
time_changes() {
	local nodes=${#TARGETS[@]} index replica
	say "changes among $nodes nodes"
	OTHER_PIDS+=("$(changes_tmux new-session -d -P -F '#{pid}' -x 80 -y 24 "$REDOUBT" --no-history "${TARGETS[0]}")")
	wait_until 60 "the dashboard" shows_all_up "$nodes" || return
	for ((index = 2; index <= 2 * ROUNDS; index += 2)); do
		# A replica with offset 0 is not promoted; the master's first ping takes up to 10 s.
		sleep 12
		wait_until 60 "a replica" find_replica "${TARGETS[index]}" || return
		! shows_master "$replica" || { say "$replica is shown as a master too early" && return; }
		"$1" fail "$index"
		wait_until 60 "a promotion" replication_has "$replica" '^role:master' || return
		time_until "changes$nodes.role" shows_master "$replica"
		sleep "15.$((RANDOM % 10))"
		"$1" back "$index"
		wait_until 60 "a return" replication_has "${TARGETS[index]}" '^role:' || return
		time_until "changes$nodes.return" shows_all_up "$nodes"
	done
	note "changes$nodes.target" "$2"
	row 29 "a node's new role to the screen, $nodes nodes" ms "changes$nodes.role" target "changes$nodes.target"
	row 29 "a node's return to the screen, $nodes nodes" ms "changes$nodes.return" target "changes$nodes.target"
}

measure_changes() {
	# shellcheck disable=SC2034 # for start_cluster
	local nodes SERVER_LINES=("cluster-node-timeout 15000")
	command -v tmux >/dev/null || { say "no tmux here" && return; }
	for nodes in 24 60; do
		free_ports "$nodes"
		TARGETS=("${PORTS[@]/#/127.0.0.1:}")
		start_cluster "${PORTS[@]}" && time_changes switch_real 2000
		stop_others
		stop_servers
	done
	[ -x "$SIM" ] && [ "$(uname)" = Linux ] && start_sim --timeout 15000 cluster 500 && time_changes switch_simulated 3000
	stop_others
}
