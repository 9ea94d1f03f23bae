#include "features/lost_writes/control_dialog.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "features/lost_writes/dialog_state.h"
#include "features/lost_writes/write_store.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/text.h"

struct give_back *control_dialog_open(struct control_dialog *d, struct app *app,
				      const char *divergence, char why[static SENTENCE_BYTES])
{
	const struct write_set *s =
	    write_store_by_divergence(keeper_store(app), strtoll(divergence, NULL, 10));

	d->requests++;
	if (!s || !write_set_is_undecided(s)) {
		text_format(why, SENTENCE_BYTES, "they no longer await a decision");
		return NULL;
	}
	if (give_back_current(app)) {
		text_format(why, SENTENCE_BYTES, GIVE_BACK_IN_USE);
		return NULL;
	}
	return give_back_open(app, s, why, SENTENCE_BYTES);
}

static void choose_mode(struct app *app, const char *name)
{
	for (enum give_mode mode = 0; mode < GIVE_MODES; mode++)
		if (strcmp(give_mode_name(mode), name) == 0)
			give_back_choose(app, mode);
}

static const char *start(struct give_back *g, const char *confirmed_mode)
{
	if (strcmp(give_mode_name(g->mode), confirmed_mode) != 0)
		return "another mode was confirmed";
	return give_back_start(g->app) ? NULL : buf_str(&g->outcome);
}

const char *control_dialog_handle(struct control_dialog *d, struct give_back *g,
				  const char *request, const char *argument)
{
	d->requests++;
	if (strcmp(request, "start") == 0)
		return start(g, argument);
	if (strcmp(request, "mode") == 0)
		choose_mode(g->app, argument);
	else if (strcmp(request, "page") == 0)
		give_back_turn_page(g->app, strcmp(argument, "next") == 0 ? 1 : -1);
	else if (strcmp(request, "stop") == 0)
		give_back_stop(g->app);
	else
		return "unknown request";
	return NULL;
}

bool control_dialog_next_state(struct control_dialog *d, const struct give_back *g, struct buf *out)
{
	struct sheet *facts = mem_alloc(sizeof(*facts));
	uint64_t hash_before = d->sent_hash;

	give_back_fill_dialog(g->app, facts);
	give_back_add_keys(g, facts);
	dialog_state_format(g, facts, d->requests, out);
	mem_wipe_free(facts, sizeof(*facts));
	d->sent_hash = hash_text(HASH_INIT, buf_str(out));
	return d->sent_hash != hash_before;
}
