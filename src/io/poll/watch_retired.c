/* Tries the targets that have left, without a login. One that replies is added as at the start. */
#include "io/poll/watch_private.h"

#include <stdlib.h>

#include "base/mem.h"
#include "io/net/address_map.h"
#include "model/retired_targets.h"

struct retired_link {
	struct retired_link *next;
	struct watch *watch;
	struct link *link; /* NULL once the target has replied */
	uint32_t node_id;
};

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct retired_link *r = owner;
	const struct model *m = r->watch->config.model;
	const struct retired_target *t = retired_target_of(m, r->node_id);
	bool has_replied = state == LINK_UP || error > ERROR_OTHER;

	(void)reason;
	if (!t || !has_replied)
		return;
	const struct deployment *d = model_deployment(m, t->deployment_id);

	link_free(l);
	r->link = NULL;
	watch_add_target(r->watch, &t->addr, d->profile, d->named ? d->name : NULL);
}

static void add_link(struct watch *w, const struct retired_target *t)
{
	const struct deployment *d = model_deployment(w->config.model, t->deployment_id);
	const struct net_profile *profile = &w->config.profiles[d->profile];
	struct retired_link *r = mem_alloc(sizeof(*r));
	struct link_config config = {
	    .loop = w->config.loop,
	    .resolver = w->resolver,
	    .credentials = profile->credentials,
	    .tls = t->is_sentinel ? profile->tls_sentinel : profile->tls_data,
	    .proxy = &profile->proxy,
	    .addr = t->addr,
	    .identity = t->addr,
	    .timeout_ms = w->config.timeout_ms,
	    .knocks_only = true,
	    .callbacks = {.state = on_state},
	    .owner = r,
	};

	if (profile->map)
		address_map_apply(profile->map, &config.addr);
	*r = (struct retired_link){w->retired, w, link_new(&config), t->node_id};
	w->retired = r;
}

static void remove_link(struct retired_link **at)
{
	struct retired_link *r = *at;

	*at = r->next;
	link_free(r->link);
	free(r);
}

static bool has_link(const struct watch *w, uint32_t node_id)
{
	for (const struct retired_link *r = w->retired; r; r = r->next)
		if (r->node_id == node_id)
			return true;
	return false;
}

void watch_follow_retired(struct watch *w)
{
	for (struct retired_link **at = &w->retired; *at;) {
		if (retired_target_of(w->config.model, (*at)->node_id))
			at = &(*at)->next;
		else
			remove_link(at);
	}
	FOR_EACH_RETIRED_TARGET(t, w->config.model)
		if (!has_link(w, t->node_id))
			add_link(w, t);
}

void watch_forget_retired(struct watch *w)
{
	while (w->retired)
		remove_link(&w->retired);
}
