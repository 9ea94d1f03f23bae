#include "analysis/reach/own_link.h"

#include "analysis/host/host.h"
#include "analysis/reach/edges.h"
#include "base/number.h"
#include "model/contact.h"
#include "model/phase.h"

/* Cluster nodes ping each other every 7.5 s by default, and a reply is overdue 3 s later. */
#define CONFIRMED_WITHIN_MS 10000
#define TOGETHER_MS         2000

/* True if n used to reply, and has timed out recently for no known reason. */
static bool has_just_timed_out(const struct model *m, const struct node *n, int64_t now_ms)
{
	if (!n->link.fell_silent || n->link.last_reply_ms == 0 ||
	    node_presence(n) == PRESENCE_REFUSED)
		return false;
	return now_ms - n->link.lost_ms < CONFIRMED_WITHIN_MS && !node_is_busy(m, n);
}

int64_t own_link_suspected_until_ms(const struct model *m, const struct deployment *d,
				    int64_t now_ms)
{
	const struct node *first = NULL;
	bool spans_hosts = false;
	int64_t last_ms = 0;

	if (contact_is_lost(d))
		return 0;
	FOR_EACH_NODE(n, m, d->id) {
		if (!node_is_unresponsive(n))
			continue;
		bool is_new = has_just_timed_out(m, n, now_ms);

		/* An older failure of a replica or a Sentinel can wait, but that of a master cannot. */
		if (!is_new && !node_is_master_of(m, n, model_group(m, n->group_id)))
			continue;
		if (n->said_down || answer_is_off(n) || node_presence(n) == PRESENCE_REFUSED ||
		    reach_is_missed(m, n))
			return 0;
		if (!is_new)
			continue;
		if (!first)
			first = n;
		spans_hosts |= !nodes_share_host(first, n);
		last_ms = max_i64(last_ms, n->link.lost_ms);
	}
	return spans_hosts ? last_ms + CONFIRMED_WITHIN_MS : 0;
}

bool own_link_is_forwarded(const struct node *n)
{
	return node_dial(n)->port != n->addr.port;
}

bool own_link_lost_forwards(const struct model *m, const struct deployment *d)
{
	int64_t first_ms = INT64_MAX, last_ms = 0;
	size_t count = 0;

	FOR_EACH_NODE(n, m, d->id) {
		if (n->link.last_reply_ms == 0)
			continue;
		if (!own_link_is_forwarded(n) || node_presence(n) != PRESENCE_REFUSED)
			return false;
		first_ms = min_i64(first_ms, n->link.lost_ms);
		last_ms = max_i64(last_ms, n->link.lost_ms);
		count++;
	}
	return count > 1 && last_ms - first_ms <= TOGETHER_MS;
}
