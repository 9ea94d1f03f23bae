#!/bin/bash
# The examples of docs/monitoring.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

has_sample() {
	promtool query instant http://127.0.0.1:9090 redoubt_replica_lag_seconds | grep -q instance
}

# It scrapes every second, instead of every minute.
start_prometheus() {
	{ echo 'global: {scrape_interval: 1s}' && block scrape; } >prometheus.yml
	cp "$SRC/contrib/prometheus/redoubt.rules.yml" .
	prometheus --config.file prometheus.yml --storage.tsdb.path data --web.listen-address 127.0.0.1:9090 >prometheus.log 2>&1 &
	wait_for 90 "Prometheus has scraped redoubt" has_sample
}

configure_alert_command() {
	mkdir -p /etc/redoubt .config/redoubt
	block script >/etc/redoubt/on-alert
	chmod +x /etc/redoubt/on-alert
	printf '%s\n' '[alerts]' 'on-alert = /etc/redoubt/on-alert' 'critical-for-seconds = 2' >.config/redoubt/redoubt.conf
}

scene_service() {
	local tool
	for tool in curl prometheus promtool; do command -v "$tool" >/dev/null || skip_all "$tool is not installed"; done
	use_passwords
	stage_sentinel
	echo "10.0.0.2 redis.example.com" >>/etc/hosts
	await_example endpoint
	configure_alert_command
	example start
	start_prometheus
	await_example pages
	await_example query
	at db1:6379 config set maxmemory 1mb >/dev/null
	at db1:6379 set user:1 y >/dev/null
	wait_for 90 "the alert command has run" grep -q ^REDOUBT_ALERT_TODO= alerts.txt
	example alert
}

run_scenes docs/monitoring.md
