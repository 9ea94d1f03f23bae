#include "config/endpoint_setting.h"

#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "config/settings.h"

/* Returns the error, or NULL. */
static const char *parse(struct endpoint_spec *out, const char *text)
{
	const char *equals = strchr(text, '='), *addr = equals ? equals + 1 : text;
	size_t name_len = equals ? (size_t)(equals - text) : 0;

	if (strstr(text, "://") || strpbrk(addr, "@/"))
		return "must be [MASTER=]HOST:PORT, not a URI; the data nodes' password and TLS "
		       "settings are used";
	/* Without a port, the value of "password=..." in a connection string would pass for a
	 * host. */
	if (equals == text || strpbrk(addr, "=;") || !endpoint_parse(&out->addr, addr, 0) ||
	    out->addr.port == 0 || endpoint_is_mistyped(&out->addr))
		return "must be [MASTER=]HOST:PORT";
	if (name_len >= sizeof(out->master))
		return "the master's name is too long";
	text_clean(out->master, sizeof(out->master), text, name_len);
	return NULL;
}

bool endpoint_specs_add(struct endpoint_specs *list, const char *text, struct buf *err)
{
	struct endpoint_spec spec = {0};
	const char *error = parse(&spec, text);

	for (size_t i = 0; !error && i < list->count; i++) {
		if (!endpoint_equal(&list->items[i].addr, &spec.addr))
			continue;
		if (strcmp(list->items[i].master, spec.master) == 0)
			return true;
		error = "one address cannot belong to two masters";
	}
	if (error) {
		buf_addstr(err, error);
		return false;
	}
	if (list->count == ENDPOINT_SPECS_MAX) {
		buf_addf(err, "at most %d endpoints are possible", ENDPOINT_SPECS_MAX);
		return false;
	}
	*MEM_APPEND(list->items, list->count, list->cap) = spec;
	return true;
}

void endpoint_specs_print(const struct endpoint_specs *list, struct buf *out)
{
	char addr[ENDPOINT_TEXT_BYTES], text[WITH_ADDRESSES(1, MASTER_NAME_BYTES + 1)];

	for (size_t i = 0; i < list->count; i++) {
		const struct endpoint_spec *spec = &list->items[i];

		text_format(text, sizeof(text), "%s%s%s", spec->master, spec->master[0] ? "=" : "",
			    endpoint_format(&spec->addr, addr));
		settings_print_text("endpoint", text, out);
	}
}
