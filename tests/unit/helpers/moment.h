/* One moment of a recording: what each output says then, and whom it may be about. */
#ifndef TESTS_MOMENT_H
#define TESTS_MOMENT_H

#include <jansson.h>

#include "model/model.h"

#define STATEMENT_TEXT 600
#define STATEMENTS_MAX 3000

struct statement {
	const char *output;     /* "headline" */
	char about[NAME_BYTES]; /* a server's address; "": the whole deployment */
	const char *health; /* "warning": of that server, or of the whole; "": it does not say */
	int64_t age_ms;     /* told apart from the words; FACT_UNKNOWN: not */
	char text[STATEMENT_TEXT];
};

/* One deployment at one moment. */
struct moment {
	char recording[64]; /* "drills" */
	int64_t after_ms;   /* its begin */
	const json_t *deployment, *alerts, *nodes;
	const char *metrics;
	const struct event_log *log;
	const struct model *model; /* this and the next three are for rules that open dialogs */
	uint32_t deployment_id;
	int64_t now_ms;
	struct screen *screen;
	struct statement said[STATEMENTS_MAX];
	size_t count;
};

/* A name that is not there, or null, is "". */
const char *json_word(const json_t *object, const char *name);
/* A master as the JSON lists it: of Sentinels or a plain set, else a cluster's shard. NULL after the last. */
const json_t *master_at(const struct moment *m, size_t index);
const char *master_addr(const json_t *master);
const char *master_name(const json_t *master);
/* Its address where there is one; "": there are several, or none. */
const char *only_master(const struct moment *m);
/* "up", "down"; "" when it is not listed. */
const char *server_status(const struct moment *m, const char *addr);
bool server_is_up(const struct moment *m, const char *addr);
/* The address of the server that the text names first; "": none. */
const char *server_named(const struct moment *m, const char *text);
/* The same, but not one that is only the reason: "no automatic failover: 127.0.0.1:6381 cannot be promoted". */
const char *server_meant(const struct moment *m, const char *text);
/* Where the text has that address, and not as the begin of a longer one; NULL: nowhere. */
const char *find_server(const char *text, const char *addr);

/* Adds a statement, to which the caller may add a health and an age. */
struct statement *say(struct moment *m, const char *output, const char *about, const char *text);
/* The first one of that output; NULL: it says nothing. */
const struct statement *said_by(const struct moment *m, const char *output);
/* Calls take for each line of an output, without its end and the border of a screen. */
typedef void take_line(struct moment *m, const char *output, const char *line);
void each_line(struct moment *m, const char *output, const char *text, take_line *take);

#endif
