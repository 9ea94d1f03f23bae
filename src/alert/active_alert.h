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
struct trouble_subject {
	uint32_t deployment_id, group_id, node_id;
};

struct trouble {
	struct trouble_subject of;
	enum trouble_kind kind;
	enum health health;
	uint32_t about_id;     /* the affected node; 0: no single one */
	enum event_kind event; /* the event that logs its start; EVENT_UNKNOWN: none */
	struct headline headline;
};

const char *trouble_name(enum trouble_kind kind);
enum trouble_kind trouble_find(const char *name); /* TROUBLE_COUNT: no such name */
bool trouble_same_subject(const struct trouble_subject *a, const struct trouble_subject *b);
/* Writes "mymaster", an address, or the deployment's name. */
void trouble_subject_text(const struct model *m, const struct trouble_subject *s, char *out,
			  size_t size);
/* trouble_text writes "NO MASTER for 8 s: 10.0.0.1:6379 is down", like the headline in JSON. */
#define TROUBLE_TEXT_BYTES SENTENCE_BYTES
void trouble_text(const struct headline *h, char out[static TROUBLE_TEXT_BYTES]);

/* Converts a verdict of health_deployment or health_group into an alert. */
void trouble_of(const struct model *m, const struct deployment *d, const struct verdict *v,
		int64_t now_ms, struct trouble *out);

/*
 * Calls take for each subject that is not healthy. A subject that cannot be evaluated now has
 * HEALTH_UNKNOWN, which is a real alert only for the whole deployment (trouble_is_real).
 */
void troubles_each(const struct model *m, const struct deployment *d, int64_t now_ms,
		   void (*take)(void *owner, const struct trouble *t), void *owner);
bool trouble_is_real(const struct trouble *t);
/*
 * True if the current alert t may hide an earlier alert with this subject, kind and health, which
 * may therefore still hold. Only the worst alert of each subject is reported.
 */
bool trouble_hides(const struct trouble *t, const struct trouble_subject *of,
		   enum trouble_kind kind, enum health health);

#endif
