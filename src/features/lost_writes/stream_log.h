/* Names this process as a reader of replication streams, and logs each stream's start and end. */
#ifndef LOST_WRITES_STREAM_LOG_H
#define LOST_WRITES_STREAM_LOG_H

#include "features/lost_writes/tail.h"

struct app;
struct stream_event;

struct stream_log {
	struct tail_reader reader;
	struct tail_reader detached_reader; /* the same process after a hangup */
	/* Streams start and end while the model is being read, so their events are queued. */
	struct stream_event *events;
	size_t count, cap;
};

void stream_log_init(struct stream_log *log, bool is_service); /* blocks */
void stream_log_flush(struct stream_log *log, struct app *app);
void stream_log_done(struct stream_log *log);

#endif
