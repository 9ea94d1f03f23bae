/* Finds the active alerts. Each alert is reported once, under a stable name that notifications,
 * acknowledgements and scripts use. Its text, severity and start time are those that the status
 * line would show (headline.h). */
#ifndef ALERT_ACTIVE_ALERT_H
#define ALERT_ACTIVE_ALERT_H

#include "model/alert/alert_kinds.h"
#include "analysis/status_line/headline.h"
#include "analysis/alert/fault.h"

/*
 * The subject of an alert: a group, a node that belongs to no group (such as a Sentinel), or, if
 * both ids are 0, the whole deployment.
 */
struct alert_subject {
	uint32_t deployment_id, group_id, node_id;
};

struct active_alert {
	struct alert_subject subject;
	enum alert_kind kind;
	enum health health;
	uint32_t affected_node_id; /* the affected node; 0: no single one */
	/* The kind of event that is logged when the alert starts; EVENT_UNKNOWN: none. */
	enum event_kind event;
	enum problem_kind problem;
	struct fault fault; /* distinguishes alerts of the same subject and kind */
	bool can_mask;      /* see fault_can_mask */
	bool is_silent;     /* no operator is needed, so this is no real alert */
	struct headline headline;
	char facts[SENTENCE_BYTES]; /* the advice, if the headline has no step */
};

const char *alert_kind_name(enum alert_kind kind);
enum alert_kind alert_kind_by_name(const char *name); /* ALERT_COUNT: no such name */
bool alert_same_subject(const struct alert_subject *a, const struct alert_subject *b);
/* Writes the name of an alert's subject: a master's name such as "mymaster", a node's address, or
 * the deployment's name. */
void alert_subject_text(const struct model *m, const struct alert_subject *s, char *out,
			size_t size);
/* Buffer size for alert_headline_text. */
#define ALERT_TEXT_BYTES SENTENCE_BYTES
/* Writes an alert's text, "NO MASTER for 8 s: 10.0.0.1:6379 is down", like the headline in JSON. */
void alert_headline_text(const struct headline *h, char out[static ALERT_TEXT_BYTES]);

/* Writes the next step, or without one the facts that the operator decides by. */
void active_alert_advice(const struct active_alert *t, char *out, size_t size);

/* Converts a verdict of health_deployment or health_group into an alert. */
void active_alert_of(const struct model *m, const struct deployment *d, const struct verdict *v,
		     int64_t now_ms, struct active_alert *out);

/* Calls `visit` with an alert for each separate fault (fault.h). A subject
 * that cannot be evaluated now is passed with HEALTH_UNKNOWN. HEALTH_UNKNOWN counts as an alert
 * only for the whole deployment (active_alert_is_real). */
void active_alerts_each(const struct model *m, const struct deployment *d, int64_t now_ms,
			void (*visit)(void *owner, const struct active_alert *t), void *owner);
bool active_alert_is_real(const struct active_alert *t);
/* True if the current alert t may be masking an earlier alert, which is described by `of`, `kind`
 * and `health`. The results of another fault are not reported, so a masked alert must not be
 * treated as resolved. */
bool active_alert_hides(const struct active_alert *t, const struct alert_subject *of,
			enum alert_kind kind, enum health health);

#endif
