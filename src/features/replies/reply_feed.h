/* Fills the set of the open Replies screen: from memory (last_replies.h), from the recordings in a
 * background job, and then from each observation, live or replayed. */
#ifndef REPLIES_REPLY_FEED_H
#define REPLIES_REPLY_FEED_H

#include "features/replies/replies.h"
#include "features/replies/reply_set.h"

/* What the screen shows. */
struct reply_moment {
	struct app *app; /* the live one, or one that replays */
	const struct model *model;
	uint32_t deployment_id;
	int64_t at_ms, wall_ms;
	bool is_frozen;
	enum question question; /* the visible command, which is polled in every interval */
};

/* The set is borrowed. */
struct reply_feed *reply_feed_new(struct app *app, struct reply_set *set);
/* Call before each frame, and with each tick. Sets shown->app->reply_feed. */
void reply_feed_follow(struct reply_feed *f, const struct reply_moment *shown);
/* Empties the set. Call it when the subject changes. */
void reply_feed_reset(struct reply_feed *f);
/* Empties the set, and leaves it empty until the next reply_feed_follow. */
void reply_feed_hide(struct reply_feed *f);
/* For --dump: blocks until the search has ended and the servers have replied. */
void reply_feed_await(struct reply_feed *f);

#endif
