/* Stubs for builds with configure --disable-demo. */
#include "features/demo/demo_process.h"

bool demo_start(struct demo_process *d, enum demo_kind kind, struct buf *err)
{
	(void)d;
	(void)kind;
	buf_addstr(err, "this redoubt was built without it");
	return false;
}

bool demo_request(const struct demo_process *d, const char *command, uint16_t port,
		  uint16_t master_port)
{
	(void)d, (void)command, (void)port, (void)master_port;
	return false;
}

bool demo_read_status(const struct demo_process *d, struct demo_status *out)
{
	(void)d, (void)out;
	return false;
}

void demo_stop(struct demo_process *d)
{
	(void)d;
}
