/* Builds CLIENT LIST replies and applies them to a model. */
#ifndef TESTS_CLIENT_LINES_H
#define TESTS_CLIENT_LINES_H

#include "model/clients/clients.h"
#include "observe.h"
#include "io/redis/applications.h"
#include "io/redis/client_list_parse.h"
#include "io/redis/parse.h"

#define BUSY_WITH(kind)                                                                            \
	"BUSY Redis is busy running a script. You can only call " kind " KILL or SHUTDOWN NOSAVE."

/* Appends count connections from 10.0.0.7, whose ports are their ids. more: fields that replace the
 * usual ones. */
static inline void add_clients(struct buf *list, int first_id, int count, const char *name,
			       const char *more)
{
	for (int id = first_id; id < first_id + count; id++)
		buf_addf(list,
			 "id=%d addr=10.0.0.7:%d name=%s age=50 idle=0 flags=N sub=0 psub=0 omem=0 "
			 "cmd=get user=default %s\n",
			 id, id, name, more);
}

static inline void apply_text_reply(struct world *w, int port, enum question q, const char *arg,
				    enum reply_type type, const char *text)
{
	const struct reply reply = {.type = type, .str = text, .len = strlen(text)};
	struct observation o = observe(w, q, id_at(w, port));
	struct parser *parser = parser_new();

	o.arg = arg;
	parse_reply(parser, &reply, &o);
	apply(w, &o);
	parser_free(parser);
}

/* Applies `list` as the node's CLIENT LIST reply, and frees it. */
static inline void apply_client_list(struct world *w, int port, const char *arg, struct buf *list)
{
	struct client_list_reply parsed;
	struct buf summary = BUF_INIT;

	client_list_parse_all(&parsed, NULL, buf_str(list), list->len);
	applications_summarize(&summary, &parsed);
	apply_text_reply(w, port, ASK_APPLICATIONS, arg, REPLY_STRING, buf_str(&summary));
	client_list_done(&parsed);
	buf_free(&summary);
	buf_free(list);
}

#endif
