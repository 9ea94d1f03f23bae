/* Writes a redis-cli call with the options of redoubt's own connection, and without its secrets. */
#include <limits.h>

#include "app/app.h"
#include "base/process.h"
#include "output/step_line.h"

static void add_option(struct buf *out, const char *option, const char *value)
{
	if (value)
		shell_add_word(out, option, value);
}

/* Lets the shell read the password where redoubt did. Returns false if redis-cli must prompt. */
static bool add_password(const struct app *app, const struct settings *s, bool is_sentinel,
			 struct buf *out)
{
	const char *file = is_sentinel ? s->sentinel_pass_file : s->pass_file;
	const char *variable = is_sentinel ? s->sentinel_pass_env : s->pass_env;

	if (file || variable) {
		shell_add_word(
		    out, file ? "REDISCLI_AUTH=\"$(head -n 1 " : "REDISCLI_AUTH=\"$(printenv ",
		    file ? file : variable);
		buf_addstr(out, ")\" ");
		return true;
	}
	if (s->name[0] || settings_have_password(s) || s->pass_command ||
	    s->sentinel_pass_command || app->options->askpass || app->demo)
		return false;
	buf_addstr(out, is_sentinel ? "REDISCLI_AUTH=\"$REDOUBT_SENTINEL_AUTH\" " : "");
	return true;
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

static void add_program(const struct app *app, const struct credentials *c, const struct node *n,
			struct buf *out)
{
	const struct group *g = model_group(app->model, n->group_id);
	const char *master = g ? credentials_own_master(c, g->name) : NULL, *user = NULL, *password;
	enum credential_kind kind = n->is_sentinel ? CREDENTIAL_SENTINEL : CREDENTIAL_DATA;
	bool prompts =
	    !n->link.open &&
	    credentials_candidate(c, &n->addr, master, kind, 0, &user, &password) &&
	    (master || !credentials_are_configured(c, kind) ||
	     !add_password(app, app_settings(app, n->deployment_id), n->is_sentinel, out));

	buf_addf(out, "%s -e%s", client_for(n), prompts ? " --askpass" : "");
	add_option(out, " --user ", user);
}

bool app_write_cli_call(void *owner, const struct model *m, const struct node *n, struct buf *out)
{
	const struct app *app = owner;
	const struct settings *s = app_settings(app, n->deployment_id);
	uint32_t profile = model_deployment(m, n->deployment_id)->profile;
	struct endpoint at = endpoint_is_set(&n->dial) ? n->dial : n->addr;

	/* In each of these cases, the address may lead redis-cli to another server. */
	if (app->replay || m != app->model || profile >= app->network->count ||
	    endpoint_is_set(&s->proxy.addr) || n->leads_to != 0)
		return false;
	const struct net_profile *p = &app->network->profiles[profile];

	if (!endpoint_is_set(&n->dial))
		address_map_apply(&s->map, &at);
	add_program(app, p->credentials, n, out);
	if (at.port != 0 && (n->is_sentinel ? p->tls_sentinel : p->tls_data)) {
		buf_addstr(out, s->insecure ? " --tls --insecure" : " --tls");
		add_option(out, " --cacert ", s->cacert);
		add_option(out, " --cacertdir ", s->cacertdir);
		add_option(out, " --cert ", s->cert);
		add_option(out, " --key ", s->key);
		add_option(out, " --sni ", s->sni || endpoint_is_numeric(&at) ? s->sni : at.host);
	}
	add_option(out, at.port != 0 ? " -h " : " -s ", at.host);
	if (at.port != 0)
		buf_addf(out, " -p %u", at.port);
	return true;
}
