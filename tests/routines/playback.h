/* Plays a recording into a headless dashboard that is laid out like the live one. */
#ifndef ROUTINES_PLAYBACK_H
#define ROUTINES_PLAYBACK_H

#include <stdint.h>

#include "../golden/frame.h"

struct model;

struct playback {
	const char *path, *size;
	int64_t origin_wall_ms; /* the other times count from here */
	int64_t until_ms;
	bool
	    draws_always; /* also after observations that the dashboard would gather into one frame */
	bool draws_only_last;
	void (*on_frame)(const struct frame *frame, const struct model *m, int64_t at_ms,
			 bool is_last, void *owner);
	void *owner;
};

/* Once for each process, because curses has one screen. Appends the last frame to `last`. */
bool playback_run(const struct playback *playback, struct buf *last, struct buf *err);

#endif
