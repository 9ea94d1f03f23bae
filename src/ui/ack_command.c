/* Acknowledges the current problems, which silences the bell and on-alert for a while. */
#include <string.h>

#include "analysis/alert/ack.h"
#include "base/number.h"
#include "ui/ui_private.h"
#include "analysis/state/group_state.h"

#define DEFAULT_ACK_S 3600

/* "90s", "30m", "1h30m", "2d"; "off" is 0. */
static bool parse_time(const char *text, int64_t *seconds)
{
	*seconds = 0;
	return strcmp(text, "off") == 0 || number_parse_duration(text, ACK_SECONDS_MAX, seconds);
}

static void count_alert(void *owner, const struct active_alert *t)
{
	*(size_t *)owner += active_alert_is_real(t);
}

/* Returns the deployment of the selected row, or else the deployment that is shown. */
static const struct deployment *deployment_of(struct ui *ui)
{
	const struct view *v = ui_focused_view(ui);
	const struct deployment *d;
	struct selection s = {.deployment_id = 0};

	if (ui_view_applies(ui, v) && v->ops->selection)
		v->ops->selection(v, &s);
	d = model_deployment(ui->app->model, s.deployment_id);
	return d ? d : model_deployment(ui->app->model, ui->deployment_id);
}

static void notify_acknowledged(struct ui *ui, const struct deployment *d, size_t problems)
{
	char until[ACK_UNTIL_BYTES];
	size_t cursor = 0;
	const struct ack *a = ack_next(ui->app->model, d->id, &cursor);

	if (a)
		app_notice(ui->app, HEALTH_OK,
			   "acknowledged until %s (%zu problem%s): no bell, no on-alert",
			   ack_expiry_text(a, app_now_ms(ui->app), until), problems,
			   problems == 1 ? "" : "s");
	else
		app_notice(ui->app, HEALTH_OK, "the data loss is acknowledged");
}

static bool acknowledge(struct ui *ui, int64_t seconds, struct buf *err)
{
	const struct deployment *d = deployment_of(ui);
	const struct model *m = ui->app->model;
	size_t cursor = 0, problems = 0;
	const struct node *member = d ? model_next_member(m, d->id, &cursor) : NULL;

	if (member)
		active_alerts_each(m, d, app_now_ms(ui->app), count_alert, &problems);
	if (problems == 0 && seconds > 0 && !(d && deployment_missing_data(d))) {
		buf_addstr(err, "nothing is wrong that could be acknowledged");
		return false;
	}
	if (member)
		app_ack(ui->app, member->id, seconds);
	if (seconds > 0)
		notify_acknowledged(ui, d, problems);
	else
		app_notice(ui->app, HEALTH_OK, "no longer acknowledged");
	return true;
}

bool ui_ack(struct ui *ui, const char *time, struct buf *err)
{
	int64_t seconds;

	if (parse_time(time, &seconds))
		return acknowledge(ui, seconds, err);
	buf_addstr(err, "must be a time such as 30m, 2h or 1d, up to 7d, or off");
	return false;
}

void ui_ack_key(struct ui *ui, enum command cmd)
{
	struct buf err = BUF_INIT;

	(void)cmd;
	if (!acknowledge(ui, DEFAULT_ACK_S, &err))
		app_notice(ui->app, HEALTH_UNKNOWN, "%s", buf_str(&err));
	buf_free(&err);
}
