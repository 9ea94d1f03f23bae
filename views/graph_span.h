/* How far the graphs reach back. The long spans show peaks (model/peaks.h). */
#ifndef VIEWS_GRAPH_SPAN_H
#define VIEWS_GRAPH_SPAN_H

#include <stdint.h>

enum graph_span { SPAN_MINUTES, SPAN_HOUR, SPAN_DAY, GRAPH_SPANS };

static inline int64_t graph_span_ms(enum graph_span span)
{
	static const int64_t minutes[GRAPH_SPANS] = {10, 60, 1440};

	return minutes[span] * 60000;
}

static inline const char *graph_span_name(enum graph_span span)
{
	static const char *const names[GRAPH_SPANS] = {"10 min", "1 h", "24 h"};

	return names[span];
}

#endif
