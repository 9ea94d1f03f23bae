/* The doctor: what will bite next. Checklists of those who run Redis in production, judged from what the model knows
 * already. A rule is an entry and a small function in the file of its subject (rules_*.c); the screen, JSON, text and
 * docs/doctor.md come from the entries.
 *
 * A finding is never health: all may be well now. */
#ifndef DOCTOR_DOCTOR_H
#define DOCTOR_DOCTOR_H

#include "model/model.h"

enum finding_severity { FINDING_INFO, FINDING_WARNING, FINDING_CRITICAL };

#define FINDING_TEXT_BYTES    260
#define FINDING_SUBJECT_BYTES 100
#define FINDING_ADVICE_BYTES  512

struct examined;

struct doctor_rule {
	const char *id; /* of the JSON and the configuration: never changes */
	enum finding_severity severity;
	const char *what;   /* in general, for the documentation */
	const char *why;    /* it matters */
	const char *advice; /* what to do: a command to copy, with <node> for one that answers */
	const char *source; /* what says so: a page of the documentation, or a server's function */
	/* One of them: for each master, each node, or the whole. True: it is so, and text says with what figures. */
	bool (*of_group)(const struct examined *e, const struct group *g, char *text);
	bool (*of_node)(const struct examined *e, const struct node *n, char *text);
	bool (*of_all)(const struct examined *e, char *text);
};

/* One for each rule that holds, whatever it is about. */
struct finding {
	const struct doctor_rule *rule;
	size_t order;               /* of the rule, in the documentation */
	uint32_t group_id, node_id; /* the first that it is about; 0: none */
	size_t more;                /* others of which it is true as well */
	char subject[FINDING_SUBJECT_BYTES];
	char text[FINDING_TEXT_BYTES];
	char advice[FINDING_ADVICE_BYTES]; /* the rule's, with an address */
};

#define FINDINGS_MAX 64

struct findings {
	size_t count;
	struct finding items[FINDINGS_MAX]; /* the worst first */
};

/* muted: ids of rules that are not looked at, separated by commas or blanks; or NULL. */
void doctor_examine(const struct model *m, const struct deployment *d, int64_t now_ms,
		    const char *muted, struct findings *out);
bool doctor_has_rule(const char *id, size_t len);
const char *finding_severity_name(enum finding_severity s); /* info warning critical */
/* Of the rules, in the order of the documentation; NULL: there are no more. *subject is what they are about. */
const struct doctor_rule *doctor_rule_at(size_t index, const char **subject);

#endif
