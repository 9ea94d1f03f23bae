# shellcheck shell=bash disable=SC2154
# --explain on 1 GB of logs, beside grep. Part of bench/run.

# ordinary_log BYTES: a replica that saves once a minute, and loses its link after every 1,000 saves.
ordinary_log() {
	awk -v limit="$1" '
	function put(who, text) { text = who " " now " " text; bytes += length(text) + 1; print text }
	BEGIN {
		split("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec", month)
		for (i = 0; bytes < limit; i++) {
			day = int(i / 1440)
			now = sprintf("%02d %s %d %02d:%02d:07.%03d", day % 28 + 1, month[int(day / 28) % 12 + 1],
				2015 + day / 336, i / 60 % 24, i % 60, i % 997)
			child = 1000 + i % 30000
			put("812:S", "* 10000 changes in 60 seconds. Saving...")
			put("812:S", "* Background saving started by pid " child)
			put(child ":C", "* DB saved on disk")
			put(child ":C", "* Fork CoW for RDB: current 4 MB, peak 4 MB, average 2 MB")
			put("812:S", "* Background saving terminated with success")
			if (i % 1000) continue
			put("812:S", "# Connection with master lost.")
			put("812:S", "* Reconnecting to MASTER 10.0.0.1:6379")
			put("812:S", "* Successful partial resynchronization with master.")
			put("815:X", "# +sdown master cache 10.0.0.1 6379")
			put("815:X", "# -sdown master cache 10.0.0.1 6379")
		}
	}'
}

measure_logs() {
	local file fd
	# WORK may be in memory. The file has no name, so an interruption leaves nothing behind.
	file=$(mktemp) || return
	exec {fd}<>"$file"
	rm "$file"
	{ ordinary_log "${BENCH_LOG_BYTES:-1000000000}" && cat "$SRC"/../tests/data/logs/sentinel-crash/*; } >&"$fd"
	# The status is 1, because no event aligns the generated servers with the recorded ones.
	"$REDOUBT" --explain "/dev/fd/$fd" >"$WORK/report" 2>/dev/null
	if [ $? -le 1 ] && grep -q '^### Failover 1' "$WORK/report"; then
		# grep stops at the first match if its output is /dev/null.
		collect logs "$TOOLS/timed" "$ROUNDS" "$REDOUBT" --explain "/dev/fd/$fd" -- \
			sh -c "grep -cE 'sdown|odown|failover' /dev/fd/$fd | cat"
		row 23 "--explain, 1 GB of logs" ms logs.first_wall_ms "grep -cE" logs.second_wall_ms
		row 23 "its peak memory" MB logs.peak_mb - -
	else
		say "--explain did not find the failover"
	fi
	exec {fd}>&-
}
