/*
 * redoubt with a pipe for its keyboard, for tests that open hundreds of dialogs. Each input line
 * has keys as for --keys, and is answered by a line of JSON with the open dialog, the screen,
 * and what a test may have to wait for: the state of each server's polls and of the ACL check.
 * $SYSTEM_CONFIG replaces the system's configuration file. Everything else is the real program.
 */
#include "config.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "features/lost_writes/give_back.h"
#include "features/maintenance/maintenance_private.h"
#include "model/endpoint/client_endpoint.h"
#include "model/presence.h"
#include "ui/ui_private.h"

#define KEYS_MAX 512

/* The linker's --wrap redirects the program's calls. */
__typeof__(app_run) real_app_run __asm__("__real_app_run"), piped_app_run __asm__("__wrap_app_run");
__typeof__(config_load) real_config_load __asm__("__real_config_load"), moved_config_load
    __asm__("__wrap_config_load");

bool moved_config_load(struct config *c, const char *path, bool optional, struct buf *err)
{
	bool is_system = path && strcmp(path, CONFIG_SYSTEM_FILE) == 0;

	return real_config_load(c, is_system ? getenv("SYSTEM_CONFIG") : path, optional, err);
}

static void print_json(json_t *value)
{
	json_dumpf(value, stdout, JSON_COMPACT);
	json_decref(value);
	putchar('\n');
	fflush(stdout);
}

static void print_command_names(void)
{
	json_t *names = json_array();
	struct typed_command command;

	for (size_t i = 0; i < action_kind_count; i++)
		json_array_append_new(names, json_string(action_kinds[i]->name));
	for (size_t i = 0; ui_line_command_at(i, &command); i++)
		json_array_append_new(names, json_string(command.name));
	print_json(names);
}

static json_t *describe_servers(const struct model *m)
{
	size_t first = 0;
	const struct client_endpoint *e = model_next_endpoint(m, &first);
	json_t *servers = json_object();
	char addr[ENDPOINT_TEXT_BYTES];
	const struct node *n;

	for (size_t cursor = 0; (n = model_next_node(m, &cursor));)
		json_object_set_new(servers, endpoint_format(&n->addr, addr),
				    json_pack("{sI sb sb}", "polled_ms", (json_int_t)n->info_at_ms,
					      "refuses", node_presence(n) == PRESENCE_REFUSED,
					      "has_endpoint", e && e->server_id == n->id));
	return servers;
}

/* Returns "" unless a dialog is open that sends commands. */
static const char *dialog_name(const struct dialog *d)
{
	if (d->action)
		return d->action->kind->name;
	if (d->kind == &drain_dialog)
		return "drain";
	return d->kind == &give_back_dialog ? "give-back" : "";
}

static void print_state(struct ui *ui)
{
	static const char *const states[] = {
	    [SHEET_VALUE] = "value",  [SHEET_CONFIRM] = "confirm", [SHEET_BLOCKED] = "blocked",
	    [SHEET_SENT] = "running", [SHEET_DONE] = "over",       [SHEET_FAILED] = "over",
	    [SHEET_UNKNOWN] = "over", [SHEET_ASKS] = "querying"};
	const char *name = dialog_name(&ui->dialog);
	const struct sheet *s = name[0] ? dialog_content(&ui->dialog) : NULL;
	const struct action *a = ui->dialog.action;
	struct buf screen = BUF_INIT;

	screen_dump(ui->screen, &screen, false);
	print_json(json_pack("{ss ss ss ss ss sb so}", "dialog", name, "state",
			     s ? states[s->state] : "", "confirm", s ? s->confirm : "", "prompted",
			     s ? sheet_confirmation(s) : "", "screen", buf_str(&screen),
			     "checks_acl", a && a->may.state == MAY_ASKED, "servers",
			     describe_servers(ui->app->model)));
	buf_free(&screen);
}

static void on_line(struct ev_loop *loop, ev_io *w, int revents)
{
	struct ui *ui = w->data;
	char line[KEYS_MAX];
	uint32_t keys[KEYS_MAX];
	size_t count;

	(void)revents;
	if (!fgets(line, sizeof(line), stdin)) {
		ev_io_stop(loop, w);
		app_quit(ui->app);
		return;
	}
	line[strcspn(line, "\n")] = '\0';
	if (!keys_parse(line, keys, KEYS_MAX, &count))
		abort();
	ui->app->notice[0] = '\0'; /* it answered earlier keys */
	for (size_t i = 0; i < count; i++)
		ui_key(ui, keys[i]);
	ui_all_stale(ui);
	screen_frame_begin(ui->screen);
	ui_draw(ui);
	screen_frame_end(ui->screen);
	print_state(ui);
}

static struct options options;

static struct ui *open_piped(struct app *app, struct buf *err)
{
	static ev_io input;

	options.mode = RUN_DUMP;
	input.data = ui_screen_ops.open(app, err);
	options.mode = RUN_SCREEN;
	ev_io_init(&input, on_line, STDIN_FILENO, EV_READ);
	ev_io_start(app->loop, &input);
	print_command_names();
	return input.data;
}

/* --dump WxH runs the dashboard in that size. */
int piped_app_run(const struct options *o, const struct network *network, struct demo *demo,
		  const struct screen_ops *screen)
{
	struct screen_ops piped = *screen;

	options = *o;
	if (o->mode == RUN_DUMP)
		options.mode = RUN_SCREEN;
	piped.open = open_piped;
	return real_app_run(&options, network, demo, &piped);
}
