/*
 * The placeholders of remedy_table.h:
 *
 *   {cli}                redis-cli for the server
 *   {source cli}         the same for the master whose functions are copied, or the other replica
 *   {source}             that server's address
 *   {master id}          the node id of the server's master
 *   {cluster cli}        redis-cli without a server, for --cluster and its {address}
 *   {own client}         the name of the client on the server's own host
 *   {auth}               the option with which MIGRATE logs in to its target
 *   {id}, {port}, {other id}, {other host}, {other port}, {slot}, {group}, {dir}, {name}, {value}
 *
 * A remedy with a prompt gets that secret as its last argument, through a pipe.
 */
#include "app/remedy/remedy_line.h"

#include <string.h>

#include "analysis/remedy/cli_name.h"
#include "app/app.h"
#include "app/net/cli_call.h"
#include "base/shell.h"
#include "base/text.h"
#include "model/certificate.h"
#include "model/node_settings.h"

struct writer {
	const struct app *app;
	const struct remedy_choice *choice;
	struct remedy_servers servers;
	const struct node *n; /* the server whose command is being written */
	struct buf *out;
	struct cli_line line;
	bool is_bare; /* writes the command as it is typed into the client */
	bool is_incomplete;
};

static void add_missing(struct writer *w, const char *what)
{
	buf_addf(w->out, "<%s>", what);
	w->is_incomplete = true;
}

/* The client joins no quoted parts, as a shell does. */
static void add_word(struct writer *w, const char *word)
{
	if (!w->is_bare || !strchr(word, '\'')) {
		shell_add_word(w->out, "", word);
		return;
	}
	buf_addch(w->out, '"');
	for (; *word; word++)
		buf_addf(w->out, "%s%c", strchr("\"\\", *word) ? "\\" : "", *word);
	buf_addch(w->out, '"');
}

/* --cluster also connects to the addresses that the nodes announce. */
static void add_call(struct writer *w, const struct node *n, bool is_for_cluster)
{
	struct cli_call call;

	if (w->is_bare) {
		buf_addstr(w->out, cli_name_for(n->info.valkey));
		return;
	}
	if (!cli_call_of(w->app, w->app->model, n, &call) ||
	    (is_for_cluster && (call.is_mapped || call.at.port == 0))) {
		add_missing(w, "connection");
		return;
	}
	/* --cluster dials every node's address, and would require one name of all certificates. */
	if (is_for_cluster && !certificate_lacks_listed_address(n))
		call.tls_name = NULL;
	buf_addstr(w->out, w->line.secret ? "printf %s \"$p\" | " : "");
	cli_line_add_call(&w->line, &call, !is_for_cluster);
	buf_addstr(w->out, w->line.secret ? " -x" : "");
}

/* redis-cli splits this argument at its last colon, and knows no brackets. */
static void add_address(struct writer *w)
{
	shell_add_word(w->out, "", w->n->addr.host);
	buf_addf(w->out, ":%u", w->n->addr.port);
}

static void add_auth(struct writer *w)
{
	struct cli_call target;

	if (!cli_call_of(w->app, w->app->model, w->servers.target, &target) ||
	    !target.needs_password)
		return;
	buf_addstr(w->out, target.user ? " AUTH2 " : " AUTH");
	if (target.user)
		add_word(w, target.user);
	buf_addstr(w->out, " <password>");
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
		add_word(w, g->name);
	else
		add_missing(w, "master's name");
}

static void add_placeholder(struct writer *w, const char *name)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (strcmp(name, "name") == 0)
		add_word(w, w->choice->name);
	else if (strcmp(name, "value") == 0)
		add_word(w, w->choice->value);
	else if (strcmp(name, "id") == 0)
		add_word(w, w->n->cluster_id);
	else if (strcmp(name, "other id") == 0)
		add_word(w, w->servers.target->cluster_id);
	else if (strcmp(name, "master id") == 0)
		add_word(w, model_node(w->app->model, w->n->upstream_id)->cluster_id);
	else if (strcmp(name, "source") == 0)
		buf_addstr(w->out, endpoint_format(&w->servers.source->addr, addr));
	else if (strcmp(name, "other host") == 0)
		add_word(w, w->servers.target->addr.host);
	else if (strcmp(name, "group") == 0)
		add_group_name(w);
	else if (strcmp(name, "cli") == 0)
		add_call(w, w->n, false);
	else if (strcmp(name, "source cli") == 0)
		add_call(w, w->servers.source, false);
	else if (strcmp(name, "cluster cli") == 0)
		add_call(w, w->n, true);
	else if (strcmp(name, "address") == 0)
		add_address(w);
	else if (strcmp(name, "auth") == 0)
		add_auth(w);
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

/* --- the command and the line ----------------------------------------------------------------- */

static bool start(struct writer *w, const char *template)
{
	if (!template || !remedy_servers_of(w->app->model, w->choice, &w->servers))
		return false;
	w->n = w->servers.nodes[0];
	return true;
}

bool remedy_command(const struct app *app, const struct remedy_choice *choice, struct buf *out)
{
	static const char client[] = "{cli} ";
	const struct remedy *r = remedy_row(choice->id);
	struct writer w = {.app = app, .choice = choice, .out = out};
	const char *template = r->shown ? r->shown : r->command;

	if (!start(&w, template))
		return false;
	bool has_client = text_starts_with(template, client) && template[strlen(client)] != '-';

	w.is_bare = r->kind == REMEDY_IS_COMMAND;
	expand(&w, has_client ? template + strlen(client) : template);
	buf_addstr(out, r->prompt ? " <secret>" : "");
	return has_client || !r->command;
}

/* The servers are listed with the replicas first. A check's command runs on one host. */
bool remedy_line(const struct app *app, const struct remedy_choice *choice, struct buf *out)
{
	const struct remedy *r = remedy_row(choice->id);
	struct writer w = {
	    .app = app, .choice = choice, .out = out, .line = {.text = out, .secret = r->prompt}};

	if (!start(&w, r->command))
		return false;
	expand(&w, r->command);
	for (size_t i = 1; i < w.servers.count && r->kind != REMEDY_IS_CHECK; i++) {
		w.n = w.servers.nodes[i];
		buf_addstr(out, " && ");
		expand(&w, r->command);
	}
	cli_line_end(&w.line);
	return !w.is_incomplete;
}
