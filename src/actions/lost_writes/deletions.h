/* Decides whether a new master may have run a deletion that found nothing.
 *
 * Such a command is not replicated, but commandstats count it. Every other call leaves one command
 * in the replication stream, so none has missed if the stream has as many commands as there were
 * calls. The server's own deletions, by expiry and eviction, must not pass for those of clients. */
#ifndef LOST_WRITES_DELETIONS_H
#define LOST_WRITES_DELETIONS_H

#include "actions/lost_writes/call_counts.h"
#include "actions/lost_writes/key_rules.h"

/* Things that a write can create, and that a deletion can miss. Used as bits. */
enum item_kind {
	ITEM_KEY = 1,
	ITEM_HASH_FIELD = 2,
	ITEM_SET_MEMBER = 4,
	ITEM_SORTED_MEMBER = 8,
	ITEM_LIST_ELEMENT = 16,
	ITEM_STREAM_ENTRY = 32,
	ITEM_MODULE_PART = 64,
	ITEM_ANY = 127,
};

/* The deleting commands in a part of the replication stream. */
struct stream_deletions {
	struct call_counts all;
	struct call_counts given; /* those of them that gave lost writes back */
};

struct deletion_evidence {
	const struct key_rules *rules;
	/* The new master's counters now, and while it was still a replica. `baseline` may be NULL. */
	const struct call_sample *now, *baseline;
	/* The stream from the baseline to the promotion. Replicated commands count as calls too. */
	const struct call_counts *before;
	const struct stream_deletions *after; /* the stream from the promotion to `now` */
	const struct call_counts *own; /* what this process's give-backs added to the counters */
};

struct deletion_doubt {
	unsigned kinds; /* bits of enum item_kind that a deletion may have missed */
	char why[120];  /* continues "the new master" */
};

/* True if calls of the command matter to deletions_judge. */
bool deletions_count_command(const struct key_rules *rules, const char *name);
struct deletion_doubt deletions_judge(const struct deletion_evidence *e);
/* Returns the doubt for missing evidence. */
struct deletion_doubt deletions_unknown(const char *why);

#endif
