#include "features/lost_writes/export.h"

#include "base/mem.h"
#include "base/number.h"
#include "features/lost_writes/command_words.h"

static void flush(struct exporter *e)
{
	if (!e->has_failed)
		e->has_failed = !e->put(e->wire.data, e->wire.len, e->owner);
	buf_reset(&e->wire);
}

static void put_name(struct exporter *e, const char *name)
{
	command_encode(&e->wire, 1, (struct command_arg[]){arg_of(name)});
}

static void put_select(struct exporter *e, int db)
{
	char number[NUMBER_BYTES];

	if (e->has_db && e->db == db)
		return;
	e->has_db = true;
	e->db = db;
	if (db == STREAM_DB_UNKNOWN)
		buf_addstr(&e->wire, EXPORT_NO_DATABASE "\r\n");
	else
		command_encode(
		    &e->wire, 2,
		    (struct command_arg[]){arg_of("SELECT"),
					   {number, number_format(number, (uint64_t)db)}});
}

static void put_command(int db, size_t argc, const struct command_arg *argv, void *owner)
{
	struct exporter *e = owner;

	put_select(e, db);
	command_encode(&e->wire, argc, argv);
	flush(e);
}

void export_group(struct exporter *e, const struct plan *p, const struct plan_group *g,
		  struct rewrite *r)
{
	int db = plan_member(p, g, 0).db;
	bool needs_transaction = g->is_compound || db == STREAM_DB_UNKNOWN;

	if (db != STREAM_DB_UNKNOWN)
		put_select(e, db);
	if (needs_transaction)
		put_name(e, "MULTI");
	while (!e->has_failed && rewrite_next(r, put_command, e))
		continue;
	if (needs_transaction)
		put_name(e, "EXEC");
	flush(e);
	/* A SELECT inside a rejected transaction has no effect, so the next group cannot rely on
	 * it. */

	e->has_db = e->db == db && db != STREAM_DB_UNKNOWN;
}

void export_done(struct exporter *e)
{
	mem_wipe_free(e->wire.data, e->wire.cap);
	e->wire = (struct buf)BUF_INIT;
}
