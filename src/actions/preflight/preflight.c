#include "actions/preflight/preflight.h"

#include <stdarg.h>
#include <string.h>

#include "actions/failover/failover.h"
#include "analysis/cluster/open_slots.h"
#include "base/text.h"
#include "model/majority.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/problem_format.h"
#include "base/units.h"

#define ADDRESS(endpoint) endpoint_format(endpoint, (char[ENDPOINT_TEXT_BYTES]){0})

enum action_urgency preflight_urgency(const struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *master = model_node(m, a->master_id);
	struct data_loss loss;

	if (!a->kind->replaces_master)
		return a->kind->urgency;
	if (!g || !master || (!node_answers(master) && !failover_awaits_master(a, m)) ||
	    server_was_loading(master) || failover_is_rescue(m, g, &loss))
		return URGENCY_EMERGENCY;
	if (switchover_is_graceful(a) || a->failover.mode == &mode_sentinel_coordinated)
		return URGENCY_PLANNED;
	return URGENCY_IMMEDIATE;
}

static size_t add_server(struct preflight_server *servers, size_t count, const struct node *n)
{
	if (!n || count == PREFLIGHT_SERVERS_MAX)
		return count;
	for (size_t i = 0; i < count; i++)
		if (servers[i].id == n->id)
			return count;
	servers[count] = (struct preflight_server){
	    .id = n->id,
	    .info = failover_node_is_up(n) ? &n->info : NULL,
	    .login_error = node_rejects_login(n) ? n->link.reason : NULL,
	    .refuses_login = node_rejects_login(n),
	    .is_paused = n->denials.paused_ms != 0,
	};
	return count + 1;
}

size_t preflight_servers(const struct action *a, const struct model *m,
			 struct preflight_server out[static PREFLIGHT_SERVERS_MAX])
{
	const struct group *g = model_group(m, a->on.group_id);
	size_t count = add_server(out, 0, model_node(m, a->master_id));

	count = add_server(out, count, model_node(m, a->candidate_id));
	for (size_t i = 0; i < a->target_count; i++)
		count = add_server(out, count, model_node(m, a->target_ids[i]));
	for (size_t i = 0; g && i < g->view_count; i++)
		count = add_server(out, count, model_node(m, g->views[i].sentinel_id));
	for (size_t i = 0; g && i < g->member_count; i++)
		count = add_server(out, count, model_node(m, g->member_ids[i]));
	return count;
}

/* --- rules ------------------------------------------------------------------------------------ */

struct check {
	const struct action *a;
	const struct model *m;
	const struct preflight_server *servers;
	size_t count;
	struct preflight_result *result;
};

/* Returns true if this finding now leads. */
__attribute__((format(printf, 3, 4))) static bool
report(const struct check *c, enum preflight_verdict verdict, const char *fmt, ...)
{
	va_list ap;

	if (verdict <= c->result->verdict)
		return false;
	if (verdict == PREFLIGHT_DELAY && (c->a->accepted_cost || failover_writes_fail(c->a, c->m)))
		return false;
	*c->result = (struct preflight_result){
	    .verdict = verdict,
	    .cost = verdict == PREFLIGHT_DELAY ? COST_SLOWER : COST_NOT_OFFERED};
	va_start(ap, fmt);
	text_vformat(c->result->reason, sizeof(c->result->reason), fmt, ap);
	va_end(ap);
	return true;
}

static void measure_sync(const struct check *c, const struct node *n)
{
	char text[PHASE_TEXT_BYTES];

	c->result->work_done = n ? (double)n->phase.advanced_ms : 0;
	if (n && node_phase_text(c->m, n, text)[0])
		text_format(c->result->progress, sizeof(c->result->progress), ", %s", text);
}

static void measure_save(const struct info_facts *f, struct preflight_result *r)
{
	double done = r->work_done = (double)f->save_keys_processed,
	       all = (double)f->save_keys_total;
	char left[UNITS_BYTES];

	if (done < 0 || all <= done)
		return;
	text_format(r->progress, sizeof(r->progress), ", %.0f %%", 100 * done / all);
	if (done > all / 100 && f->save_s > 0 && f->save_s < INT32_MAX)
		text_append(
		    r->progress, sizeof(r->progress), ", about %s left",
		    units_age((int64_t)(1000 * (double)f->save_s * (all - done) / done), left));
}

static bool is_node(const struct check *c, const struct node *n, uint32_t id)
{
	return n->id == model_node_resolve(c->m, id);
}

/* True if the action can change the server's role. Other members only get a new master. */
static bool is_involved(const struct check *c, const struct node *n)
{
	return !c->a->kind->replaces_master || is_node(c, n, c->a->master_id) ||
	       failover_may_promote(c->a, c->m, n);
}

/*
 * A busy bystander does not endanger the switchover, but is worth a wait: it rejects REPLICAOF
 * while it loads, and a new master would restart its full resync.
 */
static enum preflight_verdict wait_for(const struct check *c, const struct node *n)
{
	return n && is_involved(c, n) ? PREFLIGHT_WAIT : PREFLIGHT_DELAY;
}

/* The recovery and the guard need new connections to the data nodes and to most Sentinels. */
static void check_logins(const struct check *c)
{
	size_t sentinels = 0, refusing = 0;

	for (const struct preflight_server *s = c->servers; s < c->servers + c->count; s++) {
		const struct node *n = model_node(c->m, s->id);

		sentinels += n && n->is_sentinel;
		refusing += n && n->is_sentinel && s->refuses_login;
	}
	for (const struct preflight_server *s = c->servers; s < c->servers + c->count; s++) {
		const struct node *n = model_node(c->m, s->id);

		if (!n || !s->login_error)
			continue;
		/* A cluster's replica makes its master pause over the cluster bus. */
		if (c->a->on.is_attended && n->member && is_node(c, n, c->a->master_id) &&
		    master_lacks_connections(n))
			continue;
		bool is_essential = is_node(c, n, c->a->master_id) ||
				    is_node(c, n, c->a->candidate_id) ||
				    is_node(c, n, c->a->target_ids[0]);
		/* Any Sentinel that redoubt polls can become the leader. */
		bool is_needed = n->is_sentinel ? node_is_connected(n) ||
						      !is_majority(sentinels - refusing, sentinels)
						: !c->a->failover.anyway;

		if (is_essential || (is_needed && s->refuses_login))
			report(c, PREFLIGHT_REFUSE,
			       "redoubt cannot log in to %s: %s. Restore its access first",
			       ADDRESS(&n->addr), s->login_error);
	}
}

static void check_busy(const struct check *c, const struct preflight_server *s,
		       const struct node *n)
{
	const struct info_facts *f = s->info;

	if (f->loading == 1 &&
	    report(c, wait_for(c, n), "%s is loading its data", ADDRESS(&n->addr)))
		measure_sync(c, n);
	if (f->failover_state[0] != '\0' && strcmp(f->failover_state, "no-failover") != 0)
		report(c, PREFLIGHT_WAIT, "%s is running somebody else's FAILOVER",
		       ADDRESS(&n->addr));
	if (s->is_paused)
		report(c, wait_for(c, n), "somebody else has paused writes at %s",
		       ADDRESS(&n->addr));
	/* The action was planned from the model, which must catch up before it is checked again. */
	if (f->role != server_last_role(n))
		report(c, PREFLIGHT_WAIT, "the role of %s has changed", ADDRESS(&n->addr));
}

/*
 * Before 7.2, a forked child keeps the sockets of killed clients open, so they hang until it exits
 * (networking.c:unlinkClient). Only a Sentinel kills the clients of the replica that it promotes.
 */
static enum busy_cost cost_of_fork(const struct check *c, const struct node *n)
{
	if (node_version_from(n, 7, 2))
		return COST_SLOWER;
	if (is_node(c, n, c->a->master_id))
		return COST_CLIENTS_HANG;
	return switchover_is_sentinel(c->a) ? COST_READERS_HANG : COST_SLOWER;
}

static void check_background_work(const struct check *c, const struct info_facts *f,
				  const struct node *n)
{
	enum busy_cost cost = cost_of_fork(c, n);
	bool saves = f->rdb_bgsave_in_progress == 1;

	for (size_t i = 0; i < f->replica_count; i++) {
		const struct info_replica *r = &f->replicas[i];
		const struct node *replica = model_find_node(c->m, n->deployment_id, &r->addr);

		if (r->state[0] != '\0' && strcmp(r->state, "online") != 0 &&
		    report(c, wait_for(c, replica), "%s is in a full resync", ADDRESS(&r->addr)))
			measure_sync(c, replica);
	}
	if ((saves || f->aof_rewrite_in_progress == 1) && cost > c->a->accepted_cost &&
	    report(c, cost == COST_SLOWER ? PREFLIGHT_DELAY : PREFLIGHT_WAIT, "%s is %s",
		   ADDRESS(&n->addr), saves ? "saving (BGSAVE)" : "rewriting its AOF")) {
		c->result->cost = cost;
		measure_save(f, c->result);
	}
}

/* The fence counts the master's good replicas, and the switchover ends if their number changes. */
static void check_fence(const struct check *c, const struct node *n)
{
	if (switchover_is_sentinel(c->a) && c->a->on.is_attended && replica_is_cut_off(c->m, n) &&
	    n->lag_now_s <= c->a->switchover->fence.max_lag_s)
		report(c, PREFLIGHT_DELAY, "%s is cut off, but the master still counts it",
		       ADDRESS(&n->addr));
}

static void check_switchover(const struct check *c)
{
	const struct node *master = model_node(c->m, c->a->master_id);
	bool is_resharding = master && slots_are_migrating_at(c->m, master);

	check_logins(c);
	for (const struct preflight_server *s = c->servers; s < c->servers + c->count; s++) {
		const struct node *n = model_node(c->m, s->id);

		is_resharding |= s->is_resharding;
		check_fence(c, n);
		if (!n || !is_involved(c, n))
			continue;
		if (s->info)
			check_background_work(c, s->info, n);
		else if (failover_node_is_up(n) && !s->login_error)
			report(c, PREFLIGHT_WAIT, "%s has not answered INFO", ADDRESS(&n->addr));
	}
	if (is_resharding)
		report(c, PREFLIGHT_REFUSE,
		       "slots are being migrated, and a switchover could make their keys "
		       "unreadable: let the reshard finish, or close the open slots");
}

static void check_addresses(const struct check *c, const struct group *g)
{
	const struct format_ctx s = {.m = c->m, .now_ms = model_now_ms(c->m)};
	struct problems list = {.deployment_id = g->deployment_id, .group_id = g->id};
	char text[SENTENCE_BYTES];

	find_address_problems(c->m, g, &list);
	for (size_t i = 0; i < list.count; i++)
		if (list.items[i].ready != READY_YES &&
		    is_involved(c, model_node(c->m, list.items[i].node_id))) {
			problem_format(&s, &list.items[i], SCOPE_ROLE, NULL, text, sizeof(text));
			report(c, PREFLIGHT_REFUSE, "%s", text);
		}
	problems_free(&list);
}

void preflight_check(const struct action *a, const struct model *m,
		     const struct preflight_server *servers, size_t count,
		     struct preflight_result *out)
{
	const struct check c = {a, m, servers, count, out};

	*out = (struct preflight_result){.verdict = PREFLIGHT_CLEAR};
	if (a->kind->replaces_master && preflight_urgency(a, m) != URGENCY_EMERGENCY)
		check_addresses(&c, model_group(m, a->on.group_id));
	if (preflight_urgency(a, m) != URGENCY_PLANNED)
		return;
	for (size_t i = 0; i < count; i++) {
		const struct node *n = model_node(m, servers[i].id);

		if (n && !n->is_sentinel && servers[i].info)
			check_busy(&c, &servers[i], n);
	}
	if (a->kind->replaces_master)
		check_switchover(&c);
}

void preflight_check_model(const struct action *a, const struct model *m,
			   struct preflight_result *out)
{
	struct preflight_server servers[PREFLIGHT_SERVERS_MAX];

	preflight_check(a, m, servers, preflight_servers(a, m, servers), out);
}
