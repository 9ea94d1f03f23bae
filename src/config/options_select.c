/* Selects the configured deployments that a run applies to, and lets options override their keys.
 *
 * The system-wide file contributes only deployments: its other sections usually belong to a
 * service. A command line that can reach a server without a deployment keeps that meaning. */
#include <stdlib.h>
#include <string.h>

#include "base/argv.h"
#include "base/mem.h"
#include "base/text.h"
#include "config/options_private.h"
#include "io/net/listens.h"
#include "io/net/resolver.h"

static struct settings *find_deployment(const struct config *c, const char *name)
{
	for (size_t i = 0; i < c->deployment_count; i++)
		if (strcmp(c->deployments[i].name, name) == 0)
			return &c->deployments[i];
	return NULL;
}

static struct buf *new_note(struct options *o)
{
	buf_addstr(&o->config.notes, o->config.notes.len > 0 ? "\n" : "");
	return &o->config.notes;
}

/* --- the system-wide file --------------------------------------------------------------------- */

static bool lacks_any(const struct config *c, const struct word_list *names)
{
	for (size_t i = 0; i < names->count; i++)
		if (!find_deployment(c, names->words[i]))
			return true;
	return false;
}

static bool needs_system_file(const struct options *o)
{
	const struct config *c = &o->config;

	return !o->config_file && (o->list_deployments || lacks_any(c, &o->deployments) ||
				   lacks_any(c, &o->bare_targets) ||
				   (c->deployment_count == 0 && o->cli.target_count == 0));
}

static void add_system_deployments(struct config *c, struct buf *why)
{
	struct config shared;
	bool ok = config_load(&shared, CONFIG_SYSTEM_FILE, true, why);

	for (size_t i = 0; ok && i < shared.deployment_count; i++) {
		struct settings *s = &shared.deployments[i];

		if (find_deployment(c, s->name))
			continue;
		s->is_system_wide = true;
		s->read_only |= shared.read_only == 1;
		*MEM_APPEND(c->deployments, c->deployment_count, c->deployment_cap) = *s;
		memset(s, 0, sizeof(*s));
	}
	config_done(&shared);
}

static bool default_target_listens(void)
{
	return listens_on(&(struct endpoint){.host = "127.0.0.1", .port = SENTINEL_PORT}) ||
	       listens_on(&(struct endpoint){.host = "127.0.0.1", .port = DEFAULT_PORT});
}

/* A check of the local server must not turn to other servers when that one is down. */
static bool uses_all_by_default(const struct options *o)
{
	if (o->config.deployment_count == 0 || !o->config.deployments[0].is_system_wide)
		return true;
	return o->mode == RUN_SCREEN && !o->cli_option && !default_target_listens();
}

/* --- names ------------------------------------------------------------------------------------ */

static bool may_be_host(const struct settings *cli, const char *name)
{
	struct endpoint addr, mapped;

	endpoint_parse(&addr, name, DEFAULT_PORT);
	mapped = addr;
	address_map_apply(&cli->map, &mapped);
	return endpoint_is_set(&cli->proxy.addr) || !endpoint_equal(&addr, &mapped) ||
	       resolver_knows(name);
}

/* True if every target is the name of a deployment. Refuses a name that could also mean a host: a
 * wrong guess would drop the deployment's read-only, or send a password to the wrong server. */
static bool targets_are_names(const struct options *o, struct buf *err)
{
	const struct word_list *names = &o->bare_targets;
	bool all = names->count > 0 && names->count == o->cli.target_count &&
		   !lacks_any(&o->config, names);

	for (size_t i = 0; i < names->count; i++) {
		const char *name = names->words[i];

		if (!find_deployment(&o->config, name) || (all && !may_be_host(&o->cli, name)))
			continue;
		buf_addf(err, "%s can mean a deployment or a host: use --deployment %s, or %s:%d",
			 name, name, name, DEFAULT_PORT);
		return false;
	}
	return all;
}

static void refuse_name(const struct config *c, const char *name, struct buf *err)
{
	char clean[NAME_BYTES];

	text_clean(clean, sizeof(clean), name, strlen(name));
	buf_addf(err, "--deployment: %s is not configured", clean);
	for (size_t i = 0; i < c->deployment_count; i++)
		buf_addf(err, "%s%s", i == 0 ? "; choose from " : ", ", c->deployments[i].name);
}

static void include(struct config *c, const struct word_list *names, struct buf *err)
{
	for (size_t i = 0; i < names->count && err->len == 0; i++) {
		struct settings *s = find_deployment(c, names->words[i]);

		if (s)
			s->is_excluded = false;
		else
			refuse_name(c, names->words[i], err);
	}
}

static void select_deployments(struct options *o, struct buf *err)
{
	struct config *c = &o->config;
	bool by_targets = targets_are_names(o, err);

	if (err->len > 0)
		return;
	while (by_targets && o->cli.target_count > 0)
		target_done(&o->cli.targets[--o->cli.target_count]);
	o->selects_by_name = by_targets || o->deployments.count > 0;
	if (o->selects_by_name && o->cli.target_count > 0)
		buf_addstr(err, "--deployment: takes no targets, it has its own");
	if (!o->selects_by_name && o->cli.target_count == 0 && uses_all_by_default(o)) {
		if (c->deployment_count > 1 && o->mode != RUN_KEPT &&
		    (o->cli.password || o->cli.pass_file || o->cli.sentinel_pass_file))
			buf_addstr(err, "the password would be sent to every deployment: add "
					"--deployment NAME");
		return;
	}
	for (size_t i = 0; i < c->deployment_count; i++)
		c->deployments[i].is_excluded = true;
	include(c, &o->deployments, err);
	if (by_targets)
		include(c, &o->bare_targets, err);
}

/* --- the result ------------------------------------------------------------------------------- */

static void list_password_variables(const struct config *c, struct argv_list *out)
{
	for (size_t i = 0; i < c->deployment_count; i++) {
		const struct settings *s = &c->deployments[i];

		if (s->pass_env)
			argv_add(out, s->pass_env);
		if (s->sentinel_pass_env)
			argv_add(out, s->sentinel_pass_env);
		for (size_t k = 0; k < s->master_count; k++)
			if (s->masters[k].pass_env)
				argv_add(out, s->masters[k].pass_env);
	}
}

/* The variable of an overridden key still holds a password, which no child may inherit. */
static void unset_overridden_variables(const struct config *c, const struct argv_list *before)
{
	struct argv_list kept = {0};

	list_password_variables(c, &kept);
	for (size_t i = 0; kept.count < before->count && i < before->count; i++) {
		size_t k = 0;

		while (k < kept.count && strcmp(kept.argv[k], before->argv[i]) != 0)
			k++;
		if (k == kept.count)
			unsetenv(before->argv[i]);
	}
	argv_free(&kept);
}

static void override_keys(struct settings *s, const struct options *o, struct buf *err)
{
	const struct word_list *pairs = &o->overrides;

	if (o->askpass)
		settings_unset(s, "password");
	for (size_t i = 0; o->cli.user && i < s->master_count; i++)
		mem_replace(&s->masters[i].user, o->cli.user);
	for (size_t i = 0; i < pairs->count; i += 2)
		settings_unset(s, pairs->words[i]);
	for (size_t i = 0; i < pairs->count && err->len == 0; i += 2)
		settings_set(s, pairs->words[i], pairs->words[i + 1], SETTING_OVERRIDDEN, err);
}

const struct settings *options_next_deployment(const struct options *o, size_t *cursor)
{
	while (o->demo == DEMO_NONE && !o->replay_file && *cursor < o->config.deployment_count) {
		const struct settings *s = &o->config.deployments[(*cursor)++];

		if (!s->is_excluded)
			return s;
	}
	return NULL;
}

bool options_select(struct options *o, struct buf *err)
{
	struct buf why = BUF_INIT;
	struct argv_list variables = {0};
	bool ignores_option = o->cli.ignores_option;

	if (o->demo != DEMO_NONE || o->replay_file)
		return true;
	if (needs_system_file(o))
		add_system_deployments(&o->config, &why);
	if (why.len > 0)
		buf_addstr(o->deployments.count > 0 ? err : new_note(o), buf_str(&why));
	buf_free(&why);
	if (err->len == 0 && !o->list_deployments)
		select_deployments(o, err);
	list_password_variables(&o->config, &variables);
	for (size_t i = 0; i < o->config.deployment_count; i++) {
		struct settings *s = &o->config.deployments[i];

		if (s->is_excluded)
			continue;
		override_keys(s, o, err);
		ignores_option |= s->ignores_option;
	}
	unset_overridden_variables(&o->config, &variables);
	argv_free(&variables);
	if (ignores_option)
		buf_addstr(new_note(o), "an option of a target is ignored: its host or password is "
					"unsupported, or given twice");
	return err->len == 0;
}
