/* Draws a moment of a recording as the operator saw it live, without the replay controls. */
#include "config.h"

#include "tools/gendocs/docs.h"

#include <stdio.h>
#include <string.h>

#include "app/app.h"
#include "base/locale.h"
#include "config/options.h"
#include "app/net/network.h"
#include "ui/ui.h"
#include "ui/ui_replay.h"

static struct ui *open_without_controls(struct app *app, struct buf *err)
{
	struct ui *ui = ui_screen_ops.open(app, err);

	if (ui)
		ui_replay_close(ui);
	return ui;
}

static int draw(const struct options *options, bool has_dialog, struct buf *err)
{
	struct screen_ops ops = ui_screen_ops;
	struct network network;
	int status = EXIT_USAGE;

	if (options->mode != RUN_DUMP || !options->replay_file) {
		buf_addstr(err, "screen needs --replay and --dump");
		return status;
	}
	ops.open = open_without_controls;
	if (has_dialog)
		ops.dump = ui_dump_failover_dialog;
	if (network_build(&network, options, NULL, err))
		status = app_run(options, &network, NULL, &ops);
	network_free(&network);
	return status;
}

int docs_screen(int argc, char **argv)
{
	struct options options;
	struct buf err = BUF_INIT;
	int status = EXIT_USAGE;

	locale_init();
	if (options_parse(&options, argc, argv, &err) && options_load_config(&options, &err))
		status = draw(&options, strcmp(argv[0], "dialog") == 0, &err);
	if (err.len > 0)
		fprintf(stderr, "redoubt-docs: %s\n", buf_str(&err));
	buf_free(&err);
	options_free(&options);
	return status;
}
