#!/bin/bash
# --once as text and as JSON, a frame of --dump and the live screen about the same servers, in several bad
# states: one health, and one sentence. Findings and alerts are compared too.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=same/moment.sh
. "$(dirname "$0")/same/moment.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"

JSON=$WORK/snapshot.json
SIZE=220x40 # no sentence is cut
# Ages go on between two looks.
ageless() {
	sed -E 's/[0-9]+ (s|m|h|d)( [0-9]+ (s|m|h))?([^a-z]|$)/T\4/g; s/ +$//'
}

# Where all are on one host the screen says "6380" for 127.0.0.1:6380.
plain() {
	sed -E 's/^ *[●◐✖○]? *//; s/127\.0\.0\.1:([0-9])/\1/g; s/  +/ /g' | ageless
}

# The headline: "NO MASTER Writes fail (8 s). 6379 is down. to do: start 6379".
alert() {
	status_rows | plain
}

# The screen has sentences where the JSON has clauses. It also names the keys.
as_clauses() {
	sed -E 's/press f to //; s/ \(([a-z ]+, )?press !( to continue)?\)//; s/\.$//; s/\. /; /g; s/(^[A-Z ]+ |; )([A-Z][a-z])/\1\l\2/g'
}

j() {
	jq -r "$1" "$JSON"
}

live_alert() {
	screen_text | alert
}

# Prints the clauses of the JSON's headline that the text lacks above its plan. The heading has a state such as WARNING.
clauses_missing() {
	local summary clause
	summary=$(sed -En '4,$ { /^( to do|$)/q; p; }' "$WORK/text" | plain)
	j '.deployments[0].headline | sub("^(OK|UNKNOWN|WARNING|CRITICAL)  "; "") | splits("; (cause: )?|  ")' | plain |
		while read -r clause; do
			[[ $summary == *"$clause"* ]] || echo "$clause"
		done
}

# same STATE ARGUMENT...: all four of them.
same() {
	local state=$1 status again health words todo hold dump statement
	shift
	redoubt --once --format json --record "$WORK/moment" "$@" >"$JSON"
	status=$?
	health=$(j .health)
	words=$(j '.deployments[0].headline' | plain)
	todo=$(j '.deployments[0].todo[0] // empty' | plain)
	hold=$(j '.deployments[0].plan.do_not[0].text // empty' | plain)
	redoubt --once "$@" >"$WORK/text"
	again=$?
	equal "$state: --once, text and JSON: health" "$status $health $health $(j '.deployments[0].health')" \
		"$again $(sed -n '1s/.*  //p' "$WORK/text") $health $health"
	equal "$state: --once, text and JSON: the sentence" "$health, lacks:" \
		"$(sed -n '3s/.*  //p' "$WORK/text"), lacks:$(clauses_missing)"
	equal "$state: --once, text and JSON: readiness" "$(j '[.deployments[0] | (.masters + .shards)[].readiness.message] | sort | join("|")' | ageless)" \
		"$(sed -En 's/^ readiness  ([^ ]+  )?//p' "$WORK/text" | ageless | LC_ALL=C sort | paste -sd'|')"
	dump=$(redoubt --dump "$SIZE" "$@" | alert)
	# The JSON continues with facts that the screen has in its panes.
	statement=$(as_clauses <<<"${dump%% to do: *}")
	[[ $(as_clauses <<<"$words") != "$statement; "* ]] || words=$statement
	# Without a step, the screen points to its own list of problems.
	[[ -n $todo || $dump != *'see Problems (!)'* ]] || words="$words; if this lasts, see Problems (!)"
	equal "$state: --dump: the same sentence, and the same advice" \
		"$(as_clauses <<<"$words${todo:+; to do: $todo}${hold:+; $hold}")" "$(as_clauses <<<"$dump")"
	screen_redoubt "$SIZE" "$@"
	wait_equal 30 "$state: the live screen says what --dump says" "$dump" live_alert
	screen_stop
	same_moment "$state" "$WORK/moment"
}

# settled STATE COMMAND...: again and again until all say the same, and then whether the last recording
# contradicts itself: that does not pass with time.
settled() {
	local state=$1
	shift
	wait_verdicts 180 "$@"
	outputs_agree "$state" "$WORK/moment"
}

all_are_up() {
	replayed "$WORK/watched" --once --format json | jq -e '.deployments[0].nodes | length > 2 and all(.status == "up")'
}

# watch: one redoubt records from now on how things get worse, which a first look cannot see.
watch() {
	start_events "$WORK/events" --record "$WORK/watched" "$ONE"
	WATCHER=$(identity "${OTHER_PIDS[-1]}")
	wait_for 30 "it knows the servers" all_are_up || bail "redoubt watches" "$(cat "$WORK/events.err")"
}

# watched STATE: up to now.
watched() {
	signal_child INT "${OTHER_PIDS[-1]}"
	wait_for 30 "the recording ends" is_gone "$WATCHER"
	outputs_agree "$1" "$WORK/watched"
}

# --- nothing there -------------------------------------------------------------------------------

free_ports 1
redoubt --once --format json "127.0.0.1:${PORTS[0]}" >"$JSON"
equal "nobody answers: --once" "3 unknown unknown" "$? $(j '"\(.health) \(.deployments[0].health)"')"
check "nobody answers: --dump" eval 'redoubt --dump "$SIZE" "127.0.0.1:${PORTS[0]}" | alert | grep -q "^UNKNOWN "'

# --- Sentinels -----------------------------------------------------------------------------------

free_ports 6
A=${PORTS[0]} B=${PORTS[1]} D=${PORTS[2]} S=("${PORTS[@]:3}")
start_node "$A"
start_node "$B" "replicaof 127.0.0.1 $A" "replica-priority 0"
start_node "$D" "replicaof 127.0.0.1 $A" "replica-priority 0"
for port in "${S[@]}"; do
	start_sentinel "$port" "$A" 2 30000
done
for port in "${S[@]}"; do
	wait_for 60 "Sentinel $port sees all" sentinel_is_settled "$port" 2 2 || bail "Sentinel $port sees all"
done
ONE=127.0.0.1:${S[0]}
of_a_moment() {
	redoubt --once --record "$WORK/moment" "$ONE" >/dev/null
	same_moment "$1" "$WORK/moment"
}
settled "nobody to promote" of_a_moment "nobody to promote"
# A busy machine produces such a recording by chance.
pause_node "$A"
start_events "$WORK/events" --record "$WORK/watched" --timeout 60 "$ONE"
WATCHER=$EVENTS_PROCESS
wait_for 30 "the others are read" recording_holds "$WORK/watched" '[.nodes[] | select(.status == "up")] | length == 5'
watched "the master has not replied yet"
resume_node "$A"
scli "${S[1]}" sentinel set mymaster quorum 3 >/dev/null
settled "a quorum that differs" same "a quorum that differs" "$ONE"
scli "${S[1]}" sentinel set mymaster quorum 2 >/dev/null
# Only now, so that no stall has started a failover in the states above.
for port in "${S[@]}"; do scli "$port" sentinel set mymaster down-after-milliseconds 2000 >/dev/null; done
watch
kill_node "$D"
replica_is_down() { scli "${S[0]}" sentinel replicas mymaster | grep -q s_down; }
wait_for 60 "the Sentinel holds it for down" replica_is_down
settled "a dead replica" same "a dead replica" "$ONE"
kill_node "$A"
master_is_down() { [[ $(sentinel_field "$1" flags) == *o_down* ]]; }
for port in "${S[@]}"; do
	wait_for 60 "Sentinel $port" master_is_down "$port"
done
settled "a dead master, and nobody to promote" same "a dead master, and nobody to promote" "$ONE"
watched "a replica dies, then its master"
for port in "$B" "${S[@]}"; do
	kill_node "$port"
done

# --- a cluster -----------------------------------------------------------------------------------

cluster_says() { # PORT WORD
	[[ $(cli "$1" cluster info) == *"cluster_state:$2"* ]]
}
form_cluster() {
	free_ports 3
	C=("${PORTS[@]}")
	for port in "${C[@]}"; do
		start_node "$port" "cluster-enabled yes" "cluster-config-file nodes.conf" "cluster-node-timeout 2000"
		cli "$port" cluster set-config-epoch "$((port - C[0] + 1))" >/dev/null
	done
	add_slots "${C[0]}" 0 5460 >/dev/null
	add_slots "${C[1]}" 5461 10922 >/dev/null
	add_slots "${C[2]}" 10923 16383 >/dev/null
	for port in "${C[@]:1}"; do
		cli "${C[0]}" cluster meet 127.0.0.1 "$port" >/dev/null
	done
	for port in "${C[@]}"; do
		wait_for 60 "$port says ok" cluster_says "$port" ok || bail "the cluster forms"
	done
	ONE=127.0.0.1:${C[1]}
}
form_cluster
FORGOTTEN=$(cli "${C[2]}" cluster myid)
no_handshake() {
	[[ $(cli "${C[0]}" cluster nodes && cli "${C[1]}" cluster nodes) != *handshake* ]]
}
# disagree COMMAND...: while one says fail. After a minute it meets the one that it forgot again.
disagree() {
	cli "${C[0]}" cluster forget "$FORGOTTEN" >/dev/null
	wait_for 60 "one says fail" cluster_says "${C[0]}" fail
	if server_has 702; then
		wait_for 60 "it was passed on" cluster_says "${C[1]}" fail
		# A forgotten Valkey node keeps starting handshakes, so the others' lists would never settle.
		pause_node "${C[2]}"
		wait_for 60 "the handshakes time out" no_handshake
	fi
	"$@"
}
settled "one node of three says fail" disagree same "one node of three says fail" "$ONE"
if server_has 702; then
	skip "who disagrees in the first frame: these servers pass CLUSTER FORGET on, and soon all agree"
else
	first_frame() {
		redoubt --dump 160x40 --keys 6 "$ONE" >"$WORK/frame"
		grep -q '1 of 3 nodes disagree with the others' "$WORK/frame"
	}
	wait_check 180 "the first frame knows who disagrees" disagree first_frame
	check "and does not count from when it looked" eval '! grep -q "for 0 s" "$WORK/frame"'
fi
# A forgotten node is kept out for a minute, so continue with a new cluster.
for port in "${C[@]}"; do kill_node "$port"; done
form_cluster
watch
kill_node "${C[2]}"
for port in "${C[@]:0:2}"; do
	wait_for 60 "$port says fail" cluster_says "$port" fail
done
settled "a cluster that is down" same "a cluster that is down" "$ONE"
watched "a cluster goes down"
finish
