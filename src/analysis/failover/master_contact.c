#include "analysis/failover/master_contact.h"

#include "analysis/reach/edges.h"
#include "analysis/state/server_state.h"
#include "model/clients/client_errors.h"
#include "model/plan/answer.h"
#include "model/clients/clients.h"
#include "model/series.h"
#include "model/load/load.h"

#define STALL_REMEMBERED_MS 30000
/* A lost packet delays a reply by at least TCP's retransmission timeout of 200 ms. A cell of
 * the series averages two polls. */
#define LATE_REPLY_MS 95
#define RECENT_DATA_S 3
/* The preflight's two, the queued demotion and the recovery. Each placeholder replica adds one. */
#define SWITCHOVER_CONNECTIONS 4

/* Returns the shortest silence of the master that a linked replica reports, or INT64_MAX. */
static int64_t silence_at_replicas_s(const struct model *m, const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);
	int64_t shortest = INT64_MAX;

	FOR_EACH_MEMBER(n, m, g)
		if (n->upstream_id == master->id && server_is_linked(n) &&
		    n->info.master_last_io_s >= 0 && n->info.master_last_io_s < shortest)
			shortest = n->info.master_last_io_s;
	return shortest;
}

/* Counts the recent polls whose reply took much longer than the fastest one. */
static size_t count_late_replies(const struct model *m, const struct node *n)
{
	float latency_ms[STALL_REMEMBERED_MS / SERIES_STEP_MS];
	size_t count = sizeof(latency_ms) / sizeof(latency_ms[0]), late = 0;

	series_read(n->series, SERIES_LATENCY, model_now_ms(m), 0, 1, latency_ms, count);
	for (size_t i = 0; i < count; i++)
		late += latency_ms[i] >= (float)n->link.least_rtt_us / 1000 + LATE_REPLY_MS;
	return late;
}

static bool has_just_resumed(const struct model *m, const struct node *n)
{
	int64_t resumed_ms = n->link.resumed_ms;

	return resumed_ms != 0 && model_now_ms(m) - resumed_ms < STALL_REMEMBERED_MS;
}

static void find_latest_reply(void *owner, const struct reach_edge *edge)
{
	int64_t *latest_ms = owner;

	if (edge->source <= REACH_BUS && edge->since_ms > *latest_ms)
		*latest_ms = edge->since_ms;
}

static bool reply_is_overdue(const struct model *m, const struct node *n)
{
	if (node_is_connected(n))
		return !node_answers(n) && !node_refusal(n, ASK_INFO);
	/* Packet loss also delays new connections. */
	return node_hangs(n) ||
	       (node_presence(n) == PRESENCE_UNREACHABLE && has_just_resumed(m, n));
}

bool master_is_stalled(const struct model *m, const struct node *master)
{
	if (!master || master->is_hidden || !reply_is_overdue(m, master))
		return false;
	if (master->said_down || answer_is_off(master) || server_was_loading(master) ||
	    server_last_role(master) == ROLE_REPLICA)
		return false;
	const struct node_link *link = &master->link;
	int64_t since_ms = link->last_reply_ms != 0 ? link->last_reply_ms : link->lost_ms;
	int64_t silence_s = silence_at_replicas_s(m, master);

	if (silence_s == INT64_MAX)
		return false;
	/* If one long command follows another, only more patient peers get replies. */
	if (node_hangs(master))
		reach_newest_edges_to(m, master, find_latest_reply, &since_ms);
	return link->woke || silence_s <= RECENT_DATA_S ||
	       model_now_ms(m) - since_ms < MASTER_STALL_MAX_MS;
}

/* A restart or a refused login also ends with a resumption, but is no stall. */
static bool has_just_stalled(const struct model *m, const struct node *n)
{
	const struct load_stop *stall = n->load ? &n->load->stall : NULL;

	return has_just_resumed(m, n) &&
	       (n->link.resumed_ms > n->returned_ms ||
		(stall && stall->ms > 0 &&
		 model_now_ms(m) - stall->from_ms - stall->ms < STALL_REMEMBERED_MS));
}

bool master_may_stall(const struct model *m, const struct node *master)
{
	if (!server_acts_as_master(master))
		return master_is_stalled(m, master);
	return has_just_stalled(m, master) || count_late_replies(m, master) > 1;
}

bool master_runs_script(const struct node *master)
{
	return node_is_connected(master) && node_script(master);
}

bool master_lacks_connections(const struct node *master)
{
	if (!node_is_connected(master))
		return master && master->link.error == ERROR_MAXCLIENTS;
	const struct info_facts *f = &master->info;
	int64_t needed = SWITCHOVER_CONNECTIONS + (int64_t)f->replica_count;

	/* If any client has priority, redoubt may be that client. */
	if (f->priority_clients > 0)
		needed -= clients_unused_reserve(master, f);
	return f->maxclients > 0 &&
	       clients_counted_for_maxclients(master, f) > f->maxclients - needed;
}

static void find_lost_ack(void *owner, const struct reach_edge *edge)
{
	bool *is_lost = owner;

	if (edge->source == REACH_ACK)
		*is_lost = edge->state == REACH_LOST && !reach_edge_is_excused(edge);
}

bool replica_is_cut_off(const struct model *m, const struct node *replica)
{
	bool is_lost = false;

	/* A replica acknowledges once a second. */
	if (server_is_linked(replica) && replica->lag_now_s > 1)
		reach_newest_edges_to(m, replica, find_lost_ack, &is_lost);
	return is_lost;
}

struct sentinel_search {
	const struct node *sentinel;
	bool reaches;
};

static void find_sentinel_edge(void *owner, const struct reach_edge *edge)
{
	struct sentinel_search *search = owner;

	if (edge->from == search->sentinel)
		search->reaches = edge->state != REACH_LOST && !edge->is_flagged;
}

bool sentinel_reaches(const struct model *m, const struct node *sentinel, const struct node *n)
{
	struct sentinel_search search = {.sentinel = sentinel};

	if (n)
		reach_newest_edges_to(m, n, find_sentinel_edge, &search);
	return search.reaches;
}
