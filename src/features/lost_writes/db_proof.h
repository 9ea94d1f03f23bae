/* Determines the database of the first writes in a replication stream, which no SELECT precedes.
 *
 * A witness is a key that one of those writes left in existence, and that no later command can have
 * removed. Expiry and eviction appear as commands in the stream, too. If INFO shows keys in only
 * one database while a witness exists, the write was made in that database. */
#ifndef LOST_WRITES_DB_PROOF_H
#define LOST_WRITES_DB_PROOF_H

#include "features/lost_writes/write_buffer.h"

#define DB_PROOF_WITNESSES 8

struct db_witness {
	uint64_t key_hash;
	int64_t offset; /* replication offset of the write to the key */
};

/* Initialize with zeros. */
struct db_proof {
	struct db_witness witnesses[DB_PROOF_WITNESSES];
	size_t count;
};

/* Updates the witnesses: the keys that are known to exist in the unknown database. Call it for each
 * write of the stream, in order. is_unknown_db is true if the write went to that database. */
void db_proof_add_write(struct db_proof *p, const struct command_arg *argv, size_t argc,
			int64_t offset, bool is_unknown_db);
/* True if a key of the unknown database is known to have existed at that replication offset.
 * db_proof_add_write must have seen all writes up to the offset. */
bool db_proof_holds_at(const struct db_proof *p, int64_t offset);
/* Returns the only database with keys in a reply to INFO, or STREAM_DB_UNKNOWN. */
int db_proof_only_db(const char *info, size_t len);

#endif
