#include "output/output_findings.h"

#include <stdlib.h>

#include "base/mem.h"
#include "doctor/doctor.h"
#include "output/output_values.h"

static struct findings *examine(const struct model *m, const struct deployment *d, int64_t now_ms,
				const char *muted)
{
	struct findings *found = mem_alloc(sizeof(*found));

	doctor_examine(m, d, now_ms, muted, found);
	return found;
}

static json_t *finding_json(const struct finding *f)
{
	json_t *o = json_object();

	json_object_set_new(o, "id", value_string(f->rule->id));
	json_object_set_new(o, "severity", value_string(finding_severity_name(f->rule->severity)));
	json_object_set_new(o, "subject", value_string(f->subject));
	json_object_set_new(o, "others", value_number((int64_t)f->more));
	json_object_set_new(o, "message", value_string(f->text));
	json_object_set_new(o, "why", value_string(f->rule->why));
	json_object_set_new(o, "advice", value_string(f->advice));
	return o;
}

json_t *findings_json(const struct model *m, const struct deployment *d, int64_t now_ms,
		      const char *muted)
{
	struct findings *found = examine(m, d, now_ms, muted);
	json_t *list = json_array();

	for (size_t i = 0; i < found->count; i++)
		json_array_append_new(list, finding_json(&found->items[i]));
	free(found);
	return list;
}

void output_findings_text(const struct model *m, const struct deployment *d, int64_t now_ms,
			  const char *muted, struct buf *out)
{
	struct findings *found = examine(m, d, now_ms, muted);

	for (size_t i = 0; i < found->count; i++) {
		const struct finding *f = &found->items[i];

		buf_addf(out, " %-10s %-8s  %s", i == 0 ? "doctor" : "",
			 finding_severity_name(f->rule->severity), f->subject);
		if (f->more > 0)
			buf_addf(out, " and %zu more", f->more);
		buf_addf(out, ": %s (%s)\n", f->text, f->rule->id);
	}
	free(found);
}
