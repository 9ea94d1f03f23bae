/* Outputs the current alerts, under their on-alert names, with their acknowledgements. */
#ifndef OUTPUT_OUTPUT_ALERTS_H
#define OUTPUT_OUTPUT_ALERTS_H

#include <jansson.h>

#include "base/buf.h"
#include "model/model.h"

json_t *alerts_json(const struct model *m, const struct deployment *d, int64_t now_ms);
/* Appends a line for each acknowledgement: "acknowledged by ada until 21:30: mymaster
 * no-master". */
void output_acks_text(const struct model *m, const struct deployment *d, int64_t now_ms,
		      struct buf *out);

#endif
