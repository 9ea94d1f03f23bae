/*
 * repoint: points Sentinels and replicas at the real master (analysis/sentinel/repoint_plan.h). A
 * step starts only when a poll has confirmed the previous one. No step changes a setting, so an
 * interruption leaves nothing to restore, and a new :repoint continues from the servers' state.
 */
#include "actions/action/acl_probe.h"
#include "actions/action/action.h"
#include "actions/commands/nodes.h"
#include "actions/commands/sentinels.h"
#include "actions/consent/action_consent.h"
#include "actions/failover/failover.h"
#include "analysis/copies/copy_text.h"
#include "analysis/copies/overwrite.h"
#include "analysis/drift/resync_check.h"
#include "analysis/health/problem_format.h"
#include "analysis/replication/obsolete.h"
#include "analysis/sentinel/repoint_plan.h"
#include "analysis/state/server_state.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/phase.h"
#include "model/replication/stale_replica.h"
#include "model/sentinel/sides.h"
#include "model/switchover/unfinished_switchover.h"

enum repoint_step {
	REPOINT_PROBE,
	REPOINT_PROMOTE,
	REPOINT_ANNOUNCE,
	REPOINT_ATTACH,
	REPOINT_DISCONNECT, /* disconnects the clients of a demoted master */
	REPOINT_RESET,      /* a lone Sentinel has listed itself as the sender of the hello */
	REPOINT_PERSIST,
	REPOINT_DONE,
};

struct repoint {
	struct repoint_plan plan;
	enum repoint_step step;
	size_t sent, answered; /* commands of the step */
	int64_t step_ms;       /* when the step began, or had its last reply */
	bool demotes;          /* plan.monitored_id has clients that must find the new master */
	bool is_alone;         /* no Sentinel knows a peer */
	bool is_changing;      /* a command that changes a server was sent */
	bool has_refused[REPOINT_SERVERS_MAX];             /* REPLICAOF, by plan.replicas */
	size_t refusals[REPOINT_DONE];                     /* of each step */
	char errors[REPOINT_DONE][WITH_ADDRESSES(2, 200)]; /* the first error reply of each step */
};

/* --- planning for a step of the recovery plan, which has already chosen the master ------------ */

static void refuse(struct repoint_plan *p, enum repoint_obstacle obstacle, const struct node *n)
{
	p->obstacle = obstacle;
	p->obstacle_id = n->id;
}

static void add_server(const struct model *m, struct repoint_plan *p, const struct node *n)
{
	size_t *count = n->is_sentinel ? &p->sentinel_count : &p->replica_count;

	if (!address_is_valid_at(m, model_node(m, p->master_id), n))
		refuse(p, REPOINT_ADDRESS, n);
	else if (*count == REPOINT_SERVERS_MAX)
		refuse(p, REPOINT_TOO_MANY, n);
	else
		(n->is_sentinel ? p->sentinels : p->replicas)[(*count)++] = n->id;
}

/* A second master keeps its data until its own step, and a chain of replicas stays as it is. */
static void add_member(const struct model *m, const struct node *master, const struct node *n,
		       struct repoint_plan *p)
{
	const struct node *upstream = model_node(m, n->upstream_id);
	bool is_linked = upstream && server_was_linked(n);
	bool is_with_monitored = n->id == p->monitored_id || n->upstream_id == p->monitored_id;

	if (is_linked && !node_says_master(master) && !node_answers(upstream) &&
	    !answer_is_off(upstream))
		refuse(p, REPOINT_STILL_LINKED, upstream);
	if (n->also_listed_in != 0)
		refuse(p, REPOINT_FOREIGN, n);
	if (n != master && upstream != master && address_is_valid_at(m, master, n) &&
	    (is_with_monitored || (node_says_replica(n) && !is_linked)))
		add_server(m, p, n);
}

static void add_group(const struct model *m, const struct group *g, const struct node *master,
		      struct repoint_plan *p)
{
	p->epoch = repoint_epoch(g);
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (!side_needs_consent(m, g, v))
			add_server(m, p, model_node(m, v->sentinel_id));
	FOR_EACH_MEMBER(n, m, g)
		if (node_answers(n))
			add_member(m, master, n, p);
	if (p->sentinel_count == 0 && master->watchers > 0)
		refuse(p, REPOINT_NO_SENTINEL, master);
	if (reconcile_sentinels_promote(m, g))
		refuse(p, REPOINT_FAILOVER_RUNS, master);
	if (group_has_unfinished_switchover(m, g))
		refuse(p, REPOINT_UNFINISHED, master);
}

/* Plans for the step of the recovery plan in `on`, if any; else as repoint_plan_of. */
static void repoint_plan_for(const struct model *m, const struct group *g,
			     const struct action_context *on, struct repoint_plan *p)
{
	bool attaches = on->step.intent == INTENT_ATTACH;
	const struct node *n = model_node(m, on->step.node_id);
	const struct node *master = attaches ? model_node(m, on->step.target_id) : n;

	repoint_plan_of(m, g, p);
	if (!on->step.intent ||
	    (on->step.intent == INTENT_STEP && p->obstacle == REPOINT_POSSIBLE &&
	     p->master_id == on->step.node_id))
		return;
	*p = (struct repoint_plan){.obstacle = REPOINT_NOT_NEEDED};
	if (!g || !n || !master || !node_answers(n) || !node_answers(master))
		return;
	if (attaches && !node_says_master(master))
		return;
	*p = (struct repoint_plan){.kind = node_says_master(master) ? MISMATCH_PROMOTED
								    : MISMATCH_FORGOTTEN,
				   .master_id = master->id,
				   .monitored_id = attaches ? n->id : g->master_id};
	if (attaches)
		add_server(m, p, n);
	else if (on->step.intent == INTENT_STEP)
		add_group(m, g, master, p);
}

/* --- the dialog: the new master, the data at risk, and every command -------------------------- */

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

/* Fills the confirmation dialog. */
static void repoint_describe(struct action *a, const struct model *m, int64_t now_ms)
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

/* --- the action ------------------------------------------------------------------------------- */

#define STEP_MS 20000

/*
 * Returns the selected group if it needs repointing, else the first group of the deployment that
 * does.
 */
static const struct group *find_mismatched_group(const struct model *m,
						 const struct action_context *on)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);
	const struct group *g = model_group(m, on->group_id);

	if (on->step.intent || reconcile_group(m, g).kind != MISMATCH_NONE)
		return g;
	for (size_t i = 0; d && i < d->group_count; i++)
		if (reconcile_group(m, d->groups[i]).kind != MISMATCH_NONE)
			return d->groups[i];
	return NULL;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct group *g = find_mismatched_group(m, on);

	(void)now_ms;
	return g && !reconcile_sentinels_promote(m, g);
}

static uint64_t fingerprint_of(const struct repoint_plan *p)
{
	uint64_t hash = (uint64_t)p->master_id << 8 | p->kind;

	for (size_t i = 0; i < REPOINT_SERVERS_MAX; i++)
		hash = hash_add(hash, (uint64_t)p->sentinels[i] << 32 | p->replicas[i]);
	return hash;
}

static bool write_hello(const struct repoint *r, const struct model *m, const struct group *g,
			uint32_t sentinel_id, char out[static NAME_BYTES])
{
	if (r->is_alone)
		return repoint_lone_hello(m, g, &r->plan, sentinel_id, out);
	return repoint_hello(m, g, &r->plan, sentinel_id, out);
}

static void complete_plan(struct repoint *r, const struct model *m, const struct group *g)
{
	struct repoint_plan *p = &r->plan;
	char hello[NAME_BYTES];

	for (size_t i = 0; i < p->replica_count; i++)
		r->demotes |= p->replicas[i] == p->monitored_id &&
			      node_says_master(model_node(m, p->monitored_id));
	r->demotes |= p->kind == MISMATCH_DEMOTED;
	r->is_alone = p->sentinel_count > 0 && !repoint_hello(m, g, p, p->sentinels[0], hello);
	for (size_t i = 0; i < p->sentinel_count; i++)
		r->is_alone &= group_view_of(m, g, p->sentinels[i])->peer_count == 0;
	for (size_t i = 0; p->obstacle == REPOINT_POSSIBLE && i < p->sentinel_count; i++)
		if (!write_hello(r, m, g, p->sentinels[i], hello)) {
			p->obstacle = REPOINT_NO_HELLO;
			p->obstacle_id = p->sentinels[i];
		}
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = find_mismatched_group(m, &a->on);
	struct repoint *r = mem_alloc(sizeof(*r));
	const struct repoint_plan *p = &r->plan;

	a->plan = r;
	a->by_commands = a->sheet.lists_commands = true;
	if (a->on.step.intent == INTENT_DETACH && a->files_choice == FILES_UNCHOSEN)
		a->files_choice = FILES_KEEP;
	repoint_plan_for(m, g, &a->on, &r->plan);
	complete_plan(r, m, g);
	if (g) {
		a->on.group_id = g->id;
		text_format(a->subject, sizeof(a->subject), "%s", g->name);
		text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	}
	if (p->obstacle == REPOINT_ADDRESS &&
	    !action_check_address(a, m, model_node(m, p->master_id), model_node(m, p->obstacle_id)))
		return false;
	if (p->obstacle != REPOINT_POSSIBLE) {
		problem_expand_template(
		    &(struct format_ctx){.m = m, .now_ms = now_ms},
		    &(struct problem){.node_id = p->obstacle_id, .other_id = p->master_id},
		    repoint_obstacle_text(p->obstacle), a->blocked, sizeof(a->blocked));
		return false;
	}
	a->master_id = p->monitored_id;
	a->candidate_id = p->master_id;
	a->epoch = p->epoch;
	a->fingerprint = fingerprint_of(p);
	return action_set_main_command(a, m, 0) || action_block(a, "no server needs a change");
}

/* --- commands --------------------------------------------------------------------------------- */

#define COMMAND(...) ACTION_COMMAND(out, __VA_ARGS__)

static bool rewrite_command(const struct action *a, const struct model *m,
			    const struct node *master, size_t index, struct action_command *out)
{
	const struct repoint *r = a->plan;
	bool saves_master =
	    r->plan.kind == MISMATCH_FORGOTTEN ||
	    (a->on.step.intent != INTENT_ATTACH && !action_spares_file(a, m, master));

	if (action_rewrite_policy(a, m) == REWRITE_NEVER)
		return a->saves_promotion && index == 0 && COMMAND(master->id, "CONFIG", "REWRITE");
	if (saves_master && index-- == 0)
		return COMMAND(master->id, "CONFIG", "REWRITE");
	for (size_t i = 0; i < r->plan.replica_count; i++)
		if (!r->has_refused[i] && index-- == 0)
			return COMMAND(r->plan.replicas[i], "CONFIG", "REWRITE");
	return false;
}

/* Writes command number `index` of a step. Returns false if the step has no more. */
static bool repoint_command(const struct action *a, const struct model *m, enum repoint_step step,
			    size_t index, struct action_command *out)
{
	const struct repoint *r = a->plan;
	const struct repoint_plan *p = &r->plan;
	const struct group *g = model_group(m, a->on.group_id);
	const struct node *master = model_node(m, p->master_id);
	char arg[NAME_BYTES];

	if (!g || !master)
		return false;
	switch (step) {
	case REPOINT_PROBE:
		if (r->is_alone && index == p->sentinel_count)
			return acl_probe_command(ACL_PROBE_SENTINEL_RESET, p->sentinels[0], out);
		return index < p->sentinel_count &&
		       acl_probe_command(ACL_PROBE_HELLO, p->sentinels[index], out);
	case REPOINT_PROMOTE:
		return index == 0 && p->kind == MISMATCH_FORGOTTEN &&
		       COMMAND(master->id, "REPLICAOF", "NO", "ONE");
	case REPOINT_ANNOUNCE:
		return index < p->sentinel_count &&
		       write_hello(r, m, g, p->sentinels[index], arg) &&
		       COMMAND(p->sentinels[index], "PUBLISH", HELLO_CHANNEL, arg);
	case REPOINT_ATTACH:
		text_format(arg, sizeof(arg), "%u", master->addr.port);
		return index < p->replica_count &&
		       COMMAND(p->replicas[index], "REPLICAOF", master->addr.host, arg);
	case REPOINT_DISCONNECT:
		return index < 2 && r->demotes &&
		       COMMAND(p->monitored_id, "CLIENT", "KILL", "TYPE",
			       index ? "pubsub" : "normal");
	case REPOINT_RESET:
		return index < p->sentinel_count && r->is_alone &&
		       COMMAND(p->sentinels[index], "SENTINEL", "RESET", g->name);
	case REPOINT_PERSIST:
		return rewrite_command(a, m, master, index, out);
	default:
		return false;
	}
}

static bool command_at(const struct action *a, const struct model *m, size_t index,
		       struct action_command *out)
{
	for (enum repoint_step step = REPOINT_PROMOTE; step < REPOINT_DONE; step++)
		for (size_t i = 0; repoint_command(a, m, step, i, out); i++)
			if (index-- == 0)
				return true;
	return false;
}

/* --- what the polls must confirm -------------------------------------------------------------- */

static bool is_polled_since(const struct node *n, int64_t since_ms)
{
	return n && node_answers(n) && n->info_at_ms > since_ms;
}

/* Returns the id of a Sentinel that has not confirmed the step, or 0. */
static uint32_t awaited_sentinel(const struct repoint *r, const struct model *m,
				 const struct group *g)
{
	for (size_t i = 0; i < r->plan.sentinel_count; i++) {
		const struct sentinel_view *v = group_view_of(m, g, r->plan.sentinels[i]);

		if (!v || (r->step == REPOINT_PROBE
			       ? v->at_ms <= r->step_ms
			       : repoint_hello_effect(m, g, v->sentinel_id, r->plan.master_id,
						      r->step_ms, r->step_ms) != HELLO_ADOPTED))
			return r->plan.sentinels[i];
	}
	return 0;
}

static bool hello_is_ignored(const struct repoint *r, const struct model *m, const struct group *g,
			     int64_t now_ms)
{
	enum hello_effect best = HELLO_UNCONFIRMED;

	for (size_t i = 0; i < r->plan.sentinel_count; i++) {
		enum hello_effect effect = repoint_hello_effect(
		    m, g, r->plan.sentinels[i], r->plan.master_id, r->step_ms, now_ms);

		best = effect > best ? effect : best;
	}
	return best == HELLO_IGNORED;
}

/*
 * Returns the id of a replica that has not confirmed the step, or 0. A started full resync counts
 * as confirmation.
 */
static uint32_t awaited_replica(const struct action *a, const struct model *m)
{
	const struct repoint *r = a->plan;

	for (size_t i = 0; i < r->plan.replica_count; i++) {
		const struct node *n = model_node(m, r->plan.replicas[i]);

		if (consent_is_refusal(action_skipped(a, m, r->plan.replicas[i])))
			continue;
		if (!is_polled_since(n, r->step_ms) ||
		    (r->step == REPOINT_PERSIST &&
		     (n->upstream_id != r->plan.master_id ||
		      (!server_was_linked(n) && n->info.sync_in_progress != 1))))
			return r->plan.replicas[i];
	}
	return 0;
}

static uint32_t awaited_server(const struct action *a, const struct model *m, const struct group *g)
{
	const struct repoint *r = a->plan;
	const struct node *master = model_node(m, r->plan.master_id);
	uint32_t id;

	if (r->step == REPOINT_ATTACH || r->step == REPOINT_DISCONNECT ||
	    (r->step != REPOINT_PROBE && r->step != REPOINT_PERSIST && r->sent == 0))
		return 0;
	if (!is_polled_since(master, r->step_ms) ||
	    (r->step != REPOINT_PROBE && !node_says_master(master)))
		return r->plan.master_id;
	if (r->step == REPOINT_PROMOTE)
		return 0;
	id = awaited_sentinel(r, m, g);
	return id != 0 || r->step == REPOINT_ANNOUNCE ? id : awaited_replica(a, m);
}

/* True if the Sentinels can still be re-pointed without overriding another master. */
static bool is_uncontested(const struct repoint *r, const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n->id != r->plan.master_id && node_says_master(n) &&
		    !(r->demotes && n->id == r->plan.monitored_id))
			return false;
	return !reconcile_sentinels_promote(m, g);
}

static bool plan_still_holds(const struct action *a, const struct model *m, const struct group *g)
{
	const struct repoint *r = a->plan;
	struct repoint_plan now;

	if (r->step != REPOINT_PROBE)
		return r->step != REPOINT_PROMOTE || r->sent == 0 || r->plan.sentinel_count == 0 ||
		       is_uncontested(r, m, g);
	repoint_plan_for(m, g, &a->on, &now);
	return now.obstacle == REPOINT_POSSIBLE && now.epoch == a->epoch &&
	       fingerprint_of(&now) == a->fingerprint;
}

/* --- the steps -------------------------------------------------------------------------------- */

/* Returns the first error reply of the steps from `first` to `last`, or "". */
static const char *first_error(const struct repoint *r, enum repoint_step first,
			       enum repoint_step last)
{
	while (first < last && r->errors[first][0] == '\0')
		first++;
	return r->errors[first];
}

static void end_failed(struct action *a, const char *subject, const char *why)
{
	const struct repoint *r = a->plan;
	const char *error = first_error(r, REPOINT_PROBE, REPOINT_PERSIST);

	action_end(a, ACTION_FAILED, "%s: %s %s%s%s",
		   r->is_changing ? "not finished" : "nothing was changed", subject, why,
		   error[0] ? "; " : "", error);
}

static bool has_skipped_replica(const struct action *a, const struct model *m)
{
	const struct repoint_plan *p = &((const struct repoint *)a->plan)->plan;

	for (size_t i = 0; i < p->replica_count; i++)
		if (consent_is_refusal(action_skipped(a, m, p->replicas[i])))
			return true;
	return false;
}

/*
 * The polls have confirmed the role of each server that was not skipped, even if its command failed:
 * the Sentinels reconfigure servers too. After a whole :repoint that succeeds, the verification
 * rewrites the files again, and reports them.
 */
static void append_errors(const struct action *a, const struct model *m, bool is_partial,
			  char out[static SENTENCE_BYTES])
{
	const struct repoint *r = a->plan;
	bool reports_files = is_partial || a->on.step.intent;
	const char *of_roles = first_error(r, REPOINT_PROMOTE, REPOINT_ATTACH);
	const char *of_cleanup =
	    first_error(r, REPOINT_DISCONNECT, reports_files ? REPOINT_PERSIST : REPOINT_RESET);

	if (of_roles[0] && has_skipped_replica(a, m))
		text_append(out, SENTENCE_BYTES, "; but %s", of_roles);
	else if (of_roles[0])
		text_append(out, SENTENCE_BYTES,
			    "; %s, but that server is configured correctly now", of_roles);
	if (of_cleanup[0])
		text_append(out, SENTENCE_BYTES, "; but %s", of_cleanup);
}

static void finish(struct action *a, const struct model *m)
{
	const struct repoint *r = a->plan;
	const struct repoint_plan *p = &r->plan;
	bool is_partial =
	    r->errors[REPOINT_PERSIST][0] && action_rewrite_policy(a, m) == REWRITE_REQUIRE;
	char addr[ENDPOINT_TEXT_BYTES], details[SENTENCE_BYTES] = "";
	size_t sentinels = p->sentinel_count - r->refusals[REPOINT_ANNOUNCE];
	size_t replicas = p->replica_count - r->refusals[REPOINT_ATTACH];

	is_partial |= has_skipped_replica(a, m);
	if (p->sentinel_count + p->replica_count > 0)
		text_format(details, sizeof(details),
			    "; re-pointed %zu Sentinel%s and %zu replica%s", sentinels,
			    sentinels == 1 ? "" : "s", replicas, replicas == 1 ? "" : "s");
	else if (a->on.step.intent == INTENT_PROMOTE_ONLY && a->master_id != a->candidate_id)
		text_format(details, sizeof(details),
			    ", but writes still fail until the Sentinels name it: type :repoint");
	append_errors(a, m, is_partial, details);
	action_end(a, is_partial ? ACTION_FAILED : ACTION_VERIFIED, "%s is master%s",
		   endpoint_format(&a->candidate.addr, addr), details);
}

/* Starts the next step if the current one is confirmed. Returns true if it did. */
static bool advance(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct repoint *r = a->plan;
	uint32_t awaited = awaited_server(a, m, g);
	char name[NODE_NAMES_BYTES];

	if (r->answered < r->sent)
		return false;
	if (r->step == REPOINT_ANNOUNCE && hello_is_ignored(r, m, g, now_ms)) {
		end_failed(a, HELLO_IGNORED_TEXT ",",
			   "so redoubt changes no further role: follow the recovery plan");
		return false;
	}
	if (awaited != 0) {
		if (now_ms - node_free_since(m, model_node(m, awaited), r->step_ms) >
		    STEP_MS + model_late_after(m))
			end_failed(a, node_names(m, &awaited, 1, name, sizeof(name)),
				   "did not report the expected state in time");
		return false;
	}
	if (!plan_still_holds(a, m, g)) {
		end_failed(a, "the servers", "have changed since the confirmation");
		return false;
	}
	r->sent = r->answered = 0;
	r->step_ms = now_ms;
	if (++r->step == REPOINT_DONE)
		finish(a, m);
	return r->step != REPOINT_DONE;
}

static bool next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	struct repoint *r = a->plan;
	const struct node *master = model_node(m, r->plan.master_id);
	char addr[ENDPOINT_TEXT_BYTES];

	/* A standalone group can end with its master. */
	if (master && !model_group(m, a->on.group_id))
		a->on.group_id = master->group_id;
	const struct group *g = model_group(m, a->on.group_id);

	if (r->step_ms == 0)
		r->step_ms = now_ms;
	if (!g || !master) {
		end_failed(a, endpoint_format(&a->candidate.addr, addr), "has left");
		return false;
	}
	while (!repoint_command(a, m, r->step, r->sent, out))
		if (!advance(a, m, g, now_ms))
			return false;
	if (action_may_send(a, m, out).verdict == CONSENT_AWAITS_REPLY &&
	    now_ms - r->step_ms < CONSENT_REPLY_MS)
		return false;
	r->is_changing |= r->step != REPOINT_PROBE;
	r->sent++;
	a->command_count++;
	return true;
}

/* A command without a reply may have been executed; the next poll shows it. */
static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	struct repoint *r = a->plan;
	struct action_command c = {0};
	char name[NODE_NAMES_BYTES], words[SENTENCE_BYTES], why[SENTENCE_BYTES];
	char *error = r->errors[r->step];

	r->answered++;
	r->step_ms = now_ms;
	if (reply->answer == ANSWER_OK || reply->detail == DETAIL_NO_CONFIG_FILE)
		return;
	index -= a->command_count - r->sent;
	repoint_command(a, m, r->step, index, &c);
	if (r->step == REPOINT_ATTACH && index < r->plan.replica_count)
		r->has_refused[index] = reply->answer == ANSWER_REFUSED;
	r->refusals[r->step] += reply->answer == ANSWER_REFUSED;
	permission_format(why, sizeof(why), action_words(c.argc, c.argv, words, sizeof(words)),
			  reply->text);
	if (!error[0])
		text_format(error, sizeof(r->errors[0]), "%s %s %s at %s: %s", c.argv[0], c.argv[1],
			    action_reply_verb(reply),
			    node_names(m, &c.node_id, 1, name, sizeof(name)),
			    reply->error == ERROR_NOPERM ? why : reply->text);
	if (r->step == REPOINT_PROBE ||
	    (r->step == REPOINT_PROMOTE && reply->answer == ANSWER_REFUSED))
		action_end(a, ACTION_FAILED, "nothing was changed: %s", error);
}

/* Once a server has changed, redoubt sends the remaining commands before it quits. */
static bool stop(struct action *a, int64_t now_ms)
{
	const struct repoint *r = a->plan;

	(void)now_ms;
	if (!r->is_changing)
		end_failed(a, "redoubt", "was stopped");
	return r->is_changing;
}

const struct action_kind action_repoint = {
    .name = "repoint",
    .label = "Re-point at the master",
    .help = "point Sentinels and replicas at the real master",
    .data_loss = "writes that the new master has not received",
    .impact = "the Sentinels send clients to the new master",
    .needs_confirm = true,
    .changes = true,
    .promotes = true,
    .needs_roles = true,
    .needs_full_view = true,
    .changes_roles = true,
    .role_files = ROLE_FILES_CHANGED,
    .urgency = URGENCY_EMERGENCY,
    .undoable = UNDOABLE_ROLES,
    .live = true,
    .applies = applies,
    .prepare = prepare,
    .command_at = command_at,
    .ask = acl_probe_listed_commands,
    .brief = repoint_describe,
    .next = next,
    .replied = replied,
    .stop = stop,
};
