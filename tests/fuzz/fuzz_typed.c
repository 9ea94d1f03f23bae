/* Fuzzes the decoding of text files in any encoding, and the parser of configuration values. */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "base/textfile.h"
#include "config/configvalue.h"
#include "fuzz.h"

void fuzz_textfile(const uint8_t *data, size_t size)
{
	char *text = fuzz_copy(data, size), *shown;
	struct buf out = BUF_INIT, again = BUF_INIT, err = BUF_INIT;
	bool ok = textfile_decode(text, size, &out, &err);

	FUZZ_ASSERT(ok == (err.len == 0));
	FUZZ_ASSERT(out.len <= size + size / 2 && buf_str(&out)[out.len] == '\0');
	FUZZ_ASSERT(!ok || !memchr(out.data, '\r', out.len));
	shown = fuzz_string(data, size);
	ok = textfile_add_utf8(shown, &again);
	FUZZ_ASSERT(ok == (strcmp(shown, buf_str(&again)) == 0));
	buf_reset(&out);
	FUZZ_ASSERT(textfile_add_utf8(buf_str(&again), &out));
	free(shown);
	free(text);
	buf_free(&out);
	buf_free(&again);
	buf_free(&err);
}

/* A printed value must parse back to the same value. */
static void check_printed(const char *value)
{
	struct buf printed = BUF_INIT, read = BUF_INIT, err = BUF_INIT;

	config_value_print(value, &printed);
	if (!strchr(value, '"') || !strchr(value, '\'')) {
		FUZZ_ASSERT(config_value(VALUE_TEXT, printed.data, printed.len, &read, &err));
		FUZZ_ASSERT(strcmp(buf_str(&read), value) == 0);
	}
	buf_free(&printed);
	buf_free(&read);
	buf_free(&err);
}

/* The first byte is the kind. */
void fuzz_value(const uint8_t *data, size_t size)
{
	struct buf out = BUF_INIT, err = BUF_INIT;
	enum value_kind kind = (enum value_kind)(size ? data[0] % 5 : 0);
	size_t len = size ? size - 1 : 0;
	char *text = fuzz_copy(data + (size > 0), len);
	bool ok = config_value(kind, text, len, &out, &err);

	FUZZ_ASSERT((ok || err.len > 0) && out.len <= len);
	FUZZ_CLEAN_TEXT(buf_str(&err));
	if (ok && kind == VALUE_TEXT)
		check_printed(buf_str(&out));
	free(text);
	buf_free(&out);
	buf_free(&err);
}
