#include "base/textfile.h"

#include <iconv.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"

#define UTF8_MARK "\xef\xbb\xbf"

const char *textfile_utf16_name(const char *data, size_t len)
{
	if (len >= 2 && memcmp(data, "\xff\xfe", 2) == 0)
		return "UTF-16LE";
	if (len >= 2 && memcmp(data, "\xfe\xff", 2) == 0)
		return "UTF-16BE";
	return NULL;
}

bool textfile_convert(const char *encoding, const char *data, size_t len, struct buf *out)
{
	iconv_t converter = iconv_open("UTF-8", encoding);
	size_t room = 3 * len;
	char *from = (char *)data, *to;
	bool ok;

	if (converter == (iconv_t)-1)
		return false;
	out->data = mem_grow(out->data, &out->cap, out->len + room + 1, 1);
	to = out->data + out->len;
	ok = iconv(converter, &from, &len, &to, &room) != (size_t)-1;
	iconv_close(converter);
	*to = '\0';
	out->len = (size_t)(to - out->data);
	return ok;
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
	const char *utf16 = textfile_utf16_name(data, len);
	size_t mark = len >= 3 && memcmp(data, UTF8_MARK, 3) == 0 ? 3 : 0;

	if (!utf16) {
		buf_add(out, data + mark, len - mark);
	} else if (!textfile_convert(utf16, data + 2, len - 2, out)) {
		buf_addstr(err, "is damaged UTF-16: save it as UTF-8");
		return false;
	}
	out->len = normalize_newlines(out->data, out->len);
	out->data[out->len] = '\0';
	return true;
}

bool textfile_add_utf8(const char *text, struct buf *out)
{
	bool is_valid = true;

	for (const char *at = text; *at; at = text) {
		/* A literal U+FFFD has three bytes; one byte means a decoding error. */
		if (text_next(&text) == 0xfffd && text - at == 1) {
			buf_addstr(out, TEXTFILE_REPLACEMENT);
			is_valid = false;
		} else {
			buf_add(out, at, (size_t)(text - at));
		}
	}
	return is_valid;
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

size_t textfile_plain_spaces(char *text)
{
	size_t len = strlen(text), used = 0;

	for (size_t i = 0; i < len;) {
		size_t space_bytes = textfile_space_len(text + i, len - i);

		if (space_bytes > 1) {
			text[used++] = ' ';
			i += space_bytes;
		} else {
			text[used++] = text[i++];
		}
	}
	text[used] = '\0';
	return used;
}

bool textfile_decode_words(const char *data, size_t len, struct buf *out, struct buf *err)
{
	if (!textfile_decode(data, len, out, err))
		return false;
	if (strlen(out->data) != out->len) {
		buf_addstr(err, TEXTFILE_HAS_NUL);
		return false;
	}
	out->len = textfile_plain_spaces(out->data);
	return true;
}
