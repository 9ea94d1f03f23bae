/* Polls the ACL user names of a master and its replicas: see model/acl_users.h. */
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/acl_users.h"
#include "model/clients/client_errors.h"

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
