/* A server module named "tiny" with one replicated command, TINY.TOUCH. It needs no header of the server. */
#include <stddef.h>

typedef int command_fn(void *ctx, void **argv, int argc);

static int (*replicate)(void *ctx);
static int (*reply)(void *ctx, long long value);

static int touch(void *ctx, void **argv, int argc)
{
	(void)argv, (void)argc;
	replicate(ctx);
	return reply(ctx, 1);
}

command_fn RedisModule_OnLoad;

int RedisModule_OnLoad(void *ctx, void **argv, int argc)
{
	int (*get_api)(const char *, void *) = *(int (**)(const char *, void *))ctx;
	void (*set_name)(void *, const char *, int, int) = NULL;
	int (*create)(void *, const char *, command_fn *, const char *, int, int, int) = NULL;

	(void)argv, (void)argc;
	get_api("RedisModule_SetModuleAttribs", &set_name);
	get_api("RedisModule_CreateCommand", &create);
	get_api("RedisModule_ReplicateVerbatim", &replicate);
	get_api("RedisModule_ReplyWithLongLong", &reply);
	set_name(ctx, "tiny", 3, 1);
	return create(ctx, "tiny.touch", touch, "write", 0, 0, 0);
}
