#!/bin/sh
# Scripts written for a release still get its events, fields and metrics: see releases/compare.py.
set -eu

src=${REDOUBT_SRCDIR:-$(cd "$(dirname "$0")/.." && pwd)}
command -v python3 >/dev/null || exit 77
exec python3 -B "$src/tests/releases/compare.py" "${REDOUBT:-$PWD/redoubt}"
