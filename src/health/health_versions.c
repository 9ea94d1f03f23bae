/* Finds versions that harm each other right now. */
#include "health/health_private.h"

#include "episodes/sync.h"
#include "model/rdb_version.h"

bool find_cannot_load(const struct model *m, const struct node *n, struct problems *list)
{
	const struct node *up = sync_in_vain(m, n);

	if (up)
		problem_add(list, PROBLEM_CANNOT_LOAD, n, 0)->other_id = up->id;
	return up != NULL;
}

/* A count from before redoubt looked may be older than the last full resync, and is trusted only under a newer master. */
void find_skipped_commands(const struct model *m, const struct node *n, struct problems *list)
{
	const struct node *up = n->sync.skipped > 0 ? model_node(m, n->upstream_id) : NULL;
	struct version own, other;
	bool is_older;
	struct problem *p;

	if (!up || n->info.role != ROLE_REPLICA)
		return;
	own = version_of(n);
	other = version_of(up);
	is_older = other.major != 0 &&
		   (own.product != other.product || !version_from(&own, other.major, other.minor));
	if (!is_older && n->sync.skipped_ms == 0)
		return;
	p = problem_add(list, is_older ? PROBLEM_SKIPS_COMMANDS : PROBLEM_FAILED_COMMANDS, n, 0);
	p->other_id = up->id;
	p->count = n->sync.skipped;
}

/* A Redis 8 that only Valkey nodes list has no address, so it is no member. */
void find_version_clash(const struct model *m, const struct deployment *d, struct problems *list)
{
	const struct node *n, *of[2] = {NULL, NULL};
	size_t counts[2] = {0, 0};

	for (size_t at = 0; (n = model_next_member(m, d->id, &at));)
		if (node_version_from(n, 8, 0) && node_answers(n) && counts[n->info.valkey]++ == 0)
			of[n->info.valkey] = n;
	if (of[0] && of[1]) {
		bool fewer = counts[1] <= counts[0];

		problem_add(list, PROBLEM_VERSIONS_CLASH, of[fewer], 0)->other_id = of[!fewer]->id;
	} else if (of[1] && d->cluster->hides_members) {
		problem_add(list, PROBLEM_MEMBERS_HIDDEN, of[1], 0);
	}
}
