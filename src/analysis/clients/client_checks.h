/*
 * Finds problems that a server's clients cause: MONITOR, unread replies, connection leaks, and
 * scripts that do not end. INFO shows the symptoms; only then is CLIENT LIST requested to identify
 * the client.
 */
#ifndef CLIENTS_CLIENT_CHECKS_H
#define CLIENTS_CLIENT_CHECKS_H

#include "model/clients/clients.h"
#include "analysis/health/problem_format.h"

/* Adds the problems that n's clients cause: unread replies, a connection leak, and MONITOR. */
void client_checks_find_problems(const struct node *n, struct problems *list);
/* True if it is known whether a MONITOR is running on n. */
bool clients_monitors_known(const struct node *n);
/* Returns the problem kind for a server that replies with BUSY. */
enum problem_kind script_problem(const struct node *n);
/* The most applications that are named as possible senders of a running script. */
#define SCRIPT_SENDERS_MAX 2
/*
 * Finds the applications that may have sent the running script, and returns their number. Returns 0
 * if none is known, or if there are more than SCRIPT_SENDERS_MAX.
 */
size_t script_senders(const struct node *n,
		      const struct application *out[static SCRIPT_SENDERS_MAX]);
/*
 * Names the applications that may have sent the running script: "billing at 10.0.0.7" or "billing
 * or web". Writes "" if the sender is unknown.
 */
void script_senders_text(const struct node *n, char *out, size_t size);

/* How urgently a CLIENT LIST is needed to identify the cause of a problem or symptom. */
enum client_list_need {
	NEEDS_NO_LIST,
	NEEDS_LIST_AGAIN, /* repeat CLIENT LIST to see whether the problem continues */
	NEEDS_LIST_NOW,
};
enum client_list_need client_list_need_for_monitors(const struct node *n);
enum client_list_need client_list_need_for_growth(const struct node *n);
enum client_list_need client_list_need_for_scripts(const struct node *n);
enum client_list_need client_list_need_for_users(const struct model *m, const struct node *n);
/*
 * True if n's client output buffers are large, and a second INFO is needed to see whether they stay
 * large.
 */
bool client_checks_need_second_poll(const struct node *n);

/* Expands a placeholder of problem_kinds_clients.h, for problem_format.c. */
enum placeholder_result client_placeholder(const struct format_ctx *s, const struct problem *p,
					   const char *word, char *out, size_t size);

#endif
