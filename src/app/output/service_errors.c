#include "app/output/service_errors.h"

#include <stdio.h>

#include "app/output/logfile.h"

/* Lost lines count as a failure for long enough to fire the rule. */
#define LOSS_SHOWN_MS 180000

void service_errors_check_log(struct service_errors *e, struct logfile *log, int64_t now_ms)
{
	struct logfile_losses losses;
	char why[200] = "log: a write failed";
	bool fails;

	logfile_losses(log, &losses);
	if (losses.lines != e->lost_lines)
		e->lost_ms = now_ms;
	e->lost_lines = losses.lines;
	fails = logfile_fails(log) || (e->lost_ms != 0 && now_ms - e->lost_ms < LOSS_SHOWN_MS);
	if (fails == e->fails[SERVICE_LOG])
		return;
	e->fails[SERVICE_LOG] = fails;
	logfile_trouble(log, why, sizeof(why));
	if (fails)
		fprintf(stderr, "redoubt: --%s\n", why);
	else
		fprintf(stderr, "redoubt: --log: works again; lines lost in total: %zu\n",
			losses.lines);
}

void service_errors_metric(const struct service_errors *e, struct buf *out)
{
	static const char *const names[SERVICE_PARTS] = {"log", "history", "recording", "secret",
							 "on-alert"};

	buf_addstr(out, "# HELP redoubt_service_error 1 while a part of redoubt itself fails\n"
			"# TYPE redoubt_service_error gauge\n");
	for (size_t i = 0; i < SERVICE_PARTS; i++)
		buf_addf(out, "redoubt_service_error{part=\"%s\"} %d\n", names[i], e->fails[i]);
}
