/* Polls a master's commandstats and slow logs: rarely, unless the master seems slow or its load is
 * on the screen. */
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/load/commandstats.h"
#include "analysis/load/slow.h"
#include "model/load/slow_calls.h"
#include "io/redis/slow_log.h"

#define VIEW_TIMEOUT_MS           3000
#define SLOW_LOG_INTERVAL_MS      5000
#define LOW_BANDWIDTH_INTERVAL_MS 10000

static const struct load *load_of(const struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	return n && e->link ? n->load : NULL;
}

static bool watch_load_is_looked_at(const struct entry *e)
{
	return e->id == e->watch->load_of && clock_mono_ms() < e->watch->load_until_ms;
}

static void request_commandstats(struct entry *e)
{
	if (!link_has_pending(e->link, ASK_COMMANDS))
		link_ask(e->link, ASK_COMMANDS,
			 watch_load_is_looked_at(e) ? COMMANDSTATS_KEEP_ALL : NULL, 0);
}

/* Requests commandstats first, because slow_log_strip needs their command names. */
static void request_for_screen(struct entry *e, const struct load *l)
{
	int64_t now_ms = clock_mono_ms();
	bool low_bandwidth = e->watch->config.low_bandwidth;

	if (low_bandwidth && l->commands_whole && now_ms - l->polled_ms < LOW_BANDWIDTH_INTERVAL_MS)
		return;
	request_commandstats(e);
	if (slow_calls_are_older(slow_calls_of(l, ASK_SLOW_LOG), now_ms, SLOW_LOG_INTERVAL_MS))
		watch_ask_once(e, ASK_SLOW_LOG);
}

void watch_want_load(struct watch *w, uint32_t node_id)
{
	struct entry *e = watch_find_up(w, node_id);
	bool is_new = e && !watch_load_is_looked_at(e);

	w->load_of = node_id;
	w->load_until_ms = clock_mono_ms() + VIEW_TIMEOUT_MS;
	if (is_new && load_of(e) && clock_mono_ms() - load_of(e)->polled_ms >= VIEW_TIMEOUT_MS)
		request_for_screen(e, load_of(e));
}

void watch_ask_logs(struct entry *e)
{
	const struct load *l = load_of(e);

	if (slow_calls_of(l, ASK_SLOW_LOG)->is_due)
		watch_ask_once(e, ASK_SLOW_LOG);
	if (slow_calls_of(l, ASK_LARGE_REPLIES)->is_due)
		watch_ask_once(e, ASK_LARGE_REPLIES);
}

/* Only screens show the result, and slow_log_strip needs the command names from commandstats. */
static bool needs_routine_log(const struct entry *e, const struct load *l)
{
	return e->watch->config.subscribe && (l->commands_due || l->commands_ms != 0) &&
	       slow_calls_need_routine_poll(e->watch->config.model, l);
}

void watch_ask_load(struct entry *e)
{
	const struct load *l = load_of(e);

	if (!l)
		return;
	if (l->commands_due)
		request_commandstats(e);
	if (watch_load_is_looked_at(e) && l->counted_ms == model_now_ms(e->watch->config.model))
		request_for_screen(e, l);
	if (l->commands_due)
		watch_ask_logs(e);
	if (needs_routine_log(e, l))
		watch_ask_once(e, ASK_SLOW_LOG);
}

bool watch_samples(const struct watch *w, const struct group *g)
{
	return !w->config.low_bandwidth &&
	       slow_needs_more_replies(model_node(w->config.model, g->master_id));
}

void watch_take_sample(struct watch *w, const struct group *g)
{
	struct entry *e = watch_find_up(w, g->master_id);

	if (e && watch_has_spare_request(w, e->id, POLL_RESERVE) &&
	    watch_take_hurry_token(w, ASK_INFO))
		watch_ask_once(e, ASK_INFO);
}

void watch_ask_with_look(struct entry *e)
{
	if (load_of(e) && load_lacks_counters(load_of(e)))
		request_commandstats(e);
}

/* Queues requests during a stall. The server replies to all queued requests when it resumes,
 * whereas a later request could be delayed by the next stall. */
void watch_ask_behind(struct entry *e)
{
	const struct load *l = load_of(e);

	if (!l ||
	    (l->unanswered_ms == 0 && link_waits_ms(e->link) < load_base_rtt_ms(l) + LOAD_HELD_MS))
		return;
	request_commandstats(e);
	if (slow_calls_are_older(slow_calls_of(l, ASK_SLOW_LOG), clock_mono_ms(), LOAD_STALL_MS))
		watch_ask_once(e, ASK_SLOW_LOG);
}

const struct reply *watch_strip_log(struct entry *e, const struct reply *reply, struct reply *out)
{
	const struct load *l = load_of(e);
	struct buf *lines = &e->watch->picked;

	if (reply->type == REPLY_ERROR)
		return reply;
	buf_reset(lines);
	slow_log_strip(lines, reply, l ? l->commands : NULL, l ? l->command_count : 0);
	if (e->watch->config.drops_key_prefixes)
		slow_log_drop_prefixes(lines);
	*out = (struct reply){.type = REPLY_STRING, .str = buf_str(lines), .len = lines->len};
	return out;
}
