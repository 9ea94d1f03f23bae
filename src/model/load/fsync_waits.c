#include "model/load/fsync_waits.h"

#define LATE_MS         5
#define MEAN_MS         15
#define MIN_DURATION_MS 10000
#define LATE_REPLIES    8
#define PROMPT_IN_A_ROW 4
#define OTHER_NODES_MIN 2

bool fsync_waits_are_uncounted(const struct node *n)
{
	return n->info.role == ROLE_MASTER && n->info.aof_enabled == 1 && n->info.busy_us <= 0;
}

/*
 * True if all other nodes replied in about a quarter of the time. The margin is wide because an
 * overloaded host also delays a master more than its idle neighbours.
 */
static bool all_others_are_prompt(const struct model *m, const struct node *n, int64_t ms)
{
	size_t others = 0;

	if (model_node_count(m) > LOAD_MANY_NODES)
		return false;
	FOR_EACH_NODE(other, m, n->deployment_id) {
		if (other == n || !node_answers(other) || other->link.rtt_us < 0)
			continue;
		if (other->link.rtt_us / 250 > (ms > MEAN_MS ? ms : MEAN_MS))
			return false;
		others++;
	}
	return others >= OTHER_NODES_MIN;
}

static void add_reply(struct fsync_waits *w, int64_t late_ms, bool is_late)
{
	w->min_ms = w->replies == 0 || late_ms < w->min_ms ? late_ms : w->min_ms;
	w->replies = load_clamp(w->replies + 1);
	w->prompt_in_a_row = is_late ? 0 : w->prompt_in_a_row + 1;
	if (!is_late)
		return;
	w->late_replies = load_clamp(w->late_replies + 1);
	w->sum_ms = load_clamp(w->sum_ms + late_ms);
	w->max_ms = late_ms > w->max_ms ? late_ms : w->max_ms;
}

/*
 * The delays must vary, since a constant delay suggests the network. They must have no outliers,
 * since a reply waits for at most two fsyncs.
 */
static bool points_to_disk(const struct fsync_waits *w, int64_t now_ms)
{
	int64_t mean_ms = w->sum_ms / w->replies;

	return now_ms - w->from_ms >= MIN_DURATION_MS && w->late_replies >= LATE_REPLIES &&
	       w->late_replies * 3 >= w->replies * 2 && mean_ms >= MEAN_MS &&
	       w->max_ms * 2 <= mean_ms * 5 && (w->max_ms - w->min_ms) * 3 >= mean_ms;
}

void fsync_waits_observe(const struct model *m, struct node *n, int64_t ms)
{
	struct fsync_waits *w = &n->load->fsyncs;
	bool applies =
	    fsync_waits_are_uncounted(n) && server_config_of(n, CONFIG_FSYNC_ALWAYS, NULL) == 1;
	bool is_late = applies && ms >= 2 * load_base_rtt_ms(n->load) + LATE_MS;

	if (w->from_ms == 0 && !is_late)
		return;
	if (!w->is_reported && !all_others_are_prompt(m, n, ms)) {
		*w = (struct fsync_waits){0};
		return;
	}
	if (w->from_ms == 0)
		w->from_ms = model_now_ms(m);
	add_reply(w, load_clamp(ms - load_base_rtt_ms(n->load)), is_late);
	w->is_reported |= points_to_disk(w, model_now_ms(m));
	if (!applies || w->prompt_in_a_row >= PROMPT_IN_A_ROW || w->late_replies * 3 < w->replies)
		*w = (struct fsync_waits){0};
}
