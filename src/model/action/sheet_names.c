/* Short names in dialogs and their confirmations. */
#include "model/action/sheet.h"

#include <string.h>

#include "base/string_map.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "model/short_names.h"

#define BRIEF_ADDRESS_BYTES 21 /* an IPv4 address with its port */

void sheet_shorten_confirmation(struct sheet *s, const struct model *m, uint32_t deployment_id)
{
	memcpy(s->confirm_short, s->confirm, sizeof(s->confirm_short));
	short_names_apply(&(struct short_names){m, deployment_id}, s->confirm_short,
			  sizeof(s->confirm_short));
}

const char *sheet_confirmation(const struct sheet *s)
{
	return s->confirm[0] && s->confirm_short[0] ? s->confirm_short : s->confirm;
}

bool sheet_accepts(const struct sheet *s, const char *typed)
{
	return typed[0] &&
	       (strcmp(typed, s->confirm) == 0 || strcmp(typed, sheet_confirmation(s)) == 0);
}

struct naming {
	struct sheet *sheet;
	struct short_names names;
	struct string_map *listed;
	enum { IN_HEADER, IN_SUMMARY, IN_DETAILS } place;
};

/* Short names are unique only within a deployment. */
static bool is_shared(const struct model *m, const char *name, bool of_host)
{
	return model_deployment_count(m) > 1 && !node_by_short_name(m, name, of_host);
}

/* Hosts and socket paths stay, because they may be arguments. An address also stays in the header
 * if it is brief, and its name could mean a server of another deployment. */
static const char *name_and_list(void *owner, const char *address)
{
	struct naming *n = owner;
	struct sheet *s = n->sheet;
	struct endpoint parsed;
	char stem[ENDPOINT_TEXT_BYTES];
	const char *name = short_name_at(&n->names, address);

	if (!name || strcmp(name, address) == 0 || !endpoint_parse(&parsed, address, 0) ||
	    parsed.port == 0)
		return node_name_at(n->names.model, n->names.deployment_id, address);
	if ((*string_map_put(&n->listed, address))++ > 0)
		return name;
	text_format(stem, sizeof(stem), "%.*s", (int)node_name_stem(name), name);
	bool is_evident = text_contains(address, stem);
	bool is_brief = is_evident && strlen(address) <= BRIEF_ADDRESS_BYTES;
	bool is_ambiguous = n->place != IN_DETAILS && is_shared(n->names.model, name, false);

	if ((is_ambiguous && is_brief && n->place == IN_HEADER) || s->line_count == SHEET_LINES_MAX)
		return NULL;
	s->has_ambiguous_name |= is_ambiguous;
	if (is_brief || n->place == IN_DETAILS)
		sheet_line_add(s, HEALTH_OK, "address", "%s is %s", name, address);
	else
		sheet_line_add(s, HEALTH_OK, "", "%s%s%s", is_evident ? "" : name,
			       is_evident ? "" : " is ", address);
	s->lines[s->line_count - 1].kind = SHEET_ADDRESS;
	return name;
}

/* A title may name a host. */
static const char *name_and_list_host(void *owner, const char *host)
{
	struct naming *n = owner;
	const char *name = short_name_at(&n->names, host);
	char address[ENDPOINT_TEXT_BYTES];

	if (name && n->sheet->line_count < SHEET_LINES_MAX && strcmp(host, name) != 0 &&
	    host_name_to_address(n->names.model, n->names.deployment_id, name, address) ==
		address &&
	    (*string_map_put(&n->listed, host))++ == 0) {
		sheet_line_add(n->sheet, HEALTH_OK, "", "%s is %s", name, host);
		n->sheet->lines[n->sheet->line_count - 1].kind = SHEET_ADDRESS;
		n->sheet->has_ambiguous_name |= is_shared(n->names.model, name, true);
	}
	return name;
}

#define SHORTEN(text) addresses_replace(name_and_list, &n, text, sizeof(text))

void sheet_use_short_names(struct sheet *s, const struct model *m, uint32_t deployment_id)
{
	struct naming n = {.sheet = s, .names = {m, deployment_id}, .place = IN_HEADER};
	size_t count = s->line_count;

	if (!m)
		return;
	SHORTEN(s->summary.from);
	SHORTEN(s->summary.to);
	n.place = IN_SUMMARY;
	SHORTEN(s->title);
	addresses_replace(name_and_list_host, &n, s->title, sizeof(s->title));
	SHORTEN(s->outcome);
	for (size_t i = 0; i < SUMMARY_ROWS; i++)
		SHORTEN(s->summary.rows[i].text);
	for (size_t i = 0; i < s->summary.result_count; i++)
		SHORTEN(s->summary.results[i].text);
	SHORTEN(s->summary.verdict);
	n.place = s->is_check ? IN_SUMMARY : IN_DETAILS;
	for (size_t i = 0; i < count; i++)
		if (s->lines[i].look != LOOK_COMMAND)
			SHORTEN(s->lines[i].text);
	SHORTEN(s->target);
	string_map_free(n.listed);
}
