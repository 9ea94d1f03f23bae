# shellcheck shell=bash disable=SC2317,SC2016
# A set of three data nodes under three Sentinels with four writers that count, for the tests that switch it over: how it is
# started, when it is whole, who is chosen, and what the writers lost.

PRIORITY=20 # of all, and no default: it must be in the file as it was
free_ports 6
DATA=("${PORTS[@]:0:3}") S=("${PORTS[@]:3:3}")
COUNTERS=()

start_set() {
	local port lines
	for port in "${DATA[@]}"; do
		lines=("replica-priority $PRIORITY" "repl-backlog-size 64mb") # the writers fill 1 MB within a moment
		[ "$port" = "${DATA[0]}" ] || lines+=("replicaof 127.0.0.1 ${DATA[0]}")
		start_node "$port" "${lines[@]}"
	done
	for port in "${S[@]}"; do start_sentinel "$port" "${DATA[0]}" 2 5000; done
	wait_for 120 "the set settles" settled || bail "the set settles"
}

# By one question to each Sentinel and one to the master: rounds are many.
settled() {
	local port master replicas
	master=$(master_port)
	for port in "${S[@]}"; do
		[ "$(scli "$port" sentinel master mymaster | paste -sd' ' |
			sed 's/.* port \([0-9]*\) .* flags \([^ ]*\) .* num-slaves \([0-9]*\) num-other-sentinels \([0-9]*\) .*/\1 \2 \3 \4/')" = \
			"$master master 2 2" ] || return 1
		# One that was restarted is connected to them a moment later.
		[ "$(scli "$port" sentinel replicas mymaster | grep -A 1 '^flags$' | grep -c '^slave$')" = 2 ] || return 1
		sentinel_has_read_replicas "$port" || return 1
	done
	replicas=$(cli "$master" info replication | grep -c '^slave[01]:.*state=online')
	[ "$replicas" = 2 ]
}

full_syncs() {
	local port sum=0
	for port in "${DATA[@]}"; do sum=$((sum + $(info_field "$port" stats sync_full))); done
	echo "$sum"
}

# In memory and in the file.
priorities_are_back() {
	local port
	for port in "${DATA[@]}"; do
		[ "$(cli "$port" config get replica-priority | tail -n 1)" = "$PRIORITY" ] || return 1
		grep -qx "replica-priority $PRIORITY" "$WORK/$port/node.conf" || return 1
	done
}

# redoubt refuses a switchover while a Sentinel still has the temporary priority of the previous one.
sentinels_know_priorities() {
	local port
	for port in "${S[@]}"; do
		[ "$(scli "$port" sentinel replicas mymaster | grep -A 1 '^slave-priority$' | grep -cx "$PRIORITY")" = 2 ] || return 1
	done
}

# count [stay]: with connections that last as long as they can. Servers and redoubt go first: writers that leave them no
# time would make them late.
count() {
	local i
	COUNTERS=()
	for i in 1 2 3 4; do
		PASSWORD=$PASSWORD SENTINEL_PASSWORD=$SENTINEL_PASSWORD nice -n 10 "$TOOL" "${1:-count}" sentinel mymaster "${S[@]}" \
			>"$WORK/count-$i" 2>&1 </dev/null &
		COUNTERS+=($!)
		OTHER_PIDS+=($!)
	done
	wait_for 60 "all four write" all_write
}

all_write() {
	[ "$(cli "$(master_port)" exists "${COUNTERS[@]/#/mymaster:count:}")" = 4 ]
}

# The longest time between two good writes of one of them, in ms.
stood_still() {
	awk '{ print $NF }' <<<"$counted" | sort -n | tail -n 1
}

master_port() {
	sentinel_master "${S[0]}" | cut -d: -f2
}

is_master() {
	[ "$(master_port)" = "$1" ]
}

# Sets CHOSEN: the replica behind the master in the order of the ports, so that each has its turn.
choose() {
	local i master
	master=$(master_port)
	for i in 0 1 2; do
		[ "${DATA[$i]}" != "$master" ] || CHOSEN=${DATA[$(((i + 1) % 3))]}
	done
}

# start_switch FILE: without a screen, in the background; its steps go to the file.
start_switch() {
	: >"$1" # or the steps of the last one are found
	"$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --switchover mymaster \
		--to "127.0.0.1:$CHOSEN" --yes "127.0.0.1:${S[0]}" >"$1" 2>&1 </dev/null &
	SWITCH=$!
	OTHER_PIDS+=($!)
}

# A Sentinel that still takes a former master for a master would undo its next promotion.
sentinels_know_roles() {
	local port
	for port in "${S[@]}"; do
		[ "$(scli "$port" sentinel replicas mymaster | grep -A 1 '^role-reported$' | grep -c '^slave$')" = 2 ] || return 1
	done
}

# fail_over: by hand, so that the old master, $old, goes on until the Sentinels demote it. Sets $new, too.
fail_over() {
	old=$(master_port)
	wait_for 60 "the Sentinels know all roles" sentinels_know_roles
	scli "${S[1]}" sentinel failover mymaster >/dev/null
	wait_for 60 "another one is master" eval '! is_master "$old"'
	# shellcheck disable=SC2034
	new=$(master_port)
}

# --- a redoubt that watches it without a screen ------------------------------------------------------

# start_redoubt ARG...: sets SERVE and SERVED, its pid and port.
start_redoubt() {
	free_ports 1
	SERVED=${PORTS[0]}
	"$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --serve "127.0.0.1:$SERVED" \
		--keep-writes --log "$LOG" "$@" "127.0.0.1:${S[0]}" >"$WORK/serve" 2>&1 </dev/null &
	SERVE=$!
	OTHER_PIDS+=("$SERVE")
	disown
	wait_for 60 "it knows the set" knows_set || bail "a redoubt runs" "$(cat "$WORK/serve")"
}

knows_set() {
	exec 3<>"/dev/tcp/127.0.0.1/$SERVED" || return
	printf 'GET /snapshot HTTP/1.0\r\n\r\n' >&3
	grep -q '"master"' <&3
}

stop_redoubt() {
	signal_child TERM "$SERVE"
	wait_for 30 "it ends" is_gone "$SERVE"
}
