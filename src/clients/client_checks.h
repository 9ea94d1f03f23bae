/*
 * Finds problems that a server's clients cause: MONITOR, unread replies, connection leaks, and
 * scripts that do not end. INFO shows the symptoms; only then is CLIENT LIST requested to identify
 * the client.
 */
#ifndef CLIENTS_CLIENT_CHECKS_H
#define CLIENTS_CLIENT_CHECKS_H

#include "clients/clients.h"
#include "health/problem_format.h"

/* Adds the node's problems of problem_kinds_clients.h. */
void client_checks_find_problems(const struct node *n, struct problems *list);
/* True if it is known whether a MONITOR is running on n. */
bool clients_monitors_known(const struct node *n);
/* Returns the problem kind for a server that replies with BUSY. */
enum problem_kind script_problem(const struct node *n);
/*
 * script_senders finds the applications that may have sent the running script. It returns their
 * number, or 0 if none is known or there are more than SCRIPT_SENDERS_MAX.
 */
#define SCRIPT_SENDERS_MAX 2
size_t script_senders(const struct node *n,
		      const struct application *out[static SCRIPT_SENDERS_MAX]);
/* Writes "billing at 10.0.0.7", "billing or web", or "". */
void script_senders_text(const struct node *n, char *out, size_t size);

/* How urgently a CLIENT LIST is needed to identify the cause of a problem or symptom. */
enum client_list_need {
	NEEDS_NO_LIST,
	NEEDS_LIST_AGAIN, /* to see whether the problem continues */
	NEEDS_LIST_NOW,
};
enum client_list_need client_list_need_for_monitors(const struct node *n);
enum client_list_need client_list_need_for_growth(const struct node *n);
enum client_list_need client_list_need_for_scripts(const struct node *n);
enum client_list_need client_list_need_for_users(const struct model *m, const struct node *n);
/* True if a second INFO is needed to see whether replies stay unread. */
bool client_checks_need_second_poll(const struct node *n);

/* Expands a placeholder of problem_kinds_clients.h, for problem_format.c. */
enum placeholder_result client_placeholder(const struct format_ctx *s, const struct problem *p,
					   const char *word, char *out, size_t size);

/* Internal to the checks in this directory. */
void monitors_observe(struct model *m, const struct observation *obs, struct node *n);
void leak_observe_info(struct model *m, struct node *n);
void leak_observe_client_list(struct model *m, struct node *n);
void script_observe(struct model *m, const struct observation *obs, struct node *n);

#endif
