/* What redoubt's sentences mean, for tests that compare them. */
#ifndef TESTS_STATEMENT_WORDS_H
#define TESTS_STATEMENT_WORDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* phrases: NULL at the end; capitals do not matter. */
bool has_one_of(const char *text, const char *const *phrases);
/* Numbers, with their units, may differ. */
bool same_but_numbers(const char *a, const char *b);
/* "8 s", "1 m 35 s" */
bool duration_at(const char *text, int64_t *ms);
/* For how long something is away: "down 5 s", "NO MASTER  for 1 m 5 s". Not that its link is down, nor that others call
 * it down. */
bool outage_in(const char *text, int64_t *ms);

/* Whether a replica would take over by itself. */
enum claim { CLAIMS_NOTHING, CLAIMS_FAILOVER, DENIES_FAILOVER };
enum claim claim_in(const char *text);
/* Bits for what stands in the way of a failover, as it is said behind that word: votes, no agreement, nobody to promote. */
unsigned obstacles_in(const char *text);

/* "1 of 3 Sentinels up", "2 of 3 Sentinels are down" */
bool sentinels_up_in(const char *text, int *up);

/* Without what may differ between outputs: "(+2 more)", names, spaces and punctuation. names: NULL at the end. */
void copy_plain(char *out, size_t size, const char *text, const char *const *names);

#endif
