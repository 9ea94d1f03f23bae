#include "output/output_alerts.h"

#include "model/inventory/node_labels.h"
#include "analysis/alert/ack.h"
#include "output/output_values.h"

struct listing {
	const struct model *m;
	int64_t now_ms;
	json_t *list;
};

static json_t *ack_json(const struct ack *a)
{
	json_t *o = json_object();

	json_object_set_new(o, "by", value_string(a->by));
	json_object_set_new(o, "until", value_time(a->until_wall_ms));
	return o;
}

static void append(void *owner, const struct active_alert *t)
{
	const struct listing *l = owner;
	const struct ack *a = ack_of(l->m, t);
	char subject[NAME_BYTES], text[ALERT_TEXT_BYTES], todo[SENTENCE_BYTES];
	json_t *o;

	if (!active_alert_is_real(t))
		return;
	alert_subject_text(l->m, &t->subject, subject, sizeof(subject));
	alert_headline_text(&t->headline, text);
	active_alert_advice(t, todo, sizeof(todo));
	o = json_object();
	json_object_set_new(o, "id", value_string(alert_kind_name(t->kind)));
	json_object_set_new(o, "problem", value_string(problem_row(t->problem)->name));
	json_object_set_new(o, "severity", value_string(health_name(t->health)));
	json_object_set_new(o, "subject", value_string(subject));
	json_object_set_new(o, "addr", value_node(l->m, t->affected_node_id));
	json_object_set_new(o, "message", value_string(text));
	node_names_apply(l->m, t->subject.deployment_id, todo, sizeof(todo));
	json_object_set_new(o, "advice", value_text(todo));
	json_object_set_new(o, "age_ms", value_age(l->now_ms, t->headline.since_ms));
	json_object_set_new(
	    o, "event",
	    value_text(t->event == EVENT_UNKNOWN ? "" : event_kind_info(t->event)->name));
	json_object_set_new(o, "acknowledged", ack_covers(a, t) ? ack_json(a) : json_null());
	json_array_append_new(l->list, o);
}

json_t *alerts_json(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	struct listing l = {m, now_ms, json_array()};

	active_alerts_each(m, d, now_ms, append, &l);
	return l.list;
}

void output_acks_text(const struct model *m, const struct deployment *d, int64_t now_ms,
		      struct buf *out)
{
	const struct ack *a;

	for (size_t cursor = 0; (a = ack_next(m, d->id, &cursor));) {
		const struct alert_subject of = {a->deployment_id, a->group_id, a->node_id};
		char subject[NAME_BYTES], until[ACK_UNTIL_BYTES];

		alert_subject_text(m, &of, subject, sizeof(subject));
		buf_addf(out, " acknowledged by %s until %s: %s %s\n", a->by,
			 ack_expiry_text(a, now_ms, until), subject, a->kind);
	}
}
