/* How often a server has run each command, or how often each occurs in a replication stream. */
#ifndef LOST_WRITES_CALL_COUNTS_H
#define LOST_WRITES_CALL_COUNTS_H

#include "actions/lost_writes/write_buffer.h"
#include "model/facts.h"

#define CALL_NAME_BYTES   48
#define CALL_REQUEST_ARGS 5

struct call_count {
	char name[CALL_NAME_BYTES]; /* in lower case, as in commandstats: "del", "xgroup|destroy" */
	int64_t calls;
};

/* Initialize with zeros. */
struct call_counts {
	struct call_count *items;
	size_t count, room;
	/* Deletions that the server made by itself. They look like DEL or HDEL in its stream. */
	int64_t expired_keys, expired_fields;
};

/* A server's counters, and its replication offset at the same instant. */
struct call_sample {
	struct call_counts counts;
	char run_id[ID_BYTES], replid[ID_BYTES];
	int64_t offset;
	bool is_replica;
	bool has_changed_role; /* the counters include a successful REPLICAOF */
};

int64_t call_counts_of(const struct call_counts *c, const char *name);
void call_counts_add(struct call_counts *c, const char *name, int64_t calls);
/* Adds all counts of `more`, multiplied by `factor`. */
void call_counts_merge(struct call_counts *c, const struct call_counts *more, int factor);
void call_counts_done(struct call_counts *c);

/* Writes the INFO command for a sample, and returns its number of arguments. Before Redis 7.0, INFO
 * takes only one section. */
size_t call_sample_request(bool takes_sections, struct command_arg argv[static CALL_REQUEST_ARGS]);
/* Parses the reply to that command. Returns false if it has no valid commandstats or no offset.
 * Free out->counts in either case. */
bool call_sample_parse(struct call_sample *out, const char *text, size_t len);

#endif
