#include "app/history/target_fallback.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "app/history/member_check.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "model/retired_targets.h"

#define COMPARE_MS     2000
#define REFRESH_MS     600000 /* unchanged members are stored again after this time */
#define CHECK_TIMEOUTS 3      /* for the connection, INFO and the id */
#define RETRY_MS       30000
#define DISK_WAIT_MS   500
#define NOTICE_MS      60000
#define HINTED_MAX     3

struct target_state {
	uint32_t node_id, profile;
	struct endpoint addr;
	struct member_check *check;
	int64_t checked_ms; /* when the check began */
	int64_t retry_ms;   /* when the next one may begin */
};

struct target_fallback {
	struct app *app;
	struct target_state *targets;
	struct known_members *lists; /* one for each target; they belong to the job while it runs */
	size_t count;
	struct background_job *job;
	int64_t compared_ms;
};

static void read_lists(void *data)
{
	struct target_fallback *f = data;

	members_file_read(f->lists, f->count, clock_wall_ms());
}

static void write_lists(void *data)
{
	struct target_fallback *f = data;

	members_file_write(f->lists, f->count, clock_wall_ms());
}

static void end_job(void *data)
{
	struct target_fallback *f = data;

	f->job = NULL;
}

struct target_fallback *target_fallback_new(struct app *app)
{
	size_t most = model_node_count(app->model) + 1;
	char addr[ENDPOINT_TEXT_BYTES];
	struct target_fallback *f;
	const struct node *n;

	if (app->demo)
		return NULL;
	f = mem_alloc(sizeof(*f));
	f->app = app;
	f->targets = mem_alloc(most * sizeof(*f->targets));
	f->lists = mem_alloc(most * sizeof(*f->lists));
	for (size_t i = 0; (n = model_next_node(app->model, &i)); f->count++) {
		const struct settings *s = app_settings(app, n->deployment_id);

		f->targets[f->count].node_id = n->id;
		f->targets[f->count].addr = n->addr;
		f->targets[f->count].profile =
		    model_deployment(app->model, n->deployment_id)->profile;
		text_format(f->lists[f->count].key, sizeof(f->lists->key), "%s [%s] %s",
			    endpoint_format(&n->addr, addr), s->name, s->proxy.addr.host);
	}
	if (app->options->mode == RUN_SCREEN)
		f->job = background_job_start(app->loop, read_lists, end_job, f);
	return f;
}

/* --- remembering ------------------------------------------------------------------------------ */

/* Sentinels lead to the whole deployment at once, and keep their ids. */
static bool describe(const struct node *n, enum deployment_kind kind, struct known_member *out)
{
	const char *id = kind == KIND_SENTINEL  ? n->sentinel_id
			 : kind == KIND_CLUSTER ? n->cluster_id
						: n->info.replid;

	if (!id[0] || n->info_at_ms == 0 || !endpoint_is_set(&n->addr) ||
	    endpoint_is_unix(&n->addr))
		return false;
	*out = (struct known_member){.addr = n->addr, .kind = kind};
	memcpy(out->id, id, ID_BYTES);
	memcpy(out->run_id, n->run_id, ID_BYTES);
	return true;
}

static size_t count_on_host(const struct known_members *l, const char *host)
{
	size_t count = 0;

	for (size_t i = 0; i < l->count; i++)
		count += strcmp(l->items[i].addr.host, host) == 0;
	return count;
}

static void collect(const struct model *m, const struct deployment *d, enum deployment_kind kind,
		    struct known_members *l)
{
	const struct node *n;

	for (size_t i = 0; l->count < KNOWN_MEMBERS_MAX && (n = model_next_member(m, d->id, &i));)
		if (count_on_host(l, n->addr.host) < KNOWN_MEMBERS_MAX / 3)
			l->count += describe(n, kind, &l->items[l->count]);
}

/* Returns true if the list must be stored. */
static bool update_list(const struct model *m, const struct deployment *d, struct known_members *l)
{
	struct known_members now = {.seen_wall_ms = clock_wall_ms()};
	bool is_same;

	collect(m, d, d->kind, &now);
	if (d->kind == KIND_SENTINEL && now.count < 2)
		collect(m, d, KIND_REPLICATION, &now);
	is_same = now.count == l->count && now.seen_wall_ms - l->seen_wall_ms < REFRESH_MS;
	for (size_t i = 0; is_same && i < now.count; i++)
		is_same = endpoint_equal(&now.items[i].addr, &l->items[i].addr) &&
			  strcmp(now.items[i].id, l->items[i].id) == 0;
	if (is_same || now.count == 0)
		return false;
	memcpy(now.key, l->key, sizeof(now.key));
	*l = now;
	return true;
}

/* A target that has left has no node, and gets a new one when it returns. */
static const struct deployment *deployment_of(const struct model *m, const struct target_state *t)
{
	const struct node *n = model_node(m, t->node_id);

	FOR_EACH_RETIRED_TARGET(retired, m) {
		const struct deployment *d = model_deployment(m, retired->deployment_id);

		if (d->profile == t->profile && endpoint_equal(&retired->addr, &t->addr))
			return d;
	}
	FOR_EACH_DEPLOYMENT(d, m)
		if (!n && d->profile == t->profile)
			n = model_find_node(m, d->id, &t->addr);
	return n ? model_deployment(m, n->deployment_id) : NULL;
}

static void remember(struct target_fallback *f)
{
	const struct model *m = f->app->model;
	int64_t now_ms = clock_mono_ms();
	bool has_changed = false;

	if (f->app->no_history[0] || now_ms - f->compared_ms < COMPARE_MS)
		return;
	for (size_t i = 0; i < f->count; i++) {
		const struct deployment *d = deployment_of(m, &f->targets[i]);

		if (!d || !d->past_told || now_ms - d->listed_ms > REFRESH_MS)
			continue;
		f->compared_ms = now_ms;
		has_changed |= update_list(m, d, &f->lists[i]);
	}
	if (has_changed)
		f->job = background_job_start(f->app->loop, write_lists, end_job, f);
}

/* --- falling back ----------------------------------------------------------------------------- */

/* Returns the target if it has failed, and nothing else has led to its deployment. */
static const struct node *dead_target(const struct target_fallback *f, size_t index)
{
	const struct node *n = model_node(f->app->model, f->targets[index].node_id);
	const struct deployment *d = n ? model_deployment(f->app->model, n->deployment_id) : NULL;

	return d && d->kind == KIND_UNKNOWN && n->link.error != ERROR_TLS &&
		       (n->link.state == LINK_FAILED || n->link.state == LINK_LOST || node_hangs(n))
		   ? n
		   : NULL;
}

/* A target with a name joins the first deployment of its profile. */
static void add_member(struct app *app, const struct node *target, const struct endpoint *member)
{
	const struct deployment *own = model_deployment(app->model, target->deployment_id), *d;

	for (size_t i = 0;
	     (d = model_next_deployment(app->model, &i)) && d->profile != own->profile;)
		;
	watch_add_target(app->watch, member, own->profile, d == own ? own->name : NULL);
}

static void report_member(struct app *app, const struct endpoint *member,
			  const struct endpoint *branched)
{
	char addr[ENDPOINT_TEXT_BYTES], other[ENDPOINT_TEXT_BYTES];

	endpoint_format(member, addr);
	if (!branched)
		app_notice(app, HEALTH_WARNING, "target unreachable; using remembered member %s",
			   addr);
	else if (branched == member)
		app_notice(app, HEALTH_WARNING,
			   "using remembered member %s (promoted or detached since)", addr);
	else
		app_notice(app, HEALTH_WARNING,
			   "%s was promoted or detached; using remembered member %s",
			   endpoint_format(branched, other), addr);
	app->notice_until_ms = clock_mono_ms() + NOTICE_MS;
}

static const struct endpoint *first_locked(const struct member_check *check)
{
	return member_check_next_locked(check, &(size_t){0});
}

static void report_locked(struct app *app, const struct member_check *check)
{
	char addr[ENDPOINT_TEXT_BYTES];

	app_notice(app, HEALTH_WARNING,
		   member_check_is_anonymous(check) ? "type :password to use remembered member %s"
						    : "try %s (remembered; it needs a password)",
		   endpoint_format(first_locked(check), addr));
	app->notice_until_ms = clock_mono_ms() + NOTICE_MS;
}

static void end_check(struct target_fallback *f, size_t index, const struct node *target)
{
	struct target_state *t = &f->targets[index];
	const struct endpoint *member = member_check_result(t->check);

	t->retry_ms = target && member ? INT64_MAX : clock_mono_ms() + RETRY_MS;
	if (target && member) {
		report_member(f->app, member, member_check_branched(t->check));
		add_member(f->app, target, member);
	} else if (target && first_locked(t->check)) {
		report_locked(f->app, t->check);
	} else if (target) {
		app_say_trouble(f->app, "remembered members",
				"unreachable, or no longer the same deployment");
	}
	member_check_free(t->check);
	t->check = NULL;
}

static bool has_others(const struct known_members *l, const struct node *target)
{
	return l->count > 1 || (l->count == 1 && !endpoint_equal(&l->items[0].addr, &target->addr));
}

/* The check goes on meanwhile, because a member that needs no password may return. */
static bool awaits_agreement(const struct target_fallback *f, size_t index)
{
	const struct member_check *check = f->targets[index].check;

	return check && member_check_is_anonymous(check) && first_locked(check) &&
	       !member_check_result(check) && dead_target(f, index);
}

void target_fallback_each_locked(const struct target_fallback *f, locked_address_fn *fn, void *arg)
{
	const struct endpoint *addr;

	for (size_t i = 0; f && i < f->count; i++)
		for (size_t at = 0; awaits_agreement(f, i) &&
				    (addr = member_check_next_locked(f->targets[i].check, &at));)
			fn(f->targets[i].profile, addr, arg);
}

static void fall_back(struct target_fallback *f, size_t index)
{
	struct target_state *t = &f->targets[index];
	const struct node *n = dead_target(f, index);

	if (t->check && member_check_is_anonymous(t->check) &&
	    !credentials_doubt_remembered(f->app->network->profiles[t->profile].credentials)) {
		member_check_free(t->check);
		t->check = NULL;
		t->retry_ms = 0;
	}
	if (awaits_agreement(f, index)) {
		if (clock_mono_ms() >= t->retry_ms) {
			report_locked(f->app, t->check);
			t->retry_ms = clock_mono_ms() + RETRY_MS;
		}
	} else if (t->check && (member_check_is_done(t->check) ||
				clock_mono_ms() - t->checked_ms >
				    CHECK_TIMEOUTS * f->app->options->timeout_ms)) {
		end_check(f, index, n);
	}
	if (t->check || clock_mono_ms() < t->retry_ms || !n || !has_others(&f->lists[index], n))
		return;
	t->checked_ms = clock_mono_ms();
	t->check = member_check_new(
	    f->app, model_deployment(f->app->model, n->deployment_id)->profile, &f->lists[index]);
}

void target_fallback_tick(struct target_fallback *f)
{
	if (!f || f->job || f->app->options->mode != RUN_SCREEN)
		return;
	for (size_t i = 0; i < f->count; i++)
		fall_back(f, i);
	remember(f);
}

/* --- the hint --------------------------------------------------------------------------------- */

static void print_hint(const struct node *target, const struct known_members *l)
{
	char addr[ENDPOINT_TEXT_BYTES], age[UNITS_BYTES];

	fprintf(stderr, "redoubt: %s is unreachable; %s ago, its deployment also had",
		endpoint_format(&target->addr, addr),
		units_age(clock_wall_ms() - l->seen_wall_ms, age));
	for (size_t i = 0, printed = 0; i < l->count && printed < HINTED_MAX; i++)
		if (!endpoint_equal(&l->items[i].addr, &target->addr)) {
			fprintf(stderr, " %s", endpoint_format(&l->items[i].addr, addr));
			printed++;
		}
	fputc('\n', stderr);
}

static void print_hints(struct target_fallback *f)
{
	for (size_t i = 0; i < f->count && !f->job; i++)
		if (dead_target(f, i))
			f->job = background_job_start(f->app->loop, read_lists, end_job, f);
	if (!background_job_wait(f->job, DISK_WAIT_MS))
		return;
	for (size_t i = 0; i < f->count; i++) {
		const struct node *n = dead_target(f, i);

		if (n && has_others(&f->lists[i], n))
			print_hint(n, &f->lists[i]);
	}
}

static void release(void *data)
{
	struct target_fallback *f = data;

	free(f->targets);
	free(f->lists);
	free(f);
}

void target_fallback_free(struct target_fallback *f)
{
	if (!f)
		return;
	if (f->app->options->mode != RUN_SCREEN)
		print_hints(f);
	for (size_t i = 0; i < f->count; i++)
		member_check_free(f->targets[i].check);
	if (f->job)
		background_job_cancel(f->job, DISK_WAIT_MS, release);
	else
		release(f);
}
