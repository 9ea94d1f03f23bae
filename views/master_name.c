#include "views/master_name.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/cluster/slots.h"

struct master_names master_names_of(const struct model *m, const struct deployment *d)
{
	struct master_names names = {.model = m, .deployment = d};

	if (d->cluster && d->cluster->owner_count > 0 && d->group_count <= LETTERED_SHARDS) {
		names.owned = mem_alloc(d->cluster->owner_count * sizeof(*names.owned));
		owned_collect(d->cluster, names.owned);
	}
	return names;
}

void master_names_free(struct master_names *names)
{
	free(names->owned);
	names->owned = NULL;
}

/* Returns '\0' if the shard has no letter. */
static char letter_of(const struct master_names *names, const struct node *master)
{
	const struct cluster *cluster = names->deployment->cluster;

	for (size_t i = 0; master && names->owned && i < cluster->owner_count; i++)
		if (names->owned[i].rank != RANK_NONE &&
		    model_node_resolve(names->model, cluster->owners[i]) == master->id)
			return owner_letter(
			    shard_letter(names->model, master->id, names->owned[i].rank));
	return '\0';
}

const char *master_name_write(const struct master_names *names, const struct group *g,
			      char out[static FULL_NAME_BYTES])
{
	const struct deployment *d = names->deployment;
	const struct node *master = g ? model_node(names->model, g->master_id) : NULL;
	char letter = letter_of(names, master);

	/* The only master of a standalone deployment has no name of its own. */
	if (!g || (d->kind == KIND_REPLICATION && d->group_count == 1)) {
		text_format(out, FULL_NAME_BYTES, "%s", d->name);
		assigned_names_apply(&(struct short_names){names->model, d->id}, out,
				     FULL_NAME_BYTES);
		return out;
	}
	out[0] = '\0';
	if (d->named || d->kind == KIND_CLUSTER)
		text_format(out, FULL_NAME_BYTES, "%s/", d->named ? d->name : "cluster");
	const char *own = out + strlen(out);

	if (letter)
		text_append(out, FULL_NAME_BYTES, "%c", letter);
	else if (master && d->kind != KIND_SENTINEL)
		text_append(out, FULL_NAME_BYTES, "%s", node_short_name(names->model, master));
	else
		text_append(out, FULL_NAME_BYTES, "%s", g->name);
	return own;
}

static const struct group *find_in(const struct model *m, const struct deployment *d,
				   const char *typed, size_t *count)
{
	struct master_names names = master_names_of(m, d);
	const struct group *found = NULL;
	char name[FULL_NAME_BYTES];

	for (size_t i = 0; i < d->group_count; i++) {
		const char *own = master_name_write(&names, d->groups[i], name);

		if (strcmp(name, typed) == 0 ||
		    (d->kind == KIND_SENTINEL && strcmp(own, typed) == 0)) {
			found = d->groups[i];
			++*count;
		}
	}
	master_names_free(&names);
	return found;
}

const struct group *master_by_name(const struct model *m, uint32_t deployment_id, const char *typed,
				   size_t *count)
{
	const struct deployment *first = model_deployment(m, deployment_id);

	*count = 0;
	const struct group *found = first ? find_in(m, first, typed, count) : NULL;

	if (found)
		return found;
	FOR_EACH_DEPLOYMENT(d, m) {
		const struct group *g = find_in(m, d, typed, count);

		found = g ? g : found;
	}
	return found;
}
