#include "config.h"

#include "app/alert/alert_env.h"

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

/* --- what is redoubt's own ----------------------------------------------------------------------- */

/* "NAME=value" of that name. */
static bool is(const char *variable, const char *name)
{
	size_t len = name ? strlen(name) : 0;

	return len > 0 && strncmp(variable, name, len) == 0 && variable[len] == '=';
}

static bool is_password_of(const char *variable, const struct settings *s)
{
	bool found = is(variable, s->pass_env) || is(variable, s->sentinel_pass_env);

	for (size_t i = 0; !found && i < s->master_count; i++)
		found = is(variable, s->masters[i].pass_env);
	return found;
}

static bool is_own(const char *variable, const struct options *o)
{
	bool own = is(variable, "REDISCLI_AUTH") || strncmp(variable, "REDOUBT_", 8) == 0 ||
		   is_password_of(variable, &o->cli);

	for (size_t i = 0; !own && i < o->config.deployment_count; i++)
		own = is_password_of(variable, &o->config.deployments[i]);
	return own;
}

/* --- the message --------------------------------------------------------------------------------- */

/* Clean where it came in, and once more: a mail or a chat may act on what a terminal would. */
static void say(struct env *env, const char *name, const char *value)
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
		if (!is_own(*variable, o))
			add(&env, *variable);
	if (since_wall_ms != 0)
		clock_format_iso(since_wall_ms, since);
	say(&env, "ID", alert_kind_name(message->kind));
	say(&env, "STATE", message->resolved ? "resolved" : "firing");
	say(&env, "SEVERITY", health_name(message->health));
	say(&env, "DEPLOYMENT", message->deployment);
	say(&env, "SUBJECT", message->subject);
	say(&env, "ADDRESS", message->addr);
	say(&env, "TEXT", message->text);
	say(&env, "TODO", message->todo);
	say(&env, "SINCE", since);
	say(&env, "HELD_BACK", message->held);
	return env.list;
}

void alert_env_free(char **env)
{
	for (size_t i = 0; env[i]; i++)
		free(env[i]);
	free(env);
}
