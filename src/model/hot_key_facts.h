/*
 * Holds the hot keys that a server reports in reply to HOTKEYS GET. Complete key names are user
 * data: they may appear in an open dialog and nowhere else.
 */
#ifndef MODEL_HOT_KEY_FACTS_H
#define MODEL_HOT_KEY_FACTS_H

#include "model/facts.h"

#define HOT_KEYS_MAX  10
#define HOT_KEY_BYTES 160

/* One hot key and its load. A value that the server does not report is FACT_UNKNOWN. */
struct hot_key {
	char name[HOT_KEY_BYTES]; /* the key's name, sanitized for display */
	int64_t cpu_us, bytes;    /* CPU time and network bytes spent on the key; Redis only */
	int64_t per_second;       /* accesses to the key per second; Valkey only */
};

/* The reply to HOTKEYS GET. */
struct hot_keys_facts {
	/*
	 * has_session is true if key tracking was started and has not been reset. is_active is true
	 * while the tracking runs. Redis only.
	 */
	bool has_session, is_active;
	int64_t started_wall_ms, duration_ms;
	/* CPU time and network bytes of all commands while keys were tracked */
	int64_t all_us, all_bytes;
	struct hot_key items[HOT_KEYS_MAX];
	size_t count;
};

#endif
