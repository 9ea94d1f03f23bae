#include "analysis/restart/planned_stop.h"

#include <string.h>

#include "analysis/health/liveness.h"
#include "analysis/host/host.h"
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

static int64_t planned_ms(const struct model *m, const struct planned_stop *stop)
{
	return m->now_ms - (model_wall_ms(m, m->now_ms) - stop->wall_ms);
}

static bool has_returned(const struct node *n, int64_t since_ms)
{
	return (node_started_ms(n) != 0 && node_started_ms(n) > since_ms) ||
	       (n->returned_ms != 0 && n->returned_ms > since_ms);
}

static bool is_needed_master(const struct model *m, const struct node *n)
{
	return node_is_master_of(m, n, model_group(m, n->group_id)) && !node_is_former_master(n);
}

/* A server that merely starts as a master is part of the host's return. */
static bool was_promoted(const struct model *m, const struct node *n, int64_t since_ms)
{
	return n->role_ms > since_ms && node_says_master(n) && is_needed_master(m, n) &&
	       !has_returned(n, since_ms);
}

/* True if n is still down, although `other` has run for a while since it restarted. */
static bool is_left_behind(const struct model *m, const struct node *n, const struct node *other,
			   int64_t since_ms)
{
	int64_t started_ms = node_started_ms(other);

	return node_is_unresponsive(n) && node_is_connected(other) && started_ms != 0 &&
	       started_ms > since_ms &&
	       (n->link.last_reply_ms == 0 || started_ms > n->link.last_reply_ms) &&
	       m->now_ms - started_ms >= PLANNED_START_MS;
}

bool planned_stop_is_over(const struct model *m, const struct node *n,
			  const struct planned_stop *stop)
{
	int64_t since_ms = planned_ms(m, stop);

	if (has_returned(n, since_ms) || was_promoted(m, n, since_ms))
		return true;
	if (stop->reason != PLANNED_DRAIN)
		return false;
	FOR_EACH_MODEL_NODE(other, m)
		if ((is_left_behind(m, n, other, since_ms) ||
		     (other->deployment_id == n->deployment_id &&
		      was_promoted(m, other, since_ms))) &&
		    nodes_share_host(n, other))
			return true;
	return false;
}

struct expectation expect_planned_return(const struct model *m, const struct node *n)
{
	if (n->planned_stop.reason == PLANNED_NONE || node_is_connected(n) || node_rejects_us(n))
		return NO_EXPECTATION;
	int64_t since_ms = planned_ms(m, &n->planned_stop);

	if (has_returned(n, since_ms) || is_needed_master(m, n))
		return NO_EXPECTATION;
	return expectation_after(ACTOR_SERVER, since_ms, PLANNED_STOP_MS);
}

bool node_is_down_as_planned(const struct model *m, const struct node *n)
{
	return expectation_holds(expect_planned_return(m, n), m->now_ms) && node_is_unresponsive(n);
}
