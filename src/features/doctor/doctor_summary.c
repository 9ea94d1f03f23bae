#include "features/doctor/doctor_summary.h"

#include <stdlib.h>

#include "analysis/health/prior_events.h"
#include "analysis/state/group_state.h"
#include "analysis/status_line/headline.h"
#include "base/mem.h"
#include "base/number.h"
#include "model/failover/failovers.h"

#define PERIOD_MIN_MS      1000
#define PERIOD_PER_NODE_MS 30
#define NEWS_MS            300000
/* Findings appear during this time only because the servers' settings are still being read. */
#define SETTLING_MS 90000
/* A shorter finding may be a step of ordinary work, such as the removal of a node. */
#define LASTING_MS 15000

static int64_t period_ms(const struct deployment *d)
{
	return max_i64(PERIOD_MIN_MS, (int64_t)d->member_count * PERIOD_PER_NODE_MS);
}

bool doctor_summary_is_due(const struct doctor_summary *s, const struct deployment *d,
			   int64_t now_ms)
{
	return s->deployment_id != d->id || now_ms < s->at_ms || now_ms - s->at_ms >= period_ms(d);
}

/* False after a change of deployment, or a jump in a replay. */
static bool is_continuous(const struct doctor_summary *s, const struct deployment *d,
			  int64_t now_ms)
{
	return s->deployment_id == d->id && now_ms >= s->at_ms &&
	       now_ms - s->at_ms < period_ms(d) + SETTLING_MS;
}

/* A promotion before redoubt's start is news from that start on. */
static bool has_recent_promotion(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	const struct failover_record *f = deployment_state_of(m, d).change;

	return f && d->complete_ms - failover_replaced_ms(f) < PRIOR_EVENTS_MS &&
	       now_ms - max_i64(failover_replaced_ms(f), d->complete_ms) <= NEWS_MS;
}

/* A finding of the first examination may be of any age. */
static bool has_lasted(const struct doctor_summary *s, const struct rule_history *r)
{
	return r->since_ms != 0 &&
	       (r->since_ms == s->first_ms || s->at_ms - r->since_ms >= LASTING_MS);
}

static bool is_news(const struct doctor_summary *s, const struct model *m,
		    const struct deployment *d, const struct finding *f)
{
	const struct rule_history *r = &s->rules[f->order];

	if (f->rule->topic == FINDING_ROLES && has_recent_promotion(m, d, s->at_ms))
		return true;
	if (!has_lasted(s, r))
		return false;
	return f->rule->topic == FINDING_PRESENT ||
	       (r->lasting_ms - s->first_ms > SETTLING_MS && s->at_ms - r->lasting_ms <= NEWS_MS);
}

static void update_histories(struct doctor_summary *s, const struct findings *all)
{
	bool is_found[DOCTOR_RULES_MAX] = {false};

	for (size_t i = 0; i < all->count; i++)
		is_found[all->items[i].order] = true;
	for (size_t i = 0; i < DOCTOR_RULES_MAX; i++) {
		struct rule_history *r = &s->rules[i];

		if (!is_found[i])
			r->since_ms = 0;
		else if (r->since_ms == 0)
			r->since_ms = s->at_ms;
		if (r->lasting_ms == 0 && has_lasted(s, r))
			r->lasting_ms = r->since_ms;
	}
}

/* A figure that hovers around a rule's threshold must not make the tab flicker. */
static void update_steady_warnings(struct doctor_summary *s, bool had_critical)
{
	if (s->warnings < s->steady_warnings && s->has_critical == had_critical &&
	    s->at_ms - s->steady_ms < LASTING_MS)
		return;
	s->steady_warnings = s->warnings;
	s->steady_ms = s->at_ms;
}

void doctor_summary_update(struct doctor_summary *s, const struct model *m,
			   const struct deployment *d, int64_t now_ms, const char *muted)
{
	struct findings *all = mem_alloc(sizeof(*all));
	bool had_critical = s->has_critical;

	if (!is_continuous(s, d, now_ms))
		*s = (struct doctor_summary){.deployment_id = d->id, .first_ms = now_ms};
	doctor_examine(m, d, now_ms, muted, all);
	s->at_ms = now_ms;
	update_histories(s, all);
	s->warnings = 0;
	s->has_critical = false;
	s->risk.rule = NULL;
	for (const struct finding *f = all->items; f < all->items + all->count; f++) {
		if (f->rule->severity == FINDING_INFO)
			continue;
		s->warnings++;
		s->has_critical |= f->rule->severity == FINDING_CRITICAL;
		if (!s->risk.rule && is_news(s, m, d, f))
			s->risk = *f;
	}
	update_steady_warnings(s, had_critical);
	free(all);
}

const struct headline_risk *doctor_summary_news(const struct doctor_summary *s,
						struct headline_risk *out)
{
	const struct finding *f = &s->risk;

	if (!f->rule)
		return NULL;
	*out = (struct headline_risk){.id = f->rule->id,
				      .subject = f->subject,
				      .text = f->text,
				      .is_of_node = f->rule->of_node != NULL,
				      .is_of_group = f->rule->of_group != NULL};
	return out;
}
