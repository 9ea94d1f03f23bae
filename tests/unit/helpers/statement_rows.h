/* Collects statements on a deployment's servers from the rows of the screens. */
#ifndef TESTS_STATEMENT_ROWS_H
#define TESTS_STATEMENT_ROWS_H

#include "moment.h"
#include "tui/screen.h"
#include "views/view.h"

struct screen *open_for_rows(void);
/* `c` must have the model, the times and the deployment set. */
void collect_screens(struct moment *m, struct screen *s, const struct view_context *c);

#endif
