#!/bin/bash
# --serve: what other programs ask of a redoubt without a screen, while servers die; and a real Prometheus, where there is one.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/prometheus/http.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"

free_ports 4
M=${PORTS[0]} R=${PORTS[1]} HTTP=${PORTS[2]}
start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M"

request() {
	http "$HTTP" "$@"
}

get() {
	http_get "$HTTP" "$1"
}

# metric NAME LABEL: its value.
metric() {
	get /metrics | awk -v name="$1{" -v label="$2" 'index($0, name) == 1 && index($0, label) { print $NF }'
}

metric_is() {
	[ "$(metric "$1" "$2")" = "$3" ]
}

"$REDOUBT" --pass-file "$PASS_FILE" --serve="127.0.0.1:$HTTP" --log "$LOG" \
	--record "$WORK/rec" "127.0.0.1:$M" \
	>"$WORK/serve" 2>&1 </dev/null &
SERVER=$!
OTHER_PIDS+=("$SERVER")

check "it works" wait_for 60 "it answers" metric_is redoubt_health "" 0
wait_equal 60 "a replica is linked" 1 metric redis_master_link_up "$R"
snapshot_health() { get /snapshot | jq -r .health; }
wait_equal 60 "the snapshot is that of --once" ok snapshot_health
wait_equal 60 "healthz" "ok, deployments: ok" get /healthz
check "an unknown path" grep -q '^HTTP/1.[01] 404' <(request GET /nothing "")
check "nothing is taken" grep -q '^HTTP/1.[01] 405' <(request POST /metrics "$(head -c 60000 /dev/zero | tr '\0' x)")
check "no traversal" grep -q '^HTTP/1.[01] 404' <(request GET "/../../etc/passwd" "")
redoubt --serve="127.0.0.1:$HTTP" "127.0.0.1:$M" >"$WORK/second" 2>&1 </dev/null
equal "a second one at that port says so" 69 $?
check "with the address" grep -q "127.0.0.1:$HTTP" "$WORK/second"
check "a server's address behind --serve gets a proposal" grep -qF -e "--serve=127.0.0.1:9379 127.0.0.1:$M" \
	<(redoubt --serve "127.0.0.1:$M" 2>&1 </dev/null)
# proposes ARG...: a usage error that names the target as it should be written.
proposes() {
	redoubt --once "$@" 2>"$WORK/err"
	[ $? -eq 64 ] && grep -F "127.0.0.1:$M" "$WORK/err"
}
check "so does a port behind a blank" proposes 127.0.0.1 "$M"
check "redis-cli's way works" redoubt --once -h 127.0.0.1 -p "$M"

kill_node "$M"
check "the master is down" wait_for 60 "it is told" metric_is redoubt_master_writable "$M" 0
wait_equal 60 "and redis_up says so" 0 metric redis_up "instance=\"127.0.0.1:$M\""
check "and so does the log" logged '\+link-lost'
restart_node "$M"
check "it is back" wait_for 60 "it is told" metric_is redoubt_master_writable "$M" 1

# --- its log is rotated -----------------------------------------------------------------------------

RENAMED=$LOG.1
mv "$LOG" "$RENAMED"
mv "$WORK/rec" "$WORK/rec.1"
signal_child HUP "$SERVER"
check "a renamed log is opened anew" wait_for 60 "a new one" test -e "$LOG"
cli "$M" client kill type normal skipme yes >/dev/null
check "and has what comes" wait_for 60 "an event" logged '\+link-lost'
equal "it goes on answering" "ok, deployments: " "$(get /healthz | grep -o '^ok, deployments: ')"
has_all_in_order() {
	grep -q 'link-lost' "$RENAMED" && [ -z "$(tail -c 1 "$RENAMED")" ]
}
check "the old one is whole" has_all_in_order
# plays RECORDING: to its end, without a note.
plays() {
	timeout 60 "$REDOUBT" --replay "$1" --events >"$WORK/played" 2>"$WORK/note" </dev/null && [ ! -s "$WORK/note" ]
}
check "so is the recording before" plays "$WORK/rec.1"
check "which has what was" grep -q link-lost "$WORK/played"
wait_for 60 "it polls again" is_polled "$M"
cli "$M" client kill type normal skipme yes >/dev/null
has_the_latest() {
	timeout 60 "$REDOUBT" --replay "$WORK/rec" --events 2>/dev/null </dev/null | grep -q link-lost
}
wait_check 60 "and what comes is in a new one" has_the_latest

# --- a real Prometheus ------------------------------------------------------------------------------

has_scraped() {
	[ "$(prometheus_says redis_up | jq -r '.data.result | length')" = 2 ]
}

if command -v prometheus >/dev/null; then
	start_prometheus "${PORTS[3]}" "$HTTP"
	check "it scrapes both servers" wait_for 60 "a scrape" has_scraped
	equal "and keeps their names" "127.0.0.1:$M 127.0.0.1:$R" \
		"$(prometheus_says redis_up | jq -r '[.data.result[].metric.instance] | sort | join(" ")')"
	equal "its rules work" "$(grep -c -e '- alert:' "$RULES")" \
		"$(http_get "$PROMETHEUS" /api/v1/rules | jq '[.data.groups[].rules[] | select(.health != "err")] | length')"
else
	skip "a real Prometheus scrapes it: no prometheus here"
fi

signal_child TERM "$SERVER"
wait "$SERVER"
equal "a signal ends it" 0 $?
finish
