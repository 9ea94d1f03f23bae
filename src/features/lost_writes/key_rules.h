/* Finds the keys that a replicated write reads or changes, using the server's reply to COMMAND. */
#ifndef LOST_WRITES_KEY_RULES_H
#define LOST_WRITES_KEY_RULES_H

#include "features/lost_writes/write_buffer.h"
#include "io/redis/reply.h"

struct key_rules;

/* Parses the reply to COMMAND or COMMAND INFO. Returns NULL if the reply is invalid. */
struct key_rules *key_rules_new(const struct reply *command);
void key_rules_free(struct key_rules *r); /* accepts NULL */

enum keys_known {
	KEYS_KNOWN,   /* the command has at least one key */
	KEYS_NONE,    /* affects all keys or none: FLUSHALL, SWAPDB, FUNCTION */
	KEYS_UNKNOWN, /* only the server knows the keys, or some are not named */
};
/* Finds the key arguments of a write, and stores up to `max` of their argv indexes in `keys`. Sets
 * *count to the total number of keys, which is less than argc. */
enum keys_known key_rules_find(const struct key_rules *r, const struct buffered_write *w,
			       size_t *keys, size_t max, size_t *count);

/* Returns the number of known commands. Each command has an index below it (key_rules_number). */
size_t key_rules_count(const struct key_rules *r);
/* Returns the command's number, or SIZE_MAX if COMMAND did not list it. */
size_t key_rules_number(const struct key_rules *r, const struct buffered_write *w);
const char *key_rules_name(const struct key_rules *r, size_t number); /* "zadd", "xgroup|create" */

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
