#include "config.h"

#include "contradictions.h"

#include <stdio.h>
#include <string.h>

#include "statement_words.h"

#define CONTRADICTIONS_MAX 400

/* Contradictions that differ only in their numbers share one entry. */
struct contradiction {
	const char *rule;
	char recording[64];
	int64_t after_ms; /* when it was seen first */
	size_t moments;
	char one[STATEMENT_TEXT + 80], other[STATEMENT_TEXT + 80];
};

static struct contradiction found[CONTRADICTIONS_MAX];
static size_t found_count;
static const char *current_rule;

void contradictions_of(const char *rule)
{
	current_rule = rule;
}

static struct contradiction *find_duplicate(const struct contradiction *c)
{
	for (size_t i = 0; i < found_count; i++)
		if (found[i].rule == c->rule && strcmp(found[i].recording, c->recording) == 0 &&
		    same_but_numbers(found[i].one, c->one) &&
		    same_but_numbers(found[i].other, c->other))
			return &found[i];
	return NULL;
}

void contradict(const struct moment *m, const char *one, const char *one_text, const char *other,
		const char *other_text)
{
	struct contradiction c = {.rule = current_rule, .after_ms = m->after_ms, .moments = 1},
			     *same;

	snprintf(c.recording, sizeof(c.recording), "%s", m->recording);
	snprintf(c.one, sizeof(c.one), "%s: %s", one, one_text);
	snprintf(c.other, sizeof(c.other), "%s: %s", other, other_text);
	same = find_duplicate(&c);
	if (same)
		same->moments++;
	else if (found_count < CONTRADICTIONS_MAX)
		found[found_count++] = c;
}

/* Formats a statement, followed by its separate age if it has one. */
static void describe(const struct statement *s, char out[static STATEMENT_TEXT + 40])
{
	if (s->age_ms != FACT_UNKNOWN)
		snprintf(out, STATEMENT_TEXT + 40, "%s (for %lld ms)", s->text,
			 (long long)s->age_ms);
	else
		snprintf(out, STATEMENT_TEXT + 40, "%s", s->text);
}

void contradict_each_other(const struct moment *m, const struct statement *a,
			   const struct statement *b)
{
	char one[STATEMENT_TEXT + 40], other[STATEMENT_TEXT + 40];

	describe(a, one);
	describe(b, other);
	contradict(m, a->output, one, b->output, other);
}

static void print(const struct contradiction *c)
{
	fprintf(stderr, "%s +%.1f s", c->recording, (double)c->after_ms / 1000.0);
	if (c->moments > 1)
		fprintf(stderr, ", and %zu moments more", c->moments - 1);
	fprintf(stderr, "\n    %s\n    %s\n", c->one, c->other);
}

size_t contradictions_print(const char *rule)
{
	size_t count = 0;

	for (size_t i = 0; i < found_count; i++)
		if (found[i].rule == rule) {
			print(&found[i]);
			count++;
		}
	return count;
}
