/* Outputs the causes of a slow master and the load of a node, as JSON and text. */
#ifndef OUTPUT_OUTPUT_LOAD_H
#define OUTPUT_OUTPUT_LOAD_H

#include <jansson.h>

#include "output/text_page.h"

/* Returns a new JSON value with the causes of a slow master; JSON null if the master is not
 * slow. */
json_t *slow_json(const struct model *m, const struct group *g, int64_t now_ms);
/* Returns a new JSON value with the node's load; JSON null if the load was not measured. */
json_t *load_json(const struct node *n, int64_t now_ms);
/* Appends a line for each cause of a slow master. */
void output_text_slow(struct text_page *p, const struct group *g, const struct problem *except);
/* Returns the problem's name without the prefix "slow-": "slow-command" becomes "command". */
const char *slow_cause_id(const struct problem *p);

#endif
