/* Outputs the doctor's findings as JSON and as text. */
#ifndef DOCTOR_FINDINGS_OUTPUT_H
#define DOCTOR_FINDINGS_OUTPUT_H

#include <jansson.h>

#include "output/text_page.h"

/* Returns the doctor's findings as JSON. `muted` lists the ids of rules to skip, or is NULL. */
json_t *findings_json(const struct model *m, const struct deployment *d, int64_t now_ms,
		      const char *muted);
void output_findings_text(struct text_page *p, const char *muted);

#endif
