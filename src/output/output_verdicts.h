/* Verdicts of the snapshot as JSON: forecast, agreement, readiness, --probe. Inside the JSON output. */
#ifndef OUTPUT_OUTPUT_VERDICTS_H
#define OUTPUT_OUTPUT_VERDICTS_H

#include <jansson.h>

#include "model/model.h"
#include "analysis/health/availability.h"
#include "analysis/state/group_state.h"

/* Each returns a new reference; null where nothing is known. */
json_t *forecast_json(const struct model *m, const struct group *g, int64_t now_ms);
json_t *agreement_json(const struct model *m, const struct group *g, int64_t now_ms);
json_t *readiness_json(const struct model *m, const struct group *g, int64_t now_ms);
/* Whether clients can write, or read. */
json_t *service_json(const struct availability *s, int64_t now_ms);
json_t *writes_json(const struct writes_state *w, int64_t now_ms);
json_t *reads_json(const struct model *m, const struct group *g, int64_t now_ms);
/* What keeps the Sentinels of a master from their work. */
json_t *faults_json(const struct model *m, const struct group *g, int64_t now_ms);
json_t *loss_verdict_json(const struct model *m, const struct group *g);
/* null: nothing is lost as far as is known. */
json_t *data_lost_json(const struct model *m, const struct group *g, int64_t now_ms);
/* Writes of an old master about which nobody has decided yet; null: there are none. */
json_t *kept_writes_json(const struct model *m, const struct group *g);
json_t *client_json(const struct model *m, const struct group *g, int64_t now_ms);
json_t *cluster_agreement_json(const struct model *m, const struct deployment *d);
json_t *sentinel_flags_json(uint32_t flags);

#endif
