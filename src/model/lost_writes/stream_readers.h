/* The redoubt processes that read a server's replication stream, and the server's budget for them.
 *
 * A reader announces its name as its replica address, so every redoubt finds it in INFO:
 * "redoubt_tail_s1a2b_USER_HOST" for a service, and the same with "d" for a dashboard. The four
 * digits identify the process. A server feeds at most STREAM_READERS_MAX readers, and only one of
 * them may be a dashboard. A service therefore never has to displace a reader that has data.
 *
 * A dashboard that has lost its terminal announces "h". It gets only a slot that is left over, and
 * loses that slot to any other reader. */
#ifndef LOST_WRITES_STREAM_READERS_H
#define LOST_WRITES_STREAM_READERS_H

#include "model/model.h"

/* Client libraries that look for replicas skip an address that contains "_". */
#define READER_PREFIX     "redoubt_tail"
#define READER_TEXT_BYTES (READER_NAME_BYTES + 32)

struct reader_counts {
	int64_t services, dashboards;
};

void reader_name_format(bool is_service, uint16_t process, const char *user, const char *host,
			char out[static READER_NAME_BYTES]);
/* Turns a dashboard's name into the one that it has after a hangup. */
void reader_name_detach(char name[static READER_NAME_BYTES]);
bool reader_is_dashboard(const char *name); /* false once it is detached */
bool reader_is_detached(const char *name);
/* Returns the reader that will keep writes longer, or else `a`. Either may be NULL. */
const char *reader_preferred(const char *a, const char *b);
/* Writes "the service of redoubt on bastion1". */
const char *reader_describe(const char *name, char out[static READER_TEXT_BYTES]);

/* Records the next reader in INFO's list, unless it is over the limit and will disconnect. */
void stream_readers_add(struct info_facts *f, const char *name, size_t len);
/* True if `name` may read, besides the listed readers and those that are `connecting`. */
bool stream_readers_admit(const struct info_facts *f, struct reader_counts connecting,
			  const char *name);
/* Returns the preferred reader other than `own`, or NULL. */
const char *stream_readers_other(const struct info_facts *f, const char *own);
/* Returns the preferred reader, or NULL. The placeholders of a switchover's fence do not count. */
const char *stream_readers_keeper(const struct info_facts *f);

/* Returns how many bytes a reader may lag behind this server. `shares_backlog` is true from Redis
 * 7.0 on, where a lag within the backlog costs no memory. */
int64_t stream_lag_limit(const struct info_facts *f, bool shares_backlog);

#endif
