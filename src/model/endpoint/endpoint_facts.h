/* The observation ASK_ENDPOINT: the result of one new connection to a client endpoint. */
#ifndef ENDPOINT_ENDPOINT_FACTS_H
#define ENDPOINT_ENDPOINT_FACTS_H

#include "model/facts.h"

/* Recordings store the numbers: do not reorder them. */
enum sample_kind {
	SAMPLE_NONE,    /* no connection yet: the observation only declares the endpoint */
	SAMPLE_SERVER,  /* a server answered INFO */
	SAMPLE_FAILED,  /* no connection, or no reply */
	SAMPLE_NO_INFO, /* the peer answers PING or AUTH, but does not support INFO */
	SAMPLE_DENIED,  /* redoubt's credentials or TLS settings do not work there */
	SAMPLE_BUSY,    /* the server refuses INFO temporarily */
	SAMPLE_KINDS
};

struct endpoint_spec {
	struct endpoint addr;
	uint32_t profile;
	char master[MASTER_NAME_BYTES]; /* the Sentinels' name of its master; "": not configured */
	bool is_target;                 /* only a target, so applications may not use it */
};

/* The observation's text is the reason for a failure. */
struct endpoint_facts {
	struct endpoint_spec spec;
	enum sample_kind kind;
	/* For SAMPLE_SERVER: */
	char run_id[ID_BYTES];
	enum role role;
	enum server_mode mode;
	int64_t uptime_s;
};

#endif
