/* --roll: prints the plan of a rolling restart. It stores nothing, and sends nothing that changes
 * a server. */
#include "features/maintenance/maintenance.h"

#include "app/app.h"
#include "base/clock.h"
#include "features/maintenance/run_gate.h"
#include "features/maintenance/roll_file.h"
#include "features/maintenance/roll_session.h"
#include "features/maintenance/output_roll.h"

static struct roll_goal *load_saved_goal(const struct app *app, const struct deployment *d)
{
	struct buf text = BUF_INIT;
	struct roll_goal *g = NULL;

	if (roll_file_read(app->model, d, clock_wall_ms(), &text))
		g = roll_goal_parse(buf_str(&text));
	buf_free(&text);
	return g;
}

/* Appends the deployment's plan, and returns its status. */
static int add_plan(const struct app *app, const struct deployment *d,
		    const struct roll_request *request, struct buf *out)
{
	const char *command = app_settings(app, d->id)->restart_command;
	struct roll_goal requested, *saved = load_saved_goal(app, d);
	struct roll_plan *p;
	int status;

	roll_goal_make(app->model, d, request->to, request->since_wall_ms, clock_wall_ms(),
		       &requested);
	requested.by_hosts = request->by_hosts;
	p = roll_plan_new(app->model, d,
			  roll_request_fits(request, &requested, saved) ? saved : &requested,
			  model_now_ms(app->model));
	if (app->options->format == FORMAT_JSON)
		output_roll_json(p, command, out);
	else
		output_roll_text(p, command, clock_wall_ms(), out);
	status = output_roll_status(p);
	roll_plan_free(p);
	roll_goal_free(saved);
	return status;
}

/* Status 2 (not safe) outranks status 3 (unknown). */
static int worse_status(int a, int b)
{
	return a == 2 || b == 2 ? 2 : a > b ? a : b;
}

static int add_plans(const struct app *app, const struct roll_request *request, struct buf *out)
{
	int status = 0;

	FOR_EACH_DEPLOYMENT(d, app->model) {
		if (out->len > 0 && app->options->format != FORMAT_JSON)
			buf_addch(out, '\n');
		status = worse_status(status, add_plan(app, d, request, out));
	}
	return out->len > 0 ? status : GATE_UNKNOWN;
}

int run_roll(struct app *app)
{
	struct roll_request request = {.to = app->options->to,
				       .by_hosts = app->options->roll_hosts};
	struct buf out = BUF_INIT;
	struct rejoin_goal goal;

	if (!gate_parse_goal(app->options, &goal))
		return EXIT_USAGE;
	request.since_wall_ms = goal.since_wall_ms;
	gate_poll(app);
	if (app->signal_number != 0)
		return 128 + app->signal_number;
	return gate_print(&out, add_plans(app, &request, &out));
}
