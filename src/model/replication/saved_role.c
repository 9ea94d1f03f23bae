#include "model/replication/saved_role.h"

#include <string.h>

#include "model/store.h"

static bool is_noted(const struct node *n)
{
	const struct saved_role *s = &n->copy.saved_role;

	return s->is_noted && n->info_at_ms != 0 && strcmp(s->run_id, n->run_id) == 0;
}

bool role_is_unsaved(const struct node *n)
{
	const struct endpoint *master = &n->copy.saved_role.master;

	if (!is_noted(n))
		return false;
	return n->info.role == ROLE_REPLICA ? !endpoint_equal(master, &n->info.master)
					    : endpoint_is_set(master);
}

/* The first count is read before the change. Only 7.0 and later count subcommands. */
bool saved_role_needs_count(const struct node *n)
{
	return is_noted(n) && node_version_from(n, 7, 0) &&
	       (n->copy.saved_role.rewrites == FACT_UNKNOWN || role_is_unsaved(n));
}

void saved_role_apply(struct model *m, struct node *n, enum saved_role_news news)
{
	/* After a second change, the file still has the role from before the first. */
	if (!n || (news != SAVED_ROLE_IS_CURRENT && role_is_unsaved(n)))
		return;
	struct saved_role *s = &n->copy.saved_role;

	*s = (struct saved_role){.is_noted = news != SAVED_ROLE_IS_CURRENT,
				 .rewrites = FACT_UNKNOWN};
	if (news == SAVED_ROLE_WILL_CHANGE && n->info.role == ROLE_REPLICA)
		s->master = n->info.master;
	memcpy(s->run_id, n->run_id, sizeof(s->run_id));
	m->changed |= TOPIC_HEALTH;
}

void saved_role_apply_facts(struct model *m, struct node *n, const union local_facts *f)
{
	if (!n || f->saved_role.news != SAVED_ROLE_IS_SHARED) {
		saved_role_apply(m, n, (enum saved_role_news)f->saved_role.news);
		return;
	}
	struct saved_role *s = &n->copy.saved_role;
	struct endpoint master;

	*s = (struct saved_role){.is_noted = true, .rewrites = FACT_UNKNOWN};
	if (f->saved_role.has_rewrites)
		s->rewrites = f->saved_role.rewrites;
	if (endpoint_parse(&master, f->saved_role.master, 0))
		s->master = master;
	memcpy(s->run_id, n->run_id, sizeof(s->run_id));
	m->changed |= TOPIC_HEALTH;
}

void saved_role_apply_count(struct model *m, struct node *n, int64_t rewrites)
{
	struct saved_role *s = &n->copy.saved_role;

	if (!is_noted(n))
		return;
	if (s->rewrites != FACT_UNKNOWN && rewrites > s->rewrites && role_is_unsaved(n))
		saved_role_apply(m, n, SAVED_ROLE_IS_CURRENT);
	s->rewrites = rewrites;
}
