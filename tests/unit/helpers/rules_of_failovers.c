/* All outputs agree on the master, the failover candidate, and whether clients can write. */
#include "config.h"

#include "output_rules.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "contradictions.h"
#include "model/short_names.h"
#include "statement_words.h"

/* True if the text has the server's short name, which may be only its port. */
static bool has_short_name(const struct moment *m, const char *text, const char *addr)
{
	const char *name = short_name_at(&(struct short_names){m->model, m->deployment_id}, addr);
	const char *hit = name ? find_server(text, name) : NULL;

	return hit && (hit == text || hit[-1] == ' ');
}

/* A master that has not replied yet is not up either, but the text is about the one it names. */
static bool names_only_another_absent_master(const struct moment *m, const char *text,
					     const char *addr)
{
	const json_t *other;

	if (has_short_name(m, text, addr))
		return false;
	for (size_t i = 0; (other = master_at(m, i)); i++)
		if (!server_is_up(m, master_addr(other)) &&
		    has_short_name(m, text, master_addr(other)))
			return true;
	return false;
}

/* True if the statement may refer to this master. With several masters, it refers to the master
 * that it names, or else to those that are not up. */
static bool refers_to(const struct moment *m, const struct statement *s, const char *master)
{
	const char *named = first_server_in(m, s->text);

	if (only_master(m)[0] || strcmp(s->about, master) == 0)
		return true;
	/* The Fleet screen names masters differently. */
	if (strcmp(s->output, "fleet") == 0)
		return false;
	if (s->about[0])
		return false;
	if (named[0])
		return strcmp(named, master) == 0;
	return !server_is_up(m, master) && !names_only_another_absent_master(m, s->text, master);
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

static void outputs_agree_on_failover(const struct moment *m)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++) {
		const struct statement *first = NULL;

		for (const struct statement *s = m->statements; s < m->statements + m->count; s++) {
			if (claim_in(s->text) == CLAIMS_NOTHING ||
			    !refers_to(m, s, master_addr(master)))
				continue;
			if (first)
				compare_claims(m, first, s);
			else
				first = s;
		}
	}
}

static void outputs_agree_on_sentinel_agreement(const struct moment *m)
{
	static const char *const doubts[] = {"do not agree", "disagree", "has a different", NULL};
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++) {
		const json_t *agreement = json_object_get(master, "agreement");

		for (const struct statement *s = m->statements; s < m->statements + m->count; s++)
			if (json_is_true(json_object_get(agreement, "agree")) &&
			    has_one_of(s->text, doubts) && refers_to(m, s, master_addr(master)))
				contradict(m, "agreement", "yes", s->output, s->text);
	}
}

static bool begins_with_one_of(const char *text, const char *const *words)
{
	while (*words && strncmp(text, *words, strlen(*words)) != 0)
		words++;
	return *words;
}

static void outputs_agree_on_writes(const struct moment *m)
{
	static const char *const cannot[] = {"NO MASTER", "CLUSTER DOWN", "NO WRITES", NULL};
	static const char *const can[] = {"clients can write", "servers accept writes", NULL};
	const json_t *writes = json_object_get(m->deployment, "writes");
	const json_t *ok = json_object_get(writes, "ok");

	for (const struct statement *s = m->statements; s < m->statements + m->count; s++)
		if ((json_is_false(ok) && has_one_of(s->text, can)) ||
		    (json_is_true(ok) && begins_with_one_of(s->text, cannot)))
			contradict(m, "writes",
				   json_is_true(ok) ? "ok" : json_text(writes, "reason"), s->output,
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
static void outputs_agree_on_masters(const struct moment *m)
{
	const json_t *node;
	size_t i;

	json_array_foreach(m->nodes, i, node)
	{
		const char *addr = json_text(node, "addr");

		for (const struct statement *s = m->statements; s < m->statements + m->count; s++) {
			const char *hit = find_server(s->text, addr);

			if (hit && strncmp(hit + strlen(addr), " is master", 10) == 0 &&
			    !is_a_master(m, addr))
				contradict(m, "masters", "others", s->output, s->text);
		}
	}
}

/* Returns the failover candidate that the text names, or "". */
static const char *candidate_in(const struct moment *m, const char *text)
{
	static const char *const phrases[] = {" next", " is the candidate", " is promoted",
					      " replaces it"};
	const json_t *node;
	size_t i;

	json_array_foreach(m->nodes, i, node)
	{
		const char *addr = json_text(node, "addr"), *hit = find_server(text, addr);

		if (hit && hit - text >= 10 && strncmp(hit - 10, "candidate ", 10) == 0)
			return addr;
		for (size_t k = 0; hit && k < sizeof(phrases) / sizeof(phrases[0]); k++)
			if (strncmp(hit + strlen(addr), phrases[k], strlen(phrases[k])) == 0)
				return addr;
	}
	return "";
}

/* If the statement denies an automatic failover, the manual candidate applies. */
static const char *forecast_for(const json_t *master, const struct statement *s)
{
	const json_t *forecast = json_object_get(master, "forecast");

	if (claim_in(s->text) == DENIES_FAILOVER)
		forecast = json_object_get(forecast, "manual");
	return json_text(forecast, "candidate");
}

/* Skips statements on a running failover, because the forecast is for the next failover. */
static void outputs_agree_on_candidate(const struct moment *m)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++)
		for (const struct statement *s = m->statements; s < m->statements + m->count; s++) {
			const char *named = candidate_in(m, s->text);
			const char *next = forecast_for(master, s);

			if (named[0] && strcmp(named, next) != 0 &&
			    strncmp(s->text, "FAILOVER", 8) != 0 &&
			    strncmp(s->text, "SWITCHOVER", 10) != 0 &&
			    refers_to(m, s, master_addr(master)))
				contradict(m, "forecast", next[0] ? next : "none", s->output,
					   s->text);
		}
}

/* A text may count more than the JSON: a Sentinel that only its peers reach counts as up. */
static void outputs_agree_on_sentinel_count(const struct moment *m)
{
	const json_t *sentinels = json_object_get(master_at(m, 0), "sentinels");
	int up = (int)json_integer_value(json_object_get(sentinels, "reachable")), stated;
	char count[40];

	snprintf(count, sizeof(count), "%d reachable", up);
	for (const struct statement *s = m->statements; s < m->statements + m->count; s++)
		if (only_master(m)[0] && sentinels && sentinels_up_in(s->text, &stated) &&
		    stated < up)
			contradict(m, "sentinels", count, s->output, s->text);
}

const struct output_rule rules_of_failovers[] = {
    {"all say the same on whether a replica is promoted, and why not", outputs_agree_on_failover},
    {"all say the same on whether the Sentinels agree", outputs_agree_on_sentinel_agreement},
    {"all say the same on whether clients can write", outputs_agree_on_writes},
    {"only a master is said to be master", outputs_agree_on_masters},
    {"all say the same on who is promoted next", outputs_agree_on_candidate},
    {"all say the same on how many Sentinels are up", outputs_agree_on_sentinel_count},
    {NULL, NULL},
};
