#include "app/switchover/unfinished_report.h"

#include "app/action/app_actions.h"
#include "base/text.h"

void app_report_unfinished(struct app *app, uint32_t node_id, int64_t started_wall_ms)
{
	char started[24];
	struct action_facts facts = {
	    .stage = ACTION_VERIFIED, .name = ACTION_UNFINISHED, .command = started, .outcome = ""};

	text_format(started, sizeof(started), "%lld", (long long)started_wall_ms);
	app_tell_action(app, node_id, &facts);
}
