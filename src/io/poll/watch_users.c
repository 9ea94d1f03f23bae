/* Polls the ACL user names and rules of a master and its replicas: see model/acl_users.h. */
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "io/redis/acl_rules.h"
#include "io/redis/parse.h"
#include "model/acl_users.h"
#include "model/clients/client_errors.h"
#include "model/rewrite_policy.h"

#define POLL_INTERVAL_MS     30000
#define MISMATCH_INTERVAL_MS 3000   /* an operator may be adding the missing user */
#define DENIED_RETRY_MS      600000 /* each denial adds to the server's ACL LOG */

void watch_ask_users(struct entry *e)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	int64_t now_ms = model_now_ms(m), age_ms = now_ms - e->users_ms;

	if (!n || !acl_users_need_poll(m, n))
		return;
	if (e->users_ms != 0 && age_ms < POLL_INTERVAL_MS &&
	    (age_ms < MISMATCH_INTERVAL_MS ||
	     !(acl_users_differ(m, n) ||
	       (client_errors_of(n, FAULT_WRONG_PASSWORD) && acl_users_lack_login(n)))))
		return;
	if (watch_ask_once(e, ASK_USERS))
		e->users_ms = now_ms;
}

/* Sends the follow-up requests immediately, because --once waits only for pending requests. */
void watch_note_users(struct entry *e, bool is_barred)
{
	struct watch *w = e->watch;
	const struct node *n = model_node(w->config.model, e->id);
	const struct group *g = n ? model_group(w->config.model, n->group_id) : NULL;
	struct entry *other;

	if (is_barred)
		e->users_ms = clock_mono_ms() + DENIED_RETRY_MS;
	if (is_barred || !g || !acl_users_need_poll(w->config.model, n))
		return;
	for (size_t i = 0; i < g->member_count; i++)
		if ((other = watch_find_up(w, g->member_ids[i])))
			watch_ask_users(other);
	if ((other = watch_find_up(w, g->master_id)))
		watch_ask_applications(other);
}

/* Predicts whether ACL LIST is allowed. Trying it, or querying the user's permissions, could add a
 * denial to the server's ACL LOG. */
static bool may_list_acl(const struct entry *e, const struct node *n, const struct deployment *d)
{
	const struct watch_config *c = &e->watch->config;

	if (e->acl_list_refused || !node_version_from(n, 6, 0))
		return false;
	if (c->moves_masters && d->kind == KIND_REPLICATION && n->config_refused == ERROR_NOPERM &&
	    model_rewrite_policy(c->model, d->id) == REWRITE_UNSET)
		return true;
	return (d->profile < c->profile_count && c->profiles[d->profile].compares_acls) ||
	       (n->config_refused != ERROR_NOPERM && strcmp(link_user(e->link), "default") == 0);
}

void watch_ask_acl_rules(struct entry *e, const struct node *n, const struct deployment *d)
{
	if (may_list_acl(e, n, d))
		watch_ask_once(e, ASK_ACL_RULES);
}

const struct reply *watch_strip_acl_rules(struct entry *e, const struct reply *reply,
					  struct reply *out)
{
	struct watch *w = e->watch;

	if (reply->type == REPLY_ERROR) {
		enum server_error error = error_classify(reply->str, reply->len);

		e->acl_list_refused = error != ERROR_BUSY && error != ERROR_LOADING;
		return reply;
	}
	if (!w->password_numbers)
		w->password_numbers = mem_alloc(sizeof(*w->password_numbers));
	acl_rules_strip(&w->picked, reply, w->password_numbers);
	*out =
	    (struct reply){.type = REPLY_STRING, .str = buf_str(&w->picked), .len = w->picked.len};
	return out;
}
