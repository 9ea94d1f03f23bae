/* Derives the state of one server, without text. group_state.h has the answers about its group. */
#ifndef STATE_SERVER_STATE_H
#define STATE_SERVER_STATE_H

#include "model/phase.h"

enum state_source {
	SOURCE_NONE,
	SOURCE_DIRECT, /* its current reply, or a refused connection */
	SOURCE_MEMORY, /* its last reply explains its silence */
	SOURCE_PEERS,
};

enum write_state { WRITES_UNKNOWN, WRITES_YES, WRITES_NO };

struct server_state {
	enum role role;
	enum server_phase phase;
	enum write_state writes;
	enum state_source source;
	int64_t reported_ms; /* SOURCE_PEERS: when they learnt it; 0: unknown */
};

struct server_state server_state_of(const struct model *m, const struct node *n);
const char *server_phase_name(enum server_phase phase);

/* --- single facts, cheaper than server_state_of; n may be NULL --- */

/* Its own role while it responds, else the role that it has in its group. */
enum role node_role(const struct model *m, const struct node *n);
/*
 * True for a standalone target that has never answered, and that no replica names as its master.
 * It has a group of its own, but its role is unknown.
 */
bool server_is_presumed_master(const struct model *m, const struct node *n);
/* True if the operator says that such a target is off. It is missing, but proves no outage. */
bool server_is_down_without_role(const struct model *m, const struct node *n);
/* These hold only while the server responds. A master that still loads is not acting as one. */
bool server_is_loading(const struct node *n);
bool server_acts_as_master(const struct node *n);
bool server_is_replica(const struct node *n);
bool server_is_linked(const struct node *n);
bool server_is_unlinked(const struct node *n);
/* True during a replica's flush or last save, or a load or transfer that lasts long enough to be measured. */
bool server_has_progress(const struct model *m, const struct node *n);
/* These use the last reply, even if the server no longer responds. */
enum role server_last_role(const struct node *n);
bool server_was_linked(const struct node *n);
bool server_was_unlinked(const struct node *n);
bool server_was_loading(const struct node *n);

#endif
