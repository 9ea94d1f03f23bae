/* Assertions on the status line after servers have reported extra INFO lines. */
#ifndef TESTS_TOLD_H
#define TESTS_TOLD_H

#include "candidates.h"
#include "plan_steps.h"
#include "analysis/status_line/headline.h"

/* Only 21002 can be promoted. */
static inline struct world one_candidate(void)
{
	struct sentinel_instance ineligible = good(21003);
	struct world w = sentinel_world();

	ineligible.priority = 0;
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, good(21002), ineligible);
	return w;
}

/* Applies the master's INFO reply with extra lines. */
static inline void master_info_with(struct world *w, const char *lines)
{
	infof(w, id_at(w, 21001), INFO_HEAD "# Replication\r\nrole:master\r\n%s", "standalone",
	      21001, lines);
}

static inline void replica_info_with(struct world *w, const char *lines)
{
	char all[400];

	snprintf(all, sizeof(all), INFO_LINKED "%s", lines);
	info_replica_as(w, id_at(w, 21002), "standalone", 21002, HOST, 21001, 5000, all);
}

static inline struct headline line_of(const struct world *w)
{
	const struct deployment *d = only_deployment(w);
	struct headline h;
	struct verdict v;

	health_deployment(w->m, d, w->now, &v);
	headline_of_screen(w->m, d, &v, NULL, w->now, &h);
	return h;
}

/* The headline of an output without panes, which has further facts. */
static inline struct headline line_with_facts(const struct world *w)
{
	const struct deployment *d = only_deployment(w);
	struct headline h;
	struct verdict v;

	health_deployment(w->m, d, w->now, &v);
	headline_of_row(w->m, d, &v, w->now, &h);
	return h;
}

static inline void assert_warning(const struct world *w, const char *text, const char *todo)
{
	struct headline h = line_of(w);

	assert_int_equal(h.health, HEALTH_WARNING);
	assert_string_equal(h.text, text);
	assert_string_equal(h.todo, todo);
}

static inline void assert_healthy(const struct world *w)
{
	assert_int_equal(line_of(w).health, HEALTH_OK);
}

static inline void assert_critical(const struct world *w, const char *state, const char *text,
				   const char *todo)
{
	struct headline h = line_of(w);

	assert_int_equal(h.health, HEALTH_CRITICAL);
	assert_string_equal(h.state, state);
	assert_has(h.text, text);
	assert_has(h.todo, todo);
}

#endif
