#include "analysis/health/problem_format.h"

#include <stdio.h>
#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "analysis/clients/client_checks.h"
#include "analysis/endpoint/checks.h"
#include "analysis/health/advice_check.h"
#include "analysis/health/down_since.h"
#include "analysis/load/slow.h"
#include "analysis/load/stalls.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/remedy/cli_name.h"
#include "model/inventory/node_labels.h"

struct expansion {
	const struct format_ctx *s;
	const struct problem *p;
	const char *at; /* the current position in the template */
	/* Longer than any destination, so that text_format decides where an overlong text ends. */
	char text[SENTENCE_BYTES + 1];
	size_t len;
};

char *problem_shorten_addresses(const struct format_ctx *s, const char *text, char *out,
				size_t size)
{
	text_format(out, size, "%s", text);
	if (s->names)
		short_names_apply(s->names, out, size);
	return out;
}

char *problem_node_name(const struct format_ctx *s, const struct node *n,
			char out[static PROBLEM_NAME_BYTES])
{
	char addr[ENDPOINT_TEXT_BYTES];

	return problem_shorten_addresses(
	    s, n ? endpoint_format(&n->addr, addr) : "a removed server", out, PROBLEM_NAME_BYTES);
}

/* --- placeholders for the fields of struct problem -------------------------------------------- */

static bool is(const char *word, const char *name)
{
	return word[0] == name[0] && strcmp(word, name) == 0;
}

static enum placeholder_result name_placeholder(const struct format_ctx *s, const struct problem *p,
						const char *word, char *out, size_t size)
{
	const struct {
		const char *word;
		uint32_t node_id, group_id;
	} names[] = {{"node", p->node_id, 0},
		     {"host name", p->node_id, 0},
		     {"other", p->other_id, 0},
		     {"one", p->count == 1 ? p->node_id : 0, 0}, /* only if count is 1 */
		     {"group", 0, p->group_id},
		     {"other set", 0, p->other_id}};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (is(word, names[i].word)) {
			const struct node *n = s->m ? model_node(s->m, names[i].node_id) : NULL;
			const struct group *g = s->m ? model_group(s->m, names[i].group_id) : NULL;

			if (n && is(word, "host name"))
				text_format(out, size, "%s",
					    s->names ? node_short_host(s->m, n) : node_host(n));
			else if (n)
				problem_node_name(s, n, out);
			else if (g)
				text_format(out, size, "%s", g->name);
			return n || g ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
		}
	return PLACEHOLDER_UNKNOWN;
}

/* True if the problem may have begun before p->since_ms. */
static bool may_be_older(const struct model *m, const struct problem *p)
{
	const struct deployment *d = m ? model_deployment(m, p->deployment_id) : NULL;
	const struct problem_row *row = problem_row(p->kind);

	if (!d || row->category == CATEGORY_NO_CONTACT)
		return false;
	/* The peers' timers restart, so their date can be after redoubt's start. */
	if (deployment_saw_since(d, p->since_ms) != 0)
		return row->family == FAMILY_DOWN &&
		       node_failed_unwatched(model_node(m, p->node_id));
	if (p->kind == PROBLEM_CLUSTER_DOWN || p->kind == PROBLEM_HOT_SHARD ||
	    row->alert == ALERT_SLOW)
		return true;
	bool is_mass_failure = p->kind == PROBLEM_DOWN && p->node_id == 0;

	return is_mass_failure || node_failed_unwatched(model_node(m, p->node_id));
}

/*
 * {duration} is "8 s" or "at least 8 s", and missing if the start is unknown. {age} is " 8 s", and
 * {for} is " for 8 s"; both are then empty.
 */
static enum placeholder_result age_placeholder(const struct format_ctx *s, const struct problem *p,
					       const char *word, char *out, size_t size)
{
	const char *before = "";
	char text[UNITS_BYTES];

	if (is(word, "age"))
		before = " ";
	else if (is(word, "for"))
		before = " for ";
	else if (!is(word, "duration"))
		return PLACEHOLDER_UNKNOWN;
	if (p->since_ms == 0 || s->without_ages)
		return before[0] ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
	text_format(out, size, "%s%s%s", before, may_be_older(s->m, p) ? "at least " : "",
		    units_age(max_i64(s->now_ms - p->since_ms, 0), text));
	return PLACEHOLDER_WRITTEN;
}

static char *keys_text(int64_t count, char *out)
{
	text_format(out, UNITS_BYTES, "%lld key%s", (long long)count, count == 1 ? "" : "s");
	return out;
}

/* {time} is "0 s" if the start is unknown. */
static enum placeholder_result number_placeholder(const struct format_ctx *s,
						  const struct problem *p, const char *word,
						  char *out, size_t size)
{
	int64_t known = p->count != FACT_UNKNOWN ? p->count : 0;
	int64_t time_ms = p->since_ms != 0 && s->now_ms > p->since_ms ? s->now_ms - p->since_ms : 0;
	const struct {
		const char *word;
		int64_t value, least; /* a value below `least` is omitted */
		char *(*unit)(int64_t, char *);
	} numbers[] = {
	    {"count", p->count, 0, NULL},          {"several", known, 2, NULL},
	    {"others", known - 1, 1, NULL},        {"of", p->of, 0, NULL},
	    {"of keys", p->of, 0, keys_text},      {"down", fact_add(p->of, -known), 1, NULL},
	    {"needed", p->needed, 0, NULL},        {"bytes", p->count, 1, units_bytes},
	    {"left", p->needed, 1, units_age},     {"time", time_ms, 0, units_age},
	    {"rounded", p->count, 0, units_count}, {"period", p->needed, INT64_MIN, units_age}};
	char text[UNITS_BYTES];

	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++) {
		if (!is(word, numbers[i].word))
			continue;
		if (numbers[i].value < numbers[i].least)
			return PLACEHOLDER_MISSING;
		if (numbers[i].unit)
			text_format(out, size, "%s", numbers[i].unit(numbers[i].value, text));
		else
			snprintf(out, size, "%lld", (long long)numbers[i].value);
		return PLACEHOLDER_WRITTEN;
	}
	return PLACEHOLDER_UNKNOWN;
}

static const char *todo_of(const struct model *m, const struct problem *p)
{
	const struct problem_row *row = problem_advice(m, p);
	const struct node *n = m ? model_node(m, p->node_id) : NULL;

	return !p->is_progress && precondition_holds(m, row->when, n) ? row->todo : NULL;
}

/*
 * Expands the placeholders that depend on format_ctx. {in full} is empty; in brief texts it is
 * missing, which drops the enclosing alternative.
 */
static enum placeholder_result context_placeholder(const struct format_ctx *s,
						   const struct problem *p, const char *word,
						   char *out, size_t size)
{
	const struct problem_row *row = problem_row(p->kind);
	struct format_ctx plain = *s;

	plain.with_todo = false;
	if (is(word, "in full"))
		return s->briefly ? PLACEHOLDER_MISSING : PLACEHOLDER_WRITTEN;
	if (is(word, "on screen"))
		return s->names ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
	/* {can ACTION} is the same, but missing unless that action's dialog would accept. */
	if (strncmp(word, "can ", 4) == 0)
		return advice_is_accepted(s->m, word + 4, p, s->now_ms) ? PLACEHOLDER_WRITTEN
									: PLACEHOLDER_MISSING;
	if (is(word, "all") && p->count == 2 && s->names)
		text_format(out, size, "both");
	else if (is(word, "all"))
		text_format(out, size, "all %lld", (long long)p->count);
	else if (is(word, "said"))
		text_format(out, size, "%s", s->said ? s->said : "");
	else if (is(word, "only host")) /* of all servers with which redoubt has lost contact */
		text_format(out, size, "%s", p->what != 0 ? "the servers' host" : "");
	else if (is(word, "cli"))
		text_format(out, size, "%s", cli_name());
	else if (is(word, "who"))
		text_format(out, size, "%s", s->who ? s->who : "");
	else if (is(word, "means"))
		text_format(out, size, "%s", s->with_means ? row->means[p->what] : "");
	else if (is(word, "todo"))
		problem_expand_template(&plain, p, s->with_todo ? todo_of(s->m, p) : NULL, out,
					size);
	else
		return PLACEHOLDER_UNKNOWN;
	return out[0] ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
}

/* --- templates -------------------------------------------------------------------------------- */

static void append(struct expansion *w, const char *text, size_t len)
{
	size_t room = sizeof(w->text) - 1 - w->len;

	len = len < room ? len : room;
	memcpy(w->text + w->len, text, len);
	w->len += len;
	w->text[w->len] = '\0';
}

/* Appends the singular or plural of "{slot has|slots have}", by the problem's count. */
static void append_form(struct expansion *w, const char *forms, size_t len)
{
	const char *many = memchr(forms, '|', len);

	if (w->p->count == 1)
		append(w, forms, (size_t)(many - forms));
	else
		append(w, many + 1, (size_t)(forms + len - many - 1));
}

/* Expands the placeholder whose "{" is at w->at. Returns false if it has no value. */
static bool append_placeholder(struct expansion *w)
{
	static enum placeholder_result (*const writers[])(
	    const struct format_ctx *, const struct problem *, const char *, char *,
	    size_t) = {name_placeholder,    number_placeholder,   age_placeholder,
		       context_placeholder, stalls_placeholder,   slow_placeholder,
		       client_placeholder,  endpoint_placeholder, problem_detail_placeholder};
	const char *begin = ++w->at;
	size_t len = strcspn(begin, "}");
	char word[32] = "", text[SENTENCE_BYTES] = "";
	enum placeholder_result found = PLACEHOLDER_UNKNOWN;

	w->at += len + 1;
	if (memchr(begin, '|', len)) {
		append_form(w, begin, len);
		return true;
	}
	memcpy(word, begin, len < sizeof(word) ? len : sizeof(word) - 1);
	for (size_t i = 0; found == PLACEHOLDER_UNKNOWN && i < sizeof(writers) / sizeof(writers[0]);
	     i++)
		found = writers[i](w->s, w->p, word, text, sizeof(text));
	if (found == PLACEHOLDER_UNKNOWN) /* keep a misspelled placeholder visible */
		text_format(text, sizeof(text), "{%s}", word);
	if (found != PLACEHOLDER_MISSING)
		append(w, text, strlen(text));
	return found != PLACEHOLDER_MISSING;
}

static void append_command_mark(struct expansion *w)
{
	w->at++;
	if (w->s->marks_commands)
		append(w, COMMAND_MARK, 1);
}

static bool append_part(struct expansion *w);

/* Expands the "[a|b]" at w->at to the first alternative whose placeholders all have values. */
static void append_choice(struct expansion *w)
{
	bool found = false;

	for (w->at++;;) {
		size_t begin = w->len;
		bool known = append_part(w);

		if (found || !known) {
			w->len = begin;
			w->text[begin] = '\0';
		}
		found |= known;
		if (*w->at == '\0' || *w->at++ == ']')
			return;
	}
}

/* Expands up to the end of the template or alternative. Returns false if a value is missing. */
static bool append_part(struct expansion *w)
{
	bool known = true;

	while (*w->at && *w->at != '|' && *w->at != ']') {
		size_t plain = strcspn(w->at, "{[|]`");

		append(w, w->at, plain);
		w->at += plain;
		if (*w->at == '{')
			known = append_placeholder(w) && known;
		else if (*w->at == '[')
			append_choice(w);
		else if (*w->at == '`')
			append_command_mark(w);
	}
	return known;
}

bool problem_expand_template(const struct format_ctx *s, const struct problem *p,
			     const char *template, char *out, size_t size)
{
	struct expansion w = {.s = s, .p = p, .at = template ? template : ""};
	bool known = append_part(&w);

	text_format(out, size, "%s", w.text);
	return known;
}

/* --- the subject of the sentence -------------------------------------------------------------- */

static const char *role_of(const struct model *m, const struct group *g, const struct node *n)
{
	if (!g)
		return n->is_sentinel ? "Sentinel " : "";
	if (server_is_presumed_master(m, n))
		return "";
	if (node_is_master_of(m, n, g) || node_was_lost_as_master(m, n))
		return node_is_master_of(m, n, g) ? "master " : "old master ";
	/* A second master gets no prefix, because the problem's text names its role. */
	return node_is_connected(n) && server_last_role(n) == ROLE_MASTER ? "" : "replica ";
}

/*
 * Writes a subject such as "replica 6381 of 6380 ". Without Sentinels, groups are named by master.
 */
static void write_subject(const struct format_ctx *s, const struct problem *p,
			  enum problem_scope scope, char *out, size_t size)
{
	const struct node *n = model_node(s->m, p->node_id);
	const struct group *g = model_group(s->m, p->group_id);
	const struct deployment *d = g ? model_deployment(s->m, g->deployment_id) : NULL;
	bool has_name = scope == SCOPE_ALL && d && d->kind == KIND_SENTINEL;
	char name[PROBLEM_NAME_BYTES], group_name[NAME_BYTES] = "";

	if (has_name)
		text_format(out, size, "%s: ", g->name);
	else if (g && scope == SCOPE_ALL)
		problem_shorten_addresses(s, g->name, group_name, sizeof(group_name));
	if (n && problem_row(p->kind)->of_node) {
		text_append(out, size, "%s%s ", scope == SCOPE_NAME ? "" : role_of(s->m, g, n),
			    problem_node_name(s, n, name));
		if (group_name[0] && !node_was_lost_as_master(s->m, n) &&
		    !node_is_master_of(s->m, n, g))
			text_append(out, size, "of %s ", group_name);
	} else if (group_name[0] &&
		   p->other_id != g->master_id) { /* else the text names the master */
		text_format(out, size, "%s: ", group_name);
	}
}

void problem_format(const struct format_ctx *s, const struct problem *p, enum problem_scope scope,
		    const char *template, char *out, size_t size)
{
	char subject[3 * PROBLEM_NAME_BYTES] = "", text[SENTENCE_BYTES];

	if (scope != SCOPE_ROW)
		write_subject(s, p, scope, subject, sizeof(subject));
	problem_expand_template(s, p, template ? template : problem_row(p->kind)->words, text,
				sizeof(text));
	text_format(out, size, "%s%s", subject, text);
}

void problem_format_brief(const struct format_ctx *s, const struct problem *p,
			  enum problem_scope scope, char *out, size_t size)
{
	const struct problem_row *row = problem_row(p->kind);

	/* Beside a line of its own, the brief form has the server's name as well. */
	problem_format(s, p, row->line && row->brief ? SCOPE_ROW : scope, row->brief, out, size);
}

void problem_format_facts(const struct format_ctx *s, const struct problem *p, char *out,
			  size_t size)
{
	const struct problem_row *row = problem_row(p->kind);

	problem_expand_template(s, p, row->todo, out, size);
	if (out[0] || p->is_progress ||
	    !problem_expand_template(s, p, row->facts ? row->facts : row->detail, out, size))
		out[0] = '\0';
}
