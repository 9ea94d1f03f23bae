/* Precompiled for analysis, intake and the features; see local.mk. */
#include "scripts/quick/base.h"

#include "analysis/health/health.h"
#include "analysis/state/server_state.h"
