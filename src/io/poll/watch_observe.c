/* Replies, messages and link states to observations, and those to the sink; replies to actions to
 * whoever sent them. */
#include "io/poll/watch_private.h"

#include <inttypes.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/span.h"
#include "base/cpu_cache.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/net/resolver.h"
#include "io/redis/parse.h"
#include "model/warm.h"

#define NODES_ON_CHANGE_MAX 3    /* a round, in larger clusters */
#define RESYNC_GROUPS_MAX   32   /* asked at once after a subscription; the round does the rest */

static bool cluster_info_changed(const struct cluster_info_facts *a,
				 const struct cluster_info_facts *b)
{
	return a->state_ok != b->state_ok || a->slots_assigned != b->slots_assigned ||
	       a->slots_ok != b->slots_ok || a->slots_pfail != b->slots_pfail ||
	       a->slots_fail != b->slots_fail || a->known_nodes != b->known_nodes ||
	       a->size != b->size || a->current_epoch != b->current_epoch ||
	       a->my_epoch != b->my_epoch;
}

/* CLUSTER INFO is the change detector: what changed is read from the node that noticed. After a
 * failover in a large cluster that is every node, so there only some are asked. */
static void after_cluster_info(struct entry *e, const struct cluster_info_facts *facts)
{
	struct watch *w = e->watch;
	bool changed = e->have_cluster_info && cluster_info_changed(&e->cluster_info, facts);

	e->cluster_info = *facts;
	e->have_cluster_info = true;
	if (!changed)
		return;
	w->cluster_changed_ms = clock_mono_ms();
	if (!watch_asks_all(w, facts->known_nodes) && w->nodes_on_change >= NODES_ON_CHANGE_MAX)
		return;
	if (watch_ask_once(e, ASK_CLUSTER_NODES))
		w->nodes_on_change++;
}

/* --- actions --------------------------------------------------------------------------------- */

static void action_done(struct watch *w, uint32_t token, enum answer answer,
			enum server_error error, const char *text)
{
	for (struct pending_action **p = &w->actions; *p; p = &(*p)->next) {
		struct pending_action *a = *p;

		if (a->token != token)
			continue;
		*p = a->next;
		a->done(a->tag, answer, error, text, a->owner);
		free(a);
		return;
	}
}

/* In one line; of a list its elements. */
static void reply_text(const struct reply *reply, char *out, size_t size)
{
	size_t len;

	if (reply->type == REPLY_INTEGER)
		text_format(out, size, "%" PRId64, reply->integer);
	else if (reply->str)
		text_clean(out, size, reply->str, reply->len);
	for (size_t i = 0; i < reply->element_count && (len = strlen(out)) + 2 < size; i++) {
		if (i > 0)
			out[len++] = ' ';
		reply_text(reply->elements[i], out + len, size - len);
	}
}

static void take_action_reply(struct watch *w, uint32_t token, const struct reply *reply,
			      enum answer failure)
{
	char text[256] = "";

	if (!reply) {
		action_done(w, token, failure, ERROR_OTHER,
			    failure == ANSWER_TIMEOUT ? "no reply in time" : "connection lost");
		return;
	}
	/* If the first command of a transaction has failed, the replies of the others are noise. */
	bool starts_with_error = reply->element_count > 0 && reply->elements[0]->type == REPLY_ERROR;

	reply_text(starts_with_error ? reply->elements[0] : reply, text, sizeof(text));
	if (reply->type == REPLY_ERROR)
		action_done(w, token, ANSWER_REFUSED, error_classify(reply->str, reply->len), text);
	else
		action_done(w, token, ANSWER_OK, ERROR_NONE, text);
}

/* Closing a link calls nothing back, so what waits for a reply on it is told here. */
void watch_abandon_actions(struct watch *w, uint32_t node_id)
{
	struct pending_action *a = w->actions;

	while (a) {
		if (a->node_id != node_id) {
			a = a->next;
			continue;
		}
		action_done(w, a->token, ANSWER_LOST, ERROR_OTHER, "connection closed");
		a = w->actions;
	}
}

bool watch_send(struct watch *w, uint32_t node_id, int argc, const char *const *argv, uint32_t tag,
		watch_action_done *done, void *owner)
{
	struct entry *e = watch_find_up(w, node_id);
	struct pending_action *a;

	if (!e || !link_ask_argv(e->link, argc, argv, ++w->last_token))
		return false;
	link_reset_on_close(e->link);
	w->acted_ms = clock_mono_ms();
	watch_name_link(e, argc, argv);
	a = mem_alloc(sizeof(*a));
	a->token = w->last_token;
	a->tag = tag;
	a->node_id = e->id;
	a->done = done;
	a->owner = owner;
	a->next = w->actions;
	w->actions = a;
	return true;
}

void watch_extend_timeout(struct watch *w, uint32_t node_id, int64_t extra_ms)
{
	struct entry *e = watch_find_entry(w, node_id);

	if (e && e->link)
		link_extend_timeout(e->link, extra_ms);
}

void watch_withdraw_commands(struct watch *w, uint32_t node_id)
{
	struct entry *e = watch_find_up(w, node_id);
	bool is_pending = false;

	for (const struct pending_action *a = w->actions; a; a = a->next)
		is_pending |= a->node_id == node_id;
	if (e && is_pending)
		link_reconnect(e->link);
}

/* --- what links call back -------------------------------------------------------------------- */

/* Before the sink: what the answer is needed for here. obs->u is the parser's, gone afterwards. */
static void before_apply(struct entry *e, const struct observation *obs)
{
	if (obs->question == ASK_INFO && obs->answer == ANSWER_OK && obs->u.info)
		e->mode = obs->u.info->mode;
	if (obs->question == ASK_CLUSTER_INFO && obs->answer == ANSWER_OK && obs->u.cluster_info)
		after_cluster_info(e, obs->u.cluster_info);
}

/* True for a refusal that asking again would not end. A script or a load ends by itself. */
static bool is_barred(const struct observation *obs)
{
	return obs->answer == ANSWER_REFUSED && obs->error != ERROR_BUSY && obs->error != ERROR_LOADING &&
	       obs->error != ERROR_MASTERDOWN && obs->error != ERROR_CLUSTERDOWN;
}

/* Notes refusals, and asks the optional questions that an answer may call for. */
static void ask_further(struct entry *e, const struct observation *obs)
{
	enum question q = obs->question == ASK_INFO_BRIEF ? ASK_INFO : obs->question;
	const struct node *n = model_node(e->watch->config.model, e->id);
	bool may_have_errors = obs->question == ASK_INFO || (q == ASK_INFO && n && n->error_run_count > 0);

	watch_note_settings(e, obs, is_barred(obs));
	e->relay_refused |= (q == ASK_INFO_CACHE || q == ASK_CLUSTER_SHARDS) && is_barred(obs);
	if (q == ASK_INFO || q == ASK_CONFIG || (q == ASK_CLUSTER_INFO && !e->cluster_info.state_ok))
		watch_ask_settings(e, obs->question);
	if (q == ASK_INFO) {
		watch_ask_link_ages(e->watch, e->id);
		watch_introduce(e);
		watch_ask_in_doubt(e);
	}
	if (may_have_errors || q == ASK_ACL_RULES)
		watch_ask_culprits(e);
	if (q == ASK_ACL_RULES)
		watch_note_logins(e, obs);
	watch_note_culprits(e, q, is_barred(obs));
	if (q == ASK_INFO)
		watch_look_for_monitor(e);
	if (q == ASK_INFO || q == ASK_COMMANDS)
		watch_ask_applications(e);
	if (may_have_errors || q == ASK_CLUSTER_INFO || q == ASK_CLUSTER_NODES)
		watch_ask_users(e);
	if (q == ASK_USERS)
		watch_note_users(e, is_barred(obs));
	if (q == ASK_INFO || q == ASK_CLUSTER_NODES)
		watch_count_open_slot(e);
	if (q == ASK_COMMAND_INFO && obs->answer <= ANSWER_MALFORMED)
		watch_note_command_info(e, is_barred(obs) || obs->answer == ANSWER_MALFORMED);
	if (q == ASK_SLOT_KEYS)
		watch_note_slot_keys(e, is_barred(obs));
	if (q == ASK_INFO)
		watch_ask_slot_stats(e);
	if (q == ASK_CLUSTER_INFO)
		watch_ask_migrations(e);
	if (q == ASK_MIGRATIONS)
		watch_note_migrations(e, is_barred(obs));
	if (q == ASK_SLOT_STATS)
		watch_note_slot_stats(e, is_barred(obs));
	if (q == ASK_COMMANDS && obs->answer == ANSWER_OK)
		watch_ask_logs(e);
	if (q == ASK_CLIENTS || (q == ASK_COMMANDS && !(e->link && link_has_pending(e->link, ASK_SLOW_LOG))) || q == ASK_SLOW_LOG)
		watch_look_twice(e);
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us, int64_t recv_us,
		     void *owner)
{
	struct entry *e = owner;
	struct watch *w = e->watch;
	struct observation obs = { .question = q, .answer = failure, .node_id = e->id, .arg = arg,
				   .sent_ms = sent_us / 1000, .recv_ms = recv_us / 1000,
				   .rtt_us = -1 };
	bool first = !(e->done & QUESTION_BIT(q));
	struct reply picked;
	struct picked_dump dump;
	unsigned topics;

	(void)l;
	if (q == ASK_ACTION) {
		e->action_errors += reply && reply->type == REPLY_ERROR;
		if (!watch_take_clients(w, tag, reply, failure))
			take_action_reply(w, tag, reply, failure);
		return;
	}
	if (q == ASK_INFO) {
		cpu_cache_warm(e, sizeof(*e));
		node_warm(model_node(w->config.model, e->id));
	}
	e->done |= QUESTION_BIT(q);
	/* Of the same moment as recv_ms: a busy machine may have got here much later. */
	obs.wall_ms = clock_wall_at_ms(obs.recv_ms);
	if (reply) {
		obs.rtt_us = recv_us - sent_us > INT32_MAX ? INT32_MAX : (int32_t)(recv_us - sent_us);
		if (q == ASK_CLUSTER_NODES && watch_knows_nodes(e, reply, &obs))
			return;
		if (q == ASK_CLIENTS || q == ASK_CULPRITS || q == ASK_APPLICATIONS)
			watch_ask_about_commands(e, reply);
		if (q == ASK_STARTERS)
			reply = watch_pick_starters(w, reply, &picked);
		if (q == ASK_CULPRITS || q == ASK_ACL_LOG)
			reply = watch_pick_culprits(e, q, reply, &picked);
		if (q == ASK_APPLICATIONS)
			reply = watch_pick_applications(e, reply, &picked);
		if (q == ASK_SLOW_LOG || q == ASK_LARGE_REPLIES)
			reply = watch_strip_log(e, reply, &picked);
		if (q == ASK_CONFIG)
			reply = watch_pick_dump(e, reply, &dump);
		if (q == ASK_FUNCTION)
			reply = watch_pick_function(reply, &picked);
		if (q == ASK_ACL_RULES)
			reply = watch_strip_acl_rules(e, arg, reply, &picked);
		obs.raw = reply;
		parse_reply(w->parser, obs.again ? watch_own_line(reply, &picked) : reply, &obs);
	}
	if (q == ASK_INFO)
		node_warm_parts(w->config.model, model_node(w->config.model, e->id));
	if (q == ASK_INFO && !watch_accept_info(e, &obs))
		return;
	if (reply) {
		before_apply(e, &obs);
		obs.action_errors = e->action_errors;
		e->action_errors = 0;
	}
	watch_note_group_answer(e, q, tag, obs.answer);
	topics = watch_give(w, &obs);
	/* This is a second connection to a known server, and will be closed. Denials that nobody reads would count as a client's. */
	if (q == ASK_INFO && model_node_resolve(w->config.model, e->id) != e->id)
		return;
	if (obs.question == ASK_INFO)
		watch_note_version(e);
	if (first && (q == ASK_INFO || (q == ASK_CLUSTER_NODES && e->mode == MODE_UNKNOWN)))
		watch_ask_follow_ups(e);
	if (q == ASK_INFO && reply && watch_entry_mode(e) == MODE_SENTINEL)
		watch_note_masters(e, reply);
	if (q == ASK_SENTINEL_MASTERS && topics & (TOPIC_TOPOLOGY | TOPIC_HEALTH))
		watch_sentinel_has_news(e);
	ask_further(e, &obs);
	if (q == ASK_SENTINEL_MASTERS && (first || (topics & TOPIC_TOPOLOGY)))
		w->groups_now = true;
}

/* On a data node only the Sentinels' hello channel is subscribed. */
static void on_message(struct link *l, const char *channel, size_t channel_len,
		       const char *payload, size_t payload_len, void *owner)
{
	struct entry *e = owner;
	bool hello = watch_entry_mode(e) != MODE_SENTINEL;
	struct reply parts[3] = {
		{ .type = REPLY_STRING, .str = "message", .len = 7 },
		{ .type = REPLY_STRING, .str = channel, .len = channel_len },
		{ .type = REPLY_STRING, .str = payload, .len = payload_len },
	};
	struct reply *list[3] = { &parts[0], &parts[1], &parts[2] };
	const struct reply raw = { .type = REPLY_ARRAY, .elements = list, .element_count = 3 };
	struct observation obs = { .question = hello ? ASK_SENTINEL_HELLO : ASK_MESSAGE,
				   .node_id = e->id, .recv_ms = clock_mono_ms(),
				   .wall_ms = clock_wall_ms(), .rtt_us = -1, .raw = &raw };

	(void)l;
	parse_reply(e->watch->parser, &raw, &obs);
	if (obs.answer != ANSWER_OK)
		return;
	watch_give(e->watch, &obs);
	if (!hello)
		watch_sentinel_has_news(e);
	/* A Sentinel that has answered lists the rest, unless they do not hear each other. */
	const struct node *n = hello ? model_node(e->watch->config.model, e->id) : NULL;
	const struct group *g = n ? model_group(e->watch->config.model, n->group_id) : NULL;
	if (n && !watch_is_plain(e) &&
	    (!sentinels_may_have_rivals(e->watch->config.model, n, e->listened) || g->rival_ms != 0))
		e->hello_since_ms = 0;
}

static void give_link_state(struct entry *e, bool events, enum link_state state,
			    enum server_error error, const char *reason)
{
	const struct link *l = events ? e->events : e->link;
	struct link_facts facts = { .state = state, .events = events,
				    .open = state == LINK_UP && l && link_is_open(l),
				    .cause = l ? link_cause(l) : LINK_CAUSE_OTHER };
	struct observation obs = { .question = ASK_LINK, .node_id = e->id, .error = error,
				   .text = reason, .recv_ms = clock_mono_ms(),
				   .wall_ms = clock_wall_ms(), .rtt_us = -1 };

	obs.u.link = &facts;
	watch_give(e->watch, &obs);
}

/* Only the command connection tries a data node's password at a Sentinel. The subscription follows it. */
static void follow_login_with_events(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	if (!n || !n->is_sentinel || !e->watch->config.subscribe)
		return;
	if (e->events)
		link_retry_now(e->events);
	else
		watch_nodes_changed(e->watch);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct entry *e = owner;

	e->state = state;
	watch_note_handshake(e, l);
	give_link_state(e, false, state, error, reason);
	if (state >= LINK_FAILED) {
		watch_try_other_way(e, error);
		watch_ask_peer_about(e);
		watch_look_soon(e->watch);
	}
	if (state != LINK_UP)
		return;
	follow_login_with_events(e);
	e->asked = 0;
	e->has_name = false;
	e->users_ms = 0;
	e->compared_round = e->sentinel_errors = 0;
	e->has_asked_commands = false;
	e->acl_list_refused = e->relay_refused = e->knock_cannot_resume = false;
	e->done = 0;
	e->nodes_applied_ms = 0; /* another process may answer now */
	e->have_cluster_info = false;
	e->config_refused_ms = e->command_info_ms = 0;
	e->slot_keys_ms = e->stats_ms = e->migrations_ms = 0;
	e->address = ADDRESS_OPEN;
	e->has_checked_virtual_ip = false;
	memset(e->config_ms, 0, sizeof(e->config_ms));
	watch_ask_once(e, ASK_INFO);
	watch_ask_behind(e);
	e->watch->groups_now = true; /* a Sentinel more that can be asked */
}

/* Published events are never repeated, so all that they could have told is read again. */
static void on_event_state(struct link *l, enum link_state state, enum server_error error,
			   const char *reason, void *owner)
{
	struct entry *e = owner;
	const struct model *m = e->watch->config.model;
	const struct node *n;
	const struct deployment *d;

	(void)l;
	give_link_state(e, true, state, error, reason);
	if (watch_entry_mode(e) != MODE_SENTINEL) {
		if (state >= LINK_FAILED)
			e->hello_since_ms = 0; /* refused, most likely: not to be waited for */
		return;
	}
	n = state == LINK_UP ? model_node(m, e->id) : NULL;
	if (!n || !e->link || !link_is_up(e->link))
		return;
	watch_ask_once(e, ASK_SENTINEL_MASTERS);
	d = model_deployment(m, n->deployment_id);
	for (size_t i = 0; d && i < d->group_count && i < RESYNC_GROUPS_MAX; i++) {
		watch_ask(e, ASK_SENTINEL_REPLICAS, d->groups[i]);
		watch_ask(e, ASK_SENTINEL_SENTINELS, d->groups[i]);
	}
}

/* Sentinel's auth-pass is one of each master, too. */
static const char *master_of(void *owner)
{
	const struct entry *e = owner;
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	const struct group *g = n ? model_group(m, n->group_id) : NULL;

	return g ? g->name : NULL;
}

/* True if redoubt knows n by a name of that host. The model keeps no name of several hosts. */
static bool resolves_to(const struct node *n, const char *host)
{
	struct span rest = { n->host_addrs, endpoint_is_set(&n->dial) ? 0 : strlen(n->host_addrs) };

	while (rest.len > 0)
		if (span_is(span_cut(&rest, ' '), host))
			return true;
	return false;
}

static const struct link *neighbour_of(void *owner)
{
	const struct entry *e = owner;
	const struct model *m = e->watch->config.model;
	const struct node *sentinel = model_node(m, e->id), *n;

	for (size_t at = 0; sentinel && sentinel->is_sentinel && (n = model_next_member(m, sentinel->deployment_id, &at));) {
		struct endpoint beside = sentinel->addr;

		beside.port = n->addr.port;
		if (!n->is_sentinel && !n->link.open && (node_is_at(m, n, &beside) || resolves_to(n, beside.host)) &&
		    watch_find_up(e->watch, n->id))
			return watch_find_up(e->watch, n->id)->link;
	}
	return NULL;
}

/* For the model what it stands for is a reply like any other, so that a recording has it. Where a map
 * leads elsewhere, the name is not the announced one. */
static void on_resolved(struct link *l, const struct resolved *addrs, void *owner)
{
	struct entry *e = owner;
	const struct node *n = model_node(e->watch->config.model, e->id);
	const struct endpoint *dialled = link_addr(l);
	struct buf text = BUF_INIT;

	if (!n || !node_is_at(e->watch->config.model, n, dialled))
		return;
	watch_format_addresses(addrs, &text);
	if (strcmp(buf_str(&text), dialled->host) != 0 && text.len < sizeof(e->addrs) &&
	    strcmp(buf_str(&text), e->addrs) != 0) {
		snprintf(e->addrs, sizeof(e->addrs), "%s", buf_str(&text));
		watch_report_resolved(e, NULL, buf_str(&text));
	}
	buf_free(&text);
}

const struct link_callbacks watch_command_callbacks = {
	.resolved = on_resolved,
	.state = on_state, .reply = on_reply, .master = master_of, .neighbour = neighbour_of
};
const struct link_callbacks watch_event_callbacks = {
	.master = master_of,
	.state = on_event_state,
	.reply = on_reply,
	.message = on_message,
};
