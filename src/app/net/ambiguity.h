/* Decides whether a name that an operator typed could also belong to a configured deployment whose
 * members are unknown. Names of masters, nodes and hosts repeat between deployments. */
#ifndef NET_AMBIGUITY_H
#define NET_AMBIGUITY_H

#include "app/net/network.h"

/* `names` is one name or a comma-separated list. Returns true with the reason in `why`. A known
 * node's address is ambiguous only if a proxy or a map can lead to another network. */
bool name_is_ambiguous(const struct network *n, const struct model *m, const char *names,
		       char why[SENTENCE_BYTES]);

#endif
