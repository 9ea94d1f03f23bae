/* Tells the credentials what only the model knows of an address. They decide which login it gets. */
#include "io/poll/watch_private.h"

#include "model/history/import_copies.h"
#include "model/retired_targets.h"

static void note_members(struct credentials *c, const struct model *m, uint32_t deployment_id,
			 const struct endpoint *target)
{
	FOR_EACH_NODE(n, m, deployment_id)
		if (!n->is_target)
			credentials_note_member(c, target, node_dial(n));
}

/* A Sentinel that needs no password, or another one, shows that the URI has the data nodes'. */
static void note_uri(struct credentials *c, const struct watch *w, const struct node *target)
{
	const struct endpoint *addr = node_dial(target);
	size_t login = watch_login(w, target->id);
	bool is_its_own = login != CREDENTIALS_NO_LOGIN && credentials_is_from_uri(c, addr, login);

	if (target->is_sentinel && watch_find_up(w, target->id))
		credentials_note_uri(c, addr, is_its_own ? CREDENTIAL_SENTINEL : CREDENTIAL_DATA);
	else if (!target->is_sentinel && (!watch_kind_is_open(w, target) || target->watchers > 0))
		credentials_note_uri(c, addr, CREDENTIAL_DATA);
	note_members(c, w->config.model, target->deployment_id, addr);
}

static void update_deployment(struct credentials *c, const struct watch *w, uint32_t deployment_id)
{
	const struct model *m = w->config.model;

	FOR_EACH_NODE(n, m, deployment_id) {
		credentials_mark_remembered(c, node_dial(n), import_copies_is_remembered(m, n));
		if (n->is_target && credentials_have_rivals(c) &&
		    credentials_is_from_uri(c, node_dial(n), CREDENTIALS_NO_LOGIN))
			note_uri(c, w, n);
	}
	FOR_EACH_RETIRED_TARGET(t, m)
		if (t->deployment_id == deployment_id && credentials_have_rivals(c))
			note_members(c, m, deployment_id, &t->addr);
}

void watch_update_credentials(struct watch *w)
{
	FOR_EACH_DEPLOYMENT(d, w->config.model) {
		struct credentials *c =
		    w->config.profiles[d->profile < w->config.profile_count ? d->profile : 0]
			.credentials;

		if (!c)
			continue;
		unsigned generation = credentials_generation(c);

		update_deployment(c, w, d->id);
		if (credentials_generation(c) != generation)
			link_retry_logins(c);
	}
}
