/*
 * Chooses what the first page of a report states about an incident: an account in a few rows, and a
 * short timeline. If the words do not suffice, the least important facts stay in the appendix.
 */
#ifndef REPORTS_REPORT_PAGE_H
#define REPORTS_REPORT_PAGE_H

#include "base/arena.h"
#include "features/reports/report_private.h"

#define PAGE_WORDS 300

/* ROW_ALSO has the faults that are not known to be a cause. */
enum page_row {
	ROW_OUTAGE,
	ROW_DATA,
	ROW_CAUSE,
	ROW_ALSO,
	ROW_ACTION,
	ROW_END,
	ROW_NOTES,
	ROW_COUNT
};

struct page_moment {
	int64_t at_ms;
	const char *doubt; /* follows the time, as in "or earlier"; NULL: none */
	const char *text;
};

#define PAGE_MOMENTS_MAX 10

struct report_page {
	struct buf rows[ROW_COUNT]; /* empty: the row is left out */
	struct page_moment moments[PAGE_MOMENTS_MAX];
	size_t moment_count;
	struct arena texts;
};

void report_page_fill(const struct report *r, const struct incidents *all,
		      const struct incident *in, struct report_page *out);
void report_page_free(struct report_page *p);
/* False if redoubt's access hides a master from it. */
bool report_sees_masters(const struct report *r);

#endif
