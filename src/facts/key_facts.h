/* Whole names of keys, as a server told them to an action. They are users' data: they may stand in the lines of an open sheet,
 * and nowhere else. */
#ifndef FACTS_KEY_FACTS_H
#define FACTS_KEY_FACTS_H

#include "facts/facts.h"

#define HOT_KEYS_MAX  10
#define HOT_KEY_BYTES 160

/* Figures that the server does not tell are FACT_UNKNOWN. */
struct hot_key {
	char name[HOT_KEY_BYTES]; /* cleaned */
	int64_t cpu_us, bytes;    /* Redis */
	int64_t per_second;       /* Valkey */
};

/* HOTKEYS GET. */
struct hot_keys_facts {
	bool has_session, is_active; /* Redis: one was started and not reset; it still runs */
	int64_t started_wall_ms, duration_ms;
	int64_t all_us, all_bytes; /* of all commands in that time */
	struct hot_key items[HOT_KEYS_MAX];
	size_t count;
};

#endif
