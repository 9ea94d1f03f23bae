/* The confirmation dialog of :repoint: the new master, the data at risk, and every command. */
#include "actions/commands/repoint_private.h"

#include "actions/commands/sentinels.h"
#include "analysis/copies/copy_text.h"
#include "analysis/copies/overwrite.h"
#include "analysis/drift/resync_check.h"
#include "analysis/replication/obsolete.h"
#include "actions/failover/failover.h"
#include "model/replication/stale_replica.h"

#define ADDRESS(n) endpoint_format(&(n)->addr, (char[ENDPOINT_TEXT_BYTES]){0})

static void describe_member(struct sheet *s, const struct node *n, const struct node *master)
{
	char remedy[RESYNC_REMEDY_BYTES];

	if (node_answers(n) && resync_check(n, master, OBSTACLE_NONE, remedy))
		sheet_line_add(s, HEALTH_CRITICAL, "resync", "%s may fail to load the data: %s",
			       ADDRESS(n), remedy);
	if (!node_answers(n) && n->link.cause != LINK_CAUSE_REFUSED)
		sheet_line_add(s, HEALTH_WARNING, "unknown",
			       "%s does not answer: if it runs, it may have newer writes",
			       ADDRESS(n));
}

/* The promotion overwrites nothing, but clients that move to the stale replica see only its data. */
static void describe_split(struct sheet *s, const struct model *m, const struct node *stale,
			   const struct node *master)
{
	const struct copy kept = copy_of(m, stale), left = copy_of(m, master);
	enum overwrite_loss loss = overwrite_loss_of(&kept, &left);
	char amount[COPY_TEXT_BYTES];

	sheet_line_add(s, HEALTH_CRITICAL, "split brain",
		       "%s stays master too. To attach this replica instead, type :replicate",
		       ADDRESS(master));
	sheet_line_add(s, HEALTH_CRITICAL, "can lose", "%s, which only %s has, if clients move",
		       loss == OVERWRITE_BETTER
			   ? copy_loss_text(&left.survives, &kept.survives, amount)
			   : "any newer writes",
		       ADDRESS(master));
}

/* Returns NULL if the master has all data of the server to be attached. */
static const char *loss_of_attachment(const struct action *a, const struct model *m)
{
	struct action_loss loss;

	action_loss_of(a, m, &loss);
	return loss.level == OVERWRITE_NONE ? NULL : a->kind->data_loss;
}

void repoint_describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct repoint_plan *p = &((const struct repoint *)a->plan)->plan;
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *master = model_node(m, p->master_id);
	struct sheet *s = &a->sheet;

	if (a->on.step.intent == INTENT_ATTACH)
		a->words = (struct action_wording){
		    "Attach a replica", "make this server a replica of the master",
		    "clients can only read there", loss_of_attachment(a, m)};
	else if (a->on.step.intent && p->kind == MISMATCH_FORGOTTEN)
		a->words = (struct action_wording){"Promote", "make this server the master",
						   p->sentinel_count > 0
						       ? a->kind->impact
						       : "clients must be pointed at this server",
						   a->kind->data_loss};
	if (!g || !master || a->target_count == 0)
		return;
	sheet_line_add(s, HEALTH_WARNING, "master", "%s %s", ADDRESS(master),
		       p->kind == MISMATCH_FORGOTTEN ? "is promoted" : "stays master");
	if (a->on.step.intent == INTENT_DETACH && node_is_stale_replica(master) &&
	    model_node(m, g->master_id))
		describe_split(s, m, master, model_node(m, g->master_id));
	if (master->sync.skipped > 0)
		sheet_line_add(s, HEALTH_CRITICAL, "data",
			       "it skipped commands of its master, and may lack keys");
	if (p->sentinel_count > 0 && !repoint_address_is_announced(m, g, master))
		sheet_line_add(s, HEALTH_WARNING, "address",
			       "no server announces it: check that Sentinels and clients reach it");
	FOR_EACH_MEMBER(n, m, g)
		if (n != master && obsolete_of(m, n) == OBSOLETE_NO)
			describe_member(s, n, master);
	if (p->sentinel_count > 0) {
		sheet_line_add(s, HEALTH_OK, "Sentinels",
			       "%zu switch to epoch %lld, and keep their settings and passwords",
			       p->sentinel_count, (long long)p->epoch);
		sentinels_brief_missed(a, m, g, "this overrides its master");
	}
	failover_brief_permission(a, m, now_ms);
	action_describe_commands(a, m);
}
