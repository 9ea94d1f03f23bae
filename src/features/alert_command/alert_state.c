#include "features/alert_command/alert_state.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/alert/ack.h"
#include "base/mem.h"
#include "base/text.h"
#include "analysis/health/health_checks.h"

#define MINUTE_MS 60000
/* An alert is resolved after being inactive for this long. The delay quadruples each time the alert
 * fires again within an hour. */
#define RESOLVE_DELAY_MS     10000
#define RESOLVE_DELAY_MAX_MS 3600000
#define RETRIES_MAX          3
/* No message is sent for this long after the start: a half-discovered deployment may look
 * unhealthy. */
#define GRACE_MS 5000

struct alert {
	struct alert_subject of;
	struct fault fault;
	struct alert_message content; /* as of the last update that found the alert */
	enum health health;
	/* For each severity, since when the alert has been at least that severe; else 0. */
	int64_t since_ms[HEALTH_CRITICAL + 1];
	/* The last update in which the alert was active, and the last in which it may have been
	 * masked. */
	uint64_t seen_round, masked_round;
	int64_t gone_ms;          /* when the alert became inactive; 0: still active */
	enum health acked_health; /* acknowledged severity; HEALTH_OK: not acknowledged */
	/* notifications */
	enum health notified_health; /* last severity sent; HEALTH_OK: none, or send again */
	bool open;                   /* "firing" was sent, and "resolved" not yet */
	int64_t notified_ms, resolve_delay_ms;
	size_t flap_count; /* times the alert came back since its last message */
	/* delivery of the last message */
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
	int64_t first_update_ms;
	int64_t minute_ms; /* start of the minute that sent_count covers */
	int64_t sent_count;
	bool rate_limited; /* the rate limit has delayed a message */
};

struct alert_state *alert_state_new(const struct alerts *rules)
{
	struct alert_state *state = mem_alloc(sizeof(*state));

	state->rules = rules;
	return state;
}

void alert_state_free(struct alert_state *state)
{
	if (!state)
		return;
	free(state->alerts);
	free(state);
}

/* --- tracking active alerts ------------------------------------------------------------------- */

struct update_ctx {
	struct alert_state *state;
	const struct model *m;
	int64_t now_ms;
};

static struct alert *find_or_add_alert(struct alert_state *state, const struct active_alert *t)
{
	for (size_t i = 0; i < state->count; i++)
		if (state->alerts[i].content.kind == t->kind &&
		    fault_equal(state->alerts[i].fault, t->fault) &&
		    alert_same_subject(&state->alerts[i].of, &t->subject))
			return &state->alerts[i];
	*MEM_APPEND(state->alerts, state->count, state->cap) =
	    (struct alert){.of = t->subject, .fault = t->fault, .content.kind = t->kind};
	return &state->alerts[state->count - 1];
}

/* Receivers identify an alert by its subject and kind, which several faults can share. */
static bool is_sibling(const struct alert *a, const struct alert *other)
{
	return other != a && other->content.kind == a->content.kind &&
	       alert_same_subject(&other->of, &a->of);
}

static void share_names(const struct alert_state *state, struct alert *a)
{
	for (size_t i = 0; i < state->count; i++) {
		const struct alert_message *sent = &state->alerts[i].content;

		if (!state->alerts[i].open || !is_sibling(a, &state->alerts[i]))
			continue;
		memcpy(a->content.deployment, sent->deployment, sizeof(sent->deployment));
		memcpy(a->content.subject, sent->subject, sizeof(sent->subject));
	}
}

static void update_content(struct alert *a, const struct model *m, const struct active_alert *t)
{
	const struct node *n = model_node(m, t->affected_node_id);
	struct alert_message *w = &a->content;

	w->since_ms = t->headline.since_ms;
	w->problem = t->fault.name;
	alert_headline_text(&t->headline, w->text);
	active_alert_advice(t, w->todo, sizeof(w->todo));
	w->addr[0] = '\0';
	if (n)
		endpoint_format(&n->addr, w->addr);
	/* Keeps the names of a firing alert: a shard is named after its master, which may
	 * change. */
	if (a->open)
		return;
	text_format(w->deployment, sizeof(w->deployment), "%s",
		    model_deployment(m, t->subject.deployment_id)->name);
	alert_subject_text(m, &t->subject, w->subject, sizeof(w->subject));
}

/* Records the alert's severity, and when each severity level was reached. */
static void update_health(struct alert *a, enum health health, int64_t now_ms)
{
	a->health = health;
	for (enum health h = HEALTH_UNKNOWN; h <= HEALTH_CRITICAL; h++)
		if (h > health)
			a->since_ms[h] = 0;
		else if (a->since_ms[h] == 0)
			a->since_ms[h] = now_ms;
}

static void update_ack(struct alert *a, const struct ack *ack)
{
	/* The acknowledgement ended while the alert is still active: notify again. */
	if (!ack && a->acked_health != HEALTH_OK)
		a->notified_health = HEALTH_OK;
	a->acked_health = ack ? ack->health : HEALTH_OK;
}

static bool may_mask(const struct active_alert *t, const struct alert *a)
{
	if (!active_alert_hides(t, &a->of, a->content.kind, a->health))
		return false;
	if (t->kind == ALERT_UNKNOWN || t->kind <= ALERT_NO_MASTER)
		return true;
	return t->can_mask && t->fault.node_id == a->fault.node_id;
}

/* Marks the alerts that t may mask, so that they do not count as resolved. */
static void mark_masked_alerts(struct alert_state *state, const struct active_alert *t)
{
	for (size_t i = 0; i < state->count; i++)
		if (may_mask(t, &state->alerts[i]))
			state->alerts[i].masked_round = state->round;
}

static void update_alert(void *owner, const struct active_alert *t)
{
	const struct update_ctx *ctx = owner;
	struct alert *a;

	mark_masked_alerts(ctx->state, t);
	if (!active_alert_is_real(t))
		return;
	a = find_or_add_alert(ctx->state, t);
	update_content(a, ctx->m, t);
	update_health(a, t->health, ctx->now_ms);
	update_ack(a, ack_of(ctx->m, t));
	a->seen_round = ctx->state->round;
	a->flap_count += a->gone_ms != 0 && a->open;
	a->gone_ms = 0;
}

/* An alert that fired is kept for an hour after its end, to detect flapping. */
static bool can_be_dropped(const struct alert *a, int64_t now_ms)
{
	return a->gone_ms != 0 && !a->open &&
	       (a->notified_ms == 0 || now_ms - a->gone_ms >= RESOLVE_DELAY_MAX_MS);
}

/* Only the last of the siblings sends "resolved". */
static void hand_over(struct alert_state *state, struct alert *a)
{
	for (size_t i = 0; a->open && i < state->count; i++) {
		struct alert *heir = &state->alerts[i];

		if (!is_sibling(a, heir) || (!heir->open && heir->gone_ms != 0))
			continue;
		if (!heir->open) {
			share_names(state, heir);
			heir->content.health = a->content.health;
			heir->resolve_delay_ms = a->resolve_delay_ms;
		}
		heir->open = true;
		a->open = false;
		a->notified_health = HEALTH_OK;
	}
}

static void update_inactive_alerts(struct alert_state *state, int64_t now_ms)
{
	for (size_t i = state->count; i-- > 0;) {
		struct alert *a = &state->alerts[i];

		if (a->gone_ms != 0 && now_ms - a->gone_ms >= a->resolve_delay_ms)
			hand_over(state, a);
		if (a->seen_round == state->round || a->masked_round == state->round)
			continue;
		memset(a->since_ms, 0, sizeof(a->since_ms));
		a->gone_ms = a->gone_ms != 0 ? a->gone_ms : now_ms;
		if (can_be_dropped(a, now_ms))
			*a = state->alerts[--state->count];
	}
}

void alert_state_update(struct alert_state *state, const struct model *m, int64_t now_ms)
{
	struct update_ctx ctx = {state, m, now_ms};

	if (state->round++ == 0)
		state->first_update_ms = now_ms;
	FOR_EACH_DEPLOYMENT(d, m)
		active_alerts_each(m, d, now_ms, update_alert, &ctx);
	update_inactive_alerts(state, now_ms);
}

/* --- deciding which message is due ------------------------------------------------------------ */

/* Returns the highest severity that has lasted for its configured `for` time. */
static enum health sustained_health(const struct alert_state *state, const struct alert *a,
				    int64_t now_ms)
{
	enum health h = a->seen_round == state->round ? a->health : HEALTH_OK;

	for (; h > HEALTH_OK; h--) {
		int64_t least_s = h == HEALTH_CRITICAL ? state->rules->critical_for_s
						       : state->rules->warning_for_s;

		if (now_ms - a->since_ms[h] >= least_s * 1000)
			break;
	}
	return h;
}

static bool is_resolved(const struct alert *a, int64_t now_ms)
{
	return a->open && a->gone_ms != 0 && now_ms - a->gone_ms >= a->resolve_delay_ms;
}

static bool is_due(const struct alert_state *state, const struct alert *a, int64_t now_ms)
{
	enum health health = sustained_health(state, a, now_ms),
		    notified_health = a->notified_health;

	if (now_ms < a->not_before_ms)
		return false;
	if (state->rules->repeat_s > 0 && now_ms - a->notified_ms >= state->rules->repeat_s * 1000)
		notified_health = HEALTH_OK;
	return is_resolved(a, now_ms) || (health > notified_health && health > a->acked_health);
}

static struct alert *worst_due(struct alert_state *state, int64_t now_ms)
{
	struct alert *worst = NULL;

	for (size_t i = 0; i < state->count; i++) {
		struct alert *a = &state->alerts[i];

		if (is_due(state, a, now_ms) &&
		    (!worst ||
		     sustained_health(state, a, now_ms) > sustained_health(state, worst, now_ms)))
			worst = a;
	}
	return worst;
}

/* --- building messages ------------------------------------------------------------------------ */

static void fire(struct alert *a, enum health health, int64_t now_ms)
{
	if (!a->open) {
		bool again = a->notified_ms != 0;

		a->resolve_delay_ms = again ? a->resolve_delay_ms * 4 : RESOLVE_DELAY_MS;
		if (a->resolve_delay_ms > RESOLVE_DELAY_MAX_MS)
			a->resolve_delay_ms = RESOLVE_DELAY_MAX_MS;
		a->failures = 0;
	}
	a->open = true;
	a->notified_health = a->content.health = health;
	a->notified_ms = now_ms;
}

/* Marks the alert as notified and updates a->content. Returns true if the alert is resolved. */
static bool mark_notified(struct alert_state *state, struct alert *a, int64_t now_ms)
{
	bool resolved = is_resolved(a, now_ms);

	if (resolved) {
		a->open = false;
		a->notified_health = HEALTH_OK;
	} else {
		share_names(state, a);
		fire(a, sustained_health(state, a, now_ms), now_ms);
	}
	a->content.resolved = resolved;
	a->message = state->last_message;
	return resolved;
}

static void append_held_alert(struct alert_message *out, const struct alert *a, size_t *more)
{
	size_t len = strlen(out->held);

	if (len + 2 * sizeof(a->content.subject) > sizeof(out->held))
		++*more;
	else
		text_format(out->held + len, sizeof(out->held) - len, "%s%s %s %s", len ? ", " : "",
			    a->content.resolved ? "over:" : "firing:", a->content.subject,
			    alert_kind_name(a->content.kind));
}

/* Lists all alerts that the rate limit has delayed in the message `out`. */
static void append_held_alerts(struct alert_state *state, int64_t now_ms, struct alert_message *out)
{
	struct alert *a;
	size_t more = 0, len;

	while (state->rate_limited && (a = worst_due(state, now_ms))) {
		mark_notified(state, a, now_ms);
		append_held_alert(out, a, &more);
	}
	len = strlen(out->held);
	if (more > 0)
		text_format(out->held + len, sizeof(out->held) - len, " and %zu more", more);
	state->rate_limited = false;
}

/* Writes the current status of the resolved alert's subject into the message. */
static void format_resolution(const struct model *m, const struct alert *a, int64_t now_ms,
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
	headline_of(m, d, &v, now_ms, &h);
	alert_headline_text(&h, out->text);
	headline_todo(&h, NULL, out->todo, sizeof(out->todo));
}

static bool rate_limit_allows(struct alert_state *state, int64_t now_ms)
{
	if (state->minute_ms == 0 || now_ms - state->minute_ms >= MINUTE_MS) {
		state->minute_ms = now_ms;
		state->sent_count = 0;
	}
	return state->sent_count < state->rules->per_minute;
}

bool alert_state_next_message(struct alert_state *state, const struct model *m, int64_t now_ms,
			      struct alert_message *out)
{
	struct alert *a = worst_due(state, now_ms);

	if (!a || now_ms - state->first_update_ms < GRACE_MS)
		return false;
	if (!rate_limit_allows(state, now_ms)) {
		state->rate_limited = true;
		return false;
	}
	state->sent_count++;
	state->last_message++;
	bool resolved = mark_notified(state, a, now_ms);
	*out = a->content;
	out->number = state->last_message;
	if (resolved)
		format_resolution(m, a, now_ms, out);
	if (a->flap_count > 0)
		text_format(out->held, sizeof(out->held), "it was gone and came back %zu time%s",
			    a->flap_count, a->flap_count == 1 ? "" : "s");
	a->flap_count = 0;
	append_held_alerts(state, now_ms, out);
	return true;
}

/* --- delivery results ------------------------------------------------------------------------- */

static void schedule_retry(struct alert *a, int64_t now_ms)
{
	if (a->failures++ >= RETRIES_MAX)
		return;
	a->not_before_ms = now_ms + MINUTE_MS;
	a->notified_health = HEALTH_OK;
	a->open = true;
}

void alert_state_message_done(struct alert_state *state, uint32_t number, bool delivered,
			      int64_t now_ms)
{
	for (size_t i = 0; i < state->count; i++) {
		struct alert *a = &state->alerts[i];

		if (a->message != number)
			continue;
		if (delivered)
			a->failures = 0;
		else
			schedule_retry(a, now_ms);
	}
}
