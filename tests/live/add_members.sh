#!/bin/bash
# Members are added and retired in the dashboard: see guards/add_members.py.
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "the documented ACLs need Redis 7.0 or later"

free_ports 51
export WORK REDOUBT REDIS_SERVER SRC
FREE_PORTS=${PORTS[*]} python3 -B "$SRC/tests/live/guards/add_members.py" >"$WORK/results" 2>&1 || fail "all cases run"
adopt_results "$WORK/results"
finish
