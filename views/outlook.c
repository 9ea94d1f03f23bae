#include "config.h"

#include "views/outlook.h"

#include "base/text.h"
#include "base/units.h"
#include "health/problem_format.h"

const char *outlook_write(const struct outlook *o, char out[OUTLOOK_BYTES])
{
	const struct problem resync = outlook_problem(o);
	const struct speech speech = {.with_todo = false};
	char when[UNITS_BYTES];

	if (o->kind == OUTLOOK_CATCHES_UP)
		text_format(out, OUTLOOK_BYTES, "catches up in %s", units_age(o->in_ms, when));
	else
		problem_write(&speech, &resync, problem_row(resync.kind)->words, out,
			      OUTLOOK_BYTES);
	return out;
}
