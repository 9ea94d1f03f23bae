/* Classifies replicated writes by what they do to the expiry of keys and hash fields.
 *
 * Servers replicate only writes that had an effect, and rewrite every form of expiry as an absolute
 * time. */
#ifndef LOST_WRITES_EFFECTS_H
#define LOST_WRITES_EFFECTS_H

#include "features/lost_writes/write_buffer.h"

enum key_effect {
	EFFECT_OTHER,    /* keeps or removes the key's expiry, for example by emptying a list */
	EFFECT_KEEPS,    /* keeps the key and its expiry */
	EFFECT_REPLACES, /* overwrites the key's value and its expiry */
	EFFECT_DELETES,
	EFFECT_EXPIRES, /* sets the key's expiry: PEXPIREAT */
	EFFECT_PERSISTS,
	EFFECT_MOVES, /* the second key gets the value and the expiry of the first */
	EFFECT_COPIES,
};

enum field_effect {
	FIELDS_NONE,    /* not a hash command */
	FIELDS_REPLACE, /* overwrites hash fields and their expiry */
	FIELDS_UPDATE,  /* changes hash fields, and keeps their expiry */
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
	unsigned conditions; /* for FIELDS_EXPIRE: bits of enum expiry_condition */
	/* Whether the write overwrites depends on the previous value. */
	bool is_conditional;
	/* The write can grow a string, and fails if the result exceeds proto-max-bulk-len. */
	bool grows_string;
	bool ignores_type;    /* the write succeeds on any type, and leaves the value alone */
	bool restores_fields; /* the write is a RESTORE of a hash with expiring fields */
	int64_t restored_ms;  /* earliest expiry time of a restored hash field; 0: unknown */
	/* For XADD, the argv indexes of the IDMP option and of the entry id. 0: no IDMP option. */
	size_t idmp_at, id_at;
	/* For XADD and XTRIM, the argv index of the LIMIT option; 0: no LIMIT. */
	size_t limit_at;
	/* Only a replica accepts the write; no client command has the same effect. */
	bool is_for_replicas;
	bool is_void;      /* the write changed nothing, and must not be repeated */
	bool is_malformed; /* the write's expiry cannot be parsed or deferred */
};

struct effects effects_of(const struct buffered_write *w);

#endif
