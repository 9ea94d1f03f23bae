# shellcheck shell=bash disable=SC2034,SC2153
# A cluster of 30 nodes with TLS, and one behind a link with a round trip of 80 ms. Part of bench/run.

# measure_connection NAME: a snapshot beside redis-cli, and the dashboard's start and CPU time.
measure_connection() {
	local target
	free_ports 30
	start_cluster "${PORTS[@]}" || return
	target=$HOST:${PORTS[0]}
	collect "$1.once" "$TOOLS/timed" "$STARTS" "$REDOUBT" "${CLIENT_OPTIONS[@]}" --once --format json "$target" -- \
		"$REDIS_CLI" "${CLIENT_OPTIONS[@]}" --cluster check "$target"
	collect "$1" "$TOOLS/pty" 80x24 wait '30/30 nodes' 20 idle 4 measure "$SCREEN_S" -- "$REDOUBT" "${CLIENT_OPTIONS[@]}" "$target"
	[ -z "$HTOP" ] || collect "$1.htop" "$TOOLS/pty" 80x24 idle 1 measure "$POLL_S" -- "$HTOP" -d 10
	stop_servers
}

# connection_rows NUMBER NAME WHAT
connection_rows() {
	row "$1" "$3, 30 nodes: --once" ms "$2.once.first_wall_ms" "redis-cli --cluster check" "$2.once.second_wall_ms"
	row "$1" "$3: start to the data of all nodes" ms "$2.wait1" "redis-cli --cluster check" "$2.once.second_wall_ms"
	row "$1" "$3: CPU, 80x24" % "$2.cpu_percent" "htop -d 10" "$2.htop.cpu_percent"
}

measure_tls() {
	local CERTIFICATE=$WORK/tls.pem CLIENT_OPTIONS=(--tls --cacert "$WORK/tls.pem")
	say "TLS"
	openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=bench -addext subjectAltName=IP:127.0.0.1 \
		-keyout "$CERTIFICATE.key" -out "$CERTIFICATE" 2>/dev/null || return
	measure_connection tls
	connection_rows 21 tls TLS
}

measure_distance() {
	say "a round trip of 80 ms"
	BENCH_SAMPLES=$WORK/distant "$SRC/distance" 80 "$SRC/run" --distant || return
	cat "$WORK/distant" >>"$WORK/samples"
	connection_rows 22 distant "80 ms round trip"
}

# The part that runs in the namespace of bench/distance.
measure_distant_servers() {
	local HOST=192.0.2.2 SERVER_LINES=("bind 127.0.0.1 192.0.2.1" "protected-mode no" "cluster-announce-ip 192.0.2.2")
	measure_connection distant && cp "$WORK/samples" "$BENCH_SAMPLES"
}
