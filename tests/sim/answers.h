/* The simulated servers' replies, in RESP2. */
#ifndef SIM_ANSWERS_H
#define SIM_ANSWERS_H

#include "world.h"

struct command;

void answer_text(struct buf *out, const char *text, size_t len);
void answer_string(struct buf *out, const char *text);
void answer_error(struct buf *out, const char *text);

void answer_info(struct buf *out, const struct server *s, const struct command *command);

void answer_cluster_info(struct buf *out, const struct server *s);
void answer_cluster_nodes(struct buf *out, const struct server *s);

void answer_sentinel_masters(struct buf *out, const struct server *s);
void answer_sentinel_master(struct buf *out, const struct server *s, const struct group *group);
void answer_sentinel_replicas(struct buf *out, const struct server *s, const struct group *group);
void answer_sentinel_peers(struct buf *out, const struct server *s, const struct group *group);

/* A parsed command, which answer_command dispatches. */
struct command {
	size_t count;
	const char *words[8]; /* further arguments are ignored */
};
void answer_command(struct client *c, struct server *s, const struct command *command);

/* clients.c */

void client_reply(struct client *c, const struct buf *bytes);
void client_subscribe(struct client *c, const char *pattern);
/* Publishes to all subscribers of the server. */
void server_publish(struct server *s, const char *channel, const char *text);
bool server_listen(struct server *s);
/* All bytes that went to clients. */
int64_t clients_sent(void);
int64_t clients_commands(void); /* the number received */
/* A closed server refuses connections; a paused server keeps them but does not reply. */
void server_close(struct server *s);
void server_pause(struct server *s, bool paused);

#endif
