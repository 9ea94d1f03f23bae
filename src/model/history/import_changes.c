/* Logs the changes of masters and epochs since the previous session. */
#include <stdio.h>

#include "base/buf.h"
#include "model/history/history_import_private.h"
#include "model/store.h"

int64_t import_epoch(const struct deployment *d, const struct group *g)
{
	const struct sentinel_view *v = group_best_view(g);

	if (d->cluster)
		return d->cluster->epoch > 0 ? d->cluster->epoch : -1;
	return v && v->switched_ms == 0 ? v->facts.config_epoch : -1;
}

static int64_t epochs_since(const struct deployment *d, const struct import_group *old_group)
{
	int64_t epoch = old_group->now ? import_epoch(d, old_group->now) : -1;

	return old_group->epoch >= 0 && epoch > old_group->epoch ? epoch - old_group->epoch : 0;
}

void import_log_group_changes(struct model *m, const struct deployment *d,
			      const struct import_group *old_group)
{
	const struct group *g = old_group->now;
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	long long epochs = d->kind == KIND_SENTINEL ? epochs_since(d, old_group) : 0;
	char a[ENDPOINT_TEXT_BYTES], b[ENDPOINT_TEXT_BYTES];
	struct buf what = BUF_INIT;

	if (master && endpoint_is_set(&old_group->master) &&
	    !endpoint_equal(&master->addr, &old_group->master))
		buf_addf(&what, "the master moved from %s to %s",
			 endpoint_format(&old_group->master, a), endpoint_format(&master->addr, b));
	if (epochs > 0)
		buf_addf(&what, "%s%lld failover%s by the epoch",
			 what.len > 0  ? ", "
			 : epochs == 1 ? "there was "
				       : "there were ",
			 epochs, epochs == 1 ? "" : "s");
	if (what.len > 0)
		import_log_change(m, d, g, buf_str(&what));
	buf_free(&what);
}

void import_log_cluster_changes(struct model *m, const struct deployment *d,
				const struct import_group *old_group,
				const struct import_slots *slots)
{
	int64_t epochs = epochs_since(d, old_group);
	char what[SENTENCE_BYTES];

	/* Each replaced master accounts for one epoch. */
	if (epochs <= (int64_t)import_slots_log_changes(slots, m, d))
		return;
	snprintf(what, sizeof(what), "the epoch grew by %lld: elections, or moved slots",
		 (long long)epochs);
	import_log_change(m, d, NULL, what);
}
