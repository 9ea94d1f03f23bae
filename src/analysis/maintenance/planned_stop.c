#include "analysis/maintenance/planned_stop.h"

#include <string.h>

#include "analysis/health/liveness.h"
#include "base/number.h"
#include "base/span.h"
#include "base/text.h"
#include "model/store.h"

#define WALL_MAX_MS (INT64_C(1) << 46)

static const char *const reasons[] = {
    [PLANNED_NONE] = "over", [PLANNED_DRAIN] = "drain", [PLANNED_ROLL] = "roll"};

void planned_stop_format(const struct planned_stop *stop, struct buf *out)
{
	buf_addf(out, "stop %lld %s %s", (long long)stop->wall_ms, reasons[stop->reason],
		 stop->by[0] ? stop->by : "?");
}

const char *planned_stop_parse(const char *line, struct planned_stop *out)
{
	struct span rest = {line, strlen(line)};

	if (!span_is(span_cut(&rest, ' '), "stop"))
		return NULL;
	const struct span when = span_cut(&rest, ' ');
	const struct span reason = span_cut(&rest, ' ');
	const struct span by = span_cut(&rest, ' ');

	*out = (struct planned_stop){0};
	if (by.len == 0 || !number_parse(when.at, when.len, 0, WALL_MAX_MS, &out->wall_ms))
		return NULL;
	text_clean(out->by, sizeof(out->by), by.at, by.len);
	for (out->reason = PLANNED_NONE; out->reason <= PLANNED_ROLL; out->reason++)
		if (span_is(reason, reasons[out->reason]))
			return line + strlen(line) - rest.len;
	return NULL;
}

bool planned_stop_apply(struct model *m, uint32_t node_id, const char *line)
{
	struct node *n = node_get(m, node_id);
	struct planned_stop stop;

	if (!n || !planned_stop_parse(line, &stop))
		return false;
	n->planned_stop = stop;
	m->changed |= TOPIC_HEALTH;
	return true;
}

static int64_t planned_ms(const struct model *m, const struct node *n)
{
	return m->now_ms - (model_wall_ms(m, m->now_ms) - n->planned_stop.wall_ms);
}

bool planned_stop_has_returned(const struct model *m, const struct node *n)
{
	int64_t since_ms = planned_ms(m, n);

	return (node_started_ms(n) != 0 && node_started_ms(n) > since_ms) ||
	       (n->returned_ms != 0 && n->returned_ms > since_ms);
}

struct expectation expect_planned_return(const struct model *m, const struct node *n)
{
	if (n->planned_stop.reason == PLANNED_NONE || node_is_connected(n) || node_rejects_us(n) ||
	    planned_stop_has_returned(m, n))
		return NO_EXPECTATION;
	if (node_is_master_of(m, n, model_group(m, n->group_id)) && !node_is_former_master(n))
		return NO_EXPECTATION;
	return expectation_after(ACTOR_SERVER, planned_ms(m, n), PLANNED_STOP_MS);
}

bool node_is_down_as_planned(const struct model *m, const struct node *n)
{
	return expectation_holds(expect_planned_return(m, n), m->now_ms) && node_is_unresponsive(n);
}
