# shellcheck shell=bash disable=SC2154
# One scrape of 100 nodes by `redoubt --serve`, beside redis_exporter's of the same nodes. Part of bench/run.

EXPORTER=$(command -v prometheus-redis-exporter || command -v redis_exporter)

# scraped NAME SECONDS INTERVAL_S URLS -- COMMAND...: the URLs are fetched once in each interval, as Prometheus does it:
# one after the other, on one connection. Notes NAME.scrape_ms: the command's CPU for each interval, whatever it spent it on.
scraped() {
	local name=$1 seconds=$2 interval=$3 urls=$4 reader
	shift 5
	while sleep "$interval"; do
		curl -s -K "$urls" >/dev/null &
	done &
	reader=$!
	"$TOOLS/pty" 80x24 idle 6 measure "$seconds" -- "$@" |
		awk -v name="$name" -v s="$interval" '$1 == "cpu_percent" { print name ".scrape_ms", $2 * 10 * s }' >>"$WORK/samples"
	kill "$reader"
	wait "$reader" 2>/dev/null
}

# both SECONDS INTERVAL_S: in turn.
both() {
	scraped "redoubt$2" "$1" "$2" "$WORK/redoubt.urls" -- "$REDOUBT" --serve="$SERVE" "127.0.0.1:${PORTS[0]}"
	scraped "exporter$2" "$1" "$2" "$WORK/exporter.urls" -- "$EXPORTER" -web.listen-address "$EXPORT" -redis.addr ""
}

measure_scrape() {
	local nodes=("${PORTS[@]}") round
	[ -n "$EXPORTER" ] || { say "no redis_exporter here: no scrape is measured" && return; }
	command -v curl >/dev/null || { say "no curl here: no scrape is measured" && return; }
	free_ports 2
	SERVE=127.0.0.1:${PORTS[0]} EXPORT=127.0.0.1:${PORTS[1]}
	PORTS=("${nodes[@]}")
	echo "url = http://$SERVE/metrics" >"$WORK/redoubt.urls"
	printf "url = http://$EXPORT/scrape?target=redis://127.0.0.1:%s\n" "${PORTS[@]}" >"$WORK/exporter.urls"
	for ((round = 0; round < ROUNDS; round++)); do both 8 1; done
	[ "$QUICK" ] || both 30 15
	note exporter.us_per_node "$(figure exporter1.scrape_ms | awk -v n=${#PORTS[@]} '{ print $1 * 1000 / n }')"
	row 1 "the same" us poll.us_per_poll "redis_exporter, a scrape of one node" exporter.us_per_node
	row 15 "CPU for one scrape of 100 nodes, one a second" ms redoubt1.scrape_ms redis_exporter exporter1.scrape_ms
	row 15 "the same, one in 15 s" ms redoubt15.scrape_ms redis_exporter exporter15.scrape_ms
}
