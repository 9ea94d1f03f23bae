/* Small observations. */
#include <string.h>

#include "base/text.h"
#include "model/store.h"
#include "model/route.h"
#include "model/change.h"

/* ROLE is asked in quick succession of the replica that is being promoted: it says master half a
 * second to two seconds before any Sentinel announces the switch. */
void apply_role(struct model *m, const struct observation *obs, struct node *n)
{
	n->role_fast = *obs->u.role;
	n->role_fast_at_ms = m->now_ms;
	if (obs->u.role->role != ROLE_MASTER || n->info.role == ROLE_MASTER ||
	    (!node_note_promotion(m, n) && !node_takes_over(m, n)))
		return;
	node_say_role(m, n, WHAT_PROMOTION);
	/* The next INFO says the same; once is enough. */
	n->info.role = ROLE_MASTER;
	n->info.master = (struct endpoint){ 0 };
	n->role_ms = m->now_ms;
	change_note(m, n);
	/* A node that has named it already waits for this word. */
	deployment_get(m, n->deployment_id)->regroup = true;
}

/* A plain set that Sentinels listen to is no plain set: a failover past them would be undone. */
void apply_watchers(struct model *m, const struct observation *obs, struct node *n)
{
	if (n->watchers == obs->u.watchers)
		return;
	n->watchers = obs->u.watchers;
	m->changed |= TOPIC_NODES | TOPIC_HEALTH;
}

/* True for the hello of a Sentinel that watches this master under a name which our Sentinels do not have. */
static bool note_rival(struct model *m, const struct node *n, const struct sentinel_hello *hello)
{
	struct group *g = group_get(m, n->group_id);
	char addr[ENDPOINT_TEXT_BYTES];
	if (!node_is_watched_master(m, n) || !node_is_at(m, n, &hello->master) ||
	    group_find(deployment_get(m, n->deployment_id), hello->master_name) != NULL)
		return false;
	m->changed |= TOPIC_HEALTH;
	g->rival_ms = m->now_ms;
	text_format(g->rival_name, sizeof(g->rival_name), "%s", hello->master_name);
	text_format(g->rival_addr, sizeof(g->rival_addr), "%s", endpoint_format(&hello->sentinel, addr));
	return true;
}

/* A data node leads to its Sentinels: they say hello on it every 2 s. */
void apply_hello(struct model *m, const struct observation *obs, struct node *n)
{
	const struct deployment *d = deployment_get(m, n->deployment_id);
	if (note_rival(m, n, obs->u.hello))
		return;
	if (d != NULL && (d->kind == KIND_REPLICATION || d->kind == KIND_UNKNOWN || sentinels_sought(m, n)))
		route_apply_hello(m, node_obtain(m, d->id, &obs->u.hello->sentinel, true), obs->u.hello);
}

void apply_ckquorum(struct model *m, const struct observation *obs, struct node *n)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	struct group *g = d != NULL && obs->arg != NULL ? group_find(d, obs->arg) : NULL;
	if (g == NULL)
		return;
	m->changed |= g->ckquorum_at_ms == 0 || g->ckquorum.ok != obs->u.ckquorum->ok ? TOPIC_HEALTH
										     : TOPIC_VALUES;
	g->ckquorum = *obs->u.ckquorum;
	g->ckquorum_from = n->id;
	g->ckquorum_at_ms = m->now_ms;
	struct sentinel_view *own = group_view(g, n->id);
	if (own == NULL)
		return;
	own->ckquorum = *obs->u.ckquorum;
	own->ckquorum_at_ms = m->now_ms;
}

static bool is_check(const struct action_facts *a)
{
	return strcmp(a->name, "ckquorum") == 0;
}

static enum severity action_severity(const struct action_facts *a)
{
	enum action_stage stage = a->stage;
	bool changes_server = !is_check(a);

	if (strcmp(a->outcome, ACTION_CANCELLED) == 0)
		return SEVERITY_NOTICE;
	if (stage == ACTION_REFUSED || stage == ACTION_FAILED || stage == ACTION_UNKNOWN)
		return SEVERITY_CRITICAL;
	return stage == ACTION_SENT && changes_server ? SEVERITY_WARNING : SEVERITY_NOTICE;
}

static const char *action_stage_name(enum action_stage stage)
{
	static const char *const names[] = { "none", "sent", "accepted", "refused", "verified",
					     "failed", "outcome unknown" };
	return names[stage];
}

void apply_action(struct model *m, const struct observation *obs, struct node *n)
{
	const struct action_facts *a = obs->u.action;
	char addr[ENDPOINT_TEXT_BYTES] = "", detail[SENTENCE_BYTES];
	/* Whether one may is known from then on; that a sheet was opened is no event. */
	if (a->stage == ACTION_NONE) {
		if (n != NULL)
			node_note_action(m, n, obs);
		return;
	}
	if (n != NULL)
		endpoint_format(&n->addr, addr);
	text_format(detail, sizeof(detail), "action %u, %s %s: %s%s", a->action_id, a->name,
		 strcmp(a->outcome, ACTION_CANCELLED) == 0 ? a->outcome : action_stage_name(a->stage),
		 a->command, a->outcome[0] != '\0' ? " -> " : "");
	size_t outcome_at = strlen(detail);
	text_append(detail, sizeof(detail), "%s, by %s", a->outcome, a->operator_name);
	struct event_args event = { .kind = EVENT_ACTION,
				    .use_severity = true,
				    .severity = action_severity(a),
				    .deployment_id = n != NULL ? n->deployment_id : 0,
				    .node_id = obs->node_id,
				    .subject = a->subject,
				    .addr = addr,
				    .detail = detail };
	if (is_check(a)) {
		event.n[CHECK_IS_PENDING] = a->stage == ACTION_SENT || a->stage == ACTION_ACCEPTED;
		event.n[CHECK_RESULT_AT] = (int64_t)outcome_at;
		if (a->stage == ACTION_VERIFIED || a->stage == ACTION_FAILED)
			event.n[CHECK_RESULT_BYTES] = (int64_t)strlen(a->outcome);
	}
	model_event(m, &event);
	failovers_action(m, a, n);
	if (n != NULL)
		node_note_action(m, n, obs);
}
