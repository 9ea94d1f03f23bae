/* A buffer for the writes that only one server has, parsed from its replication stream. The memory
 * is excluded from core dumps.
 *
 * The writes are user data. Only counts and command names may be logged, recorded or shown. Keys
 * and values may appear only in the give-back dialog.
 *
 * A stream lacks two things. Redis before 7.0 replicates relative TTLs, which are made absolute
 * with the time of arrival. And a server does not repeat its SELECT, so the database of the first
 * writes is unknown until it can be proved. */
#ifndef LOST_WRITES_WRITE_BUFFER_H
#define LOST_WRITES_WRITE_BUFFER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct kept;

struct kept_word {
	const char *data; /* binary-safe and borrowed */
	size_t len;
};

#define KEPT_DB_UNKNOWN (-1)
#define KEPT_DB_MAX     ((1 << 20) - 2)

struct kept_write {
	int db;               /* or KEPT_DB_UNKNOWN */
	int64_t at_ms;        /* time of arrival, by the wall clock */
	uint32_t transaction; /* number of its transaction; 0: none */
	size_t argc;
	const struct kept_word *argv; /* valid until the next call */
};

/* Returns NULL if the memory cannot be reserved. max_bytes is capped at 4 GB. */
struct kept *kept_new(size_t max_bytes);
/* Wipes the writes. Accepts NULL. */
void kept_free(struct kept *k);
/* Sets the database of the first writes. A server sends SELECT only when the database changes, not
 * when a reader joins the stream. Without this call, the writes before the first SELECT are in
 * KEPT_DB_UNKNOWN, unless a Sentinel's hello message shows that they were in database 0. */
void kept_begins_in(struct kept *k, int db);
/* Declares that the next bytes begin at this stream offset, which is a command boundary. Drops an
 * incomplete command or transaction, and forgets the selected database. */
void kept_continues_at(struct kept *k, int64_t offset);
/* Returns the offset after the last complete command or transaction. */
int64_t kept_whole_until(const struct kept *k);
/* Discards all writes that begin before this offset, including those that arrive later. They still
 * help to prove the database. */
void kept_discard_before(struct kept *k, int64_t offset);
/* Records that only this database had keys when the server was at `offset` (db_proof.h). */
void kept_saw_only_db(struct kept *k, int64_t offset, int db);
/* Parses bytes of the stream, which may be split anywhere. TTLs become absolute times, counted from
 * wall_ms. Returns false if the buffer accepts no more; kept_trouble has the reason. */
bool kept_feed(struct kept *k, const char *data, size_t len, int64_t wall_ms);
/* Returns why kept_feed accepts no more, such as "more than 64 MB", or "" if it still does. Earlier
 * writes remain available. */
const char *kept_trouble(const struct kept *k);

/* Returns the number of complete commands that change data. PING, SELECT, MULTI, PUBLISH and the
 * like do not count. The writes of a transaction count once its EXEC has arrived. */
size_t kept_count(const struct kept *k);
/* Returns how much of max_bytes the writes use. */
size_t kept_bytes(const struct kept *k);
bool kept_at(const struct kept *k, size_t index, struct kept_write *out);
/* Like kept_at, but gets the write encoded in RESP. */
bool kept_wire_at(const struct kept *k, size_t index, struct kept_word *out);

#endif
