/* Finds the keys that a replicated write reads or changes, with their databases. */
#ifndef LOST_WRITES_FOOTPRINT_H
#define LOST_WRITES_FOOTPRINT_H

#include "features/lost_writes/key_rules.h"

enum footprint_kind {
	FOOTPRINT_KEYS, /* the write uses exactly the keys in footprint.keys */
	/* The write changes the keys in footprint.keys, and reads keys that it does not name. */
	FOOTPRINT_INDIRECT,
	FOOTPRINT_ALL_ARGS, /* the keys are not known, so every argument is listed as one */
	FOOTPRINT_NONE,     /* changes no key, like FUNCTION LOAD */
	/* The write changes whole databases; footprint.keys lists them, with empty key names. */
	FOOTPRINT_DATABASES,
	FOOTPRINT_EVERYTHING, /* may change any key: FLUSHALL, or a script replicated verbatim */
};

struct key_ref {
	int db;
	struct command_arg name;
};

/* The keys that one write reads or changes. Initialize with zeros; can be reused for many
 * writes. */
struct footprint {
	enum footprint_kind kind;
	/* The write's keys, in argument order; for MOVE, the source comes first. */
	struct key_ref *keys;
	size_t count, room;
	size_t *indexes;
	size_t index_room;
};

void footprint_find(struct footprint *f, const struct key_rules *rules,
		    const struct buffered_write *w);
void footprint_done(struct footprint *f);

#endif
