#include "actions/switchover/cluster_switchover.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions/action/acl_probe.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "model/clients/client_list.h"
#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/steps.h"
#include "analysis/state/server_state.h"

/* With more clients than this, CLIENT LIST is not sent: it costs the master 4 us per client. */
#define LISTED_CLIENTS_MAX   CLIENT_LIST_ENTRIES_MAX
#define CLOSED_CLIENTS_MAX   1000
#define RELISTED_CLIENTS_MAX 2500 /* with more clients, SHARD_LIST_AGAIN is skipped */

enum cluster_switchover_step {
	SHARD_LIST,
	SHARD_CLOSE,
	SHARD_LIST_AGAIN,
	SHARD_CLOSE_REST,
	SHARD_FAILOVER,
	SHARD_DEMOTION,
	SHARD_UNPAUSE,
	SHARD_ABORT, /* the rollback runs (rollback.h) */
	SHARD_END
};

/* Client connections to close, with one CLIENT KILL each. */
struct clients_to_close {
	int64_t ids[CLOSED_CLIENTS_MAX];
	size_t count, sent;
	size_t left_out; /* clients that did not fit into `ids` */
};

struct cluster_switchover {
	struct steps run;
	size_t first;            /* index of the step's first command; earlier replies are stale */
	size_t sent, unanswered; /* commands of this step */
	size_t attempts;
	bool lists_again;
	bool pauses_writes; /* writes are paused, and blocked clients disconnected first */
	bool demoted;       /* the old master reports that it is a replica */
	struct clients_to_close blocked, subscribers;
	size_t permitted; /* number of permission tests that the master has passed */
	char missing_permission[PERMISSION_BYTES];
	bool refused; /* the replica refused CLUSTER FAILOVER */
};

#define PAUSE_BASE_MS     80
#define PAUSE_ROUND_TRIPS 3

#define PAUSE_MS          1000
#define ATTEMPTS_MAX      3  /* the first attempt, plus retries after an expired pause */
#define PENDING_KILLS_MAX 64 /* below a connection's limit of pending commands */
/* Added to the server's failover timeout, which is checked every 0.1 s. */
#define TIMEOUT_MARGIN_MS 1000

/* --- preconditions and dialog ----------------------------------------------------------------- */

/* True if the server redirects blocked clients to the new master by itself. */
static bool cluster_switchover_redirects(const struct node *master)
{
	return master->info.valkey && node_version_from(master, 9, 0);
}

/*
 * True if CLIENT UNPAUSE resets the pause deadline. Before 6.2.6 the server keeps the old deadline,
 * which can prolong the next pause.
 */
static bool has_reliable_unpause(const struct node *master)
{
	const char *patch = strrchr(master->info.version, '.');

	return node_version_from(master, 7, 0) ||
	       (node_version_from(master, 6, 2) && patch && strtol(patch + 1, NULL, 10) >= 6);
}

/*
 * Returns the master if redoubt can pause and disconnect its clients. Otherwise returns NULL, and
 * may set *why to a reason for the dialog.
 */
static const struct node *eligible_master(const struct action *a, const struct model *m,
					  const char **why)
{
	const struct node *master = model_node(m, a->master_id);

	*why = NULL;
	if (!master || !a->switchover || (!node_answers(master) && !failover_awaits_master(a, m)))
		return NULL;
	if (!has_reliable_unpause(master))
		*why = "Redis before 6.2.6 may not end a pause of writes";
	else if (master->info.connected_clients > LISTED_CLIENTS_MAX)
		*why = "there are too many clients to look for them";
	return *why ? NULL : master;
}

/* --- permissions ------------------------------------------------------------------------------ */

bool cluster_switchover_permission_check(const struct action *a, const struct model *m,
					 size_t checks_sent, struct action_command *out)
{
	static const enum acl_probe probes[] = {ACL_PROBE_CLIENT_LIST, ACL_PROBE_CLIENT_KILL,
						ACL_PROBE_CLIENT_PAUSE};
	const char *why;
	const struct node *master = eligible_master(a, m, &why);

	if (!master || a->switchover->cluster->missing_permission[0] != '\0' ||
	    checks_sent >= (cluster_switchover_redirects(master) ? 2 : 3))
		return false;
	return acl_probe_command(probes[checks_sent], master->id, out);
}

static bool cluster_switchover_permission_replied(struct action *a,
						  const struct action_reply *reply)
{
	bool is_client_check = a->may.node_id == a->master_id &&
			       strncmp(a->may.command, "CLIENT ", strlen("CLIENT ")) == 0;
	bool asks_for_links = strcmp(a->may.command, "CLIENT LIST TYPE replica") == 0;

	if (!is_client_check || asks_for_links)
		return false;
	if (reply->answer != ANSWER_REFUSED)
		return true;
	if (action_reply_denies_command(reply))
		permission_name(a->may.command, reply->text,
				a->switchover->cluster->missing_permission);
	else
		a->switchover->cluster->permitted++;
	return true;
}

/* --- confirmation dialog ---------------------------------------------------------------------- */

static void describe_commands(struct action *a, const struct node *master)
{
	char addr[ENDPOINT_TEXT_BYTES], blocked[UNITS_BYTES];

	endpoint_format(&master->addr, addr);
	if (cluster_switchover_redirects(master)) {
		sheet_line_add(&a->sheet, HEALTH_OK, "before it", "%s  CLIENT LIST", addr);
		sheet_line_add(&a->sheet, HEALTH_OK, "after it",
			       "%s  CLIENT KILL ID of each client with SSUBSCRIBE, so that it "
			       "subscribes again",
			       addr);
		return;
	}
	sheet_line_add(&a->sheet, HEALTH_OK, "before it",
		       "%s  CLIENT LIST, CLIENT PAUSE 1000 WRITE, and CLIENT KILL ID of each "
		       "blocked client (%s now), so that it retries on the new master",
		       addr, units_count(master->info.blocked_clients, blocked));
	sheet_line_add(&a->sheet, HEALTH_OK, "after it",
		       "%s  CLIENT UNPAUSE, and CLIENT KILL ID of each client with SSUBSCRIBE",
		       addr);
}

/* Describes the errors that clients get if only CLUSTER FAILOVER is sent, and the reason. */
static void describe_client_errors(struct action *a, const struct node *master, const char *why)
{
	bool redirects = cluster_switchover_redirects(master);
	enum health health =
	    redirects || master->info.blocked_clients == 0 ? HEALTH_OK : HEALTH_WARNING;

	sheet_line_add(&a->sheet, health, "clients", "%s",
		       redirects
			   ? "some libraries hear nothing more after SSUBSCRIBE"
			   : "a blocked client (BLPOP, XREADGROUP, WAIT) gets the error UNBLOCKED, "
			     "which some libraries never recover from");
	sheet_line_add(&a->sheet, health, "", "%s", why);
}

/* Shows the expected write pause, including the time to find and disconnect blocked clients. */
static void describe_pause(struct action *a, const struct model *m, const struct group *g,
			   const struct node *master)
{
	bool pauses = a->switchover->cluster->missing_permission[0] == '\0' &&
		      !cluster_switchover_redirects(master);
	int round_trips = !pauses ? 0 : PAUSE_ROUND_TRIPS + (master->info.blocked_clients > 0);

	a->failover.effect.pause_ms = steps_predict_pause_ms(m, g, PAUSE_BASE_MS, round_trips);
	sheet_subject_add(&a->sheet, HEALTH_OK, ABOUT_WRITES, "wait %.1f s",
			  (double)a->failover.effect.pause_ms / 1000.);
}

void cluster_switchover_describe(struct action *a, const struct model *m, const struct group *g)
{
	const char *why;
	const struct node *master = eligible_master(a, m, &why);
	char text[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	if (!a->switchover)
		return;
	a->switchover->has_steps = master && a->switchover->cluster->permitted >=
						 (cluster_switchover_redirects(master) ? 2 : 3);
	if (master)
		describe_pause(a, m, g, master);
	if (a->switchover->has_steps) {
		size_t first = a->sheet.line_count;

		describe_commands(a, master);
		sheet_mark_commands(&a->sheet, first, SHEET_EXTRA_COMMAND);
	} else if (master && a->switchover->cluster->missing_permission[0] != '\0') {
		text_format(
		    text, sizeof(text),
		    "the user lacks %s at %s; to avoid it, allow " CLUSTER_SWITCHOVER_PERMISSIONS,
		    a->switchover->cluster->missing_permission,
		    endpoint_format(&master->addr, addr));
		describe_client_errors(a, master, text);
	} else if (why) {
		snprintf(text, sizeof(text), "redoubt cannot prevent this error: %s", why);
		describe_client_errors(a, model_node(m, g->master_id), text);
	}
}

/* --- result dialog ---------------------------------------------------------------------------- */

static void describe_closed(struct action *a, const struct clients_to_close *c, const char *clients,
			    const char *consequence)
{
	if (c->sent > 0)
		sheet_line_add(&a->sheet, HEALTH_OK, "clients",
			       "%zu %s disconnected, so that they retry on the new master", c->sent,
			       clients);
	if (c->left_out > 0)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "", "%zu more %s", c->left_out,
			       consequence);
}

void cluster_switchover_describe_result(struct action *a)
{
	const struct cluster_switchover *v = a->switchover ? a->switchover->cluster : NULL;

	if (!v)
		return;
	describe_closed(a, &v->blocked, "blocked ones", "got the error UNBLOCKED");
	describe_closed(a, &v->subscribers, "with SSUBSCRIBE", "may hear nothing more");
}

/* --- steps ------------------------------------------------------------------------------------ */

static void enter(struct action *a, enum cluster_switchover_step step, int64_t now_ms)
{
	struct cluster_switchover *v = a->switchover->cluster;

	steps_enter(&v->run, (int)step, now_ms);
	v->first = a->command_count;
	v->sent = v->unanswered = 0;
}

static void start_attempt(struct action *a, int64_t now_ms)
{
	struct cluster_switchover *v = a->switchover->cluster;

	v->attempts++;
	v->run.paused_ms = 0;
	v->blocked.count = v->blocked.sent = v->blocked.left_out = 0;
	v->subscribers.count = v->subscribers.sent = v->subscribers.left_out = 0;
	enter(a, SHARD_LIST, now_ms);
}

static void begin(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *old = failover_old_master(a, m, a->on.deployment_id);
	struct cluster_switchover *v = a->switchover->cluster;

	v->pauses_writes = old && !cluster_switchover_redirects(old);
	steps_init(&v->run, old, PAUSE_MS);
	start_attempt(a, now_ms);
}

static void finish(struct action *a, int64_t now_ms)
{
	struct cluster_switchover *v = a->switchover->cluster;
	char note[ROLLBACK_NOTE_BYTES];

	enter(a, SHARD_END, now_ms);
	if (v->run.why[0] != '\0')
		action_end(a, v->refused ? ACTION_REFUSED : ACTION_FAILED, "%s%s", v->run.why,
			   rollback_pause_note(a, note));
}

/* True if the old master has reported the replica role after since_ms. */
static bool stepped_down(const struct node *old, int64_t since_ms)
{
	return (old->role_fast_at_ms > since_ms && old->role_fast.role == ROLE_REPLICA) ||
	       (old->info_at_ms > since_ms && server_last_role(old) == ROLE_REPLICA);
}

/* Waits until the old master is a replica. Ending the pause earlier would lose writes. */
static void wait_for_master(struct action *a, const struct model *m, int64_t now_ms)
{
	struct cluster_switchover *v = a->switchover->cluster;
	const struct node *new = failover_bound_node(m, a->on.deployment_id, &a->candidate);
	const struct node *old = failover_old_master(a, m, a->on.deployment_id);
	int64_t limit_ms =
	    failover_hand_over_ms(m, a->candidate_id, a->master_id) + TIMEOUT_MARGIN_MS;
	bool promoted = failover_says_master_since(new, a->sent_ms);
	/* The timeout applies only after a reply: a silent replica may still start the failover. */
	bool gave_up = !promoted && a->replied_ms != 0 && now_ms - a->replied_ms > limit_ms;

	v->demoted = old && stepped_down(old, v->run.since_ms);
	if (v->demoted)
		client_impact_disconnected(a, now_ms);
	if (v->demoted || gave_up)
		enter(a, SHARD_UNPAUSE, now_ms);
	else if ((promoted && (!old || !node_is_connected(old))) ||
		 now_ms - a->sent_ms >= a->deadline_ms)
		finish(a, now_ms);
}

/* --- commands --------------------------------------------------------------------------------- */

/*
 * Counts a sent command. steps_record_command is not used, because a step here can send thousands
 * of commands.
 */
static bool count_sent(struct action *a)
{
	struct cluster_switchover *v = a->switchover->cluster;

	v->sent++;
	v->unanswered++;
	a->command_count++;
	return true;
}

static bool close_next(struct action *a, uint32_t node_id, struct clients_to_close *c,
		       struct action_command *out)
{
	const struct cluster_switchover *v = a->switchover->cluster;
	char id[24];

	if (c->sent == c->count || v->unanswered >= PENDING_KILLS_MAX)
		return false;
	snprintf(id, sizeof(id), "%" PRId64, c->ids[c->sent++]);
	ACTION_COMMAND(out, node_id, "CLIENT", "KILL", "ID", id);
	return count_sent(a);
}

static bool list_clients(struct action *a, uint32_t node_id, struct action_command *out)
{
	ACTION_COMMAND(out, node_id, "CLIENT", "LIST");
	out->lists_clients = true;
	return count_sent(a);
}

/*
 * Sends CLIENT LIST and CLIENT PAUSE in one write, so that no listed client is blocked by the
 * pause.
 */
static bool next_list_or_pause(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct cluster_switchover *v = a->switchover->cluster;

	if (v->sent == 0)
		return list_clients(a, v->run.old_id, out);
	if (v->sent > 1 || !v->pauses_writes)
		return false;
	steps_pause_command(&v->run, out);
	v->run.renewed_ms = now_ms;
	return count_sent(a);
}

/*
 * Writes CLUSTER FAILOVER to *out. Returns false if it was already sent, the switchover was
 * aborted, or the clients must be listed again.
 */
static bool next_failover(struct action *a, const struct model *m, int64_t now_ms,
			  struct action_command *out)
{
	struct cluster_switchover *v = a->switchover->cluster;
	const struct node *old = failover_old_master(a, m, a->on.deployment_id);
	const struct node *new = failover_bound_node(m, a->on.deployment_id, &a->candidate);

	if (v->sent > 0)
		return false;
	if (!new || (old && node_says_replica(old))) {
		switchover_abort(a, now_ms,
				 new ? "not sent: another failover happened meanwhile"
				     : "not sent: the replica is gone");
		return false;
	}
	/* The pause has expired, so disconnected clients may be blocked again: start over. */
	if (v->run.paused_ms != 0 && now_ms >= v->run.held_until_ms && v->attempts < ATTEMPTS_MAX) {
		start_attempt(a, now_ms);
		return false;
	}
	/* CLUSTER FAILOVER makes the master pause writes, even without CLIENT PAUSE. */
	if (old) {
		client_impact_begin(a, m, old, v->run.paused_ms != 0 ? v->run.paused_ms : now_ms,
				    true);
		client_impact_promoted(a, new->id, false);
	}
	ACTION_COMMAND(out, new->id, "CLUSTER", "FAILOVER");
	return count_sent(a);
}

static bool next_unpause(struct action *a, uint32_t node_id, struct action_command *out)
{
	struct cluster_switchover *v = a->switchover->cluster;

	if (v->demoted && v->subscribers.sent < v->subscribers.count)
		return close_next(a, node_id, &v->subscribers, out);
	if (v->run.paused_ms == 0)
		return false;
	v->run.paused_ms = 0;
	ACTION_COMMAND(out, node_id, "CLIENT", "UNPAUSE");
	return count_sent(a);
}

static bool step_next(struct action *a, const struct model *m, int64_t now_ms,
		      struct action_command *out)
{
	struct cluster_switchover *v = a->switchover->cluster;
	const struct node *old = failover_old_master(a, m, a->on.deployment_id);
	uint32_t old_id = v->run.old_id = old ? old->id : 0;

	switch (v->run.step) {
	case SHARD_LIST:
		return next_list_or_pause(a, now_ms, out);
	case SHARD_LIST_AGAIN:
		return v->lists_again && v->sent == 0 && list_clients(a, old_id, out);
	case SHARD_CLOSE:
	case SHARD_CLOSE_REST:
		return close_next(a, old_id, &v->blocked, out);
	case SHARD_FAILOVER:
		return next_failover(a, m, now_ms, out);
	case SHARD_ABORT:
		return rollback_next(a, now_ms, out);
	case SHARD_UNPAUSE:
		return next_unpause(a, old_id, out);
	default:
		return false;
	}
}

static bool cluster_switchover_next(struct action *a, const struct model *m, int64_t now_ms,
				    struct action_command *out)
{
	struct cluster_switchover *v = a->switchover->cluster;

	if (v->attempts == 0)
		begin(a, m, now_ms);
	if (v->run.step == SHARD_DEMOTION)
		wait_for_master(a, m, now_ms);
	for (;;) {
		int before = v->run.step;

		if (step_next(a, m, now_ms, out))
			return true;
		if (v->run.step != before)
			continue;
		if (v->unanswered > 0 || v->run.step == SHARD_DEMOTION ||
		    v->run.step >= SHARD_ABORT)
			return false;
		if (v->run.step == SHARD_UNPAUSE)
			finish(a, now_ms);
		else
			enter(a, v->run.step + 1, now_ms);
	}
}

static bool can_cancel(const struct action *a)
{
	const struct cluster_switchover *v = a->switchover->cluster;

	return v->run.step < SHARD_FAILOVER || (v->run.step == SHARD_FAILOVER && v->sent == 0);
}

/* Aborts the switchover unless CLUSTER FAILOVER was already sent. Returns true if steps remain. */
static bool cluster_switchover_stop(struct action *a, int64_t now_ms)
{
	if (can_cancel(a))
		switchover_abort(a, now_ms,
				 "nothing was changed: stopped before the replica got the command");
	return !action_is_over(a) && !cluster_switchover_is_done(a);
}

static void record_progress(const struct action *a, struct journal *j)
{
	const struct cluster_switchover *v = a->switchover->cluster;

	j->progress.roles |=
	    a->switchover->has_steps ? v->run.step == SHARD_FAILOVER && v->sent > 0 : !a->suspended;
}

static int64_t waited_ms(const struct action *a)
{
	int64_t ms;

	client_impact_wait_ms(a, &ms);
	return ms;
}

bool cluster_switchover_is_done(const struct action *a)
{
	return !a->by_commands || a->switchover->steps->step == SHARD_END;
}

/* --- replies ---------------------------------------------------------------------------------- */

static void add_client(struct clients_to_close *c, int64_t id)
{
	if (c->count < CLOSED_CLIENTS_MAX)
		c->ids[c->count++] = id;
	else
		c->left_out++;
}

/* True for a client in WAIT or WAITAOF. */
static bool is_in_wait(const struct client_entry *c)
{
	return c->wait == CLIENT_BLOCKED_BY_COMMAND && strncmp(c->command, "wait", 4) == 0;
}

static bool is_reply_to_step(const struct action *a, size_t index,
			     enum cluster_switchover_step step)
{
	const struct cluster_switchover *v = a->switchover->cluster;

	return v->run.step == (int)step && index >= v->first;
}

/*
 * Collects the clients to disconnect from the list taken before the pause. Later lists do not
 * distinguish blocked clients from paused ones.
 */
static void handle_first_list(struct cluster_switchover *v, const struct client_list_reply *list)
{
	for (size_t i = 0; i < list->count; i++) {
		const struct client_entry *c = &list->clients[i];

		if (c->wait == CLIENT_BLOCKED_BY_COMMAND && v->pauses_writes && !is_in_wait(c))
			add_client(&v->blocked, c->id);
		else if (c->shard_channels > 0)
			add_client(&v->subscribers, c->id);
	}
	v->lists_again = v->pauses_writes && list->count <= RELISTED_CLIENTS_MAX;
}

static void cluster_switchover_listed(struct action *a, size_t index,
				      const struct client_list_reply *list)
{
	struct cluster_switchover *v = a->switchover->cluster;

	if (is_reply_to_step(a, index, SHARD_LIST)) {
		v->unanswered--;
		handle_first_list(v, list);
	} else if (is_reply_to_step(a, index, SHARD_LIST_AGAIN)) {
		v->unanswered--;
		for (size_t i = 0; i < list->count; i++)
			if (is_in_wait(&list->clients[i]))
				add_client(&v->blocked, list->clients[i].id);
	}
}

static void handle_failover_reply(struct action *a, const struct action_reply *reply,
				  int64_t now_ms)
{
	struct cluster_switchover *v = a->switchover->cluster;
	char lacks[200];

	if (reply->answer == ANSWER_REFUSED) {
		if (reply->error == ERROR_NOPERM)
			permission_format(lacks, sizeof(lacks), a->sheet.command, reply->text);
		v->refused = true;
		switchover_abort(a, now_ms, "refused: %s",
				 reply->error == ERROR_NOPERM ? lacks : reply->text);
		return;
	}
	enter(a, SHARD_DEMOTION, now_ms);
	if (reply->answer == ANSWER_OK) {
		a->replied_ms = now_ms;
		action_accepted(a, reply->text);
	}
}

static void cluster_switchover_replied(struct action *a, const struct model *m, size_t index,
				       const struct action_reply *reply, int64_t now_ms)
{
	struct cluster_switchover *v = a->switchover->cluster;

	(void)m;
	if (rollback_replied(a, index, reply->answer, now_ms))
		return;
	if (is_reply_to_step(a, index, SHARD_FAILOVER)) {
		v->unanswered--;
		handle_failover_reply(a, reply, now_ms);
		return;
	}
	/* The CLIENT commands are optional, so their errors do not fail the action. */
	a->refused = ERROR_NONE;
	if (index < v->first)
		return;
	v->unanswered--;
	if (v->run.step != SHARD_LIST || index == v->first)
		return;
	steps_pause_replied(&v->run, true, reply->answer, now_ms);
	/* Without a pause a disconnected client would block again at once. */
	if (reply->answer != ANSWER_OK)
		v->blocked.count = v->lists_again = 0;
}

static const struct switchover_ops cluster_switchover_ops = {
    .next = cluster_switchover_next,
    .replied = cluster_switchover_replied,
    .stop = cluster_switchover_stop,
    .can_cancel = can_cancel,
    .rollback_step = SHARD_ABORT,
    .rolled_back = finish,
    .progress = record_progress,
    .waited_ms = waited_ms,
    .probe_replied = cluster_switchover_permission_replied,
    .listed = cluster_switchover_listed,
};

void cluster_switchover_plan(struct action *a)
{
	struct cluster_switchover *v = mem_alloc(sizeof(*v));

	switchover_new(a, &cluster_switchover_ops, &v->run)->cluster = v;
	a->switchover->has_steps = false; /* until the permissions are known */
}
