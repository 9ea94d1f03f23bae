/* Counts what runs on a machine, and words the verdict on its reboot. The rules are those of stop_check.h. */
#include "base/text.h"
#include "failover/readiness_votes.h"
#include "maintenance/host_private.h"
#include "probe/probe.h"

/* INFO counts all connections but those of replicas: a Sentinel has two, a replica one to its
 * master, and redoubt is a client as well. */
static int64_t clients_of(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);
	const struct probe *probe = g ? probe_of(g) : NULL;
	int64_t others = 1 + (n->event_link.state == LINK_UP);
	if (!node_answers(n) || n->info.connected_clients == FACT_UNKNOWN)
		return FACT_UNKNOWN;
	if (g && g->view_count > 0) {
		struct votes votes;
		readiness_count_votes(m, g, NULL, 0, now_ms, &votes);
		others += 2 * (int64_t)(votes.usable + votes.tilted);
	}
	others += n->info.role == ROLE_REPLICA && n->info.master_link_up == 1;
	others += probe && model_node_resolve(m, probe->node_id) == n->id;
	return n->info.connected_clients > others ? n->info.connected_clients - others : 0;
}

static void count_nodes(const struct model *m, const struct host *h, int64_t now_ms,
			struct host_counts *v)
{
	for (size_t i = 0; i < h->count; i++) {
		const struct node *n = model_node(m, h->ids[i]);
		int64_t clients;
		if (!n)
			continue;
		v->silent += n->link.state != LINK_UP;
		v->sentinels += n->is_sentinel;
		if (n->is_sentinel)
			continue;
		bool leads = node_is_serving_master(m, model_group(m, n->group_id), n);
		v->masters += leads;
		v->replicas += !leads;
		clients = clients_of(m, n, now_ms);
		if (clients != FACT_UNKNOWN)
			v->clients = v->clients == FACT_UNKNOWN ? clients : v->clients + clients;
	}
}

static void add_count(char *out, size_t size, size_t count, const char *what)
{
	if (count > 0)
		text_append(out, size, "%s%zu %s%s", out[0] ? ", " : "", count, what,
			    count == 1 ? "" : "s");
}

void host_count(const struct model *m, const struct host *h, int64_t now_ms,
		struct host_counts *out)
{
	const size_t size = sizeof(out->text);
	*out = (struct host_counts){.clients = FACT_UNKNOWN};
	count_nodes(m, h, now_ms, out);
	add_count(out->text, size, out->masters, "master");
	add_count(out->text, size, out->replicas, "replica");
	add_count(out->text, size, out->sentinels, "Sentinel");
	if (out->clients != FACT_UNKNOWN)
		text_append(out->text, size, ", %lld client%s", (long long)out->clients,
			    out->clients == 1 ? "" : "s");
	if (out->silent > 0)
		text_append(out->text, size, "; %zu of %zu down", out->silent, h->count);
}

void host_check_reboot(const struct model *m, const struct host *h, int64_t now_ms,
		       struct host_verdict *out)
{
	host_count(m, h, now_ms, &out->here);
	stop_check_host(m, h->ids, h->count, NULL, now_ms, &out->stop);
	size_t masters = out->here.masters;
	text_format(out->answer, sizeof(out->answer), "%s", stop_answer_text(out->stop.answer));
	if (out->stop.answer == STOP_LESS_SAFE)
		text_append(out->answer, sizeof(out->answer), " until it is back");
	else if (out->stop.answer == STOP_NO && masters > 0)
		text_append(out->answer, sizeof(out->answer), ": %zu master%s here", masters,
			    masters == 1 ? " runs" : "s run");
}
