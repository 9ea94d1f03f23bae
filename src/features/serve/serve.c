#include "features/serve/serve.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "analysis/clients/private_names.h"
#include "app/app.h"
#include "app/history/app_recordings.h"
#include "app/suspend.h"
#include "app/net/secret_reload.h"
#include "features/serve/http_server.h"
#include "app/output/logfile.h"
#include "output/output.h"

static void metrics(const struct app *app, struct buf *out)
{
	output_metrics(app->model, app_now_ms(app), app->options->muted_findings, out);
	service_errors_metric(&app->errors, out);
}

static void snapshot(const struct app *app, struct buf *out)
{
	output_snapshot_json(app->model, app_now_ms(app), app_wall_ms(app),
			     app->options->muted_findings, out);
}

/* "ok" means only that redoubt responds. The deployments' health follows it. */
static void healthz(const struct app *app, struct buf *out)
{
	buf_addf(out, "ok, deployments: %s\n",
		 health_name(fleet_health(app->model, app_now_ms(app))));
}

static const struct page {
	const char *path, *type, *help;
	void (*write)(const struct app *app, struct buf *out);
} pages[] = {
    {"/metrics", "text/plain; version=0.0.4; charset=utf-8", "for Prometheus", metrics},
    {"/snapshot", "application/json", "as --once --format json", snapshot},
    {"/healthz", "text/plain; charset=utf-8", "redoubt works", healthz},
};

/* The port has no login. */
static void write_page(const struct app *app, const struct page *page, struct buf *out)
{
	struct string_map *numbers = NULL;
	struct private_names *hidden = private_names_hide(app->model, PRIVACY_SERVICE, &numbers);

	page->write(app, out);
	private_names_restore(hidden);
	string_map_free(numbers);
}

static const char *handle_request(const char *path, struct buf *out, void *owner)
{
	const struct app *app = owner;

	for (size_t i = 0; i < sizeof(pages) / sizeof(pages[0]); i++) {
		if (strcmp(path, "/") == 0)
			buf_addf(out, "%-10s %s\n", pages[i].path, pages[i].help);
		else if (strcmp(path, pages[i].path) == 0) {
			write_page(app, &pages[i], out);
			return pages[i].type;
		}
	}
	return out->len > 0 ? "text/plain; charset=utf-8" : NULL;
}

/* Reopens the log and the recording, which log rotation has renamed, and reloads secrets. */
static void on_hup(struct ev_loop *loop, ev_signal *w, int revents)
{
	struct app *app = w->data;

	(void)loop, (void)revents;
	if (app->log)
		logfile_reopen(app->log);
	app_record_reopen(app);
	secret_reload_request(app->secret_reload);
}

static void on_suspend(struct ev_loop *loop, ev_signal *w, int revents)
{
	(void)revents;
	suspend_process(loop, w->signum);
}

/* SIGTTOU keeps its default action: with a handler, the write that caused it would repeat forever. */
static void serve_until_stopped(struct ev_loop *loop)
{
	ev_signal on_tstp, on_ttin;

	ev_signal_init(&on_tstp, on_suspend, SIGTSTP);
	ev_signal_init(&on_ttin, on_suspend, SIGTTIN);
	ev_signal_start(loop, &on_tstp);
	ev_signal_start(loop, &on_ttin);
	ev_run(loop, 0);
	ev_signal_stop(loop, &on_tstp);
	ev_signal_stop(loop, &on_ttin);
}

int run_serve(struct app *app)
{
	struct buf err = BUF_INIT;
	char addr[ENDPOINT_TEXT_BYTES];
	struct http_server *server =
	    http_server_new(app->loop, &app->options->serve, handle_request, app, &err);

	if (!server) {
		fprintf(stderr, "redoubt: --serve: %s\n", buf_str(&err));
		if (app->options->cli.target_count == 0)
			fprintf(stderr,
				"redoubt: --serve takes the address to listen at. If that is a "
				"server: to watch it, type --serve=127.0.0.1:9379 %s\n",
				endpoint_format(&app->options->serve, addr));
		buf_free(&err);
		return EXIT_UNAVAILABLE;
	}
	/* On a terminal, SIGHUP means a hangup and still ends the program. */
	if (!isatty(STDIN_FILENO))
		ev_set_cb(&app->on_hup, on_hup);
	fprintf(stderr, "redoubt: http://%s/metrics\n",
		endpoint_format(&app->options->serve, addr));
	serve_until_stopped(app->loop);
	http_server_free(server);
	return app->exit_status;
}
