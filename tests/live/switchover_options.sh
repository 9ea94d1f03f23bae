#!/bin/bash
# No option removes the fence from a switchover: see files/fence.py.
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=files/run.sh
. "$SRC/tests/live/files/run.sh"
run_python_tests fence.py
