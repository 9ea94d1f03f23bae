/* forget: CLUSTER FORGET of a node that is gone, to every node that lists it, replicas too.
 *
 * Who has forgotten a node does not take it from the others' gossip for 60 s (cluster.c:clusterBlacklistAddNode;
 * Valkey has a setting for it). Whoever still lists it then brings it back to all. So all are told at once, one
 * that did not answer is told again, and what counts are their lists.
 *
 * A new server at the address of a dead one has another id, and the old one stays in the lists. It has no node here:
 * where `gone` is NULL, it is meant. */
#include "actions/action/cluster_common.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions/action/sentinels.h"
#include "base/mem.h"
#include "base/units.h"
#include "analysis/cluster/node_listing.h"
#include "actions/failover/failover.h"

#define RETRY_MS          1000
#define TELL_FOR_MS       40000 /* of the 60 s: later may be too late */
#define READ_BACK_MS      15000
#define READ_BACK_NODE_MS 1500
#define JUST_DOWN_MS      60000 /* a restart takes no longer */
#define ASKED_MAX         64
#define MISSED_LISTED     8
#define LEFT_NAMED_MAX    16
#define NO_NODE_ID        "redoubt-asks-permission-to-forget-a-node" /* as long as an id, and none */

struct told {
	uint32_t id;
	int64_t knew;   /* so many nodes */
	size_t command; /* the last one to it */
	bool heard, refused;
	int64_t retry_ms; /* 0: there is an answer, or will be */
};

struct plan {
	size_t count, at;  /* so many are told; at: whose turn comes first */
	size_t heard;      /* who answered */
	size_t unheard;    /* to be told again */
	char refusal[120]; /* the first one */
	struct told nodes[];
};

/* --- whether it may be done ----------------------------------------------------------------- */

static bool is_former_member(const struct node *n)
{
	return n && n->link.state != LINK_UP && n->member->slot_count == 0;
}

/* The id to forget, and its node where it has one. "": there is nothing to forget, and *gone is who was
 * selected. */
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

static void take_listers(struct action *a, const struct model *m, const struct deployment *d,
			 const struct node *gone)
{
	struct plan *p = mem_alloc(sizeof(*p) + d->member_count * sizeof(p->nodes[0]));
	const struct node *n;
	size_t cursor = 0;

	a->plan = p;
	while ((n = model_next_member(m, d->id, &cursor))) {
		if (n == gone || !cluster_node_responds(n) ||
		    (gone && node_listing_of(m, n, gone) == LISTED_MISSING))
			continue;
		if (a->target_count < ACTION_TARGETS_MAX)
			a->target_ids[a->target_count++] = n->id;
		a->fingerprint = a->fingerprint * 31 + n->id;
		p->nodes[p->count].knew = n->cluster_info.known_nodes;
		p->nodes[p->count++].id = n->id;
	}
	snprintf(a->whom, sizeof(a->whom), "%zu node%s: every one that %s", p->count,
		 p->count == 1 ? "" : "s", gone ? "lists it" : "answers");
}

static bool lets_go(struct action *a, const struct model *m, const struct node *n,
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
		return action_block(a, "%s has not marked it as failed yet: wait a moment", addr);
	default:
		return true;
	}
}

static bool is_gone(struct action *a, const struct model *m, const struct deployment *d,
		    const struct node *gone)
{
	const struct plan *p = a->plan;
	const struct node *n;
	size_t cursor = 0;

	if (gone && gone->link.state == LINK_UP)
		return action_block(a, "it answers: only a node that is gone can be forgotten");
	if (gone && gone->member->slot_count > 0)
		return action_block(a,
				    "it owns slots, and they would have no owner: fail over to a "
				    "replica first");
	while ((n = model_next_member(m, d->id, &cursor)))
		if (n != gone && !lets_go(a, m, n, gone))
			return false;
	return p->count > 0 || action_block(a, "no node lists it any more");
}

/* Of an id alone its beginning is what is typed. */
static void id_is_subject(struct action *a, const char *id)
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
		return action_block(a, "select a node of a cluster first");
	const char *const argv[] = {"CLUSTER", "FORGET", gone ? gone->cluster_id : id};
	if (gone)
		cluster_set_subject(a, gone);
	else
		id_is_subject(a, id);
	action_set_argv(a, 3, argv);
	take_listers(a, m, d, gone);
	if (argv[2][0] == '\0')
		return action_block(a, "its id is not known");
	return is_gone(a, m, d, gone);
}

/* Of each: one that refuses would bring it back. */
static int ask(const struct action *a, const struct model *m, size_t questions, uint32_t *node_id,
	       char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	const struct plan *p = a->plan;

	if (!p || questions >= p->count || questions >= ASKED_MAX)
		return 0;
	*node_id = p->nodes[questions].id;
	if (cluster_permission_check(model_node(m, *node_id), "FORGET", 1, argv) == 0)
		return 0;
	/* Since Redis 7.2 servers look an unknown one up by as many bytes as an id has, and read past the end of a shorter
	 * word (cluster_legacy.c:clusterBlacklistExists). */
	snprintf(argv[2], NAME_BYTES, "%s", NO_NODE_ID);
	return 3;
}

/* --- what is said before -------------------------------------------------------------------- */

static void say_down(struct action *a, const struct node *gone, int64_t now_ms)
{
	int64_t since_ms = node_lost_since(gone);
	char age[UNITS_BYTES];

	if (since_ms != 0 && now_ms - since_ms < JUST_DOWN_MS)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "down",
			       "for %s only: if it was just restarted, wait until it is back",
			       units_age(now_ms - since_ms, age));
	else
		sheet_line_add(&a->sheet, HEALTH_OK, "down", "%s%s: no node reaches it",
			       since_ms != 0 ? "for " : "since before redoubt was started",
			       since_ms != 0 ? units_age(now_ms - since_ms, age) : "");
}

static void say_missed(struct action *a, const struct model *m, const struct deployment *d,
		       const struct node *gone)
{
	const struct node *n;
	size_t cursor = 0, missed = 0;
	char addr[ENDPOINT_TEXT_BYTES];

	while ((n = model_next_member(m, d->id, &cursor))) {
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

static void brief(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct node *gone;
	const char *id = find_gone(m, &a->on, &gone);

	if (!d || id[0] == '\0')
		return;
	if (gone)
		say_down(a, gone, now_ms);
	else
		sheet_line_add(
		    &a->sheet, HEALTH_OK, "which",
		    "a dead member whose address is gone, or belongs to a new server by now");
	sheet_line_add(&a->sheet, HEALTH_OK, "all at once",
		       "a node that still lists it after 60 s would bring it back to all");
	say_missed(a, m, d, gone);
	if (gone)
		sheet_line_add(
		    &a->sheet, HEALTH_OK, "afterwards",
		    "it still considers itself a member: delete its nodes.conf before you "
		    "start it again");
	failover_brief_permission(a, m, now_ms);
}

/* --- on its way ----------------------------------------------------------------------------- */

static bool tell(struct action *a, struct told *t, struct action_command *out)
{
	*out = (struct action_command){.node_id = t->id, .argc = a->argc};
	memcpy(out->argv, a->argv, sizeof(out->argv));
	t->retry_ms = 0;
	t->command = a->command_count++;
	return true;
}

static bool next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	struct plan *p = a->plan;

	if (p->at < p->count)
		return tell(a, &p->nodes[p->at++], out);
	for (size_t i = 0; p->unheard > 0 && i < p->count; i++) {
		const struct node *n = model_node(m, p->nodes[i].id);

		if (p->nodes[i].retry_ms == 0 || now_ms < p->nodes[i].retry_ms || !n ||
		    n->link.state != LINK_UP || now_ms - a->sent_ms > TELL_FOR_MS ||
		    a->command_count == ACTION_REPLIES_MAX)
			continue;
		p->unheard--;
		return tell(a, &p->nodes[i], out);
	}
	return false;
}

static struct told *told_by(struct plan *p, size_t command)
{
	if (command < p->count && p->nodes[command].command == command)
		return &p->nodes[command];
	for (size_t i = 0; i < p->count; i++)
		if (p->nodes[i].command == command)
			return &p->nodes[i];
	return NULL;
}

static void replied(struct action *a, const struct model *m, size_t index, enum answer answer,
		    const char *text, int64_t now_ms)
{
	struct plan *p = a->plan;
	struct told *t = told_by(p, index);

	(void)m;
	if (!t || t->heard)
		return;
	if (answer != ANSWER_OK && answer != ANSWER_REFUSED) {
		t->retry_ms = now_ms + RETRY_MS;
		p->unheard++;
		return;
	}
	t->heard = true;
	p->heard++;
	/* Since 7.2 nodes tell each other whom they have forgotten: one may have done it before it is told. */
	t->refused = answer == ANSWER_REFUSED && strncmp(text, "ERR Unknown node", 16) != 0;
	a->replied_ms = now_ms;
	if (t->refused && p->refusal[0] == '\0')
		snprintf(p->refusal, sizeof(p->refusal), "%s", text);
	if (!t->refused && a->stage == ACTION_SENT)
		action_go_on(a, ACTION_ACCEPTED, "accepted, reading the lists of all nodes");
}

/* all: as what each lists it; NULL: it is an id without a node, which is off a list that was read after the last one
 * that had it. */
static bool has_forgotten(const struct action *a, const struct model *m, const struct deployment *d,
			  const struct told *t, const enum node_listing *all)
{
	const struct node *n = model_node(m, t->id);

	if (!t->heard || t->refused || !n || !cluster_node_responds(n))
		return false;
	/* It is minutes until the lists of a large cluster were all read: there it counts one less. */
	if (d->member_count > CLAIMS_KEPT_NODES && n->cluster_info_at_ms > a->sent_ms &&
	    n->cluster_info.known_nodes > 0 && n->cluster_info.known_nodes < t->knew)
		return true;
	if (all)
		return node_listing_at(d, all, n->id) == LISTED_MISSING;
	return strcmp(d->cluster->dead_id, a->argv[2]) != 0 ||
	       (n->member->self_ms > d->cluster->dead_id_ms && n->member->self_ms > a->sent_ms);
}

static void give_up(struct action *a, const struct model *m, size_t forgot, const uint32_t *left)
{
	const struct plan *p = a->plan;
	size_t count = p->count - forgot;
	char names[NODE_NAMES_BYTES];

	node_names(m, left, count < LEFT_NAMED_MAX ? count : LEFT_NAMED_MAX, names, sizeof(names));
	action_end(a, forgot == 0 && p->refusal[0] != '\0' ? ACTION_REFUSED : ACTION_FAILED,
		   "%zu of %zu nodes forgot it; not %s%s%s, which would bring it back: repeat this",
		   forgot, p->count, names, p->refusal[0] != '\0' ? ": " : "", p->refusal);
}

/* Returns how many no longer list it; the first others are in left. */
static size_t count_forgot(const struct action *a, const struct model *m,
			   const struct deployment *d, uint32_t left[LEFT_NAMED_MAX])
{
	const struct node *gone = cluster_member_of_id(m, d, a->argv[2]);
	enum node_listing *all = gone ? node_listing_by_all(m, d, gone) : NULL;
	const struct plan *p = a->plan;
	size_t forgot = 0;

	for (size_t i = 0; i < p->count; i++) {
		if (has_forgotten(a, m, d, &p->nodes[i], all))
			forgot++;
		else if (i - forgot < LEFT_NAMED_MAX)
			left[i - forgot] = p->nodes[i].id;
	}
	free(all);
	return forgot;
}

static void follow(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct plan *p = a->plan;
	uint32_t left[LEFT_NAMED_MAX] = {0};
	size_t forgot = d && d->cluster ? count_forgot(a, m, d, left) : 0;
	int64_t patience_ms = p->heard == p->count
				  ? READ_BACK_MS + READ_BACK_NODE_MS * (int64_t)p->count
				  : TELL_FOR_MS;
	char took[UNITS_BYTES];

	units_duration(now_ms - a->sent_ms, took);
	if (forgot == p->count)
		action_end(a, ACTION_VERIFIED, "%zu of %zu nodes no longer list it after %s",
			   forgot, p->count, took);
	else if (now_ms - a->sent_ms > patience_ms)
		give_up(a, m, forgot, left);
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
    .applies = applies,
    .prepare = prepare,
    .ask = ask,
    .brief = brief,
    .follow = follow,
    .next = next,
    .command_replied = replied,
};
