#include "app/net/network.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/health/connect_advice.h"
#include "analysis/remedy/cli_name.h"
#include "app/net/password_source.h"
#include "base/mem.h"
#include "base/process.h"
#include "base/text.h"
#include "io/redis/credentials.h"
#include "model/failover/manager.h"

/* --- passwords --------------------------------------------------------------------------------- */

/* The sources of one password. The first that is set applies. */
struct source {
	const char *prefix; /* of their keys */
	bool ask;
	const char *user, *password;
	struct password_origin origin;
	const char *variable, *fallback_variable;
};

static const char *from_environment(const char *name)
{
	const char *value = name != NULL ? getenv(name) : NULL;
	return value != NULL && value[0] != '\0' ? value : NULL;
}

static void note_own(struct network *n, const char *password, const char *variable)
{
	const char *preferred = getenv("VALKEYCLI_AUTH");
	bool is_default = variable != NULL && strcmp(variable, "REDISCLI_AUTH") == 0 &&
			  (preferred == NULL || text_equal(preferred, password));
	if (password != NULL)
		*MEM_APPEND(n->own, n->own_count, n->own_cap) = (struct own_password){ mem_strdup(password), variable, is_default };
}

const struct own_password *network_own_password(const struct network *n, const char *password)
{
	const struct own_password *found = NULL;
	for (size_t i = 0; i < n->own_count; i++)
		if (text_equal(n->own[i].password, password) && (found == NULL || found->variable == NULL))
			found = &n->own[i];
	return found;
}

static void note_arguments(struct network *n, const struct settings *cli)
{
	note_own(n, cli->password, NULL);
	note_own(n, cli->sentinel_password, NULL);
	for (size_t i = 0; i < cli->target_count; i++)
		note_own(n, cli->targets[i].password, NULL);
}

/* Stands in until run_command; --print-config neither prompts nor runs a command. */
#define UNREAD_PASSWORD "unread"

static char *ask(struct network *n, const struct options *o, const struct source *s, struct buf *err)
{
	const char *name = n->settings[n->count - 1]->name;
	char question[NAME_BYTES + 32];
	text_format(question, sizeof(question), "%s%s%s: ", s->origin.kind == CREDENTIAL_SENTINEL ? "Sentinel password" : "Password",
		    name[0] != '\0' ? " for " : "", name);
	char *password = o->print_config ? mem_strdup(UNREAD_PASSWORD) : password_from_terminal(question, err);
	note_own(n, password, NULL);
	return password;
}

static char *read_origin(struct network *n, const struct source *s, struct buf *err)
{
	struct password_origin origin = s->origin;
	struct buf why = BUF_INIT;
	char *password = origin.file != NULL ? password_from_file(origin.file, &why) : mem_strdup(UNREAD_PASSWORD);
	if (password == NULL)
		buf_addf(err, "%spass-file: %s", s->prefix, buf_str(&why));
	buf_free(&why);
	origin.profile = n->count - 1;
	if (origin.file != NULL)
		origin.command = NULL;
	*MEM_APPEND(n->origins, n->origin_count, n->origin_cap) = origin;
	return password;
}

/* NULL when there is none, or with the reason in err. */
static char *find_password(struct network *n, const struct options *o, const struct source *s, struct buf *err)
{
	const char *variable = s->variable != NULL ? s->variable : s->fallback_variable;
	const char *value = from_environment(variable);
	char name[128];
	if (s->ask)
		return ask(n, o, s, err);
	if (s->password != NULL)
		return mem_strdup(s->password);
	if (s->origin.file != NULL || s->origin.command != NULL)
		return read_origin(n, s, err);
	if (value != NULL) {
		note_own(n, value, variable);
	} else if (s->variable != NULL) {
		text_clean(name, sizeof(name), s->variable, strlen(s->variable));
		buf_addf(err, "%spass-env: the environment has no %s", s->prefix, name);
	} else if (s->user != NULL) {
		if (o->mode == RUN_SCREEN && !o->print_config && s->origin.master == NULL)
			return ask(n, o, s, err);
		buf_addf(err, "%suser: needs a password as well (%spass-file)", s->prefix, s->prefix);
	}
	return mem_strdup(value);
}

/* A service keeps watching its other deployments, and reads the secret later. Clears err then. */
static bool defers_secret(struct network *n, const struct options *o, struct buf *err)
{
	if (o->mode != RUN_SERVE || o->print_config)
		return false;
	n->lacks_secret = true;
	buf_reset(err);
	return true;
}

/* True if only the environment's standard variable is left. */
static bool is_exported(const struct source *s)
{
	return !s->ask && s->password == NULL && s->origin.file == NULL && s->origin.command == NULL &&
	       s->variable == NULL && from_environment(s->fallback_variable) != NULL;
}

static void note_padding(const char *password, enum credential_kind kind)
{
	if (password != NULL && password_is_padded(password))
		connect_advice_note_padding(kind == CREDENTIAL_SENTINEL);
}

/* To the last profile. */
static bool add_pair(struct network *n, const struct options *o, const struct source *s, struct buf *err)
{
	struct credentials *c = n->profiles[n->count - 1].credentials;
	char *password = find_password(n, o, s, err);
	bool is_set = password != NULL || (!s->ask && s->origin.file != NULL && defers_secret(n, o, err));
	if (is_set && s->origin.master != NULL)
		credentials_set_master(c, s->origin.master, s->user, password);
	else if (is_set)
		credentials_set(c, s->origin.kind, s->user, password);
	note_padding(password, s->origin.kind);
	if (is_exported(s))
		credentials_mark_exported(c, s->origin.kind);
	password_free(password);
	return err->len == 0;
}

static bool targets_share_credentials(const struct settings *s)
{
	for (size_t i = 1; i < s->target_count; i++)
		if (!text_equal(s->targets[i].user, s->targets[0].user) ||
		    !text_equal(s->targets[i].password, s->targets[0].password))
			return false;
	return true;
}

/* A URI's password opens its own target. The members that it leads to are most often reached with
 * the same; but where the targets differ in it, one's secret is not shown to another. */
static void add_uri_passwords(struct credentials *c, const struct settings *s)
{
	for (size_t i = 0; i < s->target_count; i++) {
		const struct target *t = &s->targets[i];
		if (t->password == NULL)
			continue;
		credentials_set_for(c, &t->addr, t->user, t->password);
		/* Beside the Sentinels' own password, it is the data nodes': a Sentinel would refuse it. */
		if (t->is_for_data || s->sentinel_password != NULL)
			credentials_mark_for_data(c, &t->addr);
	}
	if (s->target_count > 0 && s->targets[0].password != NULL && targets_share_credentials(s))
		credentials_share_targets(c);
}

/* Sets under the same Sentinels may have different passwords, as auth-pass there is of one master. */
static bool add_masters(struct network *n, const struct options *o, const struct settings *s, struct buf *err)
{
	for (size_t i = 0; i < s->master_count && err->len == 0; i++) {
		const struct master_access *m = &s->masters[i];
		const struct source source = { .prefix = "master-",
					       .user = m->user,
					       .password = m->password,
					       .origin = { .master = m->master, .file = m->pass_file },
					       .variable = m->pass_env };
		add_pair(n, o, &source, err);
	}
	return err->len == 0;
}

static bool add_credentials(struct network *n, const struct options *o, const struct settings *s, struct buf *err)
{
	/* The environment's variables are the command line's; a section names its own. */
	bool section = s->name[0] != '\0';
	const char *cli_variable = from_environment("REDISCLI_AUTH") != NULL ? "REDISCLI_AUTH" : "VALKEYCLI_AUTH";
	const struct source data = { .prefix = "",
				     .ask = o->askpass,
				     .user = s->user,
				     .password = s->password,
				     .origin = { .kind = CREDENTIAL_DATA, .file = s->pass_file, .command = s->pass_command },
				     .variable = s->pass_env,
				     .fallback_variable = section ? NULL : cli_variable };
	const struct source sentinel = { .prefix = "sentinel-",
					 .user = s->sentinel_user,
					 .password = s->sentinel_password,
					 .origin = { .kind = CREDENTIAL_SENTINEL, .file = s->sentinel_pass_file,
						     .command = s->sentinel_pass_command },
					 .variable = s->sentinel_pass_env,
					 .fallback_variable = section ? NULL : "REDOUBT_SENTINEL_AUTH" };
	if (!add_pair(n, o, &data, err) || !add_pair(n, o, &sentinel, err) || !add_masters(n, o, s, err))
		return false;
	add_uri_passwords(n->profiles[n->count - 1].credentials, s);
	return true;
}

/* --- TLS --------------------------------------------------------------------------------------- */

static enum tls_use wanted_tls(const struct settings *s)
{
	enum tls_use use = s->tls;
	for (size_t i = 0; i < s->target_count; i++)
		if (s->targets[i].tls)
			use = TLS_USE_ALL;
	return use;
}

struct tls_options network_tls_options(const struct settings *s)
{
	return (struct tls_options){ .cacert = s->cacert, .cacertdir = s->cacertdir, .cert = s->cert,
				     .key = s->key, .sni = s->sni, .insecure = s->insecure };
}

struct tls_context *network_tls(const struct net_profile *p)
{
	return (struct tls_context *)(p->tls_data != NULL ? p->tls_data : p->tls_sentinel);
}

static bool add_tls(struct net_profile *p, const struct settings *s, struct buf *err)
{
	const struct tls_options o = network_tls_options(s);
	enum tls_use use = wanted_tls(s);
	bool has_tls_keys = s->cacert != NULL || s->cacertdir != NULL || s->cert != NULL ||
			    s->key != NULL || s->sni != NULL || s->insecure;
	if (use == TLS_USE_NONE) {
		if (has_tls_keys)
			buf_addstr(err, "tls: is needed for cacert, cacertdir, cert, key, sni and insecure");
		return !has_tls_keys;
	}
	struct tls_context *c = tls_context_new(&o, err);
	p->tls_data = use & TLS_USE_DATA ? c : NULL;
	p->tls_sentinel = use & TLS_USE_SENTINEL ? c : NULL;
	return c != NULL;
}

/* --- all of it --------------------------------------------------------------------------------- */

/* "FILE:LINE: key: why" for what the file says, "--key: why" for the command line. why begins with
 * the name of the setting. */
static void say_where(const struct settings *s, const char *file, const char *why, struct buf *err)
{
	const char *key = why + strspn(why, "-");
	size_t key_len = strspn(key, "abcdefghijklmnopqrstuvwxyz-");
	if (settings_line(s, key, key_len) > 0 && strncmp(key, "askpass", key_len) != 0)
		buf_addf(err, "%s:%d: %s", file, settings_line(s, key, key_len), key);
	else
		buf_addf(err, "--%s", key);
}

static enum acl_comparison acl_comparison_of(const struct settings *s)
{
	if (!s->has_compare_acls)
		return COMPARE_ACLS_UNSET;
	return s->compare_acls ? COMPARE_ACLS_YES : COMPARE_ACLS_NO;
}

static bool add_profile(struct network *n, const struct options *o, const struct settings *s, struct buf *err)
{
	struct buf why = BUF_INIT;
	struct net_profile *p = &n->profiles[n->count];
	struct credentials *c = credentials_new();
	n->settings[n->count++] = s;
	*p = (struct net_profile){ .credentials = c,
				   .map = &s->map,
				   .acl_comparison = acl_comparison_of(s),
				   .proxy = { .addr = s->proxy.addr,
					      .user = s->proxy.user,
					      .password = s->proxy.password } };
	struct settings without_key = *s;
	without_key.cert = without_key.key = NULL;
	bool ok = add_credentials(n, o, s, &why) &&
		  (add_tls(p, s, &why) || (s->cert != NULL && wanted_tls(s) != TLS_USE_NONE &&
					   defers_secret(n, o, &why) && add_tls(p, &without_key, &why)));
	if (!ok)
		say_where(s, config_file_of(&o->config, s), buf_str(&why), err);
	/* Before the login, only a certificate can identify a server. */
	if (p->tls_data != NULL && p->tls_sentinel != NULL && !s->insecure)
		credentials_trust_remembered(c);
	buf_free(&why);
	return ok;
}

static void add_temporary(struct network *n, const struct temporary_servers *temporary)
{
	struct credentials *c = n->profiles[0].credentials;
	n->temporary = temporary;
	credentials_set(c, CREDENTIAL_DATA, NULL, temporary->data_password);
	credentials_set(c, CREDENTIAL_SENTINEL, NULL, temporary->sentinel_password);
	note_own(n, temporary->data_password, NULL);
	note_own(n, temporary->sentinel_password, NULL);
}

static void forget_variable(const char *name)
{
	if (name != NULL)
		unsetenv(name);
}

/* After all have been read: two deployments may name the same. */
static void forget_variables(const struct options *o)
{
	forget_variable("REDISCLI_AUTH");
	forget_variable("VALKEYCLI_AUTH");
	forget_variable("REDOUBT_SENTINEL_AUTH");
	forget_variable(o->cli.pass_env);
	forget_variable(o->cli.sentinel_pass_env);
	for (size_t i = 0; i < o->config.deployment_count; i++) {
		forget_variable(o->config.deployments[i].pass_env);
		forget_variable(o->config.deployments[i].sentinel_pass_env);
		for (size_t k = 0; k < o->config.deployments[i].master_count; k++)
			forget_variable(o->config.deployments[i].masters[k].pass_env);
	}
}

/* Call after forget_variables, so that the first run has the environment of every reload. */
static bool run_command(struct network *n, const struct options *o, const struct password_origin *origin, struct buf *err)
{
	const struct settings *s = n->settings[origin->profile];
	bool is_sentinel = origin->kind == CREDENTIAL_SENTINEL;
	struct buf why = BUF_INIT, message = BUF_INIT;
	char *password = o->print_config ? NULL : password_from_command(origin->command, true, &why);
	bool ok = o->print_config ? password_command_exists(origin->command, &why) : password != NULL || defers_secret(n, o, &why);
	note_padding(password, origin->kind);
	if (ok && !o->print_config)
		credentials_set(n->profiles[origin->profile].credentials, origin->kind,
				is_sentinel ? s->sentinel_user : s->user, password);
	if (!ok) {
		buf_addf(&message, "%spass-command: %s", is_sentinel ? "sentinel-" : "", buf_str(&why));
		say_where(s, config_file_of(&o->config, s), buf_str(&message), err);
	}
	password_free(password);
	buf_free(&message);
	buf_free(&why);
	return ok;
}

static bool all_have_passwords(const struct network *n)
{
	for (size_t i = 0; i < n->count; i++) {
		const struct credentials *c = n->profiles[i].credentials;
		if (!credentials_have(c, CREDENTIAL_DATA) && !credentials_have(c, CREDENTIAL_SENTINEL))
			return false;
	}
	return true;
}

static bool is_installed(const char *program)
{
	char path[PATH_MAX];
	return process_find(&program, 1, path, sizeof(path));
}

bool network_build(struct network *n, const struct options *o, const struct temporary_servers *temporary,
		   struct buf *err)
{
	const struct settings *s;
	size_t count = o->config.deployment_count + 1;
	bool ok = true;
	*n = (struct network){ 0 };
	n->settings = mem_alloc(count * sizeof(*n->settings));
	n->profiles = mem_alloc(count * sizeof(*n->profiles));
	for (size_t cursor = 0; ok && (s = options_next_deployment(o, &cursor)) != NULL;)
		ok = add_profile(n, o, s, err);
	if (n->count == 0)
		ok = add_profile(n, o, &o->cli, err);
	note_arguments(n, &o->cli);
	if (ok && temporary != NULL)
		add_temporary(n, temporary);
	cli_name_set_installed(is_installed("redis-cli"), is_installed("valkey-cli"));
	forget_variables(o);
	for (size_t i = 0; ok && i < n->origin_count; i++)
		if (n->origins[i].command != NULL)
			ok = run_command(n, o, &n->origins[i], err);
	connect_advice_set_has_passwords(all_have_passwords(n));
	return ok;
}

void network_configure_model(const struct network *n, struct model *m, bool is_dashboard)
{
	for (size_t i = 0; i < n->count; i++) {
		const struct settings *s = n->settings[i];
		const struct zones *zones = &s->zones;

		if (s->failover_manager != NULL)
			model_name_manager(m, (uint32_t)i, s->failover_manager);
		/* Outside the dashboard, the policy must not depend on a manager that was merely detected. */
		if (s->has_rewrite_config || (!is_dashboard && s->failover_manager == NULL))
			model_set_rewrite_policy(m, (uint32_t)i,
						 s->has_rewrite_config ? s->rewrite_config : REWRITE_UNSET);
		for (size_t k = 0; k < zones->count; k++) {
			struct zone zone = zones->items[k];

			zone.profile = (uint32_t)i;
			model_add_zone(m, &zone);
		}
	}
}

void network_free(struct network *n)
{
	for (size_t i = 0; i < n->count; i++) {
		struct net_profile *p = &n->profiles[i];
		tls_context_free(network_tls(p));
		credentials_free(p->credentials);
	}
	for (size_t i = 0; i < n->own_count; i++)
		password_free(n->own[i].password);
	free(n->own);
	free(n->origins);
	free(n->profiles);
	free(n->settings);
	*n = (struct network){ 0 };
}
