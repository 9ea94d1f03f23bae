/* Starts and stops the scans as the operator opens and leaves the screen. */
#include <stdlib.h>

#include "base/clock.h"
#include "base/mem.h"
#include "features/memkeys/memkeys_private.h"
#include "ui/ui_private.h"

struct memkeys *memkeys_new(struct ui *ui)
{
	struct memkeys *mk = mem_alloc(sizeof(*mk));

	mk->ui = ui;
	return mk;
}

void memkeys_free(struct memkeys *mk)
{
	scan_free(mk->scan);
	census_free(mk->latest.census);
	census_free(mk->earlier.census);
	free(mk);
}

static bool has_findings(const struct scan_result *r)
{
	return r->census && (r->stage == SCAN_COMPLETE || r->census->largest_count > 0);
}

static void forget(struct scan_result *r)
{
	census_free(r->census);
	r->census = NULL;
}

static void start_scan(struct memkeys *mk, const struct group *g)
{
	scan_free(mk->scan);
	if (has_findings(&mk->latest)) {
		forget(&mk->earlier);
		mk->earlier = mk->latest;
	} else {
		forget(&mk->latest);
	}
	if (mk->earlier.source.group_id != g->id)
		forget(&mk->earlier);
	if (mk->ui->frozen)
		ui_unfreeze(mk->ui);
	mk->scan = scan_start(mk->ui->app, g, &mk->latest);
	ui_all_stale(mk->ui);
}

static const struct group *group_to_scan(struct ui *ui, uint32_t group_id)
{
	const struct group *g = model_group(ui->app->model, group_id);

	if (ui->replay && !ui->past) {
		app_notice(ui->app, HEALTH_UNKNOWN, "a recording has no keys");
		return NULL;
	}
	if (ui_refuses_past(ui))
		return NULL;
	if (!g)
		app_notice(ui->app, HEALTH_UNKNOWN,
			   "select the master whose memory you want to see");
	return g;
}

void memkeys_repeat(struct memkeys *mk)
{
	const struct group *g = group_to_scan(mk->ui, mk->latest.source.group_id);

	if (g)
		start_scan(mk, g);
}

void memkeys_open(struct memkeys *mk, uint32_t group_id)
{
	struct ui *ui = mk->ui;
	const struct group *g = group_to_scan(ui, group_id);

	if (!g)
		return;
	if (ui->current != SCREEN_MEMKEYS)
		ui_push_location(ui);
	ui->deployment_id = g->deployment_id;
	ui->node_id = 0;
	ui_show(ui, SCREEN_MEMKEYS);
	start_scan(mk, g);
	memkeys_view_reset(ui->views[SCREEN_MEMKEYS], mk);
}

void memkeys_command(struct ui *ui, enum command cmd)
{
	(void)cmd;
	memkeys_open(ui->memkeys, ui_selection_context(ui).group_id);
}

void memkeys_follow_screen(struct memkeys *mk)
{
	const struct ui *ui = mk->ui;

	if (!mk->scan)
		return;
	if (ui->current != SCREEN_MEMKEYS || ui->past)
		scan_stop(mk->scan, "you left the screen");
	else
		scan_tick(mk->scan, ui->frozen);
}

void memkeys_await(struct memkeys *mk)
{
	const struct app *app = mk->ui->app;
	int64_t deadline_ms = clock_mono_ms() + app->options->timeout_ms;

	memkeys_follow_screen(mk);
	if (!mk->scan || scan_is_over(mk->scan))
		return;
	while (!scan_is_over(mk->scan) && clock_mono_ms() < deadline_ms) {
		ev_run(app->loop, EVRUN_ONCE);
		memkeys_follow_screen(mk);
	}
	ui_all_stale(mk->ui);
}
