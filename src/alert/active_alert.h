/*
 * Finds the active alerts, each once and under a stable name that notifications, acknowledgements
 * and scripts use. Text, severity and start time come from the headline.
 */
#ifndef ALERT_ACTIVE_ALERT_H
#define ALERT_ACTIVE_ALERT_H

#include "alert/alert_kinds.h"
#include "status_line/headline.h"

/*
 * The subject of an alert: a group, a node that belongs to no group (such as a Sentinel), or, if
 * both ids are 0, the whole deployment.
 */
struct alert_subject {
	uint32_t deployment_id, group_id, node_id;
};

struct active_alert {
	struct alert_subject of;
	enum alert_kind kind;
	enum health health;
	uint32_t about_id;     /* the affected node; 0: no single one */
	enum event_kind event; /* the event that logs its start; EVENT_UNKNOWN: none */
	struct headline headline;
};

const char *alert_kind_name(enum alert_kind kind);
enum alert_kind alert_kind_by_name(const char *name); /* ALERT_COUNT: no such name */
bool alert_same_subject(const struct alert_subject *a, const struct alert_subject *b);
/* Writes "mymaster", an address, or the deployment's name. */
void alert_subject_text(const struct model *m, const struct alert_subject *s, char *out,
			size_t size);
/* alert_headline_text writes "NO MASTER for 8 s: 10.0.0.1:6379 is down", like the headline in JSON. */
#define ALERT_TEXT_BYTES SENTENCE_BYTES
void alert_headline_text(const struct headline *h, char out[static ALERT_TEXT_BYTES]);

/* Converts a verdict of health_deployment or health_group into an alert. */
void active_alert_of(const struct model *m, const struct deployment *d, const struct verdict *v,
		     int64_t now_ms, struct active_alert *out);

/*
 * Calls take for each subject that is not healthy. A subject that cannot be evaluated now has
 * HEALTH_UNKNOWN, which is a real alert only for the whole deployment (active_alert_is_real).
 */
void active_alerts_each(const struct model *m, const struct deployment *d, int64_t now_ms,
			void (*take)(void *owner, const struct active_alert *t), void *owner);
bool active_alert_is_real(const struct active_alert *t);
/*
 * True if the current alert t may hide an earlier alert with this subject, kind and health, which
 * may therefore still hold. Only the worst alert of each subject is reported.
 */
bool active_alert_hides(const struct active_alert *t, const struct alert_subject *of,
			enum alert_kind kind, enum health health);

#endif
