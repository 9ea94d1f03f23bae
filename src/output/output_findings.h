/* Outputs the doctor's findings as JSON and as text. */
#ifndef OUTPUT_OUTPUT_FINDINGS_H
#define OUTPUT_OUTPUT_FINDINGS_H

#include <jansson.h>

#include "base/buf.h"
#include "model/model.h"

/* muted: as in doctor_examine. */
json_t *findings_json(const struct model *m, const struct deployment *d, int64_t now_ms,
		      const char *muted);
void output_findings_text(const struct model *m, const struct deployment *d, int64_t now_ms,
			  const char *muted, struct buf *out);

#endif
