#include "actions/consent/action_consent.h"

#include <fnmatch.h>
#include <string.h>

#include "actions/consent/consent_model.h"
#include "actions/consent/withdrawal.h"
#include "actions/switchover/switchover.h"
#include "analysis/sentinel/repoint_plan.h"
#include "base/number.h"

/* --- the servers ------------------------------------------------------------------------------ */

static uint32_t replaced_id(const struct action *a)
{
	if (a->kind->adds_member)
		return 0;
	return a->kind->overwrites_target ? a->target_ids[0] : a->master_id;
}

/* A mode without loss gives up nothing until the candidate has all writes (steps_require_all_writes). */
static bool promises_no_loss(const struct action *a)
{
	if (!a->switchover || a->switchover->cluster || a->failover.loses_writes)
		return false;
	return switchover_is_graceful(a) || switchover_is_direct(a);
}

static void add_receivers(struct action *a, const struct model *m)
{
	struct action_command command;

	for (size_t i = 0; i < a->target_count; i++)
		consent_add(a->consent, m, a->target_ids[i]);
	/* Only :repoint sends role changes to servers that may be outside the group. */
	for (size_t i = 0; a->kind == &action_repoint && action_command_at(a, m, i, &command); i++)
		consent_add(a->consent, m, command.node_id);
}

/* INFO has only two replication ids, and a newcomer's copy may be several failovers old. */
static void recall_history(struct action *a, const struct model *m)
{
	size_t master = consent_find(a->consent, m, a->master_id);

	if (master != CONSENT_NONE)
		data_set_inherit(&a->consent->servers[master].latest.data,
				 &model_node(m, a->master_id)->copy.held);
}

void action_consent_begin(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	uint32_t candidate_id =
	    a->candidate_id != 0 ? a->candidate_id : a->failover.effect.candidate_id;

	if (!a->kind->changes_roles)
		return;
	a->consent = consent_new();
	a->consent->confirmed_ms = now_ms;
	a->consent->gives_up_rest = !promises_no_loss(a);
	consent_add_old_master(a->consent, m, replaced_id(a), candidate_id);
	consent_add(a->consent, m, a->master_id);
	consent_add(a->consent, m, candidate_id);
	add_receivers(a, m);
	if (a->kind->adds_member)
		recall_history(a, m);
	FOR_EACH_MEMBER(n, m, g)
		consent_add(a->consent, m, n->id);
	for (size_t i = 0; g && i < g->view_count; i++)
		consent_add(a->consent, m, g->views[i].sentinel_id);
}

void action_consent_observe(struct action *a, const struct model *m)
{
	if (!a->consent)
		return;
	consent_add_newcomers(a->consent, m, model_group(m, a->on.group_id));
	consent_observe(a->consent, m, a->on.group_id);
}

bool action_obstacle_is(const struct action *a, const struct model *m, struct consent_answer answer,
			uint32_t node_id)
{
	return answer.verdict != CONSENT_GIVEN &&
	       answer.server == consent_find(a->consent, m, node_id);
}

bool action_node_is_unchanged(const struct action *a, const struct model *m, uint32_t node_id)
{
	size_t server = consent_find(a->consent, m, node_id);

	return server != CONSENT_NONE && a->consent->servers[server].is_current &&
	       consent_is_unchanged(a->consent, server);
}

void action_skip(struct action *a, struct consent_answer answer, int64_t now_ms)
{
	char obstacle[CONSENT_TEXT_BYTES];

	if (answer.server != CONSENT_NONE)
		a->consent->servers[answer.server].skipped = answer.verdict;
	action_step(a, now_ms, "skipped: %s", consent_text(a->consent, answer, obstacle));
}

struct consent_answer action_skipped(const struct action *a, const struct model *m,
				     uint32_t node_id)
{
	size_t server = a->consent ? consent_find(a->consent, m, node_id) : CONSENT_NONE;

	if (server == CONSENT_NONE)
		return (struct consent_answer){CONSENT_GIVEN, CONSENT_NONE};
	return (struct consent_answer){a->consent->servers[server].skipped, server};
}

void action_note_demotion(struct action *a, const struct model *m, uint32_t node_id, int64_t now_ms)
{
	size_t server = consent_find(a->consent, m, node_id);

	if (server != CONSENT_NONE)
		a->consent->servers[server].replica_ms = now_ms;
}

void action_adopt_master(struct action *a, const struct model *m, uint32_t node_id)
{
	a->consent->new_master = consent_find(a->consent, m, node_id);
}

/* --- commands --------------------------------------------------------------------------------- */

enum named_master { NAMES_NONE, NAMES_RECEIVER, NAMES_ADDRESS, NAMES_CANDIDATE, NAMES_SHARD };

/*
 * The first match counts. Other commands need no consent: they change nothing, or undo what redoubt
 * has done. SENTINEL FAILOVER names no server, so a switchover checks its replicas itself.
 */
static const struct guarded_command {
	const char *pattern;
	enum role_change change;
	enum named_master master;
} guarded_commands[] = {
    {"REPLICAOF NO ONE", CHANGE_PROMOTE, NAMES_RECEIVER},
    {"REPLICAOF * 0", CHANGE_STEP_DOWN, NAMES_NONE},
    {"REPLICAOF *", CHANGE_FOLLOW, NAMES_ADDRESS},
    {"FAILOVER ABORT", CHANGE_NO_ROLE, NAMES_NONE}, /* the master only keeps its role */
    {"FAILOVER *", CHANGE_STEP_DOWN, NAMES_CANDIDATE},
    {"CLUSTER FAILOVER*", CHANGE_PROMOTE, NAMES_RECEIVER},
    {"CLUSTER REPLICATE *", CHANGE_STEP_DOWN, NAMES_SHARD},
    {"PUBLISH " HELLO_CHANNEL " *,*", CHANGE_ANNOUNCE, NAMES_CANDIDATE},
    {"CLUSTER MEET *", CHANGE_NO_ROLE, NAMES_NONE},
    {"SENTINEL FAILOVER *", CHANGE_NO_ROLE, NAMES_NONE},
    {"SENTINEL RESET *", CHANGE_NO_ROLE, NAMES_NONE},
    {"CLIENT PAUSE *", CHANGE_NO_ROLE, NAMES_NONE},
    {"CLIENT KILL TYPE *", CHANGE_NO_ROLE, NAMES_NONE},
    {"CONFIG REWRITE", CHANGE_NO_ROLE, NAMES_NONE},
};

static const struct guarded_command *guard_of(const struct action_command *command)
{
	char words[SENTENCE_BYTES];

	action_words(command->argc, command->argv, words, sizeof(words));
	for (size_t i = 0; i < sizeof(guarded_commands) / sizeof(guarded_commands[0]); i++)
		if (fnmatch(guarded_commands[i].pattern, words, 0) == 0)
			return &guarded_commands[i];
	return NULL;
}

/* Returns an id that no node has if the address is unknown. */
static uint32_t addressed_id(const struct action *a, const struct model *m,
			     const struct action_command *command)
{
	const struct node *n = NULL;
	struct endpoint addr;
	int64_t port;

	if (number_parse(command->argv[2], strlen(command->argv[2]), 1, UINT16_MAX, &port) &&
	    endpoint_set(&addr, command->argv[1], strlen(command->argv[1]), (uint16_t)port))
		n = model_find_node(m, a->on.deployment_id, &addr);
	return n ? n->id : UINT32_MAX;
}

static uint32_t named_id(const struct action *a, const struct model *m,
			 const struct guarded_command *guard, const struct action_command *command)
{
	switch (guard->master) {
	case NAMES_RECEIVER:
		return command->node_id;
	case NAMES_ADDRESS:
		return addressed_id(a, m, command);
	case NAMES_CANDIDATE:
		return a->candidate_id;
	case NAMES_SHARD:
		/* The cluster finds it by its node id, so redoubt needs no access to it. */
		return node_is_hidden(model_node(m, a->master_id)) ? 0 : a->master_id;
	default:
		return 0;
	}
}

struct consent_answer action_may_change(const struct action *a, const struct model *m,
					enum role_change change, uint32_t receiver_id,
					uint32_t master_id)
{
	size_t receiver = consent_find(a->consent, m, receiver_id);
	size_t master = consent_find(a->consent, m, master_id);

	if ((receiver_id != 0 && receiver == CONSENT_NONE) ||
	    (master_id != 0 && master == CONSENT_NONE))
		return (struct consent_answer){CONSENT_STRANGER, CONSENT_NONE};
	return consent_check(a->consent, change, receiver, master);
}

struct consent_answer action_may_send(const struct action *a, const struct model *m,
				      const struct action_command *command)
{
	const struct guarded_command *guard = guard_of(command);

	if (!guard || (!a->consent && guard->change == CHANGE_NO_ROLE))
		return (struct consent_answer){CONSENT_GIVEN, CONSENT_NONE};
	if (!a->consent || command->node_id == 0)
		return (struct consent_answer){CONSENT_STRANGER, CONSENT_NONE};
	struct consent_answer skipped = action_skipped(a, m, command->node_id);

	if (consent_is_refusal(skipped))
		return skipped;
	return action_may_change(a, m, guard->change, command->node_id,
				 named_id(a, m, guard, command));
}

static void note_sent(struct action *a, const struct model *m, const struct guarded_command *guard,
		      const struct action_command *command)
{
	struct consent_server *receiver =
	    &a->consent->servers[consent_find(a->consent, m, command->node_id)];

	receiver->may_be_promoted |= guard->change == CHANGE_PROMOTE;
	receiver->was_pointed |=
	    guard->change == CHANGE_FOLLOW || strcmp(command->argv[0], "FAILOVER") == 0;
	if (guard->change == CHANGE_FOLLOW || guard->change == CHANGE_ANNOUNCE)
		action_adopt_master(a, m, named_id(a, m, guard, command));
}

bool action_admit(struct action *a, const struct model *m, const struct action_command *command,
		  size_t index, int64_t now_ms)
{
	const struct guarded_command *guard = guard_of(command);
	struct consent_answer answer = action_may_send(a, m, command);
	char obstacle[CONSENT_TEXT_BYTES];

	if (answer.verdict == CONSENT_GIVEN) {
		if (guard && a->consent)
			note_sent(a, m, guard, command);
		return true;
	}
	consent_text(a->consent, answer, obstacle);
	if (!consent_is_refusal(answer)) {
		action_replied(a, m, index, a->by_commands ? ANSWER_LOST : ANSWER_REFUSED, obstacle,
			       now_ms);
		return false;
	}
	if (a->consent && (guard->change == CHANGE_FOLLOW || guard->change == CHANGE_ANNOUNCE)) {
		if (!action_obstacle_is(a, m, answer, command->node_id)) {
			withdrawal_begin(a, answer, now_ms);
			return false;
		}
		action_skip(a, answer, now_ms);
	}
	action_replied(a, m, index, ANSWER_REFUSED, obstacle, now_ms);
	return false;
}
