/* The master's clients by application; Enter lists the connections of one. */
#include <string.h>

#include "analysis/load/slow_clients.h"
#include "views/load/load_private.h"

#define FRESH_MS         15000
#define UNREAD_MIN_BYTES 100000 /* a smaller output buffer is normal */

enum { GLYPH, NAME, FROM, COUNT, IDLE, LAST, AGE, UNREAD, COMMANDS, SENT, COLUMNS };

static const struct table_column columns[COLUMNS] = {
    [GLYPH] = LOAD_GLYPH_COLUMN,
    [NAME] =
	{.title = "name", .min_width = 10, .max_width = 32, .fits_content = true, .claims = true},
    [FROM] = {.title = "from",
	      .min_width = 10,
	      .max_width = 42,
	      .rank = 2,
	      .fits_content = true,
	      .text = addr_draw},
    [COUNT] = {.title = "conns", .min_width = 6, .rank = 1, .right = true},
    [IDLE] = {.title = "idle", .min_width = 6, .rank = 6, .right = true},
    [LAST] = {.title = "last", .min_width = 11, .max_width = 24, .rank = 3, .fits_content = true},
    [AGE] = {.title = "newest", .min_width = 7, .rank = 5, .right = true},
    [UNREAD] = {.title = "unread", .min_width = 7, .rank = 4, .right = true},
    [COMMANDS] = {.title = "commands", .min_width = 9, .rank = 7, .right = true},
    [SENT] = {.title = "sent", .min_width = 7, .rank = 8, .right = true},
};
static const char *const column_names[] = {"name",   "from",   "conns",    "idle", "last",
					   "newest", "unread", "commands", "sent", NULL};

struct clients_pane {
	struct load_table table;
	uint64_t opened; /* the application whose connections are listed; 0: none */
};

static uint64_t id_of(const struct application *a)
{
	return load_row_id(load_row_id(load_row_id((uint64_t)a->kind, a->name), a->host), a->user);
}

/* Shows a duration in its largest unit only: "3 m". */
static void put_seconds(struct load_row *row, size_t column, int64_t s)
{
	char text[UNITS_BYTES],
	    *blank = strchr(units_age(s < INT32_MAX ? s * 1000 : UNITS_UNKNOWN, text), ' ');

	blank = blank ? strchr(blank + 1, ' ') : NULL;
	if (blank)
		*blank = '\0';
	load_cell_number(row, column, (double)s, text);
}

static void put_counts(struct load_row *row, int64_t unread, int64_t commands, int64_t sent)
{
	char text[UNITS_BYTES];

	if (unread >= UNREAD_MIN_BYTES)
		load_cell_number(row, UNREAD, (double)unread, units_bytes(unread, text));
	if (commands >= 0)
		load_cell_number(row, COMMANDS, (double)commands, units_count(commands, text));
	if (sent >= 0)
		load_cell_number(row, SENT, (double)sent, units_bytes(sent, text));
}

static bool matches_target(const struct application *a, const struct action_target *target)
{
	if (target->kind == ACTION_TARGET_MONITORS)
		return a->kind == CLIENT_MONITOR;
	if (a->kind != CLIENT_APPLICATION || target->kind == ACTION_TARGET_NONE)
		return false;
	if (target->kind == ACTION_TARGET_SLOW_READERS)
		return a->unread_bytes >= UNREAD_MIN_BYTES;
	return strcmp(a->name, target->name) == 0 && strcmp(a->host, target->host) == 0;
}

static void add_application(struct load_table *t, const struct application *a, size_t index,
			    enum health health)
{
	struct load_row *row = load_row_add(t, id_of(a), index);
	char text[UNITS_BYTES];

	row->health = health;
	row->selection.aim = action_target_of_application(a);
	load_cell_text(row, NAME, "%s", application_label(a));
	load_cell_text(row, FROM, "%s", a->host[0] ? a->host : "several");
	load_cell_number(row, COUNT, (double)a->count, units_count(a->count, text));
	put_seconds(row, IDLE, a->idle_s);
	load_cell_text(row, LAST, "%s", a->kind == CLIENT_MONITOR ? "MONITOR" : a->command);
	put_seconds(row, AGE, a->youngest_s);
	put_counts(row, a->unread_bytes, a->commands, a->sent_bytes);
	for (size_t i = 0; a->kind > CLIENT_APPLICATION && i < COLUMNS; i++)
		row->cells[i].is_dim = true;
}

static bool is_suspect(const struct model *m, const struct problem *p, const struct application *a)
{
	const struct node *n = model_node(m, p->node_id);

	if (n && a == slow_likely_client(n, p->kind))
		return true;
	return a->scripts > 0 && load_is_script(p->kind);
}

static enum health cause_health(const struct model *m, const struct slow_causes *causes,
				const struct application *a)
{
	for (size_t i = 0; i < causes->count; i++) {
		struct action_target target = action_target_of_problem(m, &causes->items[i]);

		if (matches_target(a, &target) || is_suspect(m, &causes->items[i], a))
			return causes->items[i].health;
	}
	return HEALTH_OK;
}

/* Applications that cause slowness are listed first. */
static void add_applications(struct load_table *t, const struct view_context *c,
			     const struct node *n, const struct clients *list)
{
	struct slow_causes causes;

	slow_causes_of(c->model, n, c->now_ms, &causes);
	for (int is_cause = 1; is_cause >= 0; is_cause--)
		for (size_t i = 0; i < list->application_count; i++) {
			enum health cause = cause_health(c->model, &causes, &list->applications[i]);

			if ((cause != HEALTH_OK) == is_cause)
				add_application(t, &list->applications[i], i, cause);
		}
}

static void add_connections(struct load_table *t, const struct clients *list, size_t index)
{
	const struct application *a = &list->applications[index];
	size_t count;
	const struct connection *all = clients_connections(list, a, &count);

	for (size_t i = 0; i < count; i++) {
		struct load_row *row = load_row_add(t, (uint64_t)all[i].id * 2 + 2, index);

		row->selection.aim = action_target_of_connection(a, &all[i]);
		load_cell_text(row, NAME, "id %lld", (long long)all[i].id);
		load_cell_text(row, FROM, "%s:%lld", a->host, (long long)all[i].port);
		put_seconds(row, IDLE, all[i].idle_s);
		load_cell_text(row, LAST, "%s", all[i].command);
		put_seconds(row, AGE, all[i].age_s);
		put_counts(row, all[i].unread_bytes, all[i].commands, all[i].sent_bytes);
	}
	text_format(t->extra, sizeof(t->extra), "%s: %zu of %lld connected", application_label(a),
		    count, (long long)a->count);
	text_format(t->empty, sizeof(t->empty),
		    "its connections were not kept: there are too many");
}

static void explain_empty(struct load_table *t, const struct view_context *c, const struct node *n)
{
	enum clients_state state = clients_state(n);
	char count[UNITS_BYTES], key[KEYMAP_HINT_BYTES];

	if (state == CLIENTS_NOT_REQUESTED || (c->replay && state == CLIENTS_MANY))
		text_format(t->empty, sizeof(t->empty), "%s", load_no_data_reason(c, n));
	else if (state == CLIENTS_MANY)
		text_format(t->empty, sizeof(t->empty),
			    "%s clients, and listing them stalls the server: %s lists once",
			    units_count(n->info.connected_clients, count),
			    keymap_hint(c->keys, CMD_ENTER, key));
	else
		text_format(t->empty, sizeof(t->empty), "unknown: %s", clients_why_unknown(state));
}

static void fill(struct load_table *t, const struct view_context *c, const struct node *n)
{
	struct clients_pane *pane = (struct clients_pane *)(void *)t;
	const struct clients *list = node_clients(n);
	char total[UNITS_BYTES], age[UNITS_BYTES];

	if (!c->zoomed || t->node_id != n->id)
		pane->opened = 0;
	if (!list) {
		explain_empty(t, c, n);
		return;
	}
	for (size_t i = 0; pane->opened != 0 && i < list->application_count; i++)
		if (id_of(&list->applications[i]) == pane->opened) {
			add_connections(t, list, i);
			return;
		}
	pane->opened = 0;
	add_applications(t, c, n, list);
	units_count(list->total, total);
	if (c->now_ms - list->listed_ms > FRESH_MS)
		text_format(t->extra, sizeof(t->extra), "%s connected, %s ago", total,
			    units_age(c->now_ms - list->listed_ms, age));
	else
		text_format(t->extra, sizeof(t->extra), "%s connected", total);
}

static void details(const struct load_row *row, const struct view_context *c, const struct node *n,
		    struct load_lines *out)
{
	const struct clients *list = node_clients(n);
	const struct application *a;
	char newest[UNITS_BYTES], oldest[UNITS_BYTES];

	(void)c;
	if (!list || row->item >= list->application_count)
		return;
	a = &list->applications[row->item];
	load_line_add(out, "application", STYLE_STRONG, "%s%s%s", application_label(a),
		      a->host[0] ? " at " : "", a->host);
	if (a->user[0])
		load_line_add(out, "user", STYLE_TEXT, "%s", a->user);
	if (a->library[0])
		load_line_add(out, "library", STYLE_TEXT, "%s", a->library);
	load_line_add(out, "connections", STYLE_TEXT,
		      "%lld open (%lld unused); the newest is %s old, the oldest %s",
		      (long long)a->count, (long long)a->unused,
		      units_age(a->youngest_s * 1000, newest),
		      units_age(a->oldest_s * 1000, oldest));
}

static const struct load_kind kind = {
    .columns = columns, .count = COLUMNS, .fill = fill, .details = details};

static void clients_init(struct view *v)
{
	((struct load_table *)(void *)v)->kind = &kind;
}

static unsigned clients_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct clients_pane *pane = (struct clients_pane *)(void *)v;
	const struct load_row *row = load_table_selected(&pane->table);

	if (cmd != CMD_ENTER || pane->opened != 0)
		return load_table_act(v, c, cmd);
	if (!row)
		return v->filter[0] || c->replay ? EFFECT_NONE : EFFECT_LIST_CLIENTS;
	pane->opened = row->id;
	view_set_filter(v, "");
	return EFFECT_ZOOM;
}

const struct view_ops load_clients_view = {
    .name = "clients",
    .title = "Clients",
    .state_size = sizeof(struct clients_pane),
    .columns = column_names,
    .init = clients_init,
    .act = clients_act,
    LOAD_TABLE_OPS,
};
