#include "features/lost_writes/write_buffer.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/number.h"
#include "features/lost_writes/command_words.h"
#include "features/lost_writes/db_proof.h"
#include "features/lost_writes/secure_pages.h"
#include "features/lost_writes/ttl.h"
#include "io/redis/resp.h"

/* The longest line: "*" or "$", a number, and "\r\n". */
#define LINE_MAX_BYTES (NUMBER_BYTES + 2)
#define AT_MS_MAX      (((int64_t)1 << 43) - 1)
#define DB_UNKNOWN     (STREAM_DB_MAX + 1)

/* Index entry of one stored write. The write's bytes end at the next entry's `start`. */
struct entry {
	int64_t offset; /* replication offset */
	uint64_t at_ms : 43, is_undated : 1, db : 20;
	uint32_t start;
	uint32_t transaction;
};

/* The arguments of one command. They point into the buffer's bytes. */
struct parsed_args {
	struct command_arg *items;
	size_t count, room;
};

struct write_buffer {
	struct secure_pages bytes, entries;
	size_t max_bytes;
	size_t count;   /* entries that callers can see */
	size_t pending; /* `count` plus the entries of an open transaction */
	size_t end;     /* where the last entry's bytes end */
	size_t length;  /* bytes in use, including an incomplete command */
	size_t line;    /* where the current line begins */
	size_t args_left, body_left;
	struct parsed_args parsed;    /* the command that was received last */
	struct parsed_args *returned; /* the write that write_buffer_at returned last */
	int64_t now_ms;
	bool is_undated;
	uint32_t db, transaction, transactions;
	char error[32];
	/* Replication offsets of the next byte, the current command, the end of the last complete
	 * command or transaction, and the first write to store. */
	int64_t offset, command_offset, complete_offset, first_offset;
	/* State for inferring the database of the writes that arrive before the first SELECT. */
	size_t first_unproven; /* index of the first write whose database may be inferred */
	struct db_proof proof;
	/* Offset at which only_db was the only database with keys, saved until the stream gets
	 * there; 0: none. */
	int64_t only_db_offset;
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
	k->returned = mem_alloc(sizeof(*k->returned));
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
	free(k->returned->items);
	free(k->returned);
	free(k);
}

void write_buffer_set_first_db(struct write_buffer *k, int db)
{
	if (db >= 0 && db <= STREAM_DB_MAX)
		k->db = (uint32_t)db;
}

void write_buffer_set_undated(struct write_buffer *k, bool is_undated)
{
	k->is_undated = is_undated;
}

/* --- storing ---------------------------------------------------------------------------------- */

static void drop_transaction(struct write_buffer *k)
{
	if (k->pending > k->count)
		k->end = entries_of(k)[k->count].start;
	k->pending = k->count;
	k->transaction = 0;
}

/* Stops accepting input, and drops any incomplete command or transaction. */
static void stop(struct write_buffer *k, const char *why)
{
	snprintf(k->error, sizeof(k->error), "%s", why);
	drop_transaction(k);
	k->length = k->end;
}

static bool has_room(struct write_buffer *k, size_t bytes, size_t entries)
{
	size_t index = (k->pending + entries) * sizeof(struct entry);
	char full[sizeof(k->error)];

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

static bool append(struct write_buffer *k, const char *data, size_t len)
{
	if (!has_room(k, len, 0))
		return false;
	memcpy(k->bytes.data + k->length, data, len);
	k->length += len;
	return true;
}

/* --- commands --------------------------------------------------------------------------------- */

/* Parses the number in a line such as "$12\r\n", and moves *at to the next line. The line must
 * already have been validated. */
static size_t read_number(const char **at)
{
	size_t number = 0;

	for ((*at)++; **at != '\r'; (*at)++)
		number = number * 10 + (size_t)(**at - '0');
	*at += 2;
	return number;
}

static void parse_args(const char *at, struct parsed_args *out)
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

/* Replaces the last command with `args`. The arguments may point into the old command, so the new
 * command is appended first and then moved into place. */
static bool replace_command(struct write_buffer *k, const struct parsed_args *args)
{
	size_t old_end = k->length;
	char line[RESP_HEADER_BYTES];

	if (!append(k, line, resp_format_header(line, '*', (int64_t)args->count)))
		return false;
	for (size_t i = 0; i < args->count; i++) {
		const struct command_arg *w = &args->items[i];
		size_t len = resp_format_header(line, '$', (int64_t)w->len);

		if (!append(k, line, len) || !append(k, w->data, w->len) || !append(k, "\r\n", 2))
			return false;
	}
	memmove(k->bytes.data + k->end, k->bytes.data + old_end, k->length - old_end);
	k->length -= old_end - k->end;
	return true;
}

static void store_command(struct write_buffer *k)
{
	char number[NUMBER_BYTES];
	bool has_relative_ttl;

	if (k->db == DB_UNKNOWN || k->proof.count > 0)
		db_proof_add_write(&k->proof, k->parsed.items, k->parsed.count, k->command_offset,
				   k->db == DB_UNKNOWN);
	if (k->command_offset < k->first_offset) {
		k->length = k->end;
		return;
	}
	has_relative_ttl = ttl_make_absolute(k->parsed.items, &k->parsed.count, k->now_ms, number);
	if (has_relative_ttl && !replace_command(k, &k->parsed))
		return;
	if (!has_room(k, 0, 1))
		return;
	entries_of(k)[k->pending++] =
	    (struct entry){.offset = k->command_offset,
			   .at_ms = (uint64_t)k->now_ms,
			   .is_undated = has_relative_ttl && k->is_undated,
			   .db = k->db,
			   .start = (uint32_t)k->end,
			   .transaction = k->transaction};
	k->end = k->length;
	if (!k->transaction)
		k->count = k->pending;
}

static void select_db(struct write_buffer *k)
{
	const struct parsed_args *args = &k->parsed;
	int64_t db;

	if (args->count == 2 &&
	    number_parse(args->items[1].data, args->items[1].len, 0, STREAM_DB_MAX, &db))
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
	for (size_t i = k->first_unproven; i < k->pending && entries_of(k)[i].db == DB_UNKNOWN; i++)
		entries_of(k)[i].db = (uint32_t)db;
	if (k->db == DB_UNKNOWN)
		k->db = (uint32_t)db;
	k->proof.count = 0;
}

/* Sentinels publish their hello messages in database 0. If no SELECT precedes such a message, the
 * earlier writes were in database 0, too. */
static void handle_publish(struct write_buffer *k)
{
	if (k->db != DB_UNKNOWN || k->parsed.count < 2 ||
	    !arg_is(&k->parsed.items[1], "__sentinel__:hello"))
		return;
	prove_db(k, 0);
}

static void ignore_command(struct write_buffer *k)
{
	(void)k;
}

/* Commands in a stream that change no data, such as each Sentinel's PUBLISH every two seconds. */
static const struct {
	const char *name;
	void (*handle)(struct write_buffer *k);
} controls[] = {
    {"SELECT", select_db},         {"MULTI", begin_transaction}, {"EXEC", end_transaction},
    {"DISCARD", drop_transaction}, {"PING", ignore_command},     {"REPLCONF", ignore_command},
    {"PUBLISH", handle_publish},   {"SPUBLISH", ignore_command},
};

static void handle_command(struct write_buffer *k)
{
	parse_args(k->bytes.data + k->end, &k->parsed);
	for (size_t i = 0; i < sizeof(controls) / sizeof(controls[0]); i++) {
		if (!arg_is(&k->parsed.items[0], controls[i].name))
			continue;
		controls[i].handle(k);
		k->length = k->end;
		return;
	}
	store_command(k);
}

/* --- RESP parsing ----------------------------------------------------------------------------- */

/* Parses a RESP header line: "*2" begins a command, and "$3" an argument. An empty line between
 * commands is a keepalive. */
static void parse_line(struct write_buffer *k)
{
	bool begins = k->args_left == 0;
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
		k->args_left = (size_t)number;
	else
		k->body_left = (size_t)number + 2;
	k->line = k->length;
}

static size_t feed_line(struct write_buffer *k, const char *data, size_t len)
{
	const char *end = memchr(data, '\n', len);
	size_t chunk = end ? (size_t)(end - data) + 1 : len;

	if (k->args_left == 0 && k->length == k->end)
		k->line = k->end;
	if (k->length - k->line + chunk > LINE_MAX_BYTES)
		stop(k, "no stream of commands");
	else if (append(k, data, chunk) && end)
		parse_line(k);
	return chunk;
}

static size_t feed_body(struct write_buffer *k, const char *data, size_t len)
{
	size_t chunk = len < k->body_left ? len : k->body_left;

	if (!append(k, data, chunk))
		return chunk;
	k->body_left -= chunk;
	if (k->body_left > 0)
		return chunk;
	k->line = k->length;
	if (memcmp(k->bytes.data + k->length - 2, "\r\n", 2) != 0)
		stop(k, "no stream of commands");
	else if (--k->args_left == 0)
		handle_command(k);
	return chunk;
}

static void at_boundary(struct write_buffer *k)
{
	k->command_offset = k->offset;
	if (k->transaction)
		return;
	k->complete_offset = k->offset;
	if (k->only_db_offset != 0 && k->only_db_offset < k->offset) {
		if (db_proof_holds_at(&k->proof, k->only_db_offset))
			prove_db(k, k->only_db);
		k->only_db_offset = 0;
	}
}

bool write_buffer_feed(struct write_buffer *k, const char *data, size_t len, int64_t wall_ms)
{
	k->now_ms = wall_ms < 0 ? 0 : wall_ms > AT_MS_MAX ? AT_MS_MAX : wall_ms;
	for (size_t at = 0; at < len && !k->error[0];) {
		size_t chunk = (k->body_left ? feed_body : feed_line)(k, data + at, len - at);

		at += chunk;
		k->offset += (int64_t)chunk;
		if (k->args_left == 0 && k->length == k->end && !k->error[0])
			at_boundary(k);
	}
	return !k->error[0];
}

const char *write_buffer_error(const struct write_buffer *k)
{
	return k->error;
}

/* --- offsets ---------------------------------------------------------------------------------- */

void write_buffer_resume_at(struct write_buffer *k, int64_t offset)
{
	drop_transaction(k);
	k->length = k->line = k->end;
	k->args_left = k->body_left = 0;
	k->offset = k->command_offset = k->complete_offset = offset;
	k->db = DB_UNKNOWN;
	k->first_unproven = k->count;
	k->proof.count = 0;
}

int64_t write_buffer_complete_offset(const struct write_buffer *k)
{
	return k->complete_offset;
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
	k->first_unproven -= count < k->first_unproven ? count : k->first_unproven;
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
	if (offset < k->complete_offset) {
		if (db_proof_holds_at(&k->proof, offset))
			prove_db(k, db);
	} else if (k->only_db_offset == 0) {
		k->only_db_offset = offset;
		k->only_db = db;
	}
}

/* --- reading ---------------------------------------------------------------------------------- */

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
	parse_args(k->bytes.data + e->start, k->returned);
	*out = (struct buffered_write){.db = e->db == DB_UNKNOWN ? STREAM_DB_UNKNOWN : (int)e->db,
				       .at_ms = (int64_t)e->at_ms,
				       .transaction = e->transaction,
				       .is_undated = e->is_undated,
				       .argc = k->returned->count,
				       .argv = k->returned->items};
	return true;
}
