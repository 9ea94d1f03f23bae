/* A recording has no keys, so the Memory screen is drawn from invented ones. */
#ifndef GOLDEN_STAGED_SCAN_H
#define GOLDEN_STAGED_SCAN_H

#include <stdbool.h>

struct ui;

/* Opens that screen for the first master: with a fifth scanned, or after a second complete scan. */
void staged_scan_show(struct ui *ui, bool is_repeated);

#endif
