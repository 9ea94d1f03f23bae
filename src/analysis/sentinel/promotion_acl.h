/*
 * Checks whether a replica has the commands that promote it, and allows them to the Sentinels.
 *
 * The Sentinels' user is that of a connection named sentinel-*. ACL selectors and SENTINEL
 * rename-command are not evaluated.
 */
#ifndef SENTINEL_PROMOTION_ACL_H
#define SENTINEL_PROMOTION_ACL_H

#include "analysis/health/problem.h"

/* Returns a command that n denies to the Sentinels, and sets *user; NULL if none is known. Without
 * the rules, the answer comes from ACL LOG, and may be outdated. */
const char *promotion_denied_command(const struct node *n, const char **user);
/* These use only the current rules. The same transaction points n to a new master. */
bool promotion_is_denied(const struct node *n);
void find_denied_promotion(const struct model *m, const struct node *n, struct problems *list);
/* Returns a command that the promotion of n needs, and that is renamed or disabled there; or NULL. */
const char *promotion_missing_command(const struct model *m, const struct node *n);
/* True if CLIENT LIST must show the Sentinels' user, because a likely one lacks a command. */
bool promotion_acl_needs_clients(const struct model *m, const struct node *n);
bool promotion_acl_needs_log(const struct model *m, const struct node *n);

#endif
