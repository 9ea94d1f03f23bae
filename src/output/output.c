#include "output/output.h"

#include <stdio.h>

enum health fleet_health(const struct model *m, int64_t now_ms)
{
	size_t unknown = 0, count = 0;
	enum health worst = HEALTH_OK;
	FOR_EACH_DEPLOYMENT(d, m) {
		struct verdict v;
		health_deployment(m, d, now_ms, &v);
		worst = health_worse(worst, v.health);
		unknown += v.health == HEALTH_UNKNOWN;
		count++;
	}
	/* Unknown is when nobody could be asked; one that cannot beside others that can is a warning. */
	return worst == HEALTH_UNKNOWN && unknown < count ? HEALTH_WARNING : count == 0 ? HEALTH_UNKNOWN : worst;
}

/* Every Sentinel that could say it has said it. A cluster's nodes are asked in turn; elsewhere nobody joins what
 * redoubt noticed. */
static bool heard_from_all(const struct event *e, const struct model *m)
{
	const struct deployment *d = model_deployment(m, e->deployment_id);
	if (event_kind_info(e->kind)->origin == ORIGIN_OWN)
		return d == NULL || d->kind != KIND_CLUSTER;
	const struct group *g = model_group(m, e->group_id);
	return g != NULL && e->source_total >= group_sentinels_reachable(m, g);
}

static bool is_settled(const struct event *e, const struct model *m, int64_t now_ms)
{
	if (e->servers > 0)
		return now_ms - e->mono_ms >= EVENT_SETTLE_MS;
	if (event_kind_info(e->kind)->merge_window_ms == 0)
		return true;
	return now_ms - e->mono_ms >= EVENT_SETTLE_MS || heard_from_all(e, m);
}

/* The ring holds so many; more than that since the last time, and the oldest are gone. Not to say so
 * would be to claim that nothing happened. */
static void add_lost(const struct event *next, uint64_t lost, enum output_format format,
		     struct buf *out)
{
	char detail[64], name[] = EVENTS_LOST_NAME, empty[] = "";
	snprintf(detail, sizeof(detail), "%llu event%s lost", (unsigned long long)lost,
		 lost == 1 ? "" : "s");
	const struct event gap = { .severity = SEVERITY_WARNING,
				   .mono_ms = next->mono_ms,
				   .wall_ms = next->wall_ms,
				   .name = name,
				   .deployment = empty,
				   .subject = empty,
				   .addr = empty,
				   .detail = detail };
	if (format == FORMAT_JSON)
		output_lost_json(&gap, lost, out);
	else
		output_event_text(&gap, out);
}

static void add_event(const struct event *e, enum output_format format, struct buf *out)
{
	if (format == FORMAT_JSON)
		output_event_json(e, out);
	else
		output_event_text(e, out);
}

/* A past event that is inserted among those already written moves the later ones up by one. */
static void add_inserted(struct event_stream *s, const struct event_log *log, enum output_format format,
			 struct buf *out)
{
	const struct event *e;
	if (s->last_insertion == event_log_last_insertion(log))
		return;
	for (size_t i = 0; (e = event_log_at(log, i)) != NULL && e->seq < s->next_seq; i++)
		if (e->inserted_at > s->last_insertion) {
			add_event(e, format, out);
			s->next_seq++;
		}
	s->last_insertion = event_log_last_insertion(log);
}

bool event_stream_pump(struct event_stream *s, const struct model *m, enum output_format format,
		       int64_t now_ms, bool all, struct buf *out)
{
	const struct event *e;
	add_inserted(s, model_events(m), format, out);
	while ((e = event_log_from(model_events(m), s->next_seq)) != NULL) {
		if (!all && !is_settled(e, m, now_ms))
			return true;
		if (e->seq > s->next_seq)
			add_lost(e, e->seq - s->next_seq, format, out);
		add_event(e, format, out);
		s->next_seq = e->seq + 1;
	}
	return false;
}
