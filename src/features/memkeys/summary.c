/* Words the lines above the table: how far the scan is, and what the master's memory consists of. */
#include "base/number.h"
#include "base/text.h"
#include "features/memkeys/memkeys_private.h"
#include "views/master_name.h"

#define PART_GAP    3
#define STATE_LINES 3
#define SMALL_SHARE 0.005 /* of the memory: a rarer part is left out below it */

/* Fills lines from the left, and never splits a part. */
struct flow {
	const struct pane *pane;
	int y, x;
};

const char *summary_bytes(double bytes, bool is_exact, char out[static UNITS_BYTES + 1])
{
	out[0] = '~';
	units_bytes((int64_t)bytes, out + 1);
	return is_exact ? out + 1 : out;
}

void summary_title(const struct memkeys *mk, const struct view_context *c,
		   char out[static SENTENCE_BYTES])
{
	const struct memory_info *memory = &mk->latest.census->memory;
	const struct group *g = model_group(c->live_model, mk->latest.source.group_id);
	char name[FULL_NAME_BYTES], bytes[UNITS_BYTES];

	out[0] = '\0';
	if (g) {
		struct master_names names = master_names_of(
		    c->live_model, model_deployment(c->live_model, g->deployment_id));

		master_name_write(&names, g, name);
		master_names_free(&names);
		text_append(out, SENTENCE_BYTES, "%s", name);
	}
	if (memory->used > 0)
		text_append(out, SENTENCE_BYTES, "  %s", units_bytes(memory->used, bytes));
	if (memory->limit > 0)
		text_append(out, SENTENCE_BYTES, " of %s", units_bytes(memory->limit, bytes));
}

static void describe_progress(const struct memkeys *mk, char out[static SENTENCE_BYTES])
{
	const struct scan_result *s = &mk->latest;
	const struct census *census = mk->latest.census;
	int percent = census->database_count > 0 ? census_percent(census) : 0;

	if (s->stage == SCAN_STARTING)
		text_format(out, SENTENCE_BYTES, "connecting");
	else if (s->stage == SCAN_COMPLETE)
		text_format(out, SENTENCE_BYTES, "scan complete");
	else if (s->stage == SCAN_RUNNING)
		text_format(out, SENTENCE_BYTES, "%s%d %% scanned, estimated",
			    percent < 1 ? "<" : "", max_int(1, percent));
	else if (census->largest_count > 0)
		text_format(out, SENTENCE_BYTES, "stopped at %d %%, estimated: %s", percent,
			    s->reason);
	else
		text_format(out, SENTENCE_BYTES, "not scanned: %s", s->reason);
	if (s->stage == SCAN_RUNNING && (s->replica_lags || s->is_slowed))
		text_append(out, SENTENCE_BYTES, "; slowed down because %s",
			    s->replica_lags ? "the replica lags" : "replies are slow");
}

static int draw_state(const struct memkeys *mk, const struct view_context *c, const struct pane *p)
{
	const struct scan_result *s = &mk->latest;
	const struct node *n = model_node(c->live_model, s->source.node_id);
	char text[2 * SENTENCE_BYTES], number[UNITS_BYTES];

	describe_progress(mk, text);
	if (n)
		text_append(text, sizeof(text), "; source: %s %s",
			    n->id == s->source.master_id ? "master" : "replica",
			    node_short_name(c->live_model, n));
	if (mk->earlier.census && s->census->largest_count > 0)
		text_append(text, sizeof(text), "; growth in %s",
			    units_age(s->started_ms - mk->earlier.started_ms, number));
	if (s->redirected_keys > 0)
		text_append(text, sizeof(text), "; left out %s keys whose slots moved",
			    units_count(s->redirected_keys, number));
	if (s->lacks_pttl)
		text_append(text, sizeof(text), "; TTLs need +pttl");
	if (s->lacks_type)
		text_append(text, sizeof(text), "; types need +type");
	if (s->census->largest_count > 0 && s->census->memory.used == 0)
		text_append(text, sizeof(text), "; no INFO from the master yet");
	return text_wrap_draw(p, 0, 0, p->width, STATE_LINES,
			      s->stage == SCAN_STOPPED ? STYLE_STRONG : STYLE_TEXT, text);
}

static void draw_part(struct flow *f, const char *label, double bytes, bool is_exact)
{
	char number[UNITS_BYTES + 1];
	const char *value = summary_bytes(bytes, is_exact, number);

	if (f->x > 0 && f->x + text_width(label) + 1 + text_width(value) > f->pane->width) {
		f->y++;
		f->x = 0;
	}
	f->x = pane_text(f->pane, f->y, f->x, -1, STYLE_DIM, label);
	f->x = pane_text(f->pane, f->y, f->x + 1, -1, STYLE_TEXT, value) + PART_GAP;
}

static void draw_parts(struct flow *f, const struct census *census, bool is_complete)
{
	const struct memory_info *m = &census->memory;
	const struct explanation e = census_explain(census);
	const struct {
		const char *label;
		int64_t bytes;
	} rarer[] = {{"replicas' buffers", m->replicas},
		     {"AOF buffer", m->aof},
		     {"cluster bus", m->bus},
		     {"empty server", m->startup}};

	draw_part(f, "keys", e.keys.bytes, is_complete);
	if (m->used == 0)
		return;
	draw_part(f, "key index", (double)e.index_bytes, false);
	draw_part(f, "clients", (double)m->clients, true);
	draw_part(f, "backlog", (double)m->backlog, true);
	draw_part(f, "scripts", (double)m->scripts, true);
	for (size_t i = 0; i < sizeof(rarer) / sizeof(rarer[0]); i++)
		if ((double)rarer[i].bytes >= SMALL_SHARE * (double)m->used)
			draw_part(f, rarer[i].label, (double)rarer[i].bytes, true);
	draw_part(f, is_complete ? "not explained" : "not yet explained",
		  (double)e.unexplained_bytes, false);
	draw_part(f, "plus fragmentation", (double)m->fragmentation, true);
}

int summary_draw(const struct memkeys *mk, const struct view_context *c, const struct pane *p)
{
	const struct census *census = mk->latest.census;
	bool is_complete = mk->latest.stage == SCAN_COMPLETE;
	struct flow f = {.pane = p, .y = draw_state(mk, c, p)};

	if (!is_complete && census->largest_count == 0)
		return f.y;
	draw_parts(&f, census, is_complete);
	return f.y + 1;
}
