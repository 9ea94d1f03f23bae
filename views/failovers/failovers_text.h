/* A failover in words, for the clipboard, the list of failovers and the dashboard. */
#ifndef VIEWS_FAILOVERS_TEXT_H
#define VIEWS_FAILOVERS_TEXT_H

#include "model/failover/failovers.h"
#include "views/view.h"

#define FAILOVER_OUTCOME_BYTES WITH_ADDRESSES(2, 200)

void failover_timeline_text(const struct failover_record *r, const struct view_context *c,
			    struct buf *out);
/* Writes how long there was no writable master, or why that is unknown. */
void failover_outage_text(const struct failover_record *r, int64_t now_ms, char *out, size_t size);
enum style_role failover_outcome_style(const struct failover_record *r);

#endif
