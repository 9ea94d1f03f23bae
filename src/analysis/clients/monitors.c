/*
 * Clients that run MONITOR. commandstats count how often it was started; only the list of clients
 * tells whether it still runs.
 */
#include "analysis/clients/client_checks.h"

#include "model/load/load.h"
#include "model/store.h"

bool clients_monitors_known(const struct node *n)
{
	const struct clients *c = n->clients;

	if (c && c->monitors.calls > 0)
		return c->monitors.listed_ms != 0 && !c->monitors.is_due;
	return n->load && n->load->commands_ms != 0;
}

enum client_list_need client_list_need_for_monitors(const struct node *n)
{
	const struct monitors *o = n->clients ? &n->clients->monitors : NULL;

	if (!o || (!o->is_due && o->client.count == 0))
		return NEEDS_NO_LIST;
	return o->is_due || n->info.connected_clients < o->clients ? NEEDS_LIST_NOW
								   : NEEDS_LIST_AGAIN;
}

/* Any change to a nonzero count means a new MONITOR, even a decrease after CONFIG RESETSTAT. */
static void record_monitor_calls(struct node *n, int64_t calls)
{
	struct monitors *o;

	if (calls == 0 && !n->clients)
		return;
	o = &clients_obtain(n)->monitors;
	o->is_due |= calls != o->calls && calls > 0;
	o->calls = calls;
}

static void clear_monitors(struct model *m, struct node *n)
{
	if (n->clients->monitors.client.count == 0)
		return;
	n->clients->monitors.client = (struct client_name){0};
	m->changed |= TOPIC_HEALTH;
}

/*
 * CLIENT LIST has no start time for MONITOR, so the time of discovery is used. The client is named
 * only if a single application runs MONITOR.
 */
static void handle_client_list(struct model *m, struct node *n, const struct applications_facts *f)
{
	struct monitors *o = &n->clients->monitors;
	int64_t before = o->client.count, count = 0;
	size_t applications = 0;

	for (; applications < f->application_count; applications++) {
		const struct application *a = &f->applications[applications];

		if (a->kind != CLIENT_MONITOR)
			break;
		count += a->count;
	}
	o->listed_ms = m->now_ms;
	o->clients = n->info.connected_clients;
	if (count == 0) {
		clear_monitors(m, n);
		return;
	}
	o->client = applications == 1 ? client_name_of(f->applications) : (struct client_name){0};
	o->client.count = count < CLIENT_FIGURE_MAX ? count : CLIENT_FIGURE_MAX;
	m->changed |= before != count ? TOPIC_HEALTH : 0;
	if (before == 0)
		o->since_ms = node_said_since(n, m->now_ms);
}

void monitors_observe(struct model *m, const struct observation *obs, struct node *n)
{
	if (obs->question == ASK_COMMANDS && obs->answer == ANSWER_OK)
		record_monitor_calls(n, obs->u.commands->monitor_calls);
	if (obs->question != ASK_APPLICATIONS || !n->clients || obs->error == ERROR_BUSY)
		return;
	n->clients->monitors.is_due = false;
	if (obs->answer == ANSWER_OK) {
		handle_client_list(m, n, obs->u.applications);
		return;
	}
	n->clients->monitors.listed_ms = 0;
	clear_monitors(m, n);
}
