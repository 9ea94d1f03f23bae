/* --repair: finishes or rolls back a switchover that was interrupted. */
#include <string.h>

#include "app/cli/run_commands.h"

#include "base/clock.h"
#include "base/text.h"
#include "app/cli/run.h"
#include "app/cli/run_find.h"
#include "app/switchover/journal_scan.h"

static int send_and_follow(struct run *r, struct action *a)
{
	run_catch_signals(r);
	app_action_send(r->app, a);
	if (a->stage == ACTION_NONE)
		return run_end(r, EXIT_REFUSED, 0, a->sheet.outcome);
	run_follow(r, a);
	if (action_is_over(a))
		return run_end(r, run_status(a), 0, a->outcome);
	return run_end(r, 128 + r->app->signal_number, 0, "redoubt-guard goes on with it");
}

/* Finding nothing proves nothing unless the journals and the master could be read. */
static int end_without_repair(struct run *r, const struct group *g)
{
	const struct node *master = g ? model_node(r->app->model, g->master_id) : NULL;
	const char *unreadable = journal_scan_unreadable(r->app->journals);
	char text[SENTENCE_BYTES];

	if (unreadable) {
		text_clean(text, sizeof(text), unreadable, strlen(unreadable));
		text_append(text, sizeof(text), " cannot be read: a switchover may be unfinished");
		return run_end(r, EXIT_UNKNOWN, 0, text);
	}
	if (!master || !node_answers(master))
		return run_end(r, EXIT_UNREACHED, 0, "the master could not be queried");
	return run_end(r, 0, 0, "nothing to repair: no switchover is unfinished");
}

static int repair_group(struct run *r, const struct action_context *on)
{
	char reason[SENTENCE_BYTES];
	struct action *a;
	int status;

	r->deployment_id = on->deployment_id;
	if (journal_scan_find(r->app->journals, on->group_id, true))
		return run_end(r, EXIT_REFUSED, 0,
			       "another redoubt or its guard is working on these servers");
	if (journal_scan_is_handed_over(r->app->journals, on->group_id, reason))
		return run_end(r, EXIT_REFUSED, 0, reason);
	if (!action_applies(&action_repair, on, r->app->model, clock_mono_ms()))
		return end_without_repair(r, model_group(r->app->model, on->group_id));
	a = app_action_open(r->app, &action_repair, on);
	if (!a || a->sheet.state != SHEET_CONFIRM)
		return run_end(r, EXIT_REFUSED, 0, a ? a->sheet.outcome : r->app->notice);
	status = run_confirmed(r, &a->sheet);
	return status != 0 ? status : send_and_follow(r, a);
}

static int repair(struct run *r)
{
	struct action_context on;
	struct buf why = BUF_INIT;
	int status = run_find_group(r->app->model, r->app->options->repair, &on, &why)
			 ? repair_group(r, &on)
			 : run_end(r, EXIT_REFUSED, 0, buf_str(&why));

	buf_free(&why);
	return status;
}

int run_repair(struct app *app)
{
	return run_main(app, app->options->repair, repair);
}
