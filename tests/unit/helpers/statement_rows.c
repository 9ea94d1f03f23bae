#include "config.h"

#include "statement_rows.h"

#include "captured.h"
#include "headless.h"
#include "model/short_names.h"
#include "statement_words.h"
#include "views/topology/topology.h"

#define SCREEN_WIDTH  240 /* the status line has room for its full sentence and advice */
#define SCREEN_HEIGHT 40

/* Sets *health from the line's first health symbol. Returns the text after it, or NULL. */
static const char *skip_symbol(const char *line, const char **health)
{
	static const char *const symbols[][2] = {
	    {"✖ ", "critical"}, {"◐ ", "warning"}, {"○ ", "unknown"}, {"● ", "ok"}};
	const char *first = NULL;

	for (size_t i = 0; i < sizeof(symbols) / sizeof(symbols[0]); i++) {
		const char *hit = strstr(line, symbols[i][0]);

		if (hit && (!first || hit < first)) {
			first = hit;
			*health = symbols[i][1];
		}
	}
	return first ? first + strlen("● ") : NULL;
}

/* Adds the row up to the end of its state column; the numbers follow after a wide gap. */
static void add_row(struct moment *m, const char *output, const char *addr, const char *row,
		    const char *health)
{
	char text[STATEMENT_TEXT];
	const char *state = row + strlen(addr), *gap;

	state += strspn(state, " ");
	state += strcspn(state, " ");
	state += strspn(state, " ");
	gap = strstr(state, "    ");
	snprintf(text, sizeof(text), "%.*s", (int)(gap ? gap - row : (int)strlen(row)), row);
	/* A server that is down is always drawn as critical, whatever its loss means. */
	if (strcmp(server_status(m, addr), "down") == 0)
		assert_string_not_equal(health, "warning");
	if (!server_is_up(m, addr) && strcmp(health, "critical") == 0)
		health = "";
	add_statement(m, output, addr, text)->health = health;
}

static void parse_row(struct moment *m, const char *output, const char *line)
{
	const char *health, *row = skip_symbol(line, &health), *addr;

	if (!row)
		return;
	addr = first_server_in(m, row);
	if (addr[0] && find_server(row, addr) == row)
		add_row(m, output, addr, row, health);
}

/* Parses a group's heading, such as "mymaster  quorum 2 (3 Sentinels)  ckquorum ok". */
static void parse_heading(struct moment *m, const char *line)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++) {
		const char *name = strstr(line, master_name(master));

		if (name && name - line < 8 && name[strlen(master_name(master))] == ' ')
			add_statement(m, "topology", master_addr(master), name);
	}
}

/* A note about a failover may begin with an address as well. */
static void parse_topology_row(struct moment *m, const char *output, const char *line)
{
	static const char note[] = " cannot be promoted";
	const char *health;

	if (!skip_symbol(line, &health))
		parse_heading(m, line);
	else if (!strstr(line, note))
		parse_row(m, output, line);
}

struct screen *open_for_rows(bool is_wide)
{
	return open_headless(is_wide ? 2 * SCREEN_WIDTH : SCREEN_WIDTH, SCREEN_HEIGHT, false);
}

static const struct node *node_named(const struct moment *m, const char *word, size_t len)
{
	const struct node *n;

	for (size_t cursor = 0; (n = model_next_member(m->model, m->deployment_id, &cursor));) {
		const char *name = node_short_name(m->model, n);

		if (strlen(name) == len && memcmp(name, word, len) == 0)
			break;
	}
	return n;
}

/* Screens show short names, and the rules compare addresses. */
static void add_with_addresses(const struct moment *m, const char *drawn, struct buf *out)
{
	static const char name_bytes[] = "abcdefghijklmnopqrstuvwxyz0123456789.:-*[]";
	char addr[ENDPOINT_TEXT_BYTES];
	size_t len;

	for (const char *at = drawn; *at; at += len) {
		len = strspn(at, name_bytes);
		len -= len > 0 && strchr(".:", at[len - 1]);
		const struct node *n = len > 0 ? node_named(m, at, len) : NULL;

		if (len == 0)
			len = 1 + strcspn(at + 1, name_bytes);
		if (n)
			buf_addstr(out, endpoint_format(&n->addr, addr));
		else
			buf_add(out, at, len);
	}
}

static void collect_screen(struct moment *m, struct screen *s, const struct view_context *c,
			   const struct view_ops *ops, line_handler *handle)
{
	struct view *v = view_new(ops);
	struct pane whole = pane_whole(s);
	struct buf shown = BUF_INIT, drawn = BUF_INIT;

	assert_true(screen_frame_begin(s));
	v->ops->rebuild(v, c);
	v->ops->draw(v, c, &whole, true);
	screen_dump(s, &shown, false);
	add_with_addresses(m, buf_str(&shown), &drawn);
	buf_free(&shown);
	each_line(m, ops->name, buf_str(&drawn), handle);
	buf_free(&drawn);
	view_free(v);
}

/* A deployment's own row has its headline, and the worst of its rows has its health. */
static void collect_fleet(struct moment *m, const struct view_context *c)
{
	struct view *v = view_new(&fleet_view);
	struct topology *t = topology_of(v);
	enum health worst = HEALTH_OK;

	view_rebuild(v, c);
	topology_fill_all(t, c);
	for (size_t i = 0; i < t->count; i++) {
		const struct topo_row *row = &t->rows[i];

		if (row->deployment_id != m->deployment_id)
			continue;
		worst = health_worse(worst, row->health);
		if (row->group_id != 0 || !row->state[0])
			continue;
		struct buf text = BUF_INIT;

		add_with_addresses(m, row->state, &text);
		add_statement(m, "fleet", "", buf_str(&text));
		buf_free(&text);
	}
	add_statement(m, "worst row of the fleet", "", "")->health = health_name(worst);
	view_free(v);
}

static void parse_headline(struct moment *m, const char *output, const char *line)
{
	const char *begin = line + strspn(line, " ");

	if (begin[0] && strncmp(begin, "redoubt ", 8) != 0)
		add_statement(m, output, "", begin);
}

static void collect_status_line(struct moment *m, struct screen *s, const struct view_context *c)
{
	static const struct tab tab = {.key = '1', .name = "Dashboard", .short_name = "Dash"};
	struct pane whole = pane_whole(s), two = pane_sub(&whole, 0, 0, 2, whole.width);
	struct buf drawn = BUF_INIT;

	assert_true(screen_frame_begin(s));
	header_draw(&two, c, &tab, 1, 0);
	screen_dump(s, &drawn, false);
	each_line(m, "line 2", buf_str(&drawn), parse_headline);
	buf_free(&drawn);
}

void collect_screens(struct moment *m, struct screen *s, const struct view_context *c)
{
	collect_status_line(m, s, c);
	collect_screen(m, s, c, &topology_view, parse_topology_row);
	collect_screen(m, s, c, &replication_view, parse_row);
	collect_screen(m, s, c, &nodes_view, parse_row);
	collect_fleet(m, c);
}
