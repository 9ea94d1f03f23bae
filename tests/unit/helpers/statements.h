/* Collects the statements of all outputs: JSON, text, metrics, screens, the report and on-alert. */
#ifndef TESTS_STATEMENTS_H
#define TESTS_STATEMENTS_H

#include "moment.h"

/* Plays a recording and calls `check` for each deployment, up to five times per recorded second. */
void statements_play(const char *path, void (*check)(const struct moment *));

#endif
