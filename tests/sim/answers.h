/* What a server says to each command, as RESP2. */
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
void answer_sentinel_master(struct buf *out, const struct server *s, const struct set *set);
void answer_sentinel_replicas(struct buf *out, const struct server *s, const struct set *set);
void answer_sentinel_peers(struct buf *out, const struct server *s, const struct set *set);

/* The whole: looks the command up. */
struct command {
	size_t count;
	const char *words[8]; /* the rest is not looked at */
};
void answer_command(struct client *c, struct server *s, const struct command *command);

/* clients.c */

void client_reply(struct client *c, const struct buf *bytes);
void client_subscribe(struct client *c, const char *pattern);
/* To all who listen at that server. */
void server_publish(struct server *s, const char *channel, const char *text);
bool server_listen(struct server *s);
/* All bytes that went to clients. */
int64_t clients_sent(void);
/* It refuses connections from now on, or only answers no more. */
void server_close(struct server *s);
void server_pause(struct server *s, bool paused);

#endif
