/* Manages a give-back of lost writes: the connection to the new master, the plan, and the
 * operator's decisions. */
#include "features/lost_writes/give_back.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "features/lost_writes/command_words.h"
#include "features/lost_writes/give_back_private.h"
#include "features/lost_writes/keeper.h"
#include "features/lost_writes/write_store.h"
#include "io/net/link_route.h"
#include "io/net/resolver.h"
#include "io/redis/info.h"
#include "model/cluster/slots.h"
#include "model/version.h"

#define JOB_WAIT_MS         5000  /* wait for the background job at exit */
#define WAIT_MAX_MS         30000 /* wait for a reconnect, or for the conflict tracker */
#define TRACKER_RECOVERY_MS 2500  /* wait for the conflict tracker after an error */
#define DISCONNECTS_MAX     5     /* consecutive disconnects without progress */

#define KEYS_PER_TURN 20000

struct give_back *give_back_current(const struct app *app)
{
	return app->keeper ? app->keeper->give_back : NULL;
}

struct write_set *give_set(const struct give_back *g)
{
	return write_store_by_id(keeper_store(g->app), g->set_id);
}

struct conflict_tracker *give_conflict_tracker(const struct give_back *g)
{
	const struct write_set *s = give_set(g);

	return s ? s->tracker : NULL;
}

int64_t give_server_now_ms(const struct give_back *g)
{
	return clock_mono_ms() + g->work->clock_ahead_ms;
}

size_t give_back_remaining(const struct give_back *g)
{
	return g->plan ? g->plan->totals.writes[PLAN_LEAVE] : 0;
}

/* --- the outcome ------------------------------------------------------------------------------ */

const char *give_mode_name(enum give_mode mode)
{
	static const char *const names[] = {[GIVE_TO_MASTER] = "give-back",
					    [GIVE_TO_FILE] = "save-writes",
					    [GIVE_DISCARD] = "dismiss-writes"};

	return names[mode];
}

static enum action_stage action_stage_of(enum give_stage stage)
{
	if (stage == GIVE_UNKNOWN)
		return ACTION_UNKNOWN;
	return stage == GIVE_DONE ? ACTION_VERIFIED : ACTION_FAILED;
}

/* Logs the result of the give-back as an operator action. */
static void log_action(const struct give_back *g)
{
	char from[ENDPOINT_TEXT_BYTES], command[ENDPOINT_TEXT_BYTES + 20];
	struct action_facts facts = {.action_id = action_new_id(),
				     .stage = action_stage_of(g->stage),
				     .command = command,
				     .outcome = buf_str(&g->outcome)};

	snprintf(command, sizeof(command), "writes of %s", endpoint_format(&g->from, from));
	snprintf(facts.name, sizeof(facts.name), "%s", give_mode_name(g->mode));
	text_format(facts.subject, sizeof(facts.subject), "%s", g->name);
	app_tell_action(g->app, g->work->node_id, &facts);
}

void give_end(struct give_back *g, enum give_stage stage, const char *fmt, ...)
{
	bool ran = g->stage == GIVE_RUNS;
	va_list ap;

	va_start(ap, fmt);
	buf_reset(&g->outcome);
	buf_vaddf(&g->outcome, fmt, ap);
	va_end(ap);
	g->stage = stage;
	g->stopping = false;
	g->work->waits_since_ms = 0;
	if (ran && g->plan)
		plan_summarize(g->plan);
	if (stage == GIVE_FAILED) /* a transaction may be open */
		give_disconnect(g);
	if (ran)
		log_action(g);
	app_redraw(g->app);
}

void give_fail_midway(struct give_back *g, const char *event, const char *detail)
{
	give_end(g, GIVE_FAILED, "%zu %s given back, then %s: %s", g->given,
		 g->given == 1 ? "write was" : "writes were", event, detail);
}

void give_settle_rest(struct give_back *g, enum lost_writes_state state)
{
	struct write_set *s = give_set(g);

	if (g->plan) {
		const size_t *writes = g->plan->totals.writes;

		plan_summarize(g->plan);
		if (writes[PLAN_GIVEN] > 0)
			s->facts.writes = (int64_t)(writes[PLAN_GIVE] + writes[PLAN_LEAVE]);
	}
	write_set_change_state(s, state, 0, "");
}

/* --- the plan: the new master's capabilities -------------------------------------------------- */

/* Returns the largest number that follows `name` anywhere in the INFO text, or 0. */
static int64_t largest_after(const char *info, const char *name)
{
	int64_t largest = 0, number;

	for (const char *at = strstr(info, name); at; at = strstr(at, name)) {
		at += strlen(name);
		if (number_parse(at, strspn(at, "0123456789"), 0, INT64_MAX, &number) &&
		    number > largest)
			largest = number;
	}
	return largest;
}

/* True if `target` may lack commands that `source` has. Valkey has all commands of Redis 7.2. */
static bool is_older(const struct node *target, const struct node *source)
{
	struct version to = version_of(target), from = version_of(source);

	if (to.product == from.product)
		return !version_at_least(&to, from.major, from.minor);
	return from.product == PRODUCT_VALKEY || version_at_least(&from, 7, 3);
}

static void read_capabilities(struct give_back *g, const char *info)
{
	const struct model *m = g->app->model;
	const struct write_set *s = give_set(g);
	const struct deployment *d = model_deployment(m, s->divergence.deployment_id);
	const struct node *target = model_node(m, g->work->node_id);
	const struct node *source = model_node(m, s->divergence.old_id);
	int64_t server_ms = largest_after(info, "\nserver_time_usec:") / 1000;
	struct give_back_work *w = g->work;

	w->clock_ahead_ms = (server_ms > 0 ? server_ms : clock_wall_ms()) - clock_mono_ms();
	w->options =
	    (struct plan_options){.slot_of = d && d->kind == KIND_CLUSTER ? slot_of_key : NULL,
				  .has_gap = write_set_has_gap(s),
				  .target_is_older = target && source && is_older(target, source)};
	w->target = (struct rewrite_target){
	    .now_ms = give_server_now_ms(g),
	    .latest_ms = give_server_now_ms(g) + GIVE_HORIZON_MS,
	    .clock_ahead_ms = give_server_now_ms(g) - clock_wall_ms(),
	    .has_pxat = target && node_version_from(target, 6, 2),
	    .has_xx = target && node_version_from(target, 7, 0),
	    .has_expiring_fields = largest_after(info, ",subexpiry=") > 0 ||
				   largest_after(info, ",keys_with_volatile_items=") > 0};
}

static void begin_plan(struct give_back *g)
{
	if (g->work->job || g->work->draft)
		return;
	give_send(g, GIVE_REQ_INFO, 0, 1, (struct command_arg[]){arg_of("INFO")});
}

/* --- the plan: key groups, which a thread builds ---------------------------------------------- */

static void present_plan(struct give_back *g)
{
	const struct plan_totals *t = &g->work->draft->totals;
	bool can_give;

	g->plan = g->work->draft;
	plan_summarize(g->plan);
	can_give = t->writes[PLAN_GIVE] > 0 || t->writes[PLAN_LEAVE] == 0;
	g->planned = can_give ? t->writes[PLAN_GIVE] + t->writes[PLAN_SAME] : 0;
	g->before = t->writes[PLAN_GIVEN];
	if (g->before > 0 && t->writes[PLAN_GIVE] + t->writes[PLAN_LEAVE] == 0) {
		write_set_change_state(give_set(g), LOST_WRITES_RESTORED, 0, "");
		if (g->before + g->planned == 1)
			give_end(g, GIVE_DONE, "The only write was given back before");
		else
			give_end(g, GIVE_DONE, "All %zu writes were given back before",
				 g->before + g->planned);
		return;
	}
	if (!can_give)
		g->mode = GIVE_TO_FILE;
	g->stage = GIVE_PLANNED;
	app_redraw(g->app);
}

static void check_more(struct ev_loop *loop, ev_timer *timer, int events)
{
	struct give_back *g = timer->data;
	struct give_back_work *w = g->work;
	const struct key_changes *changes = conflict_tracker_changes(give_conflict_tracker(g));
	int64_t now_ms = give_server_now_ms(g);

	(void)events;
	if (g->stage != GIVE_CHECKING) /* the connection was lost meanwhile */
		return;
	for (size_t keys = 0; keys < KEYS_PER_TURN && w->checked < w->draft->group_count;) {
		struct plan_group *group = &w->draft->groups[w->checked++];

		plan_check(w->draft, group, changes, g->unproven[0] == '\0', now_ms);
		keys += group->key_count;
	}
	if (w->checked < w->draft->group_count)
		ev_timer_start(loop, timer);
	else
		present_plan(g);
}

static void build_plan(void *data)
{
	struct give_back_work *w = ((struct give_back *)data)->work;

	w->draft = plan_new(w->buffer, w->rules, &w->options);
	/* Exclude groups whose expiry cannot be reproduced now, so that a dry run lists them. Each
	 * batch checks again, with field expiry times from the new master. */
	for (size_t i = 0; i < w->draft->group_count; i++) {
		struct plan_group *group = &w->draft->groups[i];
		struct rewrite *r =
		    group->has_expiry ? rewrite_new(w->draft, group, &w->target) : NULL;

		if (r && !rewrite_start(r))
			plan_leave(group, REASON_EXPIRY);
		rewrite_free(r);
	}
}

static void on_plan_built(void *data)
{
	struct give_back *g = data;

	g->work->job = NULL;
	ev_timer_init(&g->work->check_more, check_more, 0., 0.);
	g->work->check_more.data = g;
	ev_timer_start(g->app->loop, &g->work->check_more);
}

/* Call once the conflict tracker has caught up with the new master. If it cannot, `tracker_error` is
 * the reason. */
static void start_plan_job(struct give_back *g, const char *tracker_error)
{
	struct give_back_work *w = g->work;

	w->buffer = give_set(g)->buffer;
	w->rules = conflict_tracker_rules(give_conflict_tracker(g));
	if (!w->rules) {
		give_end(g, GIVE_BLOCKED, "the new master does not list its commands: %s",
			 tracker_error);
		return;
	}
	text_format(g->unproven, sizeof(g->unproven), "%s", tracker_error ? tracker_error : "");
	w->job = background_job_start(g->app->loop, build_plan, on_plan_built, g);
}

static void free_plan(struct give_back *g)
{
	ev_timer_stop(g->app->loop, &g->work->check_more);
	plan_free(g->work->draft);
}

/* --- waiting for the conflict tracker --------------------------------------------------------- */

/* Returns why the conflict tracker cannot catch up with the new master, or NULL to keep waiting. */
static const char *tracker_failure(const struct give_back *g)
{
	const char *error = conflict_tracker_error(give_conflict_tracker(g));
	int64_t waited_ms = clock_mono_ms() - g->work->waits_since_ms;

	if (error && (waited_ms >= TRACKER_RECOVERY_MS || g->work->options.has_gap))
		return error;
	return waited_ms >= WAIT_MAX_MS ? "its replication stream does not arrive" : NULL;
}

static void resume_if_caught_up(void *data)
{
	struct give_back *g = data;
	struct give_back_work *w = g->work;
	const char *failure = NULL;

	if (w->waits_since_ms == 0 || w->in_flight > 0)
		return;
	if (!conflict_tracker_has_reached(give_conflict_tracker(g), w->replid, w->offset)) {
		failure = tracker_failure(g);
		if (!failure)
			return;
	}
	w->waits_since_ms = 0;
	if (g->stage == GIVE_CHECKING)
		start_plan_job(g, failure);
	else if (!failure)
		give_batch_commit(g);
	else
		give_fail_midway(g, "the stream of the new master was lost", failure);
}

static void read_info(struct give_back *g, const struct reply *reply)
{
	struct give_back_work *w = g->work;
	struct info_facts facts = {0};
	char why[160] = "it is no longer a master";

	info_reset(&facts);
	if (reply->type == REPLY_STRING && info_parse(&facts, reply->str, reply->len) &&
	    facts.role == ROLE_MASTER && facts.master_repl_offset != FACT_UNKNOWN) {
		memcpy(w->replid, facts.replid, sizeof(w->replid));
		w->offset = facts.master_repl_offset;
		w->waits_since_ms = clock_mono_ms();
		if (g->stage == GIVE_CHECKING)
			read_capabilities(g, reply->str);
	} else {
		if (reply->type == REPLY_ERROR)
			text_clean(why, sizeof(why), reply->str, reply->len);
		if (g->stage == GIVE_CHECKING)
			give_end(g, GIVE_BLOCKED, "the new master refuses: %s", why);
		else
			give_fail_midway(g, "the new master refused", why);
	}
	info_done(&facts);
}

/* --- the connection --------------------------------------------------------------------------- */

void give_send(struct give_back *g, enum give_request request, size_t entry, size_t argc,
	       const struct command_arg *argv)
{
	struct give_back_work *w = g->work;

	command_encode(&w->wire, argc, argv);
	link_ask_wire(w->link, w->wire.data, w->wire.len,
		      (uint32_t)(entry * GIVE_REQ_COUNT + request));
	w->in_flight++;
	w->slice_bytes += w->wire.len;
	mem_wipe(w->wire.data, w->wire.len);
	buf_reset(&w->wire);
}

void give_select(struct give_back *g, enum give_request request, size_t entry, int db)
{
	char number[NUMBER_BYTES];

	give_send(g, request, entry, 2,
		  (struct command_arg[]){arg_of("SELECT"),
					 {number, number_format(number, (uint64_t)db)}});
	g->work->db = db;
}

void give_disconnect(struct give_back *g)
{
	link_free(g->work->link);
	g->work->link = NULL;
	if (g->work->lost_ms == 0)
		g->work->lost_ms = clock_mono_ms();
}

static bool uses_connection(const struct give_back *g)
{
	return g->stage == GIVE_RUNS && !g->work->job;
}

static void on_lost(struct give_back *g, const char *reason)
{
	struct give_back_work *w = g->work;

	w->disconnects += w->lost_ms == 0 && uses_connection(g);
	if (w->lost_ms == 0)
		w->lost_ms = clock_mono_ms();
	w->waits_since_ms = 0;
	if (g->stage == GIVE_CHECKING)
		give_end(g, GIVE_BLOCKED, "the new master cannot be reached: %s", reason);
	else if (uses_connection(g) && w->disconnects >= DISCONNECTS_MAX)
		give_fail_midway(g, "the connection kept failing", reason);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct give_back *g = owner;
	struct give_back_work *w = g->work;

	(void)error;
	if (state >= LINK_FAILED)
		on_lost(g, reason ? reason : "its connection was lost");
	if (state == LINK_SILENT)
		give_disconnect(g);
	if (state != LINK_UP)
		return;
	link_reset_on_close(l);
	w->in_flight = 0;
	w->lost_ms = 0;
	if (g->stage == GIVE_CHECKING)
		begin_plan(g);
	else if (uses_connection(g))
		give_batch_next(g);
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct give_back *g = owner;
	enum give_request request = tag % GIVE_REQ_COUNT;

	(void)l, (void)q, (void)arg, (void)failure, (void)sent_us, (void)recv_us;
	if (!reply) /* on_state handles the lost connection */
		return;
	g->work->in_flight--;
	if (g->stage != GIVE_CHECKING && !uses_connection(g))
		return;
	if (request == GIVE_REQ_INFO)
		read_info(g, reply);
	else
		give_batch_reply(g, request, tag / GIVE_REQ_COUNT, reply);
	resume_if_caught_up(g);
}

static const char *master_name(void *owner)
{
	const struct give_back *g = owner;

	return g->name[0] != '\0' ? g->name : NULL;
}

static void connect_to_master(struct give_back *g)
{
	struct give_back_work *w = g->work;
	const struct node *n = model_node(g->app->model, w->node_id);
	struct link_config config = {
	    .loop = g->app->loop,
	    .timeout_ms = GIVE_TIMEOUT_MS,
	    .resolver = w->resolver,
	    .is_bulk = true,
	    .callbacks = {.state = on_state, .reply = on_reply, .master = master_name},
	    .owner = g,
	};

	if (!n)
		return;
	link_route_data_node(g->app->model, n, g->app->network->profiles, g->app->network->count,
			     &config);
	w->link = link_new(&config);
}

/* --- opening ---------------------------------------------------------------------------------- */

static const char *refusal_reason(const struct app *app, const struct write_set *s,
				  const struct node *to)
{
	const struct node *old = model_node(app->model, s->divergence.old_id);

	if (give_back_current(app) || s->busy)
		return GIVE_BACK_IN_USE;
	if (write_set_is_kept_by_peer(s))
		return NULL; /* that process checks the rest */
	if (!write_set_is_undecided(s))
		return s->facts.writes > 0 ? "these writes are no longer kept" : NULL;
	if (s->facts.state == LOST_WRITES_GROWING && old && !node_answers(old))
		return "the old master is silent: wait for it, or type :answer ADDRESS gone";
	if (s->facts.state == LOST_WRITES_GROWING)
		return "the old master still accepts writes: make it a replica first";
	if (!to || !node_says_master(to))
		return "there is no master to give them to";
	return NULL;
}

struct give_back *give_back_open(struct app *app, const struct write_set *s, char *why, size_t size)
{
	const struct group *group = model_group(app->model, s->divergence.group_id);
	const struct node *to = group ? model_node(app->model, group->master_id) : NULL;
	const char *refusal = refusal_reason(app, s, to);
	struct give_back *g = give_back_current(app);

	if (g && g->set_id == s->id && (g->is_dialog_closed || g->stage == GIVE_RUNS)) {
		g->is_dialog_closed = false;
		return g;
	}
	if (s->facts.state == LOST_WRITES_ELSEWHERE) {
		text_format(why, size,
			    "%s keeps them: run redoubt --give-back %s there, as that user",
			    s->facts.why, s->name);
		return NULL;
	}
	if (refusal) {
		snprintf(why, size, "%s", refusal);
		return NULL;
	}
	g = mem_alloc(sizeof(*g));
	g->app = app;
	g->set_id = s->id;
	g->from = s->old_master;
	g->to = to ? to->addr : s->new_master;
	text_format(g->name, sizeof(g->name), "%s", group ? group->name : s->name);
	g->work = mem_alloc(sizeof(*g->work));
	g->work->node_id = to ? to->id : s->facts.new_master_id;
	app->keeper->give_back = g;
	if (write_set_is_kept_by_peer(s)) {
		give_remote_open(g, s);
		return g;
	}
	if (write_set_is_undecided(s)) {
		give_set(g)->busy = true;
		conflict_tracker_listen(s->tracker, resume_if_caught_up, g);
		g->work->resolver = resolver_new(app->loop);
		connect_to_master(g);
		return g;
	}
	g->is_lost = true;
	g->mode = GIVE_DISCARD;
	g->stage = GIVE_PLANNED;
	return g;
}

/* --- the operator's decisions ----------------------------------------------------------------- */

bool give_back_is_busy(const struct app *app)
{
	const struct give_back *g = give_back_current(app);

	return g && g->stage == GIVE_RUNS;
}

static bool is_waiting(const struct give_back *g)
{
	return g &&
	       (g->stage == GIVE_PLANNED || g->stage == GIVE_STOPPED || g->stage == GIVE_FAILED);
}

void give_back_choose(struct app *app, enum give_mode mode)
{
	struct give_back *g = give_back_current(app);

	if (!is_waiting(g) || g->is_lost)
		return;
	g->mode = mode;
	if (g->remote)
		give_remote_send(g, "mode", give_mode_name(mode));
}

static bool refuse(struct give_back *g, const char *why)
{
	buf_reset(&g->outcome);
	buf_addstr(&g->outcome, why);
	return false;
}

bool give_back_start(struct app *app)
{
	struct give_back *g = give_back_current(app);
	struct write_set *s = g ? give_set(g) : NULL;
	const struct group *group = s ? model_group(app->model, s->divergence.group_id) : NULL;
	bool is_read_only = !group || app_is_read_only(app, group->deployment_id);

	if (!is_waiting(g) || !s || !(s->buffer || g->is_lost || g->remote))
		return false;
	if (g->is_lost && s->facts.writes > 0) {
		return refuse(g, "another redoubt has them after all");
	}
	if (g->mode == GIVE_TO_MASTER && is_read_only)
		return refuse(g, "read-only: nothing can be given back");
	if (g->mode == GIVE_DISCARD && g->remote && is_read_only)
		return refuse(g, "read-only: the writes of another redoubt cannot be discarded");
	if (g->mode == GIVE_TO_MASTER && g->planned == 0)
		return refuse(g, "none of the writes can be given back");
	g->stage = GIVE_RUNS;
	g->work->next_group = 0;
	g->work->disconnects = 0;
	buf_reset(&g->outcome);
	if (g->remote) {
		give_remote_send(g, "start", give_mode_name(g->mode));
	} else if (g->mode == GIVE_DISCARD) {
		give_settle_rest(g, LOST_WRITES_DISMISSED);
		/* This process now reports the dismissal to the other redoubt processes. */
		s->socket_name[0] = '\0';
		give_end(g, GIVE_DONE,
			 g->is_lost ? "The loss was dismissed" : "The writes were dismissed");
	} else if (g->work->lost_ms == 0) {
		give_batch_next(g);
	} else {
		g->work->lost_ms = clock_mono_ms();
	}
	return true;
}

void give_back_stop(struct app *app)
{
	struct give_back *g = give_back_current(app);

	if (!give_back_is_busy(app) || g->mode != GIVE_TO_MASTER)
		return;
	g->stopping = true;
	if (g->remote)
		give_remote_send(g, "stop", "");
}

void give_back_tick(struct app *app)
{
	struct give_back *g = give_back_current(app);
	const struct give_back_work *w = g ? g->work : NULL;

	if (!g)
		return;
	if (g->is_dialog_closed && g->stage != GIVE_RUNS) {
		if (w->job) /* a thread still reads the writes */
			return;
		if (g->outcome.len > 0)
			app_notice(app, g->stage == GIVE_DONE ? HEALTH_OK : HEALTH_WARNING, "%s",
				   buf_str(&g->outcome));
		give_back_free(app);
		return;
	}
	if (g->remote) {
		give_remote_tick(g);
		return;
	}
	resume_if_caught_up(g);
	if (uses_connection(g) && !w->link)
		connect_to_master(g);
	if (uses_connection(g) && w->lost_ms != 0 && clock_mono_ms() - w->lost_ms > WAIT_MAX_MS)
		give_end(g, GIVE_FAILED, "The new master cannot be reached, after %zu write%s",
			 g->given, g->given == 1 ? "" : "s");
}

/* --- closing ---------------------------------------------------------------------------------- */

void give_back_free(struct app *app)
{
	struct give_back *g = give_back_current(app);
	struct write_set *s = g ? give_set(g) : NULL;

	if (!g)
		return;
	app->keeper->give_back = NULL;
	/* A thread that hangs may still use `g`, so it is not freed. */
	if (!background_job_cancel(g->work->job, JOB_WAIT_MS, NULL))
		return;
	if (s && s->tracker)
		conflict_tracker_listen(s->tracker, NULL, NULL);
	if (s)
		s->busy = false;
	give_remote_free(g);
	link_free(g->work->link);
	resolver_free(g->work->resolver);
	give_batch_clear(&g->work->batch);
	free_plan(g);
	buf_free(&g->work->wire);
	buf_free(&g->files[0]);
	buf_free(&g->files[1]);
	buf_free(&g->outcome);
	free(g->directory);
	free(g->work);
	free(g);
}

void give_back_close(struct app *app)
{
	struct give_back *g = give_back_current(app);

	if (g && (g->stage == GIVE_RUNS || g->work->job))
		g->is_dialog_closed = true;
	else
		give_back_free(app);
}
