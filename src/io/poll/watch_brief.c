/*
 * Reduces the bandwidth of a large deployment. A healthy node that is not on the screen is still
 * polled in every round, but mostly with a brief INFO (model/brief_info.h). A brief reply that
 * shows a change is discarded, and a full INFO is requested immediately.
 */
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/brief_info.h"
#include "model/version.h"

#define ROTATION_MS 20000 /* interval between full polls */
#define CHANGED_MS  10000 /* polls are full for this long after a change or an action */
#define SHOWN_MS    1000  /* a visible node is drawn at least once in each interval or second */

void watch_want_full_info(struct watch *w, uint32_t node_id)
{
	struct entry *e = watch_find_entry(w, node_id);
	int64_t until_ms = clock_mono_ms() + w->config.interval_ms + SHOWN_MS;

	if (e && e->full_until_ms < until_ms)
		e->full_until_ms = until_ms;
}

static bool is_full_round(const struct entry *e)
{
	int64_t rounds = ROTATION_MS / e->watch->config.interval_ms;

	return rounds < 2 || (e->watch->round + e->id) % rounds == 0;
}

static bool is_recent(const struct watch *w, int64_t at_ms)
{
	return at_ms != 0 && w->sliced_ms - at_ms < CHANGED_MS;
}

static const char *sections_of(const struct entry *e, const struct node *n)
{
	const struct watch *w = e->watch;
	bool is_large = w->config.brief_from != 0 && w->entry_count >= w->config.brief_from;
	const struct group_entry *group;

	if (!is_large || !n || !e->accepts_sections || !node_answers(n) || n->leads_to != 0)
		return NULL;
	if (w->sliced_ms < e->full_until_ms || is_recent(w, w->acted_ms) || is_full_round(e))
		return NULL;
	group = watch_find_group(w, n->group_id);
	return group && !watch_hurries(group, w->sliced_ms) ? brief_info_sections(&n->info) : NULL;
}

uint64_t watch_poll_briefly(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	const char *sections = sections_of(e, n);

	if (!sections || link_has_pending(e->link, ASK_INFO) ||
	    !link_ask(e->link, ASK_INFO, sections, 0))
		return 0;
	/* Replicas skip CLUSTER INFO until a master reports a change in the cluster. */
	if (n->info.role == ROLE_REPLICA && e->have_cluster_info && e->cluster_info.state_ok &&
	    !is_recent(e->watch, e->watch->cluster_changed_ms))
		return QUESTION_BIT(ASK_INFO) | QUESTION_BIT(ASK_CLUSTER_INFO);
	return QUESTION_BIT(ASK_INFO);
}

/* INFO accepts several sections since Redis 7.0. */
void watch_note_version(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	struct version version = n ? version_of(n) : (struct version){0};

	e->accepts_sections = version_at_least(&version, 7, 0);
}

bool watch_accept_info(struct entry *e, struct observation *obs)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	bool is_brief = obs->arg && obs->arg[0] != '\0';

	obs->arg = NULL;
	obs->follows_brief = e->was_brief && !is_brief;
	e->was_brief = is_brief;
	if (!is_brief || obs->answer == ANSWER_TIMEOUT || obs->answer == ANSWER_LOST)
		return true;
	if (n && obs->answer == ANSWER_OK && brief_info_is_unchanged(&n->info, obs->u.info)) {
		obs->question = ASK_INFO_BRIEF;
		return true;
	}
	e->full_until_ms = obs->recv_ms + CHANGED_MS;
	watch_ask_once(e, ASK_INFO);
	return false;
}
