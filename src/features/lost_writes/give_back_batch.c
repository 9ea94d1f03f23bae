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
#include "io/redis/parse.h"
#include "model/cluster/slots.h"
#include "features/lost_writes/command_words.h"
#include "features/lost_writes/give_back_private.h"

/* Size limits of a batch; a larger key group forms its own batch. Batches are small because WATCH
 * takes quadratic time in the number of keys. */
#define BATCH_WRITES   200
#define BATCH_BYTES    (1024 * 1024)
#define BATCH_SCAN     20000 /* groups that are examined for one batch */
#define SLICE_COMMANDS 4000  /* commands to pipeline before waiting for replies */
#define SLICE_BYTES    (256 * 1024)
#define ABORTS_MAX     5 /* aborted transactions before a key group is skipped */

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

/* --- choosing a batch ------------------------------------------------------------------------- */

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
		give_probe_send(g, i);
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
		give_probe_reply(g, request, &b->entries[entry], reply);
	if (b->is_sending && g->work->in_flight == 0)
		send_slice(g);
}
