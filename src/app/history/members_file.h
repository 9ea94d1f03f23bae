/* The members that were last seen for each target, in members.json in the state directory. */
#ifndef HISTORY_MEMBERS_FILE_H
#define HISTORY_MEMBERS_FILE_H

#include "model/model.h"

#define KNOWN_MEMBERS_MAX 12
#define KNOWN_MEMBERS_MS  INT64_C(604800000) /* they expire after a week */

struct known_member {
	struct endpoint addr;
	enum deployment_kind kind; /* of the id: Sentinel id, cluster node id or replication id */
	char id[ID_BYTES], run_id[ID_BYTES];
};

struct known_members {
	char key[WITH_ADDRESSES(3, 32)]; /* the target, with its section and proxy */
	int64_t seen_wall_ms;
	struct known_member items[KNOWN_MEMBERS_MAX];
	size_t count;
};

/* Both block, and ignore a missing or damaged file. */
/* Fills the lists, whose keys are set. */
void members_file_read(struct known_members *lists, size_t count, int64_t wall_ms);
/* Stores the lists that have members, and removes expired ones. */
void members_file_write(const struct known_members *lists, size_t count, int64_t wall_ms);

#endif
