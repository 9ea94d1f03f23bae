/*
 * Finds other redoubt processes that run a rolling restart of the same deployment. Each process
 * names one of its connections after its operator and its goal, and looks for the others in that
 * server's CLIENT LIST.
 */
#ifndef MAINTENANCE_ROLL_PEERS_H
#define MAINTENANCE_ROLL_PEERS_H

#include "model/clients/client_list.h"
#include "model/restart/roll_goal.h"

/* Returns the server at which redoubt processes find each other during a rolling restart, through
 * CLIENT LIST. Every process chooses the same server. Returns NULL if none can be queried. */
const struct node *roll_peers_server(const struct model *m, const struct deployment *d);
/* Writes the client name that announces this rolling restart to other redoubt processes:
 * "redoubt-roll:anna@bastion2:1766670000:0:Redis_8.0.6". */
char *roll_client_name(const struct roll_goal *g, const char *user, const char *host,
		       char out[static CLIENT_NAME_BYTES]);
/* Searches a CLIENT LIST reply for other redoubt processes that run a rolling restart. Writes
 * "another redoubt, anna on bastion2, runs this plan too", or "" if there is none. The first
 * client named own_name is taken to be this process. */
char *roll_peers_text(const struct client_list_reply *client_list, const char *own_name,
		      char out[static ROLL_PEERS_BYTES]);

#endif
