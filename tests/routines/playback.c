#include "config.h"

#include "playback.h"

#include "analysis/status_line/discovery.h"
#include "app/action/app_advice.h"
#include "app/net/network.h"
#include "app/recording/replay.h"
#include "tui/screen_private.h"
#include "ui/ui_private.h"

#define IDLE_FRAME_MS 900 /* the dashboard's pace while only numbers change */

struct session {
	const struct playback *playback;
	struct options options;
	struct network network;
	struct app app;
	int64_t origin_ms, frame_ms;
};

static void draw(struct session *s, int64_t now_ms, bool is_last)
{
	struct ui *ui = s->app.ui;
	struct ui_replay *controls = ui->replay;
	struct frame frame = {0};

	s->app.replay->now_ms = s->frame_ms = now_ms;
	s->app.pending = 0;
	ui->replay = NULL;
	ui_all_stale(ui);
	screen_frame_begin(ui->screen);
	ui_draw(ui);
	screen_frame_end(ui->screen);
	ui->replay = controls;
	frame_take(&frame, ui->screen, false);
	s->playback->on_frame(&frame, s->app.model, now_ms - s->origin_ms, is_last,
			      s->playback->owner);
	frame_free(&frame);
}

static void draw_if_due(struct session *s)
{
	int64_t now_ms = player_now_ms(s->app.replay->player);
	if (s->playback->draws_only_last)
		return;
	if (s->playback->draws_always || (s->app.pending & ~(unsigned)TOPIC_VALUES) ||
	    now_ms - s->frame_ms >= IDLE_FRAME_MS)
		draw(s, now_ms, false);
}

static unsigned on_observation(const struct observation *observation, void *owner)
{
	struct session *s = owner;
	unsigned topics = app_observe(&s->app, observation);
	draw_if_due(s);
	return topics;
}

static void on_tick(int64_t now_ms, int64_t wall_ms, void *owner)
{
	struct session *s = owner;
	struct ui *ui = s->app.ui;

	app_tick(&s->app, now_ms, wall_ms);
	if (ui->discovery_ends_ms &&
	    (now_ms >= ui->discovery_ends_ms || !discovery_is_running(s->app.model))) {
		ui->discovery_ends_ms = 0;
		s->app.pending = ~0u;
	}
	draw_if_due(s);
}

static void on_interval(int64_t interval_ms, void *owner)
{
	struct session *s = owner;
	s->app.interval_ms = interval_ms;
	model_set_interval(s->app.model, interval_ms);
}

static bool open_session(struct session *s, struct buf *err)
{
	const char *args[] = {"replay", "-c", "/dev/null", "--replay",        s->playback->path,
			      "--at",   "+0", "--dump",    s->playback->size, NULL};
	struct app *app = &s->app;

	if (!options_parse(&s->options, sizeof(args) / sizeof(args[0]) - 1,
			   (char **)(uintptr_t)args, err) ||
	    !options_load_config(&s->options, err) ||
	    !network_build(&s->network, &s->options, NULL, err))
		return false;
	app->options = &s->options;
	app->network = &s->network;
	app->interval_ms = s->options.interval_ms;
	advice_set_checker(app_check_advice, app);
	return replay_start(app, err) && ui_open(app, err) != NULL;
}

static bool play(struct session *s, struct buf *last, struct buf *err)
{
	const struct player_sink sink = {on_observation, on_tick, on_interval, s};
	struct player *player = s->app.replay->player;
	int64_t begin_ms = player_begin_ms(player), end_ms = player_end_ms(player);

	s->origin_ms = begin_ms - (player_wall_ms(player, begin_ms) - s->playback->origin_wall_ms);
	if (s->playback->until_ms < end_ms - s->origin_ms)
		end_ms = s->origin_ms + s->playback->until_ms;
	s->app.ui->discovery_ends_ms = begin_ms + DISCOVERY_LIMIT_MS;
	player_advance(player, end_ms, 0, &sink);
	draw(s, end_ms, true);
	screen_dump(s->app.ui->screen, last, false);
	buf_addstr(err, player_damage(player));
	return player_damage(player)[0] == '\0';
}

bool playback_run(const struct playback *playback, struct buf *last, struct buf *err)
{
	struct session s = {.playback = playback, .app.loop = ev_default_loop(EVFLAG_AUTO)};
	bool ok = open_session(&s, err) && play(&s, last, err);

	ui_close(s.app.ui);
	model_free(s.app.model);
	replay_free(s.app.replay);
	network_free(&s.network);
	options_free(&s.options);
	ev_loop_destroy(s.app.loop);
	return ok;
}
