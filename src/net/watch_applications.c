/* When a data node is asked for its clients by application: while somebody looks at them. */
#include "config.h"
#include "net/watch_private.h"

#include "base/clock.h"
#include "model/clients.h"
#include "redis/applications.h"
#include "redis/census.h"

#define EVERY_MS     10000
#define REQUESTS_MS  1000 /* a key that is held down asks no more often */
#define LOOKED_AT_MS 3000
#define BARRED_MS    600000 /* each refusal is an entry in the ACL LOG there */

static bool is_due(const struct node *n, int64_t every_ms)
{
	const struct clients *c = n->clients;

	if (!c || c->answered_ms == 0)
		return true;
	if (c->refused == ERROR_NOPERM || c->refused == ERROR_UNKNOWN_COMMAND)
		every_ms = BARRED_MS;
	return clock_mono_ms() - c->answered_ms >= every_ms;
}

static bool is_looked_at(const struct watch *w, const struct node *n)
{
	return n->id == w->clients_of && clock_mono_ms() < w->clients_until_ms &&
	       n->info.connected_clients <= CLIENTS_LISTED_MAX;
}

void watch_ask_applications(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	if (!n || n->is_sentinel || !node_answers(n))
		return;
	if (is_looked_at(e->watch, n) && is_due(n, EVERY_MS))
		watch_ask_once(e, ASK_APPLICATIONS);
}

void watch_want_clients(struct watch *w, uint32_t node_id, bool on_request)
{
	const struct node *n = model_node(w->config.model, node_id);
	struct entry *e = n ? watch_find_up(w, n->id) : NULL;

	if (!e || n->is_sentinel)
		return;
	w->clients_of = n->id;
	w->clients_until_ms = clock_mono_ms() + LOOKED_AT_MS;
	if (on_request && (!n->clients || clock_mono_ms() - n->clients->answered_ms >= REQUESTS_MS))
		watch_ask_once(e, ASK_APPLICATIONS);
	else
		watch_ask_applications(e);
}

const struct reply *watch_pick_applications(struct entry *e, const struct reply *reply,
					    struct reply *out)
{
	struct buf *picked = &e->watch->picked;
	struct client_census census = {0};

	if (reply->type == REPLY_ERROR)
		return reply;
	buf_reset(picked);
	if (reply->str && (census_parse_all(&census, reply->str, reply->len) || reply->len == 0)) {
		link_mark_own(e->link, &census);
		applications_pick(picked, &census);
	}
	census_done(&census);
	*out = (struct reply){.type = REPLY_STRING, .str = buf_str(picked), .len = picked->len};
	return out;
}
