#include "app/cli/run_gate.h"

#include <errno.h>
#include <stdio.h>

#include "app/maintenance/gate_nodes.h"
#include "app/net/name_lookups.h"
#include "base/clock.h"
#include "analysis/maintenance/staleness.h"
#include "io/poll/schedule.h"
#include "app/recording/replay.h"

/* With at most this many nodes, polls are as frequent as during an incident. */
#define FAST_POLL_NODES_MAX 100
/* Limits the total lines of CLUSTER NODES (one per node) that are requested at a time. */
#define LIST_LINES_MAX 20000
#define WAIT_MIN_MS    5000
#define WAIT_POLLS     12

static int64_t pause_ms(const struct app *app)
{
	bool fast =
	    !app->options->low_bandwidth && model_node_count(app->model) <= FAST_POLL_NODES_MAX;

	return app->interval_ms / (fast ? POLL_HURRY_FACTOR : 1);
}

int64_t gate_wait_limit_ms(const struct app *app)
{
	int64_t ms = WAIT_POLLS * pause_ms(app);

	return ms > WAIT_MIN_MS ? ms : WAIT_MIN_MS;
}

static void wake(struct ev_loop *loop, ev_timer *timer, int events)
{
	(void)loop, (void)timer, (void)events;
}

static bool all_answered(const struct model *m, int64_t since_ms)
{
	FOR_EACH_MODEL_NODE(n, m)
		if (node_answers(n) && n->info_at_ms < since_ms)
			return false;
	return true;
}

/* Runs the event loop for `ms`. Unless polled_ms is 0, returns as soon as all reachable nodes have
 * replied since then. */
static void run_loop_for(struct app *app, int64_t ms, int64_t polled_ms)
{
	ev_timer timer;

	ev_now_update(app->loop);
	ev_timer_init(&timer, wake, (double)ms / 1000, 0);
	ev_timer_start(app->loop, &timer);
	while (!app->quitting && ev_is_active(&timer) &&
	       !(polled_ms != 0 && all_answered(app->model, polled_ms)))
		ev_run(app->loop, EVRUN_ONCE);
	ev_timer_stop(app->loop, &timer);
}

void gate_poll_again(struct app *app)
{
	run_loop_for(app, pause_ms(app), 0);
	int64_t polled_ms = clock_mono_ms();

	watch_poll_now(app->watch);
	/* A node that hangs counts as down after one time-out. */
	run_loop_for(app, 2 * app->options->timeout_ms, polled_ms);
	app_tick(app, clock_mono_ms(), clock_wall_ms());
}

void gate_request_node_lists(struct app *app, const struct node *n)
{
	const struct deployment *d = model_deployment(app->model, n->deployment_id);
	const struct node *by;
	size_t cursor = 0, lines = 0;

	if (!app->watch || !d || d->kind != KIND_CLUSTER || !node_answers(n))
		return;
	while (lines < LIST_LINES_MAX && (by = model_next_member(app->model, d->id, &cursor)))
		if (rejoin_needs_cluster_nodes(app->model, by, n) &&
		    watch_ask_list(app->watch, by->id))
			lines += d->member_count;
}

const struct stop_reason *gate_transient_reason(struct app *app, const struct stop_verdict *v)
{
	const struct stop_reason *first = NULL;

	for (size_t i = 0; i < v->count && v->reasons[i].answer >= STOP_UNKNOWN; i++) {
		const struct node *other = model_node(app->model, v->reasons[i].other_id);

		if (!first && stop_reason_is_temporary(&v->reasons[i]))
			first = &v->reasons[i];
		if (other && v->reasons[i].member.wait == WAIT_CLUSTER_NODES)
			gate_request_node_lists(app, other);
	}
	return first;
}

/* Returns true if another poll may prove a node ready. */
static bool request_missing_replies(struct app *app)
{
	const struct rejoin_goal any = {.since_wall_ms = 0};
	/* With a goal, even a large cluster needs CLUSTER NODES from every node. */
	const struct rejoin_goal *goal = app->options->mode == RUN_ROLL ? &any : NULL;

	FOR_EACH_MODEL_NODE(n, app->model) {
		struct rejoin r;

		if (node_needs_poll(app->model, n, model_now_ms(app->model)))
			return true;
		rejoin_of(app->model, n, goal, &r);
		if (r.state != REJOIN_UNPROVED || r.wait == WAIT_LOGIN || r.wait == WAIT_ACCESS)
			continue;
		gate_request_node_lists(app, n);
		return true;
	}
	return false;
}

void gate_poll(struct app *app)
{
	if (!app->watch)
		return;
	watch_want_settings(app->watch, 0);
	app_settle(app);
	int64_t until_ms = clock_mono_ms() + gate_wait_limit_ms(app);

	/* Polls at least once more, because the write rate needs two samples. */
	do
		gate_poll_again(app);
	while (!app->quitting && clock_mono_ms() < until_ms && request_missing_replies(app));
}

void gate_find_nodes(struct app *app, const char *names, struct gate_nodes *nodes)
{
	gate_nodes_find(app->model, names, nodes);
	if (nodes->missing[0] == '\0')
		return;
	name_lookups_await(app, nodes->missing);
	gate_nodes_find(app->model, names, nodes);
}

const char *gate_unreachable_reason(const struct model *m, bool *refused)
{
	const char *why = "";

	*refused = true;
	FOR_EACH_MODEL_NODE(n, m) {
		struct rejoin r;

		if (node_answers(n)) {
			*refused = false;
			return NULL;
		}
		rejoin_of(m, n, NULL, &r);
		*refused &= r.wait == WAIT_LOGIN;
		if (why[0] == '\0')
			why = n->link.reason[0] || !n->refused_text ? n->link.reason
								    : n->refused_text;
	}
	return why;
}

bool gate_parse_goal(const struct options *o, struct rejoin_goal *out)
{
	struct buf why = BUF_INIT;
	bool ok = false;

	*out = (struct rejoin_goal){.since_wall_ms = 0};
	if (o->to && !version_parse(o->to, &out->version))
		fprintf(stderr, "redoubt: --to: must be a version, like 8.0.6 or valkey-9.1\n");
	else if (o->since &&
		 !replay_parse_past(o->since, clock_wall_ms(), &out->since_wall_ms, &why))
		fprintf(stderr, "redoubt: --since: %s\n", buf_str(&why));
	else
		ok = true;
	buf_free(&why);
	return ok;
}

int gate_print(struct buf *text, int status)
{
	errno = 0;
	if (fputs(buf_str(text), stdout) == EOF || fflush(stdout) != 0)
		status = output_failed("the answer", errno != 0 ? errno : EIO);
	buf_free(text);
	return status;
}
