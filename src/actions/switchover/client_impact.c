#include "actions/switchover/client_impact.h"

#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"

/*
 * Above this number of clients, CLIENT LIST is not sent: it blocks the server for 1 ms per 1000
 * clients.
 */
#define CLIENTS_MAX 5000
/* Clients that wrote this recently are expected to write during the pause too. */
#define RECENT_WRITES_MS 5000

struct client_impact {
	uint32_t old_id, new_id;
	int64_t closed_ms; /* when the old master's clients were disconnected; 0: not yet */
	int64_t poll_ms;   /* when the new master's clients were last listed */
	size_t clients;    /* number of clients in the new master's last list */
	bool listed_paused, listed_old;
	bool must_list_replica; /* the clients that read from the replica must still be listed */
	bool unknown;           /* the old master's clients could not be listed */
	struct reconnects reconnects;
};

static bool has_recent_writes(const struct model *m, const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);

	return g != NULL && g->comeback.written_ms != 0 &&
	       g->comeback.counted_ms - g->comeback.written_ms <= RECENT_WRITES_MS;
}

void client_impact_begin(struct action *a, const struct model *m, const struct node *old,
			 int64_t paused_ms, bool redirects)
{
	if (a->felt == NULL)
		a->felt = mem_alloc(sizeof(*a->felt));
	*a->felt = (struct client_impact){
	    .old_id = old->id,
	    .unknown = old->info.connected_clients > CLIENTS_MAX,
	};
	/*
	 * Adds one round trip: half for CLIENT PAUSE to reach the server, and half for each CLIENT
	 * LIST reply to reach redoubt.
	 */
	if (old->link.least_rtt_us > 0)
		paused_ms += old->link.least_rtt_us / 1000;
	reconnects_begin(&a->felt->reconnects, paused_ms, redirects);
	a->felt->reconnects.had_writes = has_recent_writes(m, old);
	if (a->switchover)
		number_parse(a->switchover->demotion.client_id,
			     strlen(a->switchover->demotion.client_id), 1, INT64_MAX,
			     &a->felt->reconnects.own_id);
}

void client_impact_promoted(struct action *a, uint32_t new_id, bool was_replica)
{
	if (a->felt == NULL)
		return;
	a->felt->new_id = new_id;
	a->felt->must_list_replica = was_replica;
}

void client_impact_disconnected(struct action *a, int64_t now_ms)
{
	if (a->felt == NULL)
		return;
	a->felt->closed_ms = a->felt->reconnects.closed_ms = now_ms;
	a->felt->unknown |= !a->felt->listed_paused;
}

static bool must_list_old_master(const struct client_impact *impact)
{
	return !impact->listed_old && reconnects_may_return(&impact->reconnects);
}

uint32_t client_impact_node_to_list(const struct action *a, int64_t now_ms)
{
	const struct client_impact *impact = a->felt;

	if (impact == NULL || impact->unknown || impact->new_id == 0)
		return 0;
	if (impact->closed_ms == 0)
		return !impact->listed_paused      ? impact->old_id
		       : impact->must_list_replica ? impact->new_id
						   : 0;
	if (must_list_old_master(impact) && now_ms - impact->closed_ms >= RECONNECTS_SETTLED_MS)
		return impact->old_id;
	if (reconnects_is_over(&impact->reconnects, now_ms))
		return 0;
	return now_ms - impact->poll_ms >= RECONNECTS_POLL_MS(impact->clients) ? impact->new_id : 0;
}

void client_impact_handle_list(struct action *a, uint32_t node_id,
			       const struct client_list_reply *c, int64_t now_ms)
{
	struct client_impact *impact = a->felt;

	if (impact == NULL)
		return;
	if (impact->closed_ms == 0 && node_id == impact->new_id) {
		impact->must_list_replica = false;
		if (c != NULL)
			reconnects_record_replica(&impact->reconnects, c);
	} else if (impact->closed_ms == 0) {
		impact->unknown |= c == NULL;
		impact->listed_paused = true;
		if (c != NULL)
			reconnects_record_paused(&impact->reconnects, c, now_ms);
	} else if (node_id == impact->old_id) {
		impact->listed_old = true;
		if (c != NULL)
			reconnects_record_old_master(&impact->reconnects, c, now_ms);
	} else {
		impact->poll_ms = now_ms;
		impact->clients = c != NULL ? c->count : impact->clients;
		if (c != NULL)
			reconnects_record_new_master(&impact->reconnects, c, now_ms);
	}
}

static bool is_over(const struct action *a, int64_t now_ms)
{
	const struct client_impact *impact = a->felt;

	return impact == NULL || impact->unknown || impact->closed_ms == 0 ||
	       now_ms - impact->closed_ms > RECONNECTS_LIMIT_MS ||
	       (!must_list_old_master(impact) && reconnects_is_over(&impact->reconnects, now_ms));
}

bool client_impact_waits(struct action *a, int64_t now_ms)
{
	if (is_over(a, now_ms))
		return false;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome),
		    "waiting up to %d s to see where the clients reconnect",
		    RECONNECTS_LIMIT_MS / 1000);
	return true;
}

bool client_impact_is_none(const struct action *a)
{
	const struct client_impact *impact = a->felt;

	return impact != NULL && !impact->unknown && impact->closed_ms != 0 &&
	       !reconnects_may_return(&impact->reconnects);
}

static const char *old_master_name(const struct client_impact *impact, const struct model *m,
				   char addr[ENDPOINT_TEXT_BYTES])
{
	const struct node *n = model_node(m, impact->old_id);

	return n != NULL ? endpoint_format(&n->addr, addr) : "the old master";
}

bool client_impact_wait_ms(const struct action *a, int64_t *ms)
{
	const struct client_impact *impact = a->felt;

	*ms = FACT_UNKNOWN;
	if (impact == NULL || impact->unknown || impact->closed_ms == 0)
		return false;
	*ms = reconnects_waited_ms(&impact->reconnects);
	if (*ms != FACT_UNKNOWN)
		return true;
	/* If no client has arrived, the length of the pause would understate the wait. */
	return reconnects_last_group(&impact->reconnects) == NULL &&
	       reconnects_missing(&impact->reconnects) + reconnects_staying(&impact->reconnects) >
		   0;
}

bool client_impact_format(const struct action *a, const struct model *m, char *out, size_t size)
{
	const struct client_impact *impact = a->felt;
	char addr[ENDPOINT_TEXT_BYTES], took[UNITS_BYTES], clients[SENTENCE_BYTES] = "";
	int64_t ms, pause_ms = a->switchover ? a->switchover->ops->waited_ms(a) : FACT_UNKNOWN;

	out[0] = '\0';
	if (!client_impact_wait_ms(a, &ms) && pause_ms != FACT_UNKNOWN)
		text_format(out, size, "writes were paused for %s", units_duration(pause_ms, took));
	if (impact != NULL && !impact->unknown && impact->closed_ms != 0)
		reconnects_format(&impact->reconnects, old_master_name(impact, m, addr), clients,
				  sizeof(clients));
	text_append(out, size, "%s%s", out[0] && clients[0] ? "; " : "", clients);
	return out[0] != '\0';
}

bool client_impact_format_staying(const struct action *a, const struct model *m, char *out,
				  size_t size)
{
	const struct client_impact *impact = a->felt;
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (impact != NULL && !impact->unknown && impact->closed_ms != 0)
		reconnects_format_staying(&impact->reconnects, old_master_name(impact, m, addr),
					  out, size);
	return out[0] != '\0';
}

void client_impact_describe(struct action *a, const struct model *m)
{
	const struct client_impact *impact = a->felt;
	char addr[ENDPOINT_TEXT_BYTES];

	if (impact != NULL && !impact->unknown && impact->closed_ms != 0)
		reconnects_describe(&impact->reconnects, old_master_name(impact, m, addr),
				    &a->sheet);
}
