#!/bin/bash
# contrib/grafana/redoubt.json: what can be checked without Grafana. The file fits together, and each of its queries has
# data at a real Prometheus that scrapes `redoubt --serve`, of a Sentinel set after a failover and of a cluster. There each
# rule of contrib/prometheus fires in its incident as well.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=prometheus/http.sh
. "$(dirname "$0")/prometheus/http.sh"
need_redoubt

# --- the file ----------------------------------------------------------------------------------------

# holds TEXT FILTER: it is true of the dashboard, of whose panels $panels has all.
holds() {
	check "$1" jq -e "[.panels[] | ., .panels[]?] as \$panels | $2" "$DASHBOARD"
}

holds "it has panels" '$panels | length > 20'
holds "each has an id of its own" '[$panels[].id] | length == (unique | length)'
holds "none reaches over the edge" 'all($panels[].gridPos; .x >= 0 and .w > 0 and .x + .w <= 24)'
holds "none overlaps another one" '[$panels[].gridPos] as $at | all(range($at | length) as $i | range($i) as $k | [$at[$i], $at[$k]];
	.[0].x >= .[1].x + .[1].w or .[1].x >= .[0].x + .[0].w or .[0].y >= .[1].y + .[1].h or .[1].y >= .[0].y + .[0].h)'
holds "none needs a plugin" '[$panels[].type] - ["row", "stat", "table", "timeseries", "state-timeline", "bargauge"] == []'
holds "all ask the data source that is chosen at the import" \
	'["${" + .__inputs[].name + "}"] == ([.. | .datasource? | objects | .uid] | unique)'
# Without a mapping, Grafana gives an empty tile the colour of its lowest threshold.
holds "no tile is green without data" 'all($panels[] | select(.type == "stat");
	any(.fieldConfig.defaults.mappings[]?.options; .match == "null" and .result.color == "purple"))'

# --- its queries -------------------------------------------------------------------------------------

can_serve || { skip "queries: built without libmicrohttpd" && finish; }
command -v prometheus >/dev/null || { skip "queries: no prometheus here" && finish; }

free_ports 14
M=${PORTS[0]} R=${PORTS[1]} OTHER=${PORTS[2]} HTTP=${PORTS[12]}
start_node "$M" "maxmemory 100mb"
# It is promoted, and goes on being read.
start_node "$R" "maxmemory 100mb" "replicaof 127.0.0.1 $M" "replica-priority 10"
start_node "$OTHER" "replicaof 127.0.0.1 $M"
for port in "${PORTS[@]:3:3}"; do start_sentinel "$port" "$M" 2 2000; done
sentinels_hurry "${PORTS[@]:3:3}"
for port in "${PORTS[@]:3:3}"; do
	wait_for 60 "Sentinel $port sees all" sentinel_is_settled "$port" 2 2 || bail "Sentinel $port sees all"
done
CLUSTER_NODE_TIMEOUT=15000 # none of it fails
start_cluster "${PORTS[@]:6:6}"
"$REDOUBT" -c /dev/null --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --serve="127.0.0.1:$HTTP" \
	"127.0.0.1:${PORTS[3]}" "127.0.0.1:${PORTS[6]}" >"$WORK/serve" 2>&1 </dev/null &
SERVER=$!
OTHER_PIDS+=("$SERVER")
disown
cli "$M" set key value >/dev/null
while sleep 0.2; do cli "$R" get key; done >/dev/null 2>&1 </dev/null & # a failover ends connections
OTHER_PIDS+=($!)
disown
sed -E 's/for: .*/for: 0s/; s/\[10m\]/[5s]/g' "$RULES" >"$WORK/at-once.yml" # nobody waits 15 minutes here
start_prometheus "${PORTS[13]}" "$HTTP" "$WORK/at-once.yml"

# result QUERY: the values that are numbers.
result() {
	grafana_query "$1" | jq -r '.data.result[].value[1] | select(. != "NaN")'
}
has_data() {
	[ -n "$(result "$1")" ]
}
shows() { # PANEL: its first number
	result "$(jq -r --arg title "$1" '.panels[] | select(.title == $title) | .targets[0].expr' "$DASHBOARD")"
}

wait_equal 120 "all servers are there" 9 result 'count(redis_up and on (deployment, instance) redoubt_member == 1)'
wait_equal 60 "none is down" 0 shows "Servers down"

firing() {
	prometheus_says 'ALERTS{alertstate="firing"}' | jq -r '"firing:" + ([.data.result[].metric.alertname] | unique | join(" "))'
}
wait_equal 60 "no rule fires while all is well" firing: firing
kill_node "$M"
wait_equal 60 "the master is down" 1 shows "Servers down"
wait_equal 120 "another one takes over" 1 result 'count(redoubt_last_failover_outage_seconds)'
failover_time() {
	http_get "$HTTP" /snapshot |
		jq -r '.deployments[].failovers[] | select(.unwritable_ms) | .time[:19] + "Z" | fromdate'
}
wait_same 60 "at the time that the snapshot has" failover_time "result redoubt_last_failover_timestamp_seconds"

# A variable's query, label_values(SERIES, LABEL), has data if the series have that label.
queries=$(jq -r '[.panels[] | .title as $title | .targets[]? | [$title, .expr]]
	+ [.annotations.list[] | [.name, .expr]]
	+ [.templating.list[] | select(.type == "query") | [.label] +
		(.definition | capture("^label_values\\((?<metric>\\w+)(\\{(?<of>.*)\\})?, (?<label>\\w+)\\)$") |
			["\(.metric){\(.label)!=\"\", \(.of // "")}"])]
	| .[] | @tsv' "$DASHBOARD")
while IFS=$'\t' read -r title query; do
	wait_check 60 "$title has data" has_data "$query"
done <<<"$queries"

# --- its rules ---------------------------------------------------------------------------------------

equal "who is read is master" "127.0.0.1:$R" "$(sentinel_master "${PORTS[3]}")"
{
	cli "$OTHER" client pause 600000 write
	cli "$R" del key
	cli "$R" eval 'for i = 1, 11 do redis.call("set", "big", string.rep("x", 1000000)) end' 0
	cli "$R" config set maxmemory 1mb
	for port in "${PORTS[@]:6:6}"; do cli "$port" cluster delslots 0; done
} >/dev/null 2>&1
kill_node "${PORTS[4]}"
kill_node "${PORTS[5]}"
mv "$SENTINEL_PASS_FILE" "$WORK/moved.pass"
signal_child HUP "$SERVER"
# These servers have no TLS; tests/metrics.sh covers the certificate rule.
wait_equal 120 "each rule fires in its incident" \
	"firing:$(sed -n 's/^ *- alert: //p' "$RULES" | grep -v -e RedisAllDown -e RedoubtAbsent -e Certificate | sort | paste -sd' ')" firing
for port in "${PORTS[@]:6:6}"; do kill_node "$port"; done
fires() {
	[[ " $(firing) " =~ [:\ ]$1\  ]]
}
wait_check 120 "that of a cluster without servers as well" fires RedisAllDown
signal_child TERM "$SERVER"
wait_check 120 "and that of a redoubt that has gone" fires RedoubtAbsent
finish
