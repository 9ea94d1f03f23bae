/* Health checks for the addresses through which clients reach the servers. */
#ifndef ENDPOINT_CHECKS_H
#define ENDPOINT_CHECKS_H

#include "analysis/health/problem_format.h"

/*
 * Checks the endpoints of the list's group. Without a group, checks those of the deployment as a
 * whole.
 */
void find_endpoint_problems(const struct model *m, struct problems *list);
/* Adds a problem and returns true if the target n is a proxy without INFO. */
bool find_proxy_target(const struct model *m, const struct node *n, struct problems *list);
/* Revises the problem of writes to the replica n, if an endpoint has just moved away from n. */
void find_stuck_clients(const struct model *m, const struct group *g, const struct node *n,
			struct problems *list);

/* Expands {endpoint} and {leads}. */
enum placeholder_result endpoint_placeholder(const struct format_ctx *s, const struct problem *p,
					     const char *word, char *out, size_t size);
/* Returns the id of the one wrong server behind the problem's endpoint, or 0. */
uint32_t endpoint_problem_server(const struct model *m, const struct problem *p);

#endif
