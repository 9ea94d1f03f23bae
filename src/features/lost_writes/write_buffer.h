/* A buffer for the writes that only one server has, parsed from its replication stream. The memory
 * is excluded from core dumps.
 *
 * The writes are user data. Only counts and command names may be logged, recorded or shown. Keys
 * and values may appear only in the give-back dialog.
 *
 * A stream lacks two things. Redis before 7.0 replicates relative TTLs, which are made absolute
 * with the time that the caller gives. And a server does not repeat its SELECT, so the database of the first
 * writes is unknown until it can be proved. */
#ifndef LOST_WRITES_WRITE_BUFFER_H
#define LOST_WRITES_WRITE_BUFFER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct write_buffer;

struct command_arg {
	const char *data; /* the argument's bytes; binary-safe, not owned */
	size_t len;
};

#define STREAM_DB_UNKNOWN (-1)
#define STREAM_DB_MAX     ((1 << 20) - 2)

struct buffered_write {
	int db;               /* database number, or STREAM_DB_UNKNOWN */
	int64_t at_ms;        /* by the wall clock, as given to write_buffer_feed */
	uint32_t transaction; /* identifies the write's MULTI/EXEC block; 0: not in one */
	bool is_undated;      /* its TTL counts from at_ms, but it may have been set much earlier */
	size_t argc;
	/* The arguments; valid until the next write_buffer_at. */
	const struct command_arg *argv;
};

/* Creates a buffer for up to max_bytes of writes, capped at 4 GB. Returns NULL if the memory cannot
 * be reserved. */
struct write_buffer *write_buffer_new(size_t max_bytes);
/* Wipes the writes from memory, and frees the buffer. Accepts NULL. */
void write_buffer_free(struct write_buffer *k);
/* Sets the database of the first writes. A server sends SELECT only when the database changes, not
 * when a reader joins the stream. Without this call, the writes before the first SELECT are in
 * STREAM_DB_UNKNOWN, unless a Sentinel's hello message shows that they were in database 0. */
void write_buffer_set_first_db(struct write_buffer *k, int db);
/* Declares that the next bytes begin at this stream offset, which is a command boundary. Drops an
 * incomplete command or transaction, and forgets the selected database. */
void write_buffer_resume_at(struct write_buffer *k, int64_t offset);
/* Returns the offset after the last complete command or transaction. */
int64_t write_buffer_complete_offset(const struct write_buffer *k);
/* Discards all writes that begin before this offset, including those that arrive later. Discarded
 * writes are still used to determine the database of the first writes (db_proof.h). */
void write_buffer_discard_before(struct write_buffer *k, int64_t offset);
/* Records that `db` was the only database with keys when the server was at the replication offset
 * `offset`. That can reveal the database of writes that no SELECT precedes (db_proof.h). */
void write_buffer_record_only_db(struct write_buffer *k, int64_t offset, int db);
/* Sets whether the next bytes may be much older than the time that write_buffer_feed is given. */
void write_buffer_set_undated(struct write_buffer *k, bool is_undated);
/* Parses bytes of the stream, which may be split anywhere. TTLs become absolute times, counted from
 * wall_ms. Returns false if the buffer accepts no more; write_buffer_error has the reason. */
bool write_buffer_feed(struct write_buffer *k, const char *data, size_t len, int64_t wall_ms);
/* Returns why the buffer accepts no more data, such as "more than 64 MB", or "" if it still accepts
 * data. Earlier writes remain available. */
const char *write_buffer_error(const struct write_buffer *k);

/* Returns the number of complete commands that change data. PING, SELECT, MULTI, PUBLISH and the
 * like do not count. The writes of a transaction count once its EXEC has arrived. */
size_t write_buffer_count(const struct write_buffer *k);
/* Returns the number of bytes that the buffered writes use. */
size_t write_buffer_bytes(const struct write_buffer *k);
bool write_buffer_at(const struct write_buffer *k, size_t index, struct buffered_write *out);
/* Gets the index-th write, encoded in RESP. */
bool write_buffer_wire_at(const struct write_buffer *k, size_t index, struct command_arg *out);

#endif
