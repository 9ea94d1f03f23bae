#include "app/net/cli_call.h"

#include <limits.h>

#include "app/app.h"
#include "base/process.h"
#include "output/step_line.h"

static void add_option(struct buf *out, const char *option, const char *value)
{
	if (value)
		shell_add_word(out, option, value);
}

/* Lets the shell read the password where redoubt did, if that is possible. */
static enum cli_password find_password(const struct app *app, const struct settings *s,
				       bool is_sentinel, struct buf *out)
{
	const char *file = is_sentinel ? s->sentinel_pass_file : s->pass_file;
	const char *variable = is_sentinel ? s->sentinel_pass_env : s->pass_env;

	if (file || variable) {
		shell_add_word(
		    out, file ? "REDISCLI_AUTH=\"$(head -n 1 " : "REDISCLI_AUTH=\"$(printenv ",
		    file ? file : variable);
		buf_addstr(out, ")\"");
		return CLI_PASSWORD_ASSIGNED;
	}
	if (s->name[0] || settings_have_password(s) || s->pass_command ||
	    s->sentinel_pass_command || app->options->askpass || app->demo)
		return CLI_PASSWORD_PROMPTED;
	if (!is_sentinel)
		return CLI_PASSWORD_INHERITED;
	buf_addstr(out, "REDISCLI_AUTH=\"$REDOUBT_SENTINEL_AUTH\"");
	return CLI_PASSWORD_ASSIGNED;
}

/* Either client works with either server, so the one that is installed here comes first. */
static const char *client_for(const struct node *n)
{
	static const char *const names[] = {"redis-cli", "valkey-cli"};
	const char *own = names[n->info.valkey], *other = names[!n->info.valkey];
	char path[PATH_MAX];

	return !process_find(&own, 1, path, sizeof(path)) &&
		       process_find(&other, 1, path, sizeof(path))
		   ? other
		   : own;
}

static void find_login(const struct app *app, const struct credentials *c, const struct node *n,
		       struct cli_call *out)
{
	const struct group *g = model_group(app->model, n->group_id);
	const char *master = g ? credentials_own_master(c, g->name) : NULL, *password;
	enum credential_kind kind = n->is_sentinel ? CREDENTIAL_SENTINEL : CREDENTIAL_DATA;

	if (n->link.open ||
	    !credentials_candidate(c, &n->addr, master, kind, 0, &out->user, &password))
		out->password = CLI_NO_PASSWORD;
	else if (master || !credentials_are_configured(c, kind))
		out->password = CLI_PASSWORD_PROMPTED;
	else
		out->password = find_password(app, app_settings(app, n->deployment_id),
					      n->is_sentinel, &out->assignment);
}

static void add_tls(const struct settings *s, const struct endpoint *at, struct buf *out)
{
	buf_addstr(out, s->insecure ? " --tls --insecure" : " --tls");
	add_option(out, " --cacert ", s->cacert);
	add_option(out, " --cacertdir ", s->cacertdir);
	add_option(out, " --cert ", s->cert);
	add_option(out, " --key ", s->key);
	add_option(out, " --sni ", s->sni || endpoint_is_numeric(at) ? s->sni : at->host);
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
	out->client = client_for(n);
	find_login(app, p->credentials, n, out);
	if (out->at.port != 0 && (n->is_sentinel ? p->tls_sentinel : p->tls_data))
		add_tls(s, &out->at, &out->tls);
	return true;
}

void cli_call_write(const struct cli_call *call, unsigned parts, struct buf *out)
{
	enum cli_password password = parts & CLI_WITH_PASSWORD ? call->password : CLI_NO_PASSWORD;

	if (password == CLI_PASSWORD_ASSIGNED)
		buf_addf(out, "%s ", buf_str(&call->assignment));
	buf_addf(out, "%s -e%s", call->client,
		 password == CLI_PASSWORD_PROMPTED ? " --askpass" : "");
	add_option(out, " --user ", call->user);
	buf_addstr(out, buf_str(&call->tls));
	if (!(parts & CLI_WITH_ADDRESS))
		return;
	add_option(out, call->at.port != 0 ? " -h " : " -s ", call->at.host);
	if (call->at.port != 0)
		buf_addf(out, " -p %u", call->at.port);
}

void cli_call_free(struct cli_call *call)
{
	buf_free(&call->assignment);
	buf_free(&call->tls);
}

bool app_write_cli_call(void *owner, const struct model *m, const struct node *n, struct buf *out)
{
	struct cli_call call;
	bool is_known = cli_call_of(owner, m, n, &call);

	if (is_known)
		cli_call_write(&call, CLI_WITH_PASSWORD | CLI_WITH_ADDRESS, out);
	cli_call_free(&call);
	return is_known;
}
