/* Renders the headline of a test world, and stages what several of its tests need. */
#ifndef TESTS_HEADLINES_H
#define TESTS_HEADLINES_H

#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/plan_steps.h"
#include "tests/unit/helpers/config_said.h"

#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/worlds.h"

/* Returns the headline as "state | text; note | effect | advice". */
static inline const char *rendered(const struct world *w, bool short_names)
{
	static char out[4 * SENTENCE_BYTES];
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;
	char todo[SENTENCE_BYTES];

	health_deployment(w->m, d, w->now, &v);
	if (short_names)
		headline_of_row(w->m, d, &v, w->now, &h);
	else
		headline_of(w->m, d, &v, w->now, &h);
	headline_todo(&h, "f", todo, sizeof(todo));
	snprintf(out, sizeof(out), "%s | %s%s%s | %s | %s", h.state, h.text, h.note[0] ? "; " : "",
		 h.note, h.effect, todo);
	return out;
}

static inline void assert_headline(const struct world *w, const char *phrase)
{
	assert_string_equal(rendered(w, true), phrase);
}

/* Asserts the brief text, and that it fits into 80 columns beside a state of 7. */
static inline void assert_brief(const struct world *w, bool short_names, const char *phrase)
{
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	struct headline h;

	health_deployment(w->m, d, w->now, &v);
	if (short_names)
		headline_of_screen(w->m, d, &v, NULL, w->now, &h);
	else
		headline_of(w->m, d, &v, w->now, &h);
	assert_string_equal(h.brief, phrase);
	assert_in_range(strlen(h.brief), 1, 73);
}

static inline void report_master_down(struct world *w, int sentinel)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN);

	s.num_other_sentinels = 2;
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, sentinel), NULL, &s, 1);
}

static inline struct world standalone_world(void)
{
	struct world w = world_new();

	for (int port = 21001; port <= 21002; port++) {
		target(&w, port);
		link_up(&w, port);
	}
	info_master(&w, 21001, 5000,
		    "slave0:ip=127.0.0.1,port=21002,state=online,offset=5000,lag=0\r\n");
	info_replica(&w, 21002, 21001, 5000);
	return w;
}

#endif
