/* Fits the words of a row, its state and its marks, beside the figures or into a row below. */
#include <string.h>

#include "analysis/health/problem_format.h"
#include "base/number.h"
#include "base/text.h"
#include "base/wrap.h"
#include "views/topology/server_table.h"

#define GAP         2
#define STATE_LEAST 14 /* "no answer 12 s" */

/* How much the words that do not fit need a row. */
enum need { NEED_NONE, NEED_SPARE_ROW, NEED_WARNING, NEED_CRITICAL, NEED_URGENT };

enum style_role topology_state_style(const struct topo_row *row)
{
	return row->fact && row->health == HEALTH_OK ? STYLE_TEXT : health_style(row->health);
}

/* Returns the state for a room that may be too small. A fact then takes the place of "up". */
static const char *state_within(const struct topo_row *row, int room,
				char out[static SENTENCE_BYTES])
{
	const char *state = row->state;

	if (text_width(state) <= room)
		return state;
	if (row->fact && row->health == HEALTH_OK && room >= STATE_LEAST) {
		text_format(out, SENTENCE_BYTES, "%s%s", row->names_candidate ? "candidate, " : "",
			    row->fact);
		return out;
	}
	if (row->names_candidate && row->health == HEALTH_OK && !row->fact)
		return "candidate";
	/* Cut at its colon, "info: BUSY Redis is ..." would say nothing. */
	if (row->refused != ASK_NONE && !row->is_folded)
		state += strlen(question_name(row->refused)) + strlen(": ");
	size_t clause = text_clause(state, room);

	if (clause == 0 && !row->silent && !row->is_folded && row->resync.kind != PROBLEM_NONE)
		problem_format_brief(&(struct format_ctx){0}, &row->resync, SCOPE_ROW, out,
				     SENTENCE_BYTES);
	else
		text_format(out, SENTENCE_BYTES, "%.*s", (int)(clause ? clause : strlen(state)),
			    state);
	return out;
}

/* Returns the column for what follows. */
static int draw_state(const struct topo_row *row, const char *state, int room, const struct pane *p)
{
	while (room > 0 && !wrap_shortens_legibly(state, room))
		room--;
	if (room <= 0 || !state[0])
		return 0;
	return sentence_draw(p, 0, 0, room, topology_state_style(row), state) + GAP;
}

/* A mark gives up its reason for a whole fault, and displaces all but the start of a state. */
static void draw_state_and_marks(const struct topo_row *row, const struct pane *p)
{
	bool is_well = row->health == HEALTH_OK;
	int wanted = is_well ? (int)strcspn(row->state, ",") : text_width(row->state);
	int marks_room = p->width + (wanted > 0 ? 0 : GAP) - wanted;
	int marks = master_marks_width(&row->marks, marks_room);
	int room = max_int(p->width - marks, min_int(p->width, min_int(wanted, STATE_LEAST)));
	char text[SENTENCE_BYTES];
	const char *state = state_within(row, room, text);

	if (!row->is_folded) {
		master_marks_draw(p, 0, draw_state(row, state, room, p), &row->marks, marks_room);
		return;
	}
	/* The state may name a replica, and a mark behind it would seem to be the replica's. */
	const struct pane first = pane_sub(p, 0, 0, 1, state[0] ? p->width - room : p->width);
	int x = master_marks_draw(&first, 0, 0, &row->marks, marks_room);
	const struct pane rest = pane_sub(p, 0, x, 1, p->width - x);

	draw_state(row, state, rest.width, &rest);
}

/* Beside a master's failover column, its fault matters more than the reason for that verdict. */
static struct topo_row beside_columns(const struct topo_row *row, int room)
{
	struct topo_row brief = *row;

	if (row->is_folded && row->health != HEALTH_OK && row->state[0] &&
	    text_width(row->state) + master_marks_width(&row->marks, INT16_MAX) > room)
		brief.marks.has[MARK_NO_FAILOVER] = false;
	return brief;
}

/* "new master" stays in the line of the server's name. */
static bool keeps_new_master(const struct topo_row *row, int room)
{
	return !row->is_folded && row->marks.has[MARK_NEW_MASTER] && room >= text_width(NEW_MASTER);
}

/* Returns the bytes of the state that stay in the row's own line. */
static size_t first_part(const struct topo_row *row, int room)
{
	if (keeps_new_master(row, room))
		room = max_int(room - text_width(NEW_MASTER) - GAP, 0);
	if (text_width(row->state) <= room)
		return strlen(row->state);
	return row->is_folded || row->refused != ASK_NONE ? 0 : text_clause(row->state, room);
}

void table_words_draw(const struct topo_row *row, const struct pane *room)
{
	const struct topo_row brief = beside_columns(row, room->width);

	if (!row->continues) {
		if (room->width > 1)
			draw_state_and_marks(&brief, room);
		return;
	}
	int x = pane_textf(room, 0, 0, -1, topology_state_style(row), "%.*s",
			   (int)first_part(row, room->width), row->state);

	if (keeps_new_master(row, room->width))
		pane_text(room, 0, x > 0 ? x + GAP : 0, -1, STYLE_STRONG, NEW_MASTER);
}

bool table_words_lose_fault(const struct topo_row *row, int room)
{
	return row->is_folded && !row->continues && row->health >= HEALTH_WARNING &&
	       text_width(row->state) > room && text_clause(row->state, room) == 0;
}

void table_words_draw_rest(const struct topo_row *row, int used, const struct pane *room)
{
	struct topo_row rest = *row;

	rest.state += first_part(row, used);
	rest.state += strspn(rest.state, ":;,. ");
	if (keeps_new_master(row, used))
		master_marks_omit_new_master(&rest.marks);
	rest = beside_columns(&rest, room->width);
	draw_state_and_marks(&rest, room);
}

static enum need need_of(const struct topo_row *row, int room)
{
	int marks = master_marks_width(&row->marks, INT16_MAX);
	bool is_brief = row->is_folded && row->health != HEALTH_OK && row->state[0];
	char text[SENTENCE_BYTES];

	if (row->kind != ROW_NODE && (row->kind != ROW_GROUP || !row->is_folded))
		return NEED_NONE;
	if (text_width(row->state) + marks <= room + (row->state[0] ? 0 : GAP))
		return NEED_NONE;
	/* The first clause of a master's fault is enough. A deployment's is only the effect. */
	if (is_brief && row->group_id != 0 && text_clause(row->state, room - marks) > 0)
		return NEED_NONE;
	if (row->is_fact_urgent || master_marks_are_urgent(&row->marks))
		return NEED_URGENT;
	if (row->health == HEALTH_CRITICAL)
		return NEED_CRITICAL;
	if (row->health != HEALTH_OK || row->marks.has[MARK_NO_FAILOVER])
		return NEED_WARNING;
	if (marks > 0)
		return NEED_SPARE_ROW;
	if (!row->fact && !row->names_candidate)
		return NEED_NONE;
	if (row->fact && room < STATE_LEAST)
		return NEED_SPARE_ROW;
	return text_width(state_within(row, room, text)) > room ? NEED_SPARE_ROW : NEED_NONE;
}

static void insert_row(struct topology *t, size_t above)
{
	struct topo_row row = *topology_row_add(t, ID_WORDS | t->rows[above].id, ROW_WORDS);

	row.deployment_id = t->rows[above].deployment_id;
	row.group_id = t->rows[above].group_id;
	row.node_id = t->rows[above].node_id;
	row.filled = true;
	memmove(&t->rows[above + 2], &t->rows[above + 1], (t->count - above - 2) * sizeof(row));
	t->rows[above + 1] = row;
	t->rows[above].continues = true;
	t->view.list.pinned +=
	    above < t->view.list.pinned && (int)t->view.list.pinned < t->height - 2;
}

/* The cursor stays on its row, even if nobody has chosen that. */
static void list_again(struct topology *t)
{
	struct list *l = &t->view.list;
	bool chosen = l->chosen;

	l->chosen = true;
	topology_list_rows(t);
	l->chosen = chosen;
}

static bool is_above_open_row(const struct topology *t, size_t index)
{
	for (size_t i = index + 1; t->open_id != 0 && i < t->count; i++)
		if (t->rows[i].id == t->open_id)
			return t->count > (size_t)t->height;
	return false;
}

/* True if the words matter more than the row of a server. */
static bool may_displace(const struct topology *t, const struct topo_row *row, enum need need,
			 int room)
{
	if (t->fits_all_servers && room >= STATE_LEAST)
		return false;
	bool is_minor = row->kind == ROW_NODE || row->tells_of_replica ||
			(row->lists_replicas && !row->state[0]);

	if (t->replica_rows > 0 && is_minor)
		return need == NEED_URGENT;
	return need > NEED_SPARE_ROW;
}

/* Adds the rows of that kind, the most urgent first. False if `limit` left some out. */
static bool add_rows(struct topology *t, const struct server_table *s, const struct view_context *c,
		     const struct pane *line, bool displacing, size_t limit)
{
	for (enum need need = NEED_URGENT; need > NEED_NONE; need--)
		for (size_t i = 0; i < t->count && (int)i + 1 < t->height; i++) {
			struct topo_row *row = &t->rows[i];

			if (i >= t->view.list.pinned && is_above_open_row(t, i))
				continue; /* it would push that master's servers out of sight */
			topology_fill_row(t, row, c);
			int room = server_table_words(s, row, line).width;
			const struct topo_row brief = beside_columns(row, room);

			if (need_of(&brief, room) != need ||
			    may_displace(t, row, need, room) != displacing)
				continue;
			if (t->count >= limit)
				return false;
			insert_row(t, i);
		}
	return true;
}

bool table_words_add_rows(struct topology *t, const struct server_table *s,
			  const struct view_context *c, const struct pane *line)
{
	size_t before = t->count, height = (size_t)t->height;
	/* A table that scrolls or folds anyway can afford some rows for its faults. */
	size_t most = before > height || t->form == FORM_FOLDED ? before + (height + 2) / 5 : 0;
	bool is_complete = add_rows(t, s, c, line, true, most > height ? most : height) &&
			   add_rows(t, s, c, line, false, height);

	if (t->count > before)
		list_again(t);
	return is_complete && t->count <= height;
}
