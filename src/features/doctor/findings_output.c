/* The findings in the snapshot, as JSON and as text. */
#include "features/doctor/doctor.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "analysis/drift/differences.h"
#include "output/output_values.h"
#include "output/text_page.h"

#define TABLE_INDENT 14

static struct findings *examine(const struct model *m, const struct deployment *d, int64_t now_ms,
				const char *muted)
{
	struct findings *found = mem_alloc(sizeof(*found));

	doctor_examine(m, d, now_ms, muted, found);
	return found;
}

static json_t *differences_json(const struct model *m, const struct deployment *d)
{
	json_t *list = json_array();
	struct differences all;

	differences_of(m, d, &all);
	for (const struct difference *row = all.rows; row < all.rows + all.count; row++) {
		json_t *o = json_object();

		json_object_set_new(o, "item", value_string(row->item));
		json_object_set_new(o, "master", value_node(m, row->master_id));
		json_object_set_new(o, "master_value", value_string(row->master_value));
		json_object_set_new(o, "replica", value_node(m, row->replica_id));
		json_object_set_new(o, "replica_value", value_string(row->replica_value));
		json_array_append_new(list, o);
	}
	return list;
}

static void add_differences(const struct model *m, const struct deployment *d, struct buf *out)
{
	int widths[DIFFERENCE_COLUMNS];
	char addr[ENDPOINT_TEXT_BYTES];
	struct differences all;

	differences_of(m, d, &all);
	differences_widths(m, &all, widths);
	for (size_t line = 0; line <= all.count; line++) {
		int gap = TABLE_INDENT;

		for (size_t column = 0; column < DIFFERENCE_COLUMNS; column++) {
			const char *text = differences_cell(m, &all, line, column, addr);

			buf_addf(out, "%*s%s", gap, "", text);
			gap = widths[column] - text_width(text) + 2;
		}
		buf_addch(out, '\n');
	}
	if (all.more > 0)
		buf_addf(out, "%*sand %zu more\n", TABLE_INDENT, "", all.more);
}

static json_t *finding_json(const struct model *m, const struct deployment *d,
			    const struct finding *f)
{
	json_t *o = json_object();
	char advice[FINDING_ADVICE_BYTES];

	text_clean(advice, sizeof(advice), f->advice, strlen(f->advice)); /* joins the steps */
	json_object_set_new(o, "id", value_string(f->rule->id));
	json_object_set_new(o, "severity", value_string(finding_severity_name(f->rule->severity)));
	json_object_set_new(o, "subject", value_string(f->subject));
	json_object_set_new(o, "others", value_number((int64_t)f->more));
	json_object_set_new(o, "message", value_string(f->text));
	json_object_set_new(o, "why", value_string(f->rule->why));
	json_object_set_new(o, "advice", value_string(advice));
	json_object_set_new(o, "differences",
			    f->rule->has_differences ? differences_json(m, d) : json_array());
	return o;
}

json_t *findings_json(const struct model *m, const struct deployment *d, int64_t now_ms,
		      const char *muted)
{
	struct findings *found = examine(m, d, now_ms, muted);
	json_t *list = json_array();

	for (size_t i = 0; i < found->count; i++)
		json_array_append_new(list, finding_json(m, d, &found->items[i]));
	free(found);
	return list;
}

void output_findings_text(struct text_page *p, const char *muted)
{
	struct findings *found = examine(p->format.m, p->d, p->format.now_ms, muted);

	for (size_t i = 0; i < found->count; i++) {
		const struct finding *f = &found->items[i];
		char more[40] = "";

		if (f->more > 0)
			text_format(more, sizeof(more), " and %zu more", f->more);
		text_page_row(p, "doctor", "%s  %s%s: %s (%s)",
			      finding_severity_name(f->rule->severity), f->subject, more, f->text,
			      f->rule->id);
		if (f->rule->has_differences)
			add_differences(p->format.m, p->d, p->out);
	}
	free(found);
}
