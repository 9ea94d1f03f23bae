#include "features/server_logs/log_bytes.h"

#define ZLIB_CONST
#include <errno.h>
#include <iconv.h>
#include <string.h>
#include <zlib.h>
#include <zstd.h>

#include "base/mem.h"
#include "base/textfile.h"

#define GZIP_MAGIC  "\x1f\x8b"
#define ZSTD_MAGIC  "\x28\xb5\x2f\xfd"
#define PZSTD_MAGIC "P*M\x18" /* a skippable frame */
#define GZIP_WINDOW (16 + MAX_WBITS)
/* A log line that is misread as UTF-16 yields more bytes than this without any ASCII. */
#define MISREAD_BYTES 60

struct log_bytes {
	log_part_fn *on_part;
	void *owner;
	enum log_bytes_state state;
	bool is_gzip, is_in_frame, is_after_cr, is_mixed;
	z_stream gzip;
	ZSTD_DStream *zstd;
	iconv_t utf16;          /* NULL without a byte-order mark */
	struct buf unconverted; /* the start of a character */
	size_t non_ascii;       /* the bytes of converted text since the last ASCII character */
	size_t magic_len, head_len, len;
	char magic[4], head[264]; /* the first bytes, before and after decompression */
	char line[LOG_LINE_MAX + 1];
	char inflated[65536];
};

struct log_bytes *log_bytes_new(log_part_fn *on_part, void *owner)
{
	struct log_bytes *b = mem_alloc(sizeof(*b));

	b->on_part = on_part;
	b->owner = owner;
	return b;
}

static void pass_on(struct log_bytes *b, bool ends_line)
{
	b->line[b->len] = '\0';
	b->is_mixed |= strncmp(b->line, GZIP_MAGIC, 2) == 0 || strncmp(b->line, ZSTD_MAGIC, 4) == 0;
	b->on_part(b->line, b->len, ends_line, b->owner);
	b->len = 0;
}

/* Skips the NULs that a power failure or logrotate's copytruncate leaves in a file. */
static void add_byte(struct log_bytes *b, char c)
{
	if (c == '\0')
		return;
	if (c != '\r' && c != '\n') {
		if (b->len == LOG_LINE_MAX)
			pass_on(b, false);
		b->line[b->len++] = c;
	} else if (c == '\r' || !b->is_after_cr) {
		pass_on(b, true);
	}
	b->is_after_cr = c == '\r';
}

static void check_head(struct log_bytes *b, const char *data, size_t len)
{
	static const struct {
		const char *magic;
		enum log_bytes_state state;
		unsigned offset;
	} kinds[] = {
	    {"ustar", BYTES_ARCHIVE, 257},
	    {"PK\3\4", BYTES_ARCHIVE, 0},
	    {"BZh", BYTES_ARCHIVE, 0},
	    {"\3757zXZ", BYTES_ARCHIVE, 0},
	    {"7z\xbc\xaf", BYTES_ARCHIVE, 0},
	    {"Rar!", BYTES_ARCHIVE, 0},
	    {"\4\"M\x18", BYTES_ARCHIVE, 0},
	    {GZIP_MAGIC, BYTES_ARCHIVE, 0},
	    {ZSTD_MAGIC, BYTES_ARCHIVE, 0},
	    {"LPKSHHRH", BYTES_JOURNAL, 0},
	    {"REDIS00", BYTES_DATA_FILE, 0},
	    {"VALKEY0", BYTES_DATA_FILE, 0},
	    {"*2\r\n$6\r\n", BYTES_DATA_FILE, 0},
	    {"#TS:", BYTES_DATA_FILE, 0},
	};

	for (size_t i = 0; i < len && b->head_len < sizeof(b->head); i++)
		b->head[b->head_len++] = data[i];
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (memcmp(b->head + kinds[i].offset, kinds[i].magic, strlen(kinds[i].magic)) == 0)
			b->state = kinds[i].state;
}

static void split(struct log_bytes *b, const char *data, size_t len)
{
	bool is_plain = !b->is_after_cr && !memchr(data, '\0', len) && !memchr(data, '\r', len);

	for (const char *end = data + len; data < end && b->state == BYTES_TEXT;) {
		const char *newline = is_plain ? memchr(data, '\n', (size_t)(end - data)) : NULL;

		if (newline && b->len + (size_t)(newline - data) <= LOG_LINE_MAX) {
			memcpy(b->line + b->len, data, (size_t)(newline - data));
			b->len += (size_t)(newline - data);
			data = newline + 1;
			pass_on(b, true);
		} else {
			while (data < (newline ? newline + 1 : end))
				add_byte(b, *data++);
		}
	}
}

static void add_converted(struct log_bytes *b, const char *text, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		b->non_ascii = (unsigned char)text[i] < 0x80 ? 0 : b->non_ascii + 1;
		b->is_mixed |= b->non_ascii > MISREAD_BYTES;
	}
	split(b, text, len);
}

static void add_utf16(struct log_bytes *b, const char *data, size_t len)
{
	char *from, text[4096];

	buf_add(&b->unconverted, data, len);
	from = b->unconverted.data;
	len = b->unconverted.len;
	for (int error = E2BIG; error == E2BIG || error == EILSEQ;) {
		char *to = text;
		size_t room = sizeof(text);

		error = iconv(b->utf16, &from, &len, &to, &room) == (size_t)-1 ? errno : 0;
		add_converted(b, text, sizeof(text) - room);
		if (error == EILSEQ) {
			split(b, TEXTFILE_REPLACEMENT, strlen(TEXTFILE_REPLACEMENT));
			from += 2;
			len -= 2;
		}
	}
	buf_consume(&b->unconverted, b->unconverted.len - len);
}

static void add_text(struct log_bytes *b, const char *data, size_t len)
{
	const char *utf16 = b->head_len == 0 ? textfile_utf16_name(data, len) : NULL;
	iconv_t converter = utf16 ? iconv_open("UTF-8", utf16) : (iconv_t)-1;

	if (converter != (iconv_t)-1)
		b->utf16 = converter;
	if (b->head_len < sizeof(b->head))
		check_head(b, data, len);
	(b->utf16 ? add_utf16 : split)(b, data, len);
}

static void add_gzip(struct log_bytes *b, const char *data, size_t len)
{
	z_stream *z = &b->gzip;

	z->next_in = (const Bytef *)data;
	z->avail_in = (uInt)len;
	/* zlib reads the trailer only after it has written all output. */
	while (z->avail_in > 0 && b->state == BYTES_TEXT) {
		int status;

		if (!b->is_in_frame)
			inflateReset(z); /* concatenated files */
		z->next_out = (Bytef *)b->inflated;
		z->avail_out = sizeof(b->inflated);
		status = inflate(z, Z_NO_FLUSH);
		b->is_in_frame = status != Z_STREAM_END;
		add_text(b, b->inflated, sizeof(b->inflated) - z->avail_out);
		if (status != Z_OK && status != Z_STREAM_END)
			b->state = BYTES_DAMAGED;
	}
}

/* libzstd consumes the last byte of a frame only after it has written all output. */
static void add_zstd(struct log_bytes *b, const char *data, size_t len)
{
	for (ZSTD_inBuffer in = {data, len, 0}; in.pos < len && b->state == BYTES_TEXT;) {
		ZSTD_outBuffer out = {b->inflated, sizeof(b->inflated), 0};
		size_t status = ZSTD_decompressStream(b->zstd, &out, &in);

		b->is_in_frame = status != 0;
		add_text(b, b->inflated, out.pos);
		if (ZSTD_isError(status))
			b->state = BYTES_DAMAGED;
	}
}

static void decode(struct log_bytes *b, const char *data, size_t len)
{
	(b->is_gzip ? add_gzip : b->zstd ? add_zstd : add_text)(b, data, len);
}

static void choose_decoder(struct log_bytes *b)
{
	if (memcmp(b->magic, GZIP_MAGIC, 2) == 0)
		b->is_gzip = inflateInit2(&b->gzip, GZIP_WINDOW) == Z_OK;
	else if (memcmp(b->magic, ZSTD_MAGIC, 4) == 0 || memcmp(b->magic, PZSTD_MAGIC, 4) == 0)
		b->zstd = ZSTD_createDStream();
	decode(b, b->magic, b->magic_len);
}

bool log_bytes_add(struct log_bytes *b, const char *data, size_t len)
{
	for (; len > 0 && b->magic_len < sizeof(b->magic); len--) {
		b->magic[b->magic_len++] = *data++;
		if (b->magic_len == sizeof(b->magic))
			choose_decoder(b);
	}
	if (len > 0)
		decode(b, data, len);
	return b->state == BYTES_TEXT;
}

enum log_bytes_state log_bytes_end(struct log_bytes *b)
{
	enum log_bytes_state state;

	if (b->magic_len < sizeof(b->magic))
		choose_decoder(b);
	state = b->state == BYTES_TEXT && b->is_in_frame ? BYTES_DAMAGED : b->state;
	if (b->len > 0 && state == BYTES_TEXT)
		pass_on(b, true);
	if (state == BYTES_TEXT && b->is_mixed)
		state = BYTES_MIXED;
	if (b->is_gzip)
		inflateEnd(&b->gzip);
	ZSTD_freeDStream(b->zstd);
	if (b->utf16)
		iconv_close(b->utf16);
	mem_wipe_free(b->unconverted.data, b->unconverted.cap);
	mem_wipe_free(b, sizeof(*b));
	return state;
}
