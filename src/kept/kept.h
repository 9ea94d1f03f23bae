/* Keeps writes that one server took and no other one has, from its replication stream, in memory
 * that is left out of core dumps.
 *
 * They are users' data. Only counts and names of commands may be logged, recorded or shown; keys and values
 * only on the sheet of a give-back.
 *
 * A stream lacks two things. Redis before 7.0 replicates how long a key lives, so the time of arrival makes that absolute.
 * And a server does not repeat its SELECT: the database of earlier writes is unknown until something proves it. */
#ifndef KEPT_KEPT_H
#define KEPT_KEPT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct kept;

struct kept_word {
	const char *data; /* any bytes; valid as long as the memory that they are in */
	size_t len;
};

#define KEPT_DB_UNKNOWN (-1)
#define KEPT_DB_MAX     ((1 << 20) - 2)

struct kept_write {
	int db;               /* or KEPT_DB_UNKNOWN */
	int64_t at_ms;        /* wall clock, when the write came */
	uint32_t transaction; /* number of its transaction; 0: none */
	size_t argc;
	const struct kept_word *argv; /* valid until the next call */
};

/* NULL: so much memory cannot be reserved. max_bytes above 4 GB counts as 4 GB. */
struct kept *kept_new(size_t max_bytes);
/* Wipes the writes. NULL is legal. */
void kept_free(struct kept *k);
/* Says which database the first bytes are about. A server names the database only when it changes, and not again for a
 * reader that joins the stream later. Without this call the writes before the first SELECT are in KEPT_DB_UNKNOWN, until a
 * Sentinel's greeting shows that they were in 0. */
void kept_begins_in(struct kept *k, int db);
/* Says that the next bytes begin at this offset of the stream, which is a command boundary. Drops an incomplete command or
 * transaction, and forgets the selected database. */
void kept_continues_at(struct kept *k, int64_t offset);
/* Returns the offset after the last complete command or transaction. */
int64_t kept_whole_until(const struct kept *k);
/* Keeps no write that begins before this offset, now or later. Such writes still help to prove the database. */
void kept_discard_before(struct kept *k, int64_t offset);
/* Says that only this database had keys when the server was at that offset (db_proof.h). */
void kept_saw_only_db(struct kept *k, int64_t offset, int db);
/* Takes bytes of the stream, cut anywhere. Lifetimes of keys become absolute times, counted from wall_ms. False: it takes
 * no more; kept_trouble says why. */
bool kept_feed(struct kept *k, const char *data, size_t len, int64_t wall_ms);
/* Says why kept_feed takes no more: "more than 64 MB", "no stream of commands"; "": it still does.
 * Earlier writes are still there. */
const char *kept_trouble(const struct kept *k);

/* Counts whole commands that change data. PING, SELECT, MULTI, PUBLISH and the like do not count, and the writes of a
 * transaction only once its EXEC has come. */
size_t kept_count(const struct kept *k);
/* Returns how much of max_bytes the writes take. */
size_t kept_bytes(const struct kept *k);
bool kept_at(const struct kept *k, size_t index, struct kept_write *out);
/* Returns the same write as the bytes that a server is sent. */
bool kept_wire_at(const struct kept *k, size_t index, struct kept_word *out);

#endif
