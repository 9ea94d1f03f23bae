#!/bin/bash
# Stalls and broken links before redoubt started, from the counters of newer servers.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 3
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} SENTINEL=${PORTS[2]} TARGET=127.0.0.1:${PORTS[2]}
server_has 802 || skip_all "these servers lack the counters"
start_node "$MASTER" "enable-debug-command yes"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
# With this quorum there is no failover.
start_sentinel "$SENTINEL" "$MASTER" 2 4000

if [ -n "$(info_field "$REPLICA" replication master_total_sync_attempts)" ]; then
	breaks_link() {
		cluster_is_linked "$REPLICA" && cli "$MASTER" client kill type replica
		once_holds 'finding("link-unstable")' "$TARGET"
	}
	wait_check 120 "link-unstable is found" breaks_link
fi

sentinels_may_tilt "$SENTINEL"
pause_node "$SENTINEL"
cli "$MASTER" debug sleep 2.5 >/dev/null
resume_node "$SENTINEL"
wait_check 60 "tilt-earlier is found" once_holds 'finding("tilt-earlier")' "$TARGET"
if [ -n "$(info_field "$MASTER" stats slowlog_commands_count)" ]; then
	wait_check 60 "command-stalled is found" once_holds 'finding("command-stalled")' "$TARGET"
fi
finish
