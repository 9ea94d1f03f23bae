/* Finds out why a failover happened: what became of the old master, which command stalled it, or
 * which client started the failover. */
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/failover/failovers_store.h"
#include "model/load/load.h"

/* --- whether the old master crashed, hung, or was cut off ------------------------------------- */

#define UPTIME_ROUNDING_MS 1000
/* A reply this slow indicates a server stall rather than network latency. */
#define STALLED_US 500000

static bool answers_promptly(const struct model *m, const struct node *n)
{
	return node_answers(n) && n->info.loading != 1 && n->link.rtt_us < STALLED_US &&
	       m->now_ms - n->info_at_ms <= m->late_after_ms;
}

/* The kernel accepts connections for a process that hangs, so a failed connection is no sign of a
 * hang. */
static void record_link_state(struct failover_record *f, const struct node *old)
{
	f->old_locked |= old->link.state == LINK_AUTH_ERROR && old->info_at_ms != 0 &&
			 f->step_ms[STEP_ROLE_MASTER] == 0;
	if (old->link.state != LINK_FAILED || old->info_at_ms == 0)
		return;
	f->old_unreachable = true;
	f->old_died |= old->link.cause == LINK_CAUSE_REFUSED;
}

/* True if redoubt saw a stall or a pause that explains why the Sentinels got no reply. */
static bool was_stalled(const struct failover_record *f, const struct node *old)
{
	int64_t flagged_ms = f->step_ms[STEP_SDOWN];

	if (flagged_ms == 0 || f->step_ms[STEP_ODOWN] == 0)
		return false;
	return old->link.resumed_ms >= flagged_ms || old->denials.paused_ms != 0;
}

void failover_fate_begin(const struct model *m, struct failover_record *f, const struct node *old)
{
	const struct group *g = model_group(m, f->group_id);

	f->old_heard = answers_promptly(m, old) && !was_stalled(f, old);
	f->old_was_replica = node_says_replica(old) && old->role_ms < f->step_ms[STEP_SDOWN];
	for (size_t i = 0; f->old_heard && g && i < g->view_count; i++)
		f->old_refused |= group_view_is_refused(&g->views[i]);
	record_link_state(f, old);
}

/* Uses the uptime to determine whether the old master's process survived the failover. Once it is
 * known to have survived, later restarts are ignored. */
static void record_survival(struct failover_record *f, const struct node *old)
{
	int64_t started_ms = old->info_at_ms - old->info.uptime_s * 1000;
	int64_t begin_ms = failover_begin_ms(f);

	if (f->gap_ms != 0 && f->gap_ms < begin_ms)
		begin_ms = f->gap_ms;
	f->old_lived = started_ms < begin_ms - UPTIME_ROUNDING_MS;
	f->old_died = !f->old_lived;
}

void failover_fate_settle(const struct model *m, struct failover_record *f)
{
	const struct node *old = node_get(m, f->old_master_id);
	int64_t promoted_ms = f->step_ms[STEP_ROLE_MASTER];

	if (!old || f->old_lived)
		return;
	record_link_state(f, old);
	/* With a short down-after, a hung master can still look responsive when the failover
	 * begins. Correct that if the next reply is slow or missing. */
	if (old->link.rtt_us >= STALLED_US ||
	    (old->link.state != LINK_UP && old->info_at_ms <= failover_begin_ms(f)))
		f->old_heard = false;
	if (promoted_ms != 0 && old->info_at_ms > promoted_ms && old->info.uptime_s != FACT_UNKNOWN)
		record_survival(f, old);
}

enum old_fate failover_old_fate(const struct failover_record *f)
{
	if (f->cause != CAUSE_CRASH)
		return FATE_NONE;
	if (f->logged_fate != FATE_NONE)
		return f->logged_fate;
	if (f->old_was_replica)
		return FATE_REPLICA;
	if (f->old_locked)
		return FATE_LOCKED;
	if (f->old_refused)
		return FATE_REFUSED;
	if (f->old_heard && f->step_ms[STEP_LOST] == 0)
		return FATE_CUT_OFF;
	if (f->old_lived)
		return f->old_unreachable ? FATE_UNREACHABLE : FATE_HUNG;
	return f->old_died ? FATE_CRASHED : FATE_OPEN;
}

static const struct {
	const char *name, *text;
} fates[FATE_COUNT] = {
    [FATE_NONE] = {"", ""},
    [FATE_OPEN] = {"down", "the old master had failed or was unreachable"},
    [FATE_CRASHED] = {"crash", "the old master crashed or was stopped"},
    [FATE_SHUT_DOWN] = {"shutdown", "the old master was shut down"},
    [FATE_CRASH_REPORT] = {"crash", "the old master crashed"},
    [FATE_KILLED] = {"crash", "the old master restarted; no shutdown is logged"},
    [FATE_SILENT] = {"silence", "the old master did not answer"},
    [FATE_HUNG] = {"hang", "the old master kept running, but stalled or was cut off: see its log"},
    [FATE_CUT_OFF] = {"partition", "the old master was cut off: it still answered redoubt"},
    [FATE_UNREACHABLE] = {"partition",
			  "the old master kept running, but its host was cut off or frozen"},
    [FATE_REFUSED] = {"refused",
		      "the old master refused the Sentinels: their password, or its disk was full"},
    [FATE_LOCKED] = {"password", "the old master refused redoubt's password"},
    [FATE_REPLICA] = {"replica", "the old master had become a replica, and refused writes"},
};

const char *old_fate_name(enum old_fate fate)
{
	return fates[fate].name;
}

const char *old_fate_text(enum old_fate fate)
{
	return fates[fate].text;
}

bool failover_is_switchover(const struct failover_record *f)
{
	int64_t lost_ms = f->step_ms[STEP_LOST], promoted_ms = f->step_ms[STEP_ROLE_MASTER];
	/* A switchover closes the old master's connections, and it answers again at once. */
	bool was_lost = lost_ms != 0 && (promoted_ms == 0 || lost_ms <= promoted_ms) &&
			(f->old_died || f->old_unreachable || !f->old_lived);

	if (f->cause != CAUSE_MANUAL && f->cause != CAUSE_REDOUBT)
		return false;
	return f->waited_ms != FACT_UNKNOWN ||
	       ((f->old_heard || (f->old_lived && f->kind == KIND_REPLICATION)) && !was_lost &&
		f->step_ms[STEP_ODOWN] == 0);
}

const char *failover_cause_words(const struct failover_record *f)
{
	if (failover_is_inferred(f))
		return "inferred";
	if (failover_is_switchover(f))
		return "switchover";
	if (f->cause == CAUSE_REDOUBT)
		return failover_cause_name(CAUSE_MANUAL);
	return f->cause == CAUSE_CRASH ? old_fate_name(failover_old_fate(f))
				       : failover_cause_name(f->cause);
}

/* --- the slow command that stalled it --------------------------------------------------------- */

/* True if the failover began during the stall. A failover's record starts at the old master's last
 * reply, which can be one poll before the stall. */
static bool began_during_stall(const struct model *m, const struct failover_record *f,
			       const struct load_stop *stop)
{
	int64_t begin_ms = failover_begin_ms(f);

	return begin_ms >= stop->from_ms - 2 * model_late_after(m) - 2000 &&
	       begin_ms <= stop->from_ms + stop->ms;
}

void failovers_note_stop(struct model *m, const struct node *n)
{
	const struct load_stop *stop = &n->load->stall;
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++) {
		if (f->cause != CAUSE_CRASH || !failover_same_node(m, f->old_master_id, n->id) ||
		    !began_during_stall(m, f, stop))
			continue;
		f->busy_ms = stop->ms;
		memcpy(f->busy_with, stop->command, sizeof(f->busy_with));
	}
}

bool failover_busy_text(const struct failover_record *f, char *out, size_t size)
{
	char took[UNITS_BYTES];

	text_format(out, size, "the old master was busy for %s with %s",
		    units_duration(f->busy_ms, took), f->busy_with);
	return f->busy_with[0] != '\0';
}

/* --- the client that started it --------------------------------------------------------------- */

/* Identifies the client that started a manual failover outside this redoubt, by its last command in
 * CLIENT LIST. SENTINEL FAILOVER is searched for on the leading Sentinel, CLUSTER FAILOVER and
 * REPLICAOF NO ONE on the promoted node, and FAILOVER on the old master. */

#define SEARCH_TIMEOUT_MS 10000
/* How long before the failover was detected its command may have been sent. CLIENT LIST reports
 * idle time in whole seconds. A Sentinel announces a failover immediately, but FAILOVER first waits
 * for a replica to catch up. */
#define SENTINEL_EARLY_MS 2000
#define MEMBERS_EARLY_MS  10000
#define FAILOVER_EARLY_MS 60000

/* In standalone replication every promotion is manual, even after a crash. */
static bool is_manual(const struct failover_record *f)
{
	return f->cause == CAUSE_MANUAL || (f->cause == CAUSE_CRASH && f->kind == KIND_REPLICATION);
}

/* Gets the ids of the nodes that may have received the failover command. An unused or unknown entry
 * is 0. */
static void command_targets(const struct failover_record *f, uint32_t ids[STARTER_PLACES])
{
	ids[0] = f->kind == KIND_SENTINEL ? f->leader_id : f->new_master_id;
	ids[1] = f->kind == KIND_REPLICATION && f->cause == CAUSE_MANUAL ? f->old_master_id : 0;
}

static bool has_replied(const struct failover_record *f, size_t target)
{
	return (f->starter.answered >> target & 1) != 0;
}

size_t failover_starter_places(const struct model *m, const struct failover_record *f,
			       uint32_t ids[STARTER_PLACES])
{
	uint32_t all[STARTER_PLACES];
	size_t count = 0;

	if (f->starter.state != STARTER_SOUGHT)
		return 0;
	command_targets(f, all);
	for (size_t i = 0; i < STARTER_PLACES; i++)
		if (!has_replied(f, i) && node_get(m, all[i]))
			ids[count++] = node_get(m, all[i])->id;
	return count;
}

/* --- the client: search results --------------------------------------------------------------- */

static void finish_search(struct model *m, struct failover_record *f, enum starter_state state)
{
	f->starter.state = state;
	m->changed |= TOPIC_HEALTH;
}

static void record_address(struct failover_record *f, const struct node *n)
{
	char text[ENDPOINT_TEXT_BYTES];

	text_format(f->starter.at, sizeof(f->starter.at), "%s", endpoint_format(&n->addr, text));
}

/* Records that the initiator was not found on node n. A failure to list the clients takes
 * precedence over STARTER_GONE as the reason. */
static void record_not_found(struct model *m, struct failover_record *f, size_t target,
			     const struct node *n, enum starter_state why)
{
	uint32_t all[STARTER_PLACES];

	command_targets(f, all);
	f->starter.answered |= 1U << target;
	if (f->starter.why == STARTER_NONE || why != STARTER_GONE) {
		f->starter.why = why;
		record_address(f, n);
	}
	for (size_t i = 0; i < STARTER_PLACES; i++)
		if (all[i] != 0 && !has_replied(f, i))
			return;
	finish_search(m, f, f->starter.why);
}

static void record_initiator(struct model *m, struct failover_record *f, const struct node *n,
			     const struct starter_facts *client, size_t others)
{
	char text[FAILOVER_STARTER_BYTES];

	f->starter.client = *client;
	f->starter.others = (int64_t)others;
	record_address(f, n);
	finish_search(m, f, STARTER_FOUND);
	failover_starter_name(f, text, sizeof(text));
	model_event(m, &(struct event_args){.kind = EVENT_STARTED_BY,
					    .deployment_id = f->deployment_id,
					    .node_id = n->id,
					    .group_id = f->group_id,
					    .subject = f->name,
					    .addr = f->starter.at,
					    .detail = text});
}

/* --- the client: matching clients ------------------------------------------------------------- */

static bool is_failover_command(const struct failover_record *f, size_t target, const char *command)
{
	if (f->kind == KIND_SENTINEL)
		return strcmp(command, "sentinel|failover") == 0;
	if (f->kind == KIND_CLUSTER)
		return strcmp(command, "cluster|failover") == 0;
	if (target == 1)
		return strcmp(command, "failover") == 0;
	return strcmp(command, "replicaof") == 0 || strcmp(command, "slaveof") == 0;
}

/* True if the client's last command is recent enough for this failover. The initiator of an earlier
 * failover may stay connected for days. */
static bool is_recent_command(const struct model *m, const struct failover_record *f,
			      const struct starter_facts *client)
{
	int64_t sent_ms = m->now_ms - client->idle_s * 1000, tried = f->step_ms[STEP_TRY];

	if (f->kind == KIND_SENTINEL && tried != 0)
		return sent_ms >= tried - SENTINEL_EARLY_MS;
	return sent_ms >= failover_begin_ms(f) - (strcmp(client->command, "failover") == 0
						      ? FAILOVER_EARLY_MS
						      : MEMBERS_EARLY_MS);
}

/* If several clients sent the command, the earliest one is the initiator: the server refused the
 * later ones. */
static void search_client_list(struct model *m, struct failover_record *f, size_t target,
			       const struct node *n, const struct starters_facts *list)
{
	const struct starter_facts *best = NULL, *redoubt = NULL;
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++) {
		const struct starter_facts *client = &list->items[i];

		if (client->operator_name[0] != '\0')
			redoubt = client;
		if (!is_failover_command(f, target, client->command) ||
		    !is_recent_command(m, f, client))
			continue;
		count++;
		if (!best || client->idle_s > best->idle_s)
			best = client;
	}
	if (best)
		record_initiator(m, f, n, best, count - 1);
	else if (redoubt)
		record_initiator(m, f, n, redoubt, 0);
	else
		record_not_found(m, f, target, n, STARTER_GONE);
}

static void handle_reply(struct model *m, struct failover_record *f, size_t target,
			 const struct node *n, const struct observation *obs)
{
	if (obs->answer == ANSWER_OK)
		search_client_list(m, f, target, n, obs->u.starters);
	else
		record_not_found(m, f, target, n,
				 obs->answer == ANSWER_REFUSED ? STARTER_REFUSED : STARTER_SILENT);
}

/* --- the client: hooks ------------------------------------------------------------------------ */

void failovers_take_starters(struct model *m, const struct observation *obs, const struct node *n)
{
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(m, age)); age++) {
		uint32_t ids[STARTER_PLACES];

		command_targets(f, ids);
		for (size_t i = 0; i < STARTER_PLACES; i++)
			if (f->starter.state == STARTER_SOUGHT && !has_replied(f, i) &&
			    obs->sent_ms >= f->starter.sought_ms &&
			    failover_same_node(m, ids[i], n->id))
				handle_reply(m, f, i, n, obs);
	}
}

/* Skips nodes with too many clients for CLIENT LIST. Sentinels are never skipped, because their
 * clients are mostly subscribers, which are not listed. */
static void skip_crowded_nodes(struct model *m, struct failover_record *f)
{
	uint32_t ids[STARTER_PLACES];

	command_targets(f, ids);
	for (size_t i = 0; i < STARTER_PLACES && f->starter.state == STARTER_SOUGHT; i++) {
		const struct node *n = node_get(m, ids[i]);

		if (n && !n->is_sentinel && !has_replied(f, i) &&
		    n->info.connected_clients > STARTER_CLIENTS_MAX)
			record_not_found(m, f, i, n, STARTER_CROWDED);
	}
}

void failovers_seek_starters(struct model *m)
{
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(m, age)); age++) {
		uint32_t ids[STARTER_PLACES];

		command_targets(f, ids);
		if (f->starter.state == STARTER_NONE && is_manual(f) && ids[0] != 0 &&
		    m->now_ms - failover_end_ms(f) < SEARCH_TIMEOUT_MS) {
			f->starter.state = STARTER_SOUGHT;
			f->starter.sought_ms = m->now_ms;
			m->changed |= TOPIC_STARTER;
			skip_crowded_nodes(m, f);
		}
	}
}

void failover_starter_expire(struct model *m, struct failover_record *f)
{
	if (f->starter.state == STARTER_SOUGHT &&
	    m->now_ms - f->starter.sought_ms > SEARCH_TIMEOUT_MS)
		finish_search(m, f, STARTER_SILENT);
}

/* --- the client: text formatting -------------------------------------------------------------- */

void failover_starter_name(const struct failover_record *f, char *out, size_t size)
{
	const struct starter_facts *c = &f->starter.client;
	bool named = c->name[0] != '\0' && c->operator_name[0] == '\0';
	bool user = c->user[0] != '\0' && strcmp(c->user, "default") != 0;

	out[0] = '\0';
	if (f->starter.state != STARTER_FOUND)
		return;
	text_format(out, size, "%s%s%s%s%s%s%s%s%s", c->operator_name,
		    c->operator_name[0] != '\0' ? ", from another redoubt at " : "", c->addr,
		    named ? ", name " : "", named ? c->name : "", user ? ", user " : "",
		    user ? c->user : "", c->library[0] != '\0' ? ", " : "", c->library);
}

void failover_starter_text(const struct failover_record *f, char *out, size_t size)
{
	const struct failover_starter *s = &f->starter;
	/* After a crash, the client only promoted the replica and did not cause the failover. */
	const char *verb = f->cause == CAUSE_CRASH ? "promoted" : "started";
	char name[FAILOVER_STARTER_BYTES];

	failover_starter_name(f, name, sizeof(name));
	out[0] = '\0';
	if (s->state == STARTER_FOUND && s->others > 0)
		text_format(out, size, "%s by %s, or %lld other%s", verb, name,
			    (long long)s->others, s->others == 1 ? "" : "s");
	else if (s->state == STARTER_FOUND)
		text_format(out, size, "%s by %s", verb, name);
	else if (f->manager[0] != '\0' && f->cause != CAUSE_REDOUBT)
		text_format(out, size, "probably %s by %s", verb, f->manager);
	else if (s->state == STARTER_GONE && f->kind == KIND_REPLICATION)
		text_format(out, size, "%s by a client that is gone; the log of %s may name it",
			    verb, f->new_master);
	else if (s->state == STARTER_GONE)
		text_format(out, size,
			    "%s by a client that is gone or has sent other commands since", verb);
	else if (s->state == STARTER_REFUSED)
		text_format(out, size, "%s by an unknown client: %s refuses CLIENT LIST", verb,
			    s->at);
	else if (s->state == STARTER_CROWDED)
		text_format(out, size, "%s by an unknown client: %s has too many", verb, s->at);
}

const char *failover_starter_state_name(enum starter_state s)
{
	static const char *const names[] = {"none",    "sought",  "found", "gone",
					    "refused", "crowded", "silent"};

	return (unsigned)s < sizeof(names) / sizeof(names[0]) ? names[s] : names[0];
}
