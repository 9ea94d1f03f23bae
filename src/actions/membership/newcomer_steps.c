/* Chooses the commands that add a newcomer, and sends them one by one. */
#include "actions/membership/newcomer_private.h"

#include "analysis/cluster/node_listing.h"
#include "base/text.h"
#include "model/failover/group_failover.h"

/* --- the commands ----------------------------------------------------------------------------- */

const char *newcomer_promotion_setting(const struct newcomer *p)
{
	return p->is_cluster ? "cluster-replica-no-failover" : "replica-priority";
}

static bool has_met_master(const struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	const struct node *member = newcomer_cluster_member(a, m);
	const struct node *master = model_node(m, a->master_id);

	return p->peers.knows_master && member && master &&
	       node_listing_of(m, master, member) == LISTED_REACHED;
}

/* A cluster node stores its role in nodes.conf. */
void newcomer_choose_steps(struct action *a, const struct model *m)
{
	struct newcomer *p = a->plan;
	const bool needs[JOIN_VERIFY] = {
	    [JOIN_MASTERAUTH] = p->login == LOGIN_NEEDS_PASSWORD || p->login == LOGIN_NEEDS_NONE,
	    [JOIN_NEVER_PROMOTE] = a->on.newcomer.is_never_promoted && !p->is_never_promoted,
	    [JOIN_MEET] = p->is_cluster && !has_met_master(a, m),
	    [JOIN_ATTACH] = newcomer_attaches(a)};

	p->steps = 0;
	for (unsigned step = 0; step < JOIN_REWRITE; step++)
		p->steps |= (unsigned)needs[step] << step;
	if (!p->is_cluster || needs[JOIN_MASTERAUTH] || a->on.newcomer.is_never_promoted)
		p->steps |= 1U << JOIN_REWRITE;
}

const struct node *newcomer_server(const struct action *a)
{
	const struct newcomer *p = a->plan;

	return p ? &p->server : NULL;
}

bool newcomer_changes_role(const struct action *a)
{
	return a->plan && newcomer_has_step(a->plan, JOIN_ATTACH);
}

bool newcomer_is_saved(const struct action *a)
{
	const struct newcomer *p = a->plan;

	return p && p->done >> JOIN_REWRITE & 1;
}

bool newcomer_step_command(const struct newcomer *p, enum join_step step,
			   struct action_command *out)
{
	char port[8], bus_port[8];

	text_format(port, sizeof(port), "%u", p->master.port);
	text_format(bus_port, sizeof(bus_port), "%u", p->master_bus_port);
	switch (step) {
	case JOIN_MASTERAUTH:
		return ACTION_COMMAND(out, NEWCOMER_ID, "CONFIG", "SET", "masterauth",
				      p->login == LOGIN_NEEDS_NONE ? "" : NEWCOMER_PASSWORD);
	case JOIN_NEVER_PROMOTE:
		return ACTION_COMMAND(out, NEWCOMER_ID, "CONFIG", "SET",
				      newcomer_promotion_setting(p), p->is_cluster ? "yes" : "0");
	case JOIN_MEET:
		return ACTION_COMMAND(out, NEWCOMER_ID, "CLUSTER", "MEET", p->master.host, port,
				      p->master_bus_port != 0 ? bus_port : NULL);
	case JOIN_ATTACH:
		return p->is_cluster
			   ? ACTION_COMMAND(out, NEWCOMER_ID, "CLUSTER", "REPLICATE", p->master_id)
			   : ACTION_COMMAND(out, NEWCOMER_ID, "REPLICAOF", p->master.host, port);
	case JOIN_REWRITE:
		return ACTION_COMMAND(out, NEWCOMER_ID, "CONFIG", "REWRITE");
	default:
		return false;
	}
}

static enum join_step step_at(const struct action *a, const struct model *m, size_t index)
{
	const struct newcomer *p = a->plan;
	bool rewrites =
	    action_rewrite_policy(a, m) != REWRITE_NEVER && p->server.info.has_config_file != 0;

	for (enum join_step step = 0; step < (rewrites ? JOIN_VERIFY : JOIN_REWRITE); step++)
		if (newcomer_has_step(p, step) && index-- == 0)
			return step;
	return JOIN_VERIFY;
}

bool newcomer_command_at(const struct action *a, const struct model *m, size_t index,
			 struct action_command *out)
{
	return newcomer_step_command(a->plan, step_at(a, m, index), out);
}

/* --- sending ---------------------------------------------------------------------------------- */

void newcomer_abort(struct action *a, enum action_stage stage, const char *why)
{
	static const char *const changes[] = {[JOIN_MASTERAUTH] = "its masterauth is set",
					      [JOIN_NEVER_PROMOTE] = "it is set to never promoted",
					      [JOIN_MEET] = "it was sent CLUSTER MEET",
					      [JOIN_ATTACH] = "it is configured as a replica"};
	const struct newcomer *p = a->plan;
	char done[160] = "";

	for (unsigned step = 0; step <= JOIN_ATTACH; step++)
		if (p->done >> step & 1)
			text_append(done, sizeof(done), "%s%s", done[0] ? ", " : ". However, ",
				    changes[step]);
	action_end(a, stage, "%s%s%s",
		   p->done == 0 && stage != ACTION_UNKNOWN ? "nothing was changed: " : "", why,
		   done);
}

static bool master_holds(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *master = model_node(m, a->master_id);

	if (!master || !node_answers(master))
		return action_block(a, "the master no longer answers");
	return (node_is_master_of(m, master, g) && node_says_master(master) &&
		!group_failover_running(m, g, now_ms)) ||
	       action_block(a, "the master is being replaced");
}

/* Only a round that began after the previous reply shows what the next command would meet. */
static bool has_fresh_round(const struct action *a)
{
	const struct newcomer *p = a->plan;

	return a->answered == a->command_count && p->asked_ms > a->sent_ms &&
	       p->asked_ms > a->replied_ms;
}

bool newcomer_next(struct action *a, const struct model *m, int64_t now_ms,
		   struct action_command *out)
{
	struct newcomer *p = a->plan;
	enum join_step step = step_at(a, m, a->command_count);

	if (p->step == JOIN_VERIFY || !has_fresh_round(a))
		return false;
	if (step <= JOIN_ATTACH && !(master_holds(a, m, now_ms) && newcomer_is_fit(a, m))) {
		newcomer_abort(a, ACTION_FAILED, a->blocked);
		return false;
	}
	if (step == JOIN_ATTACH && p->is_cluster && !p->peers.knows_master)
		return false;
	if (step <= JOIN_ATTACH)
		p->full_resyncs = model_node(m, a->master_id)->info.sync_full;
	p->step = step;
	a->command_count += step != JOIN_VERIFY;
	return newcomer_step_command(p, step, out);
}

/* Without the remaining commands, a restart could turn the replica into a master or a candidate. */
bool newcomer_stop(struct action *a, int64_t now_ms)
{
	const struct newcomer *p = a->plan;

	(void)now_ms;
	return a->command_count > 0 && p->step != JOIN_VERIFY;
}

void newcomer_command_replied(struct action *a, const struct model *m, size_t index,
			      const struct action_reply *reply, int64_t now_ms)
{
	struct newcomer *p = a->plan;
	struct action_command c = {0};
	char words[SENTENCE_BYTES], why[SENTENCE_BYTES];

	(void)m, (void)index;
	a->answered++;
	a->replied_ms = p->advanced_ms = now_ms;
	newcomer_step_command(p, p->step, &c);
	action_words(c.argc, c.argv, words, sizeof(words));
	if (reply->answer == ANSWER_OK) {
		p->done |= 1U << p->step;
		action_go_on(a, ACTION_ACCEPTED, "%s accepted %s", a->subject, words);
		return;
	}
	if (reply->error == ERROR_NOPERM)
		permission_format(why, sizeof(why), words, reply->text);
	else
		text_format(why, sizeof(why), "%s",
			    reply->error == ERROR_UNKNOWN_COMMAND ? "it is renamed or disabled"
								  : reply->text);
	if (p->step == JOIN_REWRITE) {
		p->is_rewrite_unknown = action_reply_is_missing(reply);
		text_format(p->rewrite_error, sizeof(p->rewrite_error), "CONFIG REWRITE %s: %s",
			    action_reply_verb(reply), why);
		return;
	}
	text_append(words, sizeof(words), " %s: %s", action_reply_verb(reply), why);
	newcomer_abort(a, reply->answer == ANSWER_REFUSED ? ACTION_REFUSED : ACTION_UNKNOWN, words);
}
