/* The machine that a node runs on: can it be rebooted now? */
#include "analysis/health/advice_check.h"
#include "analysis/host/host.h"
#include "views/node/node_private.h"

#define REASONS_SHOWN 3 /* :drain lists all reasons */

static void add_reasons(struct node_facts *f, const struct stop_verdict *v)
{
	for (size_t i = 0; i < v->count && i < REASONS_SHOWN; i++)
		facts_add(f,
			  v->reasons[i].answer == STOP_YES ? "check"
			  : i == 0                         ? "because"
							   : "",
			  STYLE_TEXT, "%s", v->reasons[i].text);
}

void facts_add_host(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	struct host h;
	struct host_verdict v;
	if (host_of(c->model, n, &h)) {
		host_check_reboot(c->model, &h, c->now_ms, &v);
		facts_section(f, "Its host");
		bool drain_first = v.counts.masters > 0 && v.stop.answer >= STOP_UNKNOWN;
		const struct problem about = {.deployment_id = n->deployment_id, .node_id = n->id};
		bool can_drain =
		    drain_first && advice_is_accepted(c->model, ADVICE_DRAIN, &about, c->now_ms);
		/* No health colour: a master on the host is not a problem. */
		facts_add(f, "reboot?", v.stop.answer == STOP_YES ? STYLE_TEXT : STYLE_STRONG,
			  "%s%s%s", v.answer, can_drain ? "; first :drain " : "",
			  can_drain ? h.name : "");
		/* Other reasons are omitted until the host's masters have been drained. */
		if (!drain_first)
			add_reasons(f, &v.stop);
		facts_add(f, "runs there", STYLE_TEXT, "%s", v.counts.text);
	}
	host_free(&h);
}
