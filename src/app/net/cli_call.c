#include "app/net/cli_call.h"

#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "analysis/remedy/cli_name.h"
#include "app/app.h"
#include "base/shell.h"
#include "base/text.h"
#include "model/presence.h"

/* --- what redoubt's own connection uses ------------------------------------------------------- */

/* Prefers the login that the server has accepted, which after a rotation need not be the first. */
static size_t login_at(const struct app *app, const struct credentials *c, const struct node *n)
{
	const struct group *g = model_group(app->model, n->group_id);
	const char *master = g ? credentials_own_master(c, g->name) : NULL;
	enum credential_kind kind = n->is_sentinel ? CREDENTIAL_SENTINEL : CREDENTIAL_DATA;
	size_t accepted = app->watch ? watch_login(app->watch, n->id) : CREDENTIALS_NO_LOGIN;

	if (accepted != CREDENTIALS_NO_LOGIN || n->link.open)
		return accepted;
	return credentials_login(c, &n->addr, master, kind, false, 0);
}

static void find_login(const struct app *app, uint32_t profile, const struct node *n,
		       struct cli_call *out)
{
	const struct credentials *c = app->network->profiles[profile].credentials;
	size_t login = login_at(app, c, n);

	out->needs_password = login != CREDENTIALS_NO_LOGIN || node_rejects_login(n);
	/* Unlike redoubt, the client does not check the name in a certificate. */
	if (!node_rejects_login(n) && n->link.error != ERROR_TLS)
		out->password = credentials_password(c, login);
	out->is_operators = out->password && (credentials_was_typed(c, out->password) ||
					      network_own_password(app->network, out->password));
	if (login == CREDENTIALS_NO_LOGIN) {
		out->hides_password = app->network->had_cli_password;
		return;
	}
	/* Logins with the same password share a variable, so that the line asks only once. */
	size_t number = credentials_first_with_password(c, login);

	text_format(out->variable, sizeof(out->variable), "pw");
	if (number > 0)
		text_append(out->variable, sizeof(out->variable), "%zu", number);
	out->reader = network_password_reader(app->network, profile, login);
	if (strcmp(credentials_user(c, login), "default") != 0)
		out->user = credentials_user(c, login);
}

bool cli_call_of(const struct app *app, const struct model *m, const struct node *n,
		 struct cli_call *out)
{
	const struct settings *s = app_settings(app, n->deployment_id);
	uint32_t profile = model_deployment(m, n->deployment_id)->profile;

	*out = (struct cli_call){.at = endpoint_is_set(&n->dial) ? n->dial : n->addr};
	/* In each of these cases, the address may lead redis-cli to another server. */
	if (app->replay || m != app->model || profile >= app->network->count ||
	    endpoint_is_set(&s->proxy.addr) || n->leads_to != 0)
		return false;
	const struct net_profile *p = &app->network->profiles[profile];

	if (!endpoint_is_set(&n->dial))
		address_map_apply(&s->map, &out->at);
	out->is_mapped = s->map.count > 0 || model_is_seen_from_outside(m, n->deployment_id);
	out->client = cli_name_for(n->info.valkey);
	find_login(app, profile, n, out);
	if (out->at.port != 0 && (n->is_sentinel ? p->tls_sentinel : p->tls_data))
		out->tls = s;
	return true;
}

/* --- options ---------------------------------------------------------------------------------- */

static void add_pair(struct argv_list *out, const char *option, const char *value)
{
	if (!value)
		return;
	argv_add(out, option);
	argv_add(out, value);
}

/* The path must work in any directory. Links stay, because a rotation replaces their targets. */
static void add_path(struct argv_list *out, const char *option, const char *path)
{
	char directory[PATH_MAX];
	struct buf whole = BUF_INIT;

	if (path && path[0] != '/' && getcwd(directory, sizeof(directory)))
		buf_addf(&whole, "%s/%s", directory, path);
	add_pair(out, option, whole.len > 0 ? buf_str(&whole) : path);
	buf_free(&whole);
}

static void add_tls_options(const struct settings *s, const struct endpoint *at,
			    struct argv_list *out)
{
	argv_add(out, "--tls");
	if (s->insecure)
		argv_add(out, "--insecure");
	add_path(out, "--cacert", s->cacert);
	add_path(out, "--cacertdir", s->cacertdir);
	add_path(out, "--cert", s->cert);
	add_path(out, "--key", s->key);
	add_pair(out, "--sni", s->sni || endpoint_is_numeric(at) ? s->sni : at->host);
}

void cli_call_add_options(const struct cli_call *call, bool with_address, struct argv_list *out)
{
	char port[8];

	add_pair(out, "--user", call->user);
	if (call->tls)
		add_tls_options(call->tls, &call->at, out);
	if (!with_address)
		return;
	text_format(port, sizeof(port), "%u", call->at.port);
	add_pair(out, call->at.port != 0 ? "-h" : "-s", call->at.host);
	add_pair(out, "-p", call->at.port != 0 ? port : NULL);
}

/* --- writing ---------------------------------------------------------------------------------- */

#define LOOP_HOST "\"${s%:*}\""
#define LOOP_PORT "\"${s##*:}\""

static void add_option(struct buf *out, const char *option, const char *value)
{
	if (value)
		shell_add_word(out, option, value);
}

static void add_file(struct buf *out, const char *option, const char *path)
{
	if (path)
		shell_add_path(out, option, path);
}

static void add_host(const struct cli_call *call, enum cli_address address, const char *option,
		     struct buf *out)
{
	if (address == CLI_LOOP_ADDRESS)
		buf_addf(out, "%s%s", option, call->at.port != 0 ? LOOP_HOST : "\"$s\"");
	else
		shell_add_word(out, option, call->at.host);
}

static void add_tls(const struct cli_call *call, enum cli_address address, struct buf *out)
{
	const struct settings *s = call->tls;

	buf_addstr(out, s->insecure ? " --tls --insecure" : " --tls");
	add_file(out, " --cacert ", s->cacert);
	add_file(out, " --cacertdir ", s->cacertdir);
	add_file(out, " --cert ", s->cert);
	add_file(out, " --key ", s->key);
	add_option(out, " --sni ", s->sni);
	if (!s->sni && !endpoint_is_numeric(&call->at))
		add_host(call, address, " --sni ", out);
}

/*
 * Each call decides both variables: valkey-cli 9 prefers VALKEYCLI_AUTH, older ones read only
 * REDISCLI_AUTH, and redis-cli may be a link to valkey-cli.
 */
void cli_call_write(const struct cli_call *call, enum cli_address address, struct buf *out)
{
	if (call->variable[0])
		buf_addf(out, "REDISCLI_AUTH=$%s VALKEYCLI_AUTH=$%s ", call->variable,
			 call->variable);
	else if (call->hides_password)
		buf_addstr(out, "env -u REDISCLI_AUTH -u VALKEYCLI_AUTH ");
	buf_addf(out, "%s -e", call->client);
	add_option(out, " --user ", call->user);
	if (call->tls)
		add_tls(call, address, out);
	if (address == CLI_NO_ADDRESS)
		return;
	add_host(call, address, call->at.port != 0 ? " -h " : " -s ", out);
	if (call->at.port != 0 && address == CLI_LOOP_ADDRESS)
		buf_addf(out, " -p %s", LOOP_PORT);
	else if (call->at.port != 0)
		buf_addf(out, " -p %u", call->at.port);
}

void cli_call_write_loop_item(const struct cli_call *call, struct buf *out)
{
	shell_add_word(out, " ", call->at.host);
	if (call->at.port != 0)
		buf_addf(out, ":%u", call->at.port);
}

void cli_add_prompt(struct buf *out, const char *prompt, const char *variable)
{
	shell_add_word(out, "printf %s ", prompt);
	buf_addf(out, "; IFS= read -rs %s; echo; ", variable);
}

/*
 * The shell that gets the line may lack the variable or the file, or find another password there:
 * a rotation can replace the file while redoubt stays connected. Then the line prompts too.
 */
static void add_reader(const struct cli_call *call, struct buf *login)
{
	buf_addf(login, "%s=$(%s); [[ -n $%s && $(", call->variable, call->reader, call->variable);
	cli_call_write(call, CLI_OWN_ADDRESS, login);
	buf_addstr(login, " PING 2>&1) != *WRONGPASS* ]] || { ");
}

void cli_call_add_login(const struct cli_call *call, struct buf *login)
{
	char addr[ENDPOINT_TEXT_BYTES], text[WITH_ADDRESSES(1, 32)];

	text_format(text, sizeof(text), "read -rs %s;", call->variable);
	if (!call->variable[0] || strstr(buf_str(login), text))
		return;
	if (call->reader)
		add_reader(call, login);
	text_format(text, sizeof(text), "Password for %s: ", endpoint_format(&call->at, addr));
	cli_add_prompt(login, text, call->variable);
	buf_addstr(login, call->reader ? "}; " : "");
}

bool app_write_cli_call(void *owner, const struct model *m, const struct node *n, struct buf *login,
			struct buf *out)
{
	struct cli_call call;

	if (!cli_call_of(owner, m, n, &call))
		return false;
	cli_call_add_login(&call, login);
	cli_call_write(&call, CLI_OWN_ADDRESS, out);
	return true;
}
