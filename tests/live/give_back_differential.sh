#!/bin/bash
# A few seeds of the differential test (tests/differential): after random lost writes and a give-back, each key is
# what the old master would hold by now, or untouched and listed.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
command -v python3 >/dev/null || skip_all "python3 is not installed"
server_has 700 || skip_all "the differential test needs Redis 7.0 or later"

# Without client writes, with them before and during the give-back, killed and resumed, and through a file.
TMPDIR=$WORK python3 -B "$SRC/tests/differential/run.py" --redoubt "$REDOUBT" --server "$REDIS_SERVER" --jobs 3 0-4 >"$WORK/results"
status=$?
adopt_results "$WORK/results"
[ "$FAILED" -gt 0 ] || equal "the test runs to its end" 0 "$status"
finish
