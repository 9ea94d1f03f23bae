/* Precompiled for app and ui; see local.mk. */
#include "scripts/quick/base.h"

#include "analysis/health/problem_format.h"
#include "app/app.h"
