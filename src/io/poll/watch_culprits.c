/* Finds out who is behind something: the client that causes errors, the client that started a
 * failover, or an unknown Sentinel. */
#include <string.h>
#include <strings.h>

#include "analysis/health/health.h"
#include "analysis/health/suspicion.h"
#include "analysis/sentinel/promotion_acl.h"
#include "base/buf.h"
#include "base/clock.h"
#include "io/poll/watch_private.h"
#include "io/redis/culprits.h"
#include "io/redis/parse.h"
#include "model/clients/client_errors.h"
#include "model/clients/client_list.h"
#include "model/clients/clients.h"
#include "model/failover/failovers.h"
#include "model/failover/manager.h"
#include "model/node_settings.h"

/* --- errors and unknown Sentinels ------------------------------------------------------------- */

/*
 * Optional requests that the minimal ACL does not allow. They find the client that causes errors,
 * and unknown Sentinels that also monitor a master.
 *
 * A failed login's user name may be a misplaced password, so it is kept only if a member of the
 * group has that user, or if it has at most three bytes.
 */

#define REPEAT_MS          5000
#define WATCHERS_REPEAT_MS 30000
#define SENTINEL_USER_MS   60000
#define PEER_ERRORS_MIN    20 /* a Sentinel repeats a refused hello ten times a second */
#define PEER_ERRORS_MS     3000

/* A replica always has two clients: its master and redoubt. */
static bool needs_client_list(const struct node *n)
{
	if (client_list_is_long(n))
		return false;
	if (node_is_writable_replica(n) && n->info.connected_clients > 2)
		return true;
	return (client_errors_of(n, FAULT_WRITES_TO_REPLICA) && n->info.role != ROLE_MASTER) ||
	       node_buffers_percent(n) > 0 || client_writes_to_writable_replica(n);
}

static bool needs_acl_log(const struct model *m, const struct node *n)
{
	return client_errors_of(n, FAULT_WRONG_PASSWORD) || client_errors_of(n, FAULT_FORBIDDEN) ||
	       client_errors_seem_harmless(n) ||
	       (n->info.errors_noperm > 0 && sentinels_sought(m, n));
}

/* Only a snapshot, which does not subscribe, would otherwise wait for the next failed login. */
static bool needs_login_date(const struct entry *e, const struct node *n)
{
	return !e->watch->config.subscribe && !(e->asked & QUESTION_BIT(ASK_ACL_LOG)) &&
	       suspicion_needs_acl_log(n);
}

static void request_if_due(struct entry *e, enum question q, int64_t *due_ms, int64_t interval_ms)
{
	int64_t now_ms = clock_mono_ms();

	if (now_ms >= *due_ms && watch_ask_once(e, q))
		*due_ms = now_ms + interval_ms;
}

/* A Sentinel's INFO counts all errors together; its ACL LOG shows whether it refuses its peers. */
static void ask_sentinel(struct entry *e, const struct node *n)
{
	int64_t errors = n->info.error_replies, now_ms = clock_mono_ms();
	bool has_news = errors != FACT_UNKNOWN && errors - e->sentinel_errors >= PEER_ERRORS_MIN;

	if ((!has_news && !culprit_of(n, FAULT_NO_HELLO)) || now_ms < e->acl_log_ms ||
	    !watch_ask_once(e, ASK_ACL_LOG))
		return;
	e->acl_log_ms = now_ms + PEER_ERRORS_MS;
	e->sentinel_errors = errors;
}

void watch_ask_culprits(struct entry *e)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);

	if (!n || !node_answers(n))
		return;
	if (n->is_sentinel) {
		ask_sentinel(e, n);
		return;
	}
	if (client_errors_are_growing(n, FAULT_WRONG_PASSWORD))
		watch_ask_users(e); /* before ACL LOG, which needs the names */
	/* The event for a new error names the client, so send these requests immediately. */
	if (client_errors_await_culprit(m, n, FAULT_WRITES_TO_REPLICA))
		watch_ask_once(e, ASK_CULPRITS);
	if (client_errors_await_culprit(m, n, FAULT_WRONG_PASSWORD) ||
	    client_errors_await_culprit(m, n, FAULT_FORBIDDEN))
		watch_ask_once(e, ASK_ACL_LOG);
	if (needs_client_list(n) || may_keep_publishers(m, n, model_now_ms(m)))
		request_if_due(e, ASK_CULPRITS, &e->culprits_ms,
			       REPEAT_MS + clients_list_pause_ms(n));
	if (clock_mono_ms() + SENTINEL_USER_MS >= e->culprits_ms &&
	    promotion_acl_needs_clients(m, n))
		request_if_due(e, ASK_CULPRITS, &e->sentinel_user_ms, SENTINEL_USER_MS);
	if (!needs_acl_log(m, n) && promotion_acl_needs_log(m, n))
		request_if_due(e, ASK_ACL_LOG, &e->acl_log_ms, WATCHERS_REPEAT_MS);
	if (needs_acl_log(m, n) || needs_login_date(e, n))
		request_if_due(e, ASK_ACL_LOG, &e->acl_log_ms, REPEAT_MS);
	if (node_is_watched_master(m, n) && !watch_is_plain(e))
		request_if_due(e, ASK_SENTINEL_WATCHERS, &e->rivals_ms, WATCHERS_REPEAT_MS);
	if (manager_needs_publishes(m, n))
		watch_ask_once(e, ASK_COMMANDS);
}

void watch_note_culprits(struct entry *e, enum question q, bool is_barred)
{
	int64_t *due_ms = q == ASK_CULPRITS            ? &e->culprits_ms
			  : q == ASK_ACL_LOG           ? &e->acl_log_ms
			  : q == ASK_SENTINEL_WATCHERS ? &e->rivals_ms
						       : NULL;

	if (q == ASK_SENTINEL_WATCHERS)
		e->listened = e->events && link_is_up(e->events);
	if (due_ms && is_barred)
		*due_ms = clock_mono_ms() + DENIED_RETRY_MS;
}

/* Passes the user names of the node's group; none while the node's own are unknown. */
static void pick_acl_log(struct entry *e, const struct reply *reply)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	const struct group *g = n ? model_group(m, n->group_id) : NULL;
	struct buf users = BUF_INIT;

	if (n && n->is_sentinel) {
		culprits_extract_refused_peer(&e->watch->picked, reply);
		return;
	}
	FOR_EACH_MEMBER(member, m, g)
		if (node_settings_of(n)->users[0])
			buf_addf(&users, "%s ", node_settings_of(member)->users);
	culprits_extract_acl_log(&e->watch->picked, reply, buf_str(&users));
	buf_free(&users);
}

const struct reply *watch_pick_culprits(struct entry *e, enum question q, const struct reply *reply,
					struct reply *out)
{
	struct watch *w = e->watch;

	if (reply->type == REPLY_ERROR)
		return reply;
	buf_reset(&w->picked);
	if (q == ASK_ACL_LOG)
		pick_acl_log(e, reply);
	else if (reply->str)
		culprits_extract_clients(&w->picked, model_node(w->config.model, e->id), reply->str,
					 reply->len);
	*out =
	    (struct reply){.type = REPLY_STRING, .str = buf_str(&w->picked), .len = w->picked.len};
	return out;
}

/* --- manual failovers ------------------------------------------------------------------------- */

/* Finds the client that started a manual failover, from CLIENT LIST of the server that got the
 * command. When redoubt starts a failover, it names its connection after the operator. */

#define KEEP_NAME_MS 30000 /* other redoubt processes may poll infrequently */

void watch_ask_starters(struct watch *w)
{
	const struct model *m = w->config.model;
	uint32_t ids[STARTER_PLACES];

	for (size_t i = 0; i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);
		size_t count = failover_starter_places(m, f, ids);

		for (size_t k = 0; k < count; k++) {
			struct entry *e = watch_find_up(w, ids[k]);

			if (e && e->starter_of != f->id && watch_ask(e, ASK_STARTERS, NULL))
				e->starter_of = f->id;
		}
	}
}

const struct reply *watch_pick_starters(struct watch *w, const struct reply *reply,
					struct reply *out)
{
	buf_reset(&w->picked);
	if (reply->type != REPLY_STRING || !starters_pick(&w->picked, reply->str, reply->len))
		return reply;
	*out =
	    (struct reply){.type = REPLY_STRING, .str = buf_str(&w->picked), .len = w->picked.len};
	return out;
}

/* --- naming redoubt's own connection ---------------------------------------------------------- */

static bool is_one_of(const char *word, const char *const *words)
{
	while (*words && strcasecmp(word, *words) != 0)
		words++;
	return *words;
}

static bool has_master_named(const struct entry *e, const char *master)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);

	return n && model_monitored_group(m, n->deployment_id, master);
}

/* False for the deliberately invalid commands with which a dialog tests ACL permissions. */
static bool is_failover_command(const struct entry *e, int argc, const char *const *argv)
{
	static const char *const cluster[] = {"FORCE", "TAKEOVER", NULL};
	static const char *const standalone[] = {"TO", "TIMEOUT", NULL};

	if (strcasecmp(argv[0], "FAILOVER") == 0)
		return argc == 1 || is_one_of(argv[1], standalone);
	if (argc < 2 || strcasecmp(argv[1], "FAILOVER") != 0)
		return false;
	if (strcasecmp(argv[0], "CLUSTER") == 0)
		return argc == 2 || is_one_of(argv[2], cluster);
	return strcasecmp(argv[0], "SENTINEL") == 0 && argc > 2 && has_master_named(e, argv[2]);
}

/* Uses HELLO, which unlike CLIENT SETNAME needs no permission. The reply is ignored: the name is
 * optional, and servers before 6.0 lack HELLO. */
static void set_name(struct entry *e, const char *name)
{
	const char *const argv[] = {"HELLO", "2", "SETNAME", name[0] ? name : POLL_CLIENT_NAME};

	e->has_name = true;
	if (e->link)
		link_ask_argv(e->link, 4, argv, 0);
}

void watch_introduce(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	if (e->has_name || !n || !node_answers(n) || n->is_sentinel ||
	    n->info.program != PROGRAM_REDIS || !node_version_from(n, 6, 2))
		return;
	set_name(e, "");
}

void watch_name_link(struct entry *e, int argc, const char *const *argv)
{
	char name[STARTER_NAME_BYTES];

	if (!e->watch->config.operator_name || !is_failover_command(e, argc, argv))
		return;
	starter_name(name, e->watch->config.operator_name);
	set_name(e, name);
	e->is_named = true;
	e->watch->named_ms = clock_mono_ms();
}

void watch_call_link(struct watch *w, uint32_t node_id, const char *name)
{
	struct entry *e = watch_find_up(w, node_id);

	if (e && !e->is_named)
		set_name(e, name);
}

void watch_drop_names(struct watch *w)
{
	if (w->named_ms == 0 || clock_mono_ms() - w->named_ms < KEEP_NAME_MS)
		return;
	w->named_ms = 0;
	for (size_t i = 0; i < w->entry_count; i++) {
		if (w->entries[i]->is_named)
			set_name(w->entries[i], "");
		w->entries[i]->is_named = false;
	}
}
