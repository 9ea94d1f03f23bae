/*
 * forget: sends CLUSTER FORGET for a dead node to every node that lists it, including replicas. A
 * node ignores gossip about a forgotten node for 60 s (cluster.c:clusterBlacklistAddNode;
 * configurable in Valkey). After that, any node that still lists it adds it back everywhere. So the
 * command goes to all nodes at once, is retried, and is verified with CLUSTER NODES.
 *
 * A new server at a dead node's address has a new id, and the old id stays listed. The model has no
 * node for such a stale id; `gone` is NULL then.
 */
#include "actions/action/acl_probe.h"
#include "actions/commands/cluster_common.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions/commands/sentinels.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/units.h"
#include "analysis/cluster/node_listing.h"
#include "actions/failover/failover.h"

#define RETRY_MS 1000
/* Well within the 60 s for which a forgotten node is blacklisted. */
#define RETRY_LIMIT_MS    40000
#define READ_BACK_MS      15000
#define READ_BACK_NODE_MS 1500
#define JUST_DOWN_MS      60000 /* a node that is down for less time may only be restarting */
#define MISSED_LISTED     8
#define LEFT_NAMED_MAX    16

struct recipient {
	uint32_t id;
	int64_t known_nodes; /* the node's cluster_known_nodes before the action */
	size_t command;      /* index of the last command sent to this node */
	bool replied, refused;
	int64_t retry_ms; /* when to send the command again; 0: no retry is needed */
};

struct plan {
	/* Number of recipients; index of the first that has not been sent the command. */
	size_t count, next;
	size_t replied;     /* number of nodes that have replied */
	size_t retries_due; /* number of nodes that need the command again */
	char refusal[120];  /* the first error reply */
	struct recipient nodes[];
};

/* --- preconditions ---------------------------------------------------------------------------- */

static bool is_former_member(const struct node *n)
{
	return n && !node_is_connected(n) && n->member->slot_count == 0;
}

/*
 * Returns the cluster id to forget, and sets *gone to its node, or to NULL for a stale id. If there
 * is nothing to forget, returns "" and sets *gone to the selected node.
 */
static const char *find_gone(const struct model *m, const struct action_context *on,
			     const struct node **gone)
{
	const struct node *n = cluster_selected_member(m, on);
	const char *id = "";

	*gone = n;
	if (n && !is_former_member(n))
		id = cluster_dead_id(m, model_deployment(m, n->deployment_id));
	if (id[0] != '\0')
		*gone = NULL;
	return is_former_member(n) ? n->cluster_id : id;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct node *gone;

	(void)now_ms;
	return find_gone(m, on, &gone)[0] != '\0';
}

static void collect_recipients(struct action *a, const struct model *m, const struct deployment *d,
			       const struct node *gone)
{
	struct plan *p = mem_alloc(sizeof(*p) + d->member_count * sizeof(p->nodes[0]));

	a->plan = p;
	FOR_EACH_NODE(n, m, d->id) {
		if (n == gone || !cluster_node_responds(n) ||
		    (gone && node_listing_of(m, n, gone) == LISTED_MISSING))
			continue;
		if (a->target_count < ACTION_TARGETS_MAX)
			a->target_ids[a->target_count++] = n->id;
		a->fingerprint = hash_add(a->fingerprint, n->id);
		p->nodes[p->count].known_nodes = n->cluster_info.known_nodes;
		p->nodes[p->count++].id = n->id;
	}
	snprintf(a->whom, sizeof(a->whom), "%zu node%s: every one that %s", p->count,
		 p->count == 1 ? "" : "s", gone ? "lists it" : "answers");
}

static bool can_forget(struct action *a, const struct model *m, const struct node *n,
		       const struct node *gone)
{
	char addr[ENDPOINT_TEXT_BYTES];

	endpoint_format(&n->addr, addr);
	if (!cluster_node_responds(n))
		return n->said_down ||
		       action_block(a,
				    "%s is up, but does not answer here: it would keep this one "
				    "and bring it back",
				    addr);
	if (strcmp(n->member->master_id, a->argv[2]) == 0)
		return action_block(
		    a, "%s is still its replica: give that one another master first", addr);
	switch (gone ? node_listing_of(m, n, gone) : LISTED_FAILED) {
	case LISTED_REACHED:
		return action_block(a, "%s still reaches it", addr);
	case LISTED_PFAIL:
		return action_block(a,
				    "%s has not marked it as failed yet: if cluster-node-timeout "
				    "passes, check that most masters are up",
				    addr);
	default:
		return true;
	}
}

static bool is_gone(struct action *a, const struct model *m, const struct deployment *d,
		    const struct node *gone)
{
	const struct plan *p = a->plan;

	if (gone && node_is_connected(gone))
		return action_block(a, "it answers: only a node that is gone can be forgotten");
	if (gone && gone->member->slot_count > 0)
		return action_block(a,
				    "it owns slots, and they would have no owner: fail over to a "
				    "replica first");
	FOR_EACH_NODE(n, m, d->id)
		if (n != gone && !can_forget(a, m, n, gone))
			return false;
	return p->count > 0 || action_block(a, "no node lists it any more");
}

/* A stale id has no address, so the operator confirms with its first 8 characters. */
static void set_id_as_subject(struct action *a, const char *id)
{
	snprintf(a->subject, sizeof(a->subject), "%.8s", id);
	snprintf(a->sheet.confirm, sizeof(a->sheet.confirm), "%.8s", id);
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct node *gone;
	const char *id = find_gone(m, &a->on, &gone);

	(void)now_ms;
	a->by_commands = true;
	a->sheet.confirm_what = "the node to forget";
	if (!gone && id[0] == '\0')
		return action_block(
		    a, "%s",
		    d && d->kind == KIND_SENTINEL
			? "only a cluster forgets nodes: under Sentinel, type :reset"
		    : d && d->kind != KIND_CLUSTER ? "only a cluster forgets nodes"
						   : "select a node of a cluster first");
	const char *const argv[] = {"CLUSTER", "FORGET", gone ? gone->cluster_id : id};
	if (gone)
		cluster_set_subject(a, gone);
	else
		set_id_as_subject(a, id);
	action_set_argv(a, 3, argv);
	collect_recipients(a, m, d, gone);
	if (argv[2][0] == '\0')
		return action_block(a, "its id is not known");
	return is_gone(a, m, d, gone);
}

static bool command_at(const struct action *a, const struct model *m, size_t index,
		       struct action_command *out)
{
	const struct plan *p = a->plan;

	(void)m;
	return index < p->count && action_main_command(a, p->nodes[index].id, out);
}

/* --- confirmation dialog ---------------------------------------------------------------------- */

static void describe_downtime(struct action *a, const struct node *gone, int64_t now_ms)
{
	int64_t since_ms = node_lost_since(gone);
	char age[UNITS_BYTES], left[UNITS_BYTES];

	if (since_ms != 0 && now_ms - since_ms < JUST_DOWN_MS)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "down",
			       "for %s only: if it was just restarted, wait up to %s more",
			       units_age(now_ms - since_ms, age),
			       units_age(since_ms + JUST_DOWN_MS - now_ms + 999, left));
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "down", "%s%s: no node reaches it",
			       since_ms != 0 ? "for " : "since before redoubt was started",
			       since_ms != 0 ? units_age(now_ms - since_ms, age) : "");
}

static void describe_unreachable(struct action *a, const struct model *m,
				 const struct deployment *d, const struct node *gone)
{
	size_t missed = 0;
	char addr[ENDPOINT_TEXT_BYTES];

	FOR_EACH_NODE(n, m, d->id) {
		if (n == gone || cluster_node_responds(n) || ++missed > MISSED_LISTED)
			continue;
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "missed",
		    "%s is down and still lists it: when it starts again, it brings this one "
		    "back. Forget that one, too, or repeat this then",
		    endpoint_format(&n->addr, addr));
	}
	if (missed > MISSED_LISTED)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "", "and %zu more that are down",
			       missed - MISSED_LISTED);
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct node *gone;
	const char *id = find_gone(m, &a->on, &gone);

	if (!d || id[0] == '\0')
		return;
	if (gone)
		describe_downtime(a, gone, now_ms);
	else
		sheet_line_add(
		    &a->sheet, HEALTH_OK, "which",
		    "a dead member whose address is gone, or belongs to a new server by now");
	sheet_line_add(&a->sheet, HEALTH_OK, "all at once",
		       "a node that still lists it after 60 s would bring it back to all");
	describe_unreachable(a, m, d, gone);
	if (gone)
		sheet_line_add(
		    &a->sheet, HEALTH_OK, "afterwards",
		    "it still considers itself a member: delete its nodes.conf before you "
		    "start it again");
	failover_brief_permission(a, m, now_ms);
}

/* --- execution -------------------------------------------------------------------------------- */

static bool send_forget(struct action *a, struct recipient *t, struct action_command *out)
{
	action_main_command(a, t->id, out);
	t->retry_ms = 0;
	t->command = a->command_count++;
	return true;
}

static bool next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	struct plan *p = a->plan;

	if (p->next < p->count)
		return send_forget(a, &p->nodes[p->next++], out);
	for (size_t i = 0; p->retries_due > 0 && i < p->count; i++) {
		const struct node *n = model_node(m, p->nodes[i].id);

		if (p->nodes[i].retry_ms == 0 || now_ms < p->nodes[i].retry_ms || !n ||
		    !node_is_connected(n) || now_ms - a->sent_ms > RETRY_LIMIT_MS ||
		    a->command_count == ACTION_REPLIES_MAX)
			continue;
		p->retries_due--;
		return send_forget(a, &p->nodes[i], out);
	}
	return false;
}

static struct recipient *recipient_of(struct plan *p, size_t command)
{
	if (command < p->count && p->nodes[command].command == command)
		return &p->nodes[command];
	for (size_t i = 0; i < p->count; i++)
		if (p->nodes[i].command == command)
			return &p->nodes[i];
	return NULL;
}

static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	struct plan *p = a->plan;
	struct recipient *t = recipient_of(p, index);

	(void)m;
	if (!t || t->replied)
		return;
	if (action_reply_is_missing(reply)) {
		t->retry_ms = now_ms + RETRY_MS;
		p->retries_due++;
		return;
	}
	t->replied = true;
	p->replied++;
	/* "Unknown node" counts as success: since 7.2, CLUSTER FORGET also spreads by gossip. */
	t->refused = reply->answer == ANSWER_REFUSED && reply->detail != DETAIL_UNKNOWN_NODE;
	a->replied_ms = now_ms;
	if (t->refused && p->refusal[0] == '\0')
		snprintf(p->refusal, sizeof(p->refusal), "%s", reply->text);
	if (!t->refused && a->stage == ACTION_SENT)
		action_go_on(a, ACTION_ACCEPTED, "accepted, reading the lists of all nodes");
}

/*
 * True if the recipient no longer lists the dead node. `listings` holds each member's view of that
 * node. It is NULL for a stale id; the recipient must then have been polled after the id was last
 * seen.
 */
static bool has_forgotten(const struct action *a, const struct model *m, const struct deployment *d,
			  const struct recipient *t, const enum node_listing *listings)
{
	const struct node *n = model_node(m, t->id);

	if (!t->replied || t->refused || !n || !cluster_node_responds(n))
		return false;
	/*
	 * Polling CLUSTER NODES across a large cluster takes minutes, so accept a drop in
	 * cluster_known_nodes.
	 */
	if (d->member_count > CLAIMS_KEPT_NODES && n->cluster_info_at_ms > a->sent_ms &&
	    n->cluster_info.known_nodes > 0 && n->cluster_info.known_nodes < t->known_nodes)
		return true;
	if (listings)
		return node_listing_at(d, listings, n->id) == LISTED_MISSING;
	return strcmp(d->cluster->dead_id, a->argv[2]) != 0 ||
	       (n->member->self_ms > d->cluster->dead_id_ms && n->member->self_ms > a->sent_ms);
}

/* True if a recipient has refused, or still lists the dead node after its reply. */
static bool has_failed(const struct model *m, const struct recipient *t)
{
	const struct node *n = model_node(m, t->id);

	return t->refused || (t->replied && n && cluster_node_responds(n));
}

/* The recipients that are not known to have forgotten the dead node. */
struct remaining {
	uint32_t ids[LEFT_NAMED_MAX]; /* the first few */
	size_t failed;
};

static void end_incomplete(struct action *a, const struct model *m, size_t forgot,
			   const struct remaining *remaining)
{
	const struct plan *p = a->plan;
	size_t count = p->count - forgot;
	char names[NODE_NAMES_BYTES];

	node_names(m, remaining->ids, count < LEFT_NAMED_MAX ? count : LEFT_NAMED_MAX, names,
		   sizeof(names));
	if (remaining->failed == 0) {
		action_end(a, ACTION_UNKNOWN,
			   "%zu of %zu nodes forgot it; no reply from %s, which may bring it back: "
			   "repeat this",
			   forgot, p->count, names);
		return;
	}
	action_end(a, forgot == 0 && p->refusal[0] != '\0' ? ACTION_REFUSED : ACTION_FAILED,
		   "%zu of %zu nodes forgot it; not %s%s%s, which would bring it back: repeat this",
		   forgot, p->count, names, p->refusal[0] != '\0' ? ": " : "", p->refusal);
}

/* Returns how many nodes have forgotten the dead node. */
static size_t count_forgot(const struct action *a, const struct model *m,
			   const struct deployment *d, struct remaining *remaining)
{
	const struct node *gone = cluster_member_of_id(m, d, a->argv[2]);
	enum node_listing *listings = gone ? node_listing_by_all(m, d, gone) : NULL;
	const struct plan *p = a->plan;
	size_t forgot = 0;

	for (size_t i = 0; i < p->count; i++) {
		if (has_forgotten(a, m, d, &p->nodes[i], listings)) {
			forgot++;
			continue;
		}
		remaining->failed += has_failed(m, &p->nodes[i]);
		if (i - forgot < LEFT_NAMED_MAX)
			remaining->ids[i - forgot] = p->nodes[i].id;
	}
	free(listings);
	return forgot;
}

static void check_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct plan *p = a->plan;
	struct remaining remaining = {0};
	size_t forgot = d && d->cluster ? count_forgot(a, m, d, &remaining) : 0;
	int64_t timeout_ms = p->replied == p->count
				 ? READ_BACK_MS + READ_BACK_NODE_MS * (int64_t)p->count
				 : RETRY_LIMIT_MS;
	char took[UNITS_BYTES];

	units_duration(now_ms - a->sent_ms, took);
	if (forgot == p->count)
		action_end(a, ACTION_VERIFIED, "%zu of %zu nodes no longer list it after %s",
			   forgot, p->count, took);
	else if (now_ms - a->sent_ms > timeout_ms)
		end_incomplete(a, m, forgot, &remaining);
	else
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "%zu of %zu nodes have forgotten it", forgot, p->count);
}

const struct action_kind action_forget = {
    .name = "forget",
    .label = "Forget a dead node",
    .help = "remove a dead node from the cluster",
    .needs_confirm = true,
    .changes = true,
    .urgency = URGENCY_PLANNED,
    .applies = applies,
    .prepare = prepare,
    .command_at = command_at,
    .ask = acl_probe_listed_commands,
    .brief = describe,
    .follow = check_progress,
    .next = next,
    .replied = replied,
};
