/*
 * What every screen shows of the doctor's findings: their number, and a risk that has just arisen.
 * An examination takes time in proportion to the nodes, so the summary is kept between frames.
 */
#ifndef DOCTOR_DOCTOR_SUMMARY_H
#define DOCTOR_DOCTOR_SUMMARY_H

#include "features/doctor/findings.h"

struct headline_risk;

/* All zeroes is an empty summary. */
struct doctor_summary {
	uint32_t deployment_id;
	int64_t first_ms, at_ms; /* the first and the latest examination */
	size_t warnings;         /* including critical findings */
	size_t steady_warnings;  /* the same, but it falls only once the lower number has lasted */
	int64_t steady_ms;       /* when that many were last found */
	bool has_critical;
	struct finding risk; /* the worst one that is news; its rule is NULL if none is */
	struct rule_history {
		int64_t since_ms;   /* when its current finding appeared; 0: it has none */
		int64_t lasting_ms; /* the same, for its first finding that lasted; 0: none did */
	} rules[DOCTOR_RULES_MAX];
};

/* True if the summary is of another deployment or moment, or too old for one of this size. */
bool doctor_summary_is_due(const struct doctor_summary *s, const struct deployment *d,
			   int64_t now_ms);
/* Examines d again. `muted` is as for doctor_examine. */
void doctor_summary_update(struct doctor_summary *s, const struct model *m,
			   const struct deployment *d, int64_t now_ms, const char *muted);
/* Returns `out`, which then refers to s->risk; or NULL if no finding is news. */
const struct headline_risk *doctor_summary_news(const struct doctor_summary *s,
						struct headline_risk *out);

#endif
