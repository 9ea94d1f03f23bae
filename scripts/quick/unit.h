/* Precompiled for the unit tests, which ./check compiles with other flags; see local.mk. */
#include "scripts/quick/base.h"

#include "actions/action/action.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>
