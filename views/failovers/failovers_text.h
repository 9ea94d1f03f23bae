/* A failover's timeline as plain text, for the clipboard. */
#ifndef VIEWS_FAILOVERS_TEXT_H
#define VIEWS_FAILOVERS_TEXT_H

#include "model/failover/failovers.h"
#include "views/view.h"

void failover_timeline_text(const struct failover_record *r, const struct view_context *c,
			    struct buf *out);

#endif
