/* What can be typed behind `:`. Every command of the key table by its name, and those of the table
 * below with an argument; a name that stands in both does without one what the key does. */
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "features/demo/demo.h"
#include "base/number.h"
#include "base/text.h"
#include "features/lost_writes/lost_writes.h"
#include "features/maintenance/maintenance.h"
#include "features/probe/probe.h"
#include "features/replies/replies.h"
#include "model/inventory/node_labels.h"
#include "model/short_names.h"
#include "features/reports/reports.h"
#include "ui/ui_members.h"
#include "ui/ui_menu.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"
#include "ui/ui_set.h"
#include "ui/ui_theme.h"
#include "ui/ui_words.h"
#include "ui/ui_cli.h"
#include "views/master_name.h"

struct line_command {
	const char *name, *argument, *help;
	enum key_use use;
	/* argument is empty only where it may be left out, in brackets. False with the reason in err. */
	bool (*run)(struct ui *ui, const char *argument, struct buf *err);
	void (*complete)(struct ui *ui, const char *typed, struct line_candidates *out);
};

/* --- screens, deployments, nodes --------------------------------------------------------------- */

static void lower_name(const char *name, char *out, size_t size)
{
	size_t len = 0;
	for (; name[len] != '\0' && len + 1 < size; len++)
		out[len] = (char)(name[len] >= 'A' && name[len] <= 'Z' ? name[len] + 32 : name[len]);
	out[len] = '\0';
}

static bool names_screen(const char *word, const struct ui_screen *s)
{
	const char key[] = { s->key, '\0' };
	return strcasecmp(word, key) == 0 || strcasecmp(word, s->name) == 0 || strcasecmp(word, s->short_name) == 0 ||
	       strcasecmp(word, key_binding_of(s->command)->name) == 0;
}

static bool run_screen(struct ui *ui, const char *argument, struct buf *err)
{
	for (size_t i = 0; i < SCREEN_COUNT; i++) {
		if (ui_screens[i].key == '\0' || !names_screen(argument, &ui_screens[i]))
			continue;
		ui_go_to(ui, i);
		return true;
	}
	buf_addf(err, "there is no screen %s", argument);
	return false;
}

static void complete_screen(struct ui *ui, const char *typed, struct line_candidates *out)
{
	char name[32];
	(void)ui;
	for (size_t i = 0; i < SCREEN_COUNT; i++) {
		if (ui_screens[i].key == '\0')
			continue;
		lower_name(ui_screens[i].name, name, sizeof(name));
		line_candidates_add(out, name, typed, strlen(typed));
	}
}

static bool run_deployment(struct ui *ui, const char *argument, struct buf *err)
{
	FOR_EACH_DEPLOYMENT(d, ui_model(ui)) {
		if (strcmp(d->name, argument) != 0)
			continue;
		ui_show_deployment(ui, d->id);
		return true;
	}
	buf_addf(err, "there is no deployment %s", argument);
	return false;
}

static void complete_deployment(struct ui *ui, const char *typed, struct line_candidates *out)
{
	FOR_EACH_DEPLOYMENT(d, ui_model(ui))
		line_candidates_add(out, d->name, typed, strlen(typed));
}

/* The whole address, or a part of it: a port will mostly do. Counts who could be meant. */
static const struct node *find_node(struct ui *ui, uint32_t deployment_id, const char *wanted, size_t *count)
{
	const struct node *found = NULL, *on_port = NULL;
	size_t on_port_count = 0;
	char addr[ENDPOINT_TEXT_BYTES], text[ENDPOINT_TEXT_BYTES];
	const char *as_address = host_name_to_address(ui_model(ui), deployment_id, wanted, text);
	*count = 0;
	FOR_EACH_NODE(n, ui_model(ui), deployment_id) {
		endpoint_format(&n->addr, addr);
		const char *name = node_short_name(ui_model(ui), n);
		if (strcmp(addr, as_address) == 0 || strcmp(name, wanted) == 0) {
			*count = 1;
			return n;
		}
		if (!text_contains(addr, as_address) && !text_contains(name, wanted))
			continue;
		found = n;
		(*count)++;
		if (strrchr(addr, ':') != NULL && strcmp(strrchr(addr, ':') + 1, wanted) == 0) {
			on_port = n;
			on_port_count++;
		}
	}
	if (on_port_count == 1) /* 6380 does not mean 26380 */
		*count = 1;
	return on_port_count == 1 ? on_port : found;
}

static const struct node *node_named(struct ui *ui, const char *argument, struct buf *err)
{
	const struct deployment *d;
	size_t count, cursor = 0;
	/* The one that is shown goes before the others. */
	const struct node *n = find_node(ui, ui->deployment_id, argument, &count);
	while (count == 0 && (d = model_next_deployment(ui_model(ui), &cursor)) != NULL)
		n = find_node(ui, d->id, argument, &count);
	if (count != 1) {
		buf_addf(err, count == 0 ? "there is no %s" : "%s could be more than one", argument);
		return NULL;
	}
	return n;
}

/* NULL without a message: no master has that name. */
static const struct group *master_named(struct ui *ui, const char *name, struct buf *err)
{
	size_t count;
	const struct group *g = master_by_name(ui_model(ui), ui->deployment_id, name, &count);
	if (count > 1)
		buf_addf(err, "%s could be more than one: type DEPLOYMENT/%s", name, name);
	return count == 1 ? g : NULL;
}

static bool run_node(struct ui *ui, const char *argument, struct buf *err)
{
	const struct group *g = master_named(ui, argument, err);
	const struct node *n = g != NULL ? model_node(ui_model(ui), g->master_id) : NULL;
	if (n == NULL && (err->len > 0 || (n = node_named(ui, argument, err)) == NULL))
		return false;
	if (n->deployment_id != ui->deployment_id)
		ui_show_deployment(ui, n->deployment_id);
	ui_open_node(ui, n->id);
	return true;
}

static void complete_node(struct ui *ui, const char *typed, struct line_candidates *out)
{
	FOR_EACH_NODE(n, ui_model(ui), ui->deployment_id)
		line_candidates_add(out, node_short_name(ui_model(ui), n), typed, strlen(typed));
}

static bool run_cli(struct ui *ui, const char *argument, struct buf *err)
{
	const struct node *n = argument[0] != '\0' ? node_named(ui, argument, err) : NULL;
	const char *refusal = n != NULL ? ui_cli_open(ui, n->id, "") : NULL;
	if (argument[0] == '\0')
		ui_command(ui, CMD_CLI);
	if (refusal != NULL)
		buf_addstr(err, refusal);
	return err->len == 0;
}

static void complete_node_or_master(struct ui *ui, const char *typed, struct line_candidates *out)
{
	complete_node(ui, typed, out);
	FOR_EACH_DEPLOYMENT(d, ui_model(ui))
		for (size_t i = 0; d->kind == KIND_SENTINEL && typed[0] != '\0' && i < d->group_count; i++)
			line_candidates_add(out, d->groups[i]->name, typed, strlen(typed));
}

static bool run_info(struct ui *ui, const char *argument, struct buf *err)
{
	if (argument[0] == '\0') {
		ui_command(ui, CMD_INFO);
		return true;
	}
	const struct group *g = master_named(ui, argument, err);
	if (g != NULL && model_deployment(ui_model(ui), g->deployment_id)->kind == KIND_REPLICATION && strchr(argument, ':'))
		g = NULL; /* that is the address of a server */
	const struct node *n = g == NULL && err->len == 0 ? node_named(ui, argument, err) : NULL;
	if (n == NULL && g == NULL)
		return false;
	replies_open(ui, n, g);
	return true;
}

static bool run_at(struct ui *ui, const char *argument, struct buf *err)
{
	replies_unpin(ui);
	return ui_history_at(ui, argument, err);
}

/* --- the focused view -------------------------------------------------------------------------- */

static bool run_filter(struct ui *ui, const char *argument, struct buf *err)
{
	struct view *v = ui_focused_view(ui);
	if (!v->ops->uses_filter) {
		buf_addf(err, "%s has no filter", v->ops->title);
		return false;
	}
	view_set_filter(v, argument);
	ui_selection_take_found(ui, v);
	return true;
}

static bool run_slot(struct ui *ui, const char *argument, struct buf *err)
{
	size_t slots = SCREEN_SLOTS;
	if (!ui_view_applies(ui, ui->views[slots])) {
		buf_addstr(err, "only a cluster has slots");
		return false;
	}
	ui_go_to(ui, slots);
	view_set_filter(ui->views[slots], argument);
	ui_selection_take_found(ui, ui->views[slots]);
	return true;
}

static bool run_sort(struct ui *ui, const char *argument, struct buf *err)
{
	struct view *v = ui_focused_view(ui);
	if (v->ops->sort != NULL && v->ops->sort(v, argument))
		return true;
	if (v->ops->sort == NULL)
		buf_addf(err, "%s cannot be sorted", v->ops->title);
	else
		buf_addf(err, "%s has no column %s", v->ops->title, argument);
	return false;
}

/* The dashboard's table becomes the list of all servers for what only that can do. */
static struct view *arranged_view(struct ui *ui)
{
	if (ui_focused_view(ui)->ops == &topology_view)
		ui_open_screen(ui, ui->deployment_id, SCREEN_NODES);
	return ui_focused_view(ui);
}

static bool run_by(struct ui *ui, const char *argument, struct buf *err)
{
	struct view *v = arranged_view(ui);
	if (v->ops->by != NULL && v->ops->by(v, argument))
		return true;
	if (v->ops->by == NULL)
		buf_addf(err, "%s cannot be grouped", v->ops->title);
	else
		buf_addf(err, "%s cannot be shown by %s", v->ops->title, argument);
	return false;
}

static void complete_by(struct ui *ui, const char *typed, struct line_candidates *out)
{
	const char *const *ways = ui_focused_view(ui)->ops->ways;
	for (size_t i = 0; ways != NULL && ways[i] != NULL; i++)
		line_candidates_add(out, ways[i], typed, strlen(typed));
}

/* The first of "a,b,c" that is no column; NULL: all are. */
static const char *unknown_column(const struct view_ops *ops, const char *list, size_t *len)
{
	for (; *(list += strspn(list, ", ")) != '\0'; list += *len) {
		bool known = false;
		*len = strcspn(list, ", ");
		for (size_t i = 0; ops->columns[i] != NULL; i++)
			known |= strlen(ops->columns[i]) == *len && memcmp(ops->columns[i], list, *len) == 0;
		if (!known)
			return list;
	}
	return NULL;
}

static bool run_columns(struct ui *ui, const char *argument, struct buf *err)
{
	struct view *v = arranged_view(ui);
	size_t len = 0;
	if (v->ops->choose == NULL || v->ops->columns == NULL) {
		buf_addf(err, "those of %s cannot be chosen", v->ops->title);
		return false;
	}
	const char *unknown = unknown_column(v->ops, argument, &len);
	if (unknown != NULL)
		buf_addf(err, "%s has no column %.*s", v->ops->title, (int)len, unknown);
	return unknown == NULL && v->ops->choose(v, argument);
}

static void add_columns(struct ui *ui, const char *typed, struct line_candidates *out)
{
	const struct view_ops *ops = ui_focused_view(ui)->ops;
	for (size_t i = 0; ops->columns != NULL && ops->columns[i] != NULL; i++)
		line_candidates_add(out, ops->columns[i], typed, strlen(typed));
}

static void complete_sort(struct ui *ui, const char *typed, struct line_candidates *out)
{
	if (ui_focused_view(ui)->ops->sort != NULL)
		add_columns(ui, typed, out);
}

static void complete_columns(struct ui *ui, const char *typed, struct line_candidates *out)
{
	const char *comma = strrchr(typed, ',');
	const char *word = comma != NULL ? comma + 1 : typed;
	out->start += (size_t)(word - typed);
	if (ui_focused_view(ui)->ops->choose != NULL)
		add_columns(ui, word, out);
}

/* --- the program ------------------------------------------------------------------------------- */

static void complete_theme(struct ui *ui, const char *typed, struct line_candidates *out)
{
	for (size_t i = 0; i < theme_library_count(ui->themes); i++)
		line_candidates_add(out, theme_library_name(ui->themes, i), typed, strlen(typed));
}

static bool run_interval(struct ui *ui, const char *argument, struct buf *err)
{
	double seconds;
	if (!number_parse_double(argument, strlen(argument), 0.1, 60, &seconds)) {
		buf_addstr(err, "must be a number from 0.1 to 60");
		return false;
	}
	app_set_interval(ui->app, (int64_t)(seconds * 1000.0 + 0.5));
	app_notice(ui->app, HEALTH_OK, "interval %g s", seconds);
	return true;
}

static bool run_write(struct ui *ui, const char *argument, struct buf *err)
{
	(void)err; /* what becomes of it is a notice */
	report_command(ui, argument);
	return true;
}

/* Without a name it is for the selection, whatever the status line says. */
static bool run_failover(struct ui *ui, const char *argument, struct buf *err)
{
	if (argument[0] == '\0')
		return ui_action_run(ui, action_failover.name);
	if (ui_refuses_past(ui))
		return true;
	const struct node *n = node_named(ui, argument, err);
	const struct group *g = n != NULL ? model_group(ui_model(ui), n->group_id) : NULL;
	if (n != NULL && (g == NULL || node_is_master_of(ui_model(ui), n, g)))
		buf_addf(err, "%s is %s", argument, g == NULL ? "not a replica" : "already master");
	if (err->len > 0)
		return false;
	if (n->deployment_id != ui->deployment_id)
		ui_show_deployment(ui, n->deployment_id);
	ui->passed_over_id = 0;
	ui_open_dialog(ui, &action_failover,
		      &(struct action_context){ .deployment_id = n->deployment_id, .group_id = g->id, .node_id = n->id }, false);
	return true;
}

static bool run_picture(struct ui *ui, const char *argument, struct buf *err)
{
	(void)err;
	ui_want_picture(ui, argument);
	return true;
}

static void complete_probe(struct ui *ui, const char *typed, struct line_candidates *out)
{
	(void)ui;
	line_candidates_add(out, "on", typed, strlen(typed));
	line_candidates_add(out, "off", typed, strlen(typed));
}

static bool run_note(struct ui *ui, const char *argument, struct buf *err)
{
	size_t index, count, cursor = 0;
	const struct deployment *d = ui_shown_deployment(ui, &index, &count);
	const struct node *member = d != NULL ? model_next_member(ui_model(ui), d->id, &cursor) : NULL;
	if (member == NULL) {
		buf_addstr(err, "no deployment to note anything about yet");
		return false;
	}
	app_note(ui->app, member->id, d->name, argument);
	app_notice(ui->app, HEALTH_OK, "noted");
	return true;
}

/* The list shows an alias only to whoever begins to type it. */
static const char *const aliases[] = { "report", "switchover", "add-replica", "add-node" };
#define ALIAS_OF "the same as "

static const struct line_command line_commands[] = {
	{ "roll", "[to VERSION] [since TIME] [hosts] [new|off]", "rolling restart or upgrade of all nodes",
	  KEYS_ALWAYS, ui_roll_open, ui_roll_complete },
	{ "drain", "[HOST]", "switch all masters off a host, for a reboot",
	  KEYS_LIVE, ui_drain_open, ui_drain_complete },
	{ "home", "[HOST]", "switch masters back to a drained host", KEYS_LIVE, ui_drain_home, ui_drain_complete },
	{ "give-back", "[NAME]", "replay or save an old master's lost writes",
	  KEYS_LIVE, ui_give_back_open, ui_give_back_complete },
	{ "keep-writes", "[MASTER] [off]", "read an old master's writes, or stop reading",
	  KEYS_LIVE, ui_keep_writes, ui_keep_writes_complete },
	{ "ack", "TIME", "acknowledge alerts: 30m, 2h or off", KEYS_LIVE, ui_ack, NULL },
	{ "probe", "[on|off]", "measure availability with test writes", KEYS_LIVE, prober_command, complete_probe },
	{ "set", "NAME [VALUE]", "change a setting (CONFIG SET, SENTINEL SET)", KEYS_ALWAYS, ui_set, ui_set_complete },
	{ "disconnect", "[CLIENT]", "close a client's connections (CLIENT KILL)", KEYS_LIVE, ui_disconnect, NULL },
	{ "password", "", "enter a password that a server needs", KEYS_LIVE, ui_password_command, NULL },
	{ "note", "TEXT", "add a note to the event log", KEYS_LIVE, run_note, NULL },
	{ "answer", "NAME ANSWER", "a server is off, saved or gone (retire, remove)",
	  KEYS_LIVE, ui_answer_open, ui_answer_complete },
	{ "at", "TIME", "time travel: show an earlier moment", KEYS_ALWAYS, run_at, NULL },
	{ "speed", "N", "set the replay speed", KEYS_REPLAY, ui_replay_speed, NULL },
	{ "node", "NAME", "show a server or master, by name or address", KEYS_ALWAYS, run_node, complete_node_or_master },
	{ "info", "[SERVER]", "raw replies: INFO, SENTINEL, CLUSTER NODES", KEYS_ALWAYS, run_info, complete_node_or_master },
	{ "cli", "[SERVER]", "open redis-cli or valkey-cli on a server", KEYS_ALWAYS, run_cli, complete_node },
	{ "slot", "KEY", "find a key, slot or shard in the slot map", KEYS_ALWAYS, run_slot, NULL },
	{ "screen", "NAME", "go to a screen", KEYS_ALWAYS, run_screen, complete_screen },
	{ "deployment", "NAME", "go to a deployment", KEYS_ALWAYS, run_deployment, complete_deployment },
	{ "filter", "TEXT", "filter rows; !TEXT inverts", KEYS_ALWAYS, run_filter, NULL },
	{ "sort", "COLUMN", "sort by a column; repeat to reverse", KEYS_ALWAYS, run_sort, complete_sort },
	{ "by", "WHAT", "group nodes by host, slots by load, etc.", KEYS_ALWAYS, run_by, complete_by },
	{ "columns", "A,B,...", "choose the columns of the node table", KEYS_ALWAYS, run_columns, complete_columns },
	{ "interval", "SECONDS", "set the poll interval", KEYS_LIVE, run_interval, NULL },
	{ "theme", "NAME", "change the colour theme", KEYS_ALWAYS, ui_theme_set, complete_theme },
	{ "write", "FILE", "write an incident report", KEYS_ALWAYS, run_write, NULL },
	{ "report", "[FILE]", ALIAS_OF ":write", KEYS_ALWAYS, run_write, NULL },
	{ "switchover", "[REPLICA]", ALIAS_OF ":failover", KEYS_LIVE, run_failover, complete_node },
	{ "picture", "FILE", "save a screenshot (SVG)", KEYS_ALWAYS, run_picture, NULL },
	{ "replicate", "[ADDRESS]", "add a replica, optionally never-promoted",
	  KEYS_ALWAYS, ui_replicate, ui_replicate_complete },
	{ "meet", "[ADDRESS]", "add a node to the cluster, or rejoin one", KEYS_ALWAYS, ui_meet, NULL },
	{ "add-replica", "[ADDRESS]", ALIAS_OF ":replicate ADDRESS", KEYS_LIVE, ui_add_replica, ui_replicate_complete },
	{ "add-node", "[ADDRESS]", ALIAS_OF ":meet ADDRESS", KEYS_LIVE, ui_add_node, NULL },
	{ "accept-replicas", "[MASTER]", "expect fewer replicas, after you retire one", KEYS_LIVE, ui_accept_replicas, NULL },
};
#define LINE_COMMANDS (sizeof(line_commands) / sizeof(line_commands[0]))

static const struct demo_command {
	const char *name, *operation, *help;
} demo_commands[] = {
	{ "kill", "kill", "demo: kill a server" },
	{ "hang", "pause", "demo: hang a server" },
	{ "resume", "resume", "demo: resume a hung server" },
	{ "restart", "restart", "demo: restart a server" },
};
#define DEMO_COMMANDS (sizeof(demo_commands) / sizeof(demo_commands[0]))

static const struct line_command *command_named(const char *name);

/* Actions that have no key and no row of their own. NULL behind the last one. */
static const struct action_kind *action_at(size_t index)
{
	const struct action_kind *kind;
	for (size_t i = 0; (kind = ui_action_at(i)) != NULL; i++)
		if (key_binding_named(kind->name, strlen(kind->name)) == NULL && command_named(kind->name) == NULL && index-- == 0)
			return kind;
	return NULL;
}

bool ui_line_command_at(size_t index, struct typed_command *out)
{
	const struct action_kind *kind;
	if (index < LINE_COMMANDS) {
		const struct line_command *c = &line_commands[index];
		*out = (struct typed_command){ c->name, c->argument, c->help, c->use };
		return true;
	}
	if ((kind = action_at(index - LINE_COMMANDS)) != NULL)
		*out = (struct typed_command){ kind->name, "", kind->help, KEYS_LIVE };
	return kind != NULL;
}

/* --- names ------------------------------------------------------------------------------------- */

#define NAMES_MAX (CMD_COUNT + LINE_COMMANDS + DEMO_COMMANDS + MENU_ENTRIES_MAX + 2)

static bool has_use(const struct ui *ui, enum key_use use)
{
	return use != (ui->replay != NULL ? KEYS_LIVE : KEYS_REPLAY);
}

/* Those that have a use here: the others are neither offered nor in the way of short forms. They are in the
 * order of the list, the most useful first; a name may occur twice. */
static size_t all_names(const struct ui *ui, const char *out[NAMES_MAX])
{
	size_t count = 0;
	out[count++] = key_binding_of(CMD_FAILOVER)->name;
	out[count++] = key_binding_of(CMD_CKQUORUM)->name;
	for (size_t i = 0; i < LINE_COMMANDS; i++)
		if (has_use(ui, line_commands[i].use))
			out[count++] = line_commands[i].name;
	for (size_t i = 0; ui->app->demo != NULL && i < DEMO_COMMANDS; i++)
		out[count++] = demo_commands[i].name;
	for (size_t i = 0; action_at(i) != NULL && count < NAMES_MAX; i++)
		out[count++] = action_at(i)->name;
	for (size_t i = 0; i < key_binding_count && count < NAMES_MAX; i++)
		if (has_use(ui, key_bindings[i].use) && (key_bindings[i].command != CMD_DEMO_CRASH || ui->app->demo != NULL))
			out[count++] = key_bindings[i].name;
	return count;
}

static const struct line_command *command_named(const char *name)
{
	for (size_t i = 0; i < LINE_COMMANDS; i++)
		if (strcmp(line_commands[i].name, name) == 0)
			return &line_commands[i];
	return NULL;
}

static bool is_name(const char *word, const char *const *names, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (strcmp(names[i], word) == 0)
			return true;
	return false;
}

/* The word "add" has a hint of its own. */
static bool is_own_word(const char *word, const char *const *names, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (strncasecmp(names[i], word, strlen(word)) == 0)
			return true;
	return strcmp(word, "add") == 0;
}

/* Operators' words for commands. They are no names, so they take no abbreviation away. */
static const struct synonym {
	const char *word, *name;
} synonyms[] = { { "promote", "failover" }, { "backup", "bgsave" }, { "status", "problems" },
		 { "memory", "memkeys" } };
#define SYNONYMS      (sizeof(synonyms) / sizeof(synonyms[0]))
#define SYNONYM_LEAST 3 /* letters that find one in the list */

static const char *synonym_of(const char *word)
{
	for (size_t i = 0; i < SYNONYMS; i++)
		if (strcasecmp(synonyms[i].word, word) == 0)
			return synonyms[i].name;
	return NULL;
}

static const char *name_in_full(const char *word, const char *const *names, size_t count, struct buf *err)
{
	struct line_candidates begin = { .count = 0 };
	const struct key_binding *b = key_binding_named(word, strlen(word));
	if (is_name(word, names, count) || command_named(word) != NULL || b != NULL)
		return word;
	if (synonym_of(word) != NULL)
		return synonym_of(word);
	for (size_t i = 0; i < count; i++)
		line_candidates_add(&begin, names[i], word, strlen(word));
	if (begin.count == 1)
		for (size_t i = 0; i < count; i++)
			if (strcmp(names[i], begin.words[0]) == 0)
				return names[i];
	if (begin.count > 1) {
		buf_addf(err, "%s could be", word);
		for (size_t i = 0; i < begin.count; i++)
			buf_addf(err, "%s %s", i == 0 ? "" : i + 1 < begin.count ? "," : " or", begin.words[i]);
		return NULL;
	}
	const char *meant = line_suggest(word, names, count);
	buf_addf(err, "unknown command %s", word);
	if (meant != NULL)
		buf_addf(err, ": %s?", meant);
	return NULL;
}

/* Cuts the line into its first word and the rest, without blanks around. */
static const char *split(const char *text, char *word, size_t size, char *rest, size_t rest_size)
{
	text += strspn(text, " :");
	size_t len = strcspn(text, " ");
	snprintf(word, size, "%.*s", (int)len, text);
	text += len;
	text += strspn(text, " ");
	snprintf(rest, rest_size, "%s", text);
	len = strlen(rest);
	while (len > 0 && rest[len - 1] == ' ')
		rest[--len] = '\0';
	return word;
}

static bool needs_argument(const struct line_command *c)
{
	return c->argument[0] != '[' && c->argument[0] != '\0';
}

static bool run(struct ui *ui, const char *name, const char *argument, struct buf *err)
{
	const struct line_command *c = command_named(name);
	const struct key_binding *b = key_binding_named(name, strlen(name));
	if ((b != NULL && !has_use(ui, b->use)) || (c != NULL && !has_use(ui, c->use))) {
		buf_addstr(err, ui->replay != NULL ? "not available in a replay"
						   : "only available in a replay");
		return false;
	}
	if (c != NULL && (argument[0] != '\0' || !needs_argument(c)))
		return c->run(ui, argument, err);
	for (size_t i = 0; i < DEMO_COMMANDS; i++)
		if (strcmp(name, demo_commands[i].name) == 0)
			return demo_line_command(ui, name, demo_commands[i].operation, argument, err);
	if (b != NULL && b->command == CMD_FAILOVER)
		return run_failover(ui, argument, err);
	if (b != NULL && argument[0] == '\0') {
		ui_command(ui, b->command);
		return true;
	}
	if (b == NULL && c == NULL && argument[0] == '\0' && ui_action_run(ui, name))
		return true;
	if (c != NULL)
		buf_addf(err, "needs %s", c->argument);
	else
		buf_addstr(err, "takes no argument");
	return false;
}

static void list_commands(const struct ui *ui, const char *typed, struct line_candidates *out);

/* The only command that the list shows for the word is a better guess than a similar spelling. */
static void suggest_listed(const struct ui *ui, const char *word, struct buf *err)
{
	struct line_candidates listed = { .count = 0 };
	list_commands(ui, word, &listed);
	if (listed.count != 1)
		return;
	buf_reset(err);
	buf_addf(err, "unknown command %s: %s?", word, listed.words[0]);
}

void ui_line_run(struct ui *ui, const char *text)
{
	const char *names[NAMES_MAX];
	char word[PROMPT_BYTES], argument[PROMPT_BYTES];
	struct buf err = BUF_INIT;
	split(text, word, sizeof(word), argument, sizeof(argument));
	if (word[0] == '\0')
		return;
	size_t count = all_names(ui, names);
	const char *name = name_in_full(word, names, count, &err);
	const char *setting = name == NULL ? ui_set_name_in_full(word) : NULL;
	if (setting != NULL) {
		name = "set";
		text_format(argument, sizeof(argument), "%s%s", setting, text + strspn(text, " :") + strlen(word));
		buf_reset(&err);
	}
	if (name == NULL)
		suggest_listed(ui, word, &err);
	if (name == NULL && !is_own_word(word, names, count) && ui_words_open(ui, text + strspn(text, " :")))
		buf_reset(&err);
	else if (name == NULL)
		app_notice(ui->app, HEALTH_UNKNOWN, "%s", buf_str(&err));
	else if (!run(ui, name, argument, &err))
		app_notice(ui->app, HEALTH_UNKNOWN, "%s: %s", name, buf_str(&err));
	buf_free(&err);
}

/* --- the list ---------------------------------------------------------------------------------- */

static struct line_detail detail_of(const struct ui *ui, const char *name)
{
	const struct line_command *c = command_named(name);
	const struct key_binding *b = key_binding_named(name, strlen(name));
	uint32_t key = b != NULL ? ui->app->options->config.keys.keys[b->command][0] : KEYC_NONE;
	struct line_detail d = { .argument = "", .help = b != NULL ? b->help : "" };
	if (c != NULL)
		d = (struct line_detail){ .argument = c->argument, .help = c->help,
					  .needs_argument = b == NULL && needs_argument(c) };
	for (size_t i = 0; d.help[0] == '\0' && i < action_kind_count; i++)
		if (strcmp(action_kinds[i]->name, name) == 0)
			d.help = action_kinds[i]->help;
	for (size_t i = 0; i < DEMO_COMMANDS; i++)
		if (strcmp(name, demo_commands[i].name) == 0)
			d = (struct line_detail){ .argument = "[NAME]", .help = demo_commands[i].help };
	if (key != KEYC_NONE)
		key_name(key, d.key);
	return d;
}

static bool is_alias(const char *name)
{
	for (size_t i = 0; i < sizeof(aliases) / sizeof(aliases[0]); i++)
		if (strcmp(aliases[i], name) == 0)
			return true;
	return false;
}

static void list_commands(const struct ui *ui, const char *typed, struct line_candidates *out)
{
	const char *names[NAMES_MAX];
	struct line_detail details[NAMES_MAX];
	size_t count = all_names(ui, names);
	for (size_t i = 0; i < count; i++) {
		details[i] = detail_of(ui, names[i]);
		if (typed[0] != '\0' || !is_alias(names[i]))
			line_candidates_add_command(out, names[i], &details[i], typed);
	}
	for (size_t i = 0; strlen(typed) >= SYNONYM_LEAST && i < SYNONYMS; i++) {
		struct line_detail detail = detail_of(ui, synonyms[i].name);
		if (strncasecmp(synonyms[i].word, typed, strlen(typed)) == 0)
			line_candidates_search(out, synonyms[i].name, &detail, "");
	}
	for (size_t i = 0; i < count; i++)
		if (!is_alias(names[i]))
			line_candidates_search(out, names[i], &details[i], typed);
	ui_set_search(typed, out);
	ui_words_search(typed, out);
}

/* The command with an argument that this word names or abbreviates; or NULL. */
static const struct line_command *command_typed(const struct ui *ui, const char *word, size_t len)
{
	const char *names[NAMES_MAX];
	struct buf err = BUF_INIT;
	char typed[PROMPT_BYTES];
	snprintf(typed, sizeof(typed), "%.*s", (int)len, word);
	const char *name = name_in_full(typed, names, all_names(ui, names), &err);
	buf_free(&err);
	return name != NULL ? command_named(name) : NULL;
}

void ui_line_complete(void *user, const char *text, struct line_candidates *out)
{
	struct ui *ui = user;
	const char *word = text + strspn(text, " :");
	size_t len = strcspn(word, " ");
	struct line_command demo = { .use = KEYS_LIVE, .complete = complete_node };
	const struct line_command *c = word[len] != '\0' ? command_typed(ui, word, len) : NULL;
	for (size_t i = 0; ui->app->demo != NULL && word[len] != '\0' && i < DEMO_COMMANDS; i++)
		if (text_is(word, len, demo_commands[i].name)) {
			demo.name = demo_commands[i].name;
			c = &demo;
		}
	if (c == NULL) {
		out->start = (size_t)(word - text);
		list_commands(ui, word, out);
		return;
	}
	const char *argument = word + len + strspn(word + len, " ");
	out->start = (size_t)(argument - text);
	out->command = c->name;
	out->usage = detail_of(ui, c->name);
	if (c->complete != NULL && has_use(ui, c->use))
		c->complete(ui, argument, out);
}
