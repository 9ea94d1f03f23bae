/* Reads from INFO what a server's memory holds besides keys, and which databases have keys. */
#ifndef MEMKEYS_MEMORY_INFO_H
#define MEMKEYS_MEMORY_INFO_H

#include <stdint.h>

#include "base/span.h"

/* In bytes. A field that the server lacks is 0. */
struct memory_info {
	int64_t used, limit;
	int64_t startup, clients, replicas, backlog, aof, scripts, bus; /* parts of `used` */
	int64_t fragmentation;                                          /* on top of it */
};

struct database_size {
	int db;
	int64_t keys, expires;
};

struct memory_info memory_info_parse(struct span info);
/* Returns what is left of `used` for the keys and their index. */
int64_t memory_info_dataset(const struct memory_info *m);
/* Reads the next database that has keys, and advances *info. False: there is none. */
bool memory_info_next_database(struct span *info, struct database_size *out);
/* Estimates the hash tables of a database, which MEMORY USAGE leaves out. */
int64_t memory_info_index_bytes(const struct database_size *size);

#endif
