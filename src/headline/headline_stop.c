/* A master that is silent, where more is known than that: its Sentinels wait for it as well, or it is slow. */
#include "headline/headline_private.h"

#include "base/text.h"
#include "base/units.h"
#include "health/slow.h"
#include "readiness/readiness.h"

#define PING_OWED_MS 1000
#define NOTICE_MS    2000 /* Sentinels count from their next PING, and are asked once a second */

/* Returns whether a Sentinel also waits for the master's PONG: then our own link is not the cause. */
static bool sentinels_wait(const struct telling *t)
{
	for (size_t i = 0; i < t->g->view_count; i++)
		if (group_view_answers(t->m, &t->g->views[i]) &&
		    t->g->views[i].facts.last_ping_sent_ms >= PING_OWED_MS)
			return true;
	return false;
}

static bool say_countdown(const struct telling *t, const struct node *n, struct headline *h)
{
	const struct sentinel_view *v = group_best_answering(t->m, t->g);
	char master[PROBLEM_NAME_BYTES], age[UNITS_FOR_BYTES], limit[UNITS_BYTES];
	struct readiness r;

	if (!v || v->facts.down_after_ms < PING_OWED_MS || h->since_ms == 0 ||
	    t->now_ms - h->since_ms - NOTICE_MS > v->facts.down_after_ms || !sentinels_wait(t))
		return false;
	readiness_of(t->m, t->g, t->now_ms, &r);
	if (r.verdict != READY_YES)
		return false;
	text_format(h->text, sizeof(h->text),
		    "%s stands still%s; after %s the Sentinels replace it",
		    headline_name(t, n, master), units_for(t->now_ms, h->since_ms, age),
		    units_age(v->facts.down_after_ms, limit));
	return true;
}

static void say_slow(const struct telling *t, const struct problem *slow, struct headline *h)
{
	struct speech ageless = t->speech;
	char cause[PROBLEM_TEXT_BYTES];

	ageless.without_ages = true;
	problem_tell(&ageless, slow, SCOPE_ROW, NULL, cause, sizeof(cause));
	text_format(h->text, sizeof(h->text), "%s; it %s", h->brief, cause);
	headline_advise(t, slow, h);
}

/* Adds what likely holds the master up. Where there is little room, the text stays as it was. */
static void say_suspect(const struct telling *t, const struct node *n, struct headline *h)
{
	const char *suspect = slow_suspect(n, t->now_ms);

	if (!suspect)
		return;
	text_format(h->brief, sizeof(h->brief), "%s", h->text);
	text_format(h->text, sizeof(h->text), "%s; the cause is likely %s", h->brief, suspect);
}

bool headline_stands_still(const struct telling *t, const struct node *n, struct headline *h)
{
	/* A master that wakes between its stops answers the Sentinels then. */
	bool wakes = n->load && n->load->timeouts > 1;
	struct problem slow;

	if (n->link.state != LINK_SILENT || n->link.error == ERROR_PAUSED)
		return false;
	if (!wakes && say_countdown(t, n, h))
		say_suspect(t, n, h);
	else if (slow_problem(n, &slow))
		say_slow(t, &slow, h);
	else if (wakes)
		text_format(h->text, sizeof(h->text), "%s: it runs, but each answer comes too late",
			    h->brief);
	else if (slow_suspect(n, t->now_ms))
		text_format(h->text, sizeof(h->text), "%s, likely because of %s", h->brief,
			    slow_suspect(n, t->now_ms));
	else
		return false;
	return true;
}
