#include "base/locale.h"

#include <langinfo.h>
#include <locale.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* Returns the character set named by the first locale variable that is not empty. */
static const char *requested_charset(void)
{
	static const char *const VARIABLES[] = {"LC_ALL", "LC_CTYPE", "LANG"};

	for (size_t i = 0; i < sizeof(VARIABLES) / sizeof(*VARIABLES); i++) {
		const char *name = getenv(VARIABLES[i]);

		if (name && name[0])
			return strchr(name, '.') ? strchr(name, '.') + 1 : "";
	}
	return "";
}

/* Accepts the suffixes of locale names such as "en_US.UTF-8" and "ca_ES.utf8@valencia". */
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

/* musl treats every locale as UTF-8, even if the name specifies another character set. */
static bool is_mistaken_for_utf8(const char *charset)
{
	return charset[0] && !is_utf8(charset) && strcmp(nl_langinfo(CODESET), "UTF-8") == 0;
}

void locale_init(void)
{
	const char *charset = requested_charset();

	/* setlocale(LC_ALL) changes nothing if any category is missing, so also try LC_CTYPE. */
	if (!setlocale(LC_ALL, "") && !setlocale(LC_CTYPE, "") && is_utf8(charset))
		use_any_utf8();
	else if (is_mistaken_for_utf8(charset))
		setlocale(LC_CTYPE, "C");
	setlocale(LC_NUMERIC, "C");
}
