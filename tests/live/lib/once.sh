# shellcheck shell=bash
# Compares a running redoubt with a fresh --once, which must not report a milder state.
#
# expect_fact, wait_screen, saw_event and finish compare each settled fault once, so a test needs no code of its own. Which
# faults are caught depends on timing, so an agreement is only a comment and does not change the number of tests. A disagreement
# fails the test. finish reports both, since the callers may run in a subshell.

# Problems that only a redoubt that was already running can know, states that pass by themselves, and warnings that outlast
# their cause. The slow-* kinds are exempt too: a saturated test machine causes them at random.
ONCE_EXEMPT='["data-lost", "data-at-stake", "data-at-old-master", "keys-deleted", "follows-stranger", "writes-kept",
	"restarts", "saves-fail", "failovers-repeat", "failovers-needless", "clients-missing", "database-gone", "events-gone",
	"replica-published", "set-split", "shared-history", "old-master-locked", "probe-fails", "no-events",
	"failover-runs", "failover-ends", "resync-runs", "no-info-again", "late", "lost", "pause-begins",
	"relinks", "connection-leak", "replicas-missing", "sentinels-missing", "migration-stalled",
	"host-flaps"]'

declare -A ONCE_ARGS # source: the quoted arguments that lead to its servers

# once_follows SOURCE ARG...: the watcher, screen or events were started with these arguments.
once_follows() {
	local source=$1 args=()
	shift
	ONCE_ARGS[$source]=
	while [ $# -gt 0 ]; do
		case $1 in
		--demo* | --replay*) return ;;
		--record | --log | --timeout | --interval | -i | --on-alert) shift ;;
		--probe | --*keep-writes | --*history) ;;
		*) args+=("$1") ;;
		esac
		shift
	done
	[[ ${args[*]} != *:[0-9]* ]] || ONCE_ARGS[$source]=${args[*]@Q}
}

# Prints "STATUS PROBLEM" for the worst settled alert of a snapshot. An outage whose advice is to wait is a failover about to start.
# In standalone replication no server remembers a member that is gone.
worst_fault() {
	jq -r --argjson exempt "$ONCE_EXEMPT" '[.deployments[] | select(.kind != "replication" or all(.nodes[]; .status == "up")) |
		.alerts[] | select((.problem | IN($exempt[]) or startswith("slow-")) or .severity == "unknown" or
			((.id | IN("no-master", "cluster-down")) and (.advice // "wait" | startswith("wait"))) | not) |
		"\(if .severity == "critical" then 2 else 1 end) \(.problem)"] | min_by(.[:1] != "2") // empty'
}

fault_of_watcher() {
	watcher_json | worst_fault
}

fault_of_events() {
	is_alive "$EVENTS_PROCESS" && recorded_json "$EVENTS_RECORDING" | worst_fault
}

# The status line does not name the problem, so only states that never depend on history are compared.
fault_of_screen() {
	local pattern='^ (NO MASTER|CLUSTER DOWN|NO WRITES|NO SERVICE|SPLIT BRAIN|PAUSED|FULL)  .*to do: '
	local rows
	rows=$(screen_text | status_rows)
	[[ $rows =~ $pattern ]] && ! screen_ended && echo "1 ${BASH_REMATCH[1]}"
}

# once_knows SOURCE FAULT. The short timeout keeps hung servers from delaying the test; it can only make the verdict worse.
once_knows() {
	eval "redoubt --once --timeout 0.5 ${ONCE_ARGS[$1]}" >"$WORK/once.out" 2>&1 </dev/null
	local status=$?
	if [ "$status" -ge "${2%% *}" ] && [ "$status" -le 3 ]; then
		echo "# agreed: a fresh --once knows: ${2#* }" >>"$WORK/once.results"
	else
		[ "$("fault_of_$1")" != "$2" ]
	fi
}

# once_agreed PROBLEM: that problem was compared, and --once was not milder.
once_agreed() {
	grep -qx "# agreed: .*: $1" "$WORK/once.results"
}

# compare_with_once SOURCE: prints nothing, and always succeeds.
compare_with_once() {
	local fault
	[ -n "${ONCE_ARGS[$1]:-}" ] || return 0
	fault=$("fault_of_$1" 2>/dev/null)
	if [ -z "$fault" ] || grep -qs -- "--once knows: ${fault#* }\$" "$WORK/once.results"; then
		return 0
	fi
	wait_for 60 "--once agrees" once_knows "$1" "$fault" >/dev/null || {
		echo "not ok - a fresh --once knows: ${fault#* }"
		sed 's/^/# /' "$WORK/once.out"
	} >>"$WORK/once.results"
}

report_once_comparisons() {
	compare_with_once events
	[ ! -e "$WORK/once.results" ] || adopt_results "$WORK/once.results"
}
