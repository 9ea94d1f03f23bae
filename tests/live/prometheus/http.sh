# shellcheck shell=bash
# HTTP without curl, and a real Prometheus, for a live test that sourced lib.sh.

# http PORT METHOD PATH [BODY]: the whole answer.
http() {
	exec 3<>"/dev/tcp/127.0.0.1/$1" || return 1
	printf '%s %s HTTP/1.0\r\nContent-Length: %s\r\n\r\n%s' "$2" "$3" "${#4}" "${4:-}" >&3
	timeout 10 cat <&3
	exec 3<&-
}

# http_get PORT PATH: without the headers.
http_get() {
	http "$1" GET "$2" "" 2>/dev/null | sed '1,/^\r*$/d'
}

RULES=$SRC/contrib/prometheus/redoubt.rules.yml
# shellcheck disable=SC2034
DASHBOARD=$SRC/contrib/grafana/redoubt.json

# start_prometheus PORT SCRAPED_PORT [RULES]: once a second; with the rules of contrib.
start_prometheus() {
	PROMETHEUS=$1
	cat >"$WORK/prometheus.yml" <<-END
		global: {scrape_interval: 1s, evaluation_interval: 1s}
		rule_files: [${3:-$RULES}]
		scrape_configs:
		  - {job_name: redoubt, honor_labels: true, static_configs: [{targets: ['127.0.0.1:$2']}]}
	END
	prometheus --config.file="$WORK/prometheus.yml" --storage.tsdb.path="$WORK/tsdb" \
		--web.listen-address="127.0.0.1:$1" >"$WORK/prometheus.log" 2>&1 </dev/null &
	OTHER_PIDS+=($!)
	disown
}

# prometheus_says QUERY: the answer as JSON.
# shellcheck disable=SC2016
prometheus_says() {
	http_get "$PROMETHEUS" "/api/v1/query?query=$(jq -rn --arg query "$1" '$query | @uri')"
}

# grafana_query QUERY: the same for a query of the dashboard, with values for Grafana's variables.
grafana_query() {
	local query=${1//\$__rate_interval/5s}
	query=${query//\$deployment/.*}
	prometheus_says "${query//\$master/.*}"
}
