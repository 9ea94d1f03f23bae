/* What each output of redoubt says, as its user gets it: JSON, text, metrics, the rows of screens, the report, and what
 * on-alert is told. */
#ifndef TESTS_STATEMENTS_H
#define TESTS_STATEMENTS_H

#include "moment.h"

/* Plays a recording and calls look for each deployment, five times a second. */
void statements_play(const char *path, void (*look)(const struct moment *));

#endif
