/* How bad it is, since when, and with whom. */
#include "config.h"

#include "output_rules.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "contradictions.h"
#include "statement_words.h"

/* --- how bad --------------------------------------------------------------------------------- */

/* The first one that judges the same thing. */
static const struct statement *judged_before(const struct moment *m, const struct statement *s)
{
	const struct statement *first = m->said;

	while (first < s && (!first->health[0] || strcmp(first->about, s->about) != 0))
		first++;
	return first;
}

/* The screen of replication judges links: what else is wrong with a replica it may leave out. */
static bool leaves_out(const struct statement *s)
{
	return strcmp(s->output, "replication") == 0 && strcmp(s->health, "ok") == 0;
}

static void one_health(const struct moment *m)
{
	for (const struct statement *s = m->said; s < m->said + m->count; s++) {
		const struct statement *first = judged_before(m, s);

		if (s->health[0] && strcmp(first->health, s->health) != 0 && !leaves_out(s))
			contradict_each_other(m, first, s);
	}
}

/* One that refuses our password serves its clients. */
static void lost_master_is_not_ok(const struct moment *m)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++)
		if (strcmp(json_word(master, "status"), "ok") == 0 &&
		    !server_is_up(m, master_addr(master)) &&
		    strcmp(server_status(m, master_addr(master)), "auth-error") != 0)
			contradict(m, "the master's status", "ok", "headline",
				   json_word(m->deployment, "headline"));
}

/* Clients are served then, and yet somebody has to decide about those: "OK  6380 is master since 09:42  311 writes of the old
 * one are kept". */
static bool has_kept_writes(const struct moment *m)
{
	const json_t *master;
	size_t i = 0;

	while ((master = master_at(m, i)) && json_is_null(json_object_get(master, "kept_writes")))
		i++;
	return master;
}

/* "OK", "WARNING" and "CRITICAL" are also the first word of a sentence. */
static void check_first_word(const struct moment *m, const char *output, const char *text,
			     const char *health)
{
	static const char *const words[] = {"ok", "unknown", "warning", "critical"};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		size_t len = strlen(words[i]);

		if (strncasecmp(text, words[i], len) == 0 && text[len] == ' ' &&
		    strcmp(words[i], health) != 0)
			contradict(m, "health", health, output, text);
	}
}

static void first_word_is_the_health(const struct moment *m)
{
	const json_t *alert;
	size_t i;

	if (!has_kept_writes(m))
		check_first_word(m, "headline", json_word(m->deployment, "headline"),
				 json_word(m->deployment, "health"));
	json_array_foreach(m->alerts, i, alert)
	    check_first_word(m, "alert", json_word(alert, "message"), json_word(alert, "severity"));
}

/* A server that is still being connected to, while others answer, is unknown and raises no alert. */
static bool only_waits_for_a_server(const struct moment *m)
{
	for (size_t i = 0; i < json_array_size(m->nodes); i++)
		if (server_is_up(m, json_word(json_array_get(m->nodes, i), "addr")))
			return strcmp(json_word(m->deployment, "health"), "unknown") == 0;
	return false;
}

static void alerts_unless_ok(const struct moment *m)
{
	bool ok = strcmp(json_word(m->deployment, "health"), "ok") == 0;
	const struct statement *alert = said_by(m, "alert");

	if (ok != !alert && !only_waits_for_a_server(m))
		contradict(m, "headline", json_word(m->deployment, "headline"), "alerts",
			   alert ? alert->text : "none");
}

/* --- since when ------------------------------------------------------------------------------ */

/* Without the deployment's name, which may be an address. */
static const char *behind_name(const struct moment *m, const char *text)
{
	const json_t *master = master_at(m, 0);
	const char *name = master ? master_name(master) : "";
	size_t len = strlen(name);

	return len > 0 && strncmp(text, name, len) == 0 && text[len] == ' ' ? text + len + 1 : text;
}

/* For how long something is away by that statement, and what: a server, "cluster", or "" where it does not say. */
static const char *away_in(const struct moment *m, const struct statement *s, int64_t *ms)
{
	static const char *const cluster[] = {"cluster down", "cluster is down", NULL};
	const char *named = s->about;

	if (outage_in(s->text, ms))
		named = s->about[0] && strcmp(s->output, "alert") != 0
			    ? s->about
			    : server_meant(m, behind_name(m, s->text));
	else
		*ms = s->age_ms;
	if (*ms == FACT_UNKNOWN || strcmp(s->output, "fleet") == 0)
		return "";
	if (has_one_of(s->text, cluster))
		return "cluster";
	return named[0] || strcmp(s->output, "line 2") == 0 ? named : only_master(m);
}

/* The first one with an age of the same outage. */
static const struct statement *aged_before(const struct moment *m, const struct statement *s,
					   const char *who, int64_t *ms)
{
	const struct statement *first = m->said;

	while (first < s && strcmp(away_in(m, first, ms), who) != 0)
		first++;
	return first;
}

static bool differ(int64_t one_ms, int64_t other_ms)
{
	return llabs(one_ms / 1000 - other_ms / 1000) > 1;
}

static void one_age(const struct moment *m)
{
	int64_t first_ms, ms;

	for (const struct statement *s = m->said; s < m->said + m->count; s++) {
		const char *who = away_in(m, s, &ms);
		const struct statement *first = aged_before(m, s, who, &first_ms);

		if (who[0] && first < s && differ(first_ms, ms))
			contradict_each_other(m, first, s);
	}
}

/* The fleet has whole minutes. */
static bool differs_in_fleet(int64_t ms, int64_t fleet_ms)
{
	return fleet_ms < 60000 ? differ(ms, fleet_ms) : ms / 60000 != fleet_ms / 60000;
}

/* An age that stands apart from the words: an alert's, and the fleet's column "since". */
static void age_is_that_of_the_words(const struct moment *m)
{
	const struct statement *alert = said_by(m, "alert"), *fleet = said_by(m, "fleet");
	bool found = false;
	int64_t ms;

	for (const struct statement *s = m->said; s < m->said + m->count; s++) {
		if (s->age_ms != FACT_UNKNOWN && outage_in(s->text, &ms) && differ(ms, s->age_ms))
			contradict_each_other(m, s, s);
		found |= strcmp(s->output, "alert") == 0 && fleet &&
			 (s->age_ms == FACT_UNKNOWN || !differs_in_fleet(s->age_ms, fleet->age_ms));
	}
	/* The fleet tells of one of the alerts. */
	if (alert && fleet && fleet->age_ms != FACT_UNKNOWN && !found)
		contradict_each_other(m, alert, fleet);
}

/* --- who is meant ---------------------------------------------------------------------------- */

/* That another one is master now says nothing of the server that is down. */
static bool tells_of(const char *text, const char *addr)
{
	return strncmp(text, "RECOVER", 7) != 0 && find_server(text, addr);
}

static void alert_is_about_its_addr(const struct moment *m)
{
	const json_t *alert;
	size_t i;

	json_array_foreach(m->alerts, i, alert)
	{
		const char *addr = json_word(alert, "addr"), *text = json_word(alert, "message");
		const char *named = server_meant(m, text);

		if (named[0] && addr[0] && !tells_of(text, addr))
			contradict(m, "an alert's addr", addr, "its message", text);
	}
}

static void summary_is_about_the_headline(const struct moment *m)
{
	const char *headline = json_word(m->deployment, "headline");
	const char *summary = json_word(m->deployment, "summary");
	const char *first = server_meant(m, headline), *second = server_meant(m, summary);

	if (!has_kept_writes(m) && first[0] && second[0] && !strstr(summary, first) &&
	    !strstr(headline, second))
		contradict(m, "headline", headline, "summary", summary);
}

static void who_is_away_is_not_up(const struct moment *m)
{
	int64_t ms;

	for (const struct statement *s = m->said; s < m->said + m->count; s++) {
		const char *who = away_in(m, s, &ms);

		if (outage_in(s->text, &ms) && server_is_up(m, who))
			contradict(m, "a server's status", server_status(m, who), s->output,
				   s->text);
	}
}

/* Of who is only lost to redoubt nobody knows that. What its replicas say of it is told with the writes. */
static void who_is_down_has_that_status(const struct moment *m)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++)
		if (strstr(json_word(json_object_get(master, "writes"), "reason"),
			   "the master is down"))
			return;
	for (const struct statement *s = m->said; s < m->said + m->count; s++) {
		const char *who = server_named(m, s->text);
		const char *behind = who[0] ? strstr(s->text, who) + strlen(who) : "";

		if (strncmp(behind, " is down", 8) != 0 ||
		    strcmp(server_status(m, who), "down") == 0)
			continue;
		contradict(m, "a server's status", server_status(m, who), s->output, s->text);
		return; /* others say that sentence too */
	}
}

const struct output_rule rules_of_health[] = {
    {"a server has one health, and so has the whole", one_health},
    {"a master that is not up is not ok", lost_master_is_not_ok},
    {"the first word of a sentence is the health", first_word_is_the_health},
    {"there are alerts unless all is ok", alerts_unless_ok},
    {"an outage has one age", one_age},
    {"an age beside the words is that of the words", age_is_that_of_the_words},
    {"an alert's message is about the server of its addr", alert_is_about_its_addr},
    {"summary and headline are about one server", summary_is_about_the_headline},
    {"who is said to be away is not up", who_is_away_is_not_up},
    {"who is said to be down is not only lost to redoubt", who_is_down_has_that_status},
    {NULL, NULL},
};
