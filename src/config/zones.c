#include "config/zones.h"

#include <stdlib.h>
#include <string.h>

#include "base/address_pattern.h"
#include "base/mem.h"
#include "base/text.h"

#define BLANKS " \t"

static bool add(struct zones *z, const char *name, size_t name_len, const char *pattern,
		struct buf *err)
{
	struct zone zone = {.profile = 0};

	if (!address_pattern_is_valid(pattern)) {
		char clean[80];

		text_clean(clean, sizeof(clean), pattern, strlen(pattern));
		buf_addf(
		    err,
		    "%s is not a network, address or host name (such as 10.1.0.0/16, 10.1.* or "
		    "*.example.com)",
		    clean);
		return false;
	}
	text_clean(zone.name, sizeof(zone.name), name, name_len);
	text_format(zone.pattern, sizeof(zone.pattern), "%s", pattern);
	*MEM_APPEND(z->items, z->count, z->cap) = zone;
	return true;
}

bool zones_add(struct zones *z, const char *value, struct buf *err)
{
	const char *equals = strchr(value, '=');
	size_t len = equals ? (size_t)(equals - value) : 0, before = z->count;
	char *patterns, *rest = NULL;
	bool ok = true;

	while (len > 0 && strchr(BLANKS, value[len - 1]))
		len--;
	if (len == 0 || len >= ZONE_NAME_BYTES) {
		buf_addf(err, "must be NAME=PATTERN, with a name of at most %d bytes",
			 ZONE_NAME_BYTES - 1);
		return false;
	}
	patterns = mem_strdup(equals + 1);
	for (char *p = strtok_r(patterns, "," BLANKS, &rest); ok && p;
	     p = strtok_r(NULL, "," BLANKS, &rest))
		ok = add(z, value, len, p, err);
	free(patterns);
	if (ok && z->count == before)
		buf_addstr(err, "must be NAME=PATTERN: there is no pattern");
	return err->len == 0;
}

void zones_done(struct zones *z)
{
	free(z->items);
	*z = (struct zones){.items = NULL};
}
