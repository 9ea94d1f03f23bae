/* Fuzzes the parsers of the rolling-restart file and of other redoubts' client names. */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "fuzz.h"
#include "features/maintenance/roll_peers.h"

static void check_marks(const struct roll_goal *g)
{
	for (size_t i = 0; i < g->mark_count; i++) {
		const struct roll_mark *mark = g->marks[i];

		FUZZ_CLEAN(mark->key);
		FUZZ_CLEAN(mark->run_before);
		FUZZ_CLEAN(mark->follows);
		FUZZ_CLEAN(mark->settings);
		FUZZ_CLEAN(mark->run_done);
		FUZZ_ASSERT(mark->ready_after_ms >= 0 || mark->ready_after_ms == FACT_UNKNOWN);
		FUZZ_ASSERT(i == 0 || strcmp(g->marks[i - 1]->key, mark->key) < 0);
	}
}

static void check_goal(const struct roll_goal *g)
{
	char name[CLIENT_NAME_BYTES];

	FUZZ_CLEAN(g->to);
	FUZZ_CLEAN(g->from);
	FUZZ_CLEAN(g->by);
	FUZZ_CLEAN(g->others);
	FUZZ_ASSERT(g->began_wall_ms > 0 && (g->since_wall_ms > 0 || g->to[0]));
	FUZZ_ASSERT(!strchr(roll_client_name(g, g->by, g->from, name), ' '));
	check_marks(g);
}

static void check_name(const char *text)
{
	struct client_entry client = {0};
	const struct client_list_reply list = {.clients = &client, .count = 1};
	char peers[ROLL_PEERS_BYTES];

	memcpy(client.name, text, strnlen(text, sizeof(client.name) - 1));
	roll_peers_text(&list, "redoubt-roll:anna@here:5:0:", peers);
	FUZZ_CLEAN(peers);
}

void fuzz_roll(const uint8_t *data, size_t size)
{
	char *text = fuzz_string(data, size);
	struct roll_goal *g = roll_goal_parse(text);

	if (g)
		check_goal(g);
	roll_goal_free(g);
	check_name(text);
	free(text);
}
