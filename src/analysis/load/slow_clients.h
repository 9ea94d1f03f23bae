/*
 * Guesses from CLIENT LIST which application causes a load that the slow log does not show: new
 * connections, big replies, many short commands, or a hot shard.
 *
 * A client is reported if it sent 75 % of the slow calls. Otherwise an application is only likely,
 * if it alone fits the cause: by new connections, pending replies, half of the bytes or commands,
 * or because it has just sent the dominant command. A BUSY server lists no clients, so the senders
 * of scripts are sampled in advance.
 */
#ifndef LOAD_SLOW_CLIENTS_H
#define LOAD_SLOW_CLIENTS_H

#include "analysis/clients/client_checks.h"

/*
 * Returns the application that likely causes n's load problem of the given kind. Returns NULL
 * unless a CLIENT LIST taken during the problem points to exactly one application.
 */
const struct application *slow_likely_client(const struct node *n, enum problem_kind kind);
/*
 * True if application a sends at least half of n's commands, by the command counts in CLIENT LIST.
 * If false, only a's last command suggests that it causes the load.
 */
bool slow_client_sends_most(const struct node *n, const struct application *a);
enum client_list_need client_list_need_for_load(const struct node *n);
bool problem_is_hot_shard(enum problem_kind kind);

#endif
