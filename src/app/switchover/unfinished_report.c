#include "app/switchover/unfinished_report.h"

#include "app/app.h"

void app_report_unfinished(struct app *app, uint32_t node_id, int64_t started_wall_ms)
{
	app_observe_local(app, ASK_UNFINISHED, node_id,
			  (union local_facts){.unfinished_wall_ms = started_wall_ms});
}
