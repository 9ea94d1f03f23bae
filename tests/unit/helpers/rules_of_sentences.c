/* The same sentence and the same advice in all outputs. */
#include "config.h"

#include "output_rules.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/text.h"
#include "analysis/alert/active_alert.h"
#include "analysis/plan/plan_text.h"
#include "contradictions.h"
#include "model/inventory/node_labels.h"
#include "statement_words.h"

/* --- one sentence ---------------------------------------------------------------------------- */

/* Removes the parts that outputs may omit: the deployment's name, default port and common host. */
static void normalize(const struct moment *m, const char *text, char out[static STATEMENT_TEXT])
{
	char host[NAME_BYTES];
	const json_t *master = master_at(m, 0);
	const char *name = master ? json_text(master, "name") : "";
	const char *const names[] = {strchr(name, ':') ? "" : name, ":6379", host, NULL};

	snprintf(host, sizeof(host), "%s", json_text(json_array_get(m->nodes, 0), "addr"));
	if (strrchr(host, ':'))
		strrchr(host, ':')[1] = '\0';
	for (size_t i = 1; i < json_array_size(m->nodes); i++)
		if (strncmp(json_text(json_array_get(m->nodes, i), "addr"), host, strlen(host)) !=
		    0)
			host[0] = '\0';
	copy_normalized(out, STATEMENT_TEXT, text, names);
}

#define PREFIX_BYTES 16

/* True if b contains a, or ends with a truncated copy of a. */
static bool is_same_sentence(const struct moment *m, const char *a, const char *b)
{
	char one[STATEMENT_TEXT], other[STATEMENT_TEXT], prefix[PREFIX_BYTES + 1];
	const char *hit;

	normalize(m, a, one);
	normalize(m, b, other);
	snprintf(prefix, sizeof(prefix), "%.*s", PREFIX_BYTES, one);
	hit = strstr(other, prefix);
	return hit && (strncmp(hit, one, strlen(one)) == 0 || strncmp(hit, one, strlen(hit)) == 0);
}

/* True if the headline reports that clients are served again, or have a new master. */
static bool is_recovery_notice(const char *headline)
{
	return strncmp(headline, "RECOVER", 7) == 0 || strncmp(headline, "OK ", 3) == 0 ||
	       ((strncmp(headline, "FAILOVER ", 9) == 0 ||
		 strncmp(headline, "SWITCHOVER ", 11) == 0) &&
		strstr(headline, " as master ")) ||
	       (strncmp(headline, "WARNING ", 8) == 0 &&
		(strstr(headline, " is back, and ") || strstr(headline, " as master;") ||
		 strstr(headline, " is master since ")));
}

static void headline_is_an_alert(const struct moment *m)
{
	const char *headline = json_text(m->deployment, "headline");
	const json_t *alert;
	size_t i;

	/* Limited access is summed up once, while each server keeps its alert. */
	if (is_recovery_notice(headline) || strncmp(headline, "LIMITED ", 8) == 0)
		return;
	json_array_foreach(
	    m->alerts, i,
	    alert) if (is_same_sentence(m, headline, json_text(alert, "message"))) return;
	if (json_array_size(m->alerts) > 0)
		contradict(m, "headline", headline, "the first alert",
			   json_text(json_array_get(m->alerts, 0), "message"));
}

static bool matches_an_alert(const struct moment *m, const struct statement *statement)
{
	const json_t *alert;
	size_t i;

	json_array_foreach(m->alerts, i, alert)
	{
		if (strcmp(statement->about, json_text(alert, "addr")) == 0 &&
		    strcmp(statement->text, json_text(alert, "message")) == 0)
			return true;
	}
	return false;
}

static void on_alert_is_an_alert(const struct moment *m)
{
	const struct statement *first = first_statement(m, "alert");

	for (const struct statement *s = m->statements; s < m->statements + m->count; s++)
		if (strcmp(s->output, "on-alert") == 0 && !matches_an_alert(m, s))
			contradict(m, "on-alert", s->text, "alerts", first ? first->text : "none");
}

/* The report ends with the names of the servers that the headline only counts. */
static bool agrees_before_names(const struct moment *m, const char *sentence, const char *report)
{
	const char *first = strstr(report, ", "), *names = strrchr(report, ';');
	char clauses[STATEMENT_TEXT];

	if (!first || !names || !strstr(names, ": no answer"))
		return false;
	snprintf(clauses, sizeof(clauses), "%.*s", (int)(names - first - 2), first + 2);
	for (char *clause = strtok(clauses, ";"); clause; clause = strtok(NULL, ";"))
		if (!is_same_sentence(m, clause + strspn(clause, " "), sentence))
			return false;
	return true;
}

/* Compares without the headline's leading state, which some outputs omit. */
static void headline_is_everywhere(const struct moment *m)
{
	static const char *const outputs[] = {"line 2", "fleet", "report"};
	const char *headline = json_text(m->deployment, "headline");
	const char *sentence = strstr(headline, "  ");

	for (size_t i = 0; sentence && i < sizeof(outputs) / sizeof(outputs[0]); i++) {
		const struct statement *s = first_statement(m, outputs[i]);
		const char *order = s ? strstr(s->text, "to do: ") : NULL;
		char shown[STATEMENT_TEXT];

		if (!s)
			continue;
		/* On the screen, an order takes the place of the headline's note. */
		snprintf(shown, sizeof(shown), "%.*s", order ? (int)(order - s->text) : -1,
			 s->text);
		if (!is_same_sentence(m, sentence, shown) &&
		    !agrees_before_names(m, sentence, shown))
			contradict(m, "headline", headline, s->output, s->text);
	}
}

/* --once has the same clauses, with the effect first. Its heading has a state such as WARNING. */
static void headline_is_in_snapshot(const struct moment *m)
{
	const char *headline = json_text(m->deployment, "headline"), *at = strstr(headline, "  ");
	char clause[STATEMENT_TEXT];

	while (at && *(at += strspn(at, "; "))) {
		size_t len = 0;

		at += strncmp(at, "cause: ", 7) == 0 ? 7 : 0;
		while (at[len] && at[len] != ';' && strncmp(at + len, "  ", 2) != 0)
			len++;
		snprintf(clause, sizeof(clause), "%.*s", (int)len, at);
		node_names_apply(m->model, m->deployment_id, clause, sizeof(clause));
		if (!strstr(m->snapshot_summary, clause))
			contradict(m, "headline", headline, "--once", m->snapshot_summary);
		at += len;
	}
}

/* --- what to do ------------------------------------------------------------------------------ */

static const json_t *plan_steps(const struct moment *m)
{
	return json_object_get(json_object_get(m->deployment, "plan"), "steps");
}

static const struct recovery_plan *plan_at(const struct moment *m)
{
	return recovery_plan_of(m->model, model_deployment(m->model, m->deployment_id), m->now_ms);
}

static size_t number_of(const json_t *step)
{
	return (size_t)json_integer_value(json_object_get(step, "number"));
}

static void describe(const struct moment *m, const struct plan_step *step, struct plan_text *out)
{
	plan_describe(&(struct format_ctx){.m = m->model, .now_ms = m->now_ms}, step, out);
	node_names_apply(m->model, m->deployment_id, out->text, sizeof(out->text));
	node_names_apply(m->model, m->deployment_id, out->brief, sizeof(out->brief));
}

static void todo_is_the_ready_steps(const struct moment *m)
{
	const json_t *todo = json_object_get(m->deployment, "todo");
	const json_t *steps = plan_steps(m);
	size_t count = 0;

	for (size_t i = 0; i < json_array_size(steps); i++) {
		const json_t *step = json_array_get(steps, i);
		const char *item = json_string_value(json_array_get(todo, count));
		struct plan_text text;

		if (!json_is_true(json_object_get(step, "ready")) ||
		    (i > 0 && number_of(json_array_get(steps, i - 1)) == number_of(step)))
			continue;
		snprintf(text.text, sizeof(text.text), "%s", json_text(step, "text"));
		node_names_apply(m->model, m->deployment_id, text.text, sizeof(text.text));
		/* A step with several targets is split in `plan`, but not in `todo`. */
		if (number_of(json_array_get(steps, i + 1)) == number_of(step))
			describe(m, &plan_at(m)->steps[number_of(step) - 1], &text);
		if (!item || strcmp(item, text.text) != 0)
			contradict(m, "a ready step", text.text, "todo", item ? item : "none");
		count++;
	}
	if (count < json_array_size(todo))
		contradict(m, "todo", json_string_value(json_array_get(todo, count)),
			   "a ready step", "none");
}

/* True if the advice is exactly the step, with or without one of the plan's holds. */
static bool reads_as(const struct moment *m, const char *advice, const struct plan_step *step)
{
	const struct recovery_plan *plan = plan_at(m);
	struct plan_text text;

	describe(m, step, &text);
	if (strncmp(advice, text.text, strlen(text.text)) != 0)
		return false;
	advice += strlen(text.text);
	for (size_t i = 0; strncmp(advice, "; ", 2) == 0 && i < plan->hold_count; i++) {
		describe(m, &plan->holds[i], &text);
		if (strcmp(advice + 2, text.line[0] ? text.text : text.brief) == 0)
			return true;
	}
	return advice[0] == '\0';
}

static bool concerns(const struct moment *m, const json_t *alert, const struct plan_server *server)
{
	const struct node *n = model_node(m->model, server->node_id);
	const struct group *g = model_group(m->model, server->group_id);
	char addr[ENDPOINT_TEXT_BYTES];

	return (n && strcmp(endpoint_format(&n->addr, addr), json_text(alert, "addr")) == 0) ||
	       (g && strcmp(g->name, json_text(alert, "subject")) == 0);
}

/* An alert may narrow a ready step to its own server, or to one of its own group. */
static bool advises(const struct moment *m, const json_t *alert, const json_t *listed)
{
	const struct plan_step *step = &plan_at(m)->steps[number_of(listed) - 1];
	const char *advice = json_text(alert, "advice");

	if (!json_is_true(json_object_get(listed, "ready")))
		return false;
	for (size_t i = 0; i < step->server_count; i++) {
		struct plan_step one = plan_step_at(step, i);

		if (concerns(m, alert, one.servers) && reads_as(m, advice, &one))
			return true;
	}
	return reads_as(m, advice, step);
}

struct facts_search {
	const struct moment *m;
	const char *advice;
	bool is_found;
};

static void compare_facts(void *owner, const struct active_alert *t)
{
	struct facts_search *search = owner;
	char facts[SENTENCE_BYTES];

	text_format(facts, sizeof(facts), "%s", t->facts);
	node_names_apply(search->m->model, search->m->deployment_id, facts, sizeof(facts));
	search->is_found |= !t->headline.todo[0] && strcmp(facts, search->advice) == 0;
}

/* True if the advice is the facts of an alert that has no step. */
static bool states_facts(const struct moment *m, const json_t *alert)
{
	struct facts_search search = {.m = m, .advice = json_text(alert, "advice")};

	active_alerts_each(m->model, model_deployment(m->model, m->deployment_id), m->now_ms,
			   compare_facts, &search);
	return search.is_found;
}

static void advice_is_a_ready_step(const struct moment *m)
{
	const json_t *steps = plan_steps(m);

	for (size_t i = 0; i < json_array_size(m->alerts); i++) {
		const json_t *alert = json_array_get(m->alerts, i);
		size_t k = 0;

		while (k < json_array_size(steps) && !advises(m, alert, json_array_get(steps, k)))
			k++;
		if (json_text(alert, "advice")[0] && k == json_array_size(steps) &&
		    !states_facts(m, alert))
			contradict(m, "an alert", json_text(alert, "message"),
				   "advises no ready step", json_text(alert, "advice"));
	}
}

static void first_step_is_advised(const struct moment *m)
{
	const json_t *first = json_array_get(plan_steps(m), 0);

	if (!first || json_array_size(m->alerts) == 0)
		return;
	for (size_t i = 0; i < json_array_size(m->alerts); i++)
		if (advises(m, json_array_get(m->alerts, i), first))
			return;
	contradict(m, "the first step", json_text(first, "text"), "the first alert's advice",
		   json_text(json_array_get(m->alerts, 0), "advice"));
}

static void start_is_not_advised_for_running_server(const struct moment *m)
{
	const json_t *todo;
	size_t i;

	json_array_foreach(json_object_get(m->deployment, "todo"), i, todo)
	{
		const char *text = json_string_value(todo), *addr = first_server_in(m, text);

		if (strncmp(text, "start ", 6) == 0 && server_is_up(m, addr))
			contradict(m, "todo", text, "a server's status", server_status(m, addr));
	}
}

const struct output_rule rules_of_sentences[] = {
    {"the headline is an alert's message", headline_is_an_alert},
    {"on-alert is told what the alerts say", on_alert_is_an_alert},
    {"the headline is the same everywhere", headline_is_everywhere},
    {"--once has each clause of the headline", headline_is_in_snapshot},
    {"todo lists the ready steps of the plan", todo_is_the_ready_steps},
    {"an alert's advice is a ready step, or its facts", advice_is_a_ready_step},
    {"the first step is an alert's advice", first_step_is_advised},
    {"only who is down is to be started", start_is_not_advised_for_running_server},
    {NULL, NULL},
};
