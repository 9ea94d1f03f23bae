/* Line 2 of the screen after a failover: it says that writes of the old master are kept or lost, until somebody has decided
 * what becomes of them. Outages come before that, and smaller news behind it. */
#include "base/clock.h"
#include "base/text.h"
#include "episodes/kept_writes.h"
#include "headline/headline_private.h"
#include "health/kept_advice.h"

#include <stdio.h>
#include <string.h>

#define HALF_A_DAY_MS 43200000

struct keeping {
	const struct telling *t;
	const struct group *g;
	const struct kept_writes *k;
	char prefix[64]; /* "cache: " where there are several masters, else "" */
	char old[PROBLEM_NAME_BYTES], new[PROBLEM_NAME_BYTES];
};

static void use_name(const struct telling *t, const char *addr, char out[static PROBLEM_NAME_BYTES])
{
	text_format(out, PROBLEM_NAME_BYTES, "%s", addr[0] ? addr : "the old master");
	headline_shorten(t, out);
}

/* Writes " since 09:42": when the new master first said that it is one, else when the first write came that it did not
 * get. */
static void since_words(const struct keeping *w, char *out, size_t size)
{
	const struct failover_record *f = failover_latest(w->t->m, w->g);
	int64_t since_ms = f ? f->step_ms[STEP_ROLE_MASTER] : 0;
	char at[CLOCK_ISO_BYTES];

	since_ms = since_ms != 0 ? since_ms : w->k->facts.since_ms;
	out[0] = '\0';
	if (since_ms == 0)
		return;
	if (w->t->now_ms - since_ms < HALF_A_DAY_MS)
		clock_format_hms(model_wall_ms(w->t->m, since_ms), at);
	else
		clock_format_day_hms(model_wall_ms(w->t->m, since_ms), at);
	/* Leaves out the seconds. */
	text_format(out, size, " since %.*s", (int)strlen(at) - 3, at);
}

/* What was to be done before comes second. */
static void add_todo(const struct keeping *w, struct headline *h)
{
	char first[200] = "", others[sizeof(h->todo)];

	text_format(others, sizeof(others), "%s", h->todo);
	kept_advice(&w->t->speech, w->g, first, sizeof(first));
	text_format(h->todo, sizeof(h->todo), "%s%s%s", first, first[0] && others[0] ? "; " : "",
		    others);
	text_format(h->todo_brief, sizeof(h->todo_brief), "%s", first);
}

/* Puts the writes behind the headline where the next failure would be an outage, which is the greater worry. */
static void say_behind(const struct keeping *w, struct headline *h)
{
	char todo[sizeof(h->todo)];

	text_format(h->todo_brief, sizeof(h->todo_brief), "%s", h->todo);
	snprintf(h->outage, sizeof(h->outage), "writes of the old master are %s",
		 w->k->facts.state == KEPT_LOST ? "lost" : "kept");
	text_format(todo, sizeof(todo), "%s%s", h->todo, h->todo[0] ? "; " KEPT_HOW : KEPT_HOW);
	text_format(h->todo, sizeof(h->todo), "%s", todo);
}

static void say_first(const struct keeping *w, struct headline *h)
{
	const struct kept_facts *f = &w->k->facts;
	bool is_well = h->topic == HEADLINE_WELL || h->state[0] == '\0';
	char words[KEPT_WORDS_BYTES], since[CLOCK_ISO_BYTES + 8], others[sizeof(h->text)];

	text_format(others, sizeof(others), "%s", h->brief[0] ? h->brief : h->text);
	since_words(w, since, sizeof(since));
	if (is_well) {
		kept_words(f, "the old one", words);
		text_format(h->text, sizeof(h->text), "%s%s is master%s  %s", w->prefix, w->new,
			    since, words);
	}
	kept_words(f, w->old, words);
	text_format(h->brief, sizeof(h->brief), "%s%s", w->prefix, words);
	if (!is_well)
		text_format(h->text, sizeof(h->text), "%s%s; %s", w->prefix, words, others);
	add_todo(w, h);
	if (f->state == KEPT_PARTLY || f->state == KEPT_LOST)
		headline_state(h, "WRITES LOST", HEALTH_WARNING);
	else if (!h->state[0])
		headline_state(h, "OK", HEALTH_WARNING);
	h->health = HEALTH_WARNING;
	h->since_ms = f->since_ms;
	h->key = HEADLINE_NO_KEY;
	h->key_does[0] = '\0';
}

void headline_add_kept(const struct telling *t, const struct group *g, struct headline *h)
{
	struct keeping w = {.t = t, .g = g, .k = g ? kept_open_of(g, NULL) : NULL};
	const struct node *master = g ? model_node(t->m, g->master_id) : NULL;

	if (!w.k || h->health > HEALTH_WARNING || h->topic == HEADLINE_CHANGE)
		return;
	use_name(t, w.k->old_master, w.old);
	headline_name(t, master, w.new);
	if (t->d->kind == KIND_SENTINEL && t->d->group_count > 1)
		text_format(w.prefix, sizeof(w.prefix), "%.60s: ", g->name);
	if (h->unprotected)
		say_behind(&w, h);
	else
		say_first(&w, h);
}
