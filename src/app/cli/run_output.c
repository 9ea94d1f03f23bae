#include "app/cli/run_output.h"

#include <errno.h>
#include <jansson.h>
#include <unistd.h>

#include "app/app.h"
#include "base/clock.h"
#include "output/output_values.h"

#define CLOSE_MS 1000

static const char *const event_names[] = {
    [RUN_WARNING] = "warning", [RUN_START] = "start", [RUN_STEP] = "step",
    [RUN_MOVED] = "moved",     [RUN_END] = "end",
};

static const struct {
	int status;
	const char *name, *text;
} outcomes[] = {
    {0, "verified", "done"},
    {EXIT_UNREACHED, "unreached", "not sent"},
    {EXIT_UNCONFIRMED, "unconfirmed", "not sent"},
    {EXIT_REFUSED, "refused", "not sent"},
    {EXIT_UNCHANGED, "unchanged", "failed"},
    {EXIT_UNKNOWN, "unknown", "outcome unknown"},
    {EXIT_PARTLY, "partly", "done in part"},
    {EXIT_WORSE, "worse", "not sent"},
};
#define OUTCOME_COUNT (sizeof(outcomes) / sizeof(outcomes[0]))

static size_t outcome_of(int status)
{
	size_t i = 0;

	while (i < OUTCOME_COUNT && outcomes[i].status != status)
		i++;
	return i;
}

const char *run_outcome(int status)
{
	size_t i = outcome_of(status);

	return i < OUTCOME_COUNT ? outcomes[i].name : "stopped";
}

static const char *outcome_text(int status)
{
	size_t i = outcome_of(status);

	return i < OUTCOME_COUNT ? outcomes[i].text : "stopped";
}

static void format_text(const struct run_line *line, const char *iso, struct buf *out)
{
	buf_addf(out, "%s  %s  ", iso, line->subject);
	if (line->event == RUN_END)
		buf_addf(out, "%s: ", outcome_text(line->status));
	else if (line->event != RUN_STEP)
		buf_addf(out, "%s: ", event_names[line->event]);
	buf_addstr(out, line->detail);
	if (line->is_configured && line->event != RUN_STEP)
		buf_addf(out, " (deployment %s)", line->deployment);
	buf_addch(out, '\n');
}

static void format_json(const struct run_line *line, const char *iso, struct buf *out)
{
	json_t *o = json_object();
	bool end = line->event == RUN_END;

	json_object_set_new(o, "time", value_string(iso));
	json_object_set_new(o, "deployment", value_text(line->deployment));
	json_object_set_new(o, "event", value_string(event_names[line->event]));
	json_object_set_new(o, "subject", value_text(line->subject));
	json_object_set_new(o, "addr", value_text(line->addr));
	json_object_set_new(o, "detail", value_text(line->detail));
	json_object_set_new(o, "outcome",
			    end ? value_string(run_outcome(line->status)) : json_null());
	json_object_set_new(o, "status", end ? json_integer(line->status) : json_null());
	value_add_line(o, out);
}

void run_line_format(const struct run_line *line, enum output_format format, struct buf *out)
{
	char iso[CLOCK_ISO_BYTES];

	clock_format_iso(clock_wall_at_ms(line->mono_ms), iso);
	if (format == FORMAT_JSON)
		format_json(line, iso, out);
	else
		format_text(line, iso, out);
}

bool run_output_open(struct run_output *r, enum output_format format)
{
	r->format = format;
	r->to = logfile_open_fd(STDOUT_FILENO);
	return r->to != NULL || output_failed("the steps", EAGAIN) == 0;
}

void run_output_add(struct run_output *r, const struct run_line *line)
{
	struct buf out = BUF_INIT;

	run_line_format(line, r->format, &out);
	logfile_add(r->to, out.data, out.len);
	buf_free(&out);
}

void run_output_close(struct run_output *r)
{
	struct logfile_losses losses = {.error = 0};

	logfile_close(r->to, CLOSE_MS, &losses);
	output_losses("standard output", &losses);
	r->to = NULL;
}
