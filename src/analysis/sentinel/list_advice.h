/* Advises how to correct the Sentinels' lists. An action is named only if its checks pass. */
#ifndef SENTINEL_LIST_ADVICE_H
#define SENTINEL_LIST_ADVICE_H

#include "analysis/health/problem_format.h"

/* Writes how to resolve the group's mismatch (reconcile.h), or "". */
void list_advice_repoint(const struct format_ctx *s, const struct group *g, char *out, size_t size);
/* Writes how to remove the stale entry n. Returns false if that is not possible or not safe now. */
bool list_advice_remove(const struct format_ctx *s, const struct node *n, char *out, size_t size);

#endif
