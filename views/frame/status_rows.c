#include "views/frame/status_rows.h"

#include <ctype.h>
#include <string.h>

#include "base/text.h"
#include "model/clients/clients.h"

#define GAP      "  "
#define TEXT_MIN 12 /* columns; less of a text says nothing */

/* Variants of one field, from the longest to the shortest. */
struct forms {
	char text[HEADLINE_FORMS][STATUS_ROW_BYTES];
	size_t count;
};

/* --- sentences -------------------------------------------------------------------------------- */

static bool is_client(const struct client_name *c, const char *text, size_t len)
{
	return text_is(text, len, c->name) || text_is(text, len, c->user);
}

static bool is_client_of(const struct node *n, const char *text, size_t len)
{
	return n->clients && (is_client(&n->clients->monitors.client, text, len) ||
			      is_client(&n->clients->leak.client, text, len));
}

static bool begins_with_name(const struct status_rows *r, const char *text)
{
	const struct model *m = r->names.model;
	const struct deployment *d = m ? model_deployment(m, r->names.deployment_id) : NULL;
	size_t len = strspn(text, "abcdefghijklmnopqrstuvwxyz");
	const struct node *n;
	char word[NAME_BYTES];

	if (len == 0 || text[len] != ' ' || text_is(text, len, "redoubt"))
		return true;
	if (text_is(text, len, "all")) /* spares a healthy deployment the search */
		return false;
	text_format(word, sizeof(word), "%.*s", (int)len, text);
	for (size_t cursor = 0; d && (n = model_next_member(m, d->id, &cursor));)
		if (node_has_short_name(m, n, word) || is_client_of(n, text, len))
			return true;
	return false;
}

static void add_sentence(char out[static STATUS_ROW_BYTES], const char *text, bool keeps_case)
{
	if (text[0])
		text_append(out, STATUS_ROW_BYTES, "%s%c%s%s", out[0] ? " " : "",
			    keeps_case ? text[0] : text[0] - 'a' + 'A', text + 1,
			    text[strlen(text) - 1] == '.' ? "" : ".");
}

static char *next_form(struct forms *forms)
{
	forms->text[forms->count][0] = '\0';
	return forms->text[forms->count++];
}

static void list_statements(const struct status_rows *r, const struct headline *h,
			    struct forms *out)
{
	const char *const texts[] = {h->text, h->brief, h->least};

	out->count = 0;
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		char *form = i == 0 || texts[i][0] ? next_form(out) : NULL;

		if (!form)
			continue;
		add_sentence(form, h->effect, false);
		add_sentence(form, texts[i], begins_with_name(r, texts[i]));
	}
}

static bool has_order(const struct headline *h)
{
	return h->todo[0] && !h->waits;
}

static void list_next_steps(const struct status_rows *r, const struct headline *h, const char *key,
			    struct forms *out)
{
	const char *note = h->note[0] || h->topic == HEADLINE_CHANGE ? h->note : h->todo;
	char orders[HEADLINE_FORMS][HEADLINE_TODO_BYTES];
	size_t count = has_order(h) ? headline_todo_forms(h, key, orders) : 0;

	out->count = 0;
	for (size_t i = 0; i < count; i++)
		text_format(next_form(out), STATUS_ROW_BYTES, "to do: %s", orders[i]);
	if (count > 0)
		return;
	add_sentence(next_form(out), note, begins_with_name(r, note));
	if (h->topic == HEADLINE_CHANGE || !h->hold[0]) {
		next_form(out);
		return;
	}
	add_sentence(out->text[0], h->hold, false);
	add_sentence(next_form(out), h->hold, false);
}

/* --- placing them ----------------------------------------------------------------------------- */

/* Puts `len` bytes of the statement into the first row, and the rest before the next step. */
static bool place(struct status_rows *r, const char *statement, size_t len, const char *next)
{
	const char *rest = statement + len + strspn(statement + len, " ");

	text_format(r->text[0], STATUS_ROW_BYTES, "%.*s", (int)len, statement);
	text_format(r->text[1], STATUS_ROW_BYTES, "%s%s%s", rest, rest[0] && next[0] ? GAP : "",
		    next);
	return text_width(r->text[1]) <= r->columns[1];
}

/* Breaks the statement after a clause, or after any word but a number. */
static bool wrap(struct status_rows *r, const char *statement, int columns, bool at_clause,
		 const char *next)
{
	size_t len = text_fit(statement, columns);

	while (len > 0 && statement[len] &&
	       (statement[len] != ' ' || (at_clause ? !strchr(":;.,", statement[len - 1])
						    : isdigit((unsigned char)statement[len - 1]))))
		len--;
	return len > 0 && place(r, statement, len, next);
}

/* A next step should have the second row to itself, unless that leaves only the least statement. */
static bool fit(struct status_rows *r, const struct forms *statements, const char *next)
{
	const int widths[] = {r->columns[0], r->columns[0] + r->padding};

	for (size_t w = 0; w < 2 && next[0]; w++)
		for (size_t i = 0; i < statements->count && i < 2; i++)
			if (text_width(statements->text[i]) <= widths[w])
				return place(r, statements->text[i], strlen(statements->text[i]),
					     next);
	for (int at_clause = 1; at_clause >= 0; at_clause--)
		for (size_t i = 0; i < 2 * statements->count; i++)
			if (wrap(r, statements->text[i / 2], widths[i % 2], at_clause, next))
				return true;
	return false;
}

/* Replaces clauses by a count to avoid truncation: first the minor ones, then the last ones. */
static bool fit_fewer_clauses(struct status_rows *r, const struct headline *h, const char *next,
			      bool only_minor)
{
	bool is_dropped[HEADLINE_CLAUSES] = {false};

	for (size_t dropped = 1; dropped < h->clause_count; dropped++) {
		struct forms shorter = {.count = 1};
		char text[SENTENCE_BYTES] = "";
		size_t last = 0;

		for (size_t i = 1; i < h->clause_count; i++)
			if (!is_dropped[i] &&
			    (is_dropped[last] || h->is_minor[i] || !h->is_minor[last]))
				last = i;
		if (only_minor && !h->is_minor[last])
			return false;
		is_dropped[last] = true;
		for (size_t i = 0, at = 0; i < h->clause_count && at < h->clause_ends[i];
		     at = h->clause_ends[i++] + strlen("; "))
			if (!is_dropped[i])
				text_append(text, sizeof(text), "%s%.*s", text[0] ? "; " : "",
					    (int)(h->clause_ends[i] - at), h->least + at);
		text_append(text, sizeof(text), " (+%zu)", dropped);
		add_sentence(shorter.text[0], h->effect, false);
		add_sentence(shorter.text[0], text, begins_with_name(r, text));
		if (fit(r, &shorter, next))
			return true;
	}
	return false;
}

/* Returns the longest form from i on that fits the second row, or else the shortest. */
static const char *fitting_step(const struct status_rows *r, const struct forms *steps, size_t i)
{
	while (i + 1 < steps->count && text_width(steps->text[i]) > r->columns[1])
		i++;
	return steps->text[i];
}

static void cut(struct status_rows *r, const struct forms *statements, const struct forms *steps)
{
	text_cut(statements->text[statements->count - 1], r->columns[0] + r->padding, r->mark,
		 r->text[0], STATUS_ROW_BYTES);
	text_cut(fitting_step(r, steps, 0), r->columns[1], r->mark, r->text[1], STATUS_ROW_BYTES);
}

static void count_later_steps(struct status_rows *r, const struct headline *h)
{
	char text[64], *row = r->text[r->text[2][0] ? 2 : 1];

	for (int has_key = r->plan_key[0] != '\0';
	     has_order(h) && h->step_count > 1 && has_key >= 0; has_key--) {
		text_format(text, sizeof(text), GAP "(then %zu more%s%s)", h->step_count - 1,
			    has_key ? "; press " : "", has_key ? r->plan_key : "");
		if (text_width(row) + text_width(text) <= r->columns[has_key ? 0 : 1]) {
			text_append(row, STATUS_ROW_BYTES, "%s", text);
			return;
		}
	}
}

/* On a screen that is too low for two rows, an order goes before the explanation. */
static void fill_single(struct status_rows *r, const struct forms *statements,
			const struct forms *steps, bool has_order)
{
	struct status_rows order = {.columns[1] = r->columns[0], .mark = r->mark};

	if (has_order) {
		cut(&order, statements, steps);
		r->columns[0] -= text_width(order.text[1]) + (int)strlen(GAP);
	}
	if ((!has_order || r->columns[0] >= TEXT_MIN) && !fit(r, statements, ""))
		cut(r, statements, steps);
	text_append(r->text[0], STATUS_ROW_BYTES, "%s%s", r->text[0][0] && has_order ? GAP : "",
		    order.text[1]);
}

void status_rows_fill(struct status_rows *rows, const struct headline *h, const char *key)
{
	struct forms statements, steps;

	list_statements(rows, h, &statements);
	list_next_steps(rows, h, key, &steps);
	if (rows->columns[1] == 0) {
		fill_single(rows, &statements, &steps, has_order(h));
		return;
	}
	/* The later forms lack what must not be done, which matters more than a whole statement. */
	const char *brief = fitting_step(rows, &steps, 1);

	if (!fit(rows, &statements, steps.text[0]) && !fit(rows, &statements, brief) &&
	    !fit_fewer_clauses(rows, h, brief, true)) {
		if (rows->may_grow && brief[0] &&
		    (fit(rows, &statements, "") || fit_fewer_clauses(rows, h, "", false)))
			text_cut(fitting_step(rows, &steps, 0), rows->columns[1], rows->mark,
				 rows->text[rows->text[1][0] ? 2 : 1], STATUS_ROW_BYTES);
		else if (!fit_fewer_clauses(rows, h, brief, false))
			cut(rows, &statements, &steps);
	}
	count_later_steps(rows, h);
}
