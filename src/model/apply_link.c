/* What our own connections and the bare fact of an answer say of a node. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/permission.h"
#include "model/contact.h"
#include "model/load/load.h"
#include "model/store.h"
#include "model/series.h"
#include "model/change.h"
#include "model/alias.h"
#include "model/route.h"

/* Other servers may have lost a node that gave redoubt no reply for this long. */
#define STALL_MS 1500
/* Fewer servers keep a row each in the log. */
#define SUMMARY_SERVERS_MIN 3

static bool is_trouble(enum link_state s)
{
	return s >= LINK_FAILED;
}

static bool is_foreign_reset(const struct observation *obs)
{
	return obs->u.link->state == LINK_LOST && obs->u.link->cause == LINK_CAUSE_PROXY;
}

static void set_reason(struct node_link *l, const struct observation *obs)
{
	const char *text = obs->text != NULL ? obs->text : link_state_name(obs->u.link->state);
	/* A command link is never refused for a permission: it would not be up. */
	if (obs->error == ERROR_NOPERM)
		permission_format(l->reason, sizeof(l->reason), "PSUBSCRIBE *", text);
	else
		text_format(l->reason, sizeof(l->reason), "%s", text);
	l->error = obs->error;
	l->cause = is_foreign_reset(obs) ? LINK_CAUSE_OTHER : obs->u.link->cause;
}

/* Returns true when the link went from well (or untried) to trouble or back. */
static bool link_update(struct model *m, struct node_link *l, const struct observation *obs)
{
	enum link_state state = obs->u.link->state;
	bool was_trouble = l->lost_ms != 0;
	/* While it tries again the node is as down as before. */
	if (!is_trouble(state) && state != LINK_UP) {
		if (!was_trouble)
			l->state = state;
		return false;
	}
	if (l->state != state) {
		l->state = state;
		l->since_ms = m->now_ms;
		l->round_trips = 0;
	}
	l->woke = false;
	if (state == LINK_UP) {
		if (was_trouble && (l->fell_silent || l->last_reply_ms == 0 || m->now_ms - l->lost_ms > STALL_MS))
			l->resumed_ms = m->now_ms;
		l->lost_ms = 0;
		l->fell_silent = l->was_reset = l->was_off = false;
		l->open = obs->u.link->open;
		l->reason[0] = '\0';
		l->error = ERROR_NONE;
		l->cause = LINK_CAUSE_NONE;
		l->last_reply_ms = m->now_ms;
		return was_trouble;
	}
	/* A host that was silent from the start, and refuses now: the process did not simply exit. */
	l->fell_silent |= was_trouble && l->last_reply_ms == 0 &&
			  (l->cause == LINK_CAUSE_OTHER || l->cause == LINK_CAUSE_LOOKUP) &&
			  l->error <= ERROR_OTHER && obs->u.link->cause == LINK_CAUSE_REFUSED;
	/* Its host acknowledged requests during the silence, so no firewall is refusing now. */
	l->was_off |= l->cause == LINK_CAUSE_HUNG && obs->u.link->cause == LINK_CAUSE_REFUSED;
	set_reason(l, obs);
	if (was_trouble)
		return false;
	l->lost_ms = m->now_ms;
	l->fell_silent = state == LINK_SILENT;
	l->was_reset = is_foreign_reset(obs);
	return true;
}

/* Permissions that our user lacks there. */
static size_t missing_permissions(const struct node *n)
{
	size_t missing = n->event_link.lost_ms != 0 && n->event_link.error == ERROR_NOPERM;
	for (size_t i = 0; i < n->refusal_count; i++)
		missing += n->refusals[i].error == ERROR_NOPERM && n->refusals[i].question != ASK_ACTION;
	return missing;
}

/* One event a node, however many are found; the verdict names them all. */
static void permissions_event(struct model *m, const struct node *n, size_t before, enum question q,
			      const char *words)
{
	size_t now = missing_permissions(n);
	/* What cannot be asked at all has not been answered. */
	if (now == 0 && (n->link.lost_ms != 0 || n->event_link.lost_ms != 0))
		return;
	if (before == 0 && now > 0)
		model_event_of(m, n, (struct event_args){ .kind = EVENT_REFUSED, .detail = words,
							  .n = { [REFUSED_QUESTION] = q } });
	else if (before > 0 && now == 0)
		model_node_event(m, EVENT_REFUSED_OVER, n, NULL);
}

static bool awaits_first_login(const struct node *n)
{
	return node_rejects_login(n) && n->info_at_ms == 0;
}

/* Counts the connections that just broke, if none is left, as when a tunnel fails. */
static int64_t count_lost_together(const struct model *m, uint32_t deployment_id)
{
	int64_t count = 0;
	FOR_EACH_NODE(n, m, deployment_id) {
		if (node_is_connected(n))
			return 0;
		count += n->link.last_reply_ms != 0 && n->link.lost_ms != 0 &&
			 m->now_ms - n->link.lost_ms <= LINKS_LOST_WITHIN_MS;
	}
	return count;
}

/* Counts the connections that just returned, if there is no older one. */
static int64_t count_back_together(const struct model *m, uint32_t deployment_id)
{
	int64_t count = 0;
	FOR_EACH_NODE(n, m, deployment_id) {
		if (!node_is_connected(n))
			continue;
		if (n->link.resumed_ms == 0 || m->now_ms - n->link.resumed_ms > LINKS_BACK_WITHIN_MS)
			return 0;
		count++;
	}
	return count;
}

static void link_event(struct model *m, const struct node *n, bool is_first_login)
{
	bool lost = n->link.lost_ms != 0;
	int64_t servers = lost ? count_lost_together(m, n->deployment_id) : count_back_together(m, n->deployment_id);
	if (is_first_login || servers < SUMMARY_SERVERS_MIN)
		servers = 0;
	struct event_args args = { .kind = lost ? EVENT_LINK_LOST : EVENT_LINK_BACK,
				   .detail = lost ? n->link.reason : NULL,
				   .n = { [LINK_IS_MINOR] = is_first_login, [LINK_SERVERS] = servers } };
	if (!lost || is_first_login)
		args.n[LINK_IS_SETUP] = is_first_login;
	else if (n->link.last_reply_ms == 0)
		args.n[LINK_SILENT_MS] = LINK_NEVER_REPLIED;
	else if (n->link.fell_silent && !n->link.lost_with_all && n->link.last_reply_ms < m->now_ms &&
		 !contact_has_gap_between(model_deployment(m, n->deployment_id), n->link.last_reply_ms, m->now_ms))
		args.n[LINK_SILENT_MS] = m->now_ms - n->link.last_reply_ms;
	model_event_of(m, n, args);
}

static void command_link_update(struct model *m, const struct observation *obs, struct node *n)
{
	enum presence before = node_presence(n);
	bool awaited_login = awaits_first_login(n);
	bool turned = link_update(m, &n->link, obs);
	/* A forwarded port acknowledges requests itself. */
	if (n->link.cause == LINK_CAUSE_HUNG && model_is_seen_from_outside(m, n->deployment_id))
		n->link.cause = LINK_CAUSE_OTHER;
	/* A forwarded port closes the connection even if only its tunnel has ended. */
	if (turned && n->link.state == LINK_LOST && node_dial(n)->port != n->addr.port)
		n->link.was_reset = true;
	if (turned && node_is_connected(n) && (before != PRESENCE_CLOSED || n->link.resumed_ms == m->now_ms))
		n->returned_ms = m->now_ms;
	if (turned || before == PRESENCE_UNASKED)
		change_note(m, n);
	if (n->link.state == LINK_FAILED || (m->rules >= RULES_1_8 && n->link.state > LINK_LOST))
		node_join_twin(m, n);
	n = node_get(m, n->id);
	struct deployment *d = deployment_get(m, n->deployment_id);
	if (d != NULL && (n->is_sentinel || n->cluster_info_at_ms != 0))
		d->judge = true;
	if (!turned)
		return;
	bool lost = n->link.lost_ms != 0;
	if (lost && n->link.fell_silent)
		streak_add(&n->silences, SILENCES_GAP_MS, m->now_ms);
	if (lost && alias_is_likely(m, n))
		n->link.is_unlogged = true;
	else if (!contact_absorbs_event(m, d, n))
		link_event(m, n, awaited_login || awaits_first_login(n));
	/* Neither its own lag nor that of who it feeds is known from here on. */
	if (lost)
		history_add(&n->lag_bytes, m->now_ms, FACT_UNKNOWN);
	for (size_t i = 0; lost && i < n->info.replica_count; i++) {
		struct node *fed = node_by_addr(m, &n->info.replicas[i].addr);
		if (fed != NULL && model_node_resolve(m, fed->upstream_id) == n->id)
			history_add(&fed->lag_bytes, m->now_ms, FACT_UNKNOWN);
	}
	if (d == NULL)
		return;
	if (lost && d->cluster != NULL && n->link.state != LINK_LOST && n->link.cause != LINK_CAUSE_REFUSED)
		d->cluster->reports_wanted_ms = m->now_ms;
	d->regroup = true;
	cluster_state_received(m, d);
}

/* True if a greeting does not show that n is back. Between two long commands a server greets, and falls silent
 * again: that is one stop. A virtual IP may have moved to another server. */
static bool needs_reply(const struct model *m, const struct node *n)
{
	if (n->link.state == LINK_SILENT && n->info_at_ms != 0)
		return true;
	return n->link.lost_ms != 0 && route_may_lead_elsewhere(m, n);
}

static bool is_from_other_server(const struct model *m, const struct observation *obs, const struct node *n)
{
	return route_may_lead_elsewhere(m, n) && obs->question == ASK_INFO && obs->answer == ANSWER_OK &&
	       way_leads_elsewhere(m, n, obs->u.info);
}

void apply_link(struct model *m, const struct observation *obs, struct node *n)
{
	m->changed |= TOPIC_HEALTH;
	if (obs->u.link->events) {
		size_t missing = missing_permissions(n);
		if (link_update(m, &n->event_link, obs) && n->is_sentinel)
			change_note(m, n);
		permissions_event(m, n, missing, ASK_MESSAGE, n->event_link.reason);
	} else if (obs->u.link->state == LINK_UP && needs_reply(m, n)) {
		n->link.woke = true;
		n->link.open = obs->u.link->open;
	} else {
		command_link_update(m, obs, n);
	}
}

static void end_stop(struct model *m, struct node *n)
{
	const struct link_facts up = { .state = LINK_UP, .open = n->link.open };
	m->changed |= TOPIC_HEALTH;
	command_link_update(m, &(struct observation){ .u.link = &up }, n);
}

/* --- what a node would not answer -------------------------------------------------------------- */

/* LOADING, BUSY and their like pass by themselves, also where the question is not asked again. */
#define REFUSAL_PASSES_MS 10000
/* A missing permission stays; but in a large cluster the turn comes round slowly. */
#define REFUSAL_STANDS_MS 600000

static struct refusal *refusal_find(struct node *n, enum question q)
{
	for (size_t i = 0; i < n->refusal_count; i++)
		if (n->refusals[i].question == q)
			return &n->refusals[i];
	return NULL;
}

/* An operator's command is no question of ours: that a watcher's user may not send it is as it should
 * be, and the node is well. It is remembered for the next time somebody wants to. */
static const struct refusal *first_question(const struct node *n, size_t *count)
{
	const struct refusal *first = NULL;
	*count = 0;
	for (size_t i = 0; i < n->refusal_count; i++) {
		if (n->refusals[i].question == ASK_ACTION)
			continue;
		first = first != NULL ? first : &n->refusals[i];
		(*count)++;
	}
	return first;
}

/* All permissions that are missing, so that one ACL SETUSER adds them. */
static void refusals_list_permissions(const struct node *n, char *text, size_t size)
{
	char name[PERMISSION_BYTES];
	text_format(text, size, "the user lacks");
	for (size_t i = 0; i < n->refusal_count; i++) {
		const struct refusal *r = &n->refusals[i];
			if (r->error == ERROR_NOPERM && r->question != ASK_ACTION)
			text_append(text, size, " %s",
				    permission_name(question_name(r->question), r->text, name));
	}
}

/* The one that is said: without a password nothing else matters, else the first. */
static void refusals_sum_up(struct model *m, struct node *n)
{
	size_t missing = 0, count;
	const struct refusal *said = first_question(n, &count);
	for (size_t i = 0; i < n->refusal_count; i++) {
		if (n->refusals[i].question == ASK_ACTION)
			continue;
		missing += n->refusals[i].error == ERROR_NOPERM;
		if (n->refusals[i].error == ERROR_NOAUTH)
			said = &n->refusals[i];
	}
	n->refused = said != NULL ? said->question : ASK_NONE;
	n->refused_error = said != NULL ? said->error : ERROR_NONE;
	char text[WITH_ADDRESSES(1, 160)] = "";
	if (missing > 1 && missing == count)
		refusals_list_permissions(n, text, sizeof(text));
	else if (said != NULL && count > 1)
		text_format(text, sizeof(text), "%s, and %zu more", said->text, count - 1);
	else if (said != NULL)
		text_format(text, sizeof(text), "%s", said->text);
	free(n->refused_text);
	n->refused_text = text[0] ? mem_strdup(text) : NULL;
	m->changed |= TOPIC_HEALTH;
}

static void refusal_remove(struct node *n, size_t at)
{
	memmove(&n->refusals[at], &n->refusals[at + 1],
		(n->refusal_count - at - 1) * sizeof(*n->refusals));
	n->refusal_count--;
}

const struct refusal *node_refusal(const struct node *n, enum question q)
{
	return refusal_find((struct node *)n, q);
}

static bool is_lasting(enum server_error e)
{
	return e == ERROR_NOPERM || e == ERROR_NOAUTH || e == ERROR_WRONGPASS ||
	       e == ERROR_UNKNOWN_COMMAND || e == ERROR_DENIED;
}

static bool is_refusal(const struct node *n, const struct observation *obs)
{
	/* Only asked in case: a watcher's smallest ACL does not have it. What PING is refused for is its use. */
	if (obs->question == ASK_SENTINEL_WATCHERS || obs->question == ASK_CONFIG || obs->question == ASK_PING ||
	    obs->question == ASK_CLIENTS || obs->question == ASK_STARTERS || obs->question == ASK_MIGRATIONS ||
	    obs->question == ASK_APPLICATIONS || obs->question == ASK_FUNCTION || obs->question == ASK_COMMAND_INFO ||
	    obs->question == ASK_CULPRITS || obs->question == ASK_ACL_LOG || obs->question == ASK_REWRITES ||
	    obs->question == ASK_COMMANDS || obs->question == ASK_SLOW_LOG || obs->question == ASK_LARGE_REPLIES ||
	    obs->question == ASK_SETTINGS || obs->question == ASK_USERS || obs->question == ASK_UNWRITTEN ||
	    obs->question == ASK_COMPARED_SETTINGS || obs->question == ASK_ACL_RULES ||
	    obs->question == ASK_INFO_CACHE || obs->question == ASK_CLUSTER_SHARDS ||
	    (obs->question == ASK_CLUSTER_NODES && node_refusal(n, ASK_INFO) != NULL && n->member == NULL) ||
	    obs->question == ASK_LINK_AGE || obs->question == ASK_SLOT_KEYS || obs->question == ASK_SLOT_STATS)
		return false;
	/* Sentinels up to 6.0 do not know it: their peers tell their ids all the same. */
	if (obs->question == ASK_SENTINEL_MYID && obs->error == ERROR_UNKNOWN_COMMAND)
		return false;
	/* The master went while the question was on its way: the node is well. */
	return obs->text == NULL || strstr(obs->text, "No such master with that name") == NULL;
}

static struct refusal *refusal_add(struct node *n)
{
	return MEM_APPEND(n->refusals, n->refusal_count, n->refusal_cap);
}

static void refusal_note(struct model *m, struct node *n, const struct observation *obs)
{
	struct refusal *r = refusal_find(n, obs->question);
	bool news = r == NULL || r->error != obs->error;
	size_t missing = missing_permissions(n);
	if (r == NULL)
		r = refusal_add(n);
	r->question = obs->question;
	r->error = obs->error;
	r->at_ms = m->now_ms;
	text_format(r->arg, sizeof(r->arg), "%s", obs->arg != NULL ? obs->arg : "");
	if (!news)
		return;
	const char *words = obs->text != NULL ? obs->text : "refused";
	if (obs->error == ERROR_NOPERM)
		permission_format(r->text, sizeof(r->text), question_name(obs->question), words);
	else
		text_format(r->text, sizeof(r->text), "%s: %s", question_name(obs->question), words);
	refusals_sum_up(m, n);
	permissions_event(m, n, missing, r->question, r->text);
}

/* A permission is for the question, everything else for the one master that was asked about. */
static void refusal_over(struct model *m, struct node *n, const struct observation *obs)
{
	struct refusal *r = refusal_find(n, obs->question);
	if (r == NULL || (!is_lasting(r->error) && obs->arg != NULL && r->arg[0] != '\0' &&
			  strcmp(r->arg, obs->arg) != 0))
		return;
	size_t missing = missing_permissions(n);
	refusal_remove(n, (size_t)(r - n->refusals));
	refusals_sum_up(m, n);
	permissions_event(m, n, missing, obs->question, NULL);
}

void node_expire_refusals(struct model *m, struct node *n)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	size_t before = n->refusal_count;
	/* Who polls slowly hears of it slowly. */
	int64_t passes_ms = m->leave_after_ms > 3 * REFUSAL_PASSES_MS ? m->leave_after_ms :
								      REFUSAL_PASSES_MS;
	for (size_t i = n->refusal_count; i-- > 0;) {
		const struct refusal *r = &n->refusals[i];
		/* Nobody asks again by himself: it stands until it works or the node is another process. */
		if (r->question == ASK_ACTION)
			continue;
		int64_t stands_ms = is_lasting(r->error) ? REFUSAL_STANDS_MS : passes_ms;
		bool group_went = r->arg[0] != '\0' && d != NULL && group_find(d, r->arg) == NULL;
		if (group_went || m->now_ms - r->at_ms > stands_ms)
			refusal_remove(n, i);
	}
	if (n->refusal_count != before)
		refusals_sum_up(m, n);
}

static struct refusal *action_refusal(struct node *n, const char *permission)
{
	for (size_t i = 0; i < n->refusal_count; i++)
		if (n->refusals[i].question == ASK_ACTION && strcmp(n->refusals[i].arg, permission) == 0)
			return &n->refusals[i];
	return NULL;
}

/* Only what the server said of permissions: everything else may be different the next time. */
void node_note_action(struct model *m, struct node *n, const struct observation *obs)
{
	const struct action_facts *a = obs->u.action;
	char name[PERMISSION_BYTES];
	struct refusal *r = action_refusal(n, permission_name(a->command, "", name));
	bool allowed = a->stage == ACTION_ACCEPTED || (a->stage == ACTION_NONE && a->outcome[0] == '\0');
	if (allowed && r != NULL) {
		refusal_remove(n, (size_t)(r - n->refusals));
		m->changed |= TOPIC_HEALTH;
	}
	if ((a->stage != ACTION_REFUSED && a->stage != ACTION_NONE) || obs->error != ERROR_NOPERM)
		return;
	if (r == NULL)
		r = refusal_add(n);
	*r = (struct refusal){ .question = ASK_ACTION, .error = ERROR_NOPERM, .at_ms = m->now_ms };
	text_format(r->arg, sizeof(r->arg), "%s", name);
	permission_format(r->text, sizeof(r->text), a->command, obs->text != NULL ? obs->text : "refused");
	m->changed |= TOPIC_HEALTH;
}

const struct refusal *node_action_refusal(const struct node *n, const char *permission)
{
	return action_refusal((struct node *)n, permission);
}

static void note_round_trip(struct node_link *l, const struct observation *obs)
{
	if (obs->rtt_us < 0)
		return;
	if (l->round_trips == 0 || obs->rtt_us < l->least_rtt_us)
		l->least_rtt_us = obs->rtt_us;
	if (l->round_trips == 0 || (obs->sent_ms >= l->last_reply_ms && l->round_trips < INT32_MAX))
		l->round_trips++;
}

void apply_answer(struct model *m, const struct observation *obs, struct node *n)
{
	/* A request that times out with all others is no stall of this server. */
	if (obs->answer != ANSWER_TIMEOUT || !contact_is_lost(deployment_get(m, n->deployment_id)))
		load_observe_reply(m, obs, n);
	if (obs->answer == ANSWER_TIMEOUT || obs->answer == ANSWER_LOST)
		return; /* the link reports its own trouble */
	if (n->link.woke && needs_reply(m, n) && !is_from_other_server(m, obs, n))
		end_stop(m, n);
	note_round_trip(&n->link, obs);
	if (obs->rtt_us > STALL_MS * 1000)
		n->link.resumed_ms = m->now_ms;
	n->link.last_reply_ms = m->now_ms;
	n->has_reported_watchers |= obs->question == ASK_SENTINEL_WATCHERS;
	if (obs->question == ASK_SENTINEL_WATCHERS && obs->answer == ANSWER_REFUSED && is_lasting(obs->error)) {
		n->watchers = FACT_UNKNOWN;
		m->changed |= TOPIC_HEALTH; /* see deployment_manager */
	}
	denials_answer(n, obs);
	if (obs->question == ASK_CONFIG)
		config_answer(m, obs, n);
	if (obs->question == ASK_SLOT_STATS && obs->answer == ANSWER_REFUSED)
		slot_stats_refused(m, n, obs->error);
	/* With a text a part of the answer could not be read. */
	if (obs->answer == ANSWER_OK && obs->text == NULL)
		refusal_over(m, n, obs);
	else if (is_refusal(n, obs))
		refusal_note(m, n, obs);
}

bool node_set_said_down(struct model *m, struct node *n, bool down, uint32_t by)
{
	if (n->said_down == down)
		return false;
	/* Sentinels are asked in turn: one that sees it well does not outvote one that does not. */
	const struct node *claims = node_get(m, n->said_down_by);
	if (!down && by != 0 && claims != NULL && claims->id != by && claims->link.state == LINK_UP)
		return false;
	n->said_down_by = down ? by : 0;
	n->said_down = down;
	n->said_down_ms = down ? m->now_ms : 0;
	m->changed |= TOPIC_HEALTH;
	return true;
}
