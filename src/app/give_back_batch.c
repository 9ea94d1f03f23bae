/* Gives the writes back in transactions of about a hundred, so that nothing newer is overwritten and no write is done twice.
 *
 *   WATCH the keys; ROLE       says how far the new master's stream has come
 *   ... read the stream up to there, and leave out the writes whose keys have changed
 *   MULTI; a mark; the writes; EXEC
 *
 * If a key changes after WATCH, EXEC does nothing, and the next batch is chosen anew. The mark comes back in the stream, so
 * redoubt knows even after a lost connection whether a transaction was done. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "app/give_back_private.h"
#include "app/keeper.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "kept/lifetimes.h"
#include "kept/command_words.h"
#include "model/slots.h"
#include "redis/reply.h"

#define BATCH_WRITES 100
#define BATCH_BYTES  (256 * 1024)
#define BATCH_DBS                                                                                  \
	40 /* changes of the database; each takes two questions at once, and LINK_MAX_PENDING is their limit */
#define MARK_MS         "86400000" /* 24 h: as long as another redoubt may keep the same writes */
#define MARK_CLUSTER_MS "60000"    /* shorter, since each slot gets its own mark */
#define NO_SLOT         SLOT_COUNT

static void commit(struct give_back *g);

/* --- choosing a batch ---------------------------------------------------------------------------- */

/* Returns the end of a unit, which is a transaction or a single write. */
static size_t unit_end(const struct kept *old, size_t from)
{
	struct kept_write w;
	uint32_t transaction = kept_at(old, from, &w) ? w.transaction : 0;

	do
		from++;
	while (transaction != 0 && kept_at(old, from, &w) && w.transaction == transaction);
	return from;
}

/* MOVE and COPY can change a key in a second database, where no key is watched. */
static bool spans_dbs(const struct kept_write *w)
{
	return word_is(&w->argv[0], "MOVE") || (word_is(&w->argv[0], "COPY") && w->argc > 4);
}

/* Leaves these writes to the operator, and all later ones that touch the same keys. */
static void leave_unit(struct give_back *g, size_t from, size_t end)
{
	struct kept_write w;

	for (size_t i = from; i < end && kept_at(give_writes(g), i, &w); i++) {
		if (g->comparison.fates[i] != FATE_FREE)
			continue;
		g->comparison.fates[i] = FATE_COLLIDES;
		g->changed++;
		newer_add(g->work->newer, &w);
	}
}

/* Leaves the unit out if one of its keys has changed. True: some of its writes can be given back. */
static bool check_unit(struct give_back *g, size_t from, size_t end)
{
	struct kept_write w;
	bool any = false;

	for (size_t i = from; i < end && kept_at(give_writes(g), i, &w); i++) {
		if (g->comparison.fates[i] != FATE_FREE)
			continue;
		any = true;
		if (!newer_has(g->work->newer, &w) && !spans_dbs(&w))
			continue;
		leave_unit(g, from, end);
		return false;
	}
	return any;
}

static void take_slot(const struct kept_word *key, void *owner)
{
	unsigned *slot = owner;

	*slot = slot_of_key(key->data, key->len);
}

/* Returns the slot of the unit's keys, NO_SLOT outside clusters. All keys of a cluster's transaction are in one slot. */
static unsigned slot_of_unit(struct give_back *g, size_t from, size_t end)
{
	const struct kept_set *s = give_set(g);
	const struct deployment *d = model_deployment(g->app->model, s->parting.deployment_id);
	unsigned slot = NO_SLOT;
	struct kept_write w;

	for (size_t i = from; d && d->kind == KIND_CLUSTER && i < end && slot == NO_SLOT; i++)
		if (g->comparison.fates[i] == FATE_FREE && kept_at(give_writes(g), i, &w))
			newer_keys_of(g->work->newer, &w, take_slot, &slot);
	return slot;
}

/* Chooses the next batch. False: no writes are left. */
static bool choose(struct give_back *g)
{
	struct give_batch *b = &g->work->batch;
	const struct kept *old = give_writes(g);
	size_t writes = kept_count(old), bytes = 0, db_changes = 0, end;
	unsigned slot = NO_SLOT, this;
	int db = KEPT_DB_UNKNOWN;
	struct kept_word wire;
	struct kept_write w;

	for (; g->next < writes; g->next = end) {
		end = g->next + 1;
		if (g->comparison.fates[g->next] != FATE_FREE)
			continue;
		end = unit_end(old, g->next);
		if (check_unit(g, g->next, end))
			break;
	}
	b->from = b->end = g->next;
	b->count = 0;
	while (b->end < writes && b->count < BATCH_WRITES && bytes < BATCH_BYTES &&
	       db_changes < BATCH_DBS) {
		end = unit_end(old, b->end);
		if (check_unit(g, b->end, end)) {
			this = slot_of_unit(g, b->end, end);
			if (b->count > 0 && this != slot)
				break;
			slot = this;
			b->count += end - b->end;
		}
		for (; b->end < end; b->end++) {
			bytes += kept_wire_at(old, b->end, &wire) ? wire.len : 0;
			db_changes += kept_at(old, b->end, &w) && w.db != db;
			db = w.db;
		}
	}
	b->slot = slot;
	return b->count > 0;
}

/* --- watching ------------------------------------------------------------------------------------ */

struct watching {
	struct kept_word *words;
	size_t count, room;
};

static void take_key(const struct kept_word *key, void *owner)
{
	struct watching *w = owner;

	w->words = mem_grow(w->words, &w->room, w->count + 1, sizeof(*w->words));
	w->words[w->count++] = *key;
}

static bool watch_db(struct give_back *g, int db, struct watching *keys)
{
	bool ok = keys->count < 2 ||
		  (give_select(g, db) && give_ask(g, PIECE_WATCH, keys->count, keys->words));

	keys->count = 1;
	return ok;
}

static void watch_keys(struct give_back *g)
{
	static const struct kept_word watch = {"WATCH", 5}, role = {"ROLE", 4};
	struct give_batch *b = &g->work->batch;
	struct watching keys = {0};
	struct kept_write w;
	int db = KEPT_DB_UNKNOWN;
	bool ok = true;

	take_key(&watch, &keys);
	for (size_t i = b->from; ok && i < b->end && kept_at(give_writes(g), i, &w); i++) {
		if (g->comparison.fates[i] != FATE_FREE)
			continue;
		if (w.db != db)
			ok = watch_db(g, db, &keys);
		db = w.db;
		newer_keys_of(g->work->newer, &w, take_key, &keys);
	}
	ok = ok && watch_db(g, db, &keys) && give_ask(g, PIECE_ROLE, 1, &role);
	mem_wipe_free(keys.words, keys.room * sizeof(*keys.words));
	if (!ok && link_is_up(g->work->link))
		give_end(g, GIVE_FAILED, "A transaction is too large to be given back");
}

/* --- from one batch to the next ------------------------------------------------------------------ */

static void finish(struct give_back *g)
{
	char rest[160], to[ENDPOINT_TEXT_BYTES];
	size_t left = g->comparison.colliding_writes + g->changed + g->failed;
	struct kept_set *s = give_set(g);

	give_back_rest(g, rest, sizeof(rest));
	s->facts.writes = (int64_t)(g->before + g->given + left);
	kept_set_becomes(s, KEPT_GIVEN_BACK, (int64_t)left, "");
	give_end(g, GIVE_DONE, "%zu write%s given back to %.80s%s%s", g->given,
		 g->given == 1 ? "" : "s", endpoint_format(&g->to, to), rest[0] ? "; " : "", rest);
}

static void next_batch(struct give_back *g)
{
	struct give_back_work *w = g->work;

	w->batch.phase = BATCH_WATCHES;
	w->batch.error[0] = '\0';
	if (w->torn)
		give_end(g, GIVE_FAILED,
			 "The new master's writes cannot be followed any more, after %zu writes. "
			 "Open this again",
			 g->given);
	else if (g->stopping)
		give_end(g, GIVE_STOPPED, "Stopped after %zu writes; Enter continues", g->given);
	else if (choose(g))
		watch_keys(g);
	else
		finish(g);
	app_redraw(g->app);
}

/* Reads the new master's stream up to now, which shows whether the last transaction was done. */
static void catch_up(struct give_back *g)
{
	static const struct kept_word role = {"ROLE", 4};

	g->work->batch.phase = BATCH_CATCHES_UP;
	g->work->batch.error[0] = '\0';
	give_ask(g, PIECE_ROLE, 1, &role);
}

void give_batch_begin(struct give_back *g)
{
	if (link_is_up(g->work->link))
		catch_up(g);
}

void give_batch_lost(struct give_back *g)
{
	g->work->batch.phase = BATCH_LOST;
}

static void note_given(struct give_back *g, size_t index)
{
	g->comparison.fates[index] = FATE_GIVEN;
	kept_mark_given(give_set(g)->kept, index);
	g->given++;
}

/* The transaction was done, and its mark is in the stream or will be. */
static void done_with_batch(struct give_back *g)
{
	struct kept_set *s = give_set(g);
	const struct give_batch *b = &g->work->batch;

	g->work->marks++;
	g->next = b->end;
	if (s->given_to < b->end)
		s->given_to = b->end;
}

/* Counts the last batch as given back if its mark was in the stream: the connection was lost before EXEC was answered. */
static void take_mark(struct give_back *g)
{
	const struct give_batch *b = &g->work->batch;

	if (b->end > g->next && newer_marks(g->work->newer) == g->work->marks + 1) {
		for (size_t i = b->from; i < b->end; i++)
			if (g->comparison.fates[i] == FATE_FREE)
				note_given(g, i);
		done_with_batch(g);
	}
	next_batch(g);
}

/* Another redoubt's transactions have marks, too. What both of them gave would be there twice. */
static bool somebody_else_gives(const struct give_back *g)
{
	return newer_marks(g->work->newer) > g->work->marks;
}

void give_batch_heard(struct give_back *g)
{
	struct give_batch *b = &g->work->batch;

	if (b->wait_for == 0 || (!g->work->torn && g->work->next < b->wait_for))
		return;
	b->wait_for = 0;
	if (g->work->torn)
		next_batch(g); /* which ends it */
	else if (b->phase == BATCH_CATCHES_UP)
		take_mark(g);
	else if (b->phase == BATCH_WATCHES)
		commit(g);
}

static void take_role(struct give_back *g, const struct reply *reply)
{
	struct give_batch *b = &g->work->batch;

	if (reply->type != REPLY_ARRAY || reply->element_count < 2 ||
	    !reply_is(reply->elements[0], "master") || reply->elements[1]->type != REPLY_INTEGER) {
		give_end(
		    g, GIVE_FAILED,
		    "%zu writes were given back, then the new master was replaced. Open this again",
		    g->given);
		return;
	}
	b->wait_for = reply->elements[1]->integer + 1;
	give_batch_heard(g);
}

/* --- the transaction ----------------------------------------------------------------------------- */

/* Returns a number that, as a key, belongs to the slot. The first call finds one for every slot,
 * which takes some milliseconds. */
static uint32_t number_in(unsigned slot)
{
	static uint32_t numbers[SLOT_COUNT]; /* each plus one; 0: not found yet */
	static unsigned found;
	char text[NUMBER_BYTES];

	for (uint32_t n = 0; found < SLOT_COUNT; n++) {
		unsigned of = slot_of_key(text, number_format(text, n));

		if (numbers[of] != 0)
			continue;
		numbers[of] = n + 1;
		found++;
	}
	return numbers[slot] - 1;
}

/* Writes the name of the mark's key. In a cluster it is in the same slot as the batch. */
static void format_mark(const struct give_back *g, struct buf *out)
{
	const struct give_batch *b = &g->work->batch;

	buf_addstr(out, g->work->mark);
	if (b->slot != NO_SLOT)
		buf_addf(out, "{%u}", number_in(b->slot));
}

static bool begin_transaction(struct give_back *g)
{
	static const struct kept_word multi = {"MULTI", 5};
	const struct give_batch *b = &g->work->batch;
	const char *const life = b->slot == NO_SLOT ? MARK_MS : MARK_CLUSTER_MS;
	struct buf mark = BUF_INIT;
	char next[NUMBER_BYTES];
	size_t given_to = give_set(g)->given_to;
	size_t next_len = number_format(next, b->end > given_to ? b->end : given_to);
	bool ok;

	format_mark(g, &mark);
	const struct kept_word set[] = {
	    {"SET", 3}, {mark.data, mark.len}, {next, next_len}, {"PX", 2}, {life, strlen(life)}};
	/* The mark is looked for in database 0. */
	ok = give_select(g, 0) && give_ask(g, PIECE_QUEUED, 1, &multi) &&
	     give_ask(g, PIECE_QUEUED, 5, set);
	buf_free(&mark);
	return ok;
}

/* Sends a SET to a server that knows no end of a lifetime, with what is left of it. */
static bool send_remaining(struct give_back *g, const struct kept_write *w, size_t at)
{
	struct kept_word *words = mem_alloc(w->argc * sizeof(*words));
	char number[NUMBER_BYTES];
	int64_t end_ms = 0, now_ms = clock_wall_ms();
	bool ok;

	memcpy(words, w->argv, w->argc * sizeof(*words));
	number_parse(words[at + 1].data, words[at + 1].len, 0, INT64_MAX, &end_ms);
	words[at] = (struct kept_word){"PX", 2};
	words[at + 1] = (struct kept_word){
	    number, number_format(number, end_ms > now_ms ? (uint64_t)(end_ms - now_ms) : 1)};
	ok = give_ask(g, PIECE_QUEUED, w->argc, words);
	free(words);
	return ok;
}

static bool send_write(struct give_back *g, size_t index, const struct kept_write *w)
{
	const struct node *n = model_node(g->app->model, g->work->node_id);
	size_t at = n && !node_version_from(n, 6, 2) ? lifetime_word(w) : 0;
	struct kept_word wire;

	if (at > 0)
		return send_remaining(g, w, at);
	return kept_wire_at(give_writes(g), index, &wire) &&
	       link_ask_wire(g->work->link, wire.data, wire.len, PIECE_QUEUED);
}

/* Sends as many writes as the connection takes, then EXEC. Each answer makes room for more. */
static void send_more(struct give_back *g)
{
	static const struct kept_word exec = {"EXEC", 4};
	struct give_batch *b = &g->work->batch;
	struct kept_write w;

	for (; b->at < b->end && kept_at(give_writes(g), b->at, &w); b->at++) {
		if (g->comparison.fates[b->at] != FATE_FREE)
			continue;
		if (!give_select(g, w.db))
			return;
		if (!send_write(g, b->at, &w))
			return;
	}
	if (give_ask(g, PIECE_EXEC, 1, &exec))
		b->phase = BATCH_ENDS;
}

static void commit(struct give_back *g)
{
	static const struct kept_word unwatch = {"UNWATCH", 7};
	struct give_batch *b = &g->work->batch;
	bool any = false;

	if (somebody_else_gives(g)) {
		give_end(g, GIVE_FAILED,
			 "Another redoubt gives them back right now, after %zu writes of this one. "
			 "Open this again",
			 g->given);
		return;
	}
	for (size_t i = b->from, end; i < b->end; i = end) {
		end = unit_end(give_writes(g), i);
		any |= check_unit(g, i, end);
	}
	b->at = b->from;
	if (!any) {
		give_ask(g, PIECE_OTHER, 1, &unwatch);
		next_batch(g);
		return;
	}
	b->phase = BATCH_SENDS;
	if (begin_transaction(g))
		send_more(g);
}

/* --- the answers --------------------------------------------------------------------------------- */

/* Looks for writes that were refused. EXEC answers the mark first, then each write and each SELECT. */
static void check_answers(struct give_back *g, const struct reply *reply)
{
	const struct give_batch *b = &g->work->batch;
	size_t answer = 1;
	int db = 0;
	struct kept_write w;

	for (size_t i = b->from; i < b->end && kept_at(give_writes(g), i, &w); i++) {
		const struct reply *r;

		if (g->comparison.fates[i] != FATE_FREE)
			continue;
		answer += w.db != db;
		db = w.db;
		r = answer < reply->element_count ? reply->elements[answer] : NULL;
		answer++;
		if (r && r->type != REPLY_ERROR) {
			note_given(g, i);
			continue;
		}
		if (g->failed++ == 0 && r)
			text_clean(g->refused, sizeof(g->refused), r->str, r->len);
		newer_add(g->work->newer, &w);
	}
	done_with_batch(g);
}

static void take_exec(struct give_back *g, const struct reply *reply)
{
	struct give_batch *b = &g->work->batch;
	char words[160];

	/* A transaction that was not done has selected no database either. */
	if (reply->type != REPLY_ARRAY)
		g->work->db = 0;
	if (reply->type == REPLY_ARRAY) {
		check_answers(g, reply);
	} else if (reply->type == REPLY_ERROR) {
		text_clean(words, sizeof(words), reply->str, reply->len);
		give_end(g, GIVE_FAILED, "%zu writes were given back, then %.60s refused: %s",
			 g->given, "the new master", b->error[0] ? b->error : words);
		return;
	}
	/* EXEC returns nil and does nothing if a key was changed after WATCH. The stream tells which one. */
	next_batch(g);
}

/* True if the slot has moved to another shard since. */
static bool is_elsewhere(const char *error)
{
	return strncmp(error, "MOVED ", 6) == 0 || strncmp(error, "ASK ", 4) == 0;
}

static void leave_batch(struct give_back *g)
{
	static const struct kept_word unwatch = {"UNWATCH", 7};
	const struct give_batch *b = &g->work->batch;

	leave_unit(g, b->from, b->end);
	give_ask(g, PIECE_OTHER, 1, &unwatch);
	next_batch(g);
}

void give_batch_reply(struct give_back *g, enum give_piece piece, const struct reply *reply)
{
	struct give_batch *b = &g->work->batch;

	if (reply->type == REPLY_ERROR && b->error[0] == '\0' && piece != PIECE_EXEC)
		text_clean(b->error, sizeof(b->error), reply->str, reply->len);
	if (piece == PIECE_ROLE && is_elsewhere(b->error))
		leave_batch(g);
	else if (piece == PIECE_ROLE && b->error[0] != '\0')
		give_end(g, GIVE_FAILED, "%zu writes were given back, then: %s", g->given,
			 b->error);
	else if (piece == PIECE_ROLE)
		take_role(g, reply);
	else if (piece == PIECE_EXEC)
		take_exec(g, reply);
	else if (b->phase == BATCH_SENDS)
		send_more(g);
}
