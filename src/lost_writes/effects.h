/* Classifies replicated writes by what they do to the expiry of keys and hash fields.
 *
 * Servers replicate only writes that had an effect, and rewrite every form of expiry as an absolute
 * time. */
#ifndef LOST_WRITES_EFFECTS_H
#define LOST_WRITES_EFFECTS_H

#include "lost_writes/write_buffer.h"

enum key_effect {
	EFFECT_OTHER,    /* keeps or removes the key's expiry, for example by emptying a list */
	EFFECT_KEEPS,    /* keeps the key and its expiry */
	EFFECT_REPLACES, /* sets a value and its expiry, if any */
	EFFECT_DELETES,
	EFFECT_EXPIRES, /* PEXPIREAT */
	EFFECT_PERSISTS,
	EFFECT_MOVES, /* the second key gets the value and the expiry of the first */
	EFFECT_COPIES,
};

enum field_effect {
	FIELDS_NONE,    /* not a hash command */
	FIELDS_REPLACE, /* sets values and their expiry, if any */
	FIELDS_UPDATE,  /* sets values, and keeps their expiry */
	FIELDS_DELETE,
	FIELDS_EXPIRE,
	FIELDS_PERSIST,
};

enum expiry_condition { IF_NO_EXPIRY = 1, IF_EXPIRY = 2, IF_LATER = 4, IF_EARLIER = 8 };

struct effects {
	enum key_effect key;
	enum field_effect fields;
	size_t time_at; /* index of the argument with the expiry time; 0: there is none */
	int64_t time_ms;
	size_t first_field, field_count, field_step;
	unsigned conditions;   /* for FIELDS_EXPIRE: bits of enum expiry_condition */
	bool is_conditional;   /* a replacement that depends on the previous value */
	bool grows_string;     /* fails if the result exceeds proto-max-bulk-len */
	bool restores_fields;  /* RESTORE of a hash whose fields expire */
	int64_t restored_ms;   /* when the first of those fields expires; 0: unknown */
	size_t idmp_at, id_at; /* for XADD: indexes of IDMP and the entry id; 0: no IDMP */
	size_t limit_at;       /* for XADD and XTRIM: index of LIMIT; 0: there is none */
	bool is_for_replicas;  /* no client command has the same effect */
	bool is_void;          /* it changed nothing, and must not be repeated */
	bool is_malformed;     /* its expiry could not be read */
};

struct effects effects_of(const struct buffered_write *w);

#endif
