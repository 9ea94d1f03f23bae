/* configure --disable-demo. */
#include "config.h"

#include "demo/demo.h"

bool demo_start(struct demo *d, enum demo_kind kind, struct buf *err)
{
	(void)d;
	(void)kind;
	buf_addstr(err, "this redoubt was built without it");
	return false;
}

void demo_stop(struct demo *d)
{
	(void)d;
}
