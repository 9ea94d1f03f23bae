/* Compares and encodes the binary-safe arguments of commands. */
#ifndef LOST_WRITES_COMMAND_WORDS_H
#define LOST_WRITES_COMMAND_WORDS_H

#include <string.h>
#include <strings.h>

#include "base/buf.h"
#include "base/number.h"
#include "features/lost_writes/write_buffer.h"
#include "io/redis/resp.h"

/* True if the argument equals `name`, ignoring case. */
static inline bool arg_is(const struct command_arg *w, const char *name)
{
	return w->len == strlen(name) && strncasecmp(w->data, name, w->len) == 0;
}

static inline struct command_arg arg_of(const char *text)
{
	return (struct command_arg){text, strlen(text)};
}

/* True if the write is a module's command. Such a name contains a dot, as in JSON.SET. */
static inline bool is_module_command(const struct buffered_write *w)
{
	return memchr(w->argv[0].data, '.', w->argv[0].len) != NULL;
}

/* Appends a command in RESP. */
static inline void command_encode(struct buf *out, size_t argc, const struct command_arg *argv)
{
	resp_add_header(out, '*', (int64_t)argc);
	for (size_t i = 0; i < argc; i++)
		resp_add_bulk(out, argv[i].data, argv[i].len);
}

#endif
