/* Proves the database of writes that no SELECT precedes.
 *
 * A witness is a key that such a write left in existence, and that no later command can have
 * removed; expiry and eviction are commands in the stream, too. If only one database has keys while
 * a witness exists, the write was made there. */
#ifndef LOST_WRITES_DB_PROOF_H
#define LOST_WRITES_DB_PROOF_H

#include "lost_writes/write_buffer.h"

#define DB_PROOF_WITNESSES 8

struct db_witness {
	uint64_t key_hash;
	int64_t offset; /* of the write */
};

/* Initialize with zeros. */
struct db_proof {
	struct db_witness witnesses[DB_PROOF_WITNESSES];
	size_t count;
};

/* Call for each write of the stream, in order. is_in_question is true if the write's database is
 * the one to prove. */
void db_proof_add_write(struct db_proof *p, const struct command_arg *argv, size_t argc,
			int64_t offset, bool is_in_question);
/* True if a witness existed at that offset. db_proof_add_write must have seen all writes up to it. */
bool db_proof_holds_at(const struct db_proof *p, int64_t offset);
/* Returns the only database with keys in a reply to INFO, or STREAM_DB_UNKNOWN. */
int db_proof_only_db(const char *info, size_t len);

#endif
