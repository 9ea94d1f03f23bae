#include "ui/ui_tabs.h"

#include "base/text.h"
#include "model/failover/failovers.h"
#include "ui/ui_private.h"
#include "views/parts.h"

#define SHARED_FROM  30 /* rows of the body, from which both panes have room */
#define PLAN_ROWS    40 /* the same beside a recovery plan */
#define STATUS_ROWS  4  /* of Problems, while there are none */
#define DOCTOR_LEAST 6

static const size_t tab_screens[TABS_MAX] = {SCREEN_DASHBOARD, SCREEN_TREE,   SCREEN_LAG,
					     SCREEN_SLOTS,     SCREEN_EVENTS, SCREEN_PROBLEMS,
					     SCREEN_LOAD,      SCREEN_FLEET};

/* While redoubt starts, the targets of one deployment still look like several. */
static bool can_apply(const struct ui *ui, size_t screen)
{
	size_t clusters = 0, deployments = 0;

	FOR_EACH_DEPLOYMENT(d, ui_model(ui)) {
		clusters += d->kind == KIND_CLUSTER;
		deployments += d->named || ui->discovery_ends_ms == 0;
	}
	return screen == SCREEN_SLOTS ? clusters > 0 : screen != SCREEN_FLEET || deployments > 1;
}

/* A node's details belong to the tab that opened them, but the replies have none. */
static size_t active_tab(const struct ui *ui)
{
	size_t screen = ui->current == SCREEN_REPLIES ? ui->current : ui_screen_below(ui);

	if (screen == SCREEN_DOCTOR || screen == SCREEN_FAILOVERS)
		return ui_partner_of(screen);
	if (screen == SCREEN_NODES || screen == SCREEN_QUORUM)
		return SCREEN_DASHBOARD;
	return screen == SCREEN_MAP ? SCREEN_TREE : screen;
}

size_t ui_tabs(const struct ui *ui, struct tab out[static TABS_MAX], size_t *active)
{
	size_t count = 0;

	*active = TABS_MAX;
	for (size_t i = 0; i < TABS_MAX; i++) {
		const struct ui_screen *s = &ui_screens[tab_screens[i]];

		if (!can_apply(ui, tab_screens[i]))
			continue;
		if (tab_screens[i] == active_tab(ui))
			*active = count;
		out[count++] = (struct tab){.key = s->key,
					    .name = s->name,
					    .short_name = s->short_name,
					    .has_count = tab_screens[i] == SCREEN_PROBLEMS};
	}
	return count;
}

/* --- two panes in one tab --------------------------------------------------------------------- */

size_t ui_partner_of(size_t screen)
{
	switch (screen) {
	case SCREEN_PROBLEMS:
		return SCREEN_DOCTOR;
	case SCREEN_DOCTOR:
		return SCREEN_PROBLEMS;
	case SCREEN_EVENTS:
		return SCREEN_FAILOVERS;
	case SCREEN_FAILOVERS:
		return SCREEN_EVENTS;
	default:
		return screen;
	}
}

/* Returns the rows of the pane without the focus; 0: only the frame names it. */
static int partner_rows(struct ui *ui, const struct view_context *c, int height)
{
	struct view *problems = ui->views[SCREEN_PROBLEMS];

	if (ui->current == SCREEN_EVENTS && model_failover_count(c->model) == 0)
		return 0;
	if (ui->current == SCREEN_EVENTS || ui->current == SCREEN_FAILOVERS)
		return height >= SHARED_FROM ? height / 4 : 0;
	ui_refresh_view(ui, problems, c);
	if (problems->list.count > 0)
		return height >= PLAN_ROWS ? height / 3 : 0;
	if (ui->current == SCREEN_DOCTOR)
		return height >= SHARED_FROM ? STATUS_ROWS : 0;
	return height >= STATUS_ROWS + DOCTOR_LEAST ? height - STATUS_ROWS : 0;
}

static void name_partner(const struct ui *ui, const struct view_context *c, const struct pane *p)
{
	size_t partner = ui_partner_of(ui->current), warnings = ui->risks.warnings;
	const struct pane frame = pane_sub(p, p->height - 1, 1, 1, p->width - 2);
	char label[64];

	text_format(label, sizeof(label), "%s", ui_screens[partner].name);
	if (partner == SCREEN_DOCTOR && warnings > 0)
		text_append(label, sizeof(label), ": %zu warning%s", warnings,
			    warnings == 1 ? "" : "s");
	int end = view_command_hint(&frame, 1, c, CMD_NEXT_PANE, label);

	/* Clears the frame between and around the words. */
	const struct pane hint = pane_sub(&frame, 0, 0, 1, end - 1);

	pane_fill(&hint, STYLE_TEXT);
	view_command_hint(&frame, 1, c, CMD_NEXT_PANE, label);
}

void ui_draw_with_partner(struct ui *ui, const struct view_context *c, const struct pane *body)
{
	int rows = partner_rows(ui, c, body->height), own_rows = body->height - rows;
	bool is_upper = ui->current == SCREEN_PROBLEMS || ui->current == SCREEN_FAILOVERS;
	const struct pane own = pane_sub(body, is_upper ? 0 : rows, 0, own_rows, body->width);
	const struct pane other = pane_sub(body, is_upper ? own_rows : 0, 0, rows, body->width);

	ui_draw_view(ui, ui->views[ui->current], c, &own, true);
	if (rows > 0)
		ui_draw_view(ui, ui->views[ui_partner_of(ui->current)], c, &other, false);
	else if (view_is_framed(own.height, own.width))
		name_partner(ui, c, &own);
}
