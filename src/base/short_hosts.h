/*
 * Shortens each of a set of hosts to the part that distinguishes it:
 *
 *   sessions-redis-node-0.sessions-redis-headless.payments.svc   node-0
 *   redis.eu.example.com, beside redis.us.example.com            redis.eu
 *   ip-10-0-3-17.eu-west-1.compute.internal                      ip-10-0-3-17
 *   10.0.3.17                                                    10.0.3.17
 *   2001:db8:77:11:a8:0:3:17                                     *:3:17
 *
 * Each host has a few candidates, cut at dots, hyphens or colons, and gets the first that no other
 * host has. If there is none, a number is appended: "redis#2".
 */
#ifndef BASE_SHORT_HOSTS_H
#define BASE_SHORT_HOSTS_H

#include <stddef.h>

#include "base/arena.h"

#define SHORT_HOST_MAX 22 /* bytes, without an appended number */

/*
 * Stores a unique name for each of the distinct `hosts` in `names`, with the strings in `texts`.
 * The first `initial` hosts are compared with each other. Any further host is compared only with
 * those before it, so it never changes their names.
 */
void short_hosts(const char *const *hosts, size_t count, size_t initial, struct arena *texts,
		 const char **names);

#endif
