/* A master that serves the connections that it has, and takes no new ones: a firewall, another bind or port, no more open files.
 * Nothing counts the clients that this keeps out, and redoubt's own connection is an old one. So when INFO has counted no new
 * connection for a while, redoubt knocks: it makes one, and sends QUIT. */
#ifndef MODEL_KNOCKS_H
#define MODEL_KNOCKS_H

#include "model/model.h"

bool knock_is_due(const struct model *m, const struct node *n, int64_t now_ms);
/* True while knocks fail and INFO answers, without a new connection of anybody else. */
bool node_takes_no_connections(const struct node *n);

/* For model_apply. f is newer than n->info. */
void knocks_note_info(struct model *m, struct node *n, const struct info_facts *f);
void apply_knock(struct model *m, const struct observation *obs, struct node *n);

#endif
