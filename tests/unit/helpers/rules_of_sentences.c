/* The same sentence and the same advice in all outputs. */
#include "config.h"

#include "output_rules.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "contradictions.h"
#include "statement_words.h"

/* --- one sentence ---------------------------------------------------------------------------- */

/* What outputs may leave out: the deployment's name, and the host that all have. */
static void plain_of(const struct moment *m, const char *text, char out[static STATEMENT_TEXT])
{
	char host[NAME_BYTES];
	const json_t *master = master_at(m, 0);
	const char *name = master ? json_word(master, "name") : "";
	const char *const names[] = {strchr(name, ':') ? "" : name, host, NULL};

	snprintf(host, sizeof(host), "%s", json_word(json_array_get(m->nodes, 0), "addr"));
	if (strrchr(host, ':'))
		strrchr(host, ':')[1] = '\0';
	copy_plain(out, STATEMENT_TEXT, text, names);
}

#define SAME_BEGIN 16

/* One is in the other, or goes on where that one ends: there was no room for more. */
static bool is_same_sentence(const struct moment *m, const char *a, const char *b)
{
	char one[STATEMENT_TEXT], other[STATEMENT_TEXT], begin[SAME_BEGIN + 1];
	const char *hit;

	plain_of(m, a, one);
	plain_of(m, b, other);
	snprintf(begin, sizeof(begin), "%.*s", SAME_BEGIN, one);
	hit = strstr(other, begin);
	return hit && (strncmp(hit, one, strlen(one)) == 0 || strncmp(hit, one, strlen(hit)) == 0);
}

/* That clients are served again, or have a new master. */
static bool is_news(const char *headline)
{
	return strncmp(headline, "RECOVER", 7) == 0 || strncmp(headline, "OK ", 3) == 0 ||
	       ((strncmp(headline, "FAILOVER ", 9) == 0 ||
		 strncmp(headline, "SWITCHOVER ", 11) == 0) &&
		strstr(headline, " is master "));
}

static void headline_is_an_alert(const struct moment *m)
{
	const char *headline = json_word(m->deployment, "headline");
	const json_t *alert;
	size_t i;

	if (is_news(headline))
		return;
	json_array_foreach(
	    m->alerts, i,
	    alert) if (is_same_sentence(m, headline, json_word(alert, "message"))) return;
	if (json_array_size(m->alerts) > 0)
		contradict(m, "headline", headline, "the first alert",
			   json_word(json_array_get(m->alerts, 0), "message"));
}

static bool is_told_by_an_alert(const struct moment *m, const struct statement *told)
{
	const json_t *alert;
	size_t i;

	json_array_foreach(m->alerts, i, alert)
	{
		if (strcmp(told->about, json_word(alert, "addr")) == 0 &&
		    strcmp(told->text, json_word(alert, "message")) == 0)
			return true;
	}
	return false;
}

static void on_alert_is_an_alert(const struct moment *m)
{
	const struct statement *first = said_by(m, "alert");

	for (const struct statement *s = m->said; s < m->said + m->count; s++)
		if (strcmp(s->output, "on-alert") == 0 && !is_told_by_an_alert(m, s))
			contradict(m, "on-alert", s->text, "alerts", first ? first->text : "none");
}

/* Those that may leave out the word that it begins with. */
static void headline_is_everywhere(const struct moment *m)
{
	static const char *const outputs[] = {"--once", "line 2", "fleet", "report"};
	const char *headline = json_word(m->deployment, "headline");
	const char *words = strstr(headline, "  ");

	for (size_t i = 0; words && i < sizeof(outputs) / sizeof(outputs[0]); i++) {
		const struct statement *s = said_by(m, outputs[i]);

		if (s && !is_same_sentence(m, words, s->text))
			contradict(m, "headline", headline, s->output, s->text);
	}
}

/* --- what to do ------------------------------------------------------------------------------ */

/* "127.0.0.1:6401: fail over by hand": what is to be done says for which of several masters. */
static const char *behind_master(const struct moment *m, const char *todo)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++) {
		size_t len = strlen(master_name(master));

		if (strncmp(todo, master_name(master), len) == 0 &&
		    strncmp(todo + len, ": ", 2) == 0)
			return todo + len + 2;
	}
	return todo;
}

static bool is_advised(const struct moment *m, const char *todo)
{
	const json_t *alert;
	size_t i;

	json_array_foreach(m->alerts, i,
			   alert) if (json_word(alert, "advice")[0] &&
				      is_same_sentence(m, behind_master(m, todo),
						       json_word(alert, "advice"))) return true;
	return false;
}

static bool is_to_do(const struct moment *m, const char *advice)
{
	const json_t *todo;
	size_t i;

	json_array_foreach(json_object_get(m->deployment, "todo"), i,
			   todo) if (is_same_sentence(m, behind_master(m, json_string_value(todo)),
						      advice)) return true;
	return false;
}

static void todo_is_advice(const struct moment *m)
{
	const struct statement *alert = said_by(m, "alert");
	const json_t *item;
	size_t i;

	json_array_foreach(json_object_get(m->deployment, "todo"), i,
			   item) if (alert && !is_advised(m, json_string_value(item)))
	    contradict(m, "todo", json_string_value(item), "no alert's advice; the first alert",
		       alert->text);
	json_array_foreach(m->alerts, i, item) if (json_word(item, "advice")[0] &&
						   !is_to_do(m, json_word(item, "advice")))
	    contradict(m, "an alert's advice", json_word(item, "advice"), "not in todo of",
		       json_word(m->deployment, "headline"));
}

static void only_who_is_down_is_started(const struct moment *m)
{
	const json_t *todo;
	size_t i;

	json_array_foreach(json_object_get(m->deployment, "todo"), i, todo)
	{
		const char *text = json_string_value(todo), *addr = server_named(m, text);

		if (strncmp(text, "start ", 6) == 0 && server_is_up(m, addr))
			contradict(m, "todo", text, "a server's status", server_status(m, addr));
	}
}

const struct output_rule rules_of_sentences[] = {
    {"the headline is an alert's message", headline_is_an_alert},
    {"on-alert is told what the alerts say", on_alert_is_an_alert},
    {"the headline is the same everywhere", headline_is_everywhere},
    {"what is to be done is what the alerts advise", todo_is_advice},
    {"only who is down is to be started", only_who_is_down_is_started},
    {NULL, NULL},
};
