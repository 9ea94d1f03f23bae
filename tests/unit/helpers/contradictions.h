/* Collects contradictions between outputs, without duplicates per rule and recording. */
#ifndef TESTS_CONTRADICTIONS_H
#define TESTS_CONTRADICTIONS_H

#include "moment.h"

/* Sets the rule for later calls of contradict. The string is not copied. */
void contradictions_of(const char *rule);
/* Records a contradiction, given the name and text of both outputs. */
void contradict(const struct moment *m, const char *one, const char *one_text, const char *other,
		const char *other_text);
void contradict_each_other(const struct moment *m, const struct statement *a,
			   const struct statement *b);
/* Prints a rule's contradictions, and returns their number. */
size_t contradictions_print(const char *rule);

#endif
