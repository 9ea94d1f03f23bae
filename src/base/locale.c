#include "config.h"

#include "base/locale.h"

#include <langinfo.h>
#include <locale.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* Of the variables that say the character set the first that is not empty counts. */
static const char *charset_asked_for(void)
{
	static const char *const VARIABLES[] = {"LC_ALL", "LC_CTYPE", "LANG"};

	for (size_t i = 0; i < sizeof(VARIABLES) / sizeof(*VARIABLES); i++) {
		const char *name = getenv(VARIABLES[i]);

		if (name && name[0])
			return strchr(name, '.') ? strchr(name, '.') + 1 : "";
	}
	return "";
}

/* "en_US.UTF-8", "ca_ES.utf8@valencia" */
static bool is_utf8(const char *charset)
{
	size_t len = strcspn(charset, "@");

	return (len == 5 && strncasecmp(charset, "UTF-8", len) == 0) ||
	       (len == 4 && strncasecmp(charset, "utf8", len) == 0);
}

static void use_any_utf8(void)
{
	static const char *const NAMES[] = {"C.UTF-8", "en_US.UTF-8", "UTF-8"};

	for (size_t i = 0; i < sizeof(NAMES) / sizeof(*NAMES); i++)
		if (setlocale(LC_CTYPE, NAMES[i]))
			return;
}

/* To musl each name is one of UTF-8, also that of a terminal that shows another character set. */
static bool is_misread(const char *charset)
{
	return charset[0] && !is_utf8(charset) && strcmp(nl_langinfo(CODESET), "UTF-8") == 0;
}

void locale_init(void)
{
	const char *charset = charset_asked_for();

	/* One category that is not there, and all of them stay as they were. */
	if (!setlocale(LC_ALL, "") && !setlocale(LC_CTYPE, "") && is_utf8(charset))
		use_any_utf8();
	else if (is_misread(charset))
		setlocale(LC_CTYPE, "C");
	setlocale(LC_NUMERIC, "C");
}
