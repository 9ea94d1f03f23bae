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
	bool is_identified; /* an address is shown without Ctrl-O */
};

/* Short names are unique only within a deployment. */
static bool is_shared(const struct naming *n, const char *name, bool of_host)
{
	const struct model *m = n->names.model;

	return model_deployment_count(m) > 1 && !node_by_short_name(m, name, of_host);
}

/* One address settles which deployment a change concerns. */
static bool needs_identity(const struct naming *n, const char *name, bool of_host)
{
	return !n->is_identified && !n->sheet->is_check && is_shared(n, name, of_host);
}

static void add_identity(struct naming *n, const char *name, const char *address)
{
	sheet_line_add(n->sheet, HEALTH_OK, "address", "%s is %s", name, address);
	n->sheet->lines[n->sheet->line_count - 1].kind = SHEET_IDENTITY;
	n->is_identified = true;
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

	if (s->line_count == SHEET_LINES_MAX)
		return NULL;
	if (is_brief && n->place == IN_HEADER && is_shared(n, name, false)) {
		n->is_identified = true;
		return NULL;
	}
	if (needs_identity(n, name, false)) {
		add_identity(n, name, address);
		return name;
	}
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

	if (!name || n->sheet->line_count == SHEET_LINES_MAX || strcmp(host, name) == 0 ||
	    (*string_map_put(&n->listed, host))++ > 0)
		return name;
	if (needs_identity(n, name, true)) {
		add_identity(n, name, host);
	} else if (host_name_to_address(n->names.model, n->names.deployment_id, name, address) ==
		   address) {
		sheet_line_add(n->sheet, HEALTH_OK, "", "%s is %s", name, host);
		n->sheet->lines[n->sheet->line_count - 1].kind = SHEET_ADDRESS;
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
