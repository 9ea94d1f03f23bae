#include "analysis/load/stalls.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/health/down_since.h"
#include "base/text.h"
#include "analysis/load/slow.h"
#include "model/hooks.h"

#define GAPS         4
#define GAP_PERCENT  5
#define GAP_SLACK_MS 1500 /* a stall is detected up to one poll after it began */
#define FRESH_MS     60000

void stalls_update(const struct node *n)
{
	const struct load *l = n ? n->load : NULL;
	struct past_stop stall;

	if (!l || l->slow_ms == 0 || slow_longest_stall_ms(n) < STALL_MIN_MS ||
	    slow_cause(&l->reported) == PROBLEM_SLOW_STOPS)
		return;
	stall = (struct past_stop){
	    .from_ms = l->slow_ms, .until_ms = l->confirmed_ms, .ms = slow_longest_stall_ms(n)};
	if (slow_by_command(&l->reported))
		memcpy(stall.command, l->reported.command, sizeof(stall.command));
	load_history_add_stall(n->load_past, &stall);
}

static size_t stall_count(const struct node *n)
{
	return n && n->load_past ? n->load_past->stall_count : 0;
}

/* Returns the node's longest stall of the last 24 hours; NULL if it had none. */
static const struct past_stop *stalls_longest(const struct node *n)
{
	const struct past_stop *longest = NULL;

	for (size_t i = 0; i < stall_count(n); i++)
		if (!longest || n->load_past->stalls[i].ms >= longest->ms)
			longest = &n->load_past->stalls[i];
	return longest;
}

const struct past_stop *stalls_longest_in_group(const struct model *m, const struct group *g,
						const struct node **member)
{
	const struct past_stop *longest = NULL;

	FOR_EACH_MEMBER(n, m, g) {
		const struct past_stop *stall = stalls_longest(n);

		if (stall && (!longest || stall->ms > longest->ms)) {
			longest = stall;
			*member = n;
		}
	}
	return longest;
}

static const char *const fork_reasons[] = {[FORK_SAVE] = "save",
					   [FORK_REWRITE] = "AOF rewrite",
					   [FORK_RESYNC] = "full resync",
					   [FORK_OTHER] = "fork"};

char *stall_cause_text(const struct past_stop *stall, char out[static STALL_TEXT_BYTES])
{
	out[0] = '\0';
	if (stall->command[0])
		text_format(out, STALL_TEXT_BYTES, " with %s", stall->command);
	else if (stall->fork != FORK_NONE)
		text_format(out, STALL_TEXT_BYTES, " at %s %s",
			    stall->fork == FORK_REWRITE ? "an" : "a", fork_reasons[stall->fork]);
	return out;
}

/* --- periodic stalls -------------------------------------------------------------------------- */

/* A stall's command is not always identified, so an unknown command matches any other. */
static bool are_alike(const struct past_stop *a, const struct past_stop *b)
{
	return (a->fork != FORK_NONE) == (b->fork != FORK_NONE) &&
	       (!a->command[0] || !b->command[0] || strcmp(a->command, b->command) == 0);
}

/*
 * Collects the last stall and earlier stalls with the same cause, newest first. Returns the count.
 */
static size_t latest_alike(const struct load_past *p, const struct past_stop *out[static GAPS + 1])
{
	size_t count = 0;

	for (size_t i = p->stall_count; i-- > 0 && count <= GAPS;)
		if (are_alike(&p->stalls[i], &p->stalls[p->stall_count - 1]))
			out[count++] = &p->stalls[i];
	return count;
}

/* Returns the mean gap between the stalls; 0 if the gaps are irregular. */
static int64_t regular_gap_ms(const struct past_stop *const stalls[static GAPS + 1])
{
	int64_t mean_ms = (stalls[0]->from_ms - stalls[GAPS]->from_ms) / GAPS;

	for (size_t i = 0; i < GAPS; i++)
		if (llabs(stalls[i]->from_ms - stalls[i + 1]->from_ms - mean_ms) >
		    mean_ms * GAP_PERCENT / 100 + GAP_SLACK_MS)
			return 0;
	return mean_ms;
}

/* Rounds to whole minutes or hours within 10 %, because each save's duration adds to its period. */
static void write_period(int64_t ms, char *out, size_t size)
{
	static const struct {
		int64_t ms;
		const char *name;
	} units[] = {{3600000, "hour"}, {60000, "minute"}};

	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++) {
		int64_t count = (ms + units[i].ms / 2) / units[i].ms;

		if (count == 0 || llabs(ms - count * units[i].ms) * 100 > ms * 2 * GAP_PERCENT)
			continue;
		if (count == 1)
			text_format(out, size, "every %s", units[i].name);
		else
			text_format(out, size, "every %lld %ss", (long long)count, units[i].name);
		return;
	}
	text_format(out, size, "every %lld s", (long long)((ms + 500) / 1000));
}

bool stalls_period_text(const struct model *m, const struct node *n, char *out, size_t size)
{
	const struct past_stop *stalls[GAPS + 1];
	size_t count = stall_count(n) > 0 ? latest_alike(n->load_past, stalls) : 0;
	int64_t gap_ms = count > GAPS ? regular_gap_ms(stalls) : 0, ago_ms;
	char period[40] = "";

	out[0] = '\0';
	if (count < 2)
		return false;
	ago_ms = model_now_ms(m) - stalls[0]->until_ms;
	if (ago_ms > 2 * (stalls[0]->from_ms - stalls[1]->from_ms) + FRESH_MS)
		return false;
	if (gap_ms > 0)
		write_period(gap_ms, period, sizeof(period));
	if (stalls[0]->fork != FORK_NONE && stalls[0]->fork == stalls[1]->fork)
		text_format(out, size, "%s%sat the %s", period, period[0] ? ", " : "",
			    fork_reasons[stalls[0]->fork]);
	else
		text_format(out, size, "%s", period);
	return out[0] != '\0';
}

/* --- the failure timeout ---------------------------------------------------------------------- */

bool failure_timeout_of(const struct model *m, const struct group *g, struct failure_timeout *out)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct sentinel_view *v = group_best_answering(m, g);

	if (d && d->kind == KIND_CLUSTER)
		*out = (struct failure_timeout){shard_node_timeout_ms(m, g), "cluster-node-timeout",
						"node timeout"};
	else
		*out = (struct failure_timeout){v ? v->facts.down_after_ms : 0,
						"down-after-milliseconds", "down-after"};
	return out->ms > 0 && g->member_count > 1;
}

char *failure_timeout_text(const struct failure_timeout *p, char out[static UNITS_BYTES])
{
	return p->ms % 1000 == 0 ? units_age(p->ms, out) : units_duration(p->ms, out);
}

enum placeholder_result stalls_placeholder(const struct format_ctx *s, const struct problem *p,
					   const char *word, char *out, size_t size)
{
	const struct deployment *d;

	if (strcmp(word, "rhythm") == 0)
		return s->m && stalls_period_text(s->m, model_node(s->m, p->node_id), out, size)
			   ? PLACEHOLDER_WRITTEN
			   : PLACEHOLDER_MISSING;
	if (strcmp(word, "patience") != 0)
		return PLACEHOLDER_UNKNOWN;
	d = s->m ? model_deployment(s->m, p->deployment_id) : NULL;
	text_format(out, size, "%s",
		    d && d->kind == KIND_CLUSTER ? "cluster-node-timeout" : "down-after");
	return PLACEHOLDER_WRITTEN;
}
