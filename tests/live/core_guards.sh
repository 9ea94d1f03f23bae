#!/bin/bash
# Read-only mode and the confirmation stop every action that changes a server: see guards/table.py.
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "some actions need Redis 6.2"

free_ports 115
export WORK REDOUBT REDIS_SERVER
FREE_PORTS=${PORTS[*]} python3 -B "$SRC/tests/live/guards/table.py" >"$WORK/results" 2>&1 || fail "the table runs to its end"
adopt_results "$WORK/results"
finish
