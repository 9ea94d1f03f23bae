#include "features/alert_command/alert_env.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/endpoint.h"
#include "base/mem.h"
#include "base/text.h"

extern char **environ;

struct env {
	char **list;
	size_t count, cap;
};

static void add(struct env *env, const char *text)
{
	env->list = mem_grow(env->list, &env->cap, env->count + 2, sizeof(*env->list));
	env->list[env->count++] = mem_strdup(text);
	env->list[env->count] = NULL;
}

/* --- variables hidden from the command -------------------------------------------------------- */

/* True if `variable`, a "NAME=value" string, has this name. */
static bool has_name(const char *variable, const char *name)
{
	size_t len = name ? strlen(name) : 0;

	return len > 0 && strncmp(variable, name, len) == 0 && variable[len] == '=';
}

static bool is_password_of(const char *variable, const struct settings *s)
{
	bool found = has_name(variable, s->pass_env) || has_name(variable, s->sentinel_pass_env);

	for (size_t i = 0; !found && i < s->master_count; i++)
		found = has_name(variable, s->masters[i].pass_env);
	return found;
}

static bool is_private_variable(const char *variable, const struct options *o)
{
	bool is_private =
	    has_name(variable, "REDISCLI_AUTH") || has_name(variable, "VALKEYCLI_AUTH") ||
	    strncmp(variable, "REDOUBT_", 8) == 0 || is_password_of(variable, &o->cli);

	for (size_t i = 0; !is_private && i < o->config.deployment_count; i++)
		is_private = is_password_of(variable, &o->config.deployments[i]);
	return is_private;
}

/* --- the message --------------------------------------------------------------------------------- */

/* Sanitizes the value again, because a mail or chat program may interpret control characters. */
static void add_alert_variable(struct env *env, const char *name, const char *value)
{
	char clean[SENTENCE_BYTES];
	struct buf text = BUF_INIT;

	text_clean(clean, sizeof(clean), value, strlen(value));
	buf_addf(&text, "REDOUBT_ALERT_%s=%s", name, clean);
	add(env, buf_str(&text));
	buf_free(&text);
}

char **alert_env_new(const struct alert_message *message, int64_t since_wall_ms,
		     const struct options *o)
{
	struct env env = {.count = 0};
	char since[CLOCK_ISO_BYTES] = "";

	for (char **variable = environ; *variable; variable++)
		if (!is_private_variable(*variable, o))
			add(&env, *variable);
	if (!message)
		return env.list ? env.list : mem_alloc(sizeof(*env.list));
	if (since_wall_ms != 0)
		clock_format_iso(since_wall_ms, since);
	add_alert_variable(&env, "ID", alert_kind_name(message->kind));
	add_alert_variable(&env, "PROBLEM", message->problem ? message->problem : "");
	add_alert_variable(&env, "STATE", message->resolved ? "resolved" : "firing");
	add_alert_variable(&env, "SEVERITY", health_name(message->health));
	add_alert_variable(&env, "DEPLOYMENT", message->deployment);
	add_alert_variable(&env, "SUBJECT", message->subject);
	add_alert_variable(&env, "ADDRESS", message->addr);
	add_alert_variable(&env, "TEXT", message->text);
	add_alert_variable(&env, "TODO", message->todo);
	add_alert_variable(&env, "SINCE", since);
	add_alert_variable(&env, "HELD_BACK", message->held);
	return env.list;
}

void alert_env_free(char **env)
{
	for (size_t i = 0; env[i]; i++)
		free(env[i]);
	free(env);
}
