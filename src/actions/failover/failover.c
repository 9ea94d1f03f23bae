/* failover: SENTINEL FAILOVER, CLUSTER FAILOVER or FAILOVER, by the kind of deployment.
 *
 * A reply of OK means only that the server took the command. The outcome is read back: from the
 * new master's own word, and from everybody else's. */
#include <stdio.h>

#include "actions/failover/failover.h"
#include "base/text.h"
#include "base/units.h"
#include "actions/switchover/standalone_switchover.h"
#include "model/server_kind.h"
#include "analysis/state/server_state.h"
#include "analysis/health/peer_report.h"
#include "analysis/reach/access.h"
#include "actions/switchover/direct_switchover.h"

bool failover_node_is_up(const struct node *n)
{
	return n != NULL && node_is_connected(n) && n->info_at_ms != 0;
}

bool failover_node_serves(const struct model *m, const struct node *n)
{
	return n != NULL && (node_answers(n) ? !server_was_loading(n) : server_state_of(m, n).phase == SERVER_SERVING);
}

enum role failover_reported_role(const struct model *m, const struct node *n, int64_t since_ms)
{
	struct peer_report report;
	if (n == NULL || failover_node_is_up(n))
		return ROLE_UNKNOWN;
	peer_report_of(m, n, &report);
	return report.state == PEER_REPORT_UP && report.info_ms > since_ms ? report.role : ROLE_UNKNOWN;
}

bool failover_hides_replicas(const struct model *m, const struct group *g)
{
	size_t hidden = 0;
	FOR_EACH_MEMBER(n, m, g)
		hidden += n->id != g->master_id && (n->is_hidden || (g->view_count > 0 && node_is_out_of_reach(n) && peer_report_is_up(m, n)));
	return hidden > 0 && hidden + 1 == g->member_count;
}

bool failover_is_elsewhere(const struct model *m, const struct group *g, char out[SENTENCE_BYTES])
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const char *provider = deployment_provider(m, d);
	bool needs_sentinel = d->cluster == NULL && access_hides_votes(m, d);
	if (provider != NULL)
		text_format(out, SENTENCE_BYTES, "%s manages these servers: use its own failover, in its console or API", provider);
	if (provider != NULL || (!needs_sentinel && (g->view_count > 0 || !failover_hides_replicas(m, g))))
		return provider != NULL;
	access_describe(m, d, out, SENTENCE_BYTES);
	text_append(out, SENTENCE_BYTES, ". Or %s",
		    d->cluster != NULL ? "have CLUSTER FAILOVER run on a replica of this shard" :
		    "run redoubt where it can query all servers");
	return true;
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
	const struct deployment *shown = model_deployment(m, a->on.deployment_id);
	if (shown != NULL && shown->group_count == 0 && a->on.group_id == 0)
		return action_block(a, "no master is known: fix what the status line reports first, or add a replica as a target");
	if (d == NULL)
		return false;
	a->master_id = model_node_resolve(m, g->master_id);
	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	if (failover_is_elsewhere(m, g, a->blocked))
		return false;
	bool ready = failover_prepare_mode(a, m, g, now_ms);
	if (ready && a->on.step.intent != INTENT_NONE && a->on.node_id == a->on.step.node_id && a->candidate_id != 0 &&
	    a->candidate_id != a->on.node_id)
		ready = action_block(a, "a failover cannot promote the server that the plan chose");
	a->needs_dialog = switchover_is_graceful(a) || switchover_is_direct(a);
	const struct node *selected = model_node(m, a->on.node_id);
	char addr[ENDPOINT_TEXT_BYTES];
	if (!ready && selected != NULL && node_rejects_login(selected))
		action_block(a, "redoubt cannot log in to %s: %s", endpoint_format(&selected->addr, addr), selected->link.reason);
	if (!group_failover_running(m, g, now_ms) || failover_overrides_election(a, m, g))
		return ready;
	char text[SENTENCE_BYTES];
	group_failover_text(g, now_ms, text, sizeof(text));
	return action_block(a, "a failover is already running%s%s", text[0] != '\0' ? ": " : "", text);
}

static bool ask(const struct action *a, const struct model *m, size_t questions, struct action_command *out)
{
	if (a->failover.mode == NULL || model_deployment(m, a->on.deployment_id) == NULL)
		return false;
	return a->failover.mode->check_permission(a, m, questions, out);
}

static void follow(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->failover.inprog_ms != 0)
		failover_retry_follow(a, m, now_ms);
	else
		a->failover.mode->follow(a, m, now_ms);
}

static void replied(struct action *a, const struct model *m, size_t index, const struct action_reply *reply,
		    int64_t now_ms)
{
	(void)index;
	if (!failover_retry_begin(a, m, reply, now_ms))
		action_single_reply(a, reply, now_ms);
}

static bool heard(struct action *a, const struct action_reply *reply, int64_t now_ms)
{
	const struct switchover_ops *ops = a->switchover != NULL ? a->switchover->ops : NULL;
	return (ops != NULL && ops->probe_replied != NULL && ops->probe_replied(a, reply)) ||
	       failover_election_on_reply(a, reply, now_ms);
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
	if (!switchover_is_sentinel(a) && !switchover_is_direct(a))
		return;
	text_format(out->command, sizeof(out->command), "a %s switchover of %s", a->failover.mode->name, a->subject);
	text_format(out->target, sizeof(out->target), "%s",
		    switchover_is_direct(a) ? "all servers of the group" : "the master, its replicas and one Sentinel");
}

static bool command_at(const struct action *a, const struct model *m, size_t index, struct action_command *out)
{
	if (switchover_is_direct(a))
		return direct_switchover_command_at(a, index, out);
	if (index == 0)
		return action_main_command(a, a->target_ids[0], out);
	return switchover_is_standalone(a) && standalone_follow_up_at(a, m, index - 1, out);
}

int64_t failover_waited_ms(const struct action *a)
{
	if (a->switchover != NULL)
		return a->switchover->ops->waited_ms(a);
	int64_t paused_ms = a->kind == &action_failover ? failover_coordinated_paused_ms(a) : 0;
	return paused_ms > 0 ? paused_ms : FACT_UNKNOWN;
}

bool action_goes_beside(const struct action_kind *kind, const struct action *running)
{
	if (kind->never_waits)
		return true;
	return kind == &action_demote && running->kind == &action_failover &&
	       running->new_master_id != 0 &&
	       (!running->by_commands || failover_mode_has(running->failover.mode, MODE_DEMOTES_LATER));
}

const struct action_kind action_failover = {
    .name = "failover",
    .undoable = UNDOABLE_ROLES,
    .label = "Failover",
    .help = "promote a replica in place of the master",
    .needs_confirm = true,
    .changes = true,
    .promotes = true,
    .replaces_master = true,
    .picks_server = true,
    .needs_roles = true,
    .changes_roles = true,
    .role_files = ROLE_FILES_GROUP,
    .urgency = URGENCY_PLANNED,
    .live = true,
    .prepare = prepare,
    .predicts_error = predicts_error,
    .command_at = command_at,
    .preview = preview,
    .ask = ask,
    .heard = heard,
    .brief = failover_brief,
    .summarize = failover_summarize,
    .next_candidate = failover_next_candidate,
    .replied = replied,
    .follow = follow,
};
