# shellcheck shell=bash
# A redoubt that runs without a screen, and assertions on its JSON snapshot and its events.

# watcher_start ARG...: sets WATCHER_PID and WATCHER_PORT. Its events go to LOG.
watcher_start() {
	can_serve || skip_all "built without libmicrohttpd"
	local PORTS
	free_ports 1
	WATCHER_PORT=${PORTS[0]}
	"$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --serve="127.0.0.1:$WATCHER_PORT" \
		--log "$LOG" "$@" >"$WORK/watcher" 2>&1 </dev/null &
	WATCHER_PID=$!
	once_follows watcher "$@"
	OTHER_PIDS+=("$WATCHER_PID")
	disown
	wait_for 60 "the first snapshot" fact_holds 'has("health")' || bail "redoubt starts" "$(cat "$WORK/watcher")"
}

watcher_stop() {
	signal_child TERM "$WATCHER_PID"
	wait_for 30 "redoubt ends" is_gone "$WATCHER_PID"
}

# The watcher's snapshot, as --once --format json prints it.
watcher_json() {
	local socket line
	exec {socket}<>"/dev/tcp/127.0.0.1/$WATCHER_PORT" || return
	printf 'GET /snapshot HTTP/1.0\r\n\r\n' >&"$socket"
	while read -rt 10 -u "$socket" line && [ "${#line}" -gt 1 ]; do :; done
	timeout 10 cat <&"$socket"
	exec {socket}<&-
}

# For filters, which start at the first deployment. An address may be given as a port of 127.0.0.1.
# shellcheck disable=SC2016 # variables of jq
FACTS='
	def address: tostring | if contains(":") then . else "127.0.0.1:" + . end;
	def master: .masters[0];
	def node($at): .nodes[] | select(.addr == ($at | address));
	def replica($at): (.masters, .shards)[].replicas[] | select(.addr == ($at | address));
	def alert($id): any(.alerts[]; .id == $id);
	def alert($id; $at): any(.alerts[]; .id == $id and .addr == ($at | address));
	def finding($id): any(.findings[]; .id == $id);
	.deployments[0]'

# query FILTER: prints the result for the snapshot on standard input.
query() {
	jq -rc "$FACTS | $1"
}

# fact FILTER: prints the result for the watcher's snapshot.
fact() {
	watcher_json | query "$1"
}

# json_holds FILTER: whether the result for the snapshot on standard input is exactly one true. Prints the essentials if not.
json_holds() {
	local result
	result=$(query "if [$1] == [true] then true else {health, headline, todo, alerts: [.alerts[] | [.id, .addr]]} end")
	[ "$result" = true ] && return
	echo "$result"
	return 1
}

# fact_holds FILTER: the same for the watcher's snapshot.
fact_holds() {
	[ "$(fact "$1")" = true ]
}

# once_holds FILTER ARG...: the same for a new snapshot.
once_holds() {
	redoubt --once --format json "${@:2}" | json_holds "$1"
}

# recorded_json FILE: the snapshot at the end of a recording, which may still grow.
recorded_json() {
	"$REDOUBT" --replay "$1" --once --format json 2>/dev/null </dev/null
}

# recorded_fact FILE FILTER
recorded_fact() {
	recorded_json "$1" | query "$2"
}

# recording_holds FILE FILTER
recording_holds() {
	recorded_json "$1" | json_holds "$2"
}

# expect_fact TEXT FILTER [SECONDS]: passes once the filter holds.
expect_fact() {
	if wait_for "${3:-60}" "$1" fact_holds "$2" >/dev/null; then
		pass "$1"
		compare_with_once watcher
	else
		fail "$1" "never true: $2" "$(watcher_json | json_holds "$2" 2>&1)" "$(tail -n 10 "$LOG" 2>&1)"
	fi
}
