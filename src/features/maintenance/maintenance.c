#include "features/maintenance/maintenance_private.h"

#include <stdlib.h>

#include "base/mem.h"
#include "features/maintenance/planned_stops.h"
#include "features/maintenance/roll_session.h"

struct maintenance *maintenance_new(struct app *app)
{
	struct maintenance *maintenance = mem_alloc(sizeof(*maintenance));

	if (!app->options->replay_file)
		maintenance->stops = planned_stops_new(app);
	return maintenance;
}

void maintenance_tick(struct app *app)
{
	app_rolls_tick(app);
	planned_stops_tick(app->maintenance->stops);
}

void maintenance_free(struct app *app)
{
	planned_stops_free(app->maintenance->stops);
	app->maintenance->stops = NULL;
	app_rolls_free(app);
	free(app->maintenance);
	app->maintenance = NULL;
}
