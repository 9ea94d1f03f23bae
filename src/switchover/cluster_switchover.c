#include "config.h"

#include "switchover/cluster_switchover.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "failover/failover.h"
#include "switchover/client_impact.h"
#include "switchover/cluster_switchover_private.h"

#define PAUSE_MS       1000
#define LOOKS_MAX      3    /* the first one, and one after each pause that ran out */
#define CLOSED_AT_ONCE 64   /* commands without an answer; a connection takes a few more */
#define GIVEN_UP_MS    1000 /* added to the server's own limit, which it checks every 0.1 s */

/* --- steps ------------------------------------------------------------------------------------ */

static void enter(struct action *a, enum cluster_switchover_step step, int64_t now_ms)
{
	struct cluster_switchover *v = a->plan;

	steps_enter(&v->run, (int)step, now_ms);
	v->first = a->command_count;
	v->sent = v->unanswered = 0;
}

static void look(struct action *a, int64_t now_ms)
{
	struct cluster_switchover *v = a->plan;

	v->looks++;
	v->run.paused_ms = 0;
	v->blocked.count = v->blocked.sent = v->blocked.left_out = 0;
	v->listeners.count = v->listeners.sent = v->listeners.left_out = 0;
	enter(a, MOVE_LOOK, now_ms);
}

/* Lets writes go on before the action ends. */
static void go_back(struct action *a, int64_t now_ms)
{
	enter(a, MOVE_RELEASE, now_ms);
}

static void begin(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *old = failover_old_master(a, m, a->on.deployment_id);
	struct cluster_switchover *v = mem_alloc(sizeof(*v));

	*v = (struct cluster_switchover){.holds = old && !cluster_switchover_redirects(old)};
	steps_init(&v->run, old, PAUSE_MS, go_back);
	a->plan = v;
	look(a, now_ms);
}

static void finish(struct action *a, int64_t now_ms)
{
	struct cluster_switchover *v = a->plan;

	enter(a, MOVE_END, now_ms);
	if (v->run.why[0] != '\0')
		action_end(a, v->refused ? ACTION_REFUSED : ACTION_FAILED, "%s", v->run.why);
}

/* True if the old master has said since then that it is a replica. */
static bool stepped_down(const struct node *old, int64_t since_ms)
{
	return (old->role_fast_at_ms > since_ms && old->role_fast.role == ROLE_REPLICA) ||
	       (old->info_at_ms > since_ms && old->info.role == ROLE_REPLICA);
}

/* Waits until the old master has become a replica: before that it would take writes that are lost. */
static void wait_for_master(struct action *a, const struct model *m, int64_t now_ms)
{
	struct cluster_switchover *v = a->plan;
	const struct node *new = failover_bound_node(m, a->on.deployment_id, &a->candidate);
	const struct node *old = failover_old_master(a, m, a->on.deployment_id);
	int64_t limit_ms =
	    failover_hand_over_ms(m, a->candidate_id, a->old_master_id) + GIVEN_UP_MS;
	bool promoted = failover_says_master_since(new, a->sent_ms);
	/* A replica that did not answer may still begin the failover, so it is not given up. */
	bool gave_up = !promoted && a->replied_ms != 0 && now_ms - a->replied_ms > limit_ms;

	v->moved = old && stepped_down(old, v->run.since_ms);
	if (v->moved)
		client_impact_disconnected(a, now_ms);
	if (v->moved || gave_up)
		enter(a, MOVE_RELEASE, now_ms);
	else if ((promoted && (!old || old->link.state != LINK_UP)) ||
		 now_ms - a->sent_ms >= a->deadline_ms)
		finish(a, now_ms);
}

/* --- commands --------------------------------------------------------------------------------- */

/* Counts the command that was just written. Unlike the steps of other moves, one step here may have thousands. */
static bool count_sent(struct action *a)
{
	struct cluster_switchover *v = a->plan;

	v->sent++;
	v->unanswered++;
	a->command_count++;
	return true;
}

static bool close_next(struct action *a, uint32_t node_id, struct clients_to_close *c,
		       struct action_command *out)
{
	const struct cluster_switchover *v = a->plan;
	char id[24];

	if (c->sent == c->count || v->unanswered >= CLOSED_AT_ONCE)
		return false;
	snprintf(id, sizeof(id), "%" PRId64, c->ids[c->sent++]);
	STEPS_COMMAND(out, node_id, "CLIENT", "KILL", "ID", id);
	return count_sent(a);
}

static bool list_clients(struct action *a, uint32_t node_id, struct action_command *out)
{
	STEPS_COMMAND(out, node_id, "CLIENT", "LIST");
	out->lists_clients = true;
	return count_sent(a);
}

/* Sends CLIENT LIST and CLIENT PAUSE in one write, so that the list shows no client that the pause holds. */
static bool look_next(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct cluster_switchover *v = a->plan;

	if (v->sent == 0)
		return list_clients(a, v->run.old_id, out);
	if (v->sent > 1 || !v->holds)
		return false;
	steps_pause_command(&v->run, out);
	v->run.renewed_ms = now_ms;
	return count_sent(a);
}

/* Hands out CLUSTER FAILOVER. False: it was sent already, the move was given up, or the clients have to be looked at
 * again. */
static bool hand_over(struct action *a, const struct model *m, int64_t now_ms,
		      struct action_command *out)
{
	struct cluster_switchover *v = a->plan;
	const struct node *old = failover_old_master(a, m, a->on.deployment_id);
	const struct node *new = failover_bound_node(m, a->on.deployment_id, &a->candidate);

	if (v->sent > 0)
		return false;
	if (!new || (old && node_says_replica(old))) {
		steps_abort(a, now_ms,
			    new ? "not sent: somebody else has moved it meanwhile"
				: "not sent: the replica is gone");
		return false;
	}
	/* redoubt was too slow: the pause ran out, and clients that were disconnected are blocked again. */
	if (v->run.paused_ms != 0 && now_ms >= v->run.held_until_ms && v->looks < LOOKS_MAX) {
		look(a, now_ms);
		return false;
	}
	/* The master holds writes by itself from this command on. */
	if (old) {
		client_impact_begin(a, old, v->run.paused_ms != 0 ? v->run.paused_ms : now_ms,
				    true);
		client_impact_promoted(a, new->id, false);
	}
	STEPS_COMMAND(out, new->id, "CLUSTER", "FAILOVER");
	return count_sent(a);
}

static bool release_next(struct action *a, uint32_t node_id, struct action_command *out)
{
	struct cluster_switchover *v = a->plan;

	if (v->moved && v->listeners.sent < v->listeners.count)
		return close_next(a, node_id, &v->listeners, out);
	if (v->run.paused_ms == 0)
		return false;
	v->run.paused_ms = 0;
	STEPS_COMMAND(out, node_id, "CLIENT", "UNPAUSE");
	return count_sent(a);
}

static bool step_next(struct action *a, const struct model *m, int64_t now_ms,
		      struct action_command *out)
{
	struct cluster_switchover *v = a->plan;
	const struct node *old = failover_old_master(a, m, a->on.deployment_id);
	uint32_t old_id = v->run.old_id = old ? old->id : 0;

	switch (v->run.step) {
	case MOVE_LOOK:
		return look_next(a, now_ms, out);
	case MOVE_LOOK_AGAIN:
		return v->looks_again && v->sent == 0 && list_clients(a, old_id, out);
	case MOVE_CLOSE:
	case MOVE_CLOSE_REST:
		return close_next(a, old_id, &v->blocked, out);
	case MOVE_HAND_OVER:
		return hand_over(a, m, now_ms, out);
	case MOVE_RELEASE:
		return release_next(a, old_id, out);
	default:
		return false;
	}
}

bool cluster_switchover_next(struct action *a, const struct model *m, int64_t now_ms,
			     struct action_command *out)
{
	struct cluster_switchover *v;

	if (!a->plan)
		begin(a, m, now_ms);
	v = a->plan;
	if (v->run.step == MOVE_MASTER)
		wait_for_master(a, m, now_ms);
	for (;;) {
		int before = v->run.step;

		if (step_next(a, m, now_ms, out))
			return true;
		if (v->run.step != before)
			continue;
		if (v->unanswered > 0 || v->run.step == MOVE_MASTER || v->run.step == MOVE_END)
			return false;
		if (v->run.step == MOVE_RELEASE)
			finish(a, now_ms);
		else
			enter(a, v->run.step + 1, now_ms);
	}
}

/* Stops the move if the replica was not asked yet; after that it goes on to its end. Returns whether it goes on. */
bool cluster_switchover_stop(struct action *a, int64_t now_ms)
{
	struct cluster_switchover *v = a->plan;

	if (!v || v->run.step < MOVE_HAND_OVER || (v->run.step == MOVE_HAND_OVER && v->sent == 0)) {
		if (v && v->run.paused_ms != 0)
			steps_abort(a, now_ms, "not sent: stopped before the replica was asked");
		else
			action_end(a, ACTION_FAILED,
				   "not sent: stopped before the replica was asked");
	}
	return !action_is_over(a) && !cluster_switchover_is_done(a);
}

bool cluster_switchover_failover_is_pending(const struct action *a)
{
	const struct cluster_switchover *v = a->plan;

	return v && v->run.step == MOVE_HAND_OVER && v->sent > 0;
}

bool cluster_switchover_is_done(const struct action *a)
{
	const struct cluster_switchover *v = a->plan;

	return !a->by_commands || (v && v->run.step == MOVE_END);
}

/* --- answers ---------------------------------------------------------------------------------- */

static void take_client(struct clients_to_close *c, int64_t id)
{
	if (c->count < MOVE_CLOSED_MAX)
		c->ids[c->count++] = id;
	else
		c->left_out++;
}

/* True for a client in WAIT or WAITAOF. */
static bool is_in_wait(const struct client_entry *c)
{
	return c->wait == CLIENT_BLOCKED_BY_COMMAND && strncmp(c->command, "wait", 4) == 0;
}

static bool is_answer_of(const struct action *a, size_t index, enum cluster_switchover_step step)
{
	const struct cluster_switchover *v = a->plan;

	return v && v->run.step == (int)step && index >= v->first;
}

/* CLIENT LIST shows held and blocked clients alike, so the blocked ones are taken from the first look, before any is held. */
static void take_first_look(struct cluster_switchover *v, const struct client_list_reply *census)
{
	for (size_t i = 0; i < census->count; i++) {
		const struct client_entry *c = &census->clients[i];

		if (c->wait == CLIENT_BLOCKED_BY_COMMAND && v->holds && !is_in_wait(c))
			take_client(&v->blocked, c->id);
		else if (c->shard_channels > 0)
			take_client(&v->listeners, c->id);
	}
	v->looks_again = v->holds && census->count <= MOVE_AGAIN_MAX;
}

void cluster_switchover_listed(struct action *a, size_t index,
			       const struct client_list_reply *census)
{
	struct cluster_switchover *v = a->plan;

	if (is_answer_of(a, index, MOVE_LOOK)) {
		v->unanswered--;
		take_first_look(v, census);
	} else if (is_answer_of(a, index, MOVE_LOOK_AGAIN)) {
		v->unanswered--;
		for (size_t i = 0; i < census->count; i++)
			if (is_in_wait(&census->clients[i]))
				take_client(&v->blocked, census->clients[i].id);
	}
}

static void handed_over(struct action *a, enum answer answer, const char *text, int64_t now_ms)
{
	struct cluster_switchover *v = a->plan;
	char lacks[200];

	if (answer == ANSWER_REFUSED) {
		if (a->refused == ERROR_NOPERM)
			permission_format(lacks, sizeof(lacks), a->sheet.command, text);
		v->refused = true;
		steps_abort(a, now_ms, "refused: %s", a->refused == ERROR_NOPERM ? lacks : text);
		return;
	}
	enter(a, MOVE_MASTER, now_ms);
	if (answer == ANSWER_OK) {
		a->replied_ms = now_ms;
		action_go_on(a, ACTION_ACCEPTED, "%s", text);
	}
}

void cluster_switchover_replied(struct action *a, size_t index, enum answer answer,
				const char *text, int64_t now_ms)
{
	struct cluster_switchover *v = a->plan;

	if (is_answer_of(a, index, MOVE_HAND_OVER)) {
		v->unanswered--;
		handed_over(a, answer, text, now_ms);
		return;
	}
	/* The move goes on without the other commands, so their refusal is not the action's. */
	a->refused = ERROR_NONE;
	if (!v || index < v->first)
		return;
	v->unanswered--;
	if (v->run.step != MOVE_LOOK || index == v->first)
		return;
	steps_pause_replied(&v->run, true, answer, now_ms);
	/* Without a pause a disconnected client would block again at once. */
	if (answer != ANSWER_OK)
		v->blocked.count = v->looks_again = 0;
}
