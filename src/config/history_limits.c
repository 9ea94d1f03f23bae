#include "config/history_limits.h"

#include <string.h>
#include <strings.h>

#include "base/number.h"

#define MIN_BYTES (1024 * 1024)
#define MIN_MS    60000
#define HOUR_MS   INT64_C(3600000)

static const struct unit {
	const char *name;
	int64_t ms, bytes; /* exactly one is non-zero */
} units[] = {
    {"K", 0, 1 << 10},     {"KB", 0, 1 << 10}, {"M", 0, 1 << 20},     {"MB", 0, 1 << 20},
    {"G", 0, 1 << 30},     {"GB", 0, 1 << 30}, {"min", 60000, 0},     {"h", 3600000, 0},
    {"hours", 3600000, 0}, {"d", 86400000, 0}, {"days", 86400000, 0},
};

static const struct unit *unit_of(const char *name)
{
	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++)
		if (strcasecmp(units[i].name, name) == 0)
			return &units[i];
	return NULL;
}

/* Parses one size or duration into *out. Returns its unit, or NULL if the text is invalid. */
static const struct unit *parse_limit(const char *text, struct history_limits *out)
{
	size_t digits = strspn(text, "0123456789");
	const struct unit *u = unit_of(text + digits + strspn(text + digits, " "));
	int64_t count;

	/* A lowercase "m" is rejected: it could mean minutes or megabytes. */
	if (!u || text[strlen(text) - 1] == 'm' || !number_parse(text, digits, 1, 1000000, &count))
		return NULL;
	if (u->ms != 0)
		out->ms = count * u->ms;
	else
		out->bytes = count * u->bytes;
	return out->ms >= MIN_MS && out->bytes >= MIN_BYTES ? u : NULL;
}

/* Parses one limit, or a duration and a size such as "7d, 2G". */
static bool parse_limits(const char *text, struct history_limits *out)
{
	const char *comma = strchr(text, ',');
	const struct unit *a, *b;
	char first[32];

	if (!comma)
		return parse_limit(text, out) != NULL;
	if ((size_t)(comma - text) >= sizeof(first))
		return false;
	memcpy(first, text, (size_t)(comma - text));
	first[comma - text] = '\0';
	a = parse_limit(first, out);
	b = parse_limit(comma + 1 + strspn(comma + 1, " "), out);
	return a && b && (a->ms != 0) != (b->ms != 0);
}

static const struct history_limits interactive_defaults = {.bytes = 256 << 20, .ms = 24 * HOUR_MS},
				   service_defaults = {.bytes = 1 << 30, .ms = 7 * 24 * HOUR_MS};

bool history_limits_parse(const char *text, bool is_service, struct history_limits *out,
			  struct buf *err)
{
	size_t len = text ? strlen(text) : 0;

	*out = is_service ? service_defaults : interactive_defaults;
	if (len == 0 || strcasecmp(text, "yes") == 0)
		return true;
	if (strcasecmp(text, "no") == 0) {
		out->off = true;
		return true;
	}
	if (parse_limits(text, out))
		return true;
	buf_addstr(
	    err,
	    "must be no, a size from 1M on (256M, 2G), a time (90min, 24h, 7d) or both (7d, 2G)");
	return false;
}
