#include "views/failovers/failovers_text.h"

#include <stdlib.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "views/failovers/failovers_private.h"

static void add_numbers(const struct failover_line *l, struct buf *out)
{
	if (l->kind == LINE_SCALE)
		buf_addf(out, " %8s %8s", "at ms", "took ms");
	if (l->kind == LINE_BAR && l->at_ms >= 0)
		buf_addf(out, " %8lld", (long long)l->at_ms);
	if (l->kind == LINE_BAR && l->at_ms >= 0 && l->took_ms >= 0)
		buf_addf(out, " %8lld", (long long)l->took_ms);
	for (size_t i = 0; i < l->mark_count; i++)
		buf_addf(out, "  %c %lld", l->marks[i].letter, (long long)l->marks[i].at_ms);
}

void failover_timeline_text(const struct failover_record *r, const struct view_context *c,
			    struct buf *out)
{
	struct failovers f = {.lines = mem_alloc(FAILOVER_LINES_MAX * sizeof(*f.lines))};
	char stamp[CLOCK_ISO_BYTES];
	int width = 0;

	failovers_fill_lines(&f, r, c);
	for (size_t i = 0; i < f.line_count; i++)
		if (f.lines[i].kind != LINE_TEXT)
			widen_to(&width, f.lines[i].label, 0);
	buf_addf(out, "Failover of %s at %s", r->old_master[0] ? r->old_master : r->name,
		 clock_format_iso(r->wall_ms, stamp));
	if (r->new_master[0])
		buf_addf(out, " to %s", r->new_master);
	for (size_t i = 0; i < f.line_count; i++) {
		const struct failover_line *l = &f.lines[i];

		buf_addf(out, "\n%s", l->label);
		if (l->kind == LINE_TEXT)
			continue;
		buf_addf(out, "%*s", width - text_width(l->label), "");
		add_numbers(l, out);
	}
	free(f.lines);
}
