#include "features/maintenance/run_gate.h"

#include <errno.h>
#include <stdio.h>

#include "features/maintenance/gate_nodes.h"
#include "app/net/name_lookups.h"
#include "base/clock.h"
#include "analysis/cluster/node_listing.h"
#include "features/maintenance/staleness.h"
#include "io/poll/schedule.h"
#include "app/recording/replay.h"

/* With at most this many nodes, polls are as frequent as during an incident. */
#define FAST_POLL_NODES_MAX 100
/* Limits the total lines of CLUSTER NODES (one per node) that are requested at a time. */
#define LIST_LINES_MAX 20000
#define LISTS_MAX      200 /* of any length */
/* Each Sentinel gets the requests about this many masters at a time. */
#define MASTERS_MAX    50
#define MASTERS_GAP_MS 100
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

/* Returns a reachable node that has not replied since that time, or NULL. */
static const struct node *find_unanswered(const struct model *m, int64_t since_ms)
{
	FOR_EACH_MODEL_NODE(n, m)
		if (node_answers(n) && n->info_at_ms < since_ms)
			return n;
	return NULL;
}

/* Runs the loop once if `ms` is not positive. */
static void run_loop_for(struct app *app, int64_t ms)
{
	ev_timer timer;

	ev_now_update(app->loop);
	ev_timer_init(&timer, wake, (double)ms / 1000, 0);
	ev_timer_start(app->loop, &timer);
	while (!app->quitting && ev_is_active(&timer))
		ev_run(app->loop, EVRUN_ONCE);
	ev_timer_stop(app->loop, &timer);
}

static void poll_all(struct app *app)
{
	char addr[ENDPOINT_TEXT_BYTES];
	const struct node *n;
	/* A node that hangs counts as down after one time-out. */
	const struct wait w = wait_begin(2 * app->options->timeout_ms);

	watch_poll_now(app->watch);
	while (!app->quitting && !wait_is_over(w) &&
	       (n = find_unanswered(app->model, w.since_ms))) {
		wait_notice(app, w, "waiting for a reply of %s", endpoint_format(&n->addr, addr));
		ev_run(app->loop, EVRUN_ONCE);
	}
	app_tick(app, clock_mono_ms(), clock_wall_ms());
}

void gate_poll_again(struct app *app)
{
	run_loop_for(app, pause_ms(app));
	poll_all(app);
}

/* The CLUSTER NODES requests that are sent together. */
struct list_batch {
	uint32_t ids[LISTS_MAX];
	size_t count;
};

/* Requests the lists that must confirm n, from as many nodes as one batch allows. */
static struct list_batch request_node_lists(struct app *app, const struct node *n)
{
	const struct deployment *d = n ? model_deployment(app->model, n->deployment_id) : NULL;
	struct list_batch b = {.count = 0};
	const struct node *by;
	size_t cursor = 0;

	if (!app->watch || !d || d->kind != KIND_CLUSTER || !node_answers(n))
		return b;
	while (b.count < LISTS_MAX && b.count * d->member_count < LIST_LINES_MAX &&
	       (by = model_next_member(app->model, d->id, &cursor)))
		if (rejoin_needs_cluster_nodes(app->model, by, n) &&
		    watch_ask_list(app->watch, by->id))
			b.ids[b.count++] = by->id;
	return b;
}

void gate_request_node_lists(struct app *app, const struct node *n)
{
	request_node_lists(app, n);
}

static bool is_answered(const struct model *m, const struct list_batch *b, int64_t sent_ms)
{
	for (size_t i = 0; i < b->count; i++) {
		const struct node *by = model_node(m, b->ids[i]);

		if (by && cluster_node_responds(by) && by->member->self_ms < sent_ms)
			return false;
	}
	return true;
}

static bool all_confirm(const struct model *m, const struct list_batch *b, const struct node *n)
{
	for (size_t i = 0; n && i < b->count; i++) {
		const struct node *by = model_node(m, b->ids[i]);

		if (by && rejoin_needs_cluster_nodes(m, by, n))
			return false;
	}
	return n != NULL;
}

void gate_read_node_lists(struct app *app, uint32_t node_id)
{
	const struct wait all = wait_begin(0);
	struct list_batch b;

	do {
		const struct wait replies = wait_begin(app->options->timeout_ms);

		b = request_node_lists(app, model_node(app->model, node_id));
		while (!app->quitting && !wait_is_over(replies) &&
		       !is_answered(app->model, &b, replies.since_ms))
			wait_turn(app, all, "waiting for CLUSTER NODES of each node");
	} while (!app->quitting && b.count > 0 &&
		 all_confirm(app->model, &b, model_node(app->model, node_id)));
}

static bool is_lost_since(const struct node *n, int64_t ms)
{
	return n && !node_answers(n) && n->link.lost_ms != 0 && n->link.lost_ms <= ms;
}

const struct stop_reason *gate_transient_reason(struct app *app, const struct stop_verdict *v,
						int64_t lost_ms)
{
	const struct stop_reason *first = NULL;

	for (size_t i = 0; i < v->count && v->reasons[i].answer >= STOP_UNKNOWN; i++) {
		const struct node *other = model_node(app->model, v->reasons[i].other_id);

		if (!first && stop_reason_is_temporary(&v->reasons[i]) &&
		    !is_lost_since(other, lost_ms))
			first = &v->reasons[i];
		if (other && v->reasons[i].member.wait == WAIT_CLUSTER_NODES)
			gate_request_node_lists(app, other);
	}
	return first;
}

static void request_sentinel_lists(struct app *app, const struct group *g)
{
	for (const struct sentinel_view *v = g->views; v < g->views + g->view_count; v++) {
		watch_request_reply(app->watch, v->sentinel_id, ASK_SENTINEL_REPLICAS, g->name);
		watch_request_reply(app->watch, v->sentinel_id, ASK_SENTINEL_SENTINELS, g->name);
	}
}

/* Readiness needs the lists of every Sentinel, and a poll reads only those of one. */
static void read_sentinel_lists(struct app *app, uint32_t deployment_id)
{
	const struct deployment *d;

	for (size_t i = 0; (d = model_deployment(app->model, deployment_id)) && i < d->group_count;
	     i++) {
		request_sentinel_lists(app, d->groups[i]);
		if ((i + 1) % MASTERS_MAX == 0)
			run_loop_for(app, MASTERS_GAP_MS);
	}
}

/* Returns a node that another poll may prove ready, or NULL. Sets what it lacks. */
static const struct node *find_unproved(const struct app *app, enum rejoin_wait *lacks)
{
	const struct rejoin_goal any = {.since_wall_ms = 0};
	/* With a goal, even a large cluster needs CLUSTER NODES from every node. */
	const struct rejoin_goal *goal = app->options->mode == RUN_ROLL ? &any : NULL;

	FOR_EACH_MODEL_NODE(n, app->model) {
		struct rejoin r;

		*lacks = WAIT_ANSWER;
		if (node_needs_poll(app->model, n, model_now_ms(app->model)))
			return n;
		rejoin_of(app->model, n, goal, &r);
		*lacks = r.wait;
		if (r.state == REJOIN_UNPROVED && r.wait != WAIT_LOGIN && r.wait != WAIT_ACCESS)
			return n;
	}
	return NULL;
}

void gate_poll(struct app *app)
{
	char addr[ENDPOINT_TEXT_BYTES];
	enum rejoin_wait lacks;
	uint32_t listed_id = 0;

	if (!app->watch)
		return;
	watch_want_settings(app->watch, 0);
	app_settle(app);
	const struct wait w = wait_begin(gate_wait_limit_ms(app));
	const struct node *n = find_unproved(app, &lacks);

	/* Polls at least once more, because the write rate needs two samples. */
	do {
		int64_t poll_ms = clock_mono_ms() + pause_ms(app);

		if (n)
			wait_notice(app, w, "waiting for the replies that show whether %s is ready",
				    endpoint_format(&n->addr, addr));
		if (n && lacks == WAIT_CLUSTER_NODES) {
			gate_read_node_lists(app, n->id);
		} else if (n && n->deployment_id != listed_id) {
			listed_id = n->deployment_id;
			read_sentinel_lists(app, listed_id);
		}
		run_loop_for(app, poll_ms - clock_mono_ms());
		poll_all(app);
	} while (!app->quitting && !wait_is_over(w) && (n = find_unproved(app, &lacks)));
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
