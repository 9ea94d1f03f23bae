/* CLUSTER NODES that says nothing new. Its length grows with the cluster, and so does the number of those that
 * are asked: of a settled cluster's hundred answers one is read whole, of the others who gave them. */
#include "config.h"
#include "io/poll/watch_private.h"

#include <string.h>

#include "model/cluster/nodes_digest.h"
#include "analysis/cluster/open_slots.h"
#include "io/redis/reply.h"

#define NODES_FRESH_MS 5000 /* an unchanged CLUSTER NODES is applied again after this */
#define PRIME          0x9fb21c651e98df25u
#define MYSELF         "myself,"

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

/* Behind so many fields; NULL: the line has fewer. */
static const char *skip_fields(const char *s, const char *end, int fields)
{
	while (s && fields-- > 0) {
		s = memchr(s, ' ', (size_t)(end - s));
		if (s)
			s++;
	}
	return s;
}

static const char *end_of_line(const char *text, const char *end)
{
	const char *newline = memchr(text, '\n', (size_t)(end - text));

	return newline ? newline + 1 : end;
}

static bool is_own(const char *flags, const char *end)
{
	return flags && end - flags > (ptrdiff_t)strlen(MYSELF) &&
	       memcmp(flags, MYSELF, strlen(MYSELF)) == 0;
}

/* The ping and pong stamps are the 5th and 6th field: cluster.c:clusterGenNodeDescription. Of no line that is one,
 * all counts. */
static uint64_t hash_line(const char *line, const char *flags, const char *end)
{
	const char *stamps = skip_fields(flags, end, 2), *rest = skip_fields(stamps, end, 2);
	uint64_t h = 0xcbf29ce484222325u;

	if (!rest)
		return watch_hash(h, line, (size_t)(end - line));
	h = watch_hash(h, line, (size_t)(flags - line));
	flags += is_own(flags, end) ? strlen(MYSELF) : 0;
	h = watch_hash(h, flags, (size_t)(stamps - flags));
	return watch_hash(h, rest, (size_t)(end - rest));
}

/* Each node lists them in an order of its own: the lines are added up. */
struct nodes_digest watch_digest_nodes(const char *text, size_t len)
{
	const char *end = text + len;
	struct nodes_digest digest = {.all = 0};

	while (text < end) {
		const char *next = end_of_line(text, end), *flags = skip_fields(text, next, 2);
		uint64_t h = hash_line(text, flags, next);

		digest.all += h * PRIME;
		if (is_own(flags, next))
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
		next = end_of_line(text, end);
		if (!is_own(skip_fields(text, next, 2), next))
			continue;
		out->str = text;
		out->len = (size_t)(next - text);
		break;
	}
	return out;
}

bool watch_knows_nodes(struct entry *e, const struct reply *reply, struct observation *obs)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	struct nodes_digest digest;

	if (reply->type != REPLY_STRING)
		return false;
	digest = watch_digest_nodes(reply->str, reply->len);
	/* Of an open slot it is news that a node says the same again. */
	if (digest.all == e->nodes.all && digest.own == e->nodes.own && e->nodes_applied_ms != 0 &&
	    !(n && open_slots_need_poll(n)) && obs->recv_ms - e->nodes_applied_ms < NODES_FRESH_MS)
		return true;
	e->nodes = digest;
	e->nodes_applied_ms = obs->recv_ms;
	obs->digest = digest.all;
	obs->again =
	    digest.own != 0 && n && nodes_digest_reusable(m, n, obs->recv_ms) == digest.all;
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
