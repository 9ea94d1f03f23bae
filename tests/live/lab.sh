#!/bin/bash
# A sample of the lab's matrix (tests/lab): switchovers over a slow network, each interrupted by another fault.
# The lab skips itself without root or namespaces.
set -eu
src=${REDOUBT_SRCDIR:-$(cd "$(dirname "$0")/../.." && pwd)}

if ! command -v python3 >/dev/null; then
	echo "# skip the lab: python3 is not installed"
	exit 77
fi
exec python3 -B "$src/tests/lab/matrix.py" --jobs 2 \
	sentinel/cut-12/asked sentinel/ssh-killed/promoted standalone/sigkill/stepped-down cluster/cut-2/paused
