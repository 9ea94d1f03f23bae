#include "model/sentinel/repeated_list.h"

#include <string.h>

#include "model/store.h"
#include "model/server_timing.h"

#define PING_MAX_MS          (SENTINEL_PING_MS + 500)
#define HELLO_MAX_MS         (SENTINEL_HELLO_MS + 1000)
#define INFO_MAX_MS          (SENTINEL_INFO_MS + 1000)
#define MEMBERS_COMPARED_MAX 32

static bool is_healthy(const struct listed_facts *f)
{
	bool has_only_role_flags =
	    !(f->flags & ~(uint32_t)(SFLAG_MASTER | SFLAG_SLAVE | SFLAG_SENTINEL));
	bool answers_pings =
	    f->last_ping_sent_ms <= PING_MAX_MS && f->last_ok_ping_reply_ms <= PING_MAX_MS;

	return f->addr_digest != 0 && has_only_role_flags && answers_pings &&
	       f->last_hello_message_ms <= HELLO_MAX_MS && f->info_refresh_ms != 0 &&
	       f->info_refresh_ms <= INFO_MAX_MS;
}

static bool repeats(const struct listed_facts *old, struct listed_facts now)
{
	bool same = old->addr_digest == now.addr_digest && is_healthy(old) && is_healthy(&now) &&
		    now.role_reported_time_ms >= old->role_reported_time_ms &&
		    now.repl_offset >= old->repl_offset;

	now.last_ping_sent_ms = old->last_ping_sent_ms;
	now.last_ok_ping_reply_ms = old->last_ok_ping_reply_ms;
	now.last_ping_reply_ms = old->last_ping_reply_ms;
	now.last_hello_message_ms = old->last_hello_message_ms;
	now.info_refresh_ms = old->info_refresh_ms;
	now.role_reported_time_ms = old->role_reported_time_ms;
	now.repl_offset = old->repl_offset;
#define X(kind, member, name) same &= now.member == old->member;
	LISTED_NUMBERS(X)
#undef X
	return same && now.flags == old->flags && now.role_reported == old->role_reported &&
	       now.master_link_ok == old->master_link_ok && strcmp(now.run_id, old->run_id) == 0 &&
	       strcmp(now.voted_leader, old->voted_leader) == 0;
}

static bool repeats_members(const struct member_view *old, size_t count,
			    const struct sentinel_list *list)
{
	bool found = count == list->count && count <= MEMBERS_COMPARED_MAX;

	for (size_t i = 0; found && i < count; i++) {
		const struct listed_facts now = listed_facts_of(&list->items[i]);

		found = false;
		for (size_t k = 0; !found && k < count; k++)
			found = old[k].facts.addr_digest == now.addr_digest &&
				repeats(&old[k].facts, now);
	}
	return found;
}

static bool repeats_masters(struct deployment *d, const struct node *sentinel,
			    const struct sentinel_list *list)
{
	for (size_t i = 0; i < list->count; i++) {
		const struct group *g = group_find(d, list->items[i].name);
		const struct sentinel_view *v = g ? group_view(g, sentinel->id) : NULL;
		struct listed_facts old;

		if (!v || v->switched_ms != 0)
			return false;
		old = listed_facts_of(&v->facts);
		bool same = repeats(&old, listed_facts_of(&list->items[i]));
#define X(kind, member, name) same &= list->items[i].member == v->facts.member;
		MASTER_NUMBERS(X)
#undef X
		if (!same)
			return false;
	}
	return (int64_t)list->count == sentinel->masters_listed;
}

bool sentinel_list_repeats(const struct model *m, const struct node *sentinel,
			   const struct observation *obs, int64_t since_ms)
{
	struct deployment *d = deployment_get(m, sentinel->deployment_id);
	const struct group *g = d && obs->arg ? group_find(d, obs->arg) : NULL;
	const struct sentinel_view *v = g ? group_view(g, sentinel->id) : NULL;

	if (!d || obs->answer != ANSWER_OK || obs->text || sentinel->refusal_count > 0 ||
	    sentinel->link.state != LINK_UP || sentinel->link.since_ms >= since_ms)
		return false;
	if (obs->question == ASK_SENTINEL_MASTERS)
		return sentinel->masters_at_ms >= since_ms &&
		       repeats_masters(d, sentinel, obs->u.list);
	/* A member that only some Sentinels list expires without their replies. */
	for (size_t i = 0; v && i < g->view_count; i++)
		if (g->views[i].replica_count != g->replica_count ||
		    g->views[i].peer_count != v->peer_count)
			return false;
	if (obs->question == ASK_SENTINEL_REPLICAS)
		return v && v->replicas_at_ms >= since_ms &&
		       repeats_members(v->replicas, v->replica_count, obs->u.list);
	return obs->question == ASK_SENTINEL_SENTINELS && v && v->peers_at_ms >= since_ms &&
	       repeats_members(v->peers, v->peer_count, obs->u.list);
}
