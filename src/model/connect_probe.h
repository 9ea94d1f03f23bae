/*
 * Detects a master that serves its existing connections but accepts no new ones, because of a
 * firewall, a changed bind address or port, or a lack of file descriptors. No counter shows the
 * clients that are locked out, and redoubt's own connection is an old one. So when INFO has counted
 * no new connection for a while, redoubt probes the master: it opens a connection and sends QUIT.
 */
#ifndef MODEL_CONNECT_PROBE_H
#define MODEL_CONNECT_PROBE_H

#include "model/model.h"

bool connect_probe_is_due(const struct model *m, const struct node *n, int64_t now_ms);
/*
 * True if n accepts no new connections: redoubt's test connections fail, and no other client has
 * connected. INFO still works on the existing connection.
 */
bool node_accepts_no_connections(const struct node *n);

/*
 * Checks in the new INFO reply f whether any client has connected to n. Call before f replaces
 * n->info.
 */
void connect_probe_observe_info(struct model *m, struct node *n, const struct info_facts *f);
void apply_connect_probe(struct model *m, const struct observation *obs, struct node *n);

#endif
