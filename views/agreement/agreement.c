/* Who says what of whom. With Sentinels a text per master, the worst first and open: can it fail
 * over, to whom, what each Sentinel says of it, which replicas are passed over, and who is listed
 * although nobody can reach it. In a cluster: what CLUSTER INFO of each node says. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/failover/readiness.h"
#include "analysis/state/group_state.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/wrap.h"
#include "views/agreement/agreement_private.h"

/* --- the lines: in which order what is said, and what the filter leaves ----------------------- */

#define LINES_MAX 20000 /* of servers that list without end */
#define PROOFS_MAX 8    /* of more shards, only the selected one shows its conditions */
#define LABEL_COLUMNS 11

static size_t store(struct agree_view *t, const char *text, size_t len)
{
	size_t at = t->texts.len;

	buf_add(&t->texts, text, len);
	buf_add(&t->texts, "", 1);
	return at;
}

/* Unique: the group, what it is about, and the how manieth of these lines. */
static uint64_t line_id(const struct agree_view *t, enum agree_about about, uint32_t group_id)
{
	uint32_t nth = 0;

	for (size_t i = t->count; i > 0; i--) {
		const struct agree_line *before = &t->lines[i - 1];

		if (before->group_id != group_id) /* one master's lines stand together */
			break;
		if (((before->id >> 24) & 0xff) != (uint64_t)about)
			continue;
		nth = (uint32_t)(before->id & 0xffffff) + 1;
		break;
	}
	return (uint64_t)group_id << 32 | (uint64_t)about << 24 | (nth & 0xffffff);
}

struct agree_line *agree_line_add(struct agree_view *t, enum agree_kind kind, enum agree_about about,
				  uint32_t group_id, uint32_t node_id)
{
	struct agree_line *line;

	t->lines = mem_grow(t->lines, &t->cap, t->count + 1, sizeof(*t->lines));
	line = &t->lines[t->count];
	*line = (struct agree_line){.id = line_id(t, about, group_id),
				    .group_id = group_id,
				    .node_id = node_id,
				    .kind = kind,
				    .style = STYLE_TEXT,
				    .glyph = -1,
				    .text = SIZE_MAX};
	t->count++;
	return line;
}

void agree_text_add(struct agree_view *t, enum agree_about about, uint32_t group_id, uint32_t node_id,
		    enum style_role style, int glyph, int indent, const char *fmt, ...)
{
	int columns = t->width - indent - 2 * (glyph >= 0);
	struct buf whole = BUF_INIT;
	const char *text;
	size_t len;
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&whole, fmt, ap);
	va_end(ap);
	len = whole.len;
	buf_addf(&whole, "%*s", SENTENCE_BYTES, ""); /* room for names that are longer than addresses */
	whole.data[len] = '\0';
	view_use_names(t->context, whole.data, whole.len);
	text = whole.data;
	if (columns < 8)
		columns = 8;
	do {
		struct agree_line *line;
		struct span row = wrap_next(&text, columns, WRAP_SPLIT);

		if (t->count >= LINES_MAX)
			break;
		line = agree_line_add(t, AGREE_LINE_TEXT, about, group_id, node_id);
		line->style = style;
		line->glyph = glyph;
		line->indent = indent;
		line->text = store(t, row.at, row.len);
		if (glyph >= 0) /* what follows stands below the first word */
			indent += 2;
		glyph = -1;
	} while (*text);
	buf_free(&whole);
}

void agree_labelled_add(struct agree_view *t, enum agree_about about, const struct group *g, enum health health,
			const char *label, const char *text)
{
	size_t first = t->count;
	char line[2 * SENTENCE_BYTES];

	/* The text wraps in its own column, and the label is put before its first line. */
	agree_text_add(t, about, g->id, g->master_id, health == HEALTH_OK ? STYLE_TEXT : health_style(health),
		       (int)health_glyph(health), 2 + LABEL_COLUMNS, "%s", text);
	if (t->count == first)
		return;
	text_format(line, sizeof(line), "%-*s%s", LABEL_COLUMNS, label, buf_str(&t->texts) + t->lines[first].text);
	t->lines[first].text = store(t, line, strlen(line));
	t->lines[first].indent = 2;
}

/* --- a master ------------------------------------------------------------------------------ */

static uint32_t open_group(const struct agree_view *t)
{
	for (size_t i = 0; i < t->group_count; i++)
		if (t->groups[i] == t->opened)
			return t->opened;
	return t->all_closed && t->group_count > 1 ? 0 : t->group_count ? t->groups[0] : 0;
}

bool agree_shows_proof(const struct agree_view *t, uint32_t group_id)
{
	return t->table.kind == KIND_CLUSTER && (t->group_count <= PROOFS_MAX || group_id == open_group(t));
}

/* "NO  mymaster ...": verdict of a master that is closed. */
static void agree_fill_heading(struct agree_view *t, const struct view_context *c, struct agree_line *line)
{
	const struct group *g = model_group(c->model, line->group_id);
	struct agreement a;
	struct failover_state failover;
	const struct readiness *r = &failover.readiness;
	struct verdict verdict;
	bool open = line->group_id == open_group(t) && t->table.kind != KIND_CLUSTER;
	char text[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];
	const char *master;
	enum health worst;

	if (line->text != SIZE_MAX || !g)
		return;
	agreement_of(c->model, g, c->now_ms, &a);
	group_failover_outlook(c->model, g, c->now_ms, &failover);
	readiness_add_manual_choice(c->model, g, c->now_ms, &failover.readiness);
	health_group(c->model, g, c->now_ms, &verdict);
	worst = health_worse(verdict.health, readiness_health(r));
	line->glyph = (int)health_glyph(worst);
	line->style = health_style(worst);
	master = address_of(c->model, g->master_id, addr);
	/* What is open says below whether it can fail over. */
	text_format(text, sizeof(text), "%s%s%s  %s%s", g->name,
		    strcmp(g->name, master) == 0 ? "" : "  ",
		    strcmp(g->name, master) == 0 ? "" : master,
		    a.split_brain && !agree_awaits_demotion(c, g, &a) ? "SPLIT BRAIN: " : "",
		    a.split_brain ? a.text
		    : open	       ? verdict.text[0] ? verdict.text : "ok"
		    : agree_shows_proof(t, g->id) ? readiness_heading(r) : r->text);
	view_use_names(c, text, sizeof(text));
	line->text = store(t, text, strlen(text));
}

static void group_add(struct agree_view *t, const struct view_context *c, const struct deployment *d,
		      const struct group *g, bool open)
{
	if (t->group_count > 1) /* else the frame has its name */
		agree_line_add(t, AGREE_LINE_HEADING, ABOUT_MASTER, g->id, g->master_id);
	if (!open)
		return;
	agree_verdicts_add(t, c, g);
	agree_table_add(t, c, d, g);
	agree_replicas_add(t, c, g);
	agree_ghosts_add(t, c, g);
}

/* --- filter -------------------------------------------------------------------------------- */

static bool line_matches(struct agree_view *t, const struct view_context *c, struct agree_line *line)
{
	char text[2 * SENTENCE_BYTES];

	if (line->kind == AGREE_LINE_HEADING)
		agree_fill_heading(t, c, line);
	if (line->kind == AGREE_LINE_CELLS) {
		agree_table_text(t, c, line, text, sizeof(text));
		return view_matches_servers(&t->view, c, c->deployment_id, text);
	}
	return line->text != SIZE_MAX &&
	       view_matches_servers(&t->view, c, c->deployment_id, buf_str(&t->texts) + line->text);
}

/* Keeps what matches, with the head of its master and the titles of its table. */
static void filter_lines(struct agree_view *t, const struct view_context *c)
{
	size_t kept = 0, heading = SIZE_MAX, titles = SIZE_MAX;

	for (size_t i = 0; i < t->count; i++) {
		struct agree_line line = t->lines[i];

		if (line.kind == AGREE_LINE_HEADING) {
			heading = i;
			titles = SIZE_MAX;
		}
		if (line.kind == AGREE_LINE_TITLES)
			titles = i;
		if (!line_matches(t, c, &line))
			continue;
		/* kept never gets ahead of them: both lie before i. */
		if (heading != SIZE_MAX && heading != i)
			t->lines[kept++] = t->lines[heading];
		heading = SIZE_MAX;
		if (titles != SIZE_MAX && line.kind == AGREE_LINE_CELLS) {
			t->lines[kept++] = t->lines[titles];
			titles = SIZE_MAX;
		}
		t->lines[kept++] = line;
	}
	t->count = kept;
}

/* Makes lines for t->width. */
static void agree_make_lines(struct agree_view *t, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	uint32_t open = open_group(t);
	bool at_top = t->view.list.top == 0;

	t->context = c;
	t->count = 0;
	buf_reset(&t->texts);
	t->table.count = 0;
	if (d && d->kind == KIND_CLUSTER) {
		agree_cluster_add(t, c, d);
		agree_table_add(t, c, d, NULL);
		agree_shards_add(t, c, d);
	} else {
		for (size_t i = 0; d && i < t->group_count; i++) {
			const struct group *g = model_group(c->model, t->groups[i]);

			if (g)
				group_add(t, c, d, g, g->id == open);
		}
	}
	if (t->view.filter[0])
		filter_lines(t, c);
	list_begin(&t->view.list);
	for (size_t i = 0; i < t->count; i++)
		list_add(&t->view.list, t->lines[i].id);
	list_end(&t->view.list);
	/* The worst news come first: who looks at the top must not lose them because the selected row
	 * keeps its place. */
	if (at_top)
		t->view.list.top = 0;
}

/* --- drawing ---------------------------------------------------------------------------------- */

static const char *text_of(const struct agree_view *t, const struct agree_line *line)
{
	return line->text != SIZE_MAX ? buf_str(&t->texts) + line->text : "";
}

static void draw_line(struct agree_view *t, const struct view_context *c, const struct pane *p, int y,
		      struct agree_line *line)
{
	int x = line->indent;

	if (line->kind == AGREE_LINE_TITLES || line->kind == AGREE_LINE_CELLS) {
		agree_table_draw(t, c, p, y, line);
		return;
	}
	if (line->kind == AGREE_LINE_HEADING)
		agree_fill_heading(t, c, line);
	if (line->glyph >= 0)
		x = pane_glyph(p, y, x, line->style, (enum glyph)line->glyph) + 1;
	sentence_draw(p, y, x, -1, line->style, text_of(t, line));
}

/* Whose text it is, where only one is told of. */
static void frame_words(const struct agree_view *t, const struct view_context *c, char *out,
			size_t size)
{
	const struct group *g = t->group_count == 1 ? model_group(c->model, t->groups[0]) : NULL;
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (g && t->table.kind == KIND_SENTINEL)
		text_format(out, size, "%s  %s", g->name,
			    address_of(c->model, g->master_id, addr));
	else if (t->group_count > 1 && t->table.kind != KIND_CLUSTER)
		snprintf(out, size, "%zu masters", t->group_count);
	view_use_names(c, out, size);
}

static void agreement_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	struct agree_view *t = (struct agree_view *)(void *)v;
	bool framed = view_is_framed(p->height, p->width);
	int width = p->width - 2 * framed - 1;
	char extra[SENTENCE_BYTES];
	struct pane in;
	size_t first;

	/* Lines are made for a width, which only the pane knows. */
	if (width != t->width && width > 0) {
		t->width = width;
		agree_make_lines(t, c);
	}
	frame_words(t, c, extra, sizeof(extra));
	in = view_frame(v, p, extra, focused);
	if (t->count == 0) {
		view_say(&in, STYLE_DIM,
			 v->filter[0] ? "nothing matches the filter" : "no answer yet");
		return;
	}
	first = list_layout(&v->list, in.height);
	for (int y = 0; y < in.height && first + (size_t)y < t->count; y++) {
		draw_line(t, c, &in, y, &t->lines[first + (size_t)y]);
		if (focused && first + (size_t)y == v->list.selected)
			pane_restyle(&in, y, 0, in.width, STYLE_SELECTED);
	}
	list_draw_marks(&v->list, &in);
}

/* --- the state of the view -------------------------------------------------------------------- */

static struct agree_view *agreement_of_view(struct view *v)
{
	return (struct agree_view *)(void *)v;
}

static void agreement_done(struct view *v)
{
	struct agree_view *t = agreement_of_view(v);

	free(t->lines);
	free(t->groups);
	free(t->table.speakers);
	buf_free(&t->texts);
}

/* --- rebuild ------------------------------------------------------------------------------- */

struct ranked {
	uint32_t id, at; /* at: by name */
	int badness;
};

static int ranked_compare(const void *left, const void *right)
{
	const struct ranked *a = left, *b = right;

	if (a->badness != b->badness)
		return a->badness > b->badness ? -1 : 1;
	return (a->at > b->at) - (a->at < b->at);
}

static int badness_of(const struct view_context *c, const struct group *g)
{
	struct agreement a;
	struct verdict verdict;

	agreement_of(c->model, g, c->now_ms, &a);
	health_group(c->model, g, c->now_ms, &verdict);
	if (a.split_brain)
		return 100;
	return 10 * (int)verdict.health + (a.known && !a.agree);
}

static void rank_groups(struct agree_view *t, const struct view_context *c,
			const struct deployment *d)
{
	size_t count = d ? d->group_count : 0;
	struct ranked *ranked = mem_alloc((count ? count : 1) * sizeof(*ranked));

	for (size_t i = 0; i < count; i++)
		ranked[i] = (struct ranked){
		    d->groups[i]->id, (uint32_t)i,
		    d->kind == KIND_CLUSTER ? 0 : badness_of(c, d->groups[i])};
	qsort(ranked, count, sizeof(*ranked), ranked_compare);
	t->groups = mem_grow(t->groups, &t->group_cap, count, sizeof(*t->groups));
	for (size_t i = 0; i < count; i++)
		t->groups[i] = ranked[i].id;
	t->group_count = count;
	free(ranked);
}

static void agreement_rebuild(struct view *v, const struct view_context *c)
{
	struct agree_view *t = agreement_of_view(v);

	rank_groups(t, c, model_deployment(c->model, c->deployment_id));
	/* Before the first frame nobody knows how wide it will be. */
	if (t->width == 0)
		t->width = 78;
	agree_make_lines(t, c);
	v->stale = false;
}

/* --- the view ------------------------------------------------------------------------------ */

static struct agree_line *selected_line(struct agree_view *t)
{
	return t->view.list.selected < t->count ? &t->lines[t->view.list.selected] : NULL;
}

static uint32_t node_of(const struct agree_view *t, const struct agree_line *line)
{
	if (line->kind == AGREE_LINE_CELLS && t->table.turned)
		return t->speaker;
	return line->node_id;
}

static unsigned enter(struct agree_view *t, const struct view_context *c)
{
	const struct agree_line *line = selected_line(t);
	const struct node *n = line ? model_node(c->model, node_of(t, line)) : NULL;

	if (!line)
		return EFFECT_NONE;
	if (line->kind == AGREE_LINE_HEADING && t->group_count > 1 && t->table.kind != KIND_CLUSTER) {
		t->all_closed = line->group_id == t->opened ||
				(t->opened == 0 && !t->all_closed &&
				 line->group_id == t->groups[0]);
		t->opened = t->all_closed ? 0 : line->group_id;
		t->view.stale = true;
		return EFFECT_REDRAW;
	}
	return n ? EFFECT_OPEN_NODE : EFFECT_NONE;
}

static unsigned agreement_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct agree_view *t = agreement_of_view(v);

	switch (cmd) {
	case CMD_ENTER:
		return enter(t, c);
	case CMD_BACK:
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	case CMD_LEFT:
	case CMD_RIGHT:
		return agree_table_scroll(t, cmd == CMD_RIGHT) ? EFFECT_REDRAW : EFFECT_NONE;
	default:
		return view_list_act(v, cmd);
	}
}

static void agreement_reveal(struct view *v, const struct selection *s)
{
	struct agree_view *t = agreement_of_view(v);

	t->opened = s->group_id;
	t->all_closed = false;
}

static void agreement_selection(const struct view *v, struct selection *out)
{
	const struct agree_view *t = (const struct agree_view *)(const void *)v;
	const struct agree_line *line;

	if (v->list.selected >= t->count)
		return;
	line = &t->lines[v->list.selected];
	out->group_id = line->group_id;
	out->node_id = node_of(t, line);
}

static const enum command takes[] = {CMD_ENTER, CMD_LEFT, CMD_RIGHT, CMD_NONE};

const struct view_ops agreement_view = {
    .name = "agreement",
    .title = "Quorum",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct agree_view),
    .uses_filter = true,
    .takes = takes,
    .done = agreement_done,
    .rebuild = agreement_rebuild,
    .draw = agreement_draw,
    .act = agreement_act,
    .reveal = agreement_reveal,
    .selection = agreement_selection,
};
