/*
 * The setting rewrite-config: whether redoubt may send CONFIG REWRITE to a deployment's servers.
 * actions/action/config_files.h decides what that means for an action.
 */
#ifndef MODEL_REWRITE_POLICY_H
#define MODEL_REWRITE_POLICY_H

#include <stdbool.h>
#include <stdint.h>

struct model;

enum rewrite_policy {
	REWRITE_TRY,     /* a failure is a warning */
	REWRITE_REQUIRE, /* a failure makes the action's result partial */
	REWRITE_NEVER,   /* another tool owns the files */
	REWRITE_UNSET,   /* only if the operator asks for it, or where a Sentinel would */
};

/* The operator's choice in one dialog. */
enum rewrite_choice { FILES_UNCHOSEN, FILES_REWRITE, FILES_KEEP };

void model_set_rewrite_policy(struct model *m, uint32_t profile, enum rewrite_policy policy);
/*
 * The default is REWRITE_NEVER under a failover manager, which may misread a rewritten file, and
 * otherwise REWRITE_UNSET. Recordings do not store the setting, so a replay has the default.
 */
enum rewrite_policy model_rewrite_policy(const struct model *m, uint32_t deployment_id);

static inline bool rewrite_is_configured(enum rewrite_policy policy)
{
	return policy == REWRITE_TRY || policy == REWRITE_REQUIRE;
}

#endif
