/* Fills the sheet of a give-back: which writes are kept, which can go to the new master, and which need a person. */
#include "config.h"

#include <string.h>

#include "app/app.h"
#include "app/give_back_private.h"
#include "app/keeper.h"
#include "base/clock.h"
#include "base/text.h"
#include "base/units.h"

#define COLLISIONS_SHOWN 12
#define WORD_BYTES       32
#define COMMAND_BYTES    90

static const char *plural(size_t count)
{
	return count == 1 ? "" : "s";
}

void give_back_rest(const struct give_back *g, char *out, size_t size)
{
	const struct kept_comparison *c = &g->comparison;
	size_t left = c->colliding_writes + g->changed;
	char failed[60] = "", never[60] = "";

	if (g->failed > 0)
		text_format(failed, sizeof(failed), "%s%zu refused", left > 0 ? ", " : "",
			    g->failed);
	if (c->never_writes > 0)
		text_format(never, sizeof(never), "%s%zu not repeated",
			    left + g->failed > 0 ? ", " : "", c->never_writes);
	out[0] = '\0';
	if (left > 0)
		text_format(out, size, "%zu left: the new master has newer ones%s%s", left, failed,
			    never);
	else if (failed[0] || never[0])
		text_format(out, size, "%s%s", failed, never);
}

/* --- the writes ---------------------------------------------------------------------------------- */

static void say_kept(const struct give_back *g, const struct kept_set *s, struct sheet *out)
{
	const struct kept_comparison *c = &g->comparison;
	char from[CLOCK_ISO_BYTES], to[CLOCK_ISO_BYTES], bytes[UNITS_BYTES];
	char commands[160] = "";

	sheet_line_add(out, HEALTH_OK, "kept", "%zu writes (%s), %s to %s", kept_count(s->kept),
		       units_bytes(s->facts.bytes, bytes), clock_format_hms(s->first_wall_ms, from),
		       clock_format_hms(s->last_wall_ms, to));
	if (s->facts.state == KEPT_PARTLY)
		sheet_line_add(out, HEALTH_CRITICAL, "lost", "all after them: %s", s->facts.why);
	for (size_t i = 0; i < c->command_count; i++)
		text_append(commands, sizeof(commands), "%s%s %zu", i > 0 ? ", " : "",
			    c->commands[i].name, c->commands[i].count);
	if (commands[0])
		sheet_line_add(out, HEALTH_OK, "commands", "%s", commands);
}

/* Writes "SET user:7 anna". Keys and values are shown on this sheet only. */
static void format_write(const struct kept_write *w, char *out, size_t size)
{
	char word[WORD_BYTES];

	out[0] = '\0';
	for (size_t i = 0; i < w->argc && strlen(out) + WORD_BYTES < size; i++) {
		text_clean(word, sizeof(word), w->argv[i].data, w->argv[i].len);
		text_append(out, size, "%s%s", i > 0 ? " " : "", word);
	}
}

static void say_collisions(const struct give_back *g, struct sheet *out)
{
	const struct kept_comparison *c = &g->comparison;
	char key[WORD_BYTES * 2], old[COMMAND_BYTES], newer[COMMAND_BYTES];
	struct kept_collision at;

	for (size_t i = 0; i < COLLISIONS_SHOWN && give_writes(g) &&
			   kept_collision_at(give_writes(g), g->work->changes, c, i, &at);
	     i++) {
		text_clean(key, sizeof(key), at.key.data, at.key.len);
		format_write(&at.old_last, old, sizeof(old));
		format_write(&at.newer_last, newer, sizeof(newer));
		sheet_line_add(out, HEALTH_WARNING, i == 0 ? "by hand" : "", "%s: kept %s; now %s",
			       key, old,
			       g->unknown && at.newer_writes > 0 ? "there, perhaps newer"
			       : newer[0]                        ? newer
					  : "as before, but tied to one that is not");
	}
	if (c->colliding_keys > COLLISIONS_SHOWN)
		sheet_line_add(out, HEALTH_WARNING, "", "%zu more keys",
			       c->colliding_keys - COLLISIONS_SHOWN);
}

static void say_plan(const struct give_back *g, struct sheet *out)
{
	const struct kept_comparison *c = &g->comparison;
	char to[ENDPOINT_TEXT_BYTES];

	endpoint_format(&g->to, to);
	sheet_line_add(out, c->free_writes > 0 ? HEALTH_OK : HEALTH_WARNING, "can go back",
		       "%zu write%s on %zu key%s that %.80s has not changed since", c->free_writes,
		       plural(c->free_writes), c->free_keys, plural(c->free_keys), to);
	if (g->before > 0)
		sheet_line_add(out, HEALTH_OK, "given", "%zu write%s before", g->before,
			       plural(g->before));
	if (c->colliding_writes > 0)
		sheet_line_add(out, HEALTH_WARNING, "stay here",
			       "%zu write%s on %zu key%s that %.80s %s, or tied to such a key",
			       c->colliding_writes, plural(c->colliding_writes), c->colliding_keys,
			       plural(c->colliding_keys), to,
			       g->unknown ? "may have changed" : "has changed as well");
	if (g->unknown)
		sheet_line_add(out, HEALTH_WARNING, "because",
			       "%.80s %s: every key that is there counts as changed", to,
			       g->unknown);
	if (c->never_writes > 0)
		sheet_line_add(
		    out, HEALTH_WARNING, "never",
		    "%zu command%s about whole databases, such as FLUSHALL: not repeated",
		    c->never_writes, plural(c->never_writes));
	say_collisions(g, out);
}

/* --- the choices --------------------------------------------------------------------------------- */

static void say_forms(const struct give_back *g, struct sheet *out)
{
	static const char *const forms[GIVE_FORMS] = {[GIVE_TO_MASTER] = "give back",
						      [GIVE_TO_FILE] = "save to a file",
						      [GIVE_TO_NOBODY] = "throw away"};
	static const char *const commands[GIVE_FORMS] = {
	    [GIVE_TO_MASTER] = "the writes that can go back, in their order",
	    [GIVE_TO_FILE] = "all of them to a file for redis-cli --pipe, which only you can read",
	    [GIVE_TO_NOBODY] = "nothing: ALL THESE WRITES ARE LOST then"};

	memcpy(out->forms, forms, sizeof(forms));
	out->form_count = GIVE_FORMS;
	out->form = g->form;
	text_format(out->command, sizeof(out->command), "%s", commands[g->form]);
}

static void say_lost(const struct kept_set *s, struct sheet *out)
{
	char bytes[UNITS_BYTES];

	if (s->facts.lost_bytes > 0)
		sheet_line_add(out, HEALTH_CRITICAL, "lost", "%s of writes: %s",
			       units_bytes(s->facts.lost_bytes, bytes), s->facts.why);
	else
		sheet_line_add(out, HEALTH_CRITICAL, "lost", "%s", s->facts.why);
	sheet_line_add(out, HEALTH_OK, "dismiss", "once you know what your applications miss");
	text_format(out->command, sizeof(out->command),
		    "nothing: line 2 does not mention them any more");
}

static void say_state(const struct give_back *g, struct sheet *out)
{
	static const enum sheet_state states[] = {
	    [GIVE_LOOKING] = SHEET_SENT,    [GIVE_BLOCKED] = SHEET_BLOCKED,
	    [GIVE_PLANNED] = SHEET_CONFIRM, [GIVE_RUNS] = SHEET_SENT,
	    [GIVE_STOPPED] = SHEET_UNKNOWN, [GIVE_FAILED] = SHEET_FAILED,
	    [GIVE_DONE] = SHEET_DONE};

	if (g->stage == GIVE_PLANNED && out->state != SHEET_CONFIRM)
		out->outcome[0] = '\0';
	out->state = states[g->stage];
	out->keys = NULL;
	if (g->stage == GIVE_LOOKING) {
		text_format(out->outcome, sizeof(out->outcome),
			    "Looking at what the new master has changed since");
	} else if (g->stage == GIVE_RUNS && g->form == GIVE_TO_MASTER) {
		text_format(out->outcome, sizeof(out->outcome), "%zu of %zu writes given back%s",
			    g->given, g->comparison.free_writes,
			    g->stopping ? ", then it stops" : "");
		out->keys = g->stopping ? NULL : "s: stop between two writes";
	} else if (g->stage != GIVE_PLANNED) {
		text_format(out->outcome, sizeof(out->outcome), "%s", g->outcome);
	}
	if (g->stage == GIVE_STOPPED)
		out->keys = "c: continue";
}

void give_back_fill_sheet(const struct app *app, struct sheet *s)
{
	const struct give_back *g = app->give_back;
	const struct kept_set *set = give_set(g);
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES];

	text_format(s->title, sizeof(s->title), "Writes that %.100s took after it was replaced",
		    endpoint_format(&g->from, from));
	s->own_words = true;
	s->line_count = 0;
	s->command[0] = s->target[0] = '\0';
	s->form_count = 0;
	say_state(g, s);
	if (set && set->kept)
		say_kept(g, set, s);
	if (g->compared && set && set->kept)
		say_plan(g, s);
	if (g->refused[0])
		sheet_line_add(s, HEALTH_CRITICAL, "refused", "%s", g->refused);
	if (g->stage != GIVE_PLANNED)
		return;
	if (!g->is_lost)
		say_forms(g, s);
	else if (set)
		say_lost(set, s);
	text_format(s->confirm, sizeof(s->confirm), "%s", g->name);
	s->confirm_what = "the set";
	if (g->form == GIVE_TO_MASTER)
		text_format(s->target, sizeof(s->target), "%.80s", endpoint_format(&g->to, to));
}
