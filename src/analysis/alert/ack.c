#include "analysis/alert/ack.h"

#include <stdio.h>
#include <string.h>

#include "analysis/alert/saved_acks.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/hooks.h"
#include "model/store.h"

/* An acknowledgement outlives its alert by this long, in case the alert flaps. */
#define RESOLVE_DELAY_MS 60000

static struct alert_subject subject_of(const struct ack *a)
{
	return (struct alert_subject){a->deployment_id, a->group_id, a->node_id};
}

static struct ack *find_ack(const struct model *m, const struct active_alert *t)
{
	for (size_t i = 0; i < m->ack_count; i++) {
		const struct alert_subject of = subject_of(&m->acks[i]);

		if (alert_same_subject(&of, &t->subject) &&
		    strcmp(m->acks[i].kind, alert_kind_name(t->kind)) == 0)
			return &m->acks[i];
	}
	return NULL;
}

const struct ack *ack_of(const struct model *m, const struct active_alert *t)
{
	const struct ack *a = find_ack(m, t);

	/* An outage is one incident, whatever its current cause. */
	if (!a || a->fault_count == 0 || t->kind <= ALERT_NO_MASTER || t->kind == ALERT_UNKNOWN)
		return a;
	for (size_t i = 0; i < a->fault_count; i++)
		if (fault_equal(t->fault, (struct fault){a->faults[i].name, a->faults[i].node_id}))
			return a;
	return NULL;
}

static void add_fault(struct ack *a, struct fault f)
{
	if (a->fault_count == ACK_FAULTS_MAX) {
		a->fault_count = 0;
		return;
	}
	text_format(a->faults[a->fault_count].name, sizeof(a->faults[0].name), "%s", f.name);
	a->faults[a->fault_count++].node_id = f.node_id;
}

/* Adds a further fault to an acknowledgement that ends at that time; false if there is none. */
static bool extend_ack(const struct model *m, const struct active_alert *t, int64_t until_wall_ms)
{
	struct ack *a = find_ack(m, t);

	if (!a || a->until_wall_ms != until_wall_ms)
		return false;
	if (!ack_of(m, t))
		add_fault(a, t->fault);
	return true;
}

bool ack_covers(const struct ack *a, const struct active_alert *t)
{
	return a && a->health >= t->health;
}

const struct ack *ack_next(const struct model *m, uint32_t deployment_id, size_t *cursor)
{
	while (*cursor < m->ack_count) {
		const struct ack *a = &m->acks[(*cursor)++];

		if (a->deployment_id == deployment_id)
			return a;
	}
	return NULL;
}

char *ack_expiry_text(const struct ack *a, int64_t now_ms, char out[static ACK_UNTIL_BYTES])
{
	char text[CLOCK_ISO_BYTES];

	clock_format_dated(a->until_wall_ms, a->until_wall_ms - (a->until_ms - now_ms), text);
	/* Drops the seconds. */
	text_format(out, ACK_UNTIL_BYTES, "%.*s", (int)strlen(text) - 3, text);
	return out;
}

/* --- events -------------------------------------------------------------------------------------- */

static void log_ack_event(struct model *m, enum event_kind kind, const struct ack *a,
			  const char *detail)
{
	const struct alert_subject of = subject_of(a);
	char subject[NAME_BYTES], text[ALERT_TEXT_BYTES + sizeof(a->by) + 80];

	alert_subject_text(m, &of, subject, sizeof(subject));
	text_format(text, sizeof(text), "%s, %s", a->kind, detail);
	model_event(m, &(struct event_args){.kind = kind,
					    .deployment_id = a->deployment_id,
					    .node_id = a->node_id,
					    .group_id = a->group_id,
					    .subject = subject,
					    .detail = text});
	m->changed |= TOPIC_HEALTH;
}

static void end_ack(struct model *m, size_t i, const char *why)
{
	struct ack a = m->acks[i];

	m->acks[i] = m->acks[--m->ack_count];
	log_ack_event(m, EVENT_ACK_OVER, &a, why);
}

/* --- adding and withdrawing acknowledgements -------------------------------------------------- */

struct ack_request {
	struct model *m;
	int64_t seconds;
	const char *by;
};

static struct ack *find_or_add(struct model *m, const struct active_alert *t)
{
	struct ack *a = find_ack(m, t);

	if (a)
		return a;
	return MEM_APPEND(m->acks, m->ack_count, m->ack_cap);
}

static void acknowledge_alert(void *owner, const struct active_alert *t)
{
	const struct ack_request *n = owner;
	struct model *m = n->m;
	struct ack *a;
	char detail[ALERT_TEXT_BYTES + sizeof(a->by) + 40], until[ACK_UNTIL_BYTES],
	    zone[CLOCK_ISO_BYTES];

	if (!active_alert_is_real(t) || extend_ack(m, t, m->wall_ms + n->seconds * 1000))
		return;
	a = find_or_add(m, t);
	*a = (struct ack){.deployment_id = t->subject.deployment_id,
			  .group_id = t->subject.group_id,
			  .node_id = t->subject.node_id,
			  .health = t->health,
			  .seen_ms = m->now_ms,
			  .noted_wall_ms = m->wall_ms,
			  .until_ms = m->now_ms + n->seconds * 1000,
			  .until_wall_ms = m->wall_ms + n->seconds * 1000};
	snprintf(a->kind, sizeof(a->kind), "%s", alert_kind_name(t->kind));
	text_format(a->by, sizeof(a->by), "%s", n->by);
	add_fault(a, t->fault);
	text_format(detail, sizeof(detail), "by %s until %s%s", a->by,
		    ack_expiry_text(a, m->now_ms, until),
		    clock_format_zone(a->until_wall_ms, zone));
	log_ack_event(m, EVENT_ACK, a, detail);
}

struct ack_restore {
	struct model *m;
	struct saved_ack saved;
};

/* Restores an earlier session's acknowledgement. That session has already logged the event. */
static void restore_ack(void *owner, const struct active_alert *t)
{
	const struct ack_restore *k = owner;
	struct model *m = k->m;
	struct ack *a;

	if (!saved_ack_matches(m, &k->saved, t) || extend_ack(m, t, k->saved.until_wall_ms))
		return;
	a = find_or_add(m, t);
	*a = (struct ack){.deployment_id = t->subject.deployment_id,
			  .group_id = t->subject.group_id,
			  .node_id = t->subject.node_id,
			  .health = k->saved.health,
			  .seen_ms = m->now_ms,
			  .noted_wall_ms = k->saved.noted_wall_ms,
			  .until_ms = m->now_ms + k->saved.until_wall_ms - m->wall_ms,
			  .until_wall_ms = k->saved.until_wall_ms};
	snprintf(a->kind, sizeof(a->kind), "%s", alert_kind_name(t->kind));
	text_format(a->by, sizeof(a->by), "%s", k->saved.by);
	add_fault(a, t->fault);
	m->changed |= TOPIC_HEALTH;
}

static void withdraw_acks(struct model *m, uint32_t deployment_id, const char *by)
{
	char why[sizeof(((struct ack *)0)->by) + 20];

	text_format(why, sizeof(why), "taken back by %s", by);
	for (size_t i = m->ack_count; i-- > 0;)
		if (m->acks[i].deployment_id == deployment_id)
			end_ack(m, i, why);
}

void acks_observe(struct model *m, const struct observation *obs)
{
	bool is_ack = obs->question == ASK_ACK || obs->question == ASK_SAVED_ACK;
	const struct node *n = is_ack ? model_node(m, obs->node_id) : NULL;
	const struct deployment *d = n ? model_deployment(m, n->deployment_id) : NULL;
	const union local_facts *f = obs->u.local;

	if (!d)
		return;
	if (obs->question == ASK_SAVED_ACK) {
		struct ack_restore restore = {.m = m};

		if (saved_ack_from_facts(f, &restore.saved))
			active_alerts_each(m, d, m->now_ms, restore_ack, &restore);
	} else if (f->ack.seconds == 0) {
		withdraw_acks(m, d->id, f->ack.by);
	} else {
		struct ack_request request = {.m = m, .seconds = f->ack.seconds, .by = f->ack.by};

		active_alerts_each(m, d, m->now_ms, acknowledge_alert, &request);
	}
}

/* --- expiry ----------------------------------------------------------------------------------- */

/* Updates seen_ms of each acknowledgement whose alert is t, or may be masked by t. */
static void refresh_acks_for_alert(void *owner, const struct active_alert *t)
{
	struct model *m = owner;

	for (size_t i = 0; i < m->ack_count; i++) {
		const struct alert_subject of = subject_of(&m->acks[i]);

		if (active_alert_hides(t, &of, alert_kind_by_name(m->acks[i].kind),
				       m->acks[i].health))
			m->acks[i].seen_ms = m->now_ms;
	}
}

static void refresh_acks(struct model *m)
{
	size_t ack_cursor;

	FOR_EACH_DEPLOYMENT(d, m) {
		ack_cursor = 0;
		if (ack_next(m, d->id, &ack_cursor))
			active_alerts_each(m, d, m->now_ms, refresh_acks_for_alert, m);
	}
}

void acks_expire(struct model *m)
{
	if (m->ack_count == 0)
		return;
	refresh_acks(m);
	for (size_t i = m->ack_count; i-- > 0;) {
		if (m->now_ms - m->acks[i].seen_ms >= RESOLVE_DELAY_MS)
			end_ack(m, i, "it is over");
		else if (m->now_ms >= m->acks[i].until_ms)
			end_ack(m, i, "its time is over");
	}
}
