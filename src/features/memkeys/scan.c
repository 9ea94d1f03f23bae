#include "features/memkeys/scan.h"

#include <stdlib.h>

#include "app/app.h"
#include "features/replies/replies.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "features/memkeys/key_batch.h"
#include "features/memkeys/pace.h"
#include "io/net/link_route.h"
#include "io/net/resolver.h"
#include "io/poll/watch.h"
#include "io/redis/parse.h"
#include "io/redis/resp.h"

#define TIMEOUT_LEAST_MS 10000              /* a stall should slow the scan down, and not end it */
#define KEY_BYTES_MAX    (INT64_C(1) << 40) /* keeps the sums of a broken server in range */
#define STALLED_FROM_MS  1000
#define PINGS            3
#define REDRAW_EACH_MS   150

/* A request's tag has its kind, and for a key the index in its batch. */
enum request { PING, READONLY, KEYSPACE, SELECT, LIST, USAGE, TTL, LARGE_TYPE, LARGE_TTL, KINDS };

static const char *const permissions[KINDS] = {
    [PING] = "+ping", [READONLY] = "+readonly", [KEYSPACE] = "+info",      [SELECT] = "+select",
    [LIST] = "+scan", [TTL] = "+pttl",          [USAGE] = "+memory|usage",
};

struct scan {
	struct app *app;
	struct scan_result *result;
	struct census *census; /* of the result */
	struct pace pace;
	struct resolver *resolver;
	struct credentials *credentials;
	struct link *link; /* NULL after the end */
	ev_timer rest;
	bool is_held;
	bool awaits_memory; /* the INFO that was requested at the start */
	size_t pending, pings;
	int64_t sent_us, drawn_ms;
	int selected_db;
	size_t next_database;
	struct key_batch measured, listed;
	struct key_batch large; /* whose type and TTL are asked for */
	struct buf command;
};

static bool is_active(const struct scan *s)
{
	return s->result->stage <= SCAN_RUNNING;
}

/* A small scan can be complete before the master has answered. */
bool scan_is_over(const struct scan *s)
{
	return s->result->stage == SCAN_STOPPED || (!is_active(s) && !s->awaits_memory);
}

/* --- the end ---------------------------------------------------------------------------------- */

static void end(struct scan *s, enum scan_stage stage)
{
	s->result->stage = stage;
	ev_timer_stop(s->app->loop, &s->rest);
	link_free(s->link);
	s->link = NULL;
	app_redraw(s->app);
}

void scan_stop(struct scan *s, const char *reason)
{
	if (!is_active(s))
		return;
	text_format(s->result->reason, sizeof(s->result->reason), "%s", reason);
	end(s, SCAN_STOPPED);
}

/* The model learns of this redoubt's own action only with its first effect. */
static bool is_changing_roles(const struct scan *s)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = s->app->actions[i].action;

		if (a && a->kind->changes_roles && a->stage != ACTION_NONE && !action_is_over(a) &&
		    a->on.group_id == s->result->source.group_id)
			return true;
	}
	return false;
}

static void stop_on_trouble(struct scan *s)
{
	static const char *const reasons[] = {[SOURCE_FAILOVER] = "a failover or switchover began",
					      [SOURCE_NO_MASTER] = "the master is not known",
					      [SOURCE_UNLINKED] =
						  "the replica lost its link to the master"};
	enum source_trouble trouble =
	    is_changing_roles(s)
		? SOURCE_FAILOVER
		: scan_source_trouble(s->app->model, &s->result->source, app_now_ms(s->app));

	if (trouble != SOURCE_FINE)
		scan_stop(s, reasons[trouble]);
}

/* --- requests --------------------------------------------------------------------------------- */

static void ask(struct scan *s, enum request kind, int argc, const char *const *argv)
{
	s->pending += link_ask_argv(s->link, argc, argv, kind);
}

static void ask_about_key(struct scan *s, enum request kind, const struct key_batch *b,
			  size_t index)
{
	static const char *const heads[KINDS] = {[USAGE] = "*3\r\n$6\r\nMEMORY\r\n$5\r\nUSAGE\r\n",
						 [TTL] = "*2\r\n$4\r\nPTTL\r\n",
						 [LARGE_TTL] = "*2\r\n$4\r\nPTTL\r\n",
						 [LARGE_TYPE] = "*2\r\n$4\r\nTYPE\r\n"};
	const struct span name = key_batch_name(b, index);

	buf_reset(&s->command);
	buf_addstr(&s->command, heads[kind]);
	resp_add_bulk(&s->command, name.at, name.len);
	s->pending += link_ask_wire(s->link, s->command.data, s->command.len,
				    (uint32_t)(index * KINDS + kind));
}

static void select_database(struct scan *s, size_t database)
{
	int db = s->census->databases[database].size.db;
	char number[NUMBER_BYTES];

	if (db == s->selected_db)
		return;
	s->selected_db = db;
	number_format(number, (uint64_t)db);
	ask(s, SELECT, 2, (const char *const[]){"SELECT", number});
}

static void ask_about_large_keys(struct scan *s)
{
	key_batch_clear(&s->large);
	for (size_t i = 0; i < s->census->largest_count; i++) {
		struct large_key *k = &s->census->largest[i];

		if (k->was_asked || k->is_cut ||
		    (s->large.count > 0 && k->database != s->large.database))
			continue;
		k->was_asked = true;
		s->large.database = k->database;
		key_batch_add(&s->large, (struct span){k->name, k->len});
		select_database(s, k->database);
		if (!s->result->lacks_type)
			ask_about_key(s, LARGE_TYPE, &s->large, s->large.count - 1);
		if (!s->result->lacks_pttl && k->ttl == TTL_UNREAD)
			ask_about_key(s, LARGE_TTL, &s->large, s->large.count - 1);
	}
}

static void ask_sizes(struct scan *s)
{
	if (s->measured.count == 0)
		return;
	struct database *d = &s->census->databases[s->measured.database];
	int64_t stride = s->result->lacks_pttl ? 0 : database_ttl_stride(d);

	select_database(s, s->measured.database);
	for (size_t i = 0; i < s->measured.count; i++, d->listed++) {
		ask_about_key(s, USAGE, &s->measured, i);
		if (stride > 0 && d->listed % stride == 0)
			ask_about_key(s, TTL, &s->measured, i);
	}
}

/* The databases take turns, so a small one does not wait for a large one. */
static void ask_for_keys(struct scan *s)
{
	char count[NUMBER_BYTES];

	number_format(count, (uint64_t)s->pace.count);
	for (size_t i = 0; i < s->census->database_count; i++) {
		size_t index = s->next_database++ % s->census->database_count;
		const struct database *d = &s->census->databases[index];

		if (d->is_done || (s->measured.is_last && s->measured.database == index))
			continue;
		s->listed.database = index;
		select_database(s, index);
		ask(s, LIST, 4, (const char *const[]){"SCAN", d->cursor, "COUNT", count});
		return;
	}
}

static void count_measured(struct scan *s)
{
	key_batch_count(&s->measured, s->census);
	key_batch_clear(&s->measured);
}

static void send_batch(struct scan *s)
{
	const struct key_batch empty = s->measured;

	stop_on_trouble(s);
	if (!is_active(s) || s->is_held)
		return;
	s->measured = s->listed;
	s->listed = empty;
	s->sent_us = 0;
	ask_sizes(s);
	ask_for_keys(s);
	if (s->pending == 0)
		count_measured(s);
	do
		ask_about_large_keys(s);
	while (s->pending == 0 && s->large.count > 0);
	if (s->pending == 0)
		end(s, SCAN_COMPLETE);
}

static void on_rested(struct ev_loop *loop, ev_timer *timer, int events)
{
	(void)loop, (void)events;
	send_batch(timer->data);
}

/* The keys are counted during the rest. */
static void end_batch(struct scan *s, int64_t recv_us)
{
	size_t keys = s->measured.count < s->listed.count ? s->measured.count : s->listed.count;

	s->result->replica_lags = scan_source_lags(s->app->model, &s->result->source);
	int64_t rest_us =
	    pace_after_batch(&s->pace, keys, recv_us - s->sent_us, s->result->replica_lags);

	count_measured(s);
	ev_now_update(s->app->loop);
	ev_timer_set(&s->rest, (double)max_i64(0, recv_us + rest_us - clock_mono_us()) / 1e6, 0);
	ev_timer_start(s->app->loop, &s->rest);
}

/* The pings go one by one, to measure the round trip. */
static void continue_start(struct scan *s)
{
	if (s->pings++ < PINGS) {
		ask(s, PING, 1, (const char *const[]){"PING"});
		return;
	}
	s->result->stage = SCAN_RUNNING;
	send_batch(s);
}

/* --- replies ---------------------------------------------------------------------------------- */

static void stop_for_permission(struct scan *s, const char *permission)
{
	char reason[SENTENCE_BYTES];

	text_format(reason, sizeof(reason), "the user %s lacks %s", link_user(s->link), permission);
	scan_stop(s, reason);
}

/* The server names the command if that is refused, and otherwise speaks of a key. */
static void take_refusal(struct scan *s, enum request kind, const struct reply *r)
{
	if (kind == TTL || kind == LARGE_TTL)
		s->result->lacks_pttl = true;
	else if (kind == LARGE_TYPE)
		s->result->lacks_type = true;
	else if (kind == USAGE && strstr(r->str, "permissions to access"))
		stop_for_permission(s, "read access to all keys (%R~*, or ~* before 7.0)");
	else
		stop_for_permission(s, permissions[kind]);
}

static bool is_redirection(const struct reply *r)
{
	return text_starts_with(r->str, "MOVED ") || text_starts_with(r->str, "ASK ") ||
	       text_starts_with(r->str, "TRYAGAIN ");
}

static void take_error(struct scan *s, enum request kind, const struct reply *r)
{
	enum server_error error = error_classify(r->str, r->len);
	char text[SENTENCE_BYTES];

	if (kind >= USAGE && is_redirection(r)) {
		s->result->redirected_keys += kind == USAGE;
		return;
	}
	if (kind == PING) /* a master that cannot save refuses PING, and still reads */
		return;
	if (error == ERROR_NOPERM) {
		take_refusal(s, kind, r);
		return;
	}
	text_clean(text, sizeof(text), r->str, r->len);
	scan_stop(s, text);
}

static enum ttl_state ttl_of(const struct reply *r)
{
	if (r->type != REPLY_INTEGER || r->integer < -1)
		return TTL_UNREAD;
	return r->integer == -1 ? TTL_NONE : TTL_SET;
}

static void take_large_key(struct scan *s, enum request kind, size_t index, const struct reply *r)
{
	const struct measured_key key = {.name = key_batch_name(&s->large, index),
					 .ttl = ttl_of(r)};
	struct large_key *k = census_large_key(s->census, s->large.database, key.name);

	if (k && kind == LARGE_TYPE && reply_is_text(r) && !reply_is(r, "none"))
		text_clean(k->type, sizeof(k->type), r->str, r->len);
	if (k && kind == LARGE_TTL) {
		k->ttl = key.ttl;
		prefix_tree_note_ttl(&s->census->tree, s->census->databases[k->database].root,
				     &key);
	}
}

static void take_reply(struct scan *s, enum request kind, size_t index, const struct reply *r)
{
	if (r->type == REPLY_ERROR)
		take_error(s, kind, r);
	else if (kind == USAGE && r->type == REPLY_INTEGER)
		s->measured.keys[index].bytes = clamp(r->integer, 0, KEY_BYTES_MAX);
	else if (kind == TTL)
		s->measured.keys[index].ttl = ttl_of(r);
	else if (kind == LARGE_TYPE || kind == LARGE_TTL)
		take_large_key(s, kind, index, r);
	else if (kind == KEYSPACE && reply_is_text(r))
		census_add_databases(s->census, (struct span){r->str, r->len});
	else if (kind == KEYSPACE ||
		 (kind == LIST && !key_batch_take_scan(&s->listed, s->census, r, s->credentials)))
		scan_stop(s, "the server's reply is malformed");
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct scan *s = owner;

	(void)l, (void)q, (void)arg, (void)failure;
	if (!reply) {
		scan_stop(s, "the server does not answer");
		return;
	}
	s->sent_us = s->sent_us != 0 ? s->sent_us : sent_us;
	if (tag == PING)
		pace_note_ping(&s->pace, recv_us - sent_us);
	take_reply(s, (enum request)(tag % KINDS), tag / KINDS, reply);
	if (--s->pending > 0 || !is_active(s))
		return;
	if (s->result->stage == SCAN_STARTING)
		continue_start(s);
	else
		end_batch(s, recv_us);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct scan *s = owner;
	const struct scan_source *source = &s->result->source;

	(void)l, (void)error;
	if (state >= LINK_FAILED)
		scan_stop(s, reason ? reason : "the connection was lost");
	if (state != LINK_UP)
		return;
	if (s->census->slots > 0 && source->node_id != source->master_id)
		ask(s, READONLY, 1, (const char *const[]){"READONLY"});
	ask(s, KEYSPACE, 2, (const char *const[]){"INFO", "keyspace"});
}

/* --- life ------------------------------------------------------------------------------------- */

static const char *master_name(void *owner)
{
	const struct scan *s = owner;
	const struct group *g = model_group(s->app->model, s->result->source.group_id);

	return g && g->name[0] ? g->name : NULL;
}

static void open_link(struct scan *s)
{
	const struct app *app = s->app;

	s->resolver = resolver_new(app->loop);
	struct link_config config = {
	    .loop = app->loop,
	    .resolver = s->resolver,
	    .timeout_ms = max_i64(TIMEOUT_LEAST_MS, app->options->timeout_ms),
	    .is_bulk = true,
	    .keeps_lists_intact = true,
	    .callbacks = {.state = on_state, .reply = on_reply, .master = master_name},
	    .owner = s};

	link_route_data_node(app->model, model_node(app->model, s->result->source.node_id),
			     app->network->profiles, app->network->count, &config);
	s->credentials = config.credentials;
	s->link = link_new(&config);
}

/* The model lacks most parts of the memory, so they come from the text of the last poll. */
static void note_memory(struct scan *s)
{
	uint32_t master_id = s->result->source.master_id;
	char *info = reply_feed_last_info(s->app->reply_feed, master_id, s->result->started_ms);

	app_want_full_info(s->app, master_id);
	if (info) {
		s->census->memory = memory_info_parse((struct span){info, strlen(info)});
		if (s->awaits_memory)
			app_redraw(s->app);
		s->awaits_memory = false;
	}
	free(info);
}

struct scan *scan_start(struct app *app, const struct group *g, struct scan_result *result)
{
	struct scan *s = mem_alloc(sizeof(*s));
	const struct scan_source source = scan_source_choose(app->model, g);

	s->app = app;
	s->result = result;
	s->census = census_new(scan_source_slots(app->model, &source));
	*result = (struct scan_result){
	    .census = s->census, .source = source, .started_ms = app_now_ms(app)};
	s->pace = pace_start(source.node_id == source.master_id);
	ev_timer_init(&s->rest, on_rested, 0, 0);
	s->rest.data = s;
	stop_on_trouble(s);
	if (is_active(s)) {
		s->awaits_memory = watch_request_reply(app->watch, source.master_id, ASK_INFO, "");
		open_link(s);
	}
	return s;
}

void scan_tick(struct scan *s, bool is_held)
{
	int64_t now_ms = clock_mono_ms();

	if (is_active(s))
		stop_on_trouble(s);
	if (!scan_is_over(s) && !is_held)
		note_memory(s);
	s->is_held = is_held;
	if (s->result->stage != SCAN_RUNNING || is_held)
		return;
	s->result->is_slowed =
	    pace_is_slowed(&s->pace) || link_waits_ms(s->link) >= STALLED_FROM_MS;
	if (now_ms - s->drawn_ms >= REDRAW_EACH_MS && !s->app->options->low_bandwidth) {
		s->drawn_ms = now_ms;
		app_redraw(s->app);
	}
	if (s->pending == 0 && !ev_is_active(&s->rest) && !ev_is_pending(&s->rest))
		send_batch(s);
}

void scan_free(struct scan *s)
{
	if (!s)
		return;
	scan_stop(s, "");
	if (s->resolver)
		resolver_free(s->resolver);
	key_batch_free(&s->measured);
	key_batch_free(&s->listed);
	key_batch_free(&s->large);
	buf_free(&s->command);
	free(s);
}
