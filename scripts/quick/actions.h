/* Precompiled for actions, output and views; see local.mk. */
#include "scripts/quick/base.h"

#include "actions/action/action.h"
#include "analysis/health/problem_format.h"
