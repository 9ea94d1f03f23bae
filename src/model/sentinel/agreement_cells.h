/*
 * Internal interface between the comparison of single Sentinel values and the overall agreement
 * verdict.
 */
#ifndef SENTINEL_AGREEMENT_CELLS_H
#define SENTINEL_AGREEMENT_CELLS_H

#include "model/sentinel/agreement.h"

/* Formats one Sentinel's value of a field. Returns false if the Sentinel has not reported it. */
bool agreement_cell_text(const struct model *m, const struct group *g,
			 const struct sentinel_view *v, enum agreement_field which, char *out,
			 size_t size);
/*
 * True if Sentinel v is expected to differ from the others in field f only briefly. That requires
 * `switching`: a failover is running or has just ended.
 */
bool agreement_is_transient(const struct sentinel_view *v, enum agreement_field f, bool switching,
			    int64_t now_ms);
int64_t agreement_dissent_since(const struct model *m, const struct sentinel_view *v,
				enum agreement_field f);
/* True if Sentinel v responds and differs from the others in f, a field in which all must agree. */
bool agreement_dissents(const struct model *m, const struct sentinel_view *v,
			enum agreement_field f);

#endif
