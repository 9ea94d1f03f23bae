#!/bin/bash
# ordinary.sh [SECONDS]: puts ordinary load on a set, and fails if redoubt names any cause of slowness. It takes less than a
# quarter of a CPU, so that it can run for an hour on a busy machine. SERVER chooses the server program, and
# APPENDFSYNC that setting.
#
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=sets.sh
. "$(dirname "$0")/sets.sh"

NAMED='^ (SLOW|NO SERVICE) |MONITOR|leak|unread|not read|network|its disk|hot shard'
FILL="for i = 1, 100 do redis.call('SET', 'page:' .. redis.call('INCR', 'pages'), string.rep('x', 500), 'EX', ARGV[1]) end"

# Prints the CPU time of this shell and of all that it has started, in hundredths of a second.
cpu_ticks() {
	local pid
	for pid in $$ "${OTHER_PIDS[@]}" "${NODE_PID[@]}" $(tm display-message -p '#{pid} #{pane_pid}'); do cat "/proc/$pid/stat"; done |
		awk '{ sub(/.*\) /, ""); sum += $12 + $13 + $14 + $15 } END { print sum }'
}

# Only keys with an expiry time are evicted, so the applications keep theirs. Their sets are emptied, or they would fill it.
start_master "save 20 1" "appendonly yes" "appendfsync ${APPENDFSYNC:-everysec}" \
	"auto-aof-rewrite-min-size 32mb" "maxmemory 24mb" "maxmemory-policy volatile-lru"
export SLOWER=16
start_set "$M"
for _ in {1..4}; do cli "$M" -r 100 eval "$FILL" 0 86400; done >/dev/null
culprit cache repeat --pause 0.7 EVAL "$FILL" 0 86400
culprit sessions repeat --pause 1 EVAL "$FILL" 0 5
culprit web repeat --connections 10 --pipeline 20 --pause 0.1 GET home
culprit cleaner repeat --pause 60 UNLINK redis-py ioredis
beside again 5 hear_something

screen_redoubt 80x24 --log "$LOG" "$TARGET"
wait_screen '^ ● OK ' 60 || bail "line 2 says OK at first"
begun_ms=$(now_ms) ticks=$(cpu_ticks) end=$((SECONDS + ${1:-3600}))
while [ "$SECONDS" -lt "$end" ] && ! screen_ended; do
	echo "$(date +%T) $(screen_text | status_rows)"
	pause 1
done >"$WORK/lines"

echo "# $((($(cpu_ticks) - ticks) * 1000 / ($(now_ms) - begun_ms))) % of a CPU; load average $(cut -d' ' -f1-3 /proc/loadavg)"
echo "# the writers: $(felt "$begun_ms" "$(now_ms)" | cut -d' ' -f6-)"
echo "# the master: $(cli "$M" info | tr -d '\r' | grep -E '^(total_commands_processed|total_forks|e(xpir|vict)ed_keys):' | paste -sd' ')"
cut -d' ' -f2- "$WORK/lines" | sed 's/[0-9.]\+/N/g' | sort | uniq -c | sort -rn | sed 's/^/# line 2: /'
check "redoubt still runs" eval '! screen_ended'
check "the applications still run" all_live
check "line 2 has named no cause" eval "! cut -d' ' -f2- '$WORK/lines' | grep -E '$NAMED'"
check "the log has none" eval "! grep -E '[+](slow|stood-still)|[+]problem .*($NAMED)' '$LOG'"
finish
