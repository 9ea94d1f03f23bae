#include "features/lost_writes/stream_log.h"

#include <stdlib.h>
#include <unistd.h>

#include "app/app.h"
#include "features/lost_writes/service_command.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/lost_writes/stream_readers.h"

struct stream_event {
	uint32_t node_id;
	bool is_start;
	char reason[WITH_ADDRESSES(1, 200)];
};

static void queue_event(uint32_t node_id, bool is_start, const char *reason, void *owner)
{
	struct stream_log *log = owner;
	struct stream_event *e;

	e = MEM_APPEND(log->events, log->count, log->cap);
	e->node_id = node_id;
	e->is_start = is_start;
	text_format(e->reason, sizeof(e->reason), "%s", reason);
}

void stream_log_init(struct stream_log *log, bool is_service)
{
	char user[SERVICE_USER_BYTES], host[256] = "";
	const char *variable = getenv("USER");

	*log = (struct stream_log){.reader = {.log = queue_event, .owner = log}};
	service_command_user(geteuid(), user);
	if (user[0] == '\0')
		text_format(user, sizeof(user), "%s", variable ? variable : "unknown");
	gethostname(host, sizeof(host) - 1);
	reader_name_format(is_service, (uint16_t)(hash_text(HASH_INIT, host) + (uint64_t)getpid()),
			   user, host, log->reader.name);
	log->detached_reader = log->reader;
	reader_name_detach(log->detached_reader.name);
}

void stream_log_flush(struct stream_log *log, struct app *app)
{
	for (size_t i = 0; i < log->count; i++) {
		const struct stream_event *e = &log->events[i];

		app_observe_local(app, ASK_STREAM, e->node_id,
				  (union local_facts){.stream = {e->is_start, e->reason}});
	}
	log->count = 0;
}

void stream_log_done(struct stream_log *log)
{
	free(log->events);
}
