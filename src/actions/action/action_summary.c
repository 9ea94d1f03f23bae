/* Builds the dialog summary of an action from the description of its kind. */
#include <string.h>

#include "actions/action/action.h"
#include "base/text.h"
#include "analysis/reach/partial_view.h"
#include "analysis/state/group_state.h"
#include "analysis/status_line/headline.h"

static void set_effect(struct sheet_summary *s, enum summary_row row, const char *harm,
		       const char *harmless)
{
	summary_set(s, row, harm ? HEALTH_WARNING : HEALTH_OK, "%s", harm ? harm : harmless);
}

static void add_progress(const struct action *a, struct sheet_summary *s)
{
	bool is_verified = a->stage == ACTION_VERIFIED;

	summary_add_step(s, "Repeat the checks", true);
	summary_add_step(s, "Send the commands",
			 is_verified || a->command_count > 0 ||
			     (a->sent > 0 && a->sent == a->target_count));
	summary_add_step(s, "Verify the result", is_verified);
}

/* Writes the next step against g's outage. A cluster that is down depends on all of its shards. */
static void next_step(const struct model *m, const struct group *g, enum denial why, int64_t now_ms,
		      char out[SENTENCE_BYTES])
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	struct verdict verdict;
	struct headline h;

	if (why == DENIED_CLUSTER) {
		health_deployment(m, d, now_ms, &verdict);
		headline_of(m, d, &verdict, now_ms, &h);
	} else {
		health_group(m, g, now_ms, &verdict);
		headline_of_alert(m, d, &verdict, now_ms, &h);
	}
	text_format(out, SENTENCE_BYTES, "%s", h.todo);
}

/* A skipped server keeps an action from being verified, although the master has changed. */
static bool has_changed_roles(const struct action *a)
{
	if (a->stage == ACTION_VERIFIED)
		return a->kind->urgency != URGENCY_NONE;
	return action_is_over(a) && a->consent && !withdrawal_has_begun(a) &&
	       (a->new_master_id != 0 || a->consent->new_master != CONSENT_NONE);
}

bool action_leaves_outage(const struct action *a, const struct model *m, int64_t now_ms,
			  char out[SENTENCE_BYTES])
{
	const struct group *g = model_group(m, a->on.group_id);
	struct availability writes;
	char todo[SENTENCE_BYTES];

	if (!g || !has_changed_roles(a))
		return false;
	writes = group_writes_state(m, g, now_ms).service;
	if (writes.state != AVAILABILITY_REFUSED)
		return false;
	next_step(m, g, writes.why, now_ms, todo);
	text_format(out, SENTENCE_BYTES, "writes still fail: %s%s%s", writes.reason,
		    todo[0] ? ". Next, " : "", todo);
	return true;
}

void action_summarize(const struct action *a, const struct model *m, int64_t now_ms,
		      struct sheet_summary *out)
{
	const struct action_kind *kind = a->kind;

	memset(out, 0, sizeof(*out));
	if (a->sheet.is_check)
		return;
	if (action_leaves_outage(a, m, now_ms, out->rows[SUMMARY_CLIENTS].text))
		out->rows[SUMMARY_CLIENTS].health = HEALTH_CRITICAL;
	if (kind->summarize) {
		kind->summarize(a, m, now_ms, out);
		return;
	}
	text_format(out->to, sizeof(out->to), "%s", a->sheet.target);
	if (a->stage != ACTION_NONE) {
		if (kind->changes)
			add_progress(a, out);
		return;
	}
	summary_set(out, SUMMARY_ACTION, HEALTH_OK, "%s",
		    a->has_value ? a->sheet.command : a->words.help);
	/* An action may be blocked precisely because it would lose data. */
	if (!kind->changes || a->sheet.state == SHEET_BLOCKED)
		return;
	set_effect(out, SUMMARY_LOSS, a->words.data_loss, "none");
	set_effect(out, SUMMARY_CLIENTS, a->words.impact, "no interruption");
	bool is_partial =
	    kind->needs_full_view && view_is_partial(m, model_deployment(m, a->on.deployment_id),
						     model_group(m, a->on.group_id));

	if (is_partial) {
		summary_set(out, SUMMARY_ADVICE, HEALTH_WARNING, PARTIAL_VIEW_WARNING);
		summary_set(out, SUMMARY_LOSS, HEALTH_CRITICAL, "%s; " PARTIAL_VIEW_LOSS,
			    kind->data_loss);
	}
	action_loss_summarize(a, is_partial, out);
	if (kind->promotes)
		action_warn_of_relative(a, m, out);
}
