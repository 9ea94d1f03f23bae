/* --explain: prints the incident report from server logs. Contacts no server. */
#ifndef SERVER_LOGS_RUN_EXPLAIN_H
#define SERVER_LOGS_RUN_EXPLAIN_H

#include "config/options.h"

/* Returns the exit status: 0, 1 if a file or lines beyond a limit were left out, or EXIT_USAGE if
 * no file was usable. */
int run_explain(const struct options *o);

#endif
