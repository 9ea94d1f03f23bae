/* Shows on the Node and Doctor screens whether a host can be rebooted now. */
#include "features/maintenance/maintenance.h"

#include "analysis/health/advice_check.h"
#include "features/maintenance/reboot.h"
#include "views/labelled_lines.h"
#include "views/node/node_facts.h"
#include "views/parts.h"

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

void reboot_add_facts(struct node_facts *f, const struct view_context *c, const struct node *n)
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

/* A reboot affects the nodes of all deployments on the host. */
void reboot_draw(struct labelled_lines *lines, const struct view_context *c, const struct node *n)
{
	struct host_verdict v;
	struct host h;

	host_of(c->model, n, &h);
	host_check_reboot(c->model, &h, c->now_ms, &v);
	host_free(&h);
	labelled_detail(lines, "reboot?", STYLE_STRONG, v.answer);
	if (v.stop.count == 0)
		return;
	view_use_names(c, v.stop.reasons[0].text, sizeof(v.stop.reasons[0].text));
	labelled_detail(lines, v.stop.answer == STOP_YES ? "check" : "because", STYLE_TEXT,
			v.stop.reasons[0].text);
}
