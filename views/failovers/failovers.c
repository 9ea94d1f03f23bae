/* Every failover seen, newest first, and the selected one as a time line. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/port.h"
#include "base/text.h"
#include "base/units.h"
#include "views/failovers/failovers_private.h"
#include "views/failovers/failovers_text.h"

static struct failovers *failovers_of(const struct view *v)
{
	return (struct failovers *)(void *)v;
}

static void failovers_init(struct view *v)
{
	failovers_of(v)->lines = mem_alloc(FAILOVER_LINES_MAX * sizeof(struct failover_line));
}

static void failovers_done(struct view *v)
{
	free(failovers_of(v)->rows);
	free(failovers_of(v)->lines);
}

/* --- rows -------------------------------------------------------------------------------------- */

static void fill_running(struct failover_row *row, const struct failover_record *r)
{
	enum failover_step order[STEP_COUNT];
	size_t count = failover_steps_in_order(r, order);

	row->last_step = "begins";
	row->last_step_ms = row->begin_ms;
	if (count == 0)
		return;
	row->last_step = failover_step_words(r, order[count - 1]);
	row->last_step_ms = r->step_ms[order[count - 1]];
}

static void row_fill(struct failover_row *row, const struct failover_record *r,
		     const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, r->deployment_id);

	*row = (struct failover_row){.id = r->id,
				     .deployment_id = r->deployment_id,
				     .group_id = r->group_id,
				     .node_id = model_node_resolve(c->model, r->new_master_id),
				     .over = r->over,
				     .aborted = r->step_ms[STEP_ABORTED] != 0 &&
						!failover_end_is_unknown(r),
				     .unknown = failover_end_is_unknown(r),
				     .doubtful = r->abort_reason[0] != '\0' ||
						 (r->over && r->step_ms[STEP_ENDED] == 0 &&
						  (r->origin == FAILOVER_OBSERVED || failover_replaced_ms(r) == 0)),
				     .cause = r->cause,
				     .fate = failover_old_fate(r),
				     .lost_writes = failover_discarded(c->model, r),
				     .cause_words = failover_cause_words(r),
				     .is_switchover = failover_is_switchover(r),
				     .wall_ms = r->wall_ms,
				     .begin_ms = failover_begin_ms(r)};
	row->total_ms = failover_is_inferred(r) || r->gap_ms != 0 ? FACT_UNKNOWN : failover_end_ms(r) - row->begin_ms;
	row->unwritable_ms = failover_unwritable_ms(r);
	row->unwritable_is_limit = failover_unwritable_is_limit(r);
	fill_running(row, r);
	text_format(row->deployment, sizeof(row->deployment), "%s", d ? d->name : "?");
	assigned_names_apply(&(struct short_names){c->model, r->deployment_id}, row->deployment, sizeof(row->deployment));
	/* Without Sentinels it is called as its old master, which stands beside it. */
	row->named = r->kind == KIND_SENTINEL;
	text_format(row->name, sizeof(row->name), "%s", row->named ? r->name : row->deployment);
	failover_starter_name(r, row->operator_name, sizeof(row->operator_name));
	if (r->operator_name[0])
		text_format(row->operator_name, sizeof(row->operator_name), "%s", r->operator_name);
	text_format(row->old_master, sizeof(row->old_master), "%s", r->old_master);
	text_format(row->new_master, sizeof(row->new_master), "%s", r->new_master);
	text_format(row->leader, sizeof(row->leader), "%s", failover_was_only_tried(r) ? "" : r->leader);
	failover_outcome_text(r, row->outcome, sizeof(row->outcome));
	const struct short_names names = {c->model, r->deployment_id};

	short_names_apply(&names, row->old_master, sizeof(row->old_master));
	short_names_apply(&names, row->new_master, sizeof(row->new_master));
	short_names_apply(&names, row->leader, sizeof(row->leader));
	short_names_apply(&names, row->outcome, sizeof(row->outcome));
}

static bool row_matches(struct view *v, const struct view_context *c, const struct failover_row *row)
{
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text), "%s %s %s %s %s %s %s %s", row->deployment, row->name,
		    row->old_master, row->new_master, row->leader, row->cause_words,
		    row->operator_name, row->outcome);
	return view_matches_servers(v, c, row->deployment_id, text);
}

/* Names for the `:` line. */
static const char *const sort_columns[BY_COUNT + 1] = {
    [BY_TIME] = "when",	    [BY_WORST] = "worst", [BY_DURATION] = "took",
    [BY_OUTAGE] = "outage", [BY_CAUSE] = "cause",
};

/* Those that failed, then those with the longest outage. */
static int worse(const struct failover_row *a, const struct failover_row *b)
{
	int order = COMPARE(failover_row_health(b), failover_row_health(a));

	return order ? order : COMPARE(b->unwritable_ms, a->unwritable_ms);
}

static int row_compare(const void *left, const void *right, void *owner)
{
	const struct failover_row *a = left, *b = right;
	const struct failovers *f = owner;
	int order = 0;

	if (f->sort == BY_WORST)
		order = worse(a, b);
	else if (f->sort == BY_DURATION)
		order = COMPARE(b->total_ms, a->total_ms);
	else if (f->sort == BY_OUTAGE)
		order = COMPARE(b->unwritable_ms, a->unwritable_ms);
	else if (f->sort == BY_CAUSE)
		order = strcmp(a->cause_words, b->cause_words);
	if (order == 0)
		order = COMPARE(b->id, a->id);
	return f->reversed ? -order : order;
}

/* What runs comes first, then the newest. */
static void rows_fill(struct failovers *f, const struct view_context *c)
{
	f->count = f->total = 0;
	for (int over = 0; over < 2; over++)
		for (size_t i = model_failover_count(c->model); i-- > 0;) {
			const struct failover_record *r = model_failover_at(c->model, i);

			if (r->over != (over == 1) || failover_lost_race(c->model, r))
				continue;
			f->rows = mem_grow(f->rows, &f->cap, f->count + 1, sizeof(*f->rows));
			row_fill(&f->rows[f->count], r, c);
			f->total++;
			f->count += row_matches(&f->view, c, &f->rows[f->count]);
		}
	if (f->count > 0 && (f->sort != BY_TIME || f->reversed))
		port_sort(f->rows, f->count, sizeof(*f->rows), row_compare, f);
}

/* --- totals ------------------------------------------------------------------------------------ */

static int compare_ms(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

/* Of those in which nobody took writes for some time that is known: one by hand has none. */
static void say_outages(const struct failovers *f, char *out, size_t size)
{
	int64_t ms[FAILOVERS_MAX];
	char median[UNITS_BYTES], worst[UNITS_BYTES];
	size_t count = 0;

	for (size_t i = 0; i < f->count && count < FAILOVERS_MAX; i++)
		if (f->rows[i].unwritable_ms > 0 && !f->rows[i].unwritable_is_limit)
			ms[count++] = f->rows[i].unwritable_ms;
	if (count == 0)
		return;
	if (count == 1) {
		snprintf(out, size, "; outage %s", units_duration(ms[0], worst));
		return;
	}
	qsort(ms, count, sizeof(ms[0]), compare_ms);
	snprintf(out, size, "; median outage %s, worst %s",
		 units_duration(count % 2 ? ms[count / 2] : (ms[count / 2 - 1] + ms[count / 2]) / 2,
				median),
		 units_duration(ms[count - 1], worst));
}

static void append(char *out, size_t size, size_t *said, size_t count, const char *what)
{
	size_t len = strlen(out);

	if (count > 0)
		snprintf(out + len, size - len, "%s%zu %s", (*said)++ ? ", " : ": ", count, what);
}

static void totals_fill(struct failovers *f)
{
	size_t by[CAUSE_REDOUBT + 1] = {0}, fates[FATE_COUNT] = {0};
	size_t switchovers = 0, lossy = 0, aborted = 0, unknown = 0, running = 0, said = 0, len;
	char *out = f->totals;

	for (size_t i = 0; i < f->count; i++) {
		by[f->rows[i].cause] += !f->rows[i].is_switchover;
		switchovers += f->rows[i].is_switchover;
		fates[f->rows[i].fate]++;
		lossy += f->rows[i].lost_writes;
		aborted += f->rows[i].aborted;
		unknown += f->rows[i].unknown;
		running += !f->rows[i].over;
	}
	snprintf(out, sizeof(f->totals), "%zu failover%s", f->count, f->count == 1 ? "" : "s");
	append(out, sizeof(f->totals), &said, fates[FATE_CRASHED], "after a crash");
	append(out, sizeof(f->totals), &said, fates[FATE_HUNG], "after a hang");
	append(out, sizeof(f->totals), &said, fates[FATE_CUT_OFF] + fates[FATE_UNREACHABLE], "in a partition");
	append(out, sizeof(f->totals), &said, fates[FATE_LOCKED], "after a password error");
	append(out, sizeof(f->totals), &said, fates[FATE_REPLICA], "after the master became a replica");
	append(out, sizeof(f->totals), &said, fates[FATE_OPEN], "after the master fell silent");
	append(out, sizeof(f->totals), &said, by[CAUSE_MANUAL] + by[CAUSE_REDOUBT], "manual");
	append(out, sizeof(f->totals), &said, switchovers, switchovers == 1 ? "switchover" : "switchovers");
	append(out, sizeof(f->totals), &said, by[CAUSE_UNKNOWN], "of unknown cause");
	len = strlen(out);
	if (lossy > 0)
		snprintf(out + len, sizeof(f->totals) - len, "; writes lost in %zu", lossy);
	len = strlen(out);
	say_outages(f, out + len, sizeof(f->totals) - len);
	len = strlen(out);
	if (running > 0)
		snprintf(out + len, sizeof(f->totals) - len, "; %zu running", running);
	len = strlen(out);
	if (aborted > 0)
		snprintf(out + len, sizeof(f->totals) - len, "; %zu aborted", aborted);
	len = strlen(out);
	if (unknown > 0)
		snprintf(out + len, sizeof(f->totals) - len, "; %zu unknown", unknown);
}

/* --- rebuild ----------------------------------------------------------------------------------- */

static const struct failover_record *record_of(const struct model *m, uint64_t id)
{
	for (size_t i = model_failover_count(m); i-- > 0;)
		if (model_failover_at(m, i)->id == id)
			return model_failover_at(m, i);
	return NULL;
}

static void failovers_rebuild(struct view *v, const struct view_context *c)
{
	struct failovers *f = failovers_of(v);
	const struct failover_record *r;
	size_t cursor = 0, deployments = 0;

	while (model_next_deployment(c->model, &cursor))
		deployments++;
	f->several = deployments > 1;
	rows_fill(f, c);
	totals_fill(f);
	if (f->full)
		list_hold(&v->list);
	list_begin(&v->list);
	if (!f->full && !f->moved)
		v->list.selected_id = 0;
	for (size_t i = 0; i < f->count; i++)
		list_add(&v->list, f->rows[i].id);
	list_end(&v->list);
	r = record_of(c->model, v->list.selected_id);
	if (!r)
		f->line_count = 0;
	else
		failovers_fill_lines(f, r, c);
	if (f->shown_id != (r ? r->id : 0))
		f->scroll = 0;
	f->shown_id = r ? r->id : 0;
	v->stale = false;
}

/* --- the view ---------------------------------------------------------------------------------- */

static unsigned scroll(struct failovers *f, enum command cmd)
{
	int page = f->page > 1 ? f->page - 1 : 1, last = (int)f->line_count - f->page;
	int was = f->scroll;

	switch (cmd) {
	case CMD_UP:
		f->scroll--;
		break;
	case CMD_DOWN:
		f->scroll++;
		break;
	case CMD_PAGE_UP:
		f->scroll -= page;
		break;
	case CMD_PAGE_DOWN:
		f->scroll += page;
		break;
	case CMD_HALF_UP:
		f->scroll -= (page + 1) / 2;
		break;
	case CMD_HALF_DOWN:
		f->scroll += (page + 1) / 2;
		break;
	case CMD_TOP:
		f->scroll = 0;
		break;
	case CMD_BOTTOM:
		f->scroll = last;
		break;
	default:
		return EFFECT_NONE;
	}
	if (f->scroll > last)
		f->scroll = last;
	if (f->scroll < 0)
		f->scroll = 0;
	return f->scroll != was ? EFFECT_REDRAW : EFFECT_DONE;
}

static bool failovers_sort_by(struct view *v, const char *column)
{
	struct failovers *f = failovers_of(v);

	for (size_t i = 0; i < BY_COUNT; i++) {
		if (strcmp(sort_columns[i], column) != 0)
			continue;
		f->reversed = f->sort == (enum failovers_sort)i && !f->reversed;
		f->sort = (enum failovers_sort)i;
		v->stale = true;
		return true;
	}
	return false;
}

static unsigned failovers_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct failovers *f = failovers_of(v);
	unsigned effect;

	(void)c;
	if (cmd == CMD_ENTER) {
		if (f->count == 0 || f->full) /* then the new master */
			return f->count > 0 ? EFFECT_OPEN_NODE : EFFECT_NONE;
		f->full = true;
		f->scroll = 0;
		return EFFECT_REDRAW;
	}
	if (cmd == CMD_BACK && f->full) {
		f->full = false;
		return EFFECT_REDRAW;
	}
	if (cmd == CMD_BACK)
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	if (f->full)
		return scroll(f, cmd);
	if (cmd == CMD_SORT_NEXT || cmd == CMD_SORT_REVERSE) {
		f->reversed = cmd == CMD_SORT_REVERSE && !f->reversed;
		if (cmd == CMD_SORT_NEXT)
			f->sort = (f->sort + 1) % BY_COUNT;
		v->stale = true;
		return EFFECT_REDRAW;
	}
	effect = view_list_act(v, cmd);
	/* Another one's time line. */
	v->stale |= effect == EFFECT_REDRAW;
	f->moved = v->list.selected > 0;
	return effect;
}

static int failovers_wanted_height(const struct view *v, const struct view_context *c, int width)
{
	(void)v, (void)c, (void)width;
	return 0;
}

static void failovers_selection(const struct view *v, struct selection *out)
{
	const struct failovers *f = failovers_of(v);

	if (v->list.selected >= f->count)
		return;
	out->deployment_id = f->rows[v->list.selected].deployment_id;
	out->group_id = f->rows[v->list.selected].group_id;
	out->node_id = f->rows[v->list.selected].node_id;
}

uint32_t failovers_view_selected(const struct view *v)
{
	return v->ops == &failovers_view ? (uint32_t)v->list.selected_id : 0;
}

static void failovers_copy(struct view *v, const struct view_context *c, struct buf *out)
{
	const struct failover_record *r = record_of(c->model, v->list.selected_id);

	if (r)
		failover_timeline_text(r, c, out);
}

static const enum command failovers_takes[] = {CMD_ENTER, CMD_SORT_NEXT, CMD_SORT_REVERSE,
						 CMD_WRITE, CMD_NONE};

const struct view_ops failovers_view = {
    .name = "failovers",
    .title = "Failovers",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_EVENTS | TOPIC_VALUES,
    .state_size = sizeof(struct failovers),
    .uses_filter = true,
    .copy = failovers_copy,
    .first_hints = {CMD_COPY},
    .takes = failovers_takes,
    .columns = sort_columns,
    .sort = failovers_sort_by,
    .init = failovers_init,
    .done = failovers_done,
    .rebuild = failovers_rebuild,
    .draw = failovers_draw,
    .act = failovers_act,
    .wanted_height = failovers_wanted_height,
    .of_all = true,
    .selection = failovers_selection,
};
