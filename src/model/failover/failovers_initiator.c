/* Identifies the client that started a manual failover outside this redoubt, by its last command in
 * CLIENT LIST. SENTINEL FAILOVER is searched for on the leading Sentinel, CLUSTER FAILOVER and
 * REPLICAOF NO ONE on the promoted node, and FAILOVER on the old master. */
#include <string.h>

#include "base/text.h"
#include "model/failover/failovers_store.h"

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

/* --- search results --------------------------------------------------------------------------- */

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

/* --- matching clients ------------------------------------------------------------------------- */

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

/* --- hooks ---------------------------------------------------------------------------------------
 */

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

/* --- text formatting -------------------------------------------------------------------------- */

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
