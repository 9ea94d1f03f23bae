#include "app/net/cli_call.h"

#include <string.h>

#include "analysis/remedy/cli_name.h"
#include "app/app.h"
#include "base/shell.h"
#include "model/presence.h"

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
	/* Unlike redoubt, most clients do not check the name in a certificate. */
	if (!node_rejects_login(n) && n->link.error != ERROR_TLS)
		out->password = credentials_password(c, login);
	const struct own_password *own = network_own_password(app->network, out->password);

	out->is_operators = own || (out->password && credentials_was_typed(c, out->password));
	if (own && own->variable && shell_is_name(own->variable)) {
		out->variable = own->variable;
		out->is_default = own->is_default;
	}
	if (strcmp(credentials_user(c, login), "default") != 0)
		out->user = credentials_user(c, login);
}

/* From Redis 8.12 on, redis-cli verifies the name after --sni, or else the host that it dials. */
static const char *tls_name_of(const struct node *n, const struct endpoint *at)
{
	const struct endpoint *asked = endpoint_is_set(&n->dial) ? &n->dial : &n->addr;

	if (n->certificate.lacks_host && n->member && n->member->hostname[0])
		return n->member->hostname;
	return endpoint_is_numeric(at) && strcmp(at->host, asked->host) == 0 ? NULL : asked->host;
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
	out->tls_name = tls_name_of(n, &out->at);
	return true;
}

bool app_describe_cli_call(void *owner, const struct model *m, const struct node *n,
			   struct cli_call *out)
{
	return cli_call_of(owner, m, n, out);
}
