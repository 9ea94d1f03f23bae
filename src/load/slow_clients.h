/*
 * Guesses from CLIENT LIST which application causes a load that the slow log does not show: new
 * connections, big replies, many short commands, or a hot shard.
 */
#ifndef LOAD_SLOW_CLIENTS_H
#define LOAD_SLOW_CLIENTS_H

#include "clients/client_checks.h"

/*
 * Returns the application, or NULL unless a client list taken during the problem points to exactly
 * one.
 */
const struct application *slow_likely_client(const struct node *n, enum problem_kind kind);
/*
 * True if the server's command count for the application points to it. Otherwise the only evidence
 * is its last command.
 */
bool slow_client_sends_most(const struct node *n, const struct application *a);
enum client_list_need client_list_need_for_load(const struct node *n);

#endif
