#include "views/topology/master_marks.h"

#include <string.h>

#include "analysis/health/liveness.h"
#include "analysis/status_line/headline.h"
#include "base/text.h"
#include "base/units.h"
#include "model/sentinel/sides.h"

#define GAP 2

enum length { LENGTH_FULL, LENGTH_MEDIUM, LENGTH_BRIEF };

static const struct {
	const char *text;
	enum style_role style;
} labels[MASTER_MARK_COUNT] = {
    [MARK_TWO_MASTERS] = {"two masters", STYLE_CRITICAL},
    [MARK_DATA_LOST] = {"data lost", STYLE_CRITICAL},
    [MARK_WRITES_LOST] = {"writes lost", STYLE_CRITICAL},
    [MARK_WRITES_KEPT] = {"writes missing", STYLE_WARNING},
    [MARK_WRITE_STOP] = {NULL, STYLE_WARNING},
    [MARK_NO_FAILOVER] = {"can't fail over", STYLE_WARNING},
    [MARK_NEW_MASTER] = {NEW_MASTER, STYLE_STRONG},
    [MARK_SAME_NAME] = {"name used twice", STYLE_STRONG},
};

/* Returns the mark with its reason in two words, or NULL for a rarer one. */
static const char *explain_no_failover(const struct failover_state *failover)
{
	switch (failover->blocker->problem.kind) {
	case PROBLEM_NO_SENTINEL:
	case PROBLEM_SENTINELS_FEW:
	case PROBLEM_CKQUORUM_FAILS:
	case PROBLEM_VOTE_NEEDED:
	case PROBLEM_VOTES_FEW:
		return "can't fail over: no quorum";
	case PROBLEM_SENTINELS_TILT:
		return "can't fail over: TILT mode";
	case PROBLEM_NO_REPLICA:
	case PROBLEM_REPLICAS_DOWN:
		return "can't fail over: no replica";
	case PROBLEM_NO_HEALTHY_REPLICA:
	case PROBLEM_NO_CANDIDATE:
	case PROBLEM_NOT_PROMOTABLE:
	case PROBLEM_NEEDS_FORCE:
	case PROBLEM_NEXT_LOADS:
	case PROBLEM_DISK_BARS:
	case PROBLEM_REPLICAS_LATE:
		return "can't fail over: no usable replica";
	default:
		return NULL;
	}
}

static const char *loss_words(const struct failover_record *f)
{
	if (f->verdict == VERDICT_LOST)
		return "acknowledged writes were lost";
	if (f->verdict == VERDICT_NO_LOSS || failover_lost_bytes(f) != FACT_UNKNOWN)
		return "no data loss was found";
	return "acknowledged writes may be lost";
}

/* Says how long writes failed in a crash, and what is known to be lost unless another mark does. */
static void explain_new_master(struct master_marks *marks, const struct failover_record *f,
			       enum missing_data missing)
{
	int64_t outage_ms = failover_unwritable_ms(f);
	char time[UNITS_BYTES];

	if (outage_ms <= 0 || failover_is_switchover(f) || failover_unwritable_is_limit(f))
		return;
	text_format(marks->new_master, sizeof(marks->new_master),
		    NEW_MASTER ": writes failed for %s", units_duration(outage_ms, time));
	if (missing == MISSING_NOTHING)
		text_append(marks->new_master, sizeof(marks->new_master), "; %s", loss_words(f));
}

static void mark_write_stop(struct master_marks *marks, struct write_stop stop)
{
	marks->has[MARK_WRITE_STOP] = stop.cause != WRITE_STOP_NONE;
	write_stop_text(stop, marks->write_stop);
	text_format(marks->brief_write_stop, sizeof(marks->brief_write_stop), "%.*s",
		    (int)strcspn(marks->write_stop, ":"), marks->write_stop);
}

struct master_marks master_marks_of(const struct view_context *c, const struct group *g,
				    const struct failover_state *failover)
{
	const struct master_state master = group_master_state(c->model, g);
	enum missing_data missing = group_data_state(g).missing;
	struct master_marks marks = {0};

	marks.has[MARK_TWO_MASTERS] = master.second.node && !master.second.awaits_demotion;
	marks.has[MARK_DATA_LOST] = missing == MISSING_DATA;
	marks.has[MARK_WRITES_LOST] = missing == MISSING_WRITES;
	marks.has[MARK_WRITES_KEPT] = missing == MISSING_KEPT;
	/* During the discovery, voters and candidates are still being found. */
	marks.has[MARK_NO_FAILOVER] = failover->is_missing && !c->discovering;
	if (marks.has[MARK_NO_FAILOVER]) {
		enum problem_kind why = failover->blocker->problem.kind;
		bool lacks_votes = why == PROBLEM_VOTE_NEEDED || why == PROBLEM_VOTES_FEW;

		marks.no_failover = explain_no_failover(failover);
		marks.is_failover_unsafe = failover->is_unsafe;
		marks.lacks_votes_if_it_fails =
		    lacks_votes && node_is_running(c->model, master.node);
	}
	marks.has[MARK_NEW_MASTER] =
	    headline_is_news(master.promotion, c->now_ms) && node_is_running(c->model, master.node);
	if (marks.has[MARK_NEW_MASTER])
		explain_new_master(&marks, master.promotion, missing);
	marks.has[MARK_SAME_NAME] = !c->discovering && group_with_same_name(c->model, g);
	mark_write_stop(&marks, write_stop_of(master.node, c->now_ms));
	return marks;
}

void master_marks_omit_new_master(struct master_marks *marks)
{
	char *text = marks->new_master;
	const char *outage = text[0] ? text + strlen(NEW_MASTER ": ") : text;

	memmove(text, outage, strlen(outage) + 1);
	marks->has[MARK_NEW_MASTER] = text[0] != '\0';
	marks->omits_new_master = true;
}

bool master_marks_are_urgent(const struct master_marks *marks)
{
	for (enum master_mark mark = 0; mark < MARK_NO_FAILOVER; mark++)
		if (marks->has[mark])
			return true;
	return false;
}

static const char *label_of(const struct master_marks *marks, enum master_mark mark,
			    enum length length)
{
	/* Another master may be failing over just now, so these must not deny that. */
	static const char *const if_it_fails[] = {[LENGTH_FULL] =
						      "no quorum to replace it if it fails",
						  [LENGTH_MEDIUM] = "not replaced if it fails",
						  [LENGTH_BRIEF] = "at risk"};

	if (mark == MARK_NO_FAILOVER && marks->lacks_votes_if_it_fails)
		return if_it_fails[length];
	if (mark == MARK_NO_FAILOVER && marks->is_failover_unsafe)
		return "unsafe failover";
	if (mark == MARK_WRITE_STOP)
		return length == LENGTH_BRIEF ? marks->brief_write_stop : marks->write_stop;
	if (mark == MARK_NEW_MASTER && length == LENGTH_FULL && marks->new_master[0])
		return marks->new_master;
	if (mark == MARK_NEW_MASTER && marks->omits_new_master)
		return "";
	if (length == LENGTH_BRIEF)
		return labels[mark].text;
	if (mark == MARK_SAME_NAME)
		return "name used twice: one deployment?";
	if (mark == MARK_NO_FAILOVER && marks->no_failover)
		return marks->no_failover;
	return labels[mark].text;
}

static int width_of(const struct master_marks *marks, enum length length)
{
	int width = 0;

	for (enum master_mark mark = 0; mark < MASTER_MARK_COUNT; mark++)
		if (marks->has[mark] && label_of(marks, mark, length)[0])
			width += text_width(label_of(marks, mark, length)) + GAP;
	return width;
}

static enum length longest_fitting(const struct master_marks *marks, int room)
{
	if (width_of(marks, LENGTH_FULL) <= room)
		return LENGTH_FULL;
	return width_of(marks, LENGTH_MEDIUM) <= room ? LENGTH_MEDIUM : LENGTH_BRIEF;
}

int master_marks_width(const struct master_marks *marks, int room)
{
	return width_of(marks, longest_fitting(marks, room));
}

int master_marks_draw(const struct pane *p, int y, int x, const struct master_marks *marks,
		      int room)
{
	enum length length = longest_fitting(marks, room);

	for (enum master_mark mark = 0; mark < MASTER_MARK_COUNT; mark++) {
		const char *label = label_of(marks, mark, length);

		if (marks->has[mark] && label[0] && x + text_width(label) <= p->width)
			x = pane_text(p, y, x, -1, labels[mark].style, label) + GAP;
	}
	return x;
}
