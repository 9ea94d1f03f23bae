/* --wait-ready: checks readiness (rejoin.h) after each poll, and prints what is still missing. */
#include "features/maintenance/run_gate.h"

#include "app/net/ambiguity.h"
#include "base/clock.h"
#include "features/maintenance/gate_nodes.h"
#include "features/maintenance/maintenance.h"
#include "features/maintenance/output_gate.h"

#define WITHIN_DEFAULT_MS 900000
/* A poll's replies do not arrive together, so a result must hold for several polls. */
#define READY_POLLS 2
#define STUCK_POLLS 5
/* While the reason for waiting is unchanged, progress is printed at this interval. */
#define PROGRESS_MS 10000

struct ready_wait {
	struct app *app;
	struct rejoin_goal goal;
	int64_t began_wall_ms;
	struct gate_nodes nodes;
	/* the least ready node of the last poll */
	const struct node *node; /* NULL: all are ready, or one is missing */
	struct rejoin worst;
	const char *unreached; /* this and `refused` come from gate_unreachable_reason */
	bool refused;
	char ambiguity[SENTENCE_BYTES]; /* why ready nodes are not enough, or "" */
	size_t polls;                   /* consecutive polls with the same result */
	/* the last line printed */
	uint32_t printed_id;
	enum rejoin_wait printed_wait;
	int64_t printed_ms;
};

static void check_node(struct ready_wait *w, const struct node *n)
{
	const struct model *m = w->app->model;
	struct rejoin r;

	rejoin_of(m, n, &w->goal, &r);
	/* A wrong version is final if the process has started during this wait. */
	if (r.wait == WAIT_VERSION && rejoin_started_after(m, n, w->began_wall_ms + 1000))
		r.state = REJOIN_STUCK;
	if (r.state > w->worst.state) {
		w->node = n;
		w->worst = r;
	}
}

static void check_nodes(struct ready_wait *w)
{
	const struct model *m = w->app->model;
	const struct rejoin before = w->worst;

	gate_find_nodes(w->app, w->app->options->wait_ready, &w->nodes);
	w->unreached = gate_unreachable_reason(m, &w->refused);
	w->node = NULL;
	w->worst = (struct rejoin){.state = REJOIN_READY};
	if (w->nodes.missing[0] != '\0')
		w->worst = (struct rejoin){.state = REJOIN_WAITS, .wait = WAIT_LISTING};
	for (size_t i = 0; i < w->nodes.count; i++)
		check_node(w, model_node(m, w->nodes.ids[i]));
	w->ambiguity[0] = '\0';
	if (w->worst.state == REJOIN_READY &&
	    name_is_ambiguous(w->app->network, m, w->app->options->wait_ready, w->ambiguity))
		w->worst = (struct rejoin){.state = REJOIN_UNPROVED, .wait = WAIT_LISTING};
	if (w->worst.state == REJOIN_READY && w->nodes.has_host &&
	    (w->node = find_unreachable_deployment(m)))
		w->worst = (struct rejoin){.state = REJOIN_UNPROVED, .wait = WAIT_ANSWER};
	w->polls =
	    before.state == w->worst.state && before.wait == w->worst.wait ? w->polls + 1 : 1;
}

/* Returns the final outcome, or WAITING_CONTINUES. */
static enum waiting_outcome outcome_of(const struct ready_wait *w, bool timed_out)
{
	if (w->worst.state == REJOIN_READY)
		return w->polls >= READY_POLLS ? WAITING_READY : WAITING_CONTINUES;
	if (w->worst.state == REJOIN_STUCK && (timed_out || w->polls >= STUCK_POLLS))
		return WAITING_STUCK;
	if ((w->refused || w->worst.wait == WAIT_LOGIN) && w->polls >= STUCK_POLLS)
		return WAITING_UNKNOWN;
	if (!timed_out)
		return WAITING_CONTINUES;
	return w->worst.state == REJOIN_UNPROVED || w->unreached ? WAITING_UNKNOWN : WAITING_LATE;
}

static int print_status(struct ready_wait *w, enum waiting_outcome outcome)
{
	static const int statuses[] = {
	    [WAITING_LATE] = GATE_NO, [WAITING_STUCK] = GATE_NO, [WAITING_UNKNOWN] = GATE_UNKNOWN};
	const struct waiting_line line = {.wall_ms = clock_wall_ms(),
					  .outcome = outcome,
					  .status = statuses[outcome],
					  .ids = w->nodes.ids,
					  .count = w->nodes.count,
					  .missing = w->nodes.missing,
					  .unreached = w->unreached,
					  .ambiguity = w->ambiguity[0] ? w->ambiguity : NULL,
					  .node = w->node,
					  .goal = &w->goal,
					  .how = w->worst};
	struct buf out = BUF_INIT;

	w->printed_id = w->node ? w->node->id : 0;
	w->printed_wait = w->worst.wait;
	w->printed_ms = clock_mono_ms();
	if (w->app->options->format == FORMAT_JSON)
		output_waiting_json(w->app->model, &line, &out);
	else
		output_waiting_text(w->app->model, &line, &out);
	return gate_print(&out, line.status);
}

static bool progress_is_due(const struct ready_wait *w)
{
	if (w->worst.state == REJOIN_READY || w->worst.state == REJOIN_STUCK ||
	    (w->worst.state == REJOIN_UNPROVED && w->polls < STUCK_POLLS))
		return false;
	return w->printed_wait != w->worst.wait || w->printed_id != (w->node ? w->node->id : 0) ||
	       clock_mono_ms() - w->printed_ms >= PROGRESS_MS;
}

static void report_wait(struct ready_wait *w, struct wait within)
{
	char addr[ENDPOINT_TEXT_BYTES], why[REJOIN_TEXT_BYTES];

	if (w->node)
		wait_notice(w->app, within, "waiting: %s %s", endpoint_format(&w->node->addr, addr),
			    rejoin_text(w->app->model, w->node, &w->goal, &w->worst, why));
	else if (w->worst.state == REJOIN_READY)
		wait_notice(w->app, within, "waiting for a second poll that shows all nodes ready");
	else
		wait_notice(w->app, within, "waiting until the nodes are found");
}

static int wait_until(struct ready_wait *w, struct wait within)
{
	app_settle(w->app);
	while (!w->app->quitting) {
		check_nodes(w);
		enum waiting_outcome outcome = outcome_of(w, wait_is_over(within));

		if (outcome != WAITING_CONTINUES)
			return print_status(w, outcome);
		if (progress_is_due(w) && print_status(w, outcome) != 0)
			return EXIT_OUTPUT;
		report_wait(w, within);
		if (w->node && w->worst.wait == WAIT_CLUSTER_NODES)
			gate_read_node_lists(w->app, w->node->id);
		gate_poll_again(w->app);
	}
	return 128 + w->app->signal_number;
}

int run_wait_ready(struct app *app)
{
	int64_t within_ms =
	    app->options->within_ms != 0 ? app->options->within_ms : WITHIN_DEFAULT_MS;
	struct ready_wait w = {.app = app, .began_wall_ms = clock_wall_ms()};

	if (!gate_parse_goal(app->options, &w.goal))
		return EXIT_USAGE;
	int status = wait_until(&w, wait_begin(within_ms));

	gate_nodes_free(&w.nodes);
	return status;
}
