#include "features/demo/demo.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/demo/demo_process.h"
#include "actions/plan/step_commands.h"
#include "base/number.h"
#include "model/inventory/node_labels.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"

struct demo {
	struct demo_process process;
	struct temporary_servers servers;
	struct buf labels;
};

struct demo *demo_new(enum demo_kind kind, struct buf *err)
{
	struct demo *d = mem_alloc(sizeof(*d));
	const struct demo_process *p = &d->process;

	if (!demo_start(&d->process, kind, err)) {
		free(d);
		return NULL;
	}
	for (size_t i = 0; i < p->status.count; i++)
		buf_addf(&d->labels, DEMO_HOST ":%d name=%s\n", p->status.servers[i].port,
			 p->status.servers[i].name);
	d->servers = (struct temporary_servers){.targets = p->targets,
						.target_count = p->target_count,
						.data_password = p->data_password,
						.sentinel_password = p->sentinel_password,
						.labels = buf_str(&d->labels),
						.directory = p->folder};
	return d;
}

void demo_free(struct demo *d)
{
	demo_stop(&d->process);
	buf_free(&d->labels);
	free(d);
}

const struct temporary_servers *demo_servers(const struct demo *d)
{
	return &d->servers;
}

/* --- the action menu and the plan ------------------------------------------------------------- */

#define RUNNING (1u << DEMO_STATE_RUNNING)
#define HUNG    (1u << DEMO_STATE_PAUSED)
#define DOWN    (1u << DEMO_STATE_DOWN)
#define REPLICA (1u << 3) /* running as a replica, with CLIENT PAUSE WRITE */
#define MASTER  (1u << 4)

static const struct operation {
	const char *name; /* command for the demo's supervisor process */
	unsigned states;  /* server states in which the menu offers the operation */
	const char *label, *effect, *help;
} operations[] = {
    {"kill", RUNNING | HUNG, "Demo: kill server", "SIGKILL to",
     "simulates a crash; a master is failed over after about 5 s"},
    {"pause", RUNNING, "Demo: hang server", "SIGSTOP to",
     "the server keeps its connections, but stops replying until you resume it"},
    {"resume", HUNG, "Demo: resume server", "SIGCONT to", "the hung server continues"},
    {"restart", RUNNING | HUNG | DOWN, "Demo: restart server", "restart",
     "kills the server if it is running, and starts it again"},
    {"lag", REPLICA, "Demo: lag replica", "CLIENT PAUSE at",
     "pauses the replica repeatedly under heavy writes; watch screen 3"},
    {"outage", MASTER, "Demo: stage outage", "SIGKILL to the group of",
     "turns off the master's AOF, then crashes most of its group; press ! for the plan"},
};
#define OPERATIONS (sizeof(operations) / sizeof(operations[0]))

static const struct demo_server *server_at(const struct app *app, uint16_t port)
{
	for (size_t i = 0; app->demo && i < app->demo->process.status.count; i++)
		if (app->demo->process.status.servers[i].port == port)
			return &app->demo->process.status.servers[i];
	return NULL;
}

static unsigned states_of(const struct app *app, const struct demo_server *server)
{
	FOR_EACH_MODEL_NODE(n, app->model) {
		if (n->addr.port != server->port || server->state != DEMO_STATE_RUNNING)
			continue;
		if (node_says_master(n))
			return RUNNING | MASTER;
		if (node_says_replica(n) && node_version_from(n, 6, 2))
			return RUNNING | REPLICA;
	}
	return 1u << server->state;
}

/* All deployments of a demo have the settings of the command line. */
static bool is_read_only(const struct app *app)
{
	return app->options->read_only || app_settings(app, 0)->read_only;
}

uint16_t demo_port_of(const struct app *app, const struct action_context *on)
{
	const struct model *m = app->model;
	const struct group *g = model_group(m, on->group_id);
	const struct node *n = model_node(m, on->node_id == 0 && g ? g->master_id : on->node_id);

	if (!n || strcmp(n->addr.host, DEMO_HOST) != 0 || !server_at(app, n->addr.port))
		return 0;
	return n->addr.port;
}

bool demo_menu_entry(const struct app *app, uint16_t port, size_t index, struct menu_entry *out)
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

bool demo_run_entry(struct app *app, uint16_t port, const char *name)
{
	size_t i = 0;

	while (i < OPERATIONS && strcmp(operations[i].name, name) != 0)
		i++;
	if (i == OPERATIONS || !server_at(app, port))
		return false;
	if (is_read_only(app))
		app_notice(app, HEALTH_UNKNOWN, "redoubt is read-only");
	else if (!demo_request(&app->demo->process, name, port, 0))
		app_notice(app, HEALTH_WARNING, "the process that runs the demo does not respond");
	return true;
}

static void read_master_port(void *owner, const struct step_command *command)
{
	int64_t port;

	if (command->argc == 3 && strcmp(command->argv[0], "--replicaof") == 0 &&
	    number_parse(command->argv[2], strlen(command->argv[2]), 1, UINT16_MAX, &port))
		*(uint16_t *)owner = (uint16_t)port;
}

bool demo_start_step(struct app *app, const struct plan_step *step)
{
	if (!app->demo || step->kind != PLAN_START || !step->is_ready || is_read_only(app))
		return false;
	for (size_t i = 0; i < step->server_count; i++) {
		const struct plan_step one = plan_step_at(step, i);
		uint16_t port = demo_port_of(
			     app, &(struct action_context){.node_id = step->servers[i].node_id}),
			 master_port = 0;

		step_commands_each(app->model, &one, read_master_port, &master_port);
		if (port == 0 || !demo_request(&app->demo->process, "start", port, master_port))
			return false;
	}
	return true;
}

void demo_tick(struct app *app)
{
	while (app->demo && demo_read_status(&app->demo->process, &app->demo->process.status))
		if (app->demo->process.status.outcome[0])
			app_notice(app, HEALTH_OK, "Demo: %s", app->demo->process.status.outcome);
}

/* --- keys and commands ------------------------------------------------------------------------ */

void demo_show_hint(struct app *app)
{
	char key[KEYMAP_HINT_BYTES];

	app_notice(app, HEALTH_OK, "Demo: press %s to crash the master",
		   keymap_hint(&app->options->config.keys, CMD_DEMO_CRASH, key));
}

void demo_crash_command(struct ui *ui, enum command cmd)
{
	struct action_context on = ui_action_context(ui);
	const struct deployment *d = model_deployment(ui->app->model, on.deployment_id);

	(void)cmd;
	on.node_id = 0;
	if (on.group_id == 0 && d != NULL && d->group_count > 0)
		on.group_id = d->groups[0]->id;
	if (!ui_refuses_past(ui) && !demo_run_entry(ui->app, demo_port_of(ui->app, &on), "kill"))
		app_notice(ui->app, HEALTH_UNKNOWN, "only a master of the demo can be crashed");
}

bool demo_line_command(struct ui *ui, const char *command, const char *operation, const char *name,
		       struct buf *err)
{
	struct action_context on = ui_action_context(ui);
	const struct node *n = node_by_name_or_address(ui->app->model, on.deployment_id, name, 0);
	char addr[ENDPOINT_TEXT_BYTES];

	text_format(addr, sizeof(addr), DEMO_HOST ":%s", name);
	if (n == NULL) /* a port will do */
		n = node_by_name_or_address(ui->app->model, on.deployment_id, addr, 0);
	if (name[0] != '\0')
		on = (struct action_context){.node_id = n != NULL ? n->id : 0};
	if (name[0] == '\0' && demo_port_of(ui->app, &on) == 0) {
		ui_offer_arguments(ui, command);
		return true;
	}
	buf_addstr(err, "select or name a server of the demo");
	return ui_refuses_past(ui) ||
	       demo_run_entry(ui->app, demo_port_of(ui->app, &on), operation);
}
