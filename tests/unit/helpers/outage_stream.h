/*
 * Gives the rig's servers (outage_rig.h) what the keeping of lost writes needs.
 *
 * outage_stream.c has the bytes behind the replication offsets, the backlog and PSYNC.
 * outage_keys.c has the commands of a give-back: WATCH, transactions and the probes of keys. Keys
 * have no values; the transcript shows what a server executes, and tests/differential checks values.
 */
#ifndef TESTS_OUTAGE_STREAM_H
#define TESTS_OUTAGE_STREAM_H

#include "outage_rig.h"

struct streams {
	int backlog_bytes;                /* 1 MB at first */
	const char *info[OUTAGE_MEMBERS]; /* in place of rig_server.info */
	bool is_stalled[OUTAGE_MEMBERS];  /* it sends its readers nothing */
	void (*on_tick)(void);            /* in place of rig.on_tick */
	void (*before_exec)(void);        /* a client's last chance to abort a transaction */
	bool drops_exec_reply;            /* once: the connection closes after a transaction */
	int transactions;                 /* that were executed */
};

extern struct streams streams;

/* Call after rig_start or rig_next. */
void streams_start(void);
void streams_free(void);
/* A client of that master runs commands such as "SET a 1|SELECT 2|DEL b". */
void client_write(int server, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* A client sets that many keys, which start with `prefix`, to values of that length. */
void client_write_many(int server, const char *prefix, int count, int value_bytes);

/* The commands of a give-back that match the pattern (fnmatch) get this reply, in RESP without its
 * last line break. An error prevents the command from being queued. NULL ends the rule. */
void keys_reply(const char *pattern, const char *reply);
/* A matching command is queued, but fails with this reply in the transaction. */
void keys_fail_in_exec(const char *pattern, const char *reply);

/* --- between the two files -------------------------------------------------------------------- */

void keys_reset(void);
bool keys_serve(struct rig_command *c);
/* Aborts the transactions that watch this key. */
void keys_touch(int server, int db, const char *key);

#endif
