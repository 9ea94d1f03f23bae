/* Finds the keys that a replicated write reads or changes, with their databases. */
#ifndef LOST_WRITES_FOOTPRINT_H
#define LOST_WRITES_FOOTPRINT_H

#include "lost_writes/key_rules.h"

enum footprint_kind {
	FOOTPRINT_KEYS,       /* exactly these keys */
	FOOTPRINT_INDIRECT,   /* changes these keys, and reads others that it does not name */
	FOOTPRINT_ALL_ARGS,   /* the keys are not known, so every argument is listed as one */
	FOOTPRINT_NONE,       /* changes no key, like FUNCTION LOAD */
	FOOTPRINT_DATABASES,  /* changes all keys of these databases; the names are empty */
	FOOTPRINT_EVERYTHING, /* may change any key: FLUSHALL, or a script replicated verbatim */
};

struct key_ref {
	int db;
	struct command_arg name;
};

/* Initialize with zeros. One footprint can be reused for many writes. */
struct footprint {
	enum footprint_kind kind;
	struct key_ref *keys; /* in the order of the arguments; the source of a MOVE comes first */
	size_t count, room;
	size_t *indexes;
	size_t index_room;
};

void footprint_find(struct footprint *f, const struct key_rules *rules,
		    const struct buffered_write *w);
void footprint_done(struct footprint *f);

#endif
