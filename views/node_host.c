/* The machine that a node runs on: can it be rebooted now? */
#include "maintenance/host.h"
#include "views/node_private.h"

#define REASONS_SHOWN 3 /* :drain has all */

static void add_reasons(struct node_facts *f, const struct stop_verdict *v)
{
	for (size_t i = 0; i < v->count && i < REASONS_SHOWN; i++)
		facts_add(f, i == 0 ? "because" : "", STYLE_TEXT, "%s", v->reasons[i].text);
}

void facts_add_host(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	struct host h;
	struct host_verdict v;
	if (host_of(c->model, n, &h)) {
		host_check_reboot(c->model, &h, c->now_ms, &v);
		facts_section(f, "Its host");
		bool drain_first = v.here.masters > 0 && v.stop.answer >= STOP_UNKNOWN;
		/* That a master runs there is no trouble. */
		facts_add(f, "reboot?", v.stop.answer == STOP_YES ? STYLE_TEXT : STYLE_STRONG,
			  "%s%s%s", v.answer, drain_first ? "; first :drain " : "",
			  drain_first ? h.name : "");
		/* With a master there the rest can wait until it is moved. */
		if (!drain_first)
			add_reasons(f, &v.stop);
		facts_add(f, "runs there", STYLE_TEXT, "%s", v.here.text);
	}
	host_free(&h);
}
