/*
 * The doctor finds risks that have done no harm yet, mostly in the configuration. Its findings are on
 * screen 8, in --once, in JSON and in the metrics, and the status line mentions a new one. It only
 * reads the model, and never changes the health. findings.h has the rules' form and their results.
 */
#ifndef DOCTOR_DOCTOR_H
#define DOCTOR_DOCTOR_H

#include "features/doctor/findings.h"

struct doctor;
struct json_t;
struct leads;
struct risk_summary;
struct text_page;
struct ui;
struct view;
struct view_context;

extern const struct view_ops doctor_view;

struct doctor *doctor_new(struct ui *ui);
void doctor_free(struct doctor *doctor);
/* Call before each frame. `out` refers to the doctor's state until the next call. */
void doctor_summarise(struct doctor *doctor, const struct view_context *c,
		      struct risk_summary *out);

/* Returns the selected finding; NULL if there is none, or if v is another view. */
const struct finding *doctor_view_finding(const struct view *v);
/* Opens the remedies of the selected finding, which must exist. */
void doctor_open_finding(struct ui *ui);
/* Adds those remedies, and writes what they are for. Returns false if no finding is selected. */
bool doctor_add_leads(struct ui *ui, uint32_t deployment_id, char *why, size_t size,
		      struct leads *out);

/* For the snapshot. `muted` is as for doctor_examine. */
struct json_t *findings_json(const struct model *m, const struct deployment *d, int64_t now_ms,
			     const char *muted);
void output_findings_text(struct text_page *p, const char *muted);

#endif
