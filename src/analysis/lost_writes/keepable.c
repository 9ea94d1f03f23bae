#include "analysis/lost_writes/keepable.h"

#include <string.h>

#include "analysis/state/server_state.h"
#include "model/lost_writes/keep_policy.h"
#include "model/lost_writes/lost_writes.h"
#include "model/lost_writes/psync_rules.h"
#include "model/lost_writes/stream_readers.h"
#include "model/plan/answer.h"

struct search {
	const struct model *m;
	uint32_t group_id, node_id;
	struct divergence *best;
	int best_rank; /* 0: none was found */
};

static int rank_of(const struct search *s, const struct divergence *p)
{
	if (p->old_id == s->node_id)
		return 3;
	if (p->group_id != s->group_id)
		return 0;
	return keepable_reader(model_node(s->m, p->old_id)) ? 1 : 2;
}

static void consider(const struct divergence *p, void *owner)
{
	struct search *s = owner;
	int rank = rank_of(s, p);

	if (rank <= s->best_rank)
		return;
	s->best_rank = rank;
	*s->best = *p;
}

bool keepable_find(const struct model *m, uint32_t group_id, uint32_t node_id,
		   struct divergence *out)
{
	struct search s = {m, group_id, node_id, out, 0};

	divergence_find(m, consider, &s);
	return s.best_rank > 0;
}

bool keepable_will_not_return(const struct node *old)
{
	return !node_answers(old) &&
	       (answer_of(old) == ANSWER_GONE || answer_of(old) == ANSWER_OFF);
}

const char *keepable_obstacle(const struct node *old)
{
	if (server_last_role(old) != ROLE_MASTER || node_presence(old) == PRESENCE_REFUSED ||
	    keepable_will_not_return(old))
		return "it does not run as a master";
	if (old->info.backlog_active != 1)
		return "it has no backlog";
	return psync_setup_error(&old->info);
}

const char *keepable_reader(const struct node *old)
{
	return node_answers(old) ? stream_readers_keeper(&old->info) : NULL;
}

bool keepable_on_request(const struct model *m, const struct node *old)
{
	return model_keep_policy(m) == KEEP_ASK && !keepable_obstacle(old) && !keepable_reader(old);
}

/* True if reading was tried, whether it has failed or the operator has stopped it. */
static bool was_tried(const struct group *g, const struct divergence *p)
{
	for (size_t i = 0; i < g->kept_count; i++) {
		const struct kept_facts *f = &g->kept[i].facts;

		if (f->divergence_id == divergence_id(p))
			return f->state == LOST_WRITES_GROWING || f->state == LOST_WRITES_DISMISSED;
	}
	return false;
}

bool keepable_is_advised(const struct model *m, const struct group *g, const struct node *n)
{
	struct divergence p;

	if (!keepable_on_request(m, n) || !keepable_find(m, g->id, n->id, &p))
		return false;
	return p.old_id == n->id && !was_tried(g, &p);
}

int64_t keepable_missing_bytes(const struct model *m, const struct divergence *p)
{
	int64_t first = model_node(m, p->old_id)->info.backlog_first_byte_offset;

	return first > p->offset ? first - p->offset : 0;
}

bool keepable_has_new_writes(const struct model *m, const struct divergence *p)
{
	FOR_EACH_MEMBER(n, m, model_group(m, p->group_id)) {
		int64_t first = n->info.backlog_first_byte_offset;

		if (node_answers(n) && strcmp(n->info.replid, p->new_replid) == 0 && first > 0 &&
		    first <= p->offset)
			return true;
	}
	return false;
}
