#include "config.h"

#include "statement_rows.h"

#include "captured.h"
#include "headless.h"
#include "model/short_names.h"
#include "statement_words.h"

#define SCREEN_WIDTH  200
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

/* Parses a group's heading, such as "mymaster  quorum 2 of 3  ckquorum ok". */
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

/* Parses the "since" column, which follows the last event's age: "<1 m  5 s  CLUSTER DOWN". */
static int64_t since_in(const char *row)
{
	int64_t ms;

	for (const char *gap = strstr(row, "  "); gap; gap = strstr(gap + 2, "  ")) {
		const char *event = gap + 2, *since = strstr(event, "  ");

		if (since && (event[0] == '<' || duration_at(event, &ms)) &&
		    duration_at(since + 2, &ms))
			return ms;
	}
	return FACT_UNKNOWN;
}

/* In a Fleet row, the deployment's name follows the health. */
static void parse_fleet_row(struct moment *m, const char *output, const char *line)
{
	const char *health, *row = skip_symbol(line, &health);
	const char *name = json_text(m->deployment, "name");
	struct statement *s;

	if (!row)
		return;
	row += strcspn(row, " ");
	row += strspn(row, " ");
	if (strncmp(row, name, strlen(name)) != 0 || row[strlen(name)] != ' ')
		return;
	s = add_statement(m, output, "", row);
	s->health = health;
	s->age_ms = since_in(s->text);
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
static void dump_with_addresses(const struct moment *m, struct screen *s, struct buf *out)
{
	static const char name_bytes[] = "abcdefghijklmnopqrstuvwxyz0123456789.:-*[]";
	char addr[ENDPOINT_TEXT_BYTES];
	struct buf drawn = BUF_INIT;
	size_t len;

	screen_dump(s, &drawn, false);
	for (const char *at = buf_str(&drawn); *at; at += len) {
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
	buf_free(&drawn);
}

static void collect_screen(struct moment *m, struct screen *s, const struct view_context *c,
			   const struct view_ops *ops, line_handler *handle)
{
	struct view *v = view_new(ops);
	struct pane whole = pane_whole(s);
	struct buf drawn = BUF_INIT;

	assert_true(screen_frame_begin(s));
	v->ops->rebuild(v, c);
	v->ops->draw(v, c, &whole, true);
	dump_with_addresses(m, s, &drawn);
	each_line(m, ops->name, buf_str(&drawn), handle);
	buf_free(&drawn);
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
	collect_screen(m, s, c, &fleet_view, parse_fleet_row);
}
