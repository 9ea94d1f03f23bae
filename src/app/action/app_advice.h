/* Checks advice against the running session: its read-only mode and its actions in progress. */
#ifndef ACTION_APP_ADVICE_H
#define ACTION_APP_ADVICE_H

#include "analysis/health/advice_check.h"

/* An advice_checker; owner is the struct app. */
enum advice_result app_check_advice(const struct advice_query *q, void *owner);

#endif
