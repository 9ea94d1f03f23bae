#include "model/health/peer_limits.h"

#include "base/number.h"
#include "base/text.h"

#define UNLIMITED INT64_MAX

struct peers {
	size_t count, higher; /* those whose limit is known; those with a higher one */
	int64_t least, most;  /* of the higher limits */
};

static int64_t limit_of(const struct node *n, enum server_limit limit)
{
	int64_t value = limit == LIMIT_MAXMEMORY ? n->info.maxmemory_bytes : n->info.maxclients;

	if (n->info_at_ms == 0 || n->is_sentinel)
		return FACT_UNKNOWN;
	return value == 0 ? UNLIMITED : value;
}

static void add_peer(struct peers *p, int64_t own, int64_t theirs)
{
	p->count += theirs != FACT_UNKNOWN;
	if (theirs <= own)
		return;
	p->least = p->higher++ == 0 ? theirs : min_i64(p->least, theirs);
	p->most = max_i64(p->most, theirs);
}

static void write_limit(const struct peers *p, enum server_limit limit, const char *where,
			char out[static PEER_LIMIT_BYTES])
{
	char value[UNITS_BYTES] = "no limit";

	if (p->least != UNLIMITED && limit == LIMIT_MAXMEMORY)
		units_bytes(p->least, value);
	else if (p->least != UNLIMITED)
		units_exact(p->least, value);
	text_format(out, PEER_LIMIT_BYTES, "%s%s on %s %s", value,
		    p->least < p->most ? " or more" : "", p->higher < p->count ? "some" : "the",
		    where);
}

char *peer_limit_text(const struct model *m, const struct node *n, enum server_limit limit,
		      char out[static PEER_LIMIT_BYTES])
{
	const struct group *g = model_group(m, n->group_id);
	int64_t own = limit_of(n, limit);
	struct peers group = {0}, masters = {0};

	out[0] = '\0';
	/* A server at maxclients refuses the connection on which redoubt would read that limit. */
	if (own == FACT_UNKNOWN && limit == LIMIT_MAXCLIENTS && n->link.error == ERROR_MAXCLIENTS)
		own = 0;
	if (!g || own == FACT_UNKNOWN)
		return out;
	bool is_master = node_is_master_of(m, n, g);

	FOR_EACH_MEMBER(peer, m, g)
		if (peer != n)
			add_peer(&group, own, limit_of(peer, limit));
	if (group.higher > 0) {
		write_limit(&group, limit, is_master ? "replicas" : "others", out);
		return out;
	}
	if (!is_master || !n->member)
		return out;
	FOR_EACH_NODE(peer, m, n->deployment_id)
		if (peer != n && node_has_slots(peer))
			add_peer(&masters, own, limit_of(peer, limit));
	if (masters.higher > 0)
		write_limit(&masters, limit, "other masters", out);
	return out;
}

void peer_limit_append(const struct model *m, const struct node *n, enum server_limit limit,
		       char *out, size_t size)
{
	char text[PEER_LIMIT_BYTES];

	if (peer_limit_text(m, n, limit, text)[0])
		text_append(out, size, " (%s)", text);
}
