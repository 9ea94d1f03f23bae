/* Makes new connections where a password hides a change: existing connections stay logged in when a
 * server gets one, and a server that has refused redoubt's has no connection that could break. */
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "analysis/reach/edges.h"

#define POLL_INTERVAL_MS 3000

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct entry *e = owner;
	const struct link_facts with_password = {.state = LINK_UP};
	struct observation obs = {.question = ASK_LINK,
				  .node_id = e->id,
				  .recv_ms = clock_mono_ms(),
				  .wall_ms = clock_wall_ms(),
				  .rtt_us = -1,
				  .u.link = &with_password};
	bool has_password = state == LINK_AUTH_ERROR || (state == LINK_UP && !link_is_open(l));

	(void)error;
	(void)reason;
	if (state < LINK_UP)
		return;
	link_free(l);
	e->greeting = NULL;
	if (has_password && e->link && link_is_up(e->link))
		watch_give(e->watch, &obs);
}

void watch_look_for_password(struct entry *e)
{
	static const struct link_callbacks callbacks = {.state = on_state};
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	int64_t now_ms = model_now_ms(m);

	if (!n || e->greeting || !e->link || now_ms < e->greeting_ms ||
	    !server_lacks_password(m, n))
		return;
	e->greeting_ms = now_ms + POLL_INTERVAL_MS;
	e->greeting = link_new_twin(e->link, &callbacks);
}

void watch_recheck_rejection(struct entry *e)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);

	if (!n || !e->link)
		return;
	bool is_missed = reach_is_missed(m, n);

	/* Only once for each loss, because the server logs every refused login. */
	if (is_missed && !e->was_missed)
		link_retry_now(e->link);
	e->was_missed = is_missed;
}

size_t watch_login(const struct watch *w, uint32_t node_id)
{
	const struct entry *e = watch_find_up(w, node_id);

	return e ? link_login(e->link) : CREDENTIALS_NO_LOGIN;
}
