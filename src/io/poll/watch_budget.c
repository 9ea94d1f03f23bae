/* Decides when optional requests must yield to a server's own clients. */
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/clients/clients.h"
#include "model/failover/group_failover.h"

/* With the keep-alives of standby connections and a burst, this stays below 5 a second. */
#define REQUESTS_PER_S 4.
#define BURST          4.

#define PAUSE_MS          5000 /* a switchover's pause is shorter */
#define CLIENTS_RETURN_MS 10000
#define RECHECK_MS        60000

/* Every command on the connection uses up the budget, but only optional ones wait for it. */
bool watch_has_spare_request(struct watch *w, uint32_t node_id, unsigned reserve)
{
	struct entry *e = watch_find_up(w, node_id);
	int64_t now_ms = clock_mono_ms();
	struct request_budget *b;
	uint64_t count;

	if (!e)
		return false;
	b = &e->budget;
	count = link_request_count(e->link);
	/* A shorter interval is the operator's choice. */
	b->spare += REQUESTS_PER_S * (double)(now_ms - b->at_ms) /
		    (double)(w->config.interval_ms < 1000 ? w->config.interval_ms : 1000);
	b->spare -= count > b->count ? (double)(count - b->count) : 0;
	b->spare = b->spare > BURST ? BURST : b->spare < -BURST ? -BURST : b->spare;
	b->at_ms = now_ms;
	b->count = count;
	return b->spare >= 1 + reserve;
}

void watch_note_pause(struct entry *e, const struct node *n)
{
	struct request_budget *b = &e->budget;
	int64_t now_ms = clock_mono_ms();
	bool has_blocked = n->info.blocked_clients > 0;

	/* The first INFO of a pause still counts the writes from before it. */
	b->may_be_paused = has_blocked && (n->denials.still || !b->had_blocked);
	/* A pause is timed from the first poll that sees it, however long ago the previous one was. */
	if (!has_blocked || !n->denials.still || !b->had_blocked)
		b->served_ms = now_ms;
	b->had_blocked = has_blocked;
	if (n->denials.paused_ms != 0)
		b->paused_ms = now_ms;
}

static bool has_changed_role(const struct node *n, int64_t now_ms)
{
	return now_ms - n->role_ms < CLIENTS_RETURN_MS && n->role_ms - n->joined_ms > PAUSE_MS;
}

bool watch_defers_client_list(const struct entry *e, enum question q)
{
	const struct model *m = e->watch->config.model;
	const struct request_budget *b = &e->budget;
	const struct node *n;
	const struct group *g;
	int64_t now_ms;

	if (q != ASK_CLIENTS && q != ASK_CULPRITS && q != ASK_APPLICATIONS && q != ASK_STARTERS)
		return false;
	n = model_node(m, e->id);
	if (!n || !e->watch->config.subscribe) /* a snapshot cannot wait */
		return false;
	/* An old master has no group until the Sentinels list it as a replica. */
	g = model_group(m, n->group_id);
	now_ms = clock_mono_ms();
	/* The old master's clients may have arrived since the last INFO. */
	if (g && has_changed_role(n, now_ms) && g->comeback.before > CLIENTS_COSTLY)
		return true;
	if (n->info.connected_clients <= CLIENTS_COSTLY)
		return false;
	if (has_changed_role(n, now_ms) || (g && group_failover_running(m, g, now_ms)))
		return true;
	/* Redis reports a pause only in CLIENT LIST, so one that lasts must be confirmed there. */
	if (q == ASK_CLIENTS)
		return n->denials.paused_ms != 0 ? now_ms - n->denials.clients_ms < RECHECK_MS
						 : now_ms - b->served_ms < PAUSE_MS;
	return (b->paused_ms != 0 && now_ms - b->paused_ms < CLIENTS_RETURN_MS) ||
	       (b->may_be_paused && now_ms - b->served_ms < CLIENTS_RETURN_MS);
}
