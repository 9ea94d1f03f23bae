#!/bin/sh
# Real logs give the same promotions and outages if the hosts' clocks differ.
set -eu

src=${REDOUBT_SRCDIR:-$(cd "$(dirname "$0")/.." && pwd)}
command -v python3 >/dev/null || exit 77
exec python3 -B "$src/tests/live/reach/judge_clocks.py" --trials 9 "${REDOUBT:-$PWD/redoubt}" "$src"/tests/data/logs/*
