#!/bin/bash
# Managed services, Dragonfly, Kvrocks and KeyDB, as imitations.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v python3 >/dev/null || skip_all "no python3 here"

# imitate KIND SERVERS: sets TARGET.
imitate() {
	free_ports "$2"
	TARGET=127.0.0.1:${PORTS[0]}
	python3 "$SRC/tests/live/servers/imitate.py" "$1" "${PORTS[@]}" >>"$WORK/commands" 2>"$WORK/errors" &
	OTHER_PIDS+=($!)
	disown
	wait_for 60 "$1 answers" node_answers "${PORTS[-1]}" || bail "$1 starts" "$(cat "$WORK/errors")"
}

# The imitations know no command of a switchover.
switchover_fails() {
	redoubt --yes --format json --switchover "$TARGET" "$TARGET" | tee /dev/stderr |
		jq -es 'last | .status >= 5'
}

stop_check_warns() {
	redoubt --format json --ok-to-stop "127.0.0.1:${PORTS[-1]}" "$TARGET" | tee /dev/stderr |
		jq -e '.status == 1 and any(.reasons[]; .kind == "unsupported")'
}

for server in dragonfly:1.27.1:900000:null kvrocks:2.13.0:900000:null keydb:6.3.4:null:0; do
	IFS=: read -r kind version records bytes <<<"$server"
	imitate "$kind" 2
	wait_check 30 "$kind: name, version and lag" once_holds "all(.nodes[]; .server == \"$kind\" and .version == \"$version\") and
		(replica(${PORTS[1]}) | .lag_records == $records and .lag_bytes == $bytes and .lag_seconds == $bytes)" "$TARGET"
	wait_check 30 "$kind: no switchover" switchover_fails
done
wait_check 30 "a stop is judged, with a warning" stop_check_warns

imitate keydb-active 2
wait_check 30 "active replicas are no split brain" once_holds '.health == "ok" and (.nodes | length) == 2' "$TARGET"

imitate elasticache 4
wait_check 30 "a managed cluster of two shards is healthy" once_holds \
	'.health == "ok" and .provider == "ElastiCache" and .todo == [] and .findings == [] and .fault_domains == [] and
	[.shards[].readiness.verdict] == ["unknown", "unknown"]' "$TARGET"
wait_check 30 "a switchover that the provider refuses is no success" switchover_fails
finish
