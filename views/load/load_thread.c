/* The Main thread pane: graphs of latency, busy time, command time and CPU time, and statistics on
 * other work such as eviction and forks. */
#include <math.h>

#include "model/load/load_history.h"
#include "views/load/load_private.h"

#define LABEL          14
#define VALUE_WIDTH    8
#define STEP_MS        2000
#define VALUES_MAX     512
#define FULL_SCALE     100 /* percent; for latency, the minimum scale in ms */
#define TITLED_ROWS    3
#define GRAPH_MAX_ROWS 12 /* rows */
#define GRAPH_STEP     12 /* resolution of a one-row graph, in percent */
#define FACTS_BESIDE   72 /* minimum width for statistics beside the graphs */
#define FACTS_WIDTH    31

enum line { LATE, BUSY, IN_COMMANDS, ON_CPU, LINES };

static const char *const labels[LINES] = {"reply delay", "busy", "in commands", "on a CPU"};

struct thread_pane {
	struct view view;
	struct selection selection;
	struct load_point points[LOAD_POINTS_MAX], now;
	size_t count;
	int64_t silent_ms; /* age of the last sample if polls are overdue, else 0 */
	struct load_lines facts;
};

static struct thread_pane *pane_of(const struct view *v)
{
	return (struct thread_pane *)(void *)v;
}

/* --- statistics ------------------------------------------------------------------------------ */

static void add_rate(struct load_lines *facts, const char *label, const struct load_span *s,
		     enum load_counter counter, const char *unit)
{
	char rate[UNITS_BYTES];

	load_line_add(facts, label, STYLE_TEXT, "%s%s/s",
		      units_count(units_calm(slow_per_second(s, counter)), rate), unit);
}

static void add_fork(struct load_lines *facts, const struct info_facts *f)
{
	const char *runs = f->aof_rewrite_in_progress == 1  ? ", rewrites now"
			   : f->rdb_bgsave_in_progress == 1 ? ", saves now"
							    : "";
	char took[UNITS_BYTES];

	if (f->fork_us > 0)
		load_line_add(facts, "last fork", STYLE_TEXT, "%s%s",
			      load_format_time((double)f->fork_us, took), runs);
	else if (f->fork_us == 0)
		load_line_add(facts, "last fork", STYLE_TEXT, "none");
}

static void add_disk(struct load_lines *facts, const struct info_facts *f)
{
	if (f->aof_enabled == 0)
		load_line_add(facts, "disk", STYLE_TEXT, "no AOF");
	else if (f->late_fsyncs >= 0)
		load_line_add(facts, "disk", STYLE_TEXT, "%lld late fsyncs",
			      (long long)f->late_fsyncs);
}

static void add_memory(struct load_lines *facts, const struct info_facts *f)
{
	char used[UNITS_BYTES], max[UNITS_BYTES];

	load_line_add(facts, "memory", STYLE_TEXT, "%s%s%s",
		      units_bytes(f->used_memory_bytes, used), f->maxmemory_bytes > 0 ? " of " : "",
		      f->maxmemory_bytes > 0 ? units_bytes(f->maxmemory_bytes, max) : "");
}

static void add_facts(struct load_lines *facts, const struct node *n)
{
	const struct load_span *s = n->load ? &n->load->reported : NULL;
	char speed[UNITS_BYTES];

	if (!node_answers(n))
		return;
	add_memory(facts, &n->info);
	if (s && s->deltas[LOAD_COMMANDS] > 0) {
		add_rate(facts, "evicted", s, LOAD_EVICTED, " keys");
		add_rate(facts, "expired", s, LOAD_EXPIRED, " keys");
		add_rate(facts, "connections", s, LOAD_CONNECTIONS, " new");
		load_line_add(facts, "commands", STYLE_TEXT, "%s/s",
			      units_count(units_calm(n->info.ops_per_sec), speed));
		load_line_add(
		    facts, "replies", STYLE_TEXT, "%s",
		    units_speed((double)units_calm(slow_per_second(s, LOAD_SENT_BYTES)), speed));
	}
	add_fork(facts, &n->info);
	add_disk(facts, &n->info);
}

/* For a slow master, show the same values as the causes pane. Also fills in unknown values: before
 * Redis 7.2, only commandstats has the time in commands. */
static void use_reported_times(struct load_point *now, const struct node *n)
{
	const struct slow_times reported = slow_times_of(n);
	bool is_slow = n->load && n->load->slow_ms != 0;

	if (reported.in_commands >= 0 && (is_slow || now->in_commands < 0))
		now->in_commands = (int8_t)(reported.in_commands * 100);
	if (reported.busy >= 0 && (is_slow || now->busy < 0))
		now->busy = (int8_t)(reported.busy * 100);
	if (reported.on_cpu >= 0 && is_slow)
		now->on_cpu = (int8_t)(reported.on_cpu * 100);
}

/* A script's time includes that of its commands, so the sum may be too large. */
static int8_t commands_percent(const struct node *n, int64_t now_ms)
{
	struct command_table table;
	double sum = 0;

	slow_commands_of(n, now_ms, &table);
	for (size_t i = 0; i < table.count; i++)
		sum += table.rows[i].share;
	return (int8_t)(table.ms == 0 ? LOAD_PERCENT_UNKNOWN : sum < 1 ? sum * 100 : 100);
}

static void thread_rebuild(struct view *v, const struct view_context *c)
{
	struct thread_pane *pane = pane_of(v);
	const struct node *n = model_node(c->model, c->node_id);

	pane->selection = load_selection(c);
	pane->count = pane->facts.count = 0;
	if (!n || !load_history_current(n, &pane->now))
		return;
	for (; pane->count < n->load_past->point_count; pane->count++)
		pane->points[pane->count] = n->load_past->points[pane->count];
	pane->silent_ms = node_answers(n) && !node_is_stale(n, c->now_ms, c->interval_ms)
			      ? 0
			      : c->now_ms - n->load_past->counted_ms;
	use_reported_times(&pane->now, n);
	if (pane->now.in_commands < 0)
		pane->now.in_commands = commands_percent(n, c->now_ms);
	add_facts(&pane->facts, n);
}

/* --- graphs ---------------------------------------------------------------------------------- */

static float value_of(const struct load_point *p, enum line line)
{
	/* Busy time can lag behind command time: it is counted when a loop iteration ends. */
	int busy = load_point_busy(p) < p->in_commands ? p->in_commands : load_point_busy(p);
	const int32_t values[LINES] = {p->late_ms, busy, p->in_commands, p->on_cpu};

	return values[line] < 0 ? NAN : (float)values[line];
}

static float max_of(const struct thread_pane *pane, enum line line)
{
	float max = NAN;

	for (size_t i = 0; i < pane->count; i++)
		if (isnan(max) || value_of(&pane->points[i], line) > max)
			max = value_of(&pane->points[i], line);
	return max;
}

/* Fills `out` from the right. Each sample gets a width in proportion to its duration. */
static void read_values(const struct thread_pane *pane, enum line line, int64_t step_ms, float *out,
			size_t count)
{
	size_t each = (count + LOAD_POINTS_MAX - 1) / LOAD_POINTS_MAX, at = count;

	for (size_t i = 0; i < count; i++)
		out[i] = NAN;
	for (int64_t k = 0; at > 0 && k < pane->silent_ms / step_ms * (int64_t)each; k++)
		at--;
	for (size_t i = pane->count; i-- > 0 && at > 0;) {
		size_t steps = (size_t)((pane->points[i].ms + step_ms / 2) / step_ms);

		for (size_t k = 0; at > 0 && k < (steps > 0 ? steps : 1) * each; k++)
			out[--at] = value_of(&pane->points[i], line);
	}
}

static char *format_value(enum line line, float value, char out[static UNITS_BYTES])
{
	if (isnan(value))
		text_format(out, UNITS_BYTES, "?");
	else if (line == LATE)
		load_format_latency((int64_t)value, out);
	else
		text_format(out, UNITS_BYTES, "%.0f %%", (double)value);
	return out;
}

static int64_t step_of(const struct view_context *c)
{
	return c->interval_ms > STEP_MS ? c->interval_ms : STEP_MS;
}

/* Before Redis 7.2 the history has only CPU time, which understates the load of a master that is
 * waiting for a CPU. */
static bool graph_misleads(const struct thread_pane *pane, enum line line)
{
	return line == BUSY && pane->count > 0 &&
	       pane->points[pane->count - 1].busy == LOAD_PERCENT_UNKNOWN &&
	       value_of(&pane->now, BUSY) > 2 * max_of(pane, BUSY) + GRAPH_STEP;
}

static void draw_graph(const struct thread_pane *pane, const struct view_context *c, enum line line,
		       const struct pane *p)
{
	enum graph_style style = c->graph == GRAPH_AUTO ? GRAPH_BLOCK : c->graph;
	size_t count =
	    (size_t)(p->width > 0 ? p->width : 0) * graph_values_per_column(p->screen, style);
	float values[VALUES_MAX], max = max_of(pane, line);

	if (isnan(max) || graph_misleads(pane, line)) {
		pane_text(p, p->height - 1, 0, -1, STYLE_DIM,
			  isnan(value_of(&pane->now, line)) ? "not measured" : "no graph");
		return;
	}
	count = count < VALUES_MAX ? count : VALUES_MAX;
	read_values(pane, line, step_of(c), values, count);
	pane_graph_part(p, style, STYLE_SPARK, values, count,
			line == LATE && max > FULL_SCALE ? max : FULL_SCALE, 0, p->height, 0);
}

/* The label and values go above a tall graph, and beside a one-row graph. */
static void draw_line(const struct thread_pane *pane, const struct view_context *c, enum line line,
		      const struct pane *p)
{
	struct pane graph =
	    p->height >= TITLED_ROWS
		? pane_sub(p, 1, 2, p->height - 1, p->width - 3)
		: pane_sub(p, 0, LABEL + 1, 1, p->width - LABEL - 2 * VALUE_WIDTH - 2);
	float now = value_of(&pane->now, line), max = max_of(pane, line);
	char text[UNITS_BYTES];

	pane_text(p, 0, 2, -1, STYLE_DIM, labels[line]);
	draw_graph(pane, c, line, &graph);
	pane_text_right(p, 0, p->width - 2 * VALUE_WIDTH - 1, VALUE_WIDTH, STYLE_STRONG,
			format_value(line, pane->silent_ms > 0 ? NAN : now, text));
	if (!isnan(max))
		pane_text_right(p, 0, p->width - VALUE_WIDTH - 1, VALUE_WIDTH, STYLE_TEXT,
				format_value(line, max > now ? max : now, text));
}

/* Returns the rows that were used. */
static int draw_lines(const struct thread_pane *pane, const struct view_context *c,
		      const struct pane *p, int room)
{
	int rows = (room - 1) / LINES, y = room > LINES;

	rows = rows < TITLED_ROWS ? 1 : rows < GRAPH_MAX_ROWS ? rows : GRAPH_MAX_ROWS;
	if (y > 0) {
		pane_text_right(p, 0, p->width - 2 * VALUE_WIDTH - 1, VALUE_WIDTH, STYLE_DIM,
				"now");
		pane_text_right(p, 0, p->width - VALUE_WIDTH - 1, VALUE_WIDTH, STYLE_DIM, "most");
	}
	for (enum line line = 0; line < LINES && y + rows <= p->height; line++) {
		struct pane part =
		    pane_sub(p, y, 0, isnan(max_of(pane, line)) ? 1 : rows, p->width);

		draw_line(pane, c, line, &part);
		y += part.height;
	}
	return y;
}

/* Uses two columns if the pane is wide enough. */
static void draw_facts(const struct load_lines *facts, const struct pane *p)
{
	bool is_split = p->width >= 2 * FACTS_WIDTH;
	struct load_lines first = *facts, second = {0};
	struct pane left = *p, right = pane_sub(p, 0, p->width / 2, p->height, p->width / 2);

	if (is_split && facts->count > 0) {
		first.count = (facts->count + 1) / 2;
		second =
		    (struct load_lines){facts->items + first.count, facts->count - first.count, 0};
		left.width = p->width / 2;
	}
	load_lines_fit(&first, &left);
	load_lines_fit(&second, &right);
}

static int facts_rows(const struct thread_pane *pane, int width)
{
	return (int)(width >= 2 * FACTS_WIDTH ? (pane->facts.count + 1) / 2 : pane->facts.count);
}

static void thread_draw(struct view *v, const struct view_context *c, const struct pane *p,
			bool focused)
{
	const struct thread_pane *pane = pane_of(v);
	bool has_titles = p->height - LOAD_FRAME > LINES;
	struct pane in = view_frame(v, p, has_titles ? "" : "now, and at most", focused), facts;
	int room = in.height - facts_rows(pane, in.width) - 1, y;

	pane_hot(&in, HOT_LIST, (uintptr_t)&v->list);
	if (pane->count == 0) {
		pane_text(&in, 0, 2, -1, STYLE_DIM, "not measured yet");
		return;
	}
	if (room > LINES) {
		y = draw_lines(pane, c, &in, room) + 1;
		facts = pane_sub(&in, y, 0, in.height - y, in.width);
	} else if (in.width >= FACTS_BESIDE) {
		facts = pane_sub(&in, 0, in.width - FACTS_WIDTH, in.height, FACTS_WIDTH);
		in.width -= FACTS_WIDTH;
		draw_lines(pane, c, &in, in.height);
	} else {
		y = draw_lines(pane, c, &in, in.height > LINES ? LINES + 1 : in.height);
		facts = pane_sub(&in, y, 0, in.height - y, in.width);
	}
	draw_facts(&pane->facts, &facts);
}

/* --- the view -------------------------------------------------------------------------------- */

static int thread_height(const struct view *v, const struct view_context *c, int width)
{
	(void)c;
	return LOAD_FRAME + LINES + 2 + facts_rows(pane_of(v), width - 2);
}

static void thread_selection(const struct view *v, struct selection *out)
{
	*out = pane_of(v)->selection;
}

static void thread_done(struct view *v)
{
	load_lines_done(&pane_of(v)->facts);
}

static const enum command thread_commands[] = {CMD_ENTER, CMD_ACTIONS, CMD_NONE};

const struct view_ops load_thread_view = {
    .name = "main-thread",
    .title = "Main thread",
    .topics = LOAD_TOPICS,
    .state_size = sizeof(struct thread_pane),
    .takes = thread_commands,
    .done = thread_done,
    .rebuild = thread_rebuild,
    .draw = thread_draw,
    .act = view_zoom_on_enter,
    .wanted_height = thread_height,
    .selection = thread_selection,
};
