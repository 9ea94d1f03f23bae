/* The application that likely causes a load which the slow log does not show: new connections, big replies, many short
 * commands. Only CLIENT LIST gives a hint of it. */
#ifndef HEALTH_SLOW_CLIENTS_H
#define HEALTH_SLOW_CLIENTS_H

#include "health/clients_judge.h"

/* Returns NULL unless a list from the time of that problem points to one application. */
const struct application *slow_likely_client(const struct node *n, enum problem_kind kind);
enum clients_need clients_need_for_load(const struct node *n);

#endif
