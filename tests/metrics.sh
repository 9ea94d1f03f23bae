#!/bin/sh
# What --once prints for Prometheus is accepted by its own checker, as are the rules in contrib, each of which fires.
# The tiles of the Grafana dashboard are tested here in situations that would make tests/live/grafana_tiles.sh slow.
set -eu

src=${REDOUBT_SRCDIR:-$(cd "$(dirname "$0")/.." && pwd)}
redoubt=${REDOUBT:-$PWD/redoubt}

if ! command -v promtool >/dev/null; then
	echo "# skip promtool (the package prometheus) is not here"
	exit 77
fi
for recording in "$src"/tests/golden/*.rec; do
	"$redoubt" -c /dev/null --replay "$recording" --once --format prometheus | promtool check metrics
	echo "ok - metrics of $(basename "$recording")"
done
promtool check rules "$src/contrib/prometheus/redoubt.rules.yml"
cd "$src/contrib/prometheus" && promtool test rules redoubt.test.yml absent.test.yml hit-rate.test.yml
echo "ok - each rule fires in its incident"

work=$(mktemp -d "${TMPDIR:-/tmp}/redoubt-metrics-XXXXXX")
trap 'rm -rf "$work"' EXIT
cp redoubt.rules.yml "$work"

# Every kind of alert, and the alerts as redoubt prints them for the recorded incidents.
{
	sed -n 's/.*X(ALERT_[A-Z_]*, "\([a-z-]*\)".*/redoubt_problem{id="\1"}/p' "$src/src/model/alert/alert_kinds.h" | grep .
	for recording in "$src"/tests/golden/*.rec; do
		"$redoubt" -c /dev/null --replay "$recording" --once --format prometheus
	done | sed -n 's/^\(redoubt_problem{.*\) 1$/\1/p' | sort -u | grep .
} >"$work/series"
count=$(wc -l <"$work/series")
cat >"$work/test.yml" <<END
rule_files: [redoubt.rules.yml]
tests:
  - interval: 1m
    input_series:
$(sed "s/.*/      - {series: '&', values: '1x5'}/" "$work/series")
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="RedoubtAlert",alertstate="firing"})', eval_time: 2m, exp_samples: [{value: $count}]}
END
promtool test rules "$work/test.yml"
echo "ok - each of $count alerts fires a rule"

if ! command -v jq >/dev/null; then
	echo "# skip the tiles: jq is not here"
	exit 0
fi

# tile TITLE DEPLOYMENTS MINUTE [VALUE]: a test of the tile's query. Without a value, the tile has no data.
tile() {
	jq -r --arg title "$1" --arg deployments "$2" --arg time "${3}m" --argjson values "[${4:-}]" '
		.panels[] | select(.title == $title) | .targets[0].expr
		| gsub("\\$deployment"; $deployments) | gsub("\\$master"; ".*")
		| "      - " + ({expr: "sum(\(.))", eval_time: $time, exp_samples: ($values | map({value: .}))} | tojson)
	' "$src/contrib/grafana/redoubt.json" | grep .
}

# healthy INSTANCE DEPLOYMENT ZEROS ONES: the series of a redoubt that watches one master.
healthy() {
	cat <<END
      - {series: 'redoubt_health{instance="$1",deployment="$2"}', values: '$3'}
      - {series: 'redoubt_master_writable{instance="$1",deployment="$2",master="m"}', values: '$4'}
      - {series: 'redoubt_failover_possible{instance="$1",deployment="$2",master="m"}', values: '$4'}
      - {series: 'redoubt_member{instance="server-$1",deployment="$2",master="m"}', values: '$4'}
      - {series: 'redis_up{instance="server-$1",deployment="$2"}', values: '$4'}
END
}

{
	cat <<END
tests:
  - name: the redoubts b and c stop, and a watches the same deployment as c
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: '1x9'}
      - {series: 'up{instance="b"}', values: '1 0x8'}
      - {series: 'up{instance="c"}', values: '1 0x8'}
      - {series: 'up{instance="exporter"}', values: '0x9'}
$(healthy a seen 0x9 1x9)
$(healthy b lost '0 stale' '1 stale')
$(healthy c seen '0 stale' '1 stale')
    promql_expr_test:
END
	tile Health lost 9 -1
	tile Health seen 9 0
	for title in "Masters that refuse writes" "Masters without a successor" "Servers down" "Slots down"; do
		tile "$title" '.*' 0 0
		tile "$title" '.*' 9
		tile "$title" seen 9 0
	done
	cat <<END
  - name: servers that are no member of a master
    interval: 1m
    input_series:
$(healthy a cluster 1 1)
      - {series: 'redoubt_cluster_slots_uncovered{deployment="cluster"}', values: '7'}
      - {series: 'redoubt_cluster_slots_down{deployment="cluster"}', values: '7'}
      - {series: 'redis_up{instance="former-master",deployment="cluster"}', values: '0'}
$(healthy b standalone 0 1 | grep -v failover_possible)
$(healthy c no-login 1 1 | grep -v failover_possible)
      - {series: 'redis_up{instance="sentinel",deployment="no-login"}', values: '0'}
    promql_expr_test:
END
	tile "Servers down" '.*' 0 1
	tile "Masters without a successor" 'cluster|standalone' 0 0
	tile "Masters without a successor" 'cluster|no-login' 0
	tile "Slots down" cluster 0 7
} >"$work/tiles.yml"
promtool test rules "$work/tiles.yml"
echo "ok - a tile is 0 only if everything selected is known"
