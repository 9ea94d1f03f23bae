#include "model/poll/poll_lag.h"

#include "model/store.h"

int64_t node_late_ms(const struct model *m, const struct node *n, int64_t now_ms)
{
	int64_t late_ms = now_ms - n->link.last_reply_ms - m->late_after_ms - m->poll_lag_ms;

	return m->late_after_ms != 0 && late_ms > 0 ? late_ms : 0;
}
