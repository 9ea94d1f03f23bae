/* Detects unchanged CLUSTER NODES replies by their hash, because parsing all of them takes
 * quadratic time. In a stable cluster one reply is parsed in full, and only the "myself" line of
 * the others. */
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/hash.h"
#include "base/number.h"
#include "model/cluster/nodes_digest.h"
#include "analysis/cluster/open_slots.h"
#include "io/redis/reply.h"
#include "model/cluster/bus_reports.h"

#define NODES_FRESH_MS  5000 /* an unchanged CLUSTER NODES is applied again after this */
#define STABLE_AFTER_MS 30000
#define PING_RECENT_MS  1000 /* less than any age that counts as late */
#define PRIME           0x9fb21c651e98df25u
#define MYSELF          "myself,"

/* Reads eight bytes per step, unlike hash_bytes: large clusters send megabytes of these replies. */
uint64_t watch_hash(uint64_t h, const char *s, size_t len)
{
	for (; len >= 8; s += 8, len -= 8) {
		uint64_t word;

		memcpy(&word, s, 8);
		h = (h ^ word) * PRIME;
		h ^= h >> 32;
	}
	for (; len > 0; s++, len--) {
		h = (h ^ (unsigned char)*s) * PRIME;
		h ^= h >> 32;
	}
	return h;
}

/* Returns the position after that many fields, or NULL if the line has fewer. */
static const char *skip_fields(const char *s, const char *end, int fields)
{
	while (s && fields-- > 0) {
		s = memchr(s, ' ', (size_t)(end - s));
		if (s)
			s++;
	}
	return s;
}

static bool has_myself_flag(const char *flags, const char *end)
{
	return flags && end - flags > (ptrdiff_t)strlen(MYSELF) &&
	       memcmp(flags, MYSELF, strlen(MYSELF)) == 0;
}

/* Hashes a line without the "myself" flag and the ping and pong times (fields 5 and 6; see
 * cluster.c:clusterGenNodeDescription). A malformed line is hashed in full. */
static uint64_t hash_line(const char *line, const char *flags, const char *end)
{
	const char *stamps = skip_fields(flags, end, 2), *rest = skip_fields(stamps, end, 2);
	uint64_t h = HASH_INIT;

	if (!rest)
		return watch_hash(h, line, (size_t)(end - line));
	h = watch_hash(h, line, (size_t)(flags - line));
	flags += has_myself_flag(flags, end) ? strlen(MYSELF) : 0;
	h = watch_hash(h, flags, (size_t)(stamps - flags));
	return watch_hash(h, rest, (size_t)(end - rest));
}

/* Sums the hashes of the lines, because each node lists the members in a different order. */
struct nodes_digest watch_digest_nodes(const char *text, size_t len)
{
	const char *end = text + len;
	struct nodes_digest digest = {.all = 0};

	while (text < end) {
		const char *next = text_next_line(text, end), *flags = skip_fields(text, next, 2);
		uint64_t h = hash_line(text, flags, next);

		digest.all += h * PRIME;
		if (has_myself_flag(flags, next))
			digest.own = h;
		text = next;
	}
	digest.all += digest.all == 0;
	return digest;
}

const struct reply *watch_own_line(const struct reply *reply, struct reply *out)
{
	const char *text = reply->str, *end = text + reply->len, *next;

	*out = *reply;
	for (; text < end; text = next) {
		next = text_next_line(text, end);
		if (!has_myself_flag(skip_fields(text, next, 2), next))
			continue;
		out->str = text;
		out->len = (size_t)(next - text);
		break;
	}
	return out;
}

bool watch_pings_are_recent(const char *text, size_t len, int64_t server_ms)
{
	for (const char *end = text + len, *next; text < end; text = next) {
		const char *ping, *pong;
		int64_t sent_ms;

		next = text_next_line(text, end);
		ping = skip_fields(text, next, 4);
		pong = skip_fields(ping, next, 1);
		if (!pong ||
		    !number_parse(ping, (size_t)(pong - ping - 1), 0, INT64_MAX, &sent_ms) ||
		    (sent_ms != 0 && sent_ms < server_ms - PING_RECENT_MS))
			return false;
	}
	return true;
}

/* Diagnoses, actions and restart checks need each node's own report. */
static bool is_large_and_stable(const struct watch *w, int64_t now_ms)
{
	if (w->entry_count <= NODES_FROM_ALL_MAX || !w->config.subscribe ||
	    ev_is_active(&w->hurry_timer) || now_ms < w->settings_until_ms ||
	    now_ms - w->cluster_changed_ms < STABLE_AFTER_MS ||
	    now_ms - w->acted_ms < STABLE_AFTER_MS)
		return false;
	for (size_t i = 0; i < w->entry_count; i++)
		if (w->entries[i]->state != LINK_UP)
			return false;
	return true;
}

static bool repeats_last_parsed(const struct entry *e, const struct node *n,
				const struct reply *reply, int64_t now_ms)
{
	const struct model *m = e->watch->config.model;
	bool has_clock = n->info.server_time_us > 0;

	if (nodes_digest_reusable(m, n, now_ms) != e->nodes.all &&
	    !(has_clock && nodes_digest_stable(m, n, now_ms) == e->nodes.all &&
	      is_large_and_stable(e->watch, now_ms)))
		return false;
	/* A node lists a peer as connected while it tries to connect, so only its ping shows a loss. */
	return !has_clock ||
	       watch_pings_are_recent(reply->str, reply->len,
				      n->info.server_time_us / 1000 + now_ms - n->info_at_ms);
}

/* An open slot needs it, and so do the ping times. */
static bool needs_unchanged_reply(const struct model *m, const struct node *n)
{
	return n && (open_slots_need_poll(n) ||
		     bus_reports_are_wanted(m, model_deployment(m, n->deployment_id)));
}

bool watch_knows_nodes(struct entry *e, const struct reply *reply, struct observation *obs)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	struct nodes_digest digest;

	if (reply->type != REPLY_STRING)
		return false;
	digest = watch_digest_nodes(reply->str, reply->len);
	if (digest.all == e->nodes.all && digest.own == e->nodes.own && e->nodes_applied_ms != 0 &&
	    !needs_unchanged_reply(m, n) && obs->recv_ms - e->nodes_applied_ms < NODES_FRESH_MS)
		return true;
	e->nodes = digest;
	e->nodes_applied_ms = obs->recv_ms;
	obs->digest = digest.all;
	obs->again = digest.own != 0 && n && repeats_last_parsed(e, n, reply, obs->recv_ms);
	return false;
}

bool watch_ask_list(struct watch *w, uint32_t node_id)
{
	struct entry *e = watch_find_up(w, node_id);

	if (!e || !watch_ask_once(e, ASK_CLUSTER_NODES))
		return false;
	e->nodes_applied_ms = 0;
	return true;
}
