#!/bin/bash
# Replays a few recordings of each kind, for ./check. `make check` replays all.
exec "$REDOUBT_BUILDDIR/tests/routines/replay" sentinel-crash sentinel-switchover cluster-crash-3 cluster-switchover \
	standalone-restart-master standalone-switchover day-promotion. planted-disagreement
