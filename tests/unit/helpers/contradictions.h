/* Outputs that contradict each other, each pair of sentences once for a rule and a recording. */
#ifndef TESTS_CONTRADICTIONS_H
#define TESTS_CONTRADICTIONS_H

#include "moment.h"

/* The rule that what follows breaks; the string has to last. */
void contradictions_of(const char *rule);
/* Two outputs by name, and what each of them says. */
void contradict(const struct moment *m, const char *one, const char *one_text, const char *other,
		const char *other_text);
void contradict_each_other(const struct moment *m, const struct statement *a,
			   const struct statement *b);
/* Prints those of a rule. Returns how many there are. */
size_t contradictions_print(const char *rule);

#endif
