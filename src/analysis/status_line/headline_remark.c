/*
 * Chooses what the status line's second row says while nothing is wrong.
 *
 * It prefers a current fact other than evictions, then a warning of the doctor that is news
 * (headline_risk), then evictions, undated counters and settings.
 */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "analysis/facts/server_facts.h"

#define BRIEF_COLUMNS 54 /* what a row of 80 columns leaves beside the key */

static void remark_on_fact(const struct headline_ctx *t, const struct server_fact *f)
{
	server_fact_sentence(&t->format, f, t->h->note);
	t->h->note_brief[0] = '\0';
	t->h->note_screen = HEADLINE_LOAD;
	t->h->note_group_id = f->node->group_id;
}

static void remark_on_risk(const struct headline_ctx *t, const struct headline_risk *f)
{
	struct headline *h = t->h;
	bool names_subject = f->is_of_node || (f->is_of_group && t->d->group_count > 1);
	char text[SENTENCE_BYTES];

	PUT(text, "%s%s%s", names_subject ? f->subject : "", names_subject ? ": " : "", f->text);
	PUT(h->note, "%s", SHORTEN(t, text));
	size_t clause = text_clause(h->note, BRIEF_COLUMNS);
	size_t subject = names_subject ? strlen(SHORTEN(t, f->subject)) : 0;

	if (clause > subject)
		PUT(h->note_brief, "%.*s", (int)clause, h->note);
	else
		PUT(h->note_brief, "the Doctor warns of %s", f->id);
	h->note_screen = HEADLINE_DOCTOR;
}

/* A cache that evicts all day must not hide a new risk. */
bool headline_remark(const struct headline_ctx *t)
{
	struct server_fact fact;
	bool has_fact = server_fact_leading(t->m, t->d, t->now_ms, &fact);

	if (t->risk && !(has_fact && server_fact_is_urgent(&fact)))
		remark_on_risk(t, t->risk);
	else if (has_fact)
		remark_on_fact(t, &fact);
	return t->risk || has_fact;
}
