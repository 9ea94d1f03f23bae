/* Who is master, who takes over, and whether clients can write. */
#include "config.h"

#include "output_rules.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "contradictions.h"
#include "statement_words.h"

/* Whether it may speak of that master's failover: where there are several, of the one that it names, else of those that
 * are not up. */
static bool speaks_of(const struct moment *m, const struct statement *s, const char *master)
{
	const char *named = server_named(m, s->text);

	if (only_master(m)[0] || strcmp(s->about, master) == 0)
		return true;
	/* It has other names for them. */
	if (strcmp(s->output, "fleet") == 0)
		return false;
	return !s->about[0] && (named[0] ? strcmp(named, master) == 0 : !server_is_up(m, master));
}

static void compare_claims(const struct moment *m, const struct statement *a,
			   const struct statement *b)
{
	enum claim one = claim_in(a->text), other = claim_in(b->text);
	unsigned why = obstacles_in(a->text), other_why = obstacles_in(b->text);

	if (one != other)
		contradict_each_other(m, a, b);
	else if (one == DENIES_FAILOVER && why && other_why && !(why & other_why))
		contradict_each_other(m, a, b);
}

static void one_word_on_failovers(const struct moment *m)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++) {
		const struct statement *first = NULL;

		for (const struct statement *s = m->said; s < m->said + m->count; s++) {
			if (claim_in(s->text) == CLAIMS_NOTHING ||
			    !speaks_of(m, s, master_addr(master)))
				continue;
			if (first)
				compare_claims(m, first, s);
			else
				first = s;
		}
	}
}

static void one_word_on_agreement(const struct moment *m)
{
	static const char *const doubts[] = {"do not agree", "disagree", "has a different", NULL};
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++) {
		const json_t *agreement = json_object_get(master, "agreement");

		for (const struct statement *s = m->said; s < m->said + m->count; s++)
			if (json_is_true(json_object_get(agreement, "agree")) &&
			    has_one_of(s->text, doubts) && speaks_of(m, s, master_addr(master)))
				contradict(m, "agreement", "yes", s->output, s->text);
	}
}

static bool begins_with_one_of(const char *text, const char *const *words)
{
	while (*words && strncmp(text, *words, strlen(*words)) != 0)
		words++;
	return *words;
}

static void one_word_on_writes(const struct moment *m)
{
	static const char *const cannot[] = {"NO MASTER", "CLUSTER DOWN", "NO WRITES", NULL};
	static const char *const can[] = {"clients can write", "master writable",
					  "masters writable", "writable again", NULL};
	const json_t *writes = json_object_get(m->deployment, "writes");
	const json_t *ok = json_object_get(writes, "ok");

	for (const struct statement *s = m->said; s < m->said + m->count; s++)
		if ((json_is_false(ok) && has_one_of(s->text, can)) ||
		    (json_is_true(ok) && begins_with_one_of(s->text, cannot)))
			contradict(m, "writes",
				   json_is_true(ok) ? "ok" : json_word(writes, "reason"), s->output,
				   s->text);
}

static bool is_a_master(const struct moment *m, const char *addr)
{
	const json_t *master;
	size_t i = 0;

	while ((master = master_at(m, i)) && strcmp(master_addr(master), addr) != 0)
		i++;
	return master;
}

/* "127.0.0.1:6403 is master since 16:51:21" */
static void one_word_on_masters(const struct moment *m)
{
	const json_t *node;
	size_t i;

	json_array_foreach(m->nodes, i, node)
	{
		const char *addr = json_word(node, "addr");

		for (const struct statement *s = m->said; s < m->said + m->count; s++) {
			const char *hit = find_server(s->text, addr);

			if (hit && strncmp(hit + strlen(addr), " is master", 10) == 0 &&
			    !is_a_master(m, addr))
				contradict(m, "masters", "others", s->output, s->text);
		}
	}
}

/* The server that comes next by that sentence; "": it names none. */
static const char *successor_in(const struct moment *m, const char *text)
{
	static const char *const phrases[] = {" next", " is the candidate", " is promoted",
					      " is about to be promoted"};
	const json_t *node;
	size_t i;

	json_array_foreach(m->nodes, i, node)
	{
		const char *addr = json_word(node, "addr"), *hit = find_server(text, addr);

		if (hit && hit - text >= 10 && strncmp(hit - 10, "candidate ", 10) == 0)
			return addr;
		for (size_t k = 0; hit && k < sizeof(phrases) / sizeof(phrases[0]); k++)
			if (strncmp(hit + strlen(addr), phrases[k], strlen(phrases[k])) == 0)
				return addr;
	}
	return "";
}

/* Where none takes over by itself, the one that comes next is promoted by hand. */
static const char *forecast_for(const json_t *master, const struct statement *s)
{
	const json_t *forecast = json_object_get(master, "forecast");

	if (claim_in(s->text) == DENIES_FAILOVER)
		forecast = json_object_get(forecast, "manual");
	return json_word(forecast, "candidate");
}

/* While one takes over, the forecast is about the next time. */
static void one_successor(const struct moment *m)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++)
		for (const struct statement *s = m->said; s < m->said + m->count; s++) {
			const char *named = successor_in(m, s->text);
			const char *next = forecast_for(master, s);

			if (named[0] && strcmp(named, next) != 0 &&
			    strncmp(s->text, "FAILOVER", 8) != 0 &&
			    strncmp(s->text, "SWITCHOVER", 10) != 0 &&
			    speaks_of(m, s, master_addr(master)))
				contradict(m, "forecast", next[0] ? next : "none", s->output,
					   s->text);
		}
}

/* One that only its peers reach counts as up. */
static void one_count_of_sentinels(const struct moment *m)
{
	const json_t *of = json_object_get(master_at(m, 0), "sentinels");
	int up = (int)json_integer_value(json_object_get(of, "reachable")), said;
	char count[40];

	snprintf(count, sizeof(count), "%d reachable", up);
	for (const struct statement *s = m->said; s < m->said + m->count; s++)
		if (only_master(m)[0] && of && sentinels_up_in(s->text, &said) && said < up)
			contradict(m, "sentinels", count, s->output, s->text);
}

const struct output_rule rules_of_failovers[] = {
    {"all say the same on whether a replica is promoted, and why not", one_word_on_failovers},
    {"all say the same on whether the Sentinels agree", one_word_on_agreement},
    {"all say the same on whether clients can write", one_word_on_writes},
    {"only a master is said to be master", one_word_on_masters},
    {"all say the same on who is promoted next", one_successor},
    {"all say the same on how many Sentinels are up", one_count_of_sentinels},
    {NULL, NULL},
};
