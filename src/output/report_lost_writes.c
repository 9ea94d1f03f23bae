/* The incident report's section on writes that old masters accepted after they were replaced. The
 * incident stays open until an operator decides what to do with these writes. */
#include "base/text.h"
#include "base/units.h"
#include "model/lost_writes/lost_writes.h"
#include "output/report_private.h"

/* True if writes were lost and not captured. Only the growth of the old master's replication offset
 * is known then, which includes the Sentinels' messages. */
static bool is_lost(const struct report *r, const struct failover_record *f)
{
	return report_tells(r, f) && f->stray_bytes != FACT_UNKNOWN && f->stray_bytes > 0 &&
	       !lost_writes_of_failover(r->m, f);
}

void report_judge_lost(const struct report *r, struct verdict *v)
{
	char bytes[UNITS_BYTES], at[16];

	for (size_t i = model_failover_count(r->m); v->health == HEALTH_OK && i-- > 0;) {
		const struct failover_record *f = model_failover_at(r->m, i);

		if (!is_lost(r, f))
			continue;
		v->health = HEALTH_WARNING;
		v->lead.since_ms = 0;
		text_format(v->text, sizeof(v->text),
			    "up to %s of writes to %s were lost in the failover of %s",
			    units_bytes(f->stray_bytes, bytes), f->old_master,
			    report_time(f->wall_ms, at));
	}
}

static void add_row(struct report *r, const struct group *g, const struct kept_writes *k)
{
	char text[LOST_WRITES_TEXT_BYTES], at[16];
	const struct kept_facts *f = &k->facts;
	bool is_open = lost_writes_entry_is_open(k);

	buf_addstr(r->out, "| ");
	report_text(r, g->name);
	buf_addf(r->out, " | %s | ",
		 f->since_ms != 0 ? report_time(report_wall(r, f->since_ms), at) : "?");
	if (is_open)
		lost_writes_text(f, k->old_master, text);
	else
		lost_writes_decision_text(f, k->old_master, text);
	report_text(r, text);
	buf_addstr(r->out, is_open ? " | **to be decided** |\n" : " | done |\n");
}

void report_kept(struct report *r)
{
	bool any = false;

	for (size_t i = 0; i < r->d->group_count; i++) {
		const struct group *g = r->d->groups[i];

		for (size_t k = 0; k < g->kept_count; k++) {
			if (g->kept[k].facts.state == LOST_WRITES_NONE)
				continue;
			if (!any)
				buf_addstr(r->out,
					   "\n## Writes to old masters\n\nAccepted after the "
					   "master had been replaced.\n\n| Master | Since | What "
					   "became of them | |\n| --- | --- | --- | --- |\n");
			any = true;
			add_row(r, g, &g->kept[k]);
		}
	}
}
