/* Lists the master's commands by their share of its time, and those that get errors. The details
 * show the selected command's last ten minutes and its slow calls. */
#include <string.h>

#include "model/load/commandstats.h"
#include "views/load/load_private.h"

#define TREND_MS    600000
#define TREND_STEPS 60

enum { GLYPH, NAME, SHARE, BAR, RATE, REFUSED, FAILED, EACH, LONGEST, CLIENT, COLUMNS };

static void paint_bar(void *owner, size_t row, const struct pane *cell)
{
	const struct load_table *t = owner;

	pane_bar(cell, 0, 0, cell->width, (int)t->rows[row].cells[SHARE].value, 100);
}

static const struct table_column columns[COLUMNS] = {
    [GLYPH] = LOAD_GLYPH_COLUMN,
    [NAME] =
	{.title = "command", .min_width = 9, .max_width = 25, .fits_content = true, .claims = true},
    [SHARE] = {.title = "time", .min_width = 6, .right = true},
    [BAR] = {.title = "", .min_width = 8, .max_width = 16, .rank = 7, .paint = paint_bar},
    [RATE] = {.title = "calls/s", .min_width = 8, .rank = 5, .right = true},
    [REFUSED] = {.title = "refused/s", .min_width = 9, .rank = 1, .right = true},
    [FAILED] = {.title = "failed/s", .min_width = 8, .rank = 2, .right = true},
    [EACH] = {.title = "each", .min_width = 7, .rank = 3, .right = true},
    [LONGEST] = {.title = "longest", .min_width = 8, .rank = 6, .right = true},
    [CLIENT] =
	{.title = "client", .min_width = 10, .max_width = 48, .rank = 4, .fits_content = true},
};
static const char *const column_names[] = {"command", "time", "bar",     "calls",  "refused",
					   "failed",  "each", "longest", "client", NULL};

static const struct slow_call *newest_call(const struct node *n, const char *command)
{
	const struct load_log *log = slow_calls_of(n->load, ASK_SLOW_LOG);

	for (size_t i = 0; i < log->count; i++)
		if (strcmp(log->calls[i].command, command) == 0)
			return &log->calls[i];
	return NULL;
}

/* A column without any error stays blank, which hides it. */
static void put_errors(struct load_row *row, size_t column, double per_second)
{
	char text[UNITS_BYTES];

	load_cell_number(row, column, per_second,
			 per_second > 0 ? load_format_rate(per_second, text) : "");
}

static struct load_row *add_command(struct load_table *t, const struct node *n,
				    const struct command_row *c)
{
	struct load_row *row = load_row_add(t, load_row_id(0, c->name), 0);
	const struct slow_call *call = c->longest_us > 0 ? newest_call(n, c->name) : NULL;
	char text[UNITS_BYTES];

	load_cell_text(row, NAME, "%s", c->name);
	load_cell_number(row, SHARE, c->share * 100, load_format_percent(c->share * 100, text));
	load_cell_number(row, BAR, c->share, c->share >= 0.01 ? " " : "");
	load_cell_number(row, RATE, c->per_second, load_format_rate(c->per_second, text));
	put_errors(row, REFUSED, c->refused_per_second);
	put_errors(row, FAILED, c->failed_per_second);
	load_cell_number(row, EACH, c->each_ms,
			 c->per_second > 0 ? load_format_time(c->each_ms * 1000, text) : "");
	load_cell_text(row, CLIENT, "%s", c->client);
	if (!call)
		return row;
	load_cell_number(row, LONGEST, (double)c->longest_us,
			 load_format_time((double)c->longest_us, text));
	row->selection.aim = load_target_of_call(call);
	return row;
}

static void explain_empty(struct load_table *t, const struct view_context *c, const struct node *n)
{
	const struct refusal *refusal = node_refusal(n, ASK_COMMANDS);

	if (refusal)
		text_format(t->empty, sizeof(t->empty), "unknown: INFO commandstats is refused%s",
			    refusal->error == ERROR_NOPERM ? " (needs +info)" : "");
	else
		text_format(t->empty, sizeof(t->empty), "%s", load_no_data_reason(c, n));
}

static void fill(struct load_table *t, const struct view_context *c, const struct node *n)
{
	struct command_table table;
	struct problem slow;
	char took[UNITS_BYTES];
	enum health health =
	    slow_find(c->model, n, c->now_ms, &slow) ? slow.health : HEALTH_WARNING;

	slow_client_commands_of(n, c->now_ms, &table);
	for (size_t i = 0; i < table.count; i++)
		add_command(t, n, &table.rows[i])->health =
		    table.rows[i].is_cause ? health : HEALTH_OK;
	if (table.ms > 0)
		text_format(t->extra, sizeof(t->extra), "over %s", units_age(table.ms + 500, took));
	if (table.ms > 0)
		text_format(t->empty, sizeof(t->empty), "none besides those of monitoring");
	else
		explain_empty(t, c, n);
}

static void add_trend(const struct view_context *c, const struct node *n, const char *command,
		      struct load_lines *out)
{
	float values[TREND_STEPS];
	char peak[UNITS_BYTES];
	struct load_line *line;

	command_history_series(n->load, command, c->now_ms, TREND_MS / TREND_STEPS, values,
			       TREND_STEPS);
	if (graph_max(values, TREND_STEPS) <= 0)
		return;
	load_line_add(out, "10 minutes", STYLE_TEXT, "up to %s of the time",
		      load_format_percent(graph_max(values, TREND_STEPS), peak));
	line = load_line_add(out, "", STYLE_TEXT, "%s", "");
	for (; line->value_count < TREND_STEPS; line->value_count++)
		line->values[line->value_count] = values[line->value_count];
}

static void details(const struct load_row *row, const struct view_context *c, const struct node *n,
		    struct load_lines *out)
{
	const struct load_log *log = slow_calls_of(n->load, ASK_SLOW_LOG);
	const char *command = row->cells[NAME].text, *label = "slow calls";
	char at[UNITS_BYTES], took[UNITS_BYTES], call[LOAD_CELL_BYTES];

	load_line_add(out, "command", STYLE_STRONG, "%s", command);
	if (n->load)
		add_trend(c, n, command, out);
	for (size_t i = 0; i < log->count; i++) {
		const struct slow_call *s = &log->calls[i];

		if (strcmp(s->command, command) != 0)
			continue;
		load_line_add(out, label, STYLE_TEXT, "%s %7s  %s  %s%s%s",
			      load_format_clock(c, s->at_ms, at),
			      load_format_time((double)s->amount, took), load_call_text(s, call),
			      s->client, s->client[0] ? " " : "", s->addr);
		label = "";
	}
	if (label[0] && log->at_ms != 0 && log->refused == ERROR_NONE)
		load_line_add(out, label, STYLE_DIM, "none among the newest of the slow log");
}

static const struct load_kind kind = {
    .columns = columns, .count = COLUMNS, .fill = fill, .details = details};

static void commands_init(struct view *v)
{
	((struct load_table *)(void *)v)->kind = &kind;
}

const struct view_ops load_commands_view = {
    .name = "commands",
    .title = "Commands",
    .state_size = sizeof(struct load_table),
    .columns = column_names,
    .init = commands_init,
    .act = load_table_act,
    LOAD_TABLE_OPS,
};
