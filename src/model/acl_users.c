#include "model/acl_users.h"

#include <string.h>

#include "base/text.h"
#include "model/load/load.h"
#include "model/clients/client_errors.h"

bool acl_users_next(const char **list, char out[static SETTING_VALUE_BYTES])
{
	size_t len;

	*list += strspn(*list, " ");
	len = strcspn(*list, " ");
	text_clean(out, SETTING_VALUE_BYTES, *list, len);
	*list += len;
	return len > 0;
}

bool acl_users_contain(const char *list, const char *user)
{
	size_t len = strlen(user);

	for (size_t own; *list; list += own + (list[own] == ' '))
		if ((own = strcspn(list, " ")) == len && memcmp(list, user, len) == 0)
			return true;
	return false;
}

/* Returns n's ACL user names, or "" if they have not been read since n's last restart. */
static const char *users_of(const struct node *n)
{
	return n ? node_settings_of(n)->users : "";
}

static bool has_refused_logins(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n->info.errors_wrongpass > 0)
			return true;
	return false;
}

bool acl_users_need_poll(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!n->is_sentinel && client_errors_are_growing(n, FAULT_WRONG_PASSWORD))
		return node_answers(n);
	if (!master || g->member_count < 2 || !node_answers(n) || !node_version_from(n, 6, 0) ||
	    model_node_count(m) > LOAD_MANY_NODES)
		return false;
	if (has_refused_logins(m, g))
		return true;
	if (n == master)
		return g->comeback.last_count > 0 || users_of(n)[0];
	return users_of(master)[0] && strcmp(users_of(master), "default") != 0;
}

/* Login failures of Sentinels, replicas and redoubt are reported elsewhere. */
const struct application *acl_user_client(const struct node *master, const char *user)
{
	const struct clients *c = node_clients(master);

	for (size_t i = 0; c && i < c->application_count; i++)
		if (c->applications[i].kind == CLIENT_APPLICATION &&
		    strcmp(c->applications[i].user, user) == 0)
			return &c->applications[i];
	return NULL;
}

bool acl_users_find_missing(const struct node *master, const struct node *replica,
			    struct missing_user *out)
{
	const char *list = users_of(master), *own = users_of(replica);
	struct missing_user user;

	*out = (struct missing_user){0};
	if (!own[0] || strcmp(list, own) == 0)
		return false;
	while (!out->client && acl_users_next(&list, user.name)) {
		if (acl_users_contain(own, user.name))
			continue;
		user.client = acl_user_client(master, user.name);
		if (user.client || !out->name[0])
			*out = user;
	}
	return out->name[0] != '\0';
}

bool acl_users_lack_login(const struct node *n)
{
	const struct culprit *c = culprit_of(n, FAULT_WRONG_PASSWORD);

	return c && c->user[0] && users_of(n)[0] && !acl_users_contain(users_of(n), c->user);
}

bool acl_users_differ(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	struct missing_user user;

	for (size_t i = 0; users_of(master)[0] && i < g->member_count; i++)
		if (acl_users_find_missing(master, model_node(m, g->member_ids[i]), &user))
			return true;
	return false;
}
