#include "model/poll/poll_lag.h"

#include <string.h>

#include "base/number.h"
#include "model/store.h"

int64_t node_late_ms(const struct model *m, const struct node *n, int64_t now_ms)
{
	int64_t late_ms = now_ms - n->link.last_reply_ms - m->late_after_ms - m->poll_lag_ms;

	return m->late_after_ms != 0 && late_ms > 0 ? late_ms : 0;
}

void apply_poll_lag(struct model *m, const struct action_facts *a)
{
	int64_t lag_ms;

	if (!number_parse(a->command, strlen(a->command), 0, INT32_MAX, &lag_ms))
		return;
	m->poll_lag_ms = lag_ms;
	m->changed |= TOPIC_HEALTH;
}
