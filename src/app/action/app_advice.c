#include "app/action/app_advice.h"

#include "actions/action/dry_run.h"
#include "app/app.h"

enum advice_result app_check_advice(const struct advice_query *q, void *owner)
{
	const struct app *app = owner;
	const struct action *actions[APP_ACTIONS_MAX];
	struct dry_run_session session = {.actions = actions};

	/* A replay and the history show what an operator could have done at that time. */
	if (app->replay || q->m != app->model)
		return dry_run_advice(q, NULL);
	session.is_read_only = app_is_read_only(app, q->about->deployment_id);
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		if (app->actions[i].action)
			actions[session.action_count++] = app->actions[i].action;
	return dry_run_advice(q, &session);
}
