/* Exports lost writes in the format of `redis-cli --pipe`. Writes that share keys form a key group
 * (plan.h), and each key group is exported as one transaction.
 *
 * Commands that empty or swap databases are left out. If the database is unknown, the transaction
 * has the line EXPORT_NO_DATABASE instead of a SELECT, and no server accepts it. */
#ifndef LOST_WRITES_EXPORT_H
#define LOST_WRITES_EXPORT_H

#include "base/buf.h"
#include "features/lost_writes/rewrite.h"

#define EXPORT_NO_DATABASE "SELECT-THE-DATABASE-HERE"

struct exporter {
	bool (*put)(const char *data, size_t len, void *owner);
	void *owner;
	bool has_failed; /* the `put` callback has failed, and is not called again */
	bool has_db;
	int db;
	struct buf wire;
};

/* Exports the writes of one key group through e->put. Call rewrite_start on r first. */
void export_group(struct exporter *e, const struct plan *p, const struct plan_group *g,
		  struct rewrite *r);
void export_done(struct exporter *e);

#endif
