/* For tests of what Sentinels say of one master: each one's cells, and who stands alone. */
#ifndef TESTS_AGREEMENT_CELLS_H
#define TESTS_AGREEMENT_CELLS_H

#include "observe.h"
#include "analysis/sentinel/agreement_verdict.h"

static inline const struct group *watched(const struct world *w)
{
	return only_deployment(w)->groups[0];
}

static inline const struct sentinel_view *view_at(const struct world *w, int port)
{
	const struct group *g = watched(w);
	for (size_t i = 0; i < g->view_count; i++)
		if (g->views[i].sentinel_id == id_at(w, port))
			return &g->views[i];
	fail_msg("no view of %d", port);
	return NULL;
}

static inline struct agreement_cell cell_at(const struct world *w, int port, enum agreement_field f)
{
	struct agreement_cell cell;
	agreement_cell(w->m, watched(w), view_at(w, port), f, &cell);
	return cell;
}

static inline struct agreement all(const struct world *w)
{
	struct agreement a;
	agreement_of(w->m, watched(w), w->now, &a);
	return a;
}

static inline void says(struct world *w, int port, struct sentinel_instance s)
{
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, &s, 1);
}

/* The only cell that stands alone, and it is this one. */
static inline void assert_alone(const struct world *w, int port, enum agreement_field which, int64_t since_ms)
{
	for (int p = 26001; p <= 26003; p++) {
		for (enum agreement_field f = 0; f < AGREE_COUNT; f++) {
			struct agreement_cell cell = cell_at(w, p, f);
			if (cell.dissents != (p == port && f == which))
				fail_msg("%d, %s: %s", p, agreement_title(f), cell.text);
			if (cell.dissents)
				assert_int_equal(cell.since_ms, since_ms);
		}
	}
}

static inline const struct event *last_disagreement(const struct world *w, size_t count)
{
	const struct event *e = NULL;
	assert_int_equal(count_events(w, EVENT_DISAGREEMENT, &e), count);
	return e;
}

static inline struct sentinel_instance with_quorum(int64_t quorum)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER);
	s.config_epoch = 0;
	s.quorum = quorum;
	return s;
}

#endif
