#include "ui/key_priority.h"

#include <poll.h>

void key_priority_init(ev_io *keys)
{
	ev_set_priority(keys, EV_MAXPRI);
}

void key_priority_poll(struct ev_loop *loop, ev_io *keys, int64_t now_ms, int64_t *checked_ms)
{
	struct pollfd terminal = {.fd = keys->fd, .events = POLLIN};

	if (now_ms - *checked_ms < KEY_PRIORITY_MS || !ev_is_active(keys))
		return;
	*checked_ms = now_ms;
	/* ev_invoke_pending runs a newly fed high-priority event before the remaining events. */
	if (poll(&terminal, 1, 0) > 0)
		ev_feed_event(loop, keys, EV_READ);
}
