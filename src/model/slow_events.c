/* When a master begins to be slow and when that is over, with the events; and single stops that have a known cause. */
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/failovers.h"
#include "model/judged_private.h"
#include "model/model_private.h"
#include "model/slow.h"

#define OVER_MS    10000 /* without a slow span */
#define STALE_MS   60000
#define STOP_MS    2000
#define FORK_MS    500
#define FORK_BYTES 100000000 /* the fork of a smaller server is only slow on a busy machine */

static void say_slow(struct model *m, const struct node *n)
{
	const struct speech s = {.m = m, .now_ms = m->now_ms, .without_ages = true};
	char detail[PROBLEM_TEXT_BYTES];
	struct problem p;

	if (!slow_problem(n, &p))
		return;
	problem_tell(&s, &p, SCOPE_ROW, NULL, detail, sizeof(detail));
	model_node_event(m, EVENT_SLOW, n, detail);
}

static void end_slow(struct model *m, const struct node *n)
{
	struct load *l = n->load;
	char detail[UNITS_BYTES + 8], lasted[UNITS_BYTES];

	if (l->slow_ms == 0)
		return;
	text_format(detail, sizeof(detail), "after %s",
		    units_age(l->confirmed_ms - l->slow_ms, lasted));
	l->slow_ms = 0;
	load_drop_spans(l, l->span_count);
	model_node_event(m, EVENT_SLOW_OVER, n, detail);
	m->changed |= TOPIC_HEALTH;
}

static void say_stop(struct model *m, const struct node *n, int64_t ms, const char *cause)
{
	char detail[UNITS_BYTES + COMMAND_NAME_BYTES + 32], took[UNITS_BYTES];

	if (n->load->slow_ms != 0)
		return;
	text_format(detail, sizeof(detail), "busy for %s with %s", units_duration(ms, took), cause);
	model_node_event(m, EVENT_STOOD_STILL, n, detail);
}

/* Spans count from the first slow one on. */
static void drop_calm_spans(const struct model *m, struct load *l)
{
	int64_t stale_ms = STALE_MS + 2 * model_late_after(m);
	size_t calm = 0;

	while (calm < l->span_count &&
	       (slow_cause(&l->spans[calm]) == PROBLEM_NONE ||
		m->now_ms - l->spans[calm].from_ms - l->spans[calm].ms > stale_ms))
		calm++;
	load_drop_spans(l, calm);
}

static void confirm(struct model *m, const struct node *n, const struct load_span *sum)
{
	struct load *l = n->load;

	l->told = *sum;
	l->confirmed_ms = m->now_ms;
	m->changed |= TOPIC_HEALTH;
	if (l->slow_ms != 0)
		return;
	l->slow_ms = sum->from_ms;
	say_slow(m, n);
}

static void judge(struct model *m, const struct node *n)
{
	struct load *l = n->load;
	struct load_span last, sum;

	if (!l->unjudged || l->span_count == 0)
		return;
	l->unjudged = false;
	last = l->spans[l->span_count - 1];
	drop_calm_spans(m, l);
	if (slow_cause(&last) != PROBLEM_NONE && slow_lasts(l, &sum))
		confirm(m, n, &sum);
	else if (m->now_ms - l->confirmed_ms >= OVER_MS)
		end_slow(m, n);
	if (last.fork_ms >= FORK_MS && n->info.used_memory_bytes >= FORK_BYTES)
		say_stop(m, n, last.fork_ms, "a fork, to save or resync");
}

static void tell_stop(struct model *m, const struct node *n)
{
	struct load_stop *stop = &n->load->stop;

	if (stop->is_told || stop->command[0] == '\0')
		return;
	stop->is_told = true;
	failovers_note_stop(m, n);
	if (stop->ms >= STOP_MS)
		say_stop(m, n, stop->ms, stop->command);
}

static void forget(struct model *m, struct node *n)
{
	end_slow(m, n);
	load_free(n->load);
	n->load = NULL;
}

/* A master that was replaced during a stop is still asked what it did. */
static void take_info(struct model *m, const struct observation *obs, struct node *n)
{
	bool leads = !n->is_sentinel && n->info.role == ROLE_MASTER && n->info.loading != 1;

	if (n->load &&
	    (strcmp(n->load->run_id, n->run_id) != 0 || (!leads && !n->load->stop.is_open)))
		forget(m, n);
	if (n->load && !leads) {
		end_slow(m, n);
		n->load->commands_due = true;
		return;
	}
	if (n->load) /* the commandstats that it waited for did not come */
		judge(m, n);
	if (leads)
		load_info(m, obs, n);
}

void slow_note(struct model *m, const struct observation *obs)
{
	struct node *n;

	if (obs->question != ASK_INFO && obs->question != ASK_COMMANDS)
		return;
	n = node_get(m, obs->node_id);
	if (!n || n->leads_to != 0)
		return;
	if (obs->answer == ANSWER_OK && obs->question == ASK_COMMANDS)
		load_commands(m, obs, n);
	else if (obs->answer == ANSWER_OK && n->info_at_ms == m->now_ms)
		take_info(m, obs, n);
	if (!n->load || n->load->commands_due)
		return;
	judge(m, n);
	tell_stop(m, n);
}
