/* Queries the new master for facts about keys that its replication stream does not show.
 *
 * - An expired key causes no DEL in the stream until it is accessed. EXISTS forces that DEL.
 * - WATCH detects expiring keys, but not fields. So fields that writes use must not expire soon.
 * - A saved file may be loaded at any time, so the data that its writes use must never expire.
 * - A lowered proto-max-bulk-len could make a write fail after others of its group have run. */
#include "base/mem.h"
#include "features/lost_writes/command_words.h"
#include "features/lost_writes/give_back_private.h"

#define WATCH_KEYS  200          /* maximum keys per WATCH command */
#define LAST_BIT    "4294967295" /* last bit offset of a 512 MB string, the default limit */
#define SCAN_FIELDS "1000"

enum { HASH_IS_QUERIED = 1, HASH_LACKS_FIELD = 2 };

/* --- requests --------------------------------------------------------------------------------- */

/* Sends SELECT again for each key group, so that every group in a missing database gets the
 * error. */
static void select_db(struct give_back *g, size_t entry, int db, int *selected)
{
	if (db != *selected && (db != 0 || g->work->db != 0))
		give_select(g, GIVE_REQ_WATCH, entry, db);
	*selected = db;
}

static void watch_keys(struct give_back *g, size_t entry, int *selected)
{
	const struct plan_group *group = g->work->batch.entries[entry].group;
	struct command_arg argv[1 + WATCH_KEYS];

	for (size_t rank = 0; rank < group->key_count;) {
		int db = plan_member(g->plan, group, rank).db;
		size_t argc = 1;

		while (argc <= WATCH_KEYS && rank < group->key_count &&
		       plan_member(g->plan, group, rank).db == db)
			argv[argc++] = plan_member(g->plan, group, rank++).name;
		select_db(g, entry, db, selected);
		argv[0] = arg_of("WATCH");
		give_send(g, GIVE_REQ_WATCH, entry, argc, argv);
		argv[0] = arg_of("EXISTS");
		give_send(g, GIVE_REQ_WATCH, entry, argc, argv);
	}
}

static void query_expiry(struct give_back *g, size_t entry, int *selected)
{
	const struct plan_group *group = g->work->batch.entries[entry].group;

	for (size_t rank = 0; rank < group->key_count; rank++) {
		struct key_ref key = plan_member(g->plan, group, rank);

		select_db(g, entry, key.db, selected);
		if (g->plan->keys[g->plan->members[group->first_key + rank]].needs_base)
			give_send(g, GIVE_REQ_TTL, entry, 2,
				  (struct command_arg[]){arg_of("PTTL"), key.name});
	}
}

/* Queries the expiry of hash fields. HPEXPIRETIME reports an expired field that is still in memory
 * as absent. Such fields are detected by comparing HLEN, which counts them, with HSCAN. */
static void query_fields(struct give_back *g, size_t entry, int *selected)
{
	struct batch_entry *e = &g->work->batch.entries[entry];
	const struct field_expiry *fields = rewrite_fields(e->rewrite);
	struct command_arg field;
	size_t rank;

	e->hashes = mem_alloc(e->group->key_count);
	for (size_t i = 0; field_expiry_base(fields, i, &rank, &field); i++) {
		struct key_ref key = plan_member(g->plan, e->group, rank);

		e->hashes[rank] = HASH_IS_QUERIED;
		select_db(g, entry, key.db, selected);
		give_send(g, GIVE_REQ_FIELD, entry, 5,
			  (struct command_arg[]){arg_of("HPEXPIRETIME"), key.name, arg_of("FIELDS"),
						 arg_of("1"), field});
	}
	for (rank = 0; rank < e->group->key_count; rank++) {
		struct key_ref key = plan_member(g->plan, e->group, rank);

		if (!e->hashes[rank])
			continue;
		select_db(g, entry, key.db, selected);
		give_send(g, GIVE_REQ_LENGTH, entry, 2,
			  (struct command_arg[]){arg_of("HLEN"), key.name});
		give_send(g, GIVE_REQ_SCAN, entry, 6,
			  (struct command_arg[]){arg_of("HSCAN"), key.name, arg_of("0"),
						 arg_of("COUNT"), arg_of(SCAN_FIELDS),
						 arg_of("NOVALUES")});
	}
}

void give_probe_send(struct give_back *g, size_t entry)
{
	const struct give_batch *b = &g->work->batch;
	const struct batch_entry *e = &b->entries[entry];
	int selected = STREAM_DB_UNKNOWN;

	if (g->mode == GIVE_TO_FILE)
		query_expiry(g, entry, &selected);
	else
		watch_keys(g, entry, &selected);
	if (rewrite_fields(e->rewrite))
		query_fields(g, entry, &selected);
	/* Test proto-max-bulk-len with BITFIELD GET, which changes nothing and needs only write
	 * permissions. */
	if (e->group->grows_string && e->group->is_compound)
		give_send(g, GIVE_REQ_LIMIT, entry, 5,
			  (struct command_arg[]){arg_of("BITFIELD"),
						 {b->marker.data, b->marker.len},
						 arg_of("GET"),
						 arg_of("u1"),
						 arg_of(LAST_BIT)});
}

/* --- replies ---------------------------------------------------------------------------------- */

static bool read_field(const struct give_back *g, struct batch_entry *e, const struct reply *reply)
{
	struct field_expiry *fields = rewrite_fields(e->rewrite);
	struct command_arg field;
	int64_t time_ms;
	size_t rank;

	if (reply->type != REPLY_ARRAY || reply->element_count != 1 ||
	    reply->elements[0]->type != REPLY_INTEGER ||
	    !field_expiry_base(fields, e->fields_received, &rank, &field))
		return false;
	time_ms = reply->elements[0]->integer;
	field_expiry_set_base(fields, e->fields_received++, time_ms);
	e->has_expiring_field |= time_ms >= 0;
	if (time_ms == FIELD_ABSENT)
		e->hashes[rank] |= HASH_LACKS_FIELD;
	return time_ms == FIELD_ABSENT || time_ms == FIELD_NO_EXPIRY ||
	       time_ms > g->work->target.latest_ms;
}

static bool read_scan(struct batch_entry *e, const struct reply *reply)
{
	while (!e->hashes[e->next_hash])
		e->next_hash++;
	if (!(e->hashes[e->next_hash++] & HASH_LACKS_FIELD))
		return true;
	return reply->type == REPLY_ARRAY && reply->element_count == 2 &&
	       reply_is(reply->elements[0], "0") &&
	       (int64_t)reply->elements[1]->element_count == e->hash_length;
}

void give_probe_reply(struct give_back *g, enum give_request request, struct batch_entry *e,
		      const struct reply *reply)
{
	bool is_safe = true;

	if (request == GIVE_REQ_TTL)
		is_safe = reply->type == REPLY_INTEGER && reply->integer < 0;
	else if (request == GIVE_REQ_FIELD)
		is_safe = read_field(g, e, reply);
	else if (request == GIVE_REQ_LENGTH)
		e->hash_length = reply->type == REPLY_INTEGER ? reply->integer : -1;
	else if (request == GIVE_REQ_SCAN)
		is_safe = read_scan(e, reply);
	if (!is_safe)
		plan_leave(e->group, REASON_EXPIRY);
}
