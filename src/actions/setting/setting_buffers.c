/* Judges what a new repl-backlog-size or client-output-buffer-limit does to the replicas' links. */
#include "actions/setting/set_setting_private.h"

#include "analysis/state/server_state.h"

/* --- a backlog that is emptied ---------------------------------------------------------------- */

static bool lacks_a_replica(const struct model *m, const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);

	FOR_EACH_MEMBER(n, m, g)
		if (n != master && server_is_unlinked(n))
			return true;
	return master->info.connected_slaves <
	       (g && g->member_count > 1 ? (int64_t)g->member_count - 1 : 1);
}

/* Returns a master whose backlog the change empties, preferably one that lacks a replica; or NULL. */
static const struct node *master_losing_backlog(const struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	const struct node *found = NULL;

	for (size_t i = 0; p->setting->is_backlog && i < p->count; i++) {
		const struct setting_member *member = &p->members[i];
		const struct node *n = model_node(m, member->node_id);
		bool has_fixed_backlog =
		    n && server_has_fixed_backlog(n) && n->info.backlog_active == 1;

		if (member->is_master && has_fixed_backlog &&
		    !setting_values_equal(&member->old, &a->on.setting.value) &&
		    (!found || lacks_a_replica(m, n)))
			found = n;
	}
	return found;
}

static void describe_emptied_backlog(struct action *a, const struct model *m)
{
	const struct node *n = master_losing_backlog(a, m);

	if (n && lacks_a_replica(m, n))
		WARN(a, "backlog",
		     "before 7.0, a server empties it at any change of size, and %s lacks a "
		     "replica: wait until that has reconnected",
		     NAME_OF(m, n->id));
	else if (n)
		NOTE(a, "backlog",
		     "before 7.0, a server empties it at any change of size; connected replicas "
		     "are not affected");
}

/* --- the hard limit of a replica's output buffer ---------------------------------------------- */

/* False if the setting does not concern that limit, or the limit is unknown. 0 means no limit. */
static bool hard_limit_with(const struct setting_plan *p, const struct node *n,
			    const struct setting_value *value, struct setting_value *out)
{
	bool is_known = p->setting->type == TYPE_BUFFER_LIMIT;

	*out = *value;
	if (p->setting->is_backlog)
		out->parts[0] = server_replica_hard_limit(
		    n, server_config_of(n, CONFIG_BUFFER_HARD, &is_known), value->parts[0]);
	else
		out->parts[0] =
		    server_replica_hard_limit(n, value->parts[0], n->info.backlog_size_bytes);
	return is_known;
}

bool setting_member_falls_in_effect(const struct action *a, const struct model *m,
				    const struct setting_member *member)
{
	const struct setting_plan *p = a->plan;
	const struct node *n = model_node(m, member->node_id);
	struct setting_value before, after;

	if (!n || p->setting->type != TYPE_BUFFER_LIMIT)
		return setting_member_falls(a, member);
	hard_limit_with(p, n, &member->old, &before);
	hard_limit_with(p, n, &a->on.setting.value, &after);
	return setting_value_falls(p->setting, &before, &after);
}

/* Returns true if it has added a line. */
static bool describe_hard_limit(struct action *a, const struct model *m,
				const struct setting_member *member)
{
	const struct setting_plan *p = a->plan;
	const struct setting_value *wanted = &a->on.setting.value;
	const struct node *n = model_node(m, member->node_id);
	struct setting_value before, after;

	if (!n || member->progress == MEMBER_UNREAD || !hard_limit_with(p, n, wanted, &after))
		return false;
	hard_limit_with(p, n, &member->old, &before);
	int64_t limit = after.parts[0];

	if (!p->setting->is_backlog && limit != wanted->parts[0])
		WARN(a, "hard limit", "%s uses %s instead, because its repl-backlog-size is larger",
		     NAME_OF(m, n->id), AMOUNT_OF(p, limit));
	else if (p->setting->is_backlog && limit != before.parts[0])
		NOTE(a, "replicas",
		     "their hard output buffer limit is never below this size, so it changes from "
		     "%s to %s at %s",
		     AMOUNT_OF(p, before.parts[0]), AMOUNT_OF(p, limit), NAME_OF(m, n->id));
	else if (p->setting->is_backlog && limit > 0 && limit < wanted->parts[0])
		WARN(a, "replicas",
		     "%s drops one that has missed more than %s: raise client-output-buffer-limit "
		     "too",
		     NAME_OF(m, n->id), AMOUNT_OF(p, limit));
	else
		return false;
	return true;
}

/* --- the dialog ------------------------------------------------------------------------------- */

void setting_describe_buffers(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;

	describe_emptied_backlog(a, m);
	for (size_t i = 0; i < p->count; i++)
		if ((p->members[i].is_master || p->count == 1) &&
		    describe_hard_limit(a, m, &p->members[i]))
			return;
}

void setting_summarize_buffers(const struct action *a, const struct model *m,
			       struct sheet_summary *out)
{
	const struct node *n = master_losing_backlog(a, m);

	if (n && lacks_a_replica(m, n))
		summary_set(out, SUMMARY_CLIENTS, HEALTH_WARNING,
			    "a disconnected replica of %s will need a full resync",
			    NAME_OF(m, n->id));
}
