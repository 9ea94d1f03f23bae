#include "ui/ui_remedies.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/remedy/cli_name.h"
#include "analysis/remedy/setting_names.h"
#include "app/remedy/remedy_line.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/memkeys/memkeys.h"
#include "model/cluster/functions.h"
#include "model/inventory/node_labels.h"
#include "model/short_names.h"
#include "ui/copy_command.h"
#include "ui/ui_cli.h"
#include "ui/ui_private.h"

struct remedy_dialog {
	struct sheet *content;
	char what[SENTENCE_BYTES], why[SENTENCE_BYTES];
	char keys[WITH_ADDRESSES(1, 128)];
	struct remedy_choice choices[REMEDIES_SHOWN_MAX];
	size_t count, selected;
	size_t visited;   /* how many of the selected command's servers have had the client */
	struct buf typed; /* the command as it was last drawn, if it can be typed into the client */
	struct buf copied; /* its line for a shell, if that is complete */
	uint32_t next_id;  /* the server on which the client opens; 0: none */
};

static const struct dialog_kind remedy_dialog;

static bool opens_something(const struct remedy *r)
{
	return r->kind == REMEDY_IS_ACTION || r->kind == REMEDY_IS_TYPED;
}

/* --- the text --------------------------------------------------------------------------------- */

static void add_line(struct sheet *s, enum health health, const char *label, const char *text,
		     enum sheet_line_look look)
{
	sheet_line_add(s, health, label, "%s", text);
	s->lines[s->line_count - 1].look = look;
}

static void add_servers(const struct model *m, const struct remedy *r,
			const struct remedy_servers *servers, struct sheet *s)
{
	struct buf text = BUF_INIT;

	for (size_t i = 0; i < servers->count; i++) {
		const struct node *n = servers->nodes[i];

		if (text.len > SENTENCE_BYTES / 2) {
			buf_addf(&text, ", and %zu more", servers->count - i);
			break;
		}
		buf_addstr(&text, i > 0 ? ", " : "");
		if (r->kind != REMEDY_IS_CHECK)
			buf_addstr(&text, node_short_name(m, n));
		else if (strcmp(node_short_host(m, n), node_host(n)) == 0)
			buf_addf(&text, "%s (port %u)", node_host(n), n->addr.port);
		else
			buf_addf(&text, "%s (%s, port %u)", node_short_host(m, n), node_host(n),
				 n->addr.port);
	}
	if (servers->target)
		buf_addf(&text, " moves slot %u to %s", servers->slot,
			 node_short_name(m, servers->target));
	if (r->needs_newcomer || r->is_on_route)
		add_line(s, HEALTH_OK, "  master", buf_str(&text), LOOK_PLAIN);
	else if (r->kind == REMEDY_IS_CHECK)
		add_line(s, HEALTH_OK, "  on host",
			 text.len > 0 ? buf_str(&text) : "this one, where redoubt runs",
			 LOOK_PLAIN);
	else if (r->at == AT_CLUSTER && r->changes)
		add_line(s, HEALTH_OK, "  through", buf_str(&text), LOOK_PLAIN);
	else if (text.len > 0)
		add_line(s, HEALTH_OK, servers->count > 1 ? "  servers" : "  server",
			 buf_str(&text), LOOK_PLAIN);
	buf_free(&text);
}

static void add_omitted(const struct remedy_choice *choice, const struct remedy_servers *servers,
			struct sheet *s)
{
	char text[SENTENCE_BYTES];

	if (remedy_row(choice->id)->sets_name && setting_is_per_server(choice->name))
		text_format(text, sizeof(text), "unchanged: each server needs its own value");
	else if (servers->omitted == 1)
		text_format(text, sizeof(text), "1 server keeps its value, and will differ");
	else
		text_format(text, sizeof(text), "%zu servers keep their value, and will differ",
			    servers->omitted);
	if (servers->omitted > 0)
		add_line(s, HEALTH_OK, "  others", text, LOOK_PLAIN);
}

static void add_client(const struct model *m, const struct action_target *client,
		       const struct node *server, struct sheet *s)
{
	char text[SENTENCE_BYTES];

	if (client->name[0])
		add_line(s, HEALTH_OK, "  client", client->name, LOOK_PLAIN);
	text_format(text, sizeof(text), "that of the client; the Load screen lists those of %s",
		    node_short_name(m, server));
	add_line(s, HEALTH_OK, "  on host", client->host[0] ? client->host : text, LOOK_PLAIN);
}

static void add_command(const struct ui *ui, struct remedy_dialog *d, const struct remedy *r,
			const struct remedy_servers *servers)
{
	const struct remedy_choice *choice = &d->choices[d->selected];
	bool can_be_typed = remedy_command(ui->app, choice, &d->typed);

	add_line(d->content, HEALTH_OK, "  run", buf_str(&d->typed), LOOK_COMMAND);
	if (r->risk)
		add_line(d->content, HEALTH_OK, "  risk", r->risk, LOOK_PLAIN);
	if (r->is_setting)
		add_line(d->content, HEALTH_OK, "  restart",
			 "undoes this, unless you also change the configuration file", LOOK_PLAIN);
	if (can_be_typed)
		d->next_id = servers->nodes[d->visited % servers->count]->id;
	/* Half a command must never reach a shell. */
	if (!remedy_line(ui->app, choice, &d->copied) || d->copied.len >= COPY_BYTES)
		buf_reset(&d->copied);
}

static struct remedy_choice copy_of_functions(const struct remedy_choice *choice)
{
	return (struct remedy_choice){.id = REMEDY_COPY_FUNCTIONS, .about = choice->about};
}

static void warn_of_functions(const struct model *m, const struct remedy_choice *choice,
			      struct sheet *s)
{
	const struct remedy_choice copy = copy_of_functions(choice);
	struct remedy_servers servers;
	char text[SENTENCE_BYTES];

	if (!remedy_servers_of(m, &copy, &servers))
		return;
	functions_missing_text(m, node_short_name(m, servers.nodes[0]), servers.nodes[0],
			       servers.source, text);
	if (choice->id != copy.id)
		text_append(text, sizeof(text), ": copy them first (:%s)",
			    remedy_row(copy.id)->name);
	add_line(s, HEALTH_WARNING, "  functions", text, LOOK_FACT);
}

/* Follows the model, so that a command disappears when it no longer applies. */
static void add_details(const struct ui *ui, struct remedy_dialog *d)
{
	const struct remedy_choice *choice = &d->choices[d->selected];
	const struct remedy *r = remedy_row(choice->id);
	struct remedy_servers servers;

	if (!remedy_servers_of(ui->app->model, choice, &servers)) {
		add_line(d->content, HEALTH_OK, "", "this no longer applies", LOOK_PLAIN);
		return;
	}
	if (r->needs_newcomer)
		add_line(d->content, HEALTH_OK, "  copy",
			 node_short_name(ui->app->model,
					 model_node(ui->app->model, choice->about.other_id)),
			 LOOK_PLAIN);
	if (r->is_at_client)
		add_client(ui->app->model, &choice->client, servers.nodes[0], d->content);
	else
		add_servers(ui->app->model, r, &servers, d->content);
	if (r->changes)
		add_line(d->content, HEALTH_OK, "  changes", r->changes, LOOK_PLAIN);
	add_omitted(choice, &servers, d->content);
	if (r->moves_slots || servers.source)
		warn_of_functions(ui->app->model, choice, d->content);
	if (r->command || r->shown)
		add_command(ui, d, r, &servers);
}

static char *next_hint(struct remedy_dialog *d)
{
	text_append(d->keys, sizeof(d->keys), "%s", d->keys[0] ? "   " : "");
	return d->keys;
}

/* Names what Tab leads to, so that the operator knows it before pressing the key. */
static void describe_tab(const struct model *m, struct remedy_dialog *d)
{
	struct remedy_choice next = d->choices[d->selected];
	struct remedy_servers servers;

	if (!remedy_next_scope(m, &d->choices[d->selected], &next.scope) ||
	    !remedy_servers_of(m, &next, &servers))
		return;
	text_append(next_hint(d), sizeof(d->keys), "Tab: %zu server%s", servers.count,
		    servers.count == 1 ? "" : "s");
}

static void describe_keys(const struct ui *ui, struct remedy_dialog *d)
{
	const struct keymap *keys = &ui->app->options->config.keys;
	const struct node *next = model_node(ui->app->model, d->next_id);
	bool can_connect = d->copied.len > 0 || !remedy_row(d->choices[d->selected].id)->command;
	char key[KEYMAP_HINT_BYTES];

	text_format(d->keys, sizeof(d->keys), "%s", d->count > 1 ? "Up/Down chooses" : "");
	if (opens_something(remedy_row(d->choices[d->selected].id)))
		text_append(next_hint(d), sizeof(d->keys), "Enter opens it");
	if (next && can_connect && !app_is_read_only(ui->app, next->deployment_id))
		text_append(next_hint(d), sizeof(d->keys), "%s: %s on %s",
			    keymap_hint(keys, CMD_CLI, key), cli_name_for(next->info.valkey),
			    node_short_name(ui->app->model, next));
	if (d->copied.len > 0)
		text_append(next_hint(d), sizeof(d->keys), "%s copies",
			    keymap_hint(keys, CMD_COPY, key));
	describe_tab(ui->app->model, d);
	d->content->keys = d->keys[0] ? d->keys : NULL;
}

static void describe(const struct ui *ui, struct remedy_dialog *d)
{
	static const char *const kinds[] = {[REMEDY_IS_ACTION] = "dialog",
					    [REMEDY_IS_TYPED] = "open",
					    [REMEDY_IS_COMMAND] = "command",
					    [REMEDY_IS_CHECK] = "on a host"};
	struct sheet *s = d->content;
	char label[sizeof(s->lines[0].label)];

	s->line_count = 0;
	d->next_id = 0;
	buf_reset(&d->typed);
	buf_reset(&d->copied);
	if (d->what[0])
		add_line(s, HEALTH_OK, "to do", d->what, LOOK_PLAIN);
	if (d->why[0])
		add_line(s, HEALTH_OK, "because", d->why, LOOK_PLAIN);
	for (size_t i = 0; i < d->count; i++) {
		const struct remedy *r = remedy_row(d->choices[i].id);

		if (s->line_count > 0 && (i == 0 || i == d->selected + 1))
			add_line(s, HEALTH_OK, "", "", LOOK_PLAIN);
		text_format(label, sizeof(label), "%zu %s", i + 1, kinds[r->kind]);
		add_line(s, HEALTH_OK, label, r->title,
			 i == d->selected ? LOOK_SELECTED : LOOK_PLAIN);
		if (i == d->selected)
			add_details(ui, d);
	}
	describe_keys(ui, d);
}

static void fill(struct ui *ui, struct view_context *c)
{
	(void)c;
	describe(ui, ui->dialog.state);
}

/* --- opening ---------------------------------------------------------------------------------- */

static void open_action(struct ui *ui, const struct remedy_choice *choice, const struct node *n)
{
	const struct remedy *r = remedy_row(choice->id);
	const struct action_kind *kind = action_kind_named(r->action);
	struct action_context on = {.deployment_id = n->deployment_id,
				    .group_id = n->group_id,
				    .node_id = n->id,
				    .setting.name = r->setting};

	if (r->needs_aim)
		on.aim = action_target_of_problem(ui->app->model, &choice->about);
	if (r->needs_newcomer)
		on.newcomer.addr = *node_dial(model_node(ui->app->model, choice->about.other_id));
	ui->passed_over_id = 0;
	ui_open_dialog(ui, kind, &on, false);
	if (r->value && ui->dialog.action &&
	    action_set_value(ui->dialog.action, ui->app->model, r->value, app_now_ms(ui->app)))
		app_action_ask(ui->app, ui->dialog.action);
}

static void open_typed(struct ui *ui, const char *line)
{
	if (line[strlen(line) - 1] != ' ') {
		ui_line_run(ui, line);
		return;
	}
	ui_command(ui, CMD_LINE);
	for (; *line; line++)
		line_key(&ui->line, (unsigned char)*line);
}

/* Takes a copy, because the dialog that holds the choice closes. */
static void open_choice(struct ui *ui, struct remedy_choice choice)
{
	const struct remedy *r = remedy_row(choice.id);
	struct remedy_servers servers;

	if (!opens_something(r) || !remedy_servers_of(ui->app->model, &choice, &servers))
		return;
	ui_dialog_close(ui);
	if (r->kind == REMEDY_IS_ACTION)
		open_action(ui, &choice, servers.nodes[0]);
	else if (choice.id == REMEDY_MEMKEYS) /* for the problem's master, whichever is selected */
		memkeys_open(ui->memkeys, servers.nodes[0]->group_id);
	else
		open_typed(ui, r->action);
}

static void list_choice(const struct model *m, struct remedy_dialog *d, struct remedy_choice choice)
{
	struct remedy_servers servers;

	if (d->count < REMEDIES_SHOWN_MAX && remedy_servers_of(m, &choice, &servers))
		d->choices[d->count++] = choice;
}

/* The copy of missing functions precedes the first command that moves slots. */
static void list_choices(const struct model *m, struct remedy_dialog *d,
			 const struct remedy_choice *choices, size_t count)
{
	bool has_copy = false;

	for (size_t i = 0; i < count; i++) {
		bool moves_slots = remedy_row(choices[i].id)->moves_slots;

		if (moves_slots && !has_copy)
			list_choice(m, d, copy_of_functions(&choices[i]));
		list_choice(m, d, choices[i]);
		has_copy |= moves_slots || choices[i].id == REMEDY_COPY_FUNCTIONS;
	}
}

bool ui_remedies_open(struct ui *ui, const char *what, const char *why,
		      const struct remedy_choice *choices, size_t count)
{
	if (ui_refuses_past(ui))
		return true;

	struct remedy_dialog *d = mem_alloc(sizeof(*d));

	list_choices(ui->app->model, d, choices, count);
	if (d->count == 0) {
		free(d);
		return false;
	}
	ui_dialog_open(ui, &remedy_dialog)->state = d;
	d->content = &ui->dialog.shown;
	text_format(d->content->title, sizeof(d->content->title), "What to do");
	text_format(d->what, sizeof(d->what), "%s", what);
	text_format(d->why, sizeof(d->why), "%s", why);
	d->content->state = SHEET_DONE;
	d->content->own_words = true;
	describe(ui, d);
	if (d->count == 1 && remedy_row(d->choices[0].id)->kind == REMEDY_IS_ACTION)
		open_choice(ui, d->choices[0]);
	return true;
}

static void close_dialog(struct ui *ui)
{
	struct remedy_dialog *d = ui->dialog.state;

	buf_free(&d->typed);
	buf_free(&d->copied);
	free(d);
}

/* --- keys ------------------------------------------------------------------------------------- */

static void report(struct remedy_dialog *d, enum sheet_state state, const char *text)
{
	d->content->state = state;
	text_format(d->content->outcome, sizeof(d->content->outcome), "%s", text);
}

static void choose(struct ui *ui, size_t index)
{
	struct remedy_dialog *d = ui->dialog.state;

	if (index >= d->count)
		return;
	d->selected = index;
	d->visited = 0;
	d->content->scroll = 0;
	report(d, SHEET_DONE, "");
	describe(ui, d);
}

static void change_scope(struct ui *ui, struct remedy_dialog *d)
{
	enum remedy_scope scope;

	if (!remedy_next_scope(ui->app->model, &d->choices[d->selected], &scope))
		return;
	d->choices[d->selected].scope = scope;
	choose(ui, d->selected);
}

static void copy(struct ui *ui, struct remedy_dialog *d)
{
	if (d->copied.len == 0)
		report(d, SHEET_UNKNOWN,
		       "nothing was copied: redoubt has no line that is sure to work from here");
	else if (ui_copy_line(ui, buf_str(&d->copied)))
		report(d, SHEET_DONE, "sent to the clipboard; paste it into bash or zsh");
	else
		report(d, SHEET_UNKNOWN, "this terminal has no clipboard (OSC 52)");
}

/* Each press leads to the command's next server. */
static void open_client(struct ui *ui, struct remedy_dialog *d)
{
	const char *refusal = d->next_id == 0 ? "the selected entry is not a Redis command"
					      : ui_cli_open(ui, d->next_id, buf_str(&d->typed));
	char text[SENTENCE_BYTES] = "";

	if (refusal)
		text_format(text, sizeof(text), "%s: %s", cli_name(), refusal);
	d->visited += !refusal;
	report(d, refusal ? SHEET_UNKNOWN : SHEET_DONE, text);
}

static bool handle_key(struct ui *ui, uint32_t key)
{
	struct remedy_dialog *d = ui->dialog.state;
	enum command cmd = keymap_command(&ui->app->options->config.keys, key, ui->replay != NULL);

	if (cmd == CMD_QUIT)
		ui_dialog_close(ui);
	else if (key >= '1' && key <= '9')
		choose(ui, key - '1');
	else if (d->count > 1 && (cmd == CMD_UP || cmd == CMD_DOWN))
		choose(ui, cmd == CMD_UP ? d->selected - 1 : d->selected + 1);
	else if (key == KEYC_TAB)
		change_scope(ui, d);
	else if (key == KEYC_ENTER)
		open_choice(ui, d->choices[d->selected]);
	else if (cmd == CMD_COPY)
		copy(ui, d);
	else if (cmd == CMD_CLI)
		open_client(ui, d);
	else
		return key == (KEYC_CTRL | 'o'); /* this dialog has no details to show */
	return true;
}

static const struct dialog_kind remedy_dialog = {
    .fill = fill,
    .key = handle_key,
    .close = close_dialog,
};
