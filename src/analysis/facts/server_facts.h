/*
 * Facts about a server that an operator may have been paged for, but that are no fault: a full
 * cache evicts all day. Screens show them without a verdict. They never change the health, an
 * alert or a metric.
 */
#ifndef FACTS_SERVER_FACTS_H
#define FACTS_SERVER_FACTS_H

#include "analysis/health/problem_format.h"

/* The most important first. */
enum server_fact_kind {
	SERVER_FACT_CONNECTIONS, /* it is near maxclients */
	SERVER_FACT_REFUSED,     /* it has refused connections */
	SERVER_FACT_FULL_RESYNCS,
	SERVER_FACT_RECONNECTS, /* of a master's replicas */
	SERVER_FACT_SLOW_CALLS,
	SERVER_FACT_SHARED_HISTORY, /* with another master */
	SERVER_FACT_ERRORS,         /* a Sentinel refuses requests */
	SERVER_FACT_EVICTIONS,
	SERVER_FACT_NEVER_PROMOTED,
	SERVER_FACT_NO_DATA_NODE, /* on a Sentinel's host, unlike on the others' */
	SERVER_FACT_KINDS
};

/* What is known of a fact's time. Of two facts, the one with the lower value is more important. */
enum server_fact_time {
	SERVER_FACT_CURRENT,  /* it is happening, or has just happened */
	SERVER_FACT_UNDATED,  /* a counter has it, since the server's start */
	SERVER_FACT_STANDING, /* it may well be intended */
};

struct server_fact {
	enum server_fact_kind kind;
	enum server_fact_time time;
	const struct node *node;
	int64_t count; /* connections, keys, calls, resyncs or requests; a rate is per minute */
	int64_t ms;    /* the age of the last refusal, the period of a count, or the longest call */
	const char *command;            /* of slow calls; points into the model */
	const struct slow_call *client; /* a call of the client that made most of them, or NULL */
	int64_t replica_limit;          /* of evictions: a replica's larger maxmemory, or 0 */
};

struct server_facts {
	struct server_fact items[SERVER_FACT_KINDS]; /* the most important first */
	size_t count;
};

/* Finds the facts of n. A server that does not respond has none. */
void server_facts_of(const struct model *m, const struct node *n, int64_t now_ms,
		     struct server_facts *out);
bool server_facts_include(const struct server_facts *facts, enum server_fact_kind kind);
/* Finds the deployment's most important fact that is still news. Returns false if there is none. */
bool server_fact_leading(const struct model *m, const struct deployment *d, int64_t now_ms,
			 struct server_fact *out);
/* True if clients probably notice the fact now. */
bool server_fact_is_urgent(const struct server_fact *f);

/* Writes the fact for its server's row: "evicts 500 keys/s". Returns out. */
char *server_fact_text(const struct format_ctx *s, const struct server_fact *f,
		       char out[static SENTENCE_BYTES]);
/* The same as a sentence: "redis-1 evicts 500 keys/s". */
char *server_fact_sentence(const struct format_ctx *s, const struct server_fact *f,
			   char out[static SENTENCE_BYTES]);
/* Writes what the fact means, or where its cause can be found. */
char *server_fact_explanation(const struct server_fact *f, char out[static SENTENCE_BYTES]);

#endif
