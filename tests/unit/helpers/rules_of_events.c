/* Every active alert has a start event in the log, and no end event. */
#include "config.h"

#include "output_rules.h"

#include <string.h>

#include "contradictions.h"

/* Some events are logged late, because a replication link may recover by itself. */
#define LOG_LATE_MS 15000

static bool is_about(const struct event *e, const json_t *alert)
{
	const char *addr = json_text(alert, "addr");

	/* Match a disagreement by group, because its address is that of the dissenting node. */
	if (e->about[0])
		return strcmp(e->subject, json_text(alert, "subject")) == 0;
	return addr[0] == '\0' || strcmp(e->addr, addr) == 0 || strstr(e->others, addr);
}

/* Returns the alert's latest open start event, else its end event, else NULL. */
static const struct event *latest(const struct moment *m, const json_t *alert, const char *name)
{
	const struct event *e, *end = NULL;

	for (size_t i = event_log_count(m->log); i > 0; i--) {
		e = event_log_at(m->log, i - 1);
		if (strcmp(e->name + 1, name + 1) != 0 ||
		    strcmp(e->deployment, json_text(m->deployment, "name")) != 0 ||
		    !is_about(e, alert))
			continue;
		/* Disagreements about other things go on when one ends. */
		if (e->name[0] == '+' && (!end || strcmp(e->about, end->about) != 0))
			return e;
		end = end ? end : e;
	}
	return end;
}

static void alert_is_in_the_log(const struct moment *m)
{
	const json_t *alert, *age;
	const struct event *e;
	const char *name;
	size_t i;

	json_array_foreach(m->alerts, i, alert)
	{
		name = json_text(alert, "event");
		age = json_object_get(alert, "age_ms");
		if (name[0] == '\0')
			continue;
		e = latest(m, alert, name);
		if (e && e->name[0] == '-')
			contradict(m, "an alert", json_text(alert, "message"), "the log", e->name);
		else if (!e && json_is_integer(age) && json_integer_value(age) > LOG_LATE_MS &&
			 json_integer_value(age) < m->after_ms)
			contradict(m, "an alert", json_text(alert, "message"), "the log has no",
				   name);
	}
}

const struct output_rule rules_of_events[] = {
    {"what is wrong has begun in the log", alert_is_in_the_log}, {0}};
