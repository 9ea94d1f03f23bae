#include "config.h"

#include "actions/switchover/client_impact.h"

#include <string.h>

#include "base/mem.h"
#include "base/number.h"

/* More clients than this are not listed: the list would keep the server busy for too long (1 ms for 1000). */
#define CLIENTS_MAX 5000
/* Clients that wrote this recently are expected to write during the pause too. */
#define RECENT_WRITES_MS 5000

struct client_impact {
	uint32_t old_id, new_id;
	int64_t closed_ms; /* when the old master's clients were disconnected; 0: not yet */
	int64_t look_ms;   /* the last look at the new master */
	size_t clients;    /* clients of the new master at that look */
	bool seen_held, seen_old;
	bool wants_readers; /* the clients that read from the replica must still be listed */
	bool unknown;       /* the old master's clients could not be listed */
	struct reconnects returned;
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
	/* The pause reaches the server half a round trip after it was sent, and each list is as old when it arrives. */
	if (old->link.least_rtt_us > 0)
		paused_ms += old->link.least_rtt_us / 1000;
	reconnects_begin(&a->felt->returned, paused_ms, redirects);
	a->felt->returned.had_writes = has_recent_writes(m, old);
	number_parse(a->order.client_id, strlen(a->order.client_id), 1, INT64_MAX,
		     &a->felt->returned.own_id);
}

void client_impact_promoted(struct action *a, uint32_t new_id, bool was_replica)
{
	if (a->felt == NULL)
		return;
	a->felt->new_id = new_id;
	a->felt->wants_readers = was_replica;
}

void client_impact_disconnected(struct action *a, int64_t now_ms)
{
	if (a->felt == NULL)
		return;
	a->felt->closed_ms = now_ms;
	a->felt->unknown |= !a->felt->seen_held;
}

uint32_t client_impact_node_to_list(const struct action *a, int64_t now_ms)
{
	const struct client_impact *f = a->felt;

	if (f == NULL || f->unknown || f->new_id == 0)
		return 0;
	if (f->closed_ms == 0)
		return !f->seen_held ? f->old_id : f->wants_readers ? f->new_id : 0;
	if (!f->seen_old && !f->returned.redirects &&
	    now_ms - f->closed_ms >= RECONNECTS_SETTLED_MS)
		return f->old_id;
	if (reconnects_is_over(&f->returned, now_ms))
		return 0;
	return now_ms - f->look_ms >= RECONNECTS_POLL_MS(f->clients) ? f->new_id : 0;
}

void client_impact_handle_list(struct action *a, uint32_t node_id,
			       const struct client_list_reply *c, int64_t now_ms)
{
	struct client_impact *f = a->felt;

	if (f == NULL)
		return;
	if (f->closed_ms == 0 && node_id == f->new_id) {
		f->wants_readers = false;
		if (c != NULL)
			reconnects_record_replica(&f->returned, c);
	} else if (f->closed_ms == 0) {
		f->unknown |= c == NULL;
		f->seen_held = true;
		if (c != NULL)
			reconnects_record_paused(&f->returned, c, now_ms);
	} else if (node_id == f->old_id) {
		f->seen_old = true;
		if (c != NULL)
			reconnects_record_old_master(&f->returned, c, now_ms);
	} else {
		f->look_ms = now_ms;
		f->clients = c != NULL ? c->count : f->clients;
		if (c != NULL)
			reconnects_record_new_master(&f->returned, c, now_ms);
	}
}

bool client_impact_is_over(const struct action *a, int64_t now_ms)
{
	const struct client_impact *f = a->felt;

	return f == NULL || f->unknown || f->closed_ms == 0 ||
	       now_ms - f->closed_ms > RECONNECTS_LIMIT_MS ||
	       ((f->seen_old || f->returned.redirects) && reconnects_is_over(&f->returned, now_ms));
}

static const char *name_of(const struct client_impact *f, const struct model *m,
			   char addr[ENDPOINT_TEXT_BYTES])
{
	const struct node *n = model_node(m, f->old_id);

	return n != NULL ? endpoint_format(&n->addr, addr) : "the old master";
}

bool client_impact_wait_ms(const struct action *a, int64_t *ms)
{
	const struct client_impact *f = a->felt;

	*ms = FACT_UNKNOWN;
	if (f == NULL || f->unknown || f->closed_ms == 0)
		return false;
	*ms = reconnects_waited_ms(&f->returned);
	return *ms != FACT_UNKNOWN || reconnects_missing(&f->returned) > 0 ||
	       reconnects_staying(&f->returned) > 0;
}

bool client_impact_format(const struct action *a, const struct model *m, char *out, size_t size)
{
	const struct client_impact *f = a->felt;
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (f == NULL || f->unknown || f->closed_ms == 0)
		return false;
	reconnects_format(&f->returned, name_of(f, m, addr), out, size);
	return out[0] != '\0';
}

bool client_impact_format_staying(const struct action *a, const struct model *m, char *out,
				  size_t size)
{
	const struct client_impact *f = a->felt;
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (f != NULL && !f->unknown && f->closed_ms != 0)
		reconnects_format_staying(&f->returned, name_of(f, m, addr), out, size);
	return out[0] != '\0';
}

void client_impact_describe(struct action *a, const struct model *m)
{
	const struct client_impact *f = a->felt;
	char addr[ENDPOINT_TEXT_BYTES];

	if (f != NULL && !f->unknown && f->closed_ms != 0)
		reconnects_describe(&f->returned, name_of(f, m, addr), &a->sheet);
}
