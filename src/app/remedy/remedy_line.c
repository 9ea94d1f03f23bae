/*
 * The placeholders of remedy_table.h:
 *
 *   {cli}, {other cli}   redis-cli for the server, and for the target of a migration
 *   {source cli}         the same for the master whose functions are copied
 *   {cluster cli}        redis-cli without a server, for --cluster and its {address}
 *   {own client}         the name of the client on the server's own host
 *   {secret}             prints what the operator has typed at the remedy's prompt
 *   {auth}               the login of MIGRATE, for a line that redis-cli reads from a pipe;
 *                        {prepare auth} must precede it
 *   {id}, {port}, {other id}, {other host}, {other port}, {slot}, {group}, {dir}, {name}, {value}
 *
 * A line is a subshell if it has variables. It gets each password once, before its first call,
 * because --askpass would ask for each call, and would read from a pipe. Several servers are a loop,
 * which prints each address before the reply.
 */
#include "app/remedy/remedy_line.h"

#include <string.h>

#include "analysis/maintenance/restart_config.h"
#include "analysis/remedy/cli_name.h"
#include "app/app.h"
#include "app/net/cli_call.h"
#include "base/shell.h"
#include "base/text.h"
#include "model/node_settings.h"
#include "model/rewrite_policy.h"

struct writer {
	const struct app *app;
	const struct remedy_choice *choice;
	struct remedy_servers servers;
	const struct node *n; /* the server whose command is being written */
	struct buf *out;
	struct buf prologue; /* gets the passwords */
	bool is_in_loop, is_incomplete;
};

static void add_missing(struct writer *w, const char *what)
{
	buf_addf(w->out, "<%s>", what);
	w->is_incomplete = true;
}

/* --cluster also connects to the addresses that the nodes announce. */
static void add_call(struct writer *w, const struct node *n, bool is_for_cluster)
{
	struct cli_call call;

	if (!cli_call_of(w->app, w->app->model, n, &call) ||
	    (is_for_cluster && (call.is_mapped || call.at.port == 0))) {
		buf_addf(w->out, "%s ", cli_name_for(n->info.valkey));
		add_missing(w, "connection");
		return;
	}
	cli_call_add_login(&call, &w->prologue);
	if (is_for_cluster)
		cli_call_write(&call, CLI_NO_ADDRESS, w->out);
	else
		cli_call_write(&call, w->is_in_loop ? CLI_LOOP_ADDRESS : CLI_OWN_ADDRESS, w->out);
}

/* redis-cli splits this argument at its last colon, and knows no brackets. */
static void add_address(struct writer *w)
{
	shell_add_word(w->out, "", w->n->addr.host);
	buf_addf(w->out, ":%u", w->n->addr.port);
}

static bool may_rewrite(const struct model *m, const struct node *n)
{
	char warning[SENTENCE_BYTES];

	return rewrite_is_configured(model_rewrite_policy(m, n->deployment_id)) &&
	       n->info.has_config_file == 1 && !restart_module_warning(n, warning);
}

/*
 * The shell's own printf gets the password, so it is in no process's arguments. redis-cli splits
 * the line again, so its quotes and backslashes must be escaped first.
 */
static void add_auth(struct writer *w, bool is_preparation)
{
	struct cli_call call;

	if (!cli_call_of(w->app, w->app->model, w->servers.target, &call) || !call.variable[0])
		return;
	cli_call_add_login(&call, &w->prologue);
	if (is_preparation) {
		buf_addf(w->out, "a=$(printf %%s \"$%s\" | sed 's/[\"\\]/\\\\&/g'); ",
			 call.variable);
		return;
	}
	if (call.user)
		shell_add_word(w->out, " AUTH2 ", call.user);
	buf_addf(w->out, "%s \"\\\"$a\\\"\"", call.user ? "" : " AUTH");
}

static void add_directory(struct writer *w)
{
	char dir[SETTING_VALUE_BYTES];

	/* A longer path may have been truncated. */
	if (settings_value(w->n, "dir", dir) && dir[0] == '/' && strlen(dir) < sizeof(dir) - 8)
		shell_add_word(w->out, "", dir);
	else
		add_missing(w, "its data directory");
}

/* A backslash shows that the name has bytes that were escaped. */
static void add_group_name(struct writer *w)
{
	const struct group *g = w->servers.group;

	if (g && !strchr(g->name, '\\'))
		shell_add_word(w->out, "", g->name);
	else
		add_missing(w, "master's name");
}

static void add_placeholder(struct writer *w, const char *name)
{
	if (strcmp(name, "name") == 0)
		shell_add_word(w->out, "", w->choice->name);
	else if (strcmp(name, "value") == 0)
		shell_add_word(w->out, "", w->choice->value);
	else if (strcmp(name, "id") == 0)
		shell_add_word(w->out, "", w->n->cluster_id);
	else if (strcmp(name, "other id") == 0)
		shell_add_word(w->out, "", w->servers.target->cluster_id);
	else if (strcmp(name, "other host") == 0)
		shell_add_word(w->out, "", w->servers.target->addr.host);
	else if (strcmp(name, "group") == 0)
		add_group_name(w);
	else if (strcmp(name, "cli") == 0)
		add_call(w, w->n, false);
	else if (strcmp(name, "other cli") == 0)
		add_call(w, w->servers.target, false);
	else if (strcmp(name, "source cli") == 0)
		add_call(w, w->servers.source, false);
	else if (strcmp(name, "cluster cli") == 0)
		add_call(w, w->n, true);
	else if (strcmp(name, "address") == 0)
		add_address(w);
	else if (strcmp(name, "secret") == 0)
		buf_addstr(w->out, "printf %s \"$p\"");
	else if (strcmp(name, "auth") == 0)
		add_auth(w, false);
	else if (strcmp(name, "prepare auth") == 0)
		add_auth(w, true);
	else if (strcmp(name, "other port") == 0)
		buf_addf(w->out, "%u", w->servers.target->addr.port);
	else if (strcmp(name, "slot") == 0)
		buf_addf(w->out, "%u", w->servers.slot);
	else if (strcmp(name, "dir") == 0)
		add_directory(w);
	else
		add_missing(w, name);
}

static void expand(struct writer *w, const char *template)
{
	char name[32];

	for (const char *at = template; *at; at++) {
		size_t len = strcspn(at, "}");

		if (*at != '{') {
			buf_addch(w->out, *at);
			continue;
		}
		text_format(name, sizeof(name), "%.*s", (int)len - 1, at + 1);
		add_placeholder(w, name);
		at += len;
	}
}

/* --- one server, or several ------------------------------------------------------------------- */

#define REWRITE "{cli} CONFIG REWRITE"

bool remedy_line_rewrites(const struct model *m, const struct remedy *r, const struct node *n)
{
	return r->rewrites && may_rewrite(m, n);
}

static void write_for_one(struct writer *w, const struct remedy *r)
{
	w->n = w->servers.nodes[0];
	expand(w, r->command);
	if (remedy_line_rewrites(w->app->model, r, w->n))
		expand(w, " && " REWRITE);
}

struct loop {
	const char *command;
	const char *label;    /* is printed after each address */
	const char *on_error; /* a shell command */
	bool (*includes)(const struct model *m, const struct node *n); /* NULL: every server */
};

static void end_loop(const struct loop *l, const struct buf *body, struct buf *line)
{
	if (body->len > 0)
		buf_addf(line, "; do printf '%%s%s: ' \"$s\"; %s || %s; done; ", l->label,
			 buf_str(body), l->on_error);
}

/* Successive servers share a loop while their calls differ only in the address. */
static void write_loop(struct writer *w, const struct loop *l)
{
	struct buf *line = w->out, body = BUF_INIT, next = BUF_INIT;
	struct cli_call call;

	w->out = &next;
	for (size_t i = 0; i < w->servers.count; i++) {
		w->n = w->servers.nodes[i];
		if (l->includes && !l->includes(w->app->model, w->n))
			continue;
		buf_reset(&next);
		expand(w, l->command);
		if (strcmp(buf_str(&next), buf_str(&body)) != 0) {
			end_loop(l, &body, line);
			buf_addstr(line, "for s in");
			buf_reset(&body);
			buf_addstr(&body, buf_str(&next));
		}
		cli_call_of(w->app, w->app->model, w->n, &call);
		cli_call_write_loop_item(&call, line);
	}
	end_loop(l, &body, line);
	w->out = line;
	buf_free(&body);
	buf_free(&next);
}

/* A refused change stops the line. A file that cannot be rewritten does not keep the others back. */
static void write_for_several(struct writer *w, const struct remedy *r)
{
	static const char stop[] =
	    "{ echo 'FAILED: the remaining servers are unchanged'; exit 1; }";

	w->is_in_loop = true;
	buf_addstr(w->out, "e=0; ");
	write_loop(w, &(struct loop){r->command, "", r->only_reads ? "e=1" : stop, NULL});
	if (r->rewrites)
		write_loop(w, &(struct loop){REWRITE, " file", "e=1", may_rewrite});
	buf_addstr(w->out, "exit $e");
}

bool remedy_line(const struct app *app, const struct remedy_choice *choice, struct buf *out)
{
	const struct remedy *r = remedy_row(choice->id);
	struct writer w = {.app = app, .choice = choice, .out = out};
	char prompt[64];

	if (!r->command || !remedy_servers_of(app->model, choice, &w.servers))
		return false;
	/* A check's command runs on one host. */
	if (w.servers.count == 1 || r->kind == REMEDY_IS_CHECK)
		write_for_one(&w, r);
	else
		write_for_several(&w, r);
	if (r->prompt) {
		text_format(prompt, sizeof(prompt), "%s: ", r->prompt);
		cli_add_prompt(&w.prologue, prompt, "p");
		buf_addstr(&w.prologue, "[ -n \"$p\" ] || exit 1; ");
	}
	if (w.prologue.len > 0 || w.is_in_loop)
		shell_enclose(out, buf_str(&w.prologue));
	buf_free(&w.prologue);
	return !w.is_incomplete;
}
