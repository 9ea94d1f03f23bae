#include "model/plan/answer.h"

#include <string.h>

#include "base/text.h"
#include "model/store.h"
#include "model/phase.h"

#define MASTER_SAVED_MS 600000

static const struct {
	const char *name, *meaning;
} answers[] = {
    [ANSWER_NONE] = {"none", "the earlier answer is withdrawn"},
    [ANSWER_OFF] = {"off", "it is not running, but may return"},
    [ANSWER_GONE] = {"gone", "it will never return, and you give up its data"},
    [ANSWER_SAVED] = {"saved", "its data is backed up"},
    [ANSWER_DISCARD] = {"discard", "give up its data, and let it resync"},
    [ANSWER_RECOVER] = {"recover", "it can return; interrupt the service for its data"},
    [ANSWER_SAME] = {"same", "the two are one deployment"},
    [ANSWER_SEPARATE] = {"separate", "the two are separate deployments"},
    [ANSWER_CONFIGURED] = {"configured", "it will start in its present role"},
    [ANSWER_ONLY] = {"only", "it is the only master: no replica was promoted"},
    [ANSWER_INTENDED] = {"intended", "the setting stays, although it prevents a failover"},
};

enum operator_answer answer_of(const struct node *n)
{
	return n ? n->answer.kind : ANSWER_NONE;
}

static bool means_off(enum operator_answer answer)
{
	return answer == ANSWER_OFF || answer == ANSWER_GONE;
}

bool answer_is_off(const struct node *n)
{
	return means_off(answer_of(n));
}

bool answer_allows_resync(const struct node *n)
{
	return answer_of(n) == ANSWER_SAVED || answer_of(n) == ANSWER_DISCARD ||
	       (answer_of(n) == ANSWER_OFF && n->copy.backup_ms != 0);
}

bool answer_is_relation(enum operator_answer answer)
{
	return answer == ANSWER_SAME || answer == ANSWER_SEPARATE;
}

const char *answer_name(enum operator_answer answer)
{
	return answers[answer].name;
}

const char *answer_meaning(enum operator_answer answer)
{
	return answers[answer].meaning;
}

bool answer_is_possible(const struct node *n, enum operator_answer answer)
{
	return !means_off(answer) || !(node_replies(n) || n->link.woke);
}

/* Keeps what is unknown so far, for an answer that was imported before the first poll. */
static void note_state(struct node *n)
{
	struct node_answer *a = &n->answer;

	if (n->link.lost_ms != 0 && a->kind != ANSWER_SAVED)
		a->was_refusing = node_presence(n) == PRESENCE_REFUSED;
	if (n->info_at_ms == 0)
		return;
	a->was_replicating = n->info.master_link_up == 1;
	memcpy(a->run_id, n->run_id, sizeof(a->run_id));
	if (n->info.loading != 1)
		memcpy(a->replid, n->info.replid, sizeof(a->replid));
	else /* the file may bring another id */
		a->replid[0] = '\0';
}

static void set_answer(struct model *m, struct node *n, enum operator_answer answer,
		       const char *detail)
{
	n->answer = (struct node_answer){.kind = answer,
					 .wall_ms = m->wall_ms,
					 .was_refusing = node_presence(n) == PRESENCE_REFUSED};
	note_state(n);
	m->changed |= TOPIC_HEALTH;
	model_node_event(m, answer == ANSWER_NONE ? EVENT_ANSWER_OVER : EVENT_ANSWER, n, detail);
}

static void end_reminder(struct model *m, struct node *n, enum operator_answer answer)
{
	struct group *g = group_get(m, n->group_id);

	if (answer == ANSWER_CONFIGURED)
		saved_role_apply(m, n, SAVED_ROLE_IS_CURRENT);
	else if (g)
		g->past_obstacle = (struct past_obstacle){0};
	m->changed |= TOPIC_HEALTH;
}

void answer_apply(struct model *m, struct node *n, const union local_facts *f)
{
	enum operator_answer answer = (enum operator_answer)f->answer.kind;
	char detail[SENTENCE_BYTES];

	if (!n || answer == answer_of(n) || answer_is_relation(answer) ||
	    !answer_is_possible(n, answer))
		return;
	if (answer == ANSWER_NONE)
		text_format(detail, sizeof(detail), "%s: withdrawn by %s",
			    answer_name(answer_of(n)), f->answer.by);
	else
		text_format(detail, sizeof(detail), "%s (%s), by %s", answer_name(answer),
			    answer_meaning(answer), f->answer.by);
	if (answer == ANSWER_CONFIGURED || answer == ANSWER_INTENDED) {
		end_reminder(m, n, answer);
		model_node_event(m, EVENT_ANSWER, n, detail);
		return;
	}
	if (answer < ANSWER_SAVED)
		n->link.was_off = means_off(answer);
	set_answer(m, n, answer, detail);
}

/* Without new writes, the answer outlasts the loads and resyncs that the plan waits for. */
static bool is_outdated(const struct model *m, const struct node *n)
{
	int64_t since_ms = m->now_ms - (m->wall_ms - n->answer.wall_ms);

	if (n->copy.held.written_ms <= since_ms)
		since_ms = group_free_since(m, model_group(m, n->group_id), since_ms);
	return m->now_ms - since_ms > MASTER_SAVED_MS;
}

static bool refuses_writes(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return g && (g->writes.refused || !g->writes.looked);
}

/* Returns NULL while the answer is valid. */
static const char *lapse_reason(const struct model *m, const struct node *n)
{
	const struct node_answer *a = &n->answer;

	if (!answer_is_possible(n, a->kind))
		return "it responds";
	if (means_off(a->kind))
		return node_presence(n) == PRESENCE_REFUSED && !a->was_refusing
			   ? "its host responds"
			   : NULL;
	if (n->info_at_ms == 0)
		return NULL;
	/* A replica has what its files had until it resyncs. */
	if (strcmp(a->run_id, n->run_id) != 0)
		return (a->kind == ANSWER_DISCARD || n->info.role == ROLE_REPLICA) &&
			       n->info.master_link_up != 1
			   ? NULL
			   : "it restarted";
	if ((a->replid[0] && strcmp(a->replid, n->info.replid) != 0) ||
	    (n->info.master_link_up == 1 && !a->was_replicating))
		return "it resynced or was promoted";
	if (a->kind == ANSWER_ONLY)
		return refuses_writes(m, n) ? NULL : "it accepts writes again";
	if (node_says_master(n) && is_outdated(m, n))
		return a->kind == ANSWER_SAVED ? "the backup of a running master is out of date"
					       : "it is still a master";
	return NULL;
}

void answer_expire(struct model *m, struct node *n)
{
	char detail[SENTENCE_BYTES];
	const char *reason;

	if (answer_of(n) == ANSWER_NONE)
		return;
	reason = lapse_reason(m, n);
	if (!reason) {
		note_state(n);
		return;
	}
	text_format(detail, sizeof(detail), "%s: %s", answer_name(answer_of(n)), reason);
	set_answer(m, n, ANSWER_NONE, detail);
}
