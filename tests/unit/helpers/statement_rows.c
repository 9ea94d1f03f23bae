#include "config.h"

#include "statement_rows.h"

#include "captured.h"
#include "headless.h"
#include "statement_words.h"

#define SCREEN_WIDTH  200
#define SCREEN_HEIGHT 40

/* "├─◐ 127.0.0.1:6390  replica full resync risk in 12 s      7.0.15": its sign and what stands behind it. */
static const char *behind_sign(const char *line, const char **health)
{
	static const char *const signs[][2] = {
	    {"✖ ", "critical"}, {"◐ ", "warning"}, {"○ ", "unknown"}, {"● ", "ok"}};
	const char *first = NULL;

	for (size_t i = 0; i < sizeof(signs) / sizeof(signs[0]); i++) {
		const char *hit = strstr(line, signs[i][0]);

		if (hit && (!first || hit < first)) {
			first = hit;
			*health = signs[i][1];
		}
	}
	return first ? first + strlen("● ") : NULL;
}

/* Up to the end of what is said of its state: numbers follow behind a gap. */
static void say_row(struct moment *m, const char *output, const char *addr, const char *row,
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
	say(m, output, addr, text)->health = health;
}

static void take_row(struct moment *m, const char *output, const char *line)
{
	const char *health, *row = behind_sign(line, &health), *addr;

	if (!row)
		return;
	addr = server_named(m, row);
	if (addr[0] && find_server(row, addr) == row)
		say_row(m, output, addr, row, health);
}

/* The heading of a master's servers: "mymaster  quorum 2 of 3  ckquorum ok  if it fails, 127.0.0.1:6392 takes over" */
static void take_heading(struct moment *m, const char *line)
{
	const json_t *master;

	for (size_t i = 0; (master = master_at(m, i)); i++) {
		const char *name = strstr(line, master_name(master));

		if (name && name - line < 8 && name[strlen(master_name(master))] == ' ')
			say(m, "topology", master_addr(master), name);
	}
}

/* A note about a failover may begin with an address as well. */
static void take_topology_row(struct moment *m, const char *output, const char *line)
{
	static const char note[] = " cannot be promoted";
	const char *health;

	if (!behind_sign(line, &health))
		take_heading(m, line);
	else if (!strstr(line, note))
		take_row(m, output, line);
}

/* "<1 m  5 s  CLUSTER DOWN": since when stands behind the last event's age. */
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

/* A fleet's row has the deployment's name behind its health in capitals. */
static void take_fleet_row(struct moment *m, const char *output, const char *line)
{
	const char *health, *row = behind_sign(line, &health);
	const char *name = json_word(m->deployment, "name");
	struct statement *s;

	if (!row)
		return;
	row += strcspn(row, " ");
	row += strspn(row, " ");
	if (strncmp(row, name, strlen(name)) != 0 || row[strlen(name)] != ' ')
		return;
	s = say(m, output, "", row);
	s->health = health;
	s->age_ms = since_in(s->text);
}

struct screen *open_for_rows(void)
{
	return open_headless(SCREEN_WIDTH, SCREEN_HEIGHT, false);
}

static void say_screen(struct moment *m, struct screen *s, const struct view_context *c,
		       const struct view_ops *ops, take_line *take)
{
	struct view *v = view_new(ops);
	struct pane whole = pane_whole(s);
	struct buf drawn = BUF_INIT;

	assert_true(screen_frame_begin(s));
	v->ops->rebuild(v, c);
	v->ops->draw(v, c, &whole, true);
	screen_dump(s, &drawn, false);
	each_line(m, ops->name, buf_str(&drawn), take);
	buf_free(&drawn);
	view_free(v);
}

static void take_headline(struct moment *m, const char *output, const char *line)
{
	const char *begin = line + strspn(line, " ");

	if (begin[0] && strncmp(begin, "redoubt ", 8) != 0)
		say(m, output, "", begin);
}

/* The screen's second line: the headline, with what to do. */
static void say_second_line(struct moment *m, struct screen *s, const struct view_context *c)
{
	static const struct tab tab = {'1', "Dashboard", "Dash", 0, false};
	struct pane whole = pane_whole(s), two = pane_sub(&whole, 0, 0, 2, SCREEN_WIDTH);
	struct buf drawn = BUF_INIT;

	assert_true(screen_frame_begin(s));
	header_draw(&two, c, &tab, 1, 0);
	screen_dump(s, &drawn, false);
	each_line(m, "line 2", buf_str(&drawn), take_headline);
	buf_free(&drawn);
}

void say_screens(struct moment *m, struct screen *s, const struct view_context *c)
{
	say_second_line(m, s, c);
	say_screen(m, s, c, &topology_view, take_topology_row);
	say_screen(m, s, c, &replication_view, take_row);
	say_screen(m, s, c, &nodes_view, take_row);
	say_screen(m, s, c, &fleet_view, take_fleet_row);
}
