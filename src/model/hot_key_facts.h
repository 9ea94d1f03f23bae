/*
 * Holds the hot keys that a server reports to an action. Complete key names are user data: they may
 * appear in an open dialog and nowhere else.
 */
#ifndef MODEL_HOT_KEY_FACTS_H
#define MODEL_HOT_KEY_FACTS_H

#include "model/facts.h"

#define HOT_KEYS_MAX  10
#define HOT_KEY_BYTES 160

/* A figure that the server does not report is FACT_UNKNOWN. */
struct hot_key {
	char name[HOT_KEY_BYTES]; /* sanitized */
	int64_t cpu_us, bytes;    /* Redis */
	int64_t per_second;       /* Valkey */
};

/* The reply to HOTKEYS GET. */
struct hot_keys_facts {
	/* Redis only. has_session: tracking was started and not reset. is_active: it still runs. */
	bool has_session, is_active;
	int64_t started_wall_ms, duration_ms;
	int64_t all_us, all_bytes; /* totals of all commands during duration_ms */
	struct hot_key items[HOT_KEYS_MAX];
	size_t count;
};

#endif
