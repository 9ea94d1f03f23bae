/* What a master's slow log tells: which calls were long, when, and whose they were. */
#ifndef MODEL_LOAD_LOG_H
#define MODEL_LOAD_LOG_H

#include "model/load.h"

/* Takes in the answer to ASK_SLOW_LOG or ASK_LARGE_REPLIES, or that there is none. */
void load_log_answer(const struct model *m, const struct observation *obs, struct node *n);
/* Returns the log that this question asks for; it is empty while nothing was asked. l may be NULL. */
const struct load_log *load_log_of(const struct load *l, enum question q);
/* True if the last answer is so old. After a refusal that is ten minutes. */
bool load_log_is_older(const struct load_log *log, int64_t now_ms, int64_t ms);

/* Whose some calls were. The pointers lead into the log. */
struct blame {
	size_t calls, clients;
	int64_t longest; /* the largest amount */
	const struct slow_call
	    *client; /* the newest call of a client that sent three quarters; or NULL */
	const struct slow_call
	    *key; /* the newest call with a key that three quarters have; or NULL */
};
/* Of the calls of that command (NULL: of any) since then. */
void load_blame(const struct load_log *log, const char *command, int64_t from_ms,
		struct blame *out);
/* Writes the client's name, else its host. */
char *slow_call_client(const struct slow_call *c, char out[static SLOW_ADDR_BYTES]);

/* The calls of one command that went on until the log was read. */
struct logged_run {
	struct load_span span; /* of the last ten seconds: its time and its command, no counters */
	int64_t began_ms;
	bool begin_is_logged; /* else the log has forgotten older calls */
};
/* False: the log shows no such calls, or is not of now. */
bool load_logged_run(const struct load *l, int64_t now_ms, struct logged_run *out);

#endif
