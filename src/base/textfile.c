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

/* Detects UTF-16 without a byte-order mark: the files start with ASCII, so every other byte is
 * 0. */
static enum encoding guess_encoding(const unsigned char *s, size_t len)
{
	if (len < 2 || len % 2 != 0 || (s[0] == 0) == (s[1] == 0))
		return BYTES;
	for (size_t i = 0; i < len && i < 64; i += 2)
		if ((s[i] == 0) != (s[0] == 0) || (s[i + 1] == 0) != (s[1] == 0))
			return BYTES;
	return s[0] == 0 ? UTF16_BIG : UTF16_LITTLE;
}

static enum encoding find_encoding(const unsigned char *s, size_t len, size_t *bom_len)
{
	*bom_len = 2;
	if (len >= 2 && s[0] == 0xff && s[1] == 0xfe)
		return UTF16_LITTLE;
	if (len >= 2 && s[0] == 0xfe && s[1] == 0xff)
		return UTF16_BIG;
	*bom_len = len >= 3 && memcmp(s, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
	return *bom_len != 0 ? BYTES : guess_encoding(s, len);
}

/* Returns the bytes written, or -1. Avoids iconv, which would leave copies of passwords in
 * memory. */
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
		used += text_encode(out + used, code);
	}
	return (ptrdiff_t)used;
}

/* Converts "\r\n", "\r" and the doubly converted "\r\r\n" to "\n". Returns the new length. */
static size_t normalize_newlines(char *s, size_t len)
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
	size_t bom_len, room = len + len / 2 + 1;
	enum encoding encoding = find_encoding(s, len, &bom_len);
	ptrdiff_t got = (ptrdiff_t)(len - bom_len);

	out->data = mem_grow(out->data, &out->cap, out->len + room, 1);
	if (encoding != BYTES)
		got = utf16_to_utf8(s + bom_len, len - bom_len, encoding, out->data + out->len);
	else if (got > 0)
		memcpy(out->data + out->len, data + bom_len, (size_t)got);
	if (got < 0)
		buf_addstr(err, "is damaged UTF-16: save it as UTF-8");
	else
		out->len += normalize_newlines(out->data + out->len, (size_t)got);
	out->data[out->len] = '\0';
	return got >= 0;
}

/* True if the text looks like Latin-1, where non-ASCII letters are rarely adjacent. Two in a row
 * suggest another code page or damaged UTF-8. */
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

		/* A literal U+FFFD has three bytes; one byte means a decoding error. */
		if (text_next(&text) == 0xfffd && text - at == 1)
			return false;
	}
	return true;
}

/* Returns the name of the text's probable encoding, or NULL if it cannot be guessed. */
static const char *guess_code_page(const char *text)
{
	/* The last two are the names of ASCII in glibc and the BSDs. */
	static const char *const GENERIC_CHARSETS[] = {"UTF-8", "ASCII", "ANSI_X3.4-1968",
						       "US-ASCII"};
	const char *page = nl_langinfo(CODESET);

	for (size_t i = 0; i < sizeof(GENERIC_CHARSETS) / sizeof(*GENERIC_CHARSETS); i++)
		if (strcmp(page, GENERIC_CHARSETS[i]) == 0)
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
	page = guess_code_page(text);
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
