#include "health/problem_words.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "health/clients_judge.h"
#include "health/slow.h"
#include "health/stops.h"

#define SENTENCE_BYTES 640

struct writing {
	const struct speech *s;
	const struct problem *p;
	const char *at; /* in the template */
	char text[SENTENCE_BYTES];
	size_t len;
};

char *problem_name_node(const struct speech *s, const struct node *n,
			char out[static PROBLEM_NAME_BYTES])
{
	char addr[ENDPOINT_TEXT_BYTES];

	text_format(out, PROBLEM_NAME_BYTES, "%s", n ? endpoint_format(&n->addr, addr) : "?");
	if (s->names)
		short_names_use(s->names, out);
	return out;
}

/* --- words that the problem itself knows ----------------------------------------------------------- */

static bool is(const char *word, const char *name)
{
	return strcmp(word, name) == 0;
}

static enum word name_word(const struct speech *s, const struct problem *p, const char *word,
			   char *out, size_t size)
{
	const struct {
		const char *word;
		uint32_t node_id, group_id;
	} names[] = {{"node", p->node_id, 0},
		     {"other", p->other_id, 0},
		     {"one", p->count == 1 ? p->node_id : 0, 0}, /* of several nobody is named */
		     {"group", 0, p->group_id},
		     {"other set", 0, p->other_id}};
	char name[PROBLEM_NAME_BYTES];

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const struct node *n;
		const struct group *g;

		if (!is(word, names[i].word))
			continue;
		n = s->m ? model_node(s->m, names[i].node_id) : NULL;
		g = s->m ? model_group(s->m, names[i].group_id) : NULL;
		if (n || g)
			text_format(out, size, "%s", g ? g->name : problem_name_node(s, n, name));
		return n || g ? WORD_WRITTEN : WORD_MISSING;
	}
	return WORD_UNKNOWN;
}

static enum word number_word(const struct speech *s, const struct problem *p, const char *word,
			     char *out, size_t size)
{
	int64_t known = p->count != FACT_UNKNOWN ? p->count : 0;
	const struct {
		const char *word;
		int64_t value, least; /* smaller ones are not said */
	} numbers[] = {{"count", p->count, 0},
		       {"several", known, 2},
		       {"others", known - 1, 1},
		       {"of", p->of, 0},
		       {"down", fact_add(p->of, -known), 0},
		       {"needed", p->needed, 0}};

	(void)s;
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		if (is(word, numbers[i].word)) {
			snprintf(out, size, "%lld", (long long)numbers[i].value);
			return numbers[i].value >= numbers[i].least ? WORD_WRITTEN : WORD_MISSING;
		}
	return WORD_UNKNOWN;
}

/* " 8 s" and " for 8 s" are nothing while nobody knows since when; "8 s" is always something. */
static enum word time_word(const struct speech *s, const struct problem *p, const char *word,
			   char *out, size_t size)
{
	int64_t age_ms = p->since_ms != 0 && s->now_ms > p->since_ms ? s->now_ms - p->since_ms : 0;
	bool is_known = p->since_ms != 0 && !s->without_ages;
	char age[UNITS_BYTES];

	units_age(age_ms, age);
	if (is(word, "time"))
		text_format(out, size, "%s", age);
	else if (is(word, "age") || is(word, "for"))
		text_format(out, size, "%s%s",
			    !is_known         ? ""
			    : is(word, "for") ? " for "
					      : " ",
			    is_known ? age : "");
	else
		return WORD_UNKNOWN;
	return WORD_WRITTEN;
}

static enum word unit_word(const struct speech *s, const struct problem *p, const char *word,
			   char *out, size_t size)
{
	bool is_bytes = is(word, "bytes");
	char text[UNITS_BYTES];

	(void)s;
	if (!is_bytes && !is(word, "left"))
		return WORD_UNKNOWN;
	text_format(out, size, "%s",
		    is_bytes ? units_bytes(p->count, text) : units_age(p->needed, text));
	return (is_bytes ? p->count : p->needed) > 0 ? WORD_WRITTEN : WORD_MISSING;
}

/* What whoever speaks wants there, or leaves out. "in full" is nothing in itself: where there is little room, the part
 * that has it goes. */
static enum word wanted_word(const struct speech *s, const struct problem *p, const char *word,
			     char *out, size_t size)
{
	const struct problem_row *row = problem_row(p->kind);
	struct speech plain = *s;

	plain.with_todo = false;
	if (is(word, "in full"))
		return s->briefly ? WORD_MISSING : WORD_WRITTEN;
	if (is(word, "said") && s->said)
		text_format(out, size, "%s", s->said);
	else if (is(word, "means") && s->with_means)
		text_format(out, size, "%s", row->means[p->what]);
	else if (is(word, "todo") && s->with_todo && row->todo)
		problem_write(&plain, p, row->todo, out, size);
	else if (!is(word, "said") && !is(word, "means") && !is(word, "todo"))
		return WORD_UNKNOWN;
	return out[0] ? WORD_WRITTEN : WORD_MISSING;
}

/* --- templates ------------------------------------------------------------------------------------- */

static void append(struct writing *w, const char *text, size_t len)
{
	size_t room = sizeof(w->text) - 1 - w->len;

	len = len < room ? len : room;
	memcpy(w->text + w->len, text, len);
	w->len += len;
	w->text[w->len] = '\0';
}

/* "{slot has|slots have}" */
static void append_form(struct writing *w, const char *forms, size_t len)
{
	const char *many = memchr(forms, '|', len);

	if (w->p->count == 1)
		append(w, forms, (size_t)(many - forms));
	else
		append(w, many + 1, (size_t)(forms + len - many - 1));
}

/* Behind its brace. False: the word is missing. */
static bool append_word(struct writing *w)
{
	static enum word (*const writers[])(const struct speech *, const struct problem *,
					    const char *, char *, size_t) = {
	    name_word,  number_word, time_word,    unit_word,     wanted_word,
	    stops_word, slow_word,   clients_word, problem_detail};
	const char *begin = w->at;
	size_t len = strcspn(begin, "}");
	char word[32], text[SENTENCE_BYTES] = "";
	enum word found = WORD_UNKNOWN;

	w->at += len + 1;
	if (memchr(begin, '|', len)) {
		append_form(w, begin, len);
		return true;
	}
	snprintf(word, sizeof(word), "%.*s", (int)len, begin);
	for (size_t i = 0; found == WORD_UNKNOWN && i < sizeof(writers) / sizeof(writers[0]); i++)
		found = writers[i](w->s, w->p, word, text, sizeof(text));
	if (found == WORD_UNKNOWN) /* a slip in the table is seen */
		text_format(text, sizeof(text), "{%s}", word);
	if (found != WORD_MISSING)
		append(w, text, strlen(text));
	return found != WORD_MISSING;
}

static bool append_part(struct writing *w);

/* Behind its bracket: the first alternative that is known. */
static void append_choice(struct writing *w)
{
	bool found = false;

	for (;;) {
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

/* Up to the end of the template or of an alternative. */
static bool append_part(struct writing *w)
{
	bool known = true;

	while (*w->at && *w->at != '|' && *w->at != ']') {
		char c = *w->at++;

		if (c == '{')
			known = append_word(w) && known;
		else if (c == '[')
			append_choice(w);
		else
			append(w, &c, 1);
	}
	return known;
}

bool problem_write(const struct speech *s, const struct problem *p, const char *template, char *out,
		   size_t size)
{
	struct writing w = {.s = s, .p = p, .at = template};
	bool known = append_part(&w);

	text_format(out, size, "%s", w.text);
	return known;
}

/* --- whom it is about ------------------------------------------------------------------------------- */

static const char *role_of(const struct model *m, const struct group *g, const struct node *n)
{
	if (!g)
		return n->is_sentinel ? "Sentinel " : "";
	if (n->id == model_node_resolve(m, g->master_id))
		return "master ";
	/* One that says that it is no replica is called as its sentence calls it. */
	return n->link.state == LINK_UP && n->info.role == ROLE_MASTER ? "" : "replica ";
}

/* "replica 6381 of 6380 ": a shard and a plain set have the name of their master. */
static void write_subject(const struct speech *s, const struct problem *p, enum problem_scope scope,
			  char *out, size_t size)
{
	const struct node *n = model_node(s->m, p->node_id);
	const struct group *g = model_group(s->m, p->group_id);
	const struct deployment *d = g ? model_deployment(s->m, g->deployment_id) : NULL;
	bool has_name = scope == SCOPE_ALL && d && d->kind == KIND_SENTINEL;
	bool is_node = problem_row(p->kind)->of_node && n;
	char name[PROBLEM_NAME_BYTES], set[PROBLEM_NAME_BYTES] = "";

	if (g && scope == SCOPE_ALL) {
		text_format(set, sizeof(set), "%.60s", g->name);
		if (s->names && !has_name)
			short_names_use(s->names, set);
	}
	out[0] = '\0';
	/* The words of some begin with the master, whose name the set has. */
	if (!is_node && set[0] && (has_name || p->other_id != g->master_id))
		text_format(out, size, "%s: ", set);
	if (!is_node)
		return;
	text_format(
	    out, size, "%s%s%s%s%s%s ", has_name ? set : "", has_name ? ": " : "",
	    scope == SCOPE_NAME ? "" : role_of(s->m, g, n), problem_name_node(s, n, name),
	    set[0] && !has_name && n->id != model_node_resolve(s->m, g->master_id) ? " of " : "",
	    set[0] && !has_name && n->id != model_node_resolve(s->m, g->master_id) ? set : "");
}

void problem_tell(const struct speech *s, const struct problem *p, enum problem_scope scope,
		  const char *template, char *out, size_t size)
{
	char subject[3 * PROBLEM_NAME_BYTES] = "", text[SENTENCE_BYTES];

	if (scope != SCOPE_ROW)
		write_subject(s, p, scope, subject, sizeof(subject));
	problem_write(s, p, template ? template : problem_row(p->kind)->words, text, sizeof(text));
	text_format(out, size, "%s%s", subject, text);
}

void problem_tell_briefly(const struct speech *s, const struct problem *p, enum problem_scope scope,
			  char *out, size_t size)
{
	const struct problem_row *row = problem_row(p->kind);

	/* Beside a line of its own, the brief form has the server's name as well. */
	if (row->line && row->brief)
		problem_write(s, p, row->brief, out, size);
	else
		problem_tell(s, p, scope, row->brief, out, size);
}
