#include "config.h"

#include "actions/lost_writes/write_buffer.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"
#include "actions/lost_writes/command_words.h"
#include "actions/lost_writes/db_proof.h"
#include "actions/lost_writes/secure_pages.h"
#include "actions/lost_writes/ttl.h"

/* The longest line: "*" or "$", a number, and "\r\n". */
#define LINE_MAX_BYTES (NUMBER_BYTES + 2)
#define AT_MS_MAX      (((int64_t)1 << 44) - 1)
#define DB_UNKNOWN     (STREAM_DB_MAX + 1)

/* A write. Its bytes end where those of the next one begin. */
struct entry {
	int64_t offset; /* in the stream */
	uint64_t at_ms : 44, db : 20;
	uint32_t start;
	uint32_t transaction;
};

/* The words of one command. They point into the kept bytes. */
struct parsed_args {
	struct command_arg *items;
	size_t count, room;
};

struct write_buffer {
	struct secure_pages bytes, entries;
	size_t max_bytes;
	size_t count;   /* entries that callers can see */
	size_t pending; /* the same, with those of an open transaction */
	size_t end;     /* where the last entry's bytes end */
	size_t length;  /* where all bytes end, with what has come of the next command */
	size_t line;    /* where the current line begins */
	size_t words_left, body_left;
	struct parsed_args parsed; /* the command that has just come */
	struct parsed_args *shown; /* the write that write_buffer_at returned last */
	int64_t now_ms;
	uint32_t db, transaction, transactions;
	char trouble[32];
	/* Offsets in the stream: the next byte, the current command, write_buffer_complete_offset, write_buffer_discard_before. */
	int64_t offset, command_offset, whole_offset, first_offset;
	/* The writes since the last gap that no SELECT precedes. */
	size_t unproved; /* index of the first one */
	struct db_proof proof;
	int64_t
	    only_db_offset; /* write_buffer_record_only_db for an offset that is still to come; 0: none */
	int only_db;
};

static struct entry *entries_of(const struct write_buffer *k)
{
	return (struct entry *)(void *)k->entries.data;
}

struct write_buffer *write_buffer_new(size_t max_bytes)
{
	struct write_buffer *k = mem_alloc(sizeof(*k));

	k->max_bytes = max_bytes < UINT32_MAX ? max_bytes : UINT32_MAX;
	k->db = DB_UNKNOWN;
	k->shown = mem_alloc(sizeof(*k->shown));
	if (secure_pages_reserve(&k->bytes, k->max_bytes) &&
	    secure_pages_reserve(&k->entries, k->max_bytes))
		return k;
	write_buffer_free(k);
	return NULL;
}

void write_buffer_free(struct write_buffer *k)
{
	if (!k)
		return;
	secure_pages_free(&k->bytes);
	secure_pages_free(&k->entries);
	free(k->parsed.items);
	free(k->shown->items);
	free(k->shown);
	free(k);
}

void write_buffer_set_first_db(struct write_buffer *k, int db)
{
	if (db >= 0 && db <= STREAM_DB_MAX)
		k->db = (uint32_t)db;
}

/* --- storing ------------------------------------------------------------------------------------ */

static void drop_transaction(struct write_buffer *k)
{
	if (k->pending > k->count)
		k->end = entries_of(k)[k->count].start;
	k->pending = k->count;
	k->transaction = 0;
}

/* Takes no more bytes, and drops a command or transaction that is not complete. */
static void stop(struct write_buffer *k, const char *why)
{
	snprintf(k->trouble, sizeof(k->trouble), "%s", why);
	drop_transaction(k);
	k->length = k->end;
}

static bool has_room(struct write_buffer *k, size_t bytes, size_t entries)
{
	size_t index = (k->pending + entries) * sizeof(struct entry);
	char full[sizeof(k->trouble)];

	if (index + k->length > k->max_bytes || bytes > k->max_bytes - index - k->length) {
		snprintf(full, sizeof(full), "more than %zu MB", k->max_bytes >> 20);
		stop(k, full);
		return false;
	}
	if (secure_pages_commit(&k->bytes, k->length + bytes) &&
	    secure_pages_commit(&k->entries, index))
		return true;
	stop(k, "no memory left");
	return false;
}

static bool add(struct write_buffer *k, const char *data, size_t len)
{
	if (!has_room(k, len, 0))
		return false;
	memcpy(k->bytes.data + k->length, data, len);
	k->length += len;
	return true;
}

/* --- commands ----------------------------------------------------------------------------------- */

/* Reads the number in a line such as "$12\r\n" and moves *at to the next line. Only for lines
 * that were checked when they came. */
static size_t read_number(const char **at)
{
	size_t number = 0;

	for ((*at)++; **at != '\r'; (*at)++)
		number = number * 10 + (size_t)(**at - '0');
	*at += 2;
	return number;
}

static void read_words(const char *at, struct parsed_args *out)
{
	out->count = read_number(&at);
	out->items =
	    mem_grow(out->items, &out->room, out->count + TTL_EXTRA_ARGS, sizeof(*out->items));
	for (size_t i = 0; i < out->count; i++) {
		size_t len = read_number(&at);

		out->items[i] = (struct command_arg){at, len};
		at += len + 2;
	}
}

/* Replaces the last command by these words. They may point into it, so the new command is put behind it first. */
static bool replace_command(struct write_buffer *k, const struct parsed_args *words)
{
	size_t old_end = k->length;
	char line[LINE_MAX_BYTES + 1];

	if (!add(k, line, (size_t)snprintf(line, sizeof(line), "*%zu\r\n", words->count)))
		return false;
	for (size_t i = 0; i < words->count; i++) {
		const struct command_arg *w = &words->items[i];
		int len = snprintf(line, sizeof(line), "$%zu\r\n", w->len);

		if (!add(k, line, (size_t)len) || !add(k, w->data, w->len) || !add(k, "\r\n", 2))
			return false;
	}
	memmove(k->bytes.data + k->end, k->bytes.data + old_end, k->length - old_end);
	k->length -= old_end - k->end;
	return true;
}

static void keep_command(struct write_buffer *k)
{
	char number[NUMBER_BYTES];

	if (k->db == DB_UNKNOWN || k->proof.count > 0)
		db_proof_add_write(&k->proof, k->parsed.items, k->parsed.count, k->command_offset,
				   k->db == DB_UNKNOWN);
	if (k->command_offset < k->first_offset) {
		k->length = k->end;
		return;
	}
	if (ttl_make_absolute(k->parsed.items, &k->parsed.count, k->now_ms, number) &&
	    !replace_command(k, &k->parsed))
		return;
	if (!has_room(k, 0, 1))
		return;
	entries_of(k)[k->pending++] = (struct entry){.offset = k->command_offset,
						     .at_ms = (uint64_t)k->now_ms,
						     .db = k->db,
						     .start = (uint32_t)k->end,
						     .transaction = k->transaction};
	k->end = k->length;
	if (!k->transaction)
		k->count = k->pending;
}

static void select_db(struct write_buffer *k)
{
	const struct parsed_args *words = &k->parsed;
	int64_t db;

	if (words->count == 2 &&
	    number_parse(words->items[1].data, words->items[1].len, 0, STREAM_DB_MAX, &db))
		k->db = (uint32_t)db;
	else
		stop(k, "no stream of commands");
}

static void begin_transaction(struct write_buffer *k)
{
	if (!k->transaction)
		k->transaction = ++k->transactions;
}

static void end_transaction(struct write_buffer *k)
{
	k->transaction = 0;
	k->count = k->pending;
}

static void prove_db(struct write_buffer *k, int db)
{
	for (size_t i = k->unproved; i < k->pending && entries_of(k)[i].db == DB_UNKNOWN; i++)
		entries_of(k)[i].db = (uint32_t)db;
	if (k->db == DB_UNKNOWN)
		k->db = (uint32_t)db;
	k->proof.count = 0;
}

/* Sentinels greet each other through database 0. If no SELECT came before a greeting, all earlier writes were there as well. */
static void take_message(struct write_buffer *k)
{
	if (k->db != DB_UNKNOWN || k->parsed.count < 2 ||
	    !word_is(&k->parsed.items[1], "__sentinel__:hello"))
		return;
	prove_db(k, 0);
}

static void pass_over(struct write_buffer *k)
{
	(void)k;
}

/* Commands in a stream that change no data, such as each Sentinel's PUBLISH every two seconds. */
static const struct {
	const char *name;
	void (*take)(struct write_buffer *k);
} controls[] = {
    {"SELECT", select_db},         {"MULTI", begin_transaction}, {"EXEC", end_transaction},
    {"DISCARD", drop_transaction}, {"PING", pass_over},          {"REPLCONF", pass_over},
    {"PUBLISH", take_message},     {"SPUBLISH", pass_over},
};

static void take_command(struct write_buffer *k)
{
	read_words(k->bytes.data + k->end, &k->parsed);
	for (size_t i = 0; i < sizeof(controls) / sizeof(controls[0]); i++) {
		if (!word_is(&k->parsed.items[0], controls[i].name))
			continue;
		controls[i].take(k);
		k->length = k->end;
		return;
	}
	keep_command(k);
}

/* --- bytes -------------------------------------------------------------------------------------- */

/* "*2" begins a command, "$3" a word of it; between commands an empty line says that the server is alive. */
static void take_line(struct write_buffer *k)
{
	bool begins = k->words_left == 0;
	const char *line = k->bytes.data + k->line;
	size_t len = k->length - k->line - 1;
	int64_t number;

	if (len > 0 && line[len - 1] == '\r')
		len--;
	if (begins && len == 0) {
		k->length = k->end;
		return;
	}
	if (k->length - k->line != len + 2 || line[0] != (begins ? '*' : '$') ||
	    !number_parse(line + 1, len - 1, begins, UINT32_MAX, &number) || line[1] == '-') {
		stop(k, "no stream of commands");
		return;
	}
	if (begins)
		k->words_left = (size_t)number;
	else
		k->body_left = (size_t)number + 2;
	k->line = k->length;
}

static size_t feed_line(struct write_buffer *k, const char *data, size_t len)
{
	const char *end = memchr(data, '\n', len);
	size_t piece = end ? (size_t)(end - data) + 1 : len;

	if (k->words_left == 0 && k->length == k->end)
		k->line = k->end;
	if (k->length - k->line + piece > LINE_MAX_BYTES)
		stop(k, "no stream of commands");
	else if (add(k, data, piece) && end)
		take_line(k);
	return piece;
}

static size_t feed_body(struct write_buffer *k, const char *data, size_t len)
{
	size_t piece = len < k->body_left ? len : k->body_left;

	if (!add(k, data, piece))
		return piece;
	k->body_left -= piece;
	if (k->body_left > 0)
		return piece;
	k->line = k->length;
	if (memcmp(k->bytes.data + k->length - 2, "\r\n", 2) != 0)
		stop(k, "no stream of commands");
	else if (--k->words_left == 0)
		take_command(k);
	return piece;
}

static void at_boundary(struct write_buffer *k)
{
	k->command_offset = k->offset;
	if (k->transaction)
		return;
	k->whole_offset = k->offset;
	if (k->only_db_offset != 0 && k->only_db_offset < k->offset) {
		if (db_proof_holds_at(&k->proof, k->only_db_offset))
			prove_db(k, k->only_db);
		k->only_db_offset = 0;
	}
}

bool write_buffer_feed(struct write_buffer *k, const char *data, size_t len, int64_t wall_ms)
{
	k->now_ms = wall_ms < 0 ? 0 : wall_ms > AT_MS_MAX ? AT_MS_MAX : wall_ms;
	for (size_t at = 0; at < len && !k->trouble[0];) {
		size_t piece = (k->body_left ? feed_body : feed_line)(k, data + at, len - at);

		at += piece;
		k->offset += (int64_t)piece;
		if (k->words_left == 0 && k->length == k->end && !k->trouble[0])
			at_boundary(k);
	}
	return !k->trouble[0];
}

const char *write_buffer_error(const struct write_buffer *k)
{
	return k->trouble;
}

/* --- offsets ------------------------------------------------------------------------------------ */

void write_buffer_resume_at(struct write_buffer *k, int64_t offset)
{
	drop_transaction(k);
	k->length = k->line = k->end;
	k->words_left = k->body_left = 0;
	k->offset = k->command_offset = k->whole_offset = offset;
	k->db = DB_UNKNOWN;
	k->unproved = k->count;
	k->proof.count = 0;
}

int64_t write_buffer_complete_offset(const struct write_buffer *k)
{
	return k->whole_offset;
}

void write_buffer_discard_before(struct write_buffer *k, int64_t offset)
{
	struct entry *entries = entries_of(k);
	size_t count = 0, bytes;

	if (offset > k->first_offset)
		k->first_offset = offset;
	while (count < k->pending && entries[count].offset < offset)
		count++;
	if (count == 0)
		return;
	bytes = count < k->pending ? entries[count].start : k->end;
	k->pending -= count;
	k->count -= count < k->count ? count : k->count;
	k->unproved -= count < k->unproved ? count : k->unproved;
	memmove(entries, entries + count, k->pending * sizeof(*entries));
	for (size_t i = 0; i < k->pending; i++)
		entries[i].start -= (uint32_t)bytes;
	k->end -= bytes;
	k->length -= bytes;
	k->line -= bytes < k->line ? bytes : k->line;
	memmove(k->bytes.data, k->bytes.data + bytes, k->length);
	mem_wipe(k->bytes.data + k->length, bytes);
}

void write_buffer_record_only_db(struct write_buffer *k, int64_t offset, int db)
{
	if (db < 0 || db > STREAM_DB_MAX)
		return;
	if (offset < k->whole_offset) {
		if (db_proof_holds_at(&k->proof, offset))
			prove_db(k, db);
	} else if (k->only_db_offset == 0) {
		k->only_db_offset = offset;
		k->only_db = db;
	}
}

/* --- reading ------------------------------------------------------------------------------------ */

size_t write_buffer_count(const struct write_buffer *k)
{
	return k->count;
}

static size_t end_of(const struct write_buffer *k, size_t index)
{
	return index + 1 < k->pending ? entries_of(k)[index + 1].start : k->end;
}

size_t write_buffer_bytes(const struct write_buffer *k)
{
	return k->count ? end_of(k, k->count - 1) + k->count * sizeof(struct entry) : 0;
}

bool write_buffer_wire_at(const struct write_buffer *k, size_t index, struct command_arg *out)
{
	if (index >= k->count)
		return false;
	size_t start = entries_of(k)[index].start;
	*out = (struct command_arg){k->bytes.data + start, end_of(k, index) - start};
	return true;
}

bool write_buffer_at(const struct write_buffer *k, size_t index, struct buffered_write *out)
{
	if (index >= k->count)
		return false;
	const struct entry *e = &entries_of(k)[index];
	read_words(k->bytes.data + e->start, k->shown);
	*out = (struct buffered_write){.db = e->db == DB_UNKNOWN ? STREAM_DB_UNKNOWN : (int)e->db,
				       .at_ms = (int64_t)e->at_ms,
				       .transaction = e->transaction,
				       .argc = k->shown->count,
				       .argv = k->shown->items};
	return true;
}
