/*
 * The placeholders of remedy_table.h:
 *
 *   {cli}, {other cli}   redis-cli for the server, and for the target of a migration
 *   {cluster cli}        the same without a server, for --cluster and its {address}
 *   {rewrite}            CONFIG REWRITE on the server, where that is safe; {rewrite all} in a cluster
 *   {secret}             prints what the operator has typed at the remedy's prompt
 *   {auth}               the login of MIGRATE, for a line that redis-cli reads from a pipe;
 *                        {prepare auth} must precede it
 *   {id}, {port}, {other id}, {other host}, {other port}, {slot}, {group}, {dir}, {name}, {value}
 *
 * A line with several calls is a subshell that gets the password once, because --askpass would ask
 * for each call, and would read from a pipe.
 */
#include "app/remedy/remedy_line.h"

#include <string.h>

#include "analysis/maintenance/restart_config.h"
#include "app/app.h"
#include "app/net/cli_call.h"
#include "base/text.h"
#include "model/node_settings.h"
#include "model/rewrite_policy.h"
#include "output/step_line.h"

struct writer {
	const struct app *app;
	const struct remedy_choice *choice;
	struct remedy_servers servers;
	const struct node *n; /* the server whose command is being written */
	struct buf *out;
	bool is_script, is_incomplete;
	size_t call_count;
	struct cli_call login; /* the first call that needs a password */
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

	w->call_count++;
	if (!cli_call_of(w->app, w->app->model, n, &call) ||
	    (is_for_cluster && (call.is_mapped || call.at.port == 0))) {
		buf_addstr(w->out, "redis-cli ");
		add_missing(w, "connection");
		cli_call_free(&call);
		return;
	}
	cli_call_write(&call,
		       (w->is_script ? 0U : CLI_WITH_PASSWORD) |
			   (is_for_cluster ? 0U : CLI_WITH_ADDRESS),
		       w->out);
	if (w->login.password == CLI_NO_PASSWORD && call.password != CLI_NO_PASSWORD)
		w->login = call;
	else
		cli_call_free(&call);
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

	return model_rewrite_policy(m, n->deployment_id) != REWRITE_NEVER &&
	       n->info.has_config_file == 1 && !restart_module_warning(n, warning);
}

static void add_rewrite(struct writer *w)
{
	if (!may_rewrite(w->app->model, w->n))
		return;
	buf_addstr(w->out, " && ");
	add_call(w, w->n, false);
	buf_addstr(w->out, " CONFIG REWRITE");
}

static void add_cluster_rewrite(struct writer *w)
{
	FOR_EACH_NODE(n, w->app->model, w->n->deployment_id)
		if (node_answers(n) && !may_rewrite(w->app->model, n))
			return;
	buf_addstr(w->out, " && ");
	add_call(w, w->n, true);
	buf_addstr(w->out, " --cluster call ");
	add_address(w);
	buf_addstr(w->out, " CONFIG REWRITE");
}

/*
 * The shell's own printf gets the password, so it is in no process's arguments. redis-cli splits
 * the line again, so its quotes and backslashes must be escaped first.
 */
static void add_auth(struct writer *w, bool is_preparation)
{
	struct cli_call call;
	bool has_password = cli_call_of(w->app, w->app->model, w->servers.target, &call) &&
			    call.password != CLI_NO_PASSWORD;

	if (has_password && is_preparation) {
		buf_addstr(w->out, "a=$(printf %s \"$REDISCLI_AUTH\" | sed 's/[\"\\]/\\\\&/g'); ");
	} else if (has_password) {
		if (call.user)
			shell_add_word(w->out, " AUTH2 ", call.user);
		buf_addf(w->out, "%s \"\\\"$a\\\"\"", call.user ? "" : " AUTH");
	}
	cli_call_free(&call);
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
	else if (strcmp(name, "cluster cli") == 0)
		add_call(w, w->n, true);
	else if (strcmp(name, "address") == 0)
		add_address(w);
	else if (strcmp(name, "rewrite") == 0)
		add_rewrite(w);
	else if (strcmp(name, "rewrite all") == 0)
		add_cluster_rewrite(w);
	else if (strcmp(name, "secret") == 0)
		buf_addstr(w->out, "printf %s \"$p\"");
	else if (strcmp(name, "auth") == 0)
		add_auth(w, false);
	else if (strcmp(name, "prepare auth") == 0)
		add_auth(w, true);
	else if (strcmp(name, "port") == 0)
		buf_addf(w->out, "%u", w->n->addr.port);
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

/* A check's command runs on one host. */
static void write_commands(struct writer *w, const struct remedy *r)
{
	size_t count = r->kind == REMEDY_IS_CHECK ? 1 : w->servers.count;

	buf_reset(w->out);
	w->call_count = 0;
	for (size_t i = 0; i < count; i++) {
		buf_addstr(w->out, i > 0 ? " && " : "");
		w->n = w->servers.nodes[i];
		expand(w, r->command);
	}
}

static void add_prompt(struct buf *out, const char *prompt, const char *variable)
{
	buf_addf(out, "printf '%s: ' && read -rs %s && echo && ", prompt, variable);
}

/* Puts the prompts before the commands, in a subshell that keeps the secrets to itself. */
static void wrap_script(const struct writer *w, const struct remedy *r)
{
	struct buf line = BUF_INIT;

	if (w->login.password == CLI_PASSWORD_ASSIGNED)
		buf_addf(&line, "export %s && ", buf_str(&w->login.assignment));
	if (w->login.password == CLI_PASSWORD_PROMPTED) {
		add_prompt(&line, "Password to log in", "REDISCLI_AUTH");
		buf_addstr(&line, "export REDISCLI_AUTH && ");
	}
	if (r->prompt) {
		add_prompt(&line, r->prompt, "p");
		buf_addstr(&line, "test -n \"$p\" && ");
	}
	if (line.len > 0) {
		buf_addstr(&line, buf_str(w->out));
		buf_reset(w->out);
		buf_addf(w->out, "(%s)", buf_str(&line));
	}
	buf_free(&line);
}

bool remedy_line(const struct app *app, const struct remedy_choice *choice, struct buf *out)
{
	const struct remedy *r = remedy_row(choice->id);
	struct writer w = {.app = app, .choice = choice, .out = out};

	if (!r->command || !remedy_servers_of(app->model, choice, &w.servers))
		return false;
	write_commands(&w, r);
	w.is_script = w.call_count > 1 || r->prompt;
	if (w.is_script) {
		write_commands(&w, r);
		wrap_script(&w, r);
	}
	cli_call_free(&w.login);
	return !w.is_incomplete;
}
