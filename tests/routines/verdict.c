#include "config.h"

#include "verdict.h"

#include <string.h>

#define ROLLBACK_MS 2000

void final_verdict_of(const struct model *m, struct final_verdict *out)
{
	const struct event_log *log = model_events(m);
	const struct deployment *d;

	*out = (struct final_verdict){0};
	for (size_t cursor = 0; (d = model_next_deployment(m, &cursor));)
		for (size_t i = 0; i < d->group_count; i++) {
			struct final_verdict one = {0};

			one.worst = data_loss_verdict(m, d->groups[i], one.text);
			if (one.worst > out->worst)
				*out = one;
		}
	for (size_t i = 0; i < event_log_count(log); i++)
		out->had_alarm |= event_log_at(log, i)->kind == EVENT_DATA_LOST ||
				  event_log_at(log, i)->kind == EVENT_WRITES_LOST;
}

void final_verdict_check(const struct final_verdict *verdict, const struct truth *truth,
			 struct buf *out, struct buf *err)
{
	bool had_loss = truth->states[truth->count - 1].had_loss, is_graceful = false, is_right;
	int64_t lost_ms = 0;

	for (const struct true_state *s = truth->states; s + 1 < truth->states + truth->count;
	     s++) {
		if (truth_count_writes(s, WRITE_LOST) > 0)
			lost_ms += s[1].at_ms - s->at_ms;
		is_graceful |= strstr(s->line, "switchover") || strstr(s->line, "CLUSTER FAILOVER");
	}
	if (had_loss)
		is_right =
		    verdict->worst >= (lost_ms > ROLLBACK_MS ? VERDICT_LOST : VERDICT_NOT_KNOWN);
	else
		is_right = !verdict->had_alarm &&
			   verdict->worst <= (is_graceful ? VERDICT_NO_LOSS : VERDICT_NOT_KNOWN);
	buf_addf(is_right ? out : err, "# ledger: %.2f s of writes lost; verdict: %s (%s)%s\n",
		 (double)lost_ms / 1000, loss_verdict_name(verdict->worst), verdict->text,
		 verdict->had_alarm ? ", with an alarm" : "");
}
