/* Writes key groups in the form that `redis-cli --pipe` reads, each in a transaction of its own.
 *
 * Commands that empty or swap databases are left out. Where the database is not known, the transaction has the line
 * EXPORT_NO_DATABASE, which no server accepts, in the place of a SELECT. */
#ifndef KEPT_EXPORT_H
#define KEPT_EXPORT_H

#include "base/buf.h"
#include "kept/rewrite.h"

#define EXPORT_NO_DATABASE "SELECT-THE-DATABASE-HERE"

struct exporter {
	bool (*put)(const char *data, size_t len, void *owner);
	void *owner;
	bool has_failed; /* `put` has returned false, and is not called again */
	bool has_db;
	int db;
	struct buf wire;
};

/* Writes the commands of a rewrite that has been started. */
void export_group(struct exporter *e, const struct plan *p, const struct plan_group *g,
		  struct rewrite *r);
void export_done(struct exporter *e);

#endif
