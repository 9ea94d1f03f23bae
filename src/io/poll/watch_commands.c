/* Asks a server about the commands in its CLIENT LIST that redoubt does not know. */
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "io/redis/client_list_parse.h"
#include "model/clients/clients.h"

#define DENIED_RETRY_MS 600000 /* each denial adds to the server's ACL LOG */

static bool contains(const struct span *names, size_t count, struct span name)
{
	for (size_t i = 0; i < count; i++)
		if (names[i].len == name.len && memcmp(names[i].at, name.at, name.len) == 0)
			return true;
	return false;
}

void watch_ask_about_commands(struct entry *e, const struct reply *list)
{
	const struct node *n = e && e->link ? model_node(e->watch->config.model, e->id) : NULL;
	struct span asked[DESCRIBED_COMMANDS_MAX];
	size_t count = 0;

	if (!n || n->is_sentinel || list->type != REPLY_STRING ||
	    clock_mono_ms() < e->command_info_ms || link_has_pending(e->link, ASK_COMMAND_INFO))
		return;
	for (struct span rest = {list->str, list->len};
	     rest.len > 0 && count < command_traits_room(n);) {
		struct span name = client_field(span_cut(&rest, '\n'), "cmd=");
		char arg[COMMAND_NAME_BYTES];

		if (!name.at || contains(asked, count, name) || !command_needs_description(n, name))
			continue;
		asked[count++] = name;
		text_format(arg, sizeof(arg), "%.*s", (int)name.len, name.at);
		link_ask(e->link, ASK_COMMAND_INFO, arg, 0);
	}
}

void watch_note_command_info(struct entry *e, bool is_barred)
{
	if (is_barred)
		e->command_info_ms = clock_mono_ms() + DENIED_RETRY_MS;
	else if (e->link && !link_has_pending(e->link, ASK_COMMAND_INFO))
		watch_ask_in_doubt(e);
}
