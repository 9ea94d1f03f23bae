/* Gives key presses priority over server replies. libev handles all ready watchers in one
 * iteration, which after a poll can be a thousand replies. With this module, a key pressed during
 * that iteration is handled next, and the screen is redrawn. */
#ifndef UI_KEY_PRIORITY_H
#define UI_KEY_PRIORITY_H

#include <ev.h>
#include <stdint.h>

#define KEY_PRIORITY_MS 1 /* minimum time between two checks for keyboard input */

/* Gives the terminal's watcher the highest priority. Call before ev_io_start. */
void key_priority_init(ev_io *keys);
/* Checks the terminal for input; call between pieces of work within one iteration. *checked_ms
 * stores the time of the last check, and starts as 0. */
void key_priority_poll(struct ev_loop *loop, ev_io *keys, int64_t now_ms, int64_t *checked_ms);

#endif
