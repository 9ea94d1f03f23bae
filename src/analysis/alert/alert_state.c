#include "analysis/alert/alert_state.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/alert/ack.h"
#include "base/mem.h"
#include "base/text.h"
#include "analysis/health/health_checks.h"

#define MINUTE_MS 60000
/* So long it must be gone, and four times as long each time it comes back within the hour. */
#define CALM_MS     10000
#define CALM_MAX_MS 3600000
#define TRIES_MAX   3
/* A deployment is pieced together from the answers of many: until then anything may look wrong. */
#define GRACE_MS 5000

struct alert {
	struct alert_subject of;
	struct alert_message words; /* as it was seen last */
	enum health health;
	int64_t since_ms[HEALTH_CRITICAL +
			 1];   /* at least so bad since, as far as we saw; 0: it is not */
	uint64_t seen, hidden; /* the last look that did, or that it may be hidden from */
	int64_t gone_ms;       /* 0: it is there */
	enum health known;     /* as bad as it was acknowledged */
	/* what was told */
	enum health told; /* HEALTH_OK: that it fires is yet to be told, or to be told again */
	bool open;        /* it was, and that it is over was not */
	int64_t told_ms, calm_ms;
	size_t returns; /* it was gone and came back, untold */
	/* how that went */
	uint32_t message;
	unsigned failures;
	int64_t not_before_ms;
};

struct alert_state {
	const struct alerts *rules;
	struct alert *alerts; /* owned */
	size_t count, cap;
	uint64_t round;
	uint32_t last_message;
	int64_t first_look_ms;
	int64_t minute_ms; /* since when these were told */
	int64_t told;
	bool holds_back; /* more was due than could be told */
};

struct alert_state *alert_state_new(const struct alerts *rules)
{
	struct alert_state *b = mem_alloc(sizeof(*b));

	b->rules = rules;
	return b;
}

void alert_state_free(struct alert_state *b)
{
	if (!b)
		return;
	free(b->alerts);
	free(b);
}

/* --- what is there ------------------------------------------------------------------------------- */

struct look {
	struct alert_state *book;
	const struct model *m;
	int64_t now_ms;
};

static struct alert *obtain(struct alert_state *b, const struct active_alert *t)
{
	for (size_t i = 0; i < b->count; i++)
		if (b->alerts[i].words.kind == t->kind &&
		    alert_same_subject(&b->alerts[i].of, &t->of))
			return &b->alerts[i];
	b->alerts = mem_grow(b->alerts, &b->cap, b->count + 1, sizeof(*b->alerts));
	b->alerts[b->count] = (struct alert){.of = t->of, .words.kind = t->kind};
	return &b->alerts[b->count++];
}

static void take_words(struct alert *a, const struct model *m, const struct active_alert *t)
{
	const struct node *n = model_node(m, t->about_id);
	struct alert_message *w = &a->words;

	w->since_ms = t->headline.since_ms;
	alert_headline_text(&t->headline, w->text);
	headline_todo(&t->headline, NULL, w->todo, sizeof(w->todo));
	if (a->open) /* a shard is called as its master, which may be another one by now */
		return;
	text_format(w->deployment, sizeof(w->deployment), "%s",
		    model_deployment(m, t->of.deployment_id)->name);
	alert_subject_text(m, &t->of, w->subject, sizeof(w->subject));
	w->addr[0] = '\0';
	if (n)
		endpoint_format(&n->addr, w->addr);
}

/* Its severity, and since when it is at least so bad. */
static void take_health(struct alert *a, enum health health, int64_t now_ms)
{
	a->health = health;
	for (enum health h = HEALTH_UNKNOWN; h <= HEALTH_CRITICAL; h++)
		if (h > health)
			a->since_ms[h] = 0;
		else if (a->since_ms[h] == 0)
			a->since_ms[h] = now_ms;
}

static void take_ack(struct alert *a, const struct ack *ack)
{
	/* Its time is over, and the thing is not. */
	if (!ack && a->known != HEALTH_OK)
		a->told = HEALTH_OK;
	a->known = ack ? ack->health : HEALTH_OK;
}

/* What was not seen may be hidden behind something as bad. */
static void look_behind(struct alert_state *b, const struct active_alert *t)
{
	for (size_t i = 0; i < b->count; i++)
		if (active_alert_hides(t, &b->alerts[i].of, b->alerts[i].words.kind,
				       b->alerts[i].health))
			b->alerts[i].hidden = b->round;
}

static void see(void *owner, const struct active_alert *t)
{
	const struct look *l = owner;
	struct alert *a;

	look_behind(l->book, t);
	if (!active_alert_is_real(t))
		return;
	a = obtain(l->book, t);
	take_words(a, l->m, t);
	take_health(a, t->health, l->now_ms);
	take_ack(a, ack_of(l->m, t));
	a->seen = l->book->round;
	a->returns += a->gone_ms != 0 && a->open;
	a->gone_ms = 0;
}

/* How often it comes back is remembered for an hour. */
static bool is_forgotten(const struct alert *a, int64_t now_ms)
{
	return a->gone_ms != 0 && !a->open &&
	       (a->told_ms == 0 || now_ms - a->gone_ms >= CALM_MAX_MS);
}

static void look_for_gone(struct alert_state *b, int64_t now_ms)
{
	for (size_t i = b->count; i-- > 0;) {
		struct alert *a = &b->alerts[i];

		if (a->seen == b->round || a->hidden == b->round)
			continue;
		memset(a->since_ms, 0, sizeof(a->since_ms));
		a->gone_ms = a->gone_ms != 0 ? a->gone_ms : now_ms;
		if (is_forgotten(a, now_ms))
			*a = b->alerts[--b->count];
	}
}

void alert_state_update(struct alert_state *b, const struct model *m, int64_t now_ms)
{
	struct look l = {b, m, now_ms};
	const struct deployment *d;
	size_t cursor = 0;

	if (b->round++ == 0)
		b->first_look_ms = now_ms;
	while ((d = model_next_deployment(m, &cursor)))
		active_alerts_each(m, d, now_ms, see, &l);
	look_for_gone(b, now_ms);
}

/* --- what is due --------------------------------------------------------------------------------- */

/* The worst of what has lasted. */
static enum health lasted(const struct alert_state *b, const struct alert *a, int64_t now_ms)
{
	enum health h = a->seen == b->round ? a->health : HEALTH_OK;

	for (; h > HEALTH_OK; h--) {
		int64_t least_s =
		    h == HEALTH_CRITICAL ? b->rules->critical_for_s : b->rules->warning_for_s;

		if (now_ms - a->since_ms[h] >= least_s * 1000)
			break;
	}
	return h;
}

static bool is_over(const struct alert *a, int64_t now_ms)
{
	return a->open && a->gone_ms != 0 && now_ms - a->gone_ms >= a->calm_ms;
}

static bool is_due(const struct alert_state *b, const struct alert *a, int64_t now_ms)
{
	enum health health = lasted(b, a, now_ms), told = a->told;

	if (now_ms < a->not_before_ms)
		return false;
	if (b->rules->repeat_s > 0 && now_ms - a->told_ms >= b->rules->repeat_s * 1000)
		told = HEALTH_OK;
	return is_over(a, now_ms) || (health > told && health > a->known);
}

static struct alert *worst_due(struct alert_state *b, int64_t now_ms)
{
	struct alert *worst = NULL;

	for (size_t i = 0; i < b->count; i++) {
		struct alert *a = &b->alerts[i];

		if (is_due(b, a, now_ms) &&
		    (!worst || lasted(b, a, now_ms) > lasted(b, worst, now_ms)))
			worst = a;
	}
	return worst;
}

/* --- telling it ---------------------------------------------------------------------------------- */

static void fire(struct alert *a, enum health health, int64_t now_ms)
{
	if (!a->open) {
		bool again = a->told_ms != 0;

		a->calm_ms = again ? a->calm_ms * 4 : CALM_MS;
		if (a->calm_ms > CALM_MAX_MS)
			a->calm_ms = CALM_MAX_MS;
		a->failures = 0;
	}
	a->open = true;
	a->told = a->words.health = health;
	a->told_ms = now_ms;
}

/* It counts as told; what the message says is in a->words. */
static bool tell(struct alert_state *b, struct alert *a, int64_t now_ms)
{
	bool over = is_over(a, now_ms);

	if (over) {
		a->open = false;
		a->told = HEALTH_OK;
	} else {
		fire(a, lasted(b, a, now_ms), now_ms);
	}
	a->words.resolved = over;
	a->message = b->last_message;
	return over;
}

static void hold(struct alert_message *out, const struct alert *a, size_t *more)
{
	size_t len = strlen(out->held);

	if (len + 2 * sizeof(a->words.subject) > sizeof(out->held))
		++*more;
	else
		text_format(out->held + len, sizeof(out->held) - len, "%s%s %s %s", len ? ", " : "",
			    a->words.resolved ? "over:" : "firing:", a->words.subject,
			    alert_kind_name(a->words.kind));
}

/* All that had to wait goes with the first one that need not. */
static void tell_held_back(struct alert_state *b, int64_t now_ms, struct alert_message *out)
{
	struct alert *a;
	size_t more = 0, len;

	while (b->holds_back && (a = worst_due(b, now_ms))) {
		tell(b, a, now_ms);
		hold(out, a, &more);
	}
	len = strlen(out->held);
	if (more > 0)
		text_format(out->held + len, sizeof(out->held) - len, " and %zu more", more);
	b->holds_back = false;
}

/* How its subject is now. */
static void say_over(const struct model *m, const struct alert *a, int64_t now_ms,
		     struct alert_message *out)
{
	const struct deployment *d = model_deployment(m, a->of.deployment_id);
	const struct group *g = model_group(m, a->of.group_id);
	const struct node *n = model_node(m, a->of.node_id);
	struct verdict v;
	struct headline h;

	text_format(out->text, sizeof(out->text), "no longer watched");
	out->todo[0] = '\0';
	if (!d || (a->of.group_id != 0 && !g) || (a->of.node_id != 0 && !n))
		return;
	if (g)
		health_group(m, g, now_ms, &v);
	else if (n)
		health_ungrouped_node(m, n, now_ms, &v);
	else
		health_deployment(m, d, now_ms, &v);
	headline_of(m, d, &v, now_ms, false, &h);
	alert_headline_text(&h, out->text);
	headline_todo(&h, NULL, out->todo, sizeof(out->todo));
}

static bool has_room(struct alert_state *b, int64_t now_ms)
{
	if (b->minute_ms == 0 || now_ms - b->minute_ms >= MINUTE_MS) {
		b->minute_ms = now_ms;
		b->told = 0;
	}
	return b->told < b->rules->per_minute;
}

bool alert_state_next_message(struct alert_state *b, const struct model *m, int64_t now_ms,
			      struct alert_message *out)
{
	struct alert *a = worst_due(b, now_ms);

	if (!a || now_ms - b->first_look_ms < GRACE_MS)
		return false;
	if (!has_room(b, now_ms)) {
		b->holds_back = true;
		return false;
	}
	b->told++;
	b->last_message++;
	bool over = tell(b, a, now_ms);
	*out = a->words;
	out->number = b->last_message;
	if (over)
		say_over(m, a, now_ms, out);
	if (a->returns > 0)
		text_format(out->held, sizeof(out->held), "it was gone and came back %zu time%s",
			    a->returns, a->returns == 1 ? "" : "s");
	a->returns = 0;
	tell_held_back(b, now_ms, out);
	return true;
}

/* --- what became of it --------------------------------------------------------------------------- */

static void untell(struct alert *a, int64_t now_ms)
{
	if (a->failures++ >= TRIES_MAX)
		return;
	a->not_before_ms = now_ms + MINUTE_MS;
	a->told = HEALTH_OK;
	a->open = true;
}

void alert_state_message_done(struct alert_state *b, uint32_t number, bool arrived, int64_t now_ms)
{
	for (size_t i = 0; i < b->count; i++) {
		struct alert *a = &b->alerts[i];

		if (a->message != number)
			continue;
		if (arrived)
			a->failures = 0;
		else
			untell(a, now_ms);
	}
}
