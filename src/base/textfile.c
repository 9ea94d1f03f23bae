#include "config.h"

#include "base/textfile.h"

#include <iconv.h>
#include <langinfo.h>
#include <stdint.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"

enum encoding { BYTES, UTF16_LITTLE, UTF16_BIG };

static unsigned unit_at(const unsigned char *s, enum encoding encoding)
{
	return encoding == UTF16_LITTLE ? s[0] | (unsigned)s[1] << 8 : s[1] | (unsigned)s[0] << 8;
}

/* Without a mark: the first lines of what is read here are ASCII, so every other byte is 0. */
static enum encoding guess(const unsigned char *s, size_t len)
{
	if (len < 2 || len % 2 != 0 || (s[0] == 0) == (s[1] == 0))
		return BYTES;
	for (size_t i = 0; i < len && i < 64; i += 2)
		if ((s[i] == 0) != (s[0] == 0) || (s[i + 1] == 0) != (s[1] == 0))
			return BYTES;
	return s[0] == 0 ? UTF16_BIG : UTF16_LITTLE;
}

static enum encoding find_encoding(const unsigned char *s, size_t len, size_t *mark)
{
	*mark = 2;
	if (len >= 2 && s[0] == 0xff && s[1] == 0xfe)
		return UTF16_LITTLE;
	if (len >= 2 && s[0] == 0xfe && s[1] == 0xff)
		return UTF16_BIG;
	*mark = len >= 3 && memcmp(s, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
	return *mark != 0 ? BYTES : guess(s, len);
}

static size_t put_utf8(char *out, uint32_t code)
{
	size_t len = code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
	static const unsigned leads[] = {0, 0, 0xc0, 0xe0, 0xf0};

	for (size_t i = len; i-- > 1; code >>= 6)
		out[i] = (char)(0x80 | (code & 0x3f));
	out[0] = (char)(leads[len] | code);
	return len;
}

/* By hand: iconv would leave copies of a password in memory. The bytes written, or -1. */
static ptrdiff_t utf16_to_utf8(const unsigned char *s, size_t len, enum encoding encoding,
			       char *out)
{
	size_t used = 0;

	if (len % 2 != 0)
		return -1;
	for (size_t i = 0; i < len; i += 2) {
		uint32_t code = unit_at(s + i, encoding), low;

		if (code >= 0xd800 && code < 0xe000) {
			low = i + 2 < len ? unit_at(s + i + 2, encoding) : 0;
			if (code >= 0xdc00 || low < 0xdc00 || low >= 0xe000)
				return -1;
			code = 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
			i += 2;
		}
		used += put_utf8(out + used, code);
	}
	return (ptrdiff_t)used;
}

/* "\r\n", "\r" and "\n" are one newline each; so is what a transfer made of the first, "\r\r\n". */
static size_t unify_lines(char *s, size_t len)
{
	size_t used = 0;

	for (size_t i = 0; i < len; i++) {
		size_t returns = i;

		while (returns < len && s[returns] == '\r')
			returns++;
		if (returns > i && returns < len && s[returns] == '\n')
			i = returns;
		s[used++] = s[i] == '\r' ? '\n' : s[i];
	}
	return used;
}

bool textfile_decode(const char *data, size_t len, struct buf *out, struct buf *err)
{
	const unsigned char *s = (const unsigned char *)data;
	size_t mark, room = len + len / 2 + 1;
	enum encoding encoding = find_encoding(s, len, &mark);
	ptrdiff_t got = (ptrdiff_t)(len - mark);

	out->data = mem_grow(out->data, &out->cap, out->len + room, 1);
	if (encoding != BYTES)
		got = utf16_to_utf8(s + mark, len - mark, encoding, out->data + out->len);
	else if (got > 0)
		memcpy(out->data + out->len, data + mark, (size_t)got);
	if (got < 0)
		buf_addstr(err, "is damaged UTF-16: save it as UTF-8");
	else
		out->len += unify_lines(out->data + out->len, (size_t)got);
	out->data[out->len] = '\0';
	return got >= 0;
}

/* In the languages of Latin-1 a letter of its upper half stands alone; two in a row are of some
 * other code page, or of UTF-8 that was damaged elsewhere. */
static bool is_western(const char *text)
{
	for (; *text; text++)
		if ((text[0] & 0x80) && (text[1] & 0x80))
			return false;
	return true;
}

static bool is_utf8(const char *text)
{
	while (*text) {
		const char *at = text;

		/* U+FFFD itself takes three bytes. */
		if (text_next(&text) == 0xfffd && text - at == 1)
			return false;
	}
	return true;
}

/* NULL: nobody can know. */
static const char *find_page(const char *text)
{
	/* ASCII has two more names: glibc's and that of the BSDs. */
	static const char *const TELL_NOTHING[] = {"UTF-8", "ASCII", "ANSI_X3.4-1968", "US-ASCII"};
	const char *page = nl_langinfo(CODESET);

	for (size_t i = 0; i < sizeof(TELL_NOTHING) / sizeof(*TELL_NOTHING); i++)
		if (strcmp(page, TELL_NOTHING[i]) == 0)
			return is_western(text) ? "WINDOWS-1252" : NULL;
	return page;
}

bool textfile_to_utf8(const char *text, struct buf *out)
{
	const char *page;
	char *in = (char *)text, block[256];
	size_t left = strlen(text), before = left + 1;
	iconv_t converter;

	if (is_utf8(text)) {
		buf_addstr(out, text);
		return true;
	}
	page = find_page(text);
	converter = page ? iconv_open("UTF-8", page) : (iconv_t)-1;
	if (converter == (iconv_t)-1)
		return false;
	while (left > 0 && left < before) {
		char *to = block;
		size_t room = sizeof(block);

		before = left;
		iconv(converter, &in, &left, &to, &room);
		buf_add(out, block, sizeof(block) - room);
	}
	iconv_close(converter);
	return left == 0;
}

size_t textfile_space_len(const char *s, size_t len)
{
	static const char *const wide[] = {"\xc2\xa0", "\xe2\x80\x87", "\xe2\x80\xaf",
					   "\xef\xbb\xbf"};

	if (len > 0 && strchr(" \t\v\f\r", *s) && *s)
		return 1;
	for (size_t i = 0; i < sizeof(wide) / sizeof(*wide); i++)
		if (len >= strlen(wide[i]) && memcmp(s, wide[i], strlen(wide[i])) == 0)
			return strlen(wide[i]);
	return 0;
}
