/* The newest entries of the master's slow log, and of Valkey's log of large replies. */
#include <string.h>

#include "base/text.h"
#include "views/load/load_private.h"

#define RECENT_MS 60000 /* older entries are dim */

enum { GLYPH, WHEN, TOOK, REPLY, CALL, CLIENT, FROM, ARGUMENTS, COLUMNS };

static const struct table_column columns[COLUMNS] = {
    [GLYPH] = LOAD_GLYPH_COLUMN,
    [WHEN] = {.title = "ended", .min_width = 8, .rank = 2},
    [TOOK] = {.title = "took", .min_width = 7, .right = true},
    [REPLY] = {.title = "reply", .min_width = 7, .right = true},
    [CALL] =
	{.title = "call", .min_width = 10, .max_width = 58, .fits_content = true, .claims = true},
    [CLIENT] =
	{.title = "client", .min_width = 8, .max_width = 48, .rank = 1, .fits_content = true},
    [FROM] = {.title = "from",
	      .min_width = 16,
	      .max_width = 48,
	      .rank = 3,
	      .fits_content = true,
	      .text = addr_draw},
    [ARGUMENTS] = {.title = "args", .min_width = 5, .rank = 4, .right = true},
};
static const char *const column_names[] = {"ended",  "took", "reply", "call",
					   "client", "from", "args",  NULL};

/* Only the key's prefix is known, so "..." follows it. */
char *load_call_text(const struct slow_call *call, char out[static LOAD_CELL_BYTES])
{
	text_format(out, LOAD_CELL_BYTES, "%s%s%s%s", call->command, call->key[0] ? " " : "",
		    call->key, call->key[0] ? "..." : "");
	return out;
}

struct action_target load_target_of_call(const struct slow_call *call)
{
	return action_target_of_slow_call(call->id, call->key_bytes > 0, call->command,
					  call->client, call->addr);
}

/* Items below SLOW_CALLS_MAX index the slow log; higher items index the log of large replies. */
static const struct slow_call *call_at(const struct node *n, size_t item)
{
	const struct load_log *log =
	    slow_calls_of(n->load, item < SLOW_CALLS_MAX ? ASK_SLOW_LOG : ASK_LARGE_REPLIES);

	return item % SLOW_CALLS_MAX < log->count ? &log->calls[item % SLOW_CALLS_MAX] : NULL;
}

static void put_when(struct load_row *row, const struct view_context *c, int64_t at_ms)
{
	char text[UNITS_BYTES];

	load_format_clock(c, at_ms, text);
	text[strcspn(text, " ")] = '\0'; /* for an earlier day, only the date fits */
	load_cell_number(row, WHEN, (double)at_ms, text);
}

static void add_call(struct load_table *t, const struct view_context *c,
		     const struct slow_call *call, size_t item)
{
	bool is_reply = item >= SLOW_CALLS_MAX;
	struct load_row *row = load_row_add(t, (uint64_t)call->id * 2 + is_reply + 1, item);
	char text[LOAD_CELL_BYTES];

	row->selection.aim = load_target_of_call(call);
	put_when(row, c, call->at_ms);
	if (is_reply) {
		load_cell_number(row, REPLY, (double)call->amount, units_bytes(call->amount, text));
		row->selection.aim.has_key = false; /* call->id is not a slow log id */
	} else {
		load_cell_number(row, TOOK, (double)call->amount,
				 load_format_time((double)call->amount, text));
	}
	load_cell_text(row, CALL, "%s", load_call_text(call, text));
	load_cell_text(row, CLIENT, "%s", call->client);
	load_cell_text(row, FROM, "%s", call->addr);
	load_cell_number(row, ARGUMENTS, (double)call->arguments,
			 units_count(call->arguments, text));
	for (size_t i = 0; c->now_ms - call->at_ms > RECENT_MS && i < COLUMNS; i++)
		row->cells[i].is_dim = true;
}

static void explain_empty(struct load_table *t, const struct view_context *c, const struct node *n)
{
	const struct load_log *log = slow_calls_of(n->load, ASK_SLOW_LOG);
	int64_t threshold_us = n->config[CONFIG_SLOW_LOG_US];
	char threshold[UNITS_BYTES];

	if (log->refused != ERROR_NONE)
		text_format(t->empty, sizeof(t->empty), "unknown: %s",
			    log->refused == ERROR_NOPERM ? "needs +slowlog|get"
							 : "the server refuses SLOWLOG GET");
	else if (threshold_us != FACT_UNKNOWN && threshold_us < 0)
		text_format(t->empty, sizeof(t->empty), "off: slowlog-log-slower-than is negative");
	else if (log->at_ms == 0)
		text_format(t->empty, sizeof(t->empty), "%s", load_no_data_reason(c, n));
	else if (threshold_us == FACT_UNKNOWN)
		text_format(t->empty, sizeof(t->empty), "empty");
	else
		text_format(t->empty, sizeof(t->empty), "empty; it records calls of %s or more",
			    load_format_time((double)threshold_us, threshold));
}

static void fill(struct load_table *t, const struct view_context *c, const struct node *n)
{
	size_t slow = 0, large = SLOW_CALLS_MAX;

	for (;;) {
		const struct slow_call *a = slow < SLOW_CALLS_MAX ? call_at(n, slow) : NULL;
		const struct slow_call *b =
		    large < (size_t)2 * SLOW_CALLS_MAX ? call_at(n, large) : NULL;

		if (a && (!b || a->at_ms >= b->at_ms))
			add_call(t, c, a, slow++);
		else if (b)
			add_call(t, c, b, large++);
		else
			break;
	}
	if (t->count > 0)
		text_format(t->extra, sizeof(t->extra), "the newest %zu%s", t->count,
			    large > SLOW_CALLS_MAX ? ", with large replies" : "");
	explain_empty(t, c, n);
}

static void details(const struct load_row *row, const struct view_context *c, const struct node *n,
		    struct load_lines *out)
{
	const struct slow_call *call = call_at(n, row->item);
	char ago[UNITS_BYTES];

	if (!call)
		return;
	load_line_add(out, "call", STYLE_STRONG, "%s with %lld argument%s, %s ago", call->command,
		      (long long)call->arguments, call->arguments == 1 ? "" : "s",
		      units_age(c->now_ms > call->at_ms ? c->now_ms - call->at_ms : 0, ago));
	if (call->key_bytes > 0)
		load_line_add(out, "key", STYLE_TEXT,
			      "%s%s(redoubt hides the full name, which has %lld bytes)", call->key,
			      call->key[0] ? "... " : "", (long long)call->key_bytes);
	load_line_add(out, "client", STYLE_TEXT, "%s at %s",
		      call->client[0] ? call->client : "no name,", call->addr);
}

static const struct load_kind kind = {
    .columns = columns, .count = COLUMNS, .fill = fill, .details = details};

static void slow_log_init(struct view *v)
{
	((struct load_table *)(void *)v)->kind = &kind;
}

const struct view_ops load_slow_log_view = {
    .name = "slow-log",
    .title = "Slow log",
    .state_size = sizeof(struct load_table),
    .columns = column_names,
    .init = slow_log_init,
    .act = load_table_act,
    LOAD_TABLE_OPS,
};
