#include "views/frame/status_rows.h"

#include <string.h>

#include "base/text.h"
#include "base/wrap.h"
#include "model/clients/clients.h"

#define GAP        "  "
#define TEXT_MIN   12 /* columns; less of a text says nothing */
#define BRIEF_FORM 1  /* the index of the second longest form */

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

/* True if the first word must keep its case, as the name of a server, a master or a client does. */
static bool begins_with_name(const struct status_rows *r, const char *text)
{
	const struct model *m = r->names.model;
	const struct deployment *d = m ? model_deployment(m, r->names.deployment_id) : NULL;
	size_t len = strspn(text, "abcdefghijklmnopqrstuvwxyz");
	char word[NAME_BYTES];

	if (len == 0 || text[len] != ' ' || text_is(text, len, "redoubt"))
		return true;
	if (!d || text_is(text, len, "all")) /* spares a healthy deployment the search */
		return false;
	text_format(word, sizeof(word), "%.*s", (int)len, text);
	for (size_t i = 0; i < d->group_count; i++)
		if (strcmp(d->groups[i]->name, word) == 0)
			return true;
	FOR_EACH_NODE(n, m, d->id)
		if (node_has_short_name(m, n, word) || is_client_of(n, text, len))
			return true;
	return false;
}

/* Appends the text with a capital and a full stop, unless it is empty. */
static void add_sentence(char out[static STATUS_ROW_BYTES], const char *text, bool keeps_case)
{
	if (!text[0])
		return;
	if (out[0])
		text_append(out, STATUS_ROW_BYTES, " ");
	text_append(out, STATUS_ROW_BYTES, "%c%s", keeps_case ? text[0] : text[0] - 'a' + 'A',
		    text + 1);
	if (text[strlen(text) - 1] != '.')
		text_append(out, STATUS_ROW_BYTES, ".");
}

static char *next_form(struct forms *forms)
{
	forms->text[forms->count][0] = '\0';
	return forms->text[forms->count++];
}

static void add_statement(const struct status_rows *r, const char *effect, const char *text,
			  struct forms *out)
{
	char *form = next_form(out);

	add_sentence(form, effect, false);
	add_sentence(form, text, begins_with_name(r, text));
}

static void list_statements(const struct status_rows *r, const struct headline *h,
			    struct forms *out)
{
	out->count = 0;
	add_statement(r, h->effect, h->text, out);
	if (h->brief[0])
		add_statement(r, h->effect, h->brief, out);
	if (h->least[0])
		add_statement(r, h->effect, h->least, out);
}

static bool has_order(const struct headline *h)
{
	return h->todo[0] && !h->waits;
}

/* Lists the forms of the operator's step. */
static void list_orders(const struct headline *h, const char *key, struct forms *out)
{
	char orders[HEADLINE_FORMS][HEADLINE_TODO_BYTES];
	size_t count = headline_todo_forms(h, key, orders);

	out->count = 0;
	for (size_t i = 0; i < count; i++)
		text_format(next_form(out), STATUS_ROW_BYTES, "to do: %s", orders[i]);
}

static void add_wait(const struct status_rows *r, const char *text, const char *hold,
		     struct forms *out)
{
	char *form = next_form(out);

	add_sentence(form, text, begins_with_name(r, text));
	add_sentence(form, hold, false);
}

/* Lists the forms of what the servers do next, each with what the operator must not do meanwhile. */
static void list_waits(const struct status_rows *r, const struct headline *h, struct forms *out)
{
	/* The plan lags behind a running change of master. */
	bool uses_plan = h->topic != HEADLINE_CHANGE;
	const char *hold = uses_plan ? h->hold : "";
	const char *hold_brief = uses_plan ? h->hold_brief : "";
	const char *text = h->todo, *brief = h->todo_brief;

	if (h->note[0] || !uses_plan) {
		text = h->note;
		brief = h->note;
	}
	if (h->note_brief[0] && text[0])
		brief = h->note_brief;
	out->count = 0;
	add_wait(r, text, hold, out);
	add_wait(r, brief, hold, out);
	add_wait(r, brief, hold_brief, out);
	add_wait(r, "", hold_brief, out);
}

/* Lists the forms of a fact or a risk, with the key of the screen that explains it. */
static void list_remarks(const struct status_rows *r, const struct headline *h, const char *key,
			 struct forms *out)
{
	const char *brief = h->note_brief[0] ? h->note_brief : h->note;
	char text[STATUS_ROW_BYTES];

	out->count = 0;
	if (key) {
		text_format(text, sizeof(text), "%s (press %s)", h->note, key);
		add_wait(r, text, "", out);
		text_format(text, sizeof(text), "%s (press %s)", brief, key);
		add_wait(r, text, "", out);
	} else {
		add_wait(r, h->note, "", out);
	}
	add_wait(r, brief, "", out);
	add_wait(r, "", "", out);
}

/* --- placing them ----------------------------------------------------------------------------- */

/* Each function returns false if its text does not fit. The next attempt overwrites the rows. */

enum break_at { AT_CLAUSE, AT_WORD };

/* Puts `len` bytes of the statement into the first row, and the rest before the step. */
static bool place(struct status_rows *r, const char *statement, size_t len, const char *step)
{
	const char *rest = statement + len + strspn(statement + len, " ");

	text_format(r->text[0], STATUS_ROW_BYTES, "%.*s", (int)len, statement);
	text_format(r->text[1], STATUS_ROW_BYTES, "%s%s%s", rest, rest[0] && step[0] ? GAP : "",
		    step);
	return text_width(r->text[1]) <= r->columns[1];
}

/* Moves a break from behind a label that starts a sentence, such as "carts:", to before it. */
static size_t keep_label_with_text(const char *statement, size_t len)
{
	size_t start = len;

	if (len == 0 || statement[len - 1] != ':')
		return len;
	while (start > 0 && statement[start - 1] != ' ')
		start--;
	return start >= 2 && strchr(".;", statement[start - 2]) ? start - 1 : len;
}

/* Breaks the statement at the last possible place within `columns`. */
static bool wrap(struct status_rows *r, const char *statement, int columns, enum break_at where,
		 const char *step)
{
	size_t len = (where == AT_CLAUSE ? wrap_clauses : wrap_words)(statement, columns);

	return len > 0 && place(r, statement, keep_label_with_text(statement, len), step);
}

/* Places the longest statement that fits if it may continue in the second row. */
static bool fit_wrapped(struct status_rows *r, const struct forms *statements, enum break_at where,
			const char *step)
{
	for (size_t i = 0; i < statements->count; i++) {
		if (wrap(r, statements->text[i], r->columns[0], where, step))
			return true;
		if (wrap(r, statements->text[i], r->columns[0] + r->padding, where, step))
			return true;
	}
	return false;
}

/* Places the full or the brief statement within `columns`, and the step alone in the second row. */
static bool fit_unwrapped(struct status_rows *r, const struct forms *statements, int columns,
			  const char *step)
{
	for (size_t i = 0; i < statements->count && i <= BRIEF_FORM; i++)
		if (text_width(statements->text[i]) <= columns)
			return place(r, statements->text[i], strlen(statements->text[i]), step);
	return false;
}

/* Places the step with the best form of the statement that leaves room for it. */
static bool fit(struct status_rows *r, const struct forms *statements, const char *step)
{
	if (step[0] && fit_unwrapped(r, statements, r->columns[0], step))
		return true;
	if (step[0] && fit_unwrapped(r, statements, r->columns[0] + r->padding, step))
		return true;
	return fit_wrapped(r, statements, AT_CLAUSE, step) ||
	       fit_wrapped(r, statements, AT_WORD, step);
}

/* Returns the longest form from `first` on that fits into `columns`, or else the shortest. */
static const char *fitting_form(const struct forms *forms, size_t first, int columns)
{
	size_t i = first;

	while (i + 1 < forms->count && text_width(forms->text[i]) > columns)
		i++;
	return forms->text[i];
}

/* Fills the first row with the shortest statement: its first clause, or else the words that fit. */
static void cut_statement(struct status_rows *r, const struct forms *statements)
{
	const char *statement = statements->text[statements->count - 1];
	int columns = r->columns[0] + r->padding;
	size_t clause = strcspn(statement, ";"), fitting = text_fit(statement, columns);

	if (statement[fitting] && clause < fitting)
		text_format(r->text[0], STATUS_ROW_BYTES, "%.*s.", (int)clause, statement);
	else
		text_cut(statement, columns, r->mark, r->text[0], STATUS_ROW_BYTES);
}

/* Places the longest form of a wait that leaves room for the statement. */
static bool fit_wait(struct status_rows *r, const struct forms *statements,
		     const struct forms *waits)
{
	for (size_t i = 0; i < waits->count; i++) {
		if (!fit(r, statements, waits->text[i]))
			continue;
		r->shows_note = i + 1 < waits->count; /* the shortest form lacks it */
		return true;
	}
	return false;
}

static bool fit_order(struct status_rows *r, const struct forms *statements,
		      const struct forms *orders)
{
	if (fit(r, statements, orders->text[0]))
		return true;
	/* Even shorter orders lack what must not be done, which matters more than a whole statement. */
	return fit(r, statements, fitting_form(orders, BRIEF_FORM, r->columns[1]));
}

static void fill_two_rows(struct status_rows *r, const struct forms *statements,
			  const struct forms *steps, bool is_wait)
{
	if (is_wait ? fit_wait(r, statements, steps) : fit_order(r, statements, steps))
		return;
	cut_statement(r, statements);
	text_cut(fitting_form(steps, 0, r->columns[1]), r->columns[1], r->mark, r->text[1],
		 STATUS_ROW_BYTES);
}

/* On a screen that is too low for two rows, the statement gets the room that an order leaves. */
static void fill_one_row(struct status_rows *r, const struct forms *statements,
			 const struct forms *orders)
{
	char order[STATUS_ROW_BYTES] = "";

	if (orders) {
		text_cut(fitting_form(orders, 0, r->columns[0]), r->columns[0], r->mark, order,
			 sizeof(order));
		r->columns[0] -= text_width(order) + (int)strlen(GAP);
	}
	if (orders && r->columns[0] < TEXT_MIN) {
		text_format(r->text[0], STATUS_ROW_BYTES, "%s", order);
		return;
	}
	if (!fit(r, statements, ""))
		cut_statement(r, statements);
	if (orders)
		text_append(r->text[0], STATUS_ROW_BYTES, GAP "%s", order);
}

/* Says how to go on after a warning without a step or a wait, if the statement has left room. */
static void add_default_step(struct status_rows *r, const struct headline *h)
{
	const char *gap = r->text[1][0] ? GAP : "";
	const char *step = "If this lasts, see Problems (!).";

	if (h->topic == HEADLINE_CHANGE)
		step = "Wait for it to finish.";
	if (text_width(r->text[1]) + text_width(gap) + text_width(step) <= r->columns[1])
		text_append(r->text[1], STATUS_ROW_BYTES, "%s%s", gap, step);
}

/* In a single row, the request for an answer must not shorten the statement. */
static void drop_crowding_request(const struct status_rows *r, const struct headline *h,
				  const char *key, const struct forms *statements,
				  struct forms *orders)
{
	int width = text_width(statements->text[0]) + text_width(GAP) + text_width(orders->text[0]);

	if (!h->ask || r->columns[1] > 0 || width <= r->columns[0])
		return;
	struct headline plain = *h;

	plain.ask = NULL;
	list_orders(&plain, key, orders);
}

void status_rows_fill(struct status_rows *rows, const struct headline *h, const char *key)
{
	struct forms statements, steps = {0};

	list_statements(rows, h, &statements);
	if (has_order(h))
		list_orders(h, key, &steps);
	else if (h->note_screen != HEADLINE_NO_SCREEN)
		list_remarks(rows, h, key, &steps);
	else
		list_waits(rows, h, &steps);
	if (has_order(h))
		drop_crowding_request(rows, h, key, &statements, &steps);
	if (rows->columns[1] <= 0)
		fill_one_row(rows, &statements, has_order(h) ? &steps : NULL);
	else
		fill_two_rows(rows, &statements, &steps, !has_order(h));
	if (h->health >= HEALTH_WARNING && !steps.text[0][0])
		add_default_step(rows, h);
}
