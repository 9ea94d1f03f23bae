/* The machine that a node runs on: can it be rebooted now? */
#include "readiness/host.h"
#include "views/node_private.h"

#define REASONS_SHOWN 3 /* :drain has all */

static void add_reasons(struct node_facts *f, const struct host_verdict *v)
{
	for (size_t i = 0; i < v->reason_count && i < REASONS_SHOWN; i++)
		facts_add(f, i == 0 ? "because" : "", health_style(v->reasons[i].health), "%s",
			  v->reasons[i].text);
}

void facts_add_host(struct node_facts *f, const struct view_context *c, const struct node *n)
{
	struct host h;
	struct host_verdict v;
	if (host_of(c->model, n, &h)) {
		host_judge(c->model, &h, c->now_ms, &v);
		facts_section(f, "Its host");
		/* That a master runs there is no trouble. */
		facts_add(f, "reboot?", v.health == HEALTH_OK ? STYLE_TEXT : STYLE_STRONG,
			  "%s%s%.80s", v.answer, v.masters > 0 ? "; first :drain " : "",
			  v.masters > 0 ? h.name : "");
		/* With a master there the rest can wait until it is moved. */
		if (v.masters == 0)
			add_reasons(f, &v);
		facts_add(f, "runs there", STYLE_TEXT, "%s", v.here);
	}
	host_free(&h);
}
