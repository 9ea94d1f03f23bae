/* --ok-to-stop: runs the stop check once. With --within, repeats it while an obstacle is
 * temporary. */
#include "features/maintenance/run_gate.h"

#include <stdlib.h>

#include "app/net/ambiguity.h"
#include "analysis/host/host.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/maintenance/gate_nodes.h"
#include "features/maintenance/maintenance.h"
#include "features/maintenance/output_gate.h"

static void set_unknown(struct stop_verdict *v, const char *start, const char *rest)
{
	v->answer = STOP_UNKNOWN;
	v->count = 1;
	v->more = 0;
	v->reasons[0] = (struct stop_reason){.kind = STOP_NOT_POLLED, .answer = STOP_UNKNOWN};
	text_format(v->reasons[0].text, sizeof(v->reasons[0].text), "%s%s", start, rest);
}

static void check_nodes(struct app *app, const struct version *to, struct gate_nodes *nodes,
			struct stop_verdict *v)
{
	const struct model *m = app->model;
	char why[SENTENCE_BYTES];
	bool refused;

	gate_find_nodes(app, app->options->ok_to_stop, nodes);
	const char *unreached = gate_unreachable_reason(m, &refused);

	if (unreached)
		set_unknown(v, "no node could be queried: ", unreached);
	else if (name_is_ambiguous(app->network, m, app->options->ok_to_stop, why))
		set_unknown(v, why, "");
	else if (nodes->missing[0] != '\0')
		set_unknown(v, nodes->missing, name_lookup_failure(m, nodes->missing));
	else if (nodes->has_host)
		stop_check_host(m, nodes->ids, nodes->count, to, model_now_ms(m), v);
	else
		stop_check(m, nodes->ids, nodes->count, to, model_now_ms(m), v);
}

static int print_verdict(struct app *app, const struct gate_nodes *nodes,
			 const struct stop_verdict *v)
{
	static const int statuses[] = {[STOP_YES] = GATE_YES,
				       [STOP_LESS_SAFE] = GATE_LESS_SAFE,
				       [STOP_UNKNOWN] = GATE_UNKNOWN,
				       [STOP_NO] = GATE_NO};
	struct buf out = BUF_INIT;

	if (app->signal_number != 0)
		return 128 + app->signal_number;
	if (app->options->format == FORMAT_JSON)
		output_stop_json(app->model, nodes->ids, nodes->count, v, statuses[v->answer],
				 &out);
	else
		output_stop_text(app->model, nodes->ids, nodes->count, v, &out);
	return gate_print(&out, statuses[v->answer]);
}

int run_ok_to_stop(struct app *app)
{
	const struct wait within = wait_begin(app->options->within_ms);
	struct gate_nodes nodes = {.count = 0};
	struct rejoin_goal goal;
	const struct stop_reason *transient;

	if (!gate_parse_goal(app->options, &goal))
		return EXIT_USAGE;
	const struct version *to = goal.version.major != 0 ? &goal.version : NULL;
	struct stop_verdict *v = mem_alloc(sizeof(*v));

	gate_poll(app);
	check_nodes(app, to, &nodes, v);
	while (!app->quitting && within.limit_ms != 0 && !wait_is_over(within) &&
	       (transient = gate_transient_reason(app, v, 0))) {
		wait_notice(app, within, "waiting: %s", transient->text);
		watch_want_settings(app->watch, 0);
		gate_poll_again(app);
		check_nodes(app, to, &nodes, v);
	}
	int status = print_verdict(app, &nodes, v);

	gate_nodes_free(&nodes);
	free(v);
	return status;
}
