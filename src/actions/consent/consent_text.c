/* Puts the verdicts of a consent into words. */
#include "actions/consent/consent.h"
#include "analysis/copies/copies.h"
#include "base/text.h"

static const char *obstacle_text(enum consent_verdict verdict, bool is_same_process)
{
	switch (verdict) {
	case CONSENT_STRANGER:
		return "has restarted, or is another server";
	case CONSENT_OTHER_MASTER:
		return "has become a master meanwhile";
	case CONSENT_MOVED:
		return "now replicates from another master";
	case CONSENT_LACKS_WRITES:
		return is_same_process ? "lacks the latest writes"
				       : "has restarted without the latest writes";
	case CONSENT_OWN_WRITES:
		return "may have writes that the new master lacks";
	default:
		return "does not answer";
	}
}

const char *consent_text(const struct consent *c, struct consent_answer answer,
			 char out[static CONSENT_TEXT_BYTES])
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (answer.server == CONSENT_NONE)
		text_format(out, CONSENT_TEXT_BYTES, "the dialog did not show that server");
	else
		text_format(
		    out, CONSENT_TEXT_BYTES, "%s %s",
		    endpoint_format(&c->servers[answer.server].addr, addr),
		    obstacle_text(answer.verdict, consent_is_same_process(c, answer.server)));
	return out;
}

static size_t best_copy(const struct consent *c, size_t unfit)
{
	size_t best = CONSENT_NONE;

	for (size_t i = 0; i < c->count; i++) {
		if (i == unfit || !c->servers[i].is_current || !consent_has_old_history(c, i))
			continue;
		if (best == CONSENT_NONE ||
		    copy_prefer(&c->servers[i].latest.data, &c->servers[best].latest.data) > 0)
			best = i;
	}
	return best;
}

const char *consent_handover_text(const struct consent *c, size_t unfit,
				  char out[static CONSENT_TEXT_BYTES])
{
	size_t best = best_copy(c, unfit);
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (best != CONSENT_NONE)
		text_format(out, CONSENT_TEXT_BYTES, "the best reachable copy is on %s; ",
			    endpoint_format(&c->servers[best].addr, addr));
	text_append(out, CONSENT_TEXT_BYTES, "follow the recovery plan (! or --once)");
	return out;
}
