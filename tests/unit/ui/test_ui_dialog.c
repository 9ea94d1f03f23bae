/* Tests the guards against an accidental confirmation, in each kind of dialog that has one. */
#include "config.h"

#include <time.h>

#include "features/lost_writes/keeper.h"
#include "features/maintenance/maintenance_private.h"
#include "tests/unit/helpers/places.h"
#include "features/maintenance/drain.h"
#include "features/lost_writes/give_back.h"
#include "features/lost_writes/write_store.h"
#include "app/net/network.h"
#include "ui/ui_private.h"

struct dialog_case {
	void (*open)(void);
	const char *confirmation;
	bool (*is_confirmed)(void);
};

static struct world world;
static struct options options;
static struct settings settings;
static struct app app;
static struct keeper keeper;
static struct buf err;

/* The dialogs read the clock themselves, and must get the world's time. */
int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
	(void)clock_id;
	*tp = (struct timespec){.tv_sec = world.now / 1000, .tv_nsec = world.now % 1000 * 1000000};
	return 0;
}

/* --- the kinds -------------------------------------------------------------------------------- */

static void open_action(void)
{
	const struct action_context on = ui_action_context(app.ui);

	app.actions[0].action = action_open(&action_failover, &on, world.m, NULL, world.now);
	ui_show_action(app.ui, app.actions[0].action);
}

static bool action_is_confirmed(void)
{
	return strstr(app.actions[0].action->sheet.outcome, "read-only") != NULL;
}

static void open_drain(void)
{
	static struct maintenance maintenance;

	app.maintenance = &maintenance;
	assert_true(ui_drain_open(app.ui, B, &err));
}

static bool drain_is_confirmed(void)
{
	return drain_of(&app)->state != DRAIN_PLANNED;
}

static void open_give_back(void)
{
	const struct node *old = model_node(world.m, id_in(&world, A, 21002));
	const struct kept_facts facts = {.state = LOST_WRITES_GONE,
					 .group_id = old->group_id,
					 .old_master_id = old->id,
					 .new_master_id = id_in(&world, B, 21001),
					 .lost_bytes = 100};

	app.keeper = &keeper;
	keeper.store = write_store_new(&app);
	write_store_add(keeper.store, write_set_new_remote(&app, keeper.store, 1, &facts));
	assert_true(ui_give_back_open(app.ui, "", &err));
}

static bool give_back_is_confirmed(void)
{
	return keeper.give_back->stage != GIVE_PLANNED;
}

static void open_answer(void)
{
	link_state(&world, id_in(&world, A, 21002), LINK_LOST, "gone");
	assert_true(ui_answer_open(app.ui, A ":21002 off", &err));
}

static bool answer_is_confirmed(void)
{
	return answer_of(model_node(world.m, id_in(&world, A, 21002))) == ANSWER_OFF;
}

static struct dialog_case action = {open_action, "mymaster", action_is_confirmed};
static struct dialog_case drain = {open_drain, B, drain_is_confirmed};
static struct dialog_case give_back = {open_give_back, "mymaster", give_back_is_confirmed};
static struct dialog_case answer = {open_answer, "off", answer_is_confirmed};

/* --- the operator ----------------------------------------------------------------------------- */

static void draw(void)
{
	screen_frame_begin(app.ui->screen);
	ui_draw(app.ui);
	screen_frame_end(app.ui->screen);
}

static void type(const char *text)
{
	for (; *text; text++)
		ui_key(app.ui, (unsigned char)*text);
}

/* Read-only mode refuses what is confirmed, because the world has no servers to send it to. */
static void press_enter(void)
{
	settings.read_only = true;
	ui_key(app.ui, KEYC_ENTER);
	settings.read_only = false;
}

static void assert_screen_has(const char *text)
{
	struct buf screen = BUF_INIT;

	draw();
	screen_dump(app.ui->screen, &screen, false);
	if (!strstr(buf_str(&screen), text)) {
		puts(buf_str(&screen));
		fail_msg("no \"%s\" in the screen above", text);
	}
	buf_free(&screen);
}

static void assert_typing_confirms(const struct dialog_case *c)
{
	assert_false(c->is_confirmed());
	ui_key(app.ui, KEYC_CTRL | 'u');
	type(c->confirmation);
	draw();
	press_enter();
	assert_true(c->is_confirmed());
}

static int open_dialog(void **state)
{
	static const struct places spread = {{A, B, C}, B, {A, C}};
	static const struct settings *all[] = {&settings};
	static const struct network network = {.settings = all, .count = 1};
	const struct dialog_case *c = *state;
	char *argv[] = {(char[]){"redoubt"}, (char[]){"--dump=100x24"}, NULL};

	world = sentinel_group_at(&spread);
	assert_true(options_parse(&options, 2, argv, &err));
	app = (struct app){.options = &options,
			   .model = world.m,
			   .network = &network,
			   .loop = ev_default_loop(EVFLAG_AUTO)};
	assert_non_null(ui_open(&app, &err));
	draw();
	/* --dump opens no terminal, but it is exempt from the guards and refuses actions. */
	app.ui->headless = false;
	options.mode = RUN_SCREEN;
	c->open();
	assert_screen_has("to go ahead");
	return 0;
}

static int close_dialog(void **state)
{
	(void)state;
	ui_key(app.ui, KEYC_ESC);
	app.ui->headless = true;
	ui_close(app.ui);
	write_store_free(keeper.store);
	keeper = (struct keeper){0};
	drain_free(&app);
	app_actions_free(&app);
	options_free(&options);
	return world_end(&world);
}

/* --- the guards ------------------------------------------------------------------------------- */

static void paste_is_refused(void **state)
{
	const struct dialog_case *c = *state;

	world.now += 500;
	type(c->confirmation);
	press_enter();
	press_enter();
	assert_false(c->is_confirmed());
	assert_typing_confirms(c);
}

static void paste_is_explained(void **state)
{
	const struct dialog_case *c = *state;

	world.now += 500;
	type(c->confirmation);
	press_enter();
	assert_screen_has("(pasted?)");
}

static void typeahead_is_dropped(void **state)
{
	const struct dialog_case *c = *state;

	world.now += 499;
	type(c->confirmation);
	assert_string_equal(app.ui->dialog.typed.text, "");
	world.now++;
	assert_typing_confirms(c);
}

static void wrong_text_is_refused(void **state)
{
	const struct dialog_case *c = *state;

	world.now += 500;
	type("yes");
	draw();
	press_enter();
	assert_screen_has("does not match");
	assert_string_equal(app.ui->dialog.typed.text, "");
	assert_typing_confirms(c);
}

static void enter_is_held_after_a_change(void **state)
{
	const struct dialog_case *c = *state;

	shown_report_restart(app.actions[0].action,
			     &model_node(world.m, id_in(&world, A, 21002))->addr, world.now);
	world.now += SHOWN_CHANGE_HOLD_MS - 1;
	type(c->confirmation);
	draw();
	press_enter();
	world.now++;
	assert_typing_confirms(c);
}

static void alt_key_is_ignored(void **state)
{
	world.now += 500;
	ui_keys(app.ui, (const uint32_t[]){KEYC_ESC, 'b', KEYC_ESC, KEYC_BACKSPACE}, 4);
	assert_string_equal(app.ui->dialog.typed.text, "");
	assert_typing_confirms(*state);
}

static void alt_key_leaves_no_line(void **state)
{
	(void)state;
	options.config.keys = *keymap_builtin();
	ui_keys(app.ui, (const uint32_t[]){KEYC_ESC}, 1);
	ui_keys(app.ui, (const uint32_t[]){':', 'n', KEYC_ESC, 'f', 'o'}, 5);
	assert_null(app.ui->dialog.kind);
	assert_true(app.ui->lining);
	assert_string_equal(app.ui->line.prompt.text, "no");
	ui_keys(app.ui, (const uint32_t[]){KEYC_ESC, '/', 'n', KEYC_ESC, 'f', 'o'}, 6);
	assert_true(app.ui->prompting);
	assert_string_equal(app.ui->prompt.text, "no");
}

#define TEST(test, kind)                                                                           \
	{                                                                                          \
#kind "_" #test, test, open_dialog, close_dialog, &(kind)                          \
	}
#define IN_EACH_KIND(test)                                                                         \
	TEST(test, action), TEST(test, drain), TEST(test, give_back), TEST(test, answer)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    IN_EACH_KIND(paste_is_refused),
	    IN_EACH_KIND(paste_is_explained),
	    IN_EACH_KIND(typeahead_is_dropped),
	    IN_EACH_KIND(wrong_text_is_refused),
	    IN_EACH_KIND(alt_key_is_ignored),
	    TEST(alt_key_leaves_no_line, action),
	    TEST(enter_is_held_after_a_change, action),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
