/* failover: SENTINEL FAILOVER, CLUSTER FAILOVER or FAILOVER, by the kind of deployment.
 *
 * A reply of OK means only that the server took the command. The outcome is read back: from the
 * new master's own word, and from everybody else's. */
#include <stdio.h>
#include <string.h>

#include "actions/switchover/cluster_switchover.h"
#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover.h"
#include "actions/switchover/standalone_switchover.h"
#include "base/text.h"
#include "base/units.h"

bool failover_node_is_up(const struct node *n)
{
	return n != NULL && n->link.state == LINK_UP && n->info_at_ms != 0;
}

const char *failover_exact(int64_t value, char *out)
{
	if (value == FACT_UNKNOWN)
		return "?";
	snprintf(out, UNITS_BYTES, "%lld", (long long)value);
	return out;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = action_group(a, m);
	const struct deployment *d = g != NULL ? model_deployment(m, g->deployment_id) : NULL;
	if (d == NULL)
		return false;
	a->old_master_id = model_node_resolve(m, g->master_id);
	bool ready = d->kind == KIND_SENTINEL ? failover_prepare_sentinel(a, m, g) :
		     d->kind == KIND_CLUSTER  ? failover_prepare_cluster(a, m, g, now_ms) :
						failover_prepare_plain(a, m, g, now_ms);
	ready = ready && failover_successor_fits(a, m, g);
	a->sheet.form = a->form;
	if (!group_failover_running(m, g, now_ms))
		return ready;
	char text[SENTENCE_BYTES];
	group_failover_text(g, now_ms, text, sizeof(text));
	return action_block(a, "a failover is already running%s%s", text[0] != '\0' ? ": " : "", text);
}

static bool next(struct action *a, const struct model *m, int64_t now_ms, struct action_command *out)
{
	return a->wrapped	 ? cluster_switchover_next(a, m, now_ms, out) :
	       a->in_plain_set ? standalone_switchover_next(a, m, now_ms, out) :
				 sentinel_switchover_next(a, m, now_ms, out);
}

static void replied(struct action *a, const struct model *m, size_t index, enum answer answer, const char *text,
		    int64_t now_ms)
{
	if (a->wrapped)
		cluster_switchover_replied(a, index, answer, text, now_ms);
	else if (a->in_plain_set)
		standalone_switchover_replied(a, m, index, answer, text, now_ms);
	else
		sentinel_switchover_replied(a, m, index, answer, text, now_ms);
}

static bool stop(struct action *a, int64_t now_ms)
{
	return a->wrapped      ? cluster_switchover_stop(a, now_ms) :
	       a->in_plain_set ? standalone_switchover_stop(a, now_ms) :
				 sentinel_switchover_stop(a, now_ms);
}

static bool heard(struct action *a, enum answer answer, const char *text, int64_t now_ms)
{
	return sentinel_fence_probe_replied(a, answer, text) || cluster_switchover_permission_replied(a, answer, text) ||
	       failover_election_on_reply(a, answer, text, now_ms);
}

/* Its plan is one: under Sentinels, in the safe form. */
static bool is_switchover(const struct action *a)
{
	return a->by_commands && !a->in_plain_set && !a->wrapped;
}

/* The Sentinel would answer NOGOODSLAVE. */
static bool predicts_error(const struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct sentinel_view *v = group_view_of(m, g, a->target_ids[0]);
	struct forecast f;
	if (v == NULL || a->candidate_id != 0)
		return false;
	forecast_by_sentinel(m, g, v, FORECAST_MANUAL, now_ms, &f);
	return f.known && f.eligible == 0;
}

/* SENTINEL FAILOVER is only one step of a graceful switchover, and loses writes if it is sent alone. */
static void preview(const struct action *a, struct menu_entry *out)
{
	if (!is_switchover(a))
		return;
	text_format(out->command, sizeof(out->command), "a graceful switchover of %s", a->subject);
	text_format(out->target, sizeof(out->target), "the master, its replicas and one Sentinel");
}

/* A graceful switchover has a journal. A failover that may lose writes changes no setting, and promises nothing. */
static bool journal(struct action *a, const struct model *m, int64_t now_ms, struct journal *out)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *old = model_node(m, a->old_master_id);
	bool is_graceful = a->in_plain_set ? standalone_switchover_is_graceful(a) :
			   a->variant > 0  ? failover_cluster_form(a) == CLUSTER_SAFE :
					     is_switchover(a);
	if (g == NULL || old == NULL || !is_graceful)
		return false;
	journal_begin(out, m, g, old, model_node(m, a->candidate_id));
	if (is_switchover(a))
		sentinel_switchover_journal(a, m, g, now_ms, out);
	return true;
}

static void progress(const struct action *a, struct journal *j)
{
	if (a->in_plain_set)
		standalone_switchover_progress(a, j);
	else if (is_switchover(a))
		sentinel_switchover_progress(a, j);
	else
		j->progress.roles |= a->by_commands ? cluster_switchover_failover_is_pending(a) : !a->suspended;
}

static enum order_wish order(const struct action *a, uint32_t *node_id)
{
	return is_switchover(a) ? sentinel_switchover_wants_demotion(a, node_id) : ORDER_UNWANTED;
}

static uint32_t clients_of(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	uint32_t id = is_switchover(a) && g != NULL ? sentinel_leader_node_to_list(a, m, g) : 0;
	return id != 0 ? id : client_impact_node_to_list(a, now_ms);
}

static void clients_are(struct action *a, uint32_t node_id, const struct client_list_reply *c, int64_t now_ms)
{
	if (!is_switchover(a) || !sentinel_leader_handle_list(a, node_id, c))
		client_impact_handle_list(a, node_id, c, now_ms);
}

static int64_t waited_ms(const struct action *a)
{
	int64_t ms, paused_ms = failover_coordinated_paused_ms(a);
	if (a->in_plain_set)
		return standalone_switchover_waited_ms(a);
	if (is_switchover(a))
		return sentinel_switchover_waited_ms(a);
	client_impact_wait_ms(a, &ms);
	return ms == FACT_UNKNOWN && paused_ms > 0 ? paused_ms : ms;
}

const struct action_kind action_failover = {
	.name = "failover",
	.undoable = UNDOABLE_ROLES,
	.label = "Failover",
	.help = "promote a replica in place of the master",
	.needs_confirm = true,
	.changes = true,
	.live = true,
	.prepare = prepare,
	.predicts_error = predicts_error,
	.preview = preview,
	.ask = failover_ask,
	.heard = heard,
	.brief = failover_brief,
	.summarize = failover_summarize,
	.next_candidate = failover_next_candidate,
	.follow = failover_follow,
	.next = next,
	.command_replied = replied,
	.listed = cluster_switchover_listed,
	.stop = stop,
	.journal = journal,
	.progress = progress,
	.order = order,
	.clients_of = clients_of,
	.clients_are = clients_are,
	.waited_ms = waited_ms,
};
