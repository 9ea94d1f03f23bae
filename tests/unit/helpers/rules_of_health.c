/* All outputs agree on a problem's severity, age and server. */
#include "config.h"

#include "output_rules.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "analysis/health/health.h"
#include "contradictions.h"
#include "statement_words.h"
#include "four_answers.h"

/* --- severity -------------------------------------------------------------------------------- */

/* Returns the first statement that gives a health for the same subject as s. */
static const struct statement *first_with_health(const struct moment *m, const struct statement *s)
{
	const struct statement *first = m->statements;

	while (first < s && (!first->health[0] || strcmp(first->about, s->about) != 0))
		first++;
	return first;
}

/* The Replication screen rates only links, so it may omit a replica's other problems. */
static bool may_omit_problem(const struct statement *s)
{
	return strcmp(s->output, "replication") == 0 && strcmp(s->health, "ok") == 0;
}

static void outputs_agree_on_health(const struct moment *m)
{
	for (const struct statement *s = m->statements; s < m->statements + m->count; s++) {
		const struct statement *first = first_with_health(m, s);

		if (s->health[0] && strcmp(first->health, s->health) != 0 && !may_omit_problem(s))
			contradict_each_other(m, first, s);
	}
}

static bool is_pending(const struct moment *m, const char *addr)
{
	char text[ENDPOINT_TEXT_BYTES];
	const struct node *n;

	for (size_t cursor = 0; (n = model_next_member(m->model, m->deployment_id, &cursor));)
		if (strcmp(endpoint_format(&n->addr, text), addr) == 0)
			return node_status(n) == STATUS_PENDING || (n->is_hidden && !n->said_down);
	return false;
}

/* Exempts authentication errors: such a master still serves its clients. Nor is a master lost while
 * redoubt's first connection to it has no result, or while it is out of reach and no peer flags it. */
static void lost_master_is_not_ok(const struct moment *m)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++)
		if (strcmp(json_text(master, "status"), "ok") == 0 &&
		    !server_is_up(m, master_addr(master)) && !is_pending(m, master_addr(master)) &&
		    strcmp(server_status(m, master_addr(master)), "auth-error") != 0)
			contradict(m, "the master's status", "ok", "headline",
				   json_text(m->deployment, "headline"));
}

/* With lost writes awaiting a decision, the headline can start with "OK" although the health is not
 * ok. */
static bool has_kept_writes(const struct moment *m)
{
	const json_t *master;
	size_t i = 0;

	while ((master = master_at(m, i)) && json_is_null(json_object_get(master, "kept_writes")))
		i++;
	return master;
}

/* If the text starts with a health, such as "WARNING", it must match `health`. */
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
		check_first_word(m, "headline", json_text(m->deployment, "headline"),
				 json_text(m->deployment, "health"));
	json_array_foreach(m->alerts, i, alert)
	    check_first_word(m, "alert", json_text(alert, "message"), json_text(alert, "severity"));
}

/* A server that is still being connected to, while others answer, is unknown and raises no
 * alert. */
static bool only_waits_for_a_server(const struct moment *m)
{
	for (size_t i = 0; i < json_array_size(m->nodes); i++)
		if (server_is_up(m, json_text(json_array_get(m->nodes, i), "addr")))
			return strcmp(json_text(m->deployment, "health"), "unknown") == 0;
	return false;
}

static void alerts_unless_ok(const struct moment *m)
{
	bool ok = strcmp(json_text(m->deployment, "health"), "ok") == 0;
	const struct statement *alert = first_statement(m, "alert");

	if (ok != !alert && !only_waits_for_a_server(m))
		contradict(m, "headline", json_text(m->deployment, "headline"), "alerts",
			   alert ? alert->text : "none");
}

/* --- age ------------------------------------------------------------------------------------- */

/* Skips the leading deployment name, which may look like an address. */
static const char *skip_name(const struct moment *m, const char *text)
{
	const json_t *master = master_at(m, 0);
	const char *name = master ? master_name(master) : "";
	size_t len = strlen(name);

	return len > 0 && strncmp(text, name, len) == 0 && text[len] == ' ' ? text + len + 1 : text;
}

/* Returns the subject of the statement's outage: an address, "cluster", "network", or "" if unknown. Stores
 * the duration in *ms. */
static const char *outage_subject(const struct moment *m, const struct statement *s, int64_t *ms)
{
	static const char *const cluster[] = {"cluster down", "cluster is down", NULL};
	const char *named = s->about;

	if (outage_in(s->text, ms))
		named = s->about[0] && strcmp(s->output, "alert") != 0
			    ? s->about
			    : subject_server(m, skip_name(m, s->text));
	else
		*ms = s->age_ms;
	if (*ms == FACT_UNKNOWN || strcmp(s->output, "fleet") == 0)
		return "";
	if (strstr(s->text, "master restarted without them") || strstr(s->text, " ago lost "))
		return "rollback";
	if (strstr(s->text, "is a second master beside"))
		return "second master";
	if (has_one_of(s->text, cluster))
		return "cluster";
	if (strstr(s->text, " is cut off from ") && !strstr(s->text, "cause: "))
		return "network";
	bool has_short_names = strcmp(s->output, "line 2") == 0 || strcmp(s->output, "report") == 0;

	return named[0] || has_short_names ? named : only_master(m);
}

/* Returns the first statement that gives an age for the same outage. */
static const struct statement *first_with_age(const struct moment *m, const struct statement *s,
					      const char *addr, int64_t *ms)
{
	const struct statement *first = m->statements;

	while (first < s && strcmp(outage_subject(m, first, ms), addr) != 0)
		first++;
	return first;
}

static bool differ(int64_t one_ms, int64_t other_ms)
{
	return llabs(one_ms / 1000 - other_ms / 1000) > 1;
}

static void outputs_agree_on_age(const struct moment *m)
{
	int64_t first_ms, ms;

	for (const struct statement *s = m->statements; s < m->statements + m->count; s++) {
		const char *addr = outage_subject(m, s, &ms);
		const struct statement *first = first_with_age(m, s, addr, &first_ms);

		if (addr[0] && first < s && differ(first_ms, ms))
			contradict_each_other(m, first, s);
	}
}

/* Checks an alert's separate field age_ms. */
static void age_field_matches_text(const struct moment *m)
{
	int64_t ms;

	for (const struct statement *s = m->statements; s < m->statements + m->count; s++)
		if (s->age_ms != FACT_UNKNOWN && outage_in(s->text, &ms) && differ(ms, s->age_ms))
			contradict_each_other(m, s, s);
}

/* --- affected server ------------------------------------------------------------------------- */

/* A recovery message describes the new master, so it does not count. */
static bool mentions(const char *text, const char *addr)
{
	return strncmp(text, "RECOVER", 7) != 0 && find_server(text, addr);
}

static void alert_is_about_its_addr(const struct moment *m)
{
	const json_t *alert;
	size_t i;

	json_array_foreach(m->alerts, i, alert)
	{
		const char *addr = json_text(alert, "addr"), *text = json_text(alert, "message");
		const char *named = subject_server(m, text);

		if (named[0] && addr[0] && !mentions(text, addr))
			contradict(m, "an alert's addr", addr, "its message", text);
	}
}

static void summary_is_about_the_headline(const struct moment *m)
{
	const char *headline = json_text(m->deployment, "headline");
	const char *summary = json_text(m->deployment, "summary");
	const char *first = subject_server(m, headline), *second = subject_server(m, summary);

	if (!has_kept_writes(m) && first[0] && second[0] && !strstr(summary, first) &&
	    !strstr(headline, second))
		contradict(m, "headline", headline, "summary", summary);
}

static void server_with_outage_is_not_up(const struct moment *m)
{
	int64_t ms;

	for (const struct statement *s = m->statements; s < m->statements + m->count; s++) {
		const char *addr = outage_subject(m, s, &ms);

		if (outage_in(s->text, &ms) && server_is_up(m, addr))
			contradict(m, "a server's status", server_status(m, addr), s->output,
				   s->text);
	}
}

/* A server that is merely unreachable for redoubt must not be called down, unless its replicas
 * confirm it (see writes.reason). */
static void server_called_down_has_status_down(const struct moment *m)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++)
		if (strstr(json_text(json_object_get(master, "writes"), "reason"),
			   "the master is down"))
			return;
	for (const struct statement *s = m->statements; s < m->statements + m->count; s++) {
		const char *addr = first_server_in(m, s->text);
		const char *rest = addr[0] ? strstr(s->text, addr) + strlen(addr) : "";

		/* The status waits for the peers; a host that rejects connections is evidence too. */
		if (strncmp(rest, " is down", 8) != 0 || strstr(rest, "Connection refused") ||
		    strstr(rest, "reset by peer") || strcmp(server_status(m, addr), "down") == 0)
			continue;
		contradict(m, "a server's status", server_status(m, addr), s->output, s->text);
		return; /* other outputs repeat the same sentence */
	}
}

static void outputs_agree_on_the_state(const struct moment *m)
{
	const struct deployment *d = model_deployment(m->model, m->deployment_id);
	const json_t *groups =
	    json_object_get(m->deployment, d->kind == KIND_CLUSTER ? "shards" : "masters");
	struct buf conflicts = BUF_INIT;

	four_answers_compare(m->model, d, json_object_get(m->deployment, "writes"), groups,
			     m->now_ms, &conflicts);
	if (conflicts.len > 0)
		contradict(m, "screen", buf_str(&conflicts), "JSON",
			   json_text(m->deployment, "headline"));
	buf_free(&conflicts);
}

const struct output_rule rules_of_health[] = {
    {"master, writes, failover and data have one answer", outputs_agree_on_the_state},
    {"a server has one health, and so has the whole", outputs_agree_on_health},
    {"a master that is not up is not ok", lost_master_is_not_ok},
    {"the first word of a sentence is the health", first_word_is_the_health},
    {"there are alerts unless all is ok", alerts_unless_ok},
    {"an outage has one age", outputs_agree_on_age},
    {"an age beside the words is that of the words", age_field_matches_text},
    {"an alert's message is about the server of its addr", alert_is_about_its_addr},
    {"summary and headline are about one server", summary_is_about_the_headline},
    {"who is said to be away is not up", server_with_outage_is_not_up},
    {"who is said to be down is not only lost to redoubt", server_called_down_has_status_down},
    {NULL, NULL},
};
