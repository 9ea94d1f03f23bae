#!/bin/bash
# The Grafana dashboard's queries at a real Prometheus: a tile is 0 only if redoubt knows that nothing is wrong.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=prometheus/http.sh
. "$SRC/tests/live/prometheus/http.sh"
need_redoubt
command -v prometheus >/dev/null || skip_all "no prometheus here"

# Prints the values of an answer, "none", or Prometheus's error.
values() {
	jq -r '.error // (.data.result | map(.value[1]) | if . == [] then "none" else join(",") end)'
}

# panel_values FILTER: one line for each query of the panels that it selects.
panel_values() {
	local query
	jq -r ".panels[] | select($1) | .targets[]?.expr" "$DASHBOARD" | while read -r query; do grafana_query "$query"; done | values
}

# Health, masters that refuse writes, masters without a successor, servers down, slots down.
tiles() {
	panel_values '.type == "stat"' | paste -sd' '
}

# The same without the health.
counts() {
	tiles | cut -d' ' -f2-
}

# Prints the kinds of results that the queries of all panels have: "none", "values" and errors.
results() {
	panel_values true | sed 's/^[0-9,.e+-]*$/values/' | sort -u | paste -sd' '
}

value_of() {
	prometheus_says "$1" | values
}

# set_password OLD NEW: on all nodes, whose clients must log in again.
set_password() {
	local port
	for port in "${NODES[@]}"; do
		PASSWORD=$1 cli "$port" config set requirepass "$2"
		PASSWORD=$2 cli "$port" client kill type normal
	done >/dev/null
}

free_ports 7
NODES=("${PORTS[@]:1}")
CLUSTER_NODE_TIMEOUT=4000 start_cluster "${NODES[@]}"
for port in "${NODES[@]}"; do cli "$port" config set cluster-require-full-coverage no >/dev/null; done
watcher_start --no-history --timeout 20 "127.0.0.1:${NODES[0]}"
sed 's/for: .*/for: 0s/' "$RULES" >"$WORK/at-once.yml"
start_prometheus "${PORTS[0]}" "$WATCHER_PORT" "$WORK/at-once.yml"

wait_equal 60 "a healthy cluster has only zeros" "0 0 0 0 0" tiles
equal "and all queries are valid" "none values" "$(results)"

# One read in 2 s is below the hit rate's limit.
while sleep 2; do cli "${NODES[0]}" get b; done >/dev/null 2>&1 </dev/null &
OTHER_PIDS+=($!)
disown
wait_equal 60 "a master has rare reads" 1 value_of 'count(increase(redis_keyspace_misses_total[5s]) > 1)'
equal "which give no hit rate" none "$(panel_values '.title == "Hit rate"')"

set_password "$PASSWORD" "other-$PASSWORD"
wait_equal 60 "a redoubt that cannot log in has no figures" "none none none none" counts
equal "and all queries are valid" "none values" "$(results)"
set_password "other-$PASSWORD" "$PASSWORD"
wait_equal 90 "the zeros return with the login" "0 0 0 0 0" tiles

kill_node "$(info_field "${NODES[2]}" replication slave0 | sed 's/.*port=\([0-9]*\).*/\1/')"
kill_node "${NODES[2]}"
# The two other masters are no majority without each other.
wait_equal 60 "a dead shard counts with its slots" "2 1 3 2 5461" tiles
equal "and all queries are valid" "none values" "$(results)"
equal "the slots still have an owner" 0 "$(value_of redoubt_cluster_slots_uncovered)"
wait_equal 30 "their alert fires" 1 value_of 'ALERTS{alertname="RedisSlotsUncovered",alertstate="firing"}'

for port in "${!NODE_PID[@]}"; do kill_node "$port"; done
wait_equal 60 "so do all slots of a dead cluster" "2 3 none 6 16384" tiles

watcher_stop
wait_equal 60 "without redoubt, no panel has data" none results
finish
