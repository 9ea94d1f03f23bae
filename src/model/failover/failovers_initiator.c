/* Who started a failover by hand, past this redoubt: the client whose last command it was, where that went.
 * SENTINEL FAILOVER goes to the Sentinel that leads it, CLUSTER FAILOVER and REPLICAOF NO ONE to whoever is
 * promoted, FAILOVER to the old master. */
#include <string.h>

#include "base/text.h"
#include "model/failover/failovers_store.h"

#define SOUGHT_MS 10000
/* How long before its first sign the command may have been sent. idle= has whole seconds. A Sentinel speaks
 * at once; FAILOVER waits for a replica that has everything. */
#define SENTINEL_EARLY_MS 2000
#define MEMBERS_EARLY_MS  10000
#define FAILOVER_EARLY_MS 60000

/* Where no Sentinel and no majority promotes anybody, an operator did, also after a crash. */
static bool is_by_hand(const struct failover_record *f)
{
	return f->cause == CAUSE_MANUAL || (f->cause == CAUSE_CRASH && f->kind == KIND_REPLICATION);
}

/* All of them, answered or not; 0 where nobody is, or is known yet. */
static void places_of(const struct failover_record *f, uint32_t ids[STARTER_PLACES])
{
	ids[0] = f->kind == KIND_SENTINEL ? f->leader_id : f->new_master_id;
	ids[1] = f->kind == KIND_REPLICATION && f->cause == CAUSE_MANUAL ? f->old_master_id : 0;
}

static bool has_answered(const struct failover_record *f, size_t place)
{
	return (f->starter.answered >> place & 1) != 0;
}

size_t failover_starter_places(const struct model *m, const struct failover_record *f,
			       uint32_t ids[STARTER_PLACES])
{
	uint32_t all[STARTER_PLACES];
	size_t count = 0;

	if (f->starter.state != STARTER_SOUGHT)
		return 0;
	places_of(f, all);
	for (size_t i = 0; i < STARTER_PLACES; i++)
		if (!has_answered(f, i) && node_get(m, all[i]))
			ids[count++] = node_get(m, all[i])->id;
	return count;
}

/* --- what comes of it ----------------------------------------------------------------------------
 */

static void settle(struct model *m, struct failover_record *f, enum starter_state state)
{
	f->starter.state = state;
	m->changed |= TOPIC_HEALTH;
}

static void name_place(struct failover_record *f, const struct node *n)
{
	char text[ENDPOINT_TEXT_BYTES];

	text_format(f->starter.at, sizeof(f->starter.at), "%s", endpoint_format(&n->addr, text));
}

/* Nobody was found there. Why that proves nothing goes before that nobody is there. */
static void not_there(struct model *m, struct failover_record *f, size_t place,
		      const struct node *n, enum starter_state why)
{
	uint32_t all[STARTER_PLACES];

	places_of(f, all);
	f->starter.answered |= 1U << place;
	if (f->starter.why == STARTER_NONE || why != STARTER_GONE) {
		f->starter.why = why;
		name_place(f, n);
	}
	for (size_t i = 0; i < STARTER_PLACES; i++)
		if (all[i] != 0 && !has_answered(f, i))
			return;
	settle(m, f, f->starter.why);
}

static void found(struct model *m, struct failover_record *f, const struct node *n,
		  const struct starter_facts *client, size_t others)
{
	char words[FAILOVER_STARTER_BYTES];

	f->starter.client = *client;
	f->starter.others = (int64_t)others;
	name_place(f, n);
	settle(m, f, STARTER_FOUND);
	failover_starter_name(f, words, sizeof(words));
	model_event(m, &(struct event_args){.kind = EVENT_STARTED_BY,
					    .deployment_id = f->deployment_id,
					    .node_id = n->id,
					    .group_id = f->group_id,
					    .subject = f->name,
					    .addr = f->starter.at,
					    .detail = words});
}

/* --- which client --------------------------------------------------------------------------------
 */

static bool goes_there(const struct failover_record *f, size_t place, const char *command)
{
	if (f->kind == KIND_SENTINEL)
		return strcmp(command, "sentinel|failover") == 0;
	if (f->kind == KIND_CLUSTER)
		return strcmp(command, "cluster|failover") == 0;
	if (place == 1)
		return strcmp(command, "failover") == 0;
	return strcmp(command, "replicaof") == 0 || strcmp(command, "slaveof") == 0;
}

/* It may be an earlier failover's: who sent that may be there for days. */
static bool is_of_this_one(const struct model *m, const struct failover_record *f,
			   const struct starter_facts *client)
{
	int64_t sent_ms = m->now_ms - client->idle_s * 1000, tried = f->step_ms[STEP_TRY];

	if (f->kind == KIND_SENTINEL && tried != 0)
		return sent_ms >= tried - SENTINEL_EARLY_MS;
	return sent_ms >= failover_begin_ms(f) - (strcmp(client->command, "failover") == 0
						      ? FAILOVER_EARLY_MS
						      : MEMBERS_EARLY_MS);
}

/* The first one that asked for it was heard; who came later was refused. */
static void take_list(struct model *m, struct failover_record *f, size_t place,
		      const struct node *n, const struct starters_facts *list)
{
	const struct starter_facts *best = NULL, *redoubt = NULL;
	size_t count = 0;

	for (size_t i = 0; i < list->count; i++) {
		const struct starter_facts *client = &list->items[i];

		if (client->operator_name[0] != '\0')
			redoubt = client;
		if (!goes_there(f, place, client->command) || !is_of_this_one(m, f, client))
			continue;
		count++;
		if (!best || client->idle_s > best->idle_s)
			best = client;
	}
	if (best)
		found(m, f, n, best, count - 1);
	else if (redoubt)
		found(m, f, n, redoubt, 0);
	else
		not_there(m, f, place, n, STARTER_GONE);
}

static void take_answer(struct model *m, struct failover_record *f, size_t place,
			const struct node *n, const struct observation *obs)
{
	if (obs->answer == ANSWER_OK)
		take_list(m, f, place, n, obs->u.starters);
	else
		not_there(m, f, place, n,
			  obs->answer == ANSWER_REFUSED ? STARTER_REFUSED : STARTER_SILENT);
}

/* --- hooks ---------------------------------------------------------------------------------------
 */

void failovers_take_starters(struct model *m, const struct observation *obs, const struct node *n)
{
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(m, age)); age++) {
		uint32_t ids[STARTER_PLACES];

		places_of(f, ids);
		for (size_t i = 0; i < STARTER_PLACES; i++)
			if (f->starter.state == STARTER_SOUGHT && !has_answered(f, i) &&
			    obs->sent_ms >= f->starter.sought_ms &&
			    failover_same_node(m, ids[i], n->id))
				take_answer(m, f, i, n, obs);
	}
}

/* A Sentinel's clients are subscribers, which are not in the list. */
static void pass_over_crowds(struct model *m, struct failover_record *f)
{
	uint32_t ids[STARTER_PLACES];

	places_of(f, ids);
	for (size_t i = 0; i < STARTER_PLACES && f->starter.state == STARTER_SOUGHT; i++) {
		const struct node *n = node_get(m, ids[i]);

		if (n && !n->is_sentinel && !has_answered(f, i) &&
		    n->info.connected_clients > STARTER_CLIENTS_MAX)
			not_there(m, f, i, n, STARTER_CROWDED);
	}
}

void failovers_seek_starters(struct model *m)
{
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(m, age)); age++) {
		uint32_t ids[STARTER_PLACES];

		places_of(f, ids);
		if (f->starter.state == STARTER_NONE && is_by_hand(f) && ids[0] != 0 &&
		    m->now_ms - failover_end_ms(f) < SOUGHT_MS) {
			f->starter.state = STARTER_SOUGHT;
			f->starter.sought_ms = m->now_ms;
			m->changed |= TOPIC_STARTER;
			pass_over_crowds(m, f);
		}
	}
}

void failover_starter_expire(struct model *m, struct failover_record *f)
{
	if (f->starter.state == STARTER_SOUGHT && m->now_ms - f->starter.sought_ms > SOUGHT_MS)
		settle(m, f, STARTER_SILENT);
}

/* --- in words ------------------------------------------------------------------------------------
 */

void failover_starter_name(const struct failover_record *f, char *out, size_t size)
{
	const struct starter_facts *c = &f->starter.client;
	bool named = c->name[0] != '\0' && c->operator_name[0] == '\0';
	bool user = c->user[0] != '\0' && strcmp(c->user, "default") != 0;

	out[0] = '\0';
	if (f->starter.state != STARTER_FOUND)
		return;
	text_format(out, size, "%s%s%s%s%s%s%s%s%s", c->operator_name,
		    c->operator_name[0] != '\0' ? ", with another redoubt: " : "", c->addr,
		    named ? ", name " : "", named ? c->name : "", user ? ", user " : "",
		    user ? c->user : "", c->library[0] != '\0' ? ", " : "", c->library);
}

void failover_starter_text(const struct failover_record *f, char *out, size_t size)
{
	const struct failover_starter *s = &f->starter;
	/* A crash is nobody's. */
	const char *did = f->cause == CAUSE_CRASH ? "promoted" : "started";
	char name[FAILOVER_STARTER_BYTES];

	failover_starter_name(f, name, sizeof(name));
	out[0] = '\0';
	if (s->state == STARTER_FOUND && s->others > 0)
		text_format(out, size, "%s by %s, or %lld other%s", did, name, (long long)s->others,
			    s->others == 1 ? "" : "s");
	else if (s->state == STARTER_FOUND)
		text_format(out, size, "%s by %s", did, name);
	else if (s->state == STARTER_GONE && f->kind == KIND_REPLICATION)
		text_format(out, size, "%s by a client that is gone; the log of %s may name it",
			    did, f->new_master);
	else if (s->state == STARTER_GONE)
		text_format(out, size,
			    "%s by a client that is gone or has sent other commands since", did);
	else if (s->state == STARTER_REFUSED)
		text_format(out, size, "%s by an unknown client: %s refuses CLIENT LIST", did,
			    s->at);
	else if (s->state == STARTER_CROWDED)
		text_format(out, size, "%s by an unknown client: %s has too many", did, s->at);
}

const char *failover_starter_state_name(enum starter_state s)
{
	static const char *const names[] = {"none",    "sought",  "found", "gone",
					    "refused", "crowded", "silent"};

	return (unsigned)s < sizeof(names) / sizeof(names[0]) ? names[s] : names[0];
}
