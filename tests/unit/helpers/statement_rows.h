/* What the screens' rows say of a deployment's servers. */
#ifndef TESTS_STATEMENT_ROWS_H
#define TESTS_STATEMENT_ROWS_H

#include "moment.h"
#include "tui/screen.h"
#include "views/view.h"

struct screen *open_for_rows(void);
/* c: with the model, its times and the deployment. */
void say_screens(struct moment *m, struct screen *s, const struct view_context *c);

#endif
