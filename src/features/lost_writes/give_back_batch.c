/* Applies lost writes to the new master, one batch of key groups per transaction:
 *
 * 1. Send WATCH, the other key checks, INFO and MULTI. INFO has the new master's offset.
 * 2. Wait until the conflict tracker reaches that offset. Skip groups whose keys have changed.
 * 3. If MULTI was accepted, send the marker key, the groups' commands and EXEC.
 *
 * If a key changes after WATCH, EXEC does nothing, and a smaller batch is tried. After a disconnect
 * no write is applied twice: the retry finds the marker in the replication stream, or WATCH aborts
 * one of the two transactions. When saving to a file, only the checks run. */
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "features/lost_writes/command_words.h"
#include "features/lost_writes/give_back_private.h"
#include "io/redis/parse.h"
#include "model/cluster/slots.h"

/* Size limits of a batch; a larger key group forms its own batch. Batches are small because WATCH
 * takes quadratic time in the number of keys. */
#define BATCH_WRITES   200
#define BATCH_BYTES    (1024 * 1024)
#define BATCH_SCAN     20000 /* groups that are examined for one batch */
#define SLICE_COMMANDS 4000  /* commands to pipeline before waiting for replies */
#define SLICE_BYTES    (256 * 1024)
#define ABORTS_MAX     5 /* aborted transactions before a key group is skipped */

#define WATCH_KEYS  200          /* maximum keys per WATCH command */
#define LAST_BIT    "4294967295" /* last bit offset of a 512 MB string, the default limit */
#define SCAN_FIELDS "1000"

enum { HASH_IS_QUERIED = 1, HASH_LACKS_FIELD = 2 };

/* --- the probe -------------------------------------------------------------------------------- */

/* The probe queries the new master for facts about keys that its replication stream does not show.
 *
 * - An expired key causes no DEL in the stream until it is accessed. EXISTS forces that DEL.
 * - WATCH detects expiring keys, but not fields. So fields that writes use must not expire soon.
 * - A saved file may be loaded at any time, so the data that its writes use must never expire.
 * - A lowered proto-max-bulk-len could make a write fail after others of its group have run. */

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

static void send_probe(struct give_back *g, size_t entry)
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

static void read_probe_reply(struct give_back *g, enum give_request request, struct batch_entry *e,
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

/* --- choosing a batch ------------------------------------------------------------------------- */

static void send_name(struct give_back *g, enum give_request request, const char *name)
{
	give_send(g, request, 0, 1, (struct command_arg[]){arg_of(name)});
}

void give_batch_clear(struct give_batch *b)
{
	for (size_t i = 0; i < b->count; i++) {
		rewrite_free(b->entries[i].rewrite);
		free(b->entries[i].hashes);
	}
	free(b->entries);
	free(b->owners);
	buf_free(&b->marker);
	*b = (struct give_batch){0};
}

/* Checks the key group for conflicts again. Returns true if the group should still be applied. */
static bool recheck_group(struct give_back *g, struct plan_group *group)
{
	if (group->action != PLAN_GIVE)
		return false;
	plan_check(g->plan, group, conflict_tracker_changes(give_conflict_tracker(g)), true,
		   give_server_now_ms(g));
	if (group->action == PLAN_GIVEN || group->action == PLAN_SAME)
		g->given += group->write_count;
	return group->action == PLAN_GIVE;
}

static void choose_batch(struct give_back *g)
{
	struct give_back_work *w = g->work;
	struct give_batch *b = &w->batch;
	size_t writes = 0, bytes = 0, scanned = 0;

	for (b->end = w->next_group; b->end < g->plan->group_count; b->end++) {
		struct plan_group *group = &g->plan->groups[b->end];

		if (group->action == PLAN_GIVE && scanned++ == BATCH_SCAN)
			return;
		if (!recheck_group(g, group))
			continue;
		writes +=
		    group->write_count > group->key_count ? group->write_count : group->key_count;
		bytes += group->bytes;
		if (b->count > 0 &&
		    (writes > w->batch_limit || bytes > BATCH_BYTES ||
		     (g->mode == GIVE_TO_MASTER && group->slot != b->entries[0].group->slot)))
			return;
		*MEM_APPEND(b->entries, b->count, b->room) = (struct batch_entry){
		    .group = group, .rewrite = rewrite_new(g->plan, group, &w->target)};
	}
}

/* Returns a number whose decimal text hashes to `slot`. The first call fills a table for all slots,
 * which takes a few milliseconds. */
static uint32_t hash_tag_for_slot(unsigned slot)
{
	static uint32_t numbers[SLOT_COUNT]; /* hash tag plus one; 0: not found yet */
	static unsigned found;
	char text[NUMBER_BYTES];

	for (uint32_t n = 0; found < SLOT_COUNT; n++) {
		unsigned key_slot = slot_of_key(text, number_format(text, n));

		if (numbers[key_slot] != 0)
			continue;
		numbers[key_slot] = n + 1;
		found++;
	}
	return numbers[slot] - 1;
}

static void finish(struct give_back *g)
{
	struct write_set *s = give_set(g);
	char to[ENDPOINT_TEXT_BYTES], rest[80] = "";
	size_t left;

	plan_summarize(g->plan);
	left = give_back_remaining(g);
	g->given = write_buffer_count(s->buffer) - g->before - left;
	if (left > 0)
		text_format(rest, sizeof(rest), "; %zu left for the operator%s", left,
			    g->plan->totals.left_keys[REASON_DAMAGED] ? ", some PARTLY APPLIED"
								      : "");
	write_set_change_state(s, LOST_WRITES_RESTORED, (int64_t)left, "");
	give_end(g, GIVE_DONE, "%zu write%s given back to %s%s", g->given, g->given == 1 ? "" : "s",
		 endpoint_format(&g->to, to), rest);
}

static void send_checks(struct give_back *g)
{
	struct give_back_work *w = g->work;
	struct give_batch *b = &w->batch;

	buf_addstr(&b->marker, conflict_tracker_marker(give_conflict_tracker(g)));
	if (w->options.slot_of && b->count > 0)
		buf_addf(&b->marker, "{%u}", hash_tag_for_slot(b->entries[0].group->slot));
	w->db = STREAM_DB_UNKNOWN;
	if (g->mode == GIVE_TO_MASTER)
		send_name(g, GIVE_REQ_OTHER, "UNWATCH");
	for (size_t i = 0; i < b->count; i++)
		send_probe(g, i);
	give_send(g, GIVE_REQ_INFO, 0, 2,
		  (struct command_arg[]){arg_of("INFO"), arg_of("replication")});
	if (g->mode == GIVE_TO_FILE)
		return;
	give_select(g, GIVE_REQ_OTHER, 0, 0);
	send_name(g, GIVE_REQ_OTHER, "MULTI");
}

void give_batch_next(struct give_back *g)
{
	struct give_back_work *w = g->work;

	give_batch_clear(&w->batch);
	app_redraw(g->app);
	if (g->stopping) {
		give_end(g, GIVE_STOPPED, "Stopped after %zu write%s", g->given,
			 g->given == 1 ? "" : "s");
		return;
	}
	if (w->batch_limit == 0)
		w->batch_limit = BATCH_WRITES;
	w->target.now_ms = give_server_now_ms(g);
	w->target.latest_ms =
	    g->mode == GIVE_TO_FILE ? INT64_MAX : w->target.now_ms + GIVE_HORIZON_MS;
	choose_batch(g);
	if (w->batch.count > 0 || w->batch.end < g->plan->group_count)
		send_checks(g);
	else if (g->mode == GIVE_TO_FILE)
		give_save_begin(g);
	else
		finish(g);
}

static void advance(struct give_back *g)
{
	struct give_back_work *w = g->work;

	w->next_group = w->batch.end;
	w->aborts = w->disconnects = 0;
	w->batch_limit = w->batch_limit < BATCH_WRITES / 2 ? w->batch_limit * 2 : BATCH_WRITES;
	give_batch_next(g);
}

static void retry(struct give_back *g)
{
	struct give_back_work *w = g->work;
	struct plan_group *first = w->batch.entries[0].group;

	w->batch_limit = (w->batch_limit + 1) / 2;
	w->aborts = w->batch.count == 1 && recheck_group(g, first) ? w->aborts + 1 : 0;
	if (w->aborts == ABORTS_MAX) {
		plan_leave(first, REASON_REFUSED);
		w->aborts = 0;
	}
	give_batch_next(g);
}

/* --- the transaction -------------------------------------------------------------------------- */

static void add_owner(struct give_batch *b, size_t entry)
{
	*MEM_APPEND(b->owners, b->owner_count, b->owner_room) = entry;
}

static void select_queued(struct give_back *g, int db)
{
	if (db == g->work->db)
		return;
	give_select(g, GIVE_REQ_OTHER, 0, db);
	add_owner(&g->work->batch, SIZE_MAX);
}

static void queue_command(int db, size_t argc, const struct command_arg *argv, void *owner)
{
	struct give_back *g = owner;
	struct give_batch *b = &g->work->batch;

	select_queued(g, db);
	give_send(g, GIVE_REQ_QUEUED, b->next_entry, argc, argv);
	add_owner(b, b->next_entry);
	b->entries[b->next_entry].commands++;
}

/* Queues SET and DEL of the marker key, which identifies this transaction as a give-back in the
 * replication stream. */
static void queue_marker(struct give_back *g)
{
	struct give_batch *b = &g->work->batch;
	struct command_arg marker = {b->marker.data, b->marker.len};
	char writes[NUMBER_BYTES];
	size_t len = number_format(writes, write_buffer_count(g->plan->buffer));

	give_send(g, GIVE_REQ_OTHER, 0, 3,
		  (struct command_arg[]){arg_of("SET"), marker, {writes, len}});
	give_send(g, GIVE_REQ_OTHER, 0, 2, (struct command_arg[]){arg_of("DEL"), marker});
	add_owner(b, SIZE_MAX);
	add_owner(b, SIZE_MAX);
	b->is_sending = true;
	give_set(g)->own_transactions++;
}

/* If sending took too long, excludes the groups whose keys or fields might expire before EXEC.
 * Returns true if any group was excluded. */
static bool exclude_overdue_groups(struct give_back *g)
{
	const struct give_back_work *w = g->work;
	bool any = false;

	if (give_server_now_ms(g) + GIVE_TIMEOUT_MS <= w->target.latest_ms)
		return false;
	for (size_t i = 0; i < w->batch.count; i++) {
		const struct batch_entry *e = &w->batch.entries[i];

		if (e->rewrite && (e->has_expiring_field || rewrite_is_timed(e->rewrite))) {
			plan_leave(e->group, REASON_EXPIRY);
			any = true;
		}
	}
	return any;
}

static void send_slice(struct give_back *g)
{
	struct give_back_work *w = g->work;
	struct give_batch *b = &w->batch;

	w->slice_bytes = 0;
	while (b->next_entry < b->count) {
		struct batch_entry *e = &b->entries[b->next_entry];

		if (w->in_flight >= SLICE_COMMANDS || w->slice_bytes >= SLICE_BYTES)
			return;
		if (!e->rewrite || !rewrite_next(e->rewrite, queue_command, g))
			b->next_entry++;
	}
	b->is_sending = false;
	if (exclude_overdue_groups(g))
		give_disconnect(g);
	else
		send_name(g, GIVE_REQ_EXEC, "EXEC");
}

static void fail(struct give_back *g, const char *error)
{
	if (g->given == 0 && error_classify(error, strlen(error)) == ERROR_NOPERM)
		give_end(g, GIVE_FAILED,
			 "nothing was changed: the user lacks the give-back permissions "
			 "(docs/security.md): %s",
			 error);
	else
		give_fail_midway(g, "the new master refused", error);
}

void give_batch_commit(struct give_back *g)
{
	struct give_batch *b = &g->work->batch;
	bool any = false;

	if (b->error[0]) {
		fail(g, b->error);
		return;
	}
	for (size_t i = 0; i < b->count; i++) {
		struct batch_entry *e = &b->entries[i];

		if (recheck_group(g, e->group) && !rewrite_start(e->rewrite))
			plan_leave(e->group, REASON_EXPIRY);
		if (e->group->action == PLAN_GIVE) {
			any = true;
			continue;
		}
		rewrite_free(e->rewrite);
		e->rewrite = NULL;
	}
	if (!any || g->mode == GIVE_TO_FILE) {
		if (g->mode == GIVE_TO_MASTER)
			send_name(g, GIVE_REQ_OTHER, "EXEC");
		advance(g);
		return;
	}
	queue_marker(g);
	send_slice(g);
}

/* --- replies ---------------------------------------------------------------------------------- */

static void record_refusal(struct give_back *g, const struct reply *error)
{
	if (g->refused[0] == '\0')
		text_clean(g->refused, sizeof(g->refused), error->str, error->len);
}

static void record_group_result(struct give_back *g, const struct batch_entry *e)
{
	if (!e->has_failed) {
		e->group->action = PLAN_GIVEN;
		g->given += e->group->write_count;
		return;
	}
	plan_leave(e->group, e->commands == 1 ? REASON_REFUSED : REASON_DAMAGED);
	for (size_t rank = 0; e->commands > 1 && rank < e->group->key_count; rank++) {
		struct key_ref key = plan_member(g->plan, e->group, rank);

		key_changes_mark_damaged(conflict_tracker_changes(give_conflict_tracker(g)), &key);
	}
}

static void read_exec(struct give_back *g, const struct reply *reply)
{
	struct give_batch *b = &g->work->batch;
	char error[sizeof(b->error)];

	if (reply->type == REPLY_ARRAY) {
		for (size_t i = 0; i < reply->element_count && i < b->owner_count; i++) {
			if (reply->elements[i]->type != REPLY_ERROR || b->owners[i] == SIZE_MAX)
				continue;
			b->entries[b->owners[i]].has_failed = true;
			record_refusal(g, reply->elements[i]);
		}
		for (size_t i = 0; i < b->count; i++)
			if (b->entries[i].rewrite)
				record_group_result(g, &b->entries[i]);
		advance(g);
	} else if (b->error[0]) {
		fail(g, b->error);
	} else if (reply->type == REPLY_ERROR && strstr(reply->str, "because of:")) {
		text_clean(error, sizeof(error), reply->str, reply->len);
		fail(g, error);
	} else {
		retry(g); /* a watched key has changed, or a group was refused when it was queued */
	}
}

/* Handles an error reply. An error about a command or key excludes only that key group. A
 * server-wide error, such as OOM, ends the give-back. */
static void read_error(struct give_back *g, enum give_request request, size_t entry,
		       const struct reply *error)
{
	struct give_batch *b = &g->work->batch;
	bool has_moved = text_starts_with(error->str, "MOVED ") ||
			 text_starts_with(error->str, "ASK ") ||
			 text_starts_with(error->str, "TRYAGAIN ");
	bool is_denied = error_classify(error->str, error->len) == ERROR_NOPERM;
	bool is_refused = text_starts_with(error->str, "ERR ") ||
			  text_starts_with(error->str, "WRONGTYPE ") ||
			  (is_denied && request != GIVE_REQ_WATCH);

	if (request != GIVE_REQ_OTHER && (has_moved || is_refused)) {
		bool is_limit = request == GIVE_REQ_LIMIT && text_starts_with(error->str, "ERR ");

		plan_leave(b->entries[entry].group, has_moved  ? REASON_MOVED
						    : is_limit ? REASON_LIMIT
							       : REASON_REFUSED);
		if (!has_moved && !is_limit)
			record_refusal(g, error);
	} else if (!has_moved && b->error[0] == '\0') {
		text_clean(b->error, sizeof(b->error), error->str, error->len);
	}
}

void give_batch_reply(struct give_back *g, enum give_request request, size_t entry,
		      const struct reply *reply)
{
	struct give_batch *b = &g->work->batch;

	if (request == GIVE_REQ_EXEC) {
		read_exec(g, reply);
		return;
	}
	if (reply->type == REPLY_ERROR)
		read_error(g, request, entry, reply);
	else if (request != GIVE_REQ_OTHER && b->entries[entry].group->action == PLAN_GIVE)
		read_probe_reply(g, request, &b->entries[entry], reply);
	if (b->is_sending && g->work->in_flight == 0)
		send_slice(g);
}
