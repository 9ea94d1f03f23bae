#include "views/outlook.h"

#include "base/text.h"
#include "base/units.h"
#include "analysis/health/problem_format.h"

const char *outlook_format(const struct lag_forecast *o, char out[OUTLOOK_BYTES])
{
	const struct problem resync = lag_forecast_problem(o);
	const struct format_ctx format = {.with_todo = false};
	char when[UNITS_BYTES];

	if (o->kind == LAG_FORECAST_CATCHES_UP)
		text_format(out, OUTLOOK_BYTES, "catches up in %s", units_age(o->in_ms, when));
	else
		problem_expand_template(&format, &resync, problem_row(resync.kind)->words, out,
					OUTLOOK_BYTES);
	return out;
}
