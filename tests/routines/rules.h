/*
 * What the screen may say, and what it must say.
 *
 * Patterns are extended regular expressions. They match text in lower case with single spaces, in
 * which a server is "@", a duration "#", and a lower bound of a duration ">#".
 */
#ifndef ROUTINES_RULES_H
#define ROUTINES_RULES_H

#include "truth.h"

#define TRAIL_MS (2000 + SAMPLE_MS) /* the screen may trail by two polls */

/* With limited access, by the period in which peers query each other, too. */
#define PEERS_TRAIL_MS (10000 + TRAIL_MS)

/*
 * The header's counts, the status line before and after "to do:", the other rows outside the event
 * log, the sentences of snapshot.h, and the dialogs of f and c.
 */
enum scope {
	IN_HEADER = 1,
	IN_STATUS = 2,
	IN_ORDER = 4,
	IN_PANES = 8,
	IN_FACTS = 16,
	IN_PLAN = 32,
	IN_DIALOG = 64
};

/* One match of a pattern. */
struct claim {
	const struct rule *rule;
	int server;          /* the first in the match, or else the master in its dialog */
	int64_t duration_ms; /* the last in the match */
	bool is_lower_bound, is_upper_bound;
	int64_t now_ms;
};

typedef bool condition(const struct true_state *state, const struct claim *claim);

struct rule {
	const char *violation;
	unsigned scopes;
	const char *pattern;
	/* A match is false unless this held at some moment of the last TRAIL_MS. */
	condition *is_true;
	const char *unless; /* a pattern that exempts the text */
	/* Once this has held for within_ms, some rule with this violation must match. */
	condition *is_due;
	int within_ms;
	const char *kind; /* "calm", "harm", "loss" or "layout"; else the scope decides */
};

extern const struct rule rules[];
extern const size_t rule_count;

#endif
