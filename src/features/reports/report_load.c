/* The incident report: why a master is slow. */
#include "base/units.h"
#include "analysis/load/slow_causes.h"
#include "features/reports/report_private.h"

static void add_cause_row(struct report *r, const struct problem *p)
{
	const struct format_ctx s = {.m = r->m, .now_ms = r->o->now_ms};
	const char *todo = problem_row(p->kind)->todo;
	char text[PROBLEM_TEXT_BYTES];

	buf_addstr(r->out, "| ");
	slow_cause_text(&s, p, text, sizeof(text));
	report_text(r, text);
	buf_addstr(r->out, " | ");
	problem_expand_template(&s, p, todo ? todo : "", text, sizeof(text));
	report_text(r, text);
	buf_addf(r->out, " | %s |\n", slow_survives_failover(p->kind) ? "yes" : "no");
}

static void add_slow_master(struct report *r, const struct node *n, const struct slow_causes *c)
{
	char text[ENDPOINT_TEXT_BYTES + PROBLEM_TEXT_BYTES], age[UNITS_FOR_BYTES];

	buf_addch(r->out, '\n');
	report_text(r, endpoint_format(&n->addr, text));
	buf_addf(r->out, " is slow%s.", units_for(r->o->now_ms, c->items[0].since_ms, age));
	if (c->longest_stall_ms >= 100)
		buf_addf(r->out, " Its longest stall was %s.",
			 units_duration(c->longest_stall_ms, age));
	slow_ruled_out_text(n, c, false, text, sizeof(text));
	if (text[0]) {
		buf_addstr(r->out, " Not the cause: ");
		report_text(r, text);
		buf_addch(r->out, '.');
	}
	buf_addstr(r->out,
		   "\n\n| Cause | To do | Goes on after a failover |\n| --- | --- | --- |\n");
	for (size_t i = 0; i < c->count; i++)
		add_cause_row(r, &c->items[i]);
}

void report_load(struct report *r)
{
	const char *heading = "\n### Slow masters\n";
	struct slow_causes c;

	for (size_t i = 0; i < r->d->group_count; i++) {
		const struct node *n = slow_master_of(r->m, r->d->groups[i], r->o->now_ms, &c);

		if (!n)
			continue;
		buf_addstr(r->out, heading);
		heading = "";
		add_slow_master(r, n, &c);
	}
}
