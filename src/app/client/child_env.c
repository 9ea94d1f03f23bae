#include "app/client/child_env.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

extern char **environ;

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

char **child_env_add(char **env, const char *variable)
{
	size_t count = 0;

	while (env[count])
		count++;
	env = mem_realloc(env, (count + 2) * sizeof(*env));
	env[count] = mem_strdup(variable);
	env[count + 1] = NULL;
	return env;
}

char **child_env_new(const struct options *o)
{
	char **env = mem_alloc(sizeof(*env));

	for (char **variable = environ; *variable; variable++)
		if (!is_private_variable(*variable, o))
			env = child_env_add(env, *variable);
	return env;
}

void child_env_free(char **env)
{
	for (size_t i = 0; env[i]; i++)
		free(env[i]);
	free(env);
}
