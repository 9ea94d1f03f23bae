/* What is wrong now, each thing once and by a stable name: what alerts, acknowledgements and scripts go by. The words,
 * the severity and the time are the headline's. */
#ifndef HEADLINE_TROUBLE_H
#define HEADLINE_TROUBLE_H

#include "facts/trouble_kinds.h"
#include "headline/headline.h"

/* Whose trouble it is: a master's with its replicas, a node's that belongs to none (Sentinels), or, with neither, the
 * deployment's as a whole. */
struct trouble_subject {
	uint32_t deployment_id, group_id, node_id;
};

struct trouble {
	struct trouble_subject of;
	enum trouble_kind kind;
	enum health health;
	uint32_t about_id;     /* node; 0: no single one */
	enum event_kind event; /* begins it in the log; EVENT_UNKNOWN: none does */
	struct headline headline;
};

const char *trouble_name(enum trouble_kind kind);
enum trouble_kind trouble_find(const char *name); /* TROUBLE_COUNT: there is none */
bool trouble_same_subject(const struct trouble_subject *a, const struct trouble_subject *b);
/* "mymaster", an address, or the deployment's name. */
void trouble_subject_text(const struct model *m, const struct trouble_subject *s, char *out,
			  size_t size);
/* "NO MASTER  for 8 s: 10.0.0.1:6379 is down", as the JSON's headline. */
#define TROUBLE_TEXT_BYTES 320
void trouble_text(const struct headline *h, char out[static TROUBLE_TEXT_BYTES]);

/* What a verdict of health_deployment or health_group is about. */
void trouble_of(const struct model *m, const struct deployment *d, const struct verdict *v,
		int64_t now_ms, struct trouble *out);

/* Calls take for each subject that is not well. Of one that cannot be judged now the health is HEALTH_UNKNOWN: that is no
 * trouble, unless it is the whole deployment's (trouble_is_real). */
void troubles_each(const struct model *m, const struct deployment *d, int64_t now_ms,
		   void (*take)(void *owner, const struct trouble *t), void *owner);
bool trouble_is_real(const struct trouble *t);
/* A thing that was wrong may be so still, hidden behind t, which is what is said now: of each subject only the worst is. */
bool trouble_hides(const struct trouble *t, const struct trouble_subject *of,
		   enum trouble_kind kind, enum health health);

#endif
