#include "views/topology/master_marks.h"

#include "analysis/health/liveness.h"
#include "analysis/status_line/headline.h"
#include "base/text.h"

#define GAP 2

static const struct {
	const char *text, *brief;
	enum style_role style;
} labels[MASTER_MARK_COUNT] = {
    [MARK_TWO_MASTERS] = {"two masters", "two masters", STYLE_CRITICAL},
    [MARK_DATA_LOST] = {"data lost", "data lost", STYLE_CRITICAL},
    [MARK_WRITES_LOST] = {"writes lost", "writes lost", STYLE_CRITICAL},
    [MARK_WRITES_KEPT] = {"writes missing", "writes missing", STYLE_WARNING},
    [MARK_NO_FAILOVER] = {"no automatic failover", "cannot fail over", STYLE_WARNING},
    [MARK_NEW_MASTER] = {"new master", "new master", STYLE_STRONG},
};

struct master_marks master_marks_of(const struct view_context *c, const struct group *g,
				    const struct failover_state *failover)
{
	const struct master_state master = group_master_state(c->model, g, c->now_ms);
	enum missing_data missing = group_data_state(g).missing;
	struct master_marks marks = {0};

	marks.has[MARK_TWO_MASTERS] = master.second.node && !master.second.awaits_demotion;
	marks.has[MARK_DATA_LOST] = missing == MISSING_DATA;
	marks.has[MARK_WRITES_LOST] = missing == MISSING_WRITES;
	marks.has[MARK_WRITES_KEPT] = missing == MISSING_KEPT;
	/* During the discovery, voters and candidates are still being found. */
	marks.has[MARK_NO_FAILOVER] = failover->is_missing && !c->discovering;
	marks.has[MARK_NEW_MASTER] =
	    headline_is_news(master.promotion, c->now_ms) && node_is_running(c->model, master.node);
	return marks;
}

static const char *label_of(enum master_mark mark, bool is_brief)
{
	return is_brief ? labels[mark].brief : labels[mark].text;
}

static int width_of(const struct master_marks *marks, bool is_brief)
{
	int width = 0;

	for (enum master_mark mark = 0; mark < MASTER_MARK_COUNT; mark++)
		if (marks->has[mark])
			width += text_width(label_of(mark, is_brief)) + GAP;
	return width;
}

int master_marks_width(const struct master_marks *marks, int room)
{
	bool is_brief = width_of(marks, false) > room;

	return width_of(marks, is_brief);
}

int master_marks_draw(const struct pane *p, int y, int x, const struct master_marks *marks,
		      int room)
{
	bool is_brief = width_of(marks, false) > room;

	for (enum master_mark mark = 0; mark < MASTER_MARK_COUNT; mark++) {
		const char *label = label_of(mark, is_brief);

		/* After a shard's failover, 80 columns must hold this and "cannot fail over". */
		if (mark == MARK_NEW_MASTER && x + text_width(label) > p->width)
			label = "promoted";
		if (marks->has[mark] && x + text_width(label) <= p->width)
			x = pane_text(p, y, x, -1, labels[mark].style, label) + GAP;
	}
	return x;
}
