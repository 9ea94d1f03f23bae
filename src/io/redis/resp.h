/* Encodes commands and values in RESP, the protocol of Redis. */
#ifndef REDIS_RESP_H
#define REDIS_RESP_H

#include <stdint.h>

#include "base/buf.h"
#include "base/number.h"

#define RESP_HEADER_BYTES (NUMBER_BYTES + 4)

/* Formats a line such as "*3\r\n", "$-1\r\n" or ":42\r\n", without a NUL. Returns its length. */
size_t resp_format_header(char line[RESP_HEADER_BYTES], char type, int64_t number);
void resp_add_header(struct buf *out, char type, int64_t number);
void resp_add_bulk(struct buf *out, const char *data, size_t len);
/* Grows the buffer first, so that no copy of a password in `argv` remains in freed memory. */
void resp_add_command(struct buf *out, int argc, const char *const *argv);

#define RESP_ADD_COMMAND(out, ...)                                                                 \
	resp_add_command(out, (int)(sizeof((const char *[]){__VA_ARGS__}) / sizeof(const char *)), \
			 (const char *[]){__VA_ARGS__})

#endif
