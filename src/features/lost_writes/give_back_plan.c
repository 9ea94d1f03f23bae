/* Makes the give-back plan: reads the new master's capabilities, builds the key groups in a thread,
 * and checks them for conflicts. */
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "model/cluster/slots.h"
#include "features/lost_writes/command_words.h"
#include "features/lost_writes/give_back_private.h"
#include "model/version.h"

#define KEYS_PER_TURN 20000

/* --- the new master --------------------------------------------------------------------------- */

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

void give_plan_parse_info(struct give_back *g, const char *info)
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

void give_plan_begin(struct give_back *g)
{
	if (g->work->job || g->work->draft)
		return;
	give_send(g, GIVE_REQ_INFO, 0, 1, (struct command_arg[]){arg_of("INFO")});
}

/* --- key groups ------------------------------------------------------------------------------- */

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

void give_plan_build(struct give_back *g, const char *tracker_error)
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

void give_plan_free(struct give_back *g)
{
	ev_timer_stop(g->app->loop, &g->work->check_more);
	plan_free(g->work->draft);
}
