#include "analysis/health/liveness.h"

#include "analysis/health/down_since.h"
#include "analysis/reach/misdirected.h"
#include "model/contact.h"
#include "model/phase.h"

static enum liveness_state state_of(const struct model *m, const struct node *n,
				    const struct peer_report *report)
{
	/* A replica behind NAT is flagged as down, but acknowledges its master's stream. */
	if (node_replies(n) || report->state == PEER_REPORT_UP || node_loads_silently(m, n) ||
	    (report->is_replicating && node_is_out_of_reach(n)) || node_is_only_heard(m, n))
		return LIVENESS_RUNNING;
	if (report->state == PEER_REPORT_DOWN || node_presence(n) == PRESENCE_REFUSED)
		return LIVENESS_DOWN;
	if (contact_is_lost(model_deployment(m, n->deployment_id)))
		return LIVENESS_UNKNOWN;
	return node_hangs(n) || node_lost_since(n) != 0 ? LIVENESS_DOWN : LIVENESS_UNKNOWN;
}

struct liveness liveness_of(const struct model *m, const struct node *n)
{
	struct peer_report report;

	if (!n)
		return (struct liveness){.state = LIVENESS_UNKNOWN};
	peer_report_of(m, n, &report);
	return (struct liveness){.state = state_of(m, n, &report),
				 .ours = node_presence(n),
				 .peers = report.state,
				 .since_ms = node_noticed_down_since(m, n)};
}

bool node_is_down(const struct model *m, const struct node *n)
{
	return !node_replies(n) && liveness_of(m, n).state == LIVENESS_DOWN;
}

bool node_is_confirmed_down(const struct model *m, const struct node *n)
{
	return node_is_unresponsive(n) && node_is_down(m, n);
}

bool node_is_running(const struct model *m, const struct node *n)
{
	return node_replies(n) || liveness_of(m, n).state == LIVENESS_RUNNING;
}
