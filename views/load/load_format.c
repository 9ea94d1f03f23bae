/* Formats numbers and names for the Load screen. */
#include "base/clock.h"
#include "views/load/load_private.h"

char *load_format_percent(double percent, char out[static UNITS_BYTES])
{
	if (percent < 0)
		text_format(out, UNITS_BYTES, "?");
	else if (percent < 0.1)
		text_format(out, UNITS_BYTES, "<0.1 %%");
	else
		text_format(out, UNITS_BYTES, "%.*f %%", percent < 0.95, percent);
	return out;
}

char *load_format_time(double us, char out[static UNITS_BYTES])
{
	if (us < 0.5)
		text_format(out, UNITS_BYTES, "<1 us");
	else if (us < 999.5)
		text_format(out, UNITS_BYTES, "%.0f us", us);
	else if (us < 999500)
		text_format(out, UNITS_BYTES, "%.*f ms", us < 9950, us / 1000);
	else
		units_duration((int64_t)(us / 1000 + 0.5), out);
	return out;
}

char *load_format_latency(int64_t ms, char out[static UNITS_BYTES])
{
	if (ms >= 1000)
		return units_duration(ms, out);
	text_format(out, UNITS_BYTES, "%s%d ms", ms < 1 ? "<" : "", ms < 1 ? 1 : (int)ms);
	return out;
}

char *load_format_rate(double per_s, char out[static UNITS_BYTES])
{
	if (per_s > 0 && per_s < 9.95)
		text_format(out, UNITS_BYTES, "%.1f", per_s < 0.1 ? 0.1 : per_s);
	else
		units_count(per_s >= 0 && per_s < 1e15 ? (int64_t)(per_s + 0.5) : UNITS_UNKNOWN,
			    out);
	return out;
}

char *load_format_clock(const struct view_context *c, int64_t at_ms, char out[static UNITS_BYTES])
{
	char text[CLOCK_ISO_BYTES];

	text_format(out, UNITS_BYTES, "%s",
		    clock_format_dated(model_wall_ms(c->model, at_ms), c->wall_ms, text));
	return out;
}

const char *load_no_data_reason(const struct view_context *c, const struct node *n)
{
	if (!node_answers(n))
		return "unknown: the master does not answer";
	return c->replay ? "not in the recording at this moment" : "being queried";
}

struct format_ctx load_format_ctx(const struct view_context *c, struct short_names *names)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	*names = (struct short_names){0};
	if (d)
		short_names_of(c->model, d, names);
	return (struct format_ctx){.m = c->model, .now_ms = c->now_ms, .names = names};
}

struct selection load_selection(const struct view_context *c)
{
	const struct node *n = model_node(c->model, c->node_id);

	return (struct selection){.deployment_id = c->deployment_id,
				  .group_id = n ? n->group_id : 0,
				  .node_id = n ? n->id : 0};
}
