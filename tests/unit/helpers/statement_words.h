/* Parses redoubt's messages, for tests that compare them. */
#ifndef TESTS_STATEMENT_WORDS_H
#define TESTS_STATEMENT_WORDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Case-insensitive search; `phrases` is NULL-terminated. */
bool has_one_of(const char *text, const char *const *phrases);
/* True if the texts are equal except for numbers and their units. */
bool same_but_numbers(const char *a, const char *b);
/* "8 s", "1 m 35 s" */
bool duration_at(const char *text, int64_t *ms);
/* Parses an outage's duration: "down 5 s", "NO MASTER  for 1 m 5 s". Ignores broken replication
 * links and failure reports by peers. */
bool outage_in(const char *text, int64_t *ms);

/* Whether a text claims that an automatic failover is possible. */
enum claim { CLAIMS_NOTHING, CLAIMS_FAILOVER, DENIES_FAILOVER };
enum claim claim_in(const char *text);
/* Returns a bit per obstacle named after the word "failover": too few votes, disagreement, no
 * candidate. */
unsigned obstacles_in(const char *text);

/* "1 of 3 Sentinels up", "2 of 3 Sentinels are down" */
bool sentinels_up_in(const char *text, int *up);

/* Copies the text without "(+2 more)", spaces, punctuation and the NULL-terminated `names`. */
void copy_normalized(char *out, size_t size, const char *text, const char *const *names);

#endif
