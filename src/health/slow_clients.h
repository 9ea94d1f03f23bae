/* The application that likely causes a load which the slow log does not show: new connections, big replies, many short
 * commands, a hot shard. Only CLIENT LIST gives a hint of it. */
#ifndef HEALTH_SLOW_CLIENTS_H
#define HEALTH_SLOW_CLIENTS_H

#include "health/clients_judge.h"

/* Returns NULL unless a list from the time of that problem points to one application. */
const struct application *slow_likely_client(const struct node *n, enum problem_kind kind);
/* True if the server's count of its commands points to it; else only its last command can. */
bool slow_client_sends_most(const struct node *n, const struct application *a);
enum clients_need clients_need_for_load(const struct node *n);

#endif
