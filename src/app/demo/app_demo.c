#include "config.h"

#include "app/demo/app_demo.h"

#include <string.h>

#include "app/app.h"
#include "base/text.h"
#include "demo/demo.h"

#define RUNNING (1u << DEMO_STATE_RUNNING)
#define HUNG    (1u << DEMO_STATE_PAUSED)
#define DOWN    (1u << DEMO_STATE_DOWN)
#define REPLICA (1u << 3) /* running as a replica, with CLIENT PAUSE WRITE */

static const struct operation {
	const char *name; /* command for the demo's supervisor process */
	unsigned states;  /* server states in which the menu offers the operation */
	const char *label, *effect, *help;
} operations[] = {
    {"lag", REPLICA, "Demo: lag replica", "CLIENT PAUSE at",
     "pauses the replica repeatedly under heavy writes; watch screen 3"},
    {"kill", RUNNING | HUNG, "Demo: kill server", "SIGKILL to",
     "simulates a crash; a master is failed over after about 5 s"},
    {"pause", RUNNING, "Demo: hang server", "SIGSTOP to",
     "the server keeps its connections, but stops replying until you resume it"},
    {"resume", HUNG, "Demo: resume server", "SIGCONT to", "the hung server continues"},
    {"restart", RUNNING | HUNG | DOWN, "Demo: restart server", "restart",
     "kills the server if it is running, and starts it again"},
};
#define OPERATIONS (sizeof(operations) / sizeof(operations[0]))

static const struct demo_server *server_at(const struct app *app, uint16_t port)
{
	for (size_t i = 0; i < app->demo_status.count; i++)
		if (app->demo_status.servers[i].port == port)
			return &app->demo_status.servers[i];
	return NULL;
}

static unsigned states_of(const struct app *app, const struct demo_server *server)
{
	const struct node *n;

	for (size_t cursor = 0; (n = model_next_node(app->model, &cursor));)
		if (n->addr.port == server->port && server->state == DEMO_STATE_RUNNING &&
		    node_says_replica(n) && node_version_from(n, 6, 2))
			return RUNNING | REPLICA;
	return 1u << server->state;
}

/* All deployments of a demo have the settings of the command line. */
static bool is_read_only(const struct app *app)
{
	return app->options->read_only || app_settings(app, 0)->read_only;
}

uint16_t app_demo_port(const struct app *app, const struct action_context *on)
{
	const struct model *m = app->model;
	const struct group *g = model_group(m, on->group_id);
	const struct node *n = model_node(m, on->node_id == 0 && g ? g->master_id : on->node_id);

	if (!n || strcmp(n->addr.host, DEMO_HOST) != 0 || !server_at(app, n->addr.port))
		return 0;
	return n->addr.port;
}

bool app_demo_entry(const struct app *app, uint16_t port, size_t index, struct menu_entry *out)
{
	const struct demo_server *server = server_at(app, port);

	for (size_t i = 0; server && i < OPERATIONS; i++) {
		const struct operation *op = &operations[i];

		if (!(op->states & states_of(app, server)))
			continue;
		if (index-- > 0)
			continue;
		*out = (struct menu_entry){
		    .name = op->name, .label = op->label, .help = op->help, .is_immediate = true};
		text_format(out->command, sizeof(out->command), "%s " DEMO_HOST ":%d", op->effect,
			    port);
		if (is_read_only(app))
			text_format(out->blocked, sizeof(out->blocked), "redoubt is read-only");
		return true;
	}
	return false;
}

bool app_demo_run(struct app *app, uint16_t port, const char *name)
{
	size_t i = 0;

	while (i < OPERATIONS && strcmp(operations[i].name, name) != 0)
		i++;
	if (i == OPERATIONS || !server_at(app, port))
		return false;
	if (is_read_only(app))
		app_notice(app, HEALTH_UNKNOWN, "redoubt is read-only");
	else if (!demo_request(app->demo, name, port))
		app_notice(app, HEALTH_WARNING, "the process that runs the demo does not respond");
	return true;
}

void app_demo_tick(struct app *app)
{
	while (app->demo && demo_read_status(app->demo, &app->demo_status))
		if (app->demo_status.outcome[0])
			app_notice(app, HEALTH_OK, "Demo: %s", app->demo_status.outcome);
}
