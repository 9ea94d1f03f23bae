#include "config.h"

#include "io/logs/log_bytes.h"

#define ZLIB_CONST
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "base/mem.h"

#define GZIP_FIRST_BYTE 0x1f
#define GZIP_WINDOW     (16 + MAX_WBITS)

struct log_bytes {
	log_line_fn *on_line;
	void *owner;
	bool has_begun, is_gzip;
	z_stream gzip;
	int gzip_status;
	size_t len; /* above LOG_LINE_MAX: the line is too long */
	char line[LOG_LINE_MAX + 1];
	char inflated[65536];
};

struct log_bytes *log_bytes_new(log_line_fn *on_line, void *owner)
{
	struct log_bytes *b = mem_alloc(sizeof(*b));

	b->on_line = on_line;
	b->owner = owner;
	return b;
}

/* Leaves out NUL bytes. This decodes ASCII in UTF-16, and skips the holes that a power failure or
 * logrotate's copytruncate leaves in a file. */
static void append(struct log_bytes *b, const char *data, size_t len)
{
	if (b->len + len <= LOG_LINE_MAX && !memchr(data, '\0', len)) {
		memcpy(b->line + b->len, data, len);
		b->len += len;
		return;
	}
	for (size_t i = 0; i < len && b->len <= LOG_LINE_MAX; i++)
		if (data[i])
			b->line[b->len++] = data[i];
}

static void end_line(struct log_bytes *b)
{
	size_t len = b->len > LOG_LINE_MAX ? 0 : b->len;

	b->line[len] = '\0';
	b->len = 0;
	b->on_line(b->line, len, b->owner);
}

static void split(struct log_bytes *b, const char *data, size_t len)
{
	const char *end = data + len, *newline;

	for (; (newline = memchr(data, '\n', (size_t)(end - data))); data = newline + 1) {
		append(b, data, (size_t)(newline - data));
		end_line(b);
	}
	append(b, data, (size_t)(end - data));
}

static void decompress(struct log_bytes *b, const char *data, size_t len)
{
	z_stream *z = &b->gzip;

	z->next_in = (const Bytef *)data;
	z->avail_in = (uInt)len;
	/* zlib reads the trailer only after it has written all output. */
	while (z->avail_in > 0 && (b->gzip_status == Z_OK || b->gzip_status == Z_STREAM_END)) {
		if (b->gzip_status == Z_STREAM_END)
			inflateReset(z); /* concatenated files */
		z->next_out = (Bytef *)b->inflated;
		z->avail_out = sizeof(b->inflated);
		b->gzip_status = inflate(z, Z_NO_FLUSH);
		split(b, b->inflated, sizeof(b->inflated) - z->avail_out);
	}
}

void log_bytes_add(struct log_bytes *b, const char *data, size_t len)
{
	if (len == 0)
		return;
	if (!b->has_begun && data[0] == GZIP_FIRST_BYTE) {
		b->is_gzip = true;
		b->gzip_status = inflateInit2(&b->gzip, GZIP_WINDOW);
	}
	b->has_begun = true;
	if (b->is_gzip)
		decompress(b, data, len);
	else
		split(b, data, len);
}

bool log_bytes_end(struct log_bytes *b)
{
	bool is_whole = !b->is_gzip || b->gzip_status == Z_STREAM_END;

	if (b->len > 0 && is_whole)
		end_line(b);
	if (b->is_gzip)
		inflateEnd(&b->gzip);
	mem_wipe_free(b, sizeof(*b));
	return is_whole;
}
