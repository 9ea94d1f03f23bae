/* Invariants between all outputs at any moment. A check reports a violation with contradict. */
#ifndef TESTS_OUTPUT_RULES_H
#define TESTS_OUTPUT_RULES_H

#include "moment.h"

struct output_rule {
	const char *name;
	void (*check)(const struct moment *);
};

/* Each ends with a rule without a name. */
extern const struct output_rule rules_of_health[], rules_of_failovers[], rules_of_sentences[],
    rules_of_events[], rules_of_dialogs[], rules_of_advice[];

#endif
