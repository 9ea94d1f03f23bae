#include "model/cluster/bus_reports.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"
#include "model/cluster/cluster_store.h"

#define IN_FLIGHT_MS 1500 /* a younger ping is not stored */
#define WANTED_MS    3000
#define OVERDUE_MS   5000
#define AGE_MAX_MS   (INT64_C(1) << 40)
/* From the client port to the default bus port (cluster.h:CLUSTER_PORT_INCR). */
#define BUS_PORT_OFFSET 10000

static int by_node(const void *a, const void *b)
{
	const struct bus_ping *x = a, *y = b;

	return (x->node_id > y->node_id) - (x->node_id < y->node_id);
}

const struct bus_ping *bus_report_ping(const struct bus_report *r, uint32_t node_id)
{
	const struct bus_ping key = {.node_id = node_id};

	return r->ping_count ? bsearch(&key, r->pings, r->ping_count, sizeof(key), by_node) : NULL;
}

const struct bus_report *bus_report_of(const struct model *m, const struct node *by)
{
	const struct deployment *d = model_deployment(m, by->deployment_id);
	const struct cluster *c = d ? d->cluster : NULL;

	for (size_t i = 0; c && i < c->report_count; i++)
		if (c->reports[i].by == by->id)
			return &c->reports[i];
	return NULL;
}

static struct bus_report *obtain_report(struct deployment *d, uint32_t by)
{
	size_t limit = d->member_count > BUS_REPORTS_MAX ? BUS_REPORTS_SAMPLED : BUS_REPORTS_MAX;
	struct cluster *c = d->cluster;
	struct bus_report *r = c->reports;

	for (size_t i = 0; i < c->report_count; i++) {
		if (c->reports[i].by == by)
			return &c->reports[i];
		if (c->reports[i].at_ms < r->at_ms)
			r = &c->reports[i];
	}
	if (c->report_count < limit) {
		c->reports = mem_realloc(c->reports, (c->report_count + 1) * sizeof(*r));
		r = &c->reports[c->report_count++];
	} else {
		free(r->pings);
	}
	*r = (struct bus_report){.by = by};
	return r;
}

/* Older servers do not report their time; the newest pong is then a lower bound. */
static int64_t server_now_ms(const struct model *m, const struct node *by,
			     const struct cluster_nodes_facts *f)
{
	int64_t now_ms = 0;

	if (by->info_at_ms != 0 && by->info.server_time_us > 0)
		now_ms = by->info.server_time_us / 1000 + m->now_ms - by->info_at_ms;
	for (size_t i = 0; i < f->count; i++)
		if (f->lines[i].pong_recv_ms > now_ms)
			now_ms = f->lines[i].pong_recv_ms;
	return now_ms;
}

static int64_t age_of(int64_t stamp_ms, int64_t now_ms)
{
	if (stamp_ms <= 0 || stamp_ms > now_ms)
		return 0;
	return now_ms - stamp_ms < AGE_MAX_MS ? now_ms - stamp_ms : AGE_MAX_MS;
}

/* The reply may have been written up to delay_ms before server_ms. */
static void read_lines(const struct model *m, struct cluster *c, struct bus_report *r,
		       const struct cluster_nodes_facts *f, int64_t server_ms, int64_t delay_ms)
{
	r->oldest_pong_ms = m->now_ms;
	for (size_t i = 0; i < f->count; i++) {
		const struct cluster_node_line *line = &f->lines[i];
		int64_t waited_ms = age_of(line->ping_sent_ms, server_ms);
		int64_t pong_ms = m->now_ms - age_of(line->pong_recv_ms, server_ms);
		bool is_flagged = line->flags & CFLAG_PFAIL ||
				  (line->flags & CFLAG_FAIL &&
				   (!line->link_connected || waited_ms > IN_FLIGHT_MS));
		const struct node *peer;

		if (line->flags & (CFLAG_MYSELF | CFLAG_HANDSHAKE | CFLAG_NOADDR))
			continue;
		if (waited_ms <= IN_FLIGHT_MS && !is_flagged) {
			if (pong_ms < r->oldest_pong_ms)
				r->oldest_pong_ms = pong_ms;
			continue;
		}
		peer = node_by_key(m, "cluster:", line->id);
		if (!peer)
			continue;
		/* The peer may have flagged it since, so only the wait until the request counts. */
		int64_t proven_ms = is_flagged ? waited_ms : max_i64(waited_ms - delay_ms, 0);

		*MEM_APPEND(r->pings, r->ping_count, r->ping_cap) =
		    (struct bus_ping){.node_id = peer->id,
				      .port = line->bus_port,
				      .is_flagged = is_flagged,
				      .sent_ms = m->now_ms - proven_ms};
		if (peer->link.lost_ms == 0 && waited_ms > IN_FLIGHT_MS)
			c->reports_wanted_ms = m->now_ms;
	}
}

void bus_reports_record(const struct model *m, struct deployment *d, const struct node *by,
			const struct observation *obs)
{
	const struct cluster_nodes_facts *f = obs->u.cluster_nodes;
	struct bus_report *r = obtain_report(d, by->id);

	r->at_ms = m->now_ms;
	r->ping_count = 0;
	/* A repeated reply is not parsed, and a node that was reset pings nobody. */
	if (obs->again || f->count < 2)
		return;
	read_lines(m, d->cluster, r, f, server_now_ms(m, by, f),
		   obs->sent_ms != 0 ? max_i64(m->now_ms - obs->sent_ms, 0) : 0);
	mem_sort(r->pings, r->ping_count, sizeof(*r->pings), by_node);
}

bool bus_report_is_overdue(const struct model *m, const struct node *n)
{
	const struct bus_report *r = bus_report_of(m, n);

	for (size_t i = 0; r && i < r->ping_count; i++)
		if (!r->pings[i].is_flagged && r->at_ms - r->pings[i].sent_ms > OVERDUE_MS)
			return true;
	return false;
}

bool bus_port_is_in_doubt(const struct model *m, const struct node *n)
{
	const struct cluster_member *cm = n->member;

	if (!cm || !node_answers(n) || cm->bus_port == 0 ||
	    cm->bus_port == cm->own_addr.port + BUS_PORT_OFFSET)
		return false;
	const struct cluster *c = model_deployment(m, n->deployment_id)->cluster;

	for (size_t i = 0; c && i < c->report_count; i++) {
		const struct bus_ping *ping = bus_report_ping(&c->reports[i], n->id);

		if (ping && ping->port == cm->bus_port)
			return true;
	}
	return false;
}

bool bus_reports_are_wanted(const struct model *m, const struct deployment *d)
{
	return d && d->cluster && d->cluster->reports_wanted_ms != 0 &&
	       m->now_ms - d->cluster->reports_wanted_ms <= WANTED_MS;
}

void bus_reports_free(struct cluster *c)
{
	for (size_t i = 0; i < c->report_count; i++)
		free(c->reports[i].pings);
	free(c->reports);
}
