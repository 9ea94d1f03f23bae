/*
 * Internal interface between the comparison of single Sentinel values and the overall agreement
 * verdict.
 */
#ifndef SENTINEL_AGREEMENT_PRIVATE_H
#define SENTINEL_AGREEMENT_PRIVATE_H

#include "sentinel/agreement.h"

/* Formats one Sentinel's value of a field. Returns false if the Sentinel has not reported it. */
bool agreement_cell_text(const struct model *m, const struct group *g,
			 const struct sentinel_view *v, enum agreement_field which, char *out,
			 size_t size);
/*
 * True if the Sentinel's deviation in f is expected to be temporary, for example during a switch of
 * masters.
 */
bool agreement_is_transient(const struct sentinel_view *v, enum agreement_field f, bool switching,
			    int64_t now_ms);
int64_t agreement_dissent_since(const struct model *m, const struct sentinel_view *v,
				enum agreement_field f);
/* True if f is a binding field, the Sentinel responds, and its value deviates from the others'. */
bool agreement_dissents(const struct model *m, const struct sentinel_view *v,
			enum agreement_field f);

#endif
