/* Arranges a readiness as the list that the Quorum screen and the quorum check show. */
#include "analysis/failover/readiness.h"

const char *condition_name(enum condition_id id)
{
	static const char *const names[CONDITION_COUNT] = {[CONDITION_NONE] = "",
							   [CONDITION_VOTERS] = "voters",
							   [CONDITION_CANDIDATE] = "candidate",
							   [CONDITION_DATA] = "data",
							   [CONDITION_WRITES] = "writes"};

	return names[id];
}

const char *readiness_heading(const struct readiness *r)
{
	return r->running ? r->text : ready_words(r);
}

/* Appends the reasons of one condition, the worst first. Returns the new count. */
static size_t add_reasons(const struct readiness *r, enum condition_id id, struct proof_line *out,
			  size_t count)
{
	for (int state = READY_NO; state >= READY_YES; state--)
		for (size_t i = 0; i < r->reason_count; i++) {
			const struct readiness_reason *why = &r->reasons[i];

			if (why->condition == id && why->verdict == (enum ready)state &&
			    why->problem.kind != PROBLEM_FAILOVER_RUNS)
				out[count++] = (struct proof_line){"", why->verdict,
								   why->problem.kind, why->text};
		}
	return count;
}

static bool has_objection(const struct readiness *r, enum condition_id id)
{
	for (size_t i = 0; i < r->reason_count; i++)
		if (r->reasons[i].condition == id && r->reasons[i].verdict != READY_YES)
			return true;
	return false;
}

/* For a condition without a listed reason. A full list of reasons may have dropped it. */
static const char *evidence_of(const struct readiness *r, const struct condition *c)
{
	if (c->state == READY_YES)
		return c->evidence;
	if (c->state != READY_UNKNOWN)
		return "not met";
	if (r->running)
		return "not checked during a failover";
	return r->conditions[CONDITION_CANDIDATE].state > READY_UNKNOWN
		   ? "not checked without a candidate"
		   : "not known";
}

size_t readiness_list(const struct readiness *r, struct proof_line out[static PROOF_LINES_MAX])
{
	size_t count = 0;

	for (enum condition_id id = CONDITION_VOTERS; id < CONDITION_COUNT; id++) {
		const struct condition *c = &r->conditions[id];
		size_t first = count;

		if (c->applies && !has_objection(r, id))
			out[count++] =
			    (struct proof_line){"", c->state, PROBLEM_NONE, evidence_of(r, c)};
		count = add_reasons(r, id, out, count);
		if (count > first)
			out[first].name = condition_name(id);
	}
	return add_reasons(r, CONDITION_NONE, out, count);
}
