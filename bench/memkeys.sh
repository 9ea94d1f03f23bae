# shellcheck shell=bash
# :memkeys beside redis-cli --memkeys. Part of bench/run; bench/memkeys.py takes the samples.

measure_memkeys() {
	local round
	say "memkeys"
	for ((round = 1; round <= ROUNDS; round++)); do
		free_ports 4
		"$SRC/memkeys.py" --redoubt "$REDOUBT" --server "$REDIS_SERVER" --cli "$REDIS_CLI" --work "$WORK" --seed "$round" \
			"${PORTS[@]}" >>"$WORK/samples"
	done
	row 33 ":memkeys, a million keys: the server's CPU time" s memkeys.replica.cpu_s "redis-cli --memkeys" memkeys.cli.cpu_s
	row 33 "the same: until it ends, on a replica" s memkeys.replica.wall_s "redis-cli --memkeys" memkeys.cli.wall_s
	row 33 "the same: a client's 99th percentile, on a master" ms memkeys.master.p99_ms "no scan" memkeys.idle.p99_ms
	row 33 "the same: share of a master's time" % memkeys.master.cpu_percent "" none
	row 33 "the same: error of the three largest shares after 2 s" points memkeys.master.share_error "" none
}
